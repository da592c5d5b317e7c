import { rolldown } from "rolldown";
import { parseAst } from "rolldown/parseAst";

import { withoutBytecode } from "./withoutBytecode.ts";

/** A program in one file of plain JavaScript. */
export interface Bundle {
  readonly code: string;
  /** The folders of the packages that are in it, by name. */
  readonly packages: ReadonlyMap<string, string>;
}

/**
 * Puts a program and everything that it imports into one CommonJS file, which runs as part of an npm package and in a
 * single executable. `optional` packages stay outside: the program loads them when they are needed.
 */
export async function bundle(root: string, entry: string, optional: readonly string[]): Promise<Bundle> {
  const { code, packages } = await bundleModule(root, entry, "node", optional);
  return { code: commonJsOf(code), packages };
}

/** Puts a module and everything that it imports into one ES module. */
export async function bundleModule(
  root: string,
  entry: string,
  platform: "node" | "browser",
  optional: readonly string[] = [],
): Promise<Bundle> {
  const build = await rolldown({
    cwd: root,
    input: entry,
    platform,
    external: [...optional],
    plugins: [withoutBytecode()],
    resolve: { mainFields: ["module", "main"] }, // unused parts can be left out of ES modules only
  });
  try {
    const { output } = await build.generate({
      format: "es",
      codeSplitting: false,
      comments: false,
      minify: { compress: true, mangle: false, codegen: { removeWhitespace: false } }, // errors still name functions
    });
    const [{ code, modules }] = output;
    const packages = new Map<string, string>();
    for (const [file, { renderedLength }] of Object.entries(modules)) {
      const [folder, name] = /^.*[\\/]node_modules[\\/]((?:@[^\\/]+[\\/])?[^\\/]+)/.exec(file) ?? [];
      if (folder !== undefined && name !== undefined && renderedLength > 0) packages.set(name, folder);
    }
    return { code, packages };
  } finally {
    await build.close();
  }
}

/**
 * The same program in CommonJS. It awaits while it loads, which CommonJS does not allow, so it becomes the body of an
 * async function. Its imports are modules of Node only.
 */
function commonJsOf(code: string): string {
  let body = code;
  const imports: string[] = [];
  for (const node of parseAst(code).body.toReversed()) {
    const isImport = node.type === "ImportDeclaration";
    if (isImport || node.type === "ExportNamedDeclaration") body = body.slice(0, node.start) + body.slice(node.end);
    if (!isImport) continue;
    const module = `require(${JSON.stringify(node.source.value)})`;
    for (const { local, ...specifier } of node.specifiers) {
      if (specifier.type === "ImportSpecifier") {
        const { imported } = specifier;
        imports.push(`const ${local.name} = ${module}.${"name" in imported ? imported.name : imported.value};`);
      } else imports.push(`const ${local.name} = ${module};`);
    }
  }
  return `#!/usr/bin/env node
"use strict";
void (async () => {
${imports.reverse().join("\n")}
${body.replaceAll("import.meta.url", "__filename").trim()}
})();
`;
}
