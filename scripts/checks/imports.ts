import { existsSync, readFileSync } from "node:fs";
import { join, posix } from "node:path";

const ROOT = join(import.meta.dirname, "../..");
/** An import that runs, so not one of types alone. */
const IMPORT = /^(?:import|export)(?! type)[^;]*? from "(\.[^"]+)";$|\bimport\("(\.[^"]+)"\)/gm;

const importsByFile = new Map<string, string[]>();

function readImports(file: string): string[] {
  const imports =
    importsByFile.get(file) ??
    [...readFileSync(join(ROOT, file), "utf8").matchAll(IMPORT)]
      .map(([, named, dynamic]) => posix.join(file, "..", named ?? dynamic!))
      // The contracts' types are generated, and a test may quote an import.
      .filter((path) => !path.startsWith("types/") && existsSync(join(ROOT, path)));
  importsByFile.set(file, imports);
  return imports;
}

/** These files and all of the project's files that they load, as paths from its root. */
export function listLoaded(files: readonly string[]): string[] {
  const loaded = new Set(files);
  for (const file of loaded) for (const other of readImports(file)) loaded.add(other);
  return [...loaded];
}
