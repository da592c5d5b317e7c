// Keeps the slow steps of a run on disk, so that a run after a new test repeats only what that test changed.
import { createHash } from "node:crypto";
import { existsSync, globSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { deserialize, serialize } from "node:v8";

/** Returns the result that an earlier run kept under this name if its inputs were the same, and else makes it. */
export type Keep = <T>(name: string, inputs: string[], make: () => T | Promise<T>) => Promise<T>;

export const keepNothing: Keep = async (_name, _inputs, make) => make();

/** Keeps results in a folder. `sharedInputs` are inputs of every result. An undefined result is not kept. */
export function keepIn(folder: string, sharedInputs: string[]): Keep {
  mkdirSync(folder, { recursive: true });
  const sharedHash = hashOf(sharedInputs);
  return async <T>(name: string, inputs: string[], make: () => T | Promise<T>) => {
    const path = join(folder, encodeURIComponent(name));
    const hash = hashOf([sharedHash, ...inputs]);
    const kept = existsSync(path) ? (deserialize(readFileSync(path)) as { hash: string; result: T }) : undefined;
    if (kept?.hash === hash) return kept.result;
    const result = await make();
    if (result !== undefined) {
      writeFileSync(`${path}.new`, serialize({ hash, result }));
      renameSync(`${path}.new`, path);
    }
    return result;
  };
}

/** The paths and texts of the files that match, as inputs of a result. */
export function textsOf(root: string, patterns: string[]): string[] {
  return globSync(patterns, { cwd: root })
    .sort()
    .flatMap((path) => [path, readFileSync(join(root, path), "utf8")]);
}

function hashOf(texts: string[]): string {
  return createHash("sha256").update(JSON.stringify(texts)).digest("hex");
}
