import { globSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, sep } from "node:path";

// The project's files, named by their path from its folder.

export const ROOT = join(import.meta.dirname, "..", "..");

/** The paths that match, sorted, with slashes on every system. */
export function pathsOf(...patterns: string[]): string[] {
  return globSync(patterns, { cwd: ROOT })
    .map((path) => path.replaceAll(sep, "/"))
    .sort();
}

export function fileText(path: string): string {
  return readFileSync(join(ROOT, path), "utf8");
}

/** Writes a file, and makes the folders above it. */
export function put(folder: string, path: string, content: string): void {
  mkdirSync(dirname(join(folder, path)), { recursive: true });
  writeFileSync(join(folder, path), content);
}
