import { rmSync } from "node:fs";
import { join } from "node:path";

import ts from "typescript";

import { VERSION } from "../../server/base/version.ts";
import { put, fileText } from "./files.ts";
import { withoutTypes } from "./javascript.ts";
import { pack } from "./make.ts";

/** A package that others import. The folder packages/NAME has its manifest and its README. */
export interface Library {
  readonly name: string;
  /**
   * The text of its files by path. TypeScript is shipped with declarations, as ES modules and as CommonJS. A file in
   * `cjs/` replaces the one that would be made.
   */
  readonly files: Readonly<Record<string, string>>;
  /** Packages that it needs, in the versions that the project is built with. */
  readonly dependencies: readonly string[];
}

/** Makes a library's npm package in the folder `to`, whose content is replaced. Returns the path of the archive. */
export async function makeLibrary(library: Library, to: string): Promise<string> {
  const folder = join(to, "package");
  rmSync(to, { recursive: true, force: true });
  const files = new Map<string, string>();
  for (const [path, text] of Object.entries(library.files)) {
    if (path.endsWith(".ts")) {
      files.set(path.replace(/ts$/, "js"), withoutTypes(path, text));
      files.set(path.replace(/ts$/, "d.ts"), ts.transpileDeclaration(text, { fileName: path }).outputText);
    } else files.set(path, text);
  }
  // A CommonJS project has another build of ethers, with other types. It gets its own copy of the code and declarations.
  put(folder, "cjs/package.json", JSON.stringify({ type: "commonjs", sideEffects: false }));
  for (const [path, text] of files) {
    put(folder, path, text);
    if (path.startsWith("cjs/") || files.has(`cjs/${path}`)) continue;
    if (path.endsWith(".d.ts")) put(folder, `cjs/${path}`, text);
    else if (path.endsWith(".js")) put(folder, `cjs/${path}`, toCommonJs(path, text));
  }
  const { devDependencies } = JSON.parse(fileText("package.json")) as { devDependencies: Record<string, string> };
  const dependencies = Object.fromEntries(library.dependencies.map((name) => [name, devDependencies[name]]));
  const manifest = JSON.parse(fileText(`packages/${library.name}/package.json`)) as object;
  put(folder, "package.json", JSON.stringify({ ...manifest, version: VERSION, dependencies }, null, 2));
  put(folder, "README.md", fileText(`packages/${library.name}/README.md`));
  return await pack(folder, to);
}

function toCommonJs(fileName: string, code: string): string {
  const compilerOptions = { module: ts.ModuleKind.CommonJS, target: ts.ScriptTarget.ES2022 };
  return ts.transpileModule(code, { fileName, compilerOptions }).outputText;
}
