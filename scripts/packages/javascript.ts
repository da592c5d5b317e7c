import { existsSync } from "node:fs";
import { isBuiltin } from "node:module";
import { dirname, join } from "node:path/posix";

import { transformSync } from "rolldown/utils";

import { ROOT, fileText } from "./files.ts";

/** Source files as plain JavaScript. */
export interface JavaScript {
  /** The code by its path, which is that of its source with `.js`. */
  readonly files: ReadonlyMap<string, string>;
  /** The packages that it imports, each with one file that does. */
  readonly packages: ReadonlyMap<string, string>;
}

/** A string that may name a source file: in an import, or in the address of a worker thread or of a child process. */
const SOURCE_NAME = /"([\w./-]+)\.ts"/g;
const PACKAGE_NAME = /(?:^(?:import|export) [^"\n]*\bfrom |^import |\bimport\()"((?:@[\w.-]+\/)?\w[\w.:-]*)/gm;

/**
 * Takes the types out of these files and of all that they name. Each file keeps its place, so it still finds what lies
 * beside it.
 */
export function javaScriptOf(entries: readonly string[]): JavaScript {
  const files = new Map<string, string>();
  const packages = new Map<string, string>();
  const sources = new Set(entries);
  for (const source of sources) {
    const code = withoutTypes(source, fileText(source));
    for (const [, name] of code.matchAll(PACKAGE_NAME)) if (!isBuiltin(name!)) packages.set(name!, source);
    const renamed = code.replace(SOURCE_NAME, (text, stem: string) => {
      const named = join(dirname(source), `${stem}.ts`);
      if (!existsSync(join(ROOT, named))) return text;
      sources.add(named);
      return `"${stem}.js"`;
    });
    files.set(source.replace(/\.ts$/, ".js"), renamed);
  }
  return { files, packages };
}

export function withoutTypes(source: string, text: string): string {
  const { code, errors } = transformSync(source, text, {
    tsconfig: false,
    typescript: { onlyRemoveTypeImports: true }, // as Node does
  });
  if (errors[0] !== undefined) throw new Error(`${source}: ${errors[0].message}`);
  return code;
}
