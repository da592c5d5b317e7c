import { readFileSync } from "node:fs";
import { join } from "node:path";

// A warning that a sound pilot prints is either true and in warnings.txt, or a false alarm that every firm would get.

export interface Printed {
  /** The lines that were run. */
  readonly script: string;
  readonly out: string;
}

/** A preview prints its warnings as notes. */
const WARNING = /^(?:Note\b|.*\bwarn(?:ings?)?\b).*$/gim;

/** Each warning that the list does not allow for its command. */
export function listUnexpected(printed: readonly Printed[]): string[] {
  const expected = [...readFileSync(join(import.meta.dirname, "warnings.txt"), "utf8").matchAll(/^([^#].*?): (.+)$/gm)];
  return printed.flatMap(({ script, out }) =>
    (out.match(WARNING) ?? [])
      .filter((line) => !expected.some(([, command, words]) => script.includes(command!) && line.includes(words!)))
      .map((line) => `${script.match(/(?<=rackbond )[a-z]+(?: [a-z][a-z-]*)?/g)?.join(", ") ?? script}: ${line}`),
  );
}
