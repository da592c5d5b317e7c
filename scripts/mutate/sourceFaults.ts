// Finds the faults of TypeScript files with Stryker's instrumenter, which puts a switch around each of them.
import { existsSync, readFileSync, realpathSync } from "node:fs";
import { relative, resolve, sep } from "node:path";
import type { Fault } from "./faults.ts";

/** These change the wording of messages, or empty a value in a way that the types already refuse. */
const LEFT_OUT = ["StringLiteral", "ObjectLiteral", "ArrowFunction"];
const SHOWN_LENGTH = 100;
const nothing = () => undefined;
const SILENT = { debug: nothing, info: nothing, warn: console.error, isDebugEnabled: () => false };

/** The faults of places such as `server/x.ts` or `server/x.ts:10-40`, and the files with all of them switched off. */
export async function sourceFaults(root: string, places: readonly string[]) {
  const named = places.map((place) => placeOf(root, place));
  const sources = [...Map.groupBy(named, ({ file }) => file)].map(([name, parts]) => ({
    name,
    content: readFileSync(resolve(root, name), "utf8"),
    mutate: parts.map(({ range }) => range),
  }));
  // Loading it takes a second, which the faults of contracts need not wait for.
  const { Instrumenter } = await import("@stryker-mutator/instrumenter");
  const options = { plugins: null, legacyDecorators: false, excludedMutations: LEFT_OUT, ignorers: [] };
  const { files, mutants } = await new Instrumenter(SILENT as never).instrument(sources, options);
  const faults = mutants
    .filter(({ status }) => status !== "Ignored")
    .map(({ id, fileName, location: { start, end }, mutatorName, replacement }): Fault => {
      const lines = sources.find(({ name }) => name === fileName)!.content.split("\n");
      const upToEnd = [...lines.slice(start.line, end.line), lines[end.line]!.slice(0, end.column)].join("\n");
      return {
        id: Number(id) + 1,
        file: fileName,
        line: start.line + 1,
        subject: `column ${start.column + 1}`,
        kind: mutatorName,
        change: `${shortened(upToEnd.slice(start.column))} → ${shortened(replacement)}`,
      };
    });
  return { faults, files: new Map(files.map(({ name, content }) => [name, content])) };
}

function placeOf(root: string, place: string) {
  const [, path, from = "1", to] = /^(.+\.ts)(?::(\d+)(?:-(\d+))?)?$/.exec(place) ?? [];
  if (path === undefined)
    throw new Error(`${place} must be a .ts file, with or without lines, such as server/x.ts:10-40.`);
  if (!existsSync(resolve(root, path))) throw new Error(`There is no file ${path}. Give its path from the project.`);
  // Through a link, the fault would be written to a file outside the copy.
  const file = relative(realpathSync(root), realpathSync(resolve(root, path))).replaceAll(sep, "/");
  if (/^(?:\.\.|node_modules|tools)\//.test(file)) throw new Error(`${path} must be one of the project's own files.`);
  const lastLine = path === place ? Infinity : Number(to ?? from);
  return {
    file,
    range: { start: { line: Number(from) - 1, column: 0 }, end: { line: lastLine - 1, column: Infinity } },
  };
}

function shortened(code: string): string {
  const line = code.replace(/\s+/g, " ");
  return line.length > SHOWN_LENGTH ? `${line.slice(0, SHOWN_LENGTH)}…` : line;
}
