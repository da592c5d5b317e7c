// The kinds of faults, and the types that describe one.
import { dirname, relative } from "node:path/posix";
import type { Node } from "./syntax.ts";

export const KINDS = [
  "rounding",
  "comparison",
  "require",
  "statement",
  "operand",
  "minmax",
  "sign",
  "constant",
] as const;
export type Kind = (typeof KINDS)[number];

/** One fault: the change, and its place. */
export interface Fault {
  id: number;
  file: string;
  line: number;
  /** The contract and function, or the name of a constant. */
  subject: string;
  /** In TypeScript, it is the name of one of Stryker's mutators. */
  kind: Kind | (string & {});
  /** The code before and after, on one line. */
  change: string;
}

/** A piece of source text that is replaced by a choice between the original and the faults. */
export interface Edit {
  id: number;
  start: number;
  end: number;
  /** Makes the new text. `inner` is the original text with the edits inside it applied. */
  write: (inner: string) => string;
}

/** Facts that concern all files together. */
export interface Project {
  /** Functions by their id in the syntax trees. */
  functions: Map<number, Node & { file: string }>;
  /**
   * Constants of the files that get faults, by their id in the syntax trees. `fault` is set once the constant is used.
   */
  constants: Map<number, { file: string; line: number; subject: string; value: string; fault?: Fault }>;
}

/** The path by which one file of the project imports another. */
export function relativePath(from: string, to: string): string {
  const path = relative(dirname(from), to);
  return path.startsWith(".") ? path : `./${path}`;
}
