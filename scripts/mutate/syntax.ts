// Reads the compiler's typed syntax trees of a set of files and of everything that they import. The compiler stops
// before it generates code, so this takes only seconds.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { compileJson } from "../compiler/solc.ts";

/** The parts of a syntax tree's node that are used here. */
export interface Node {
  id: number;
  nodeType: string;
  /** First byte, length and number of the file. */
  src: string;
  name?: string;
  kind?: string;
  operator?: string;
  memberName?: string;
  scope?: number;
  constant?: boolean;
  prefix?: boolean;
  stateMutability?: string;
  referencedDeclaration?: number;
  names?: string[];
  typeDescriptions?: { typeIdentifier?: string; typeString?: string };
  absolutePath?: string;
  nodes?: Node[];
  statements?: Node[];
  parameters?: { parameters: Node[] };
  modifiers?: { modifierName: { name: string }; src: string }[];
  body?: Node | null;
  expression?: Node;
  subExpression?: Node;
  leftExpression?: Node;
  rightExpression?: Node;
  leftHandSide?: Node;
  rightHandSide?: Node;
  condition?: Node;
  trueExpression?: Node;
  falseExpression?: Node;
  trueBody?: Node;
  falseBody?: Node | null;
  arguments?: Node[];
  externalCall?: Node;
  value?: unknown;
}

export interface CompilerError {
  severity: string;
  type: string;
  formattedMessage: string;
  sourceLocation?: { file: string; start: number; end: number };
}

interface Output {
  errors?: CompilerError[];
  sources?: Record<string, { ast?: Node }>;
  contracts?: Record<string, Record<string, { evm: { deployedBytecode: { object: string } } }>>;
}

/** Compiles `files` (text by path from the root), with their imports from the project or its packages. */
function compile(root: string, files: Map<string, string>, settings: object): Output {
  const read = (path: string) => {
    for (const base of [root, join(root, "node_modules")]) {
      try {
        return { contents: readFileSync(join(base, path), "utf8") };
      } catch {
        // Not in this folder: the next one is tried.
      }
    }
    return { error: `${path} is not found` };
  };
  const input = {
    language: "Solidity",
    sources: Object.fromEntries([...files].map(([path, content]) => [path, { content }])),
    settings: { evmVersion: "prague", ...settings },
  };
  return JSON.parse(compileJson(input, read)) as Output;
}

const errorsOf = ({ errors = [] }: Output) => errors.filter(({ severity }) => severity === "error");

/** The syntax trees of `files` and of their imports. */
export function analyse(
  root: string,
  files: Map<string, string>,
): { trees: Map<string, Node>; errors: CompilerError[] } {
  const output = compile(root, files, { outputSelection: { "*": { "": ["ast"] } } });
  const trees = Object.entries(output.sources ?? {}).flatMap(([path, { ast }]) => (ast ? [[path, ast] as const] : []));
  return { trees: new Map(trees), errors: errorsOf(output) };
}

/**
 * The error that stops the compiler when it generates the code of a file, such as "Stack too deep". It does not optimize,
 * so this takes only seconds.
 */
export function generationError(root: string, files: Map<string, string>, path: string): CompilerError | undefined {
  const [error] = errorsOf(compile(root, files, { outputSelection: { [path]: { "*": ["evm.bytecode.object"] } } }));
  return error;
}

/** The deployed bytecode of a library that links to no other library. */
export function libraryCode(root: string, files: Map<string, string>, path: string, name: string): string {
  const output = compile(root, files, {
    optimizer: { enabled: true },
    outputSelection: { [path]: { [name]: ["evm.deployedBytecode.object"] } },
  });
  const [error] = errorsOf(output);
  if (error !== undefined) throw new Error(error.formattedMessage);
  return `0x${output.contracts![path]![name]!.evm.deployedBytecode.object}`;
}

/** The direct children of a node, in the order of the text. */
export function childrenOf(node: Node): Node[] {
  return Object.values(node)
    .flat()
    .filter((value): value is Node => typeof value === "object" && value !== null && "nodeType" in value)
    .sort((a, b) => startOf(a) - startOf(b));
}

export function startOf({ src }: { src: string }): number {
  return Number(src.split(":")[0]);
}

export function endOf({ src }: { src: string }): number {
  const [start, length] = src.split(":").map(Number) as [number, number];
  return start + length;
}

/** Whether a node is a number that the compiler computes. */
export const isConstant = (node: Node) => (node.typeDescriptions?.typeIdentifier ?? "").startsWith("t_rational");
export const typeOf = (node: Node) => node.typeDescriptions?.typeString ?? "";
export const nameOf = (node: Node | undefined): string => node?.name ?? node?.memberName ?? "";
export const isNumber = (node: Node) => /^u?int\d+$/.test(typeOf(node));

/** Whether a node can be evaluated a second time without side effects. */
export function isPure(node: Node): boolean {
  if (node.nodeType === "Assignment" || (node.nodeType === "UnaryOperation" && /\+\+|--|delete/.test(node.operator!)))
    return false;
  if (
    node.nodeType === "FunctionCall" &&
    node.kind === "functionCall" &&
    !/ (view|pure)\b/.test(typeOf(node.expression!))
  )
    return false;
  return childrenOf(node).every(isPure);
}
