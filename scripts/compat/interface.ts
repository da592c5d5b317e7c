import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";

import { ROOT, fileText } from "../packages/files.ts";
import { commandsOf, contractsOf, routesOf } from "./offered.ts";
import { LAST_RELEASE } from "./older.ts";
import { breaks, type Break } from "./surface.ts";

// The first promise: a program that follows the last release's docs keeps working, or the changelog gives its step.

/** The breaks of what a release's docs show, for which today's changelog has no step. */
export async function findUnexplainedBreaks(release: string): Promise<string[]> {
  const listParts = async (build: string) => [...(await commandsOf(build)), ...contractsOf(build), ...routesOf(build)];
  const pages = globSync(["README.md", "docs/**/*.md", "packages/*/README.md"], { cwd: release });
  const docs = pages.map((page) => readFileSync(join(release, page), "utf8"));
  return selectUnexplained(breaks(await listParts(release), await listParts(ROOT)), docs, fileText("CHANGELOG.md"));
}

/**
 * A part is shown if one page has all its terms as code. Its step is a row of a table above the last release's entry,
 * which names the part itself, and whose last cell is not empty. So one row serves a flag of many commands.
 */
export function selectUnexplained(found: readonly Break[], docs: readonly string[], changelog: string): string[] {
  const shown = docs.map(extractCode);
  const [unreleased = ""] = changelog.split(`\n## ${LAST_RELEASE}`);
  const steps = (unreleased.match(/^\|.*\| *[^\s|][^|]*\|$/gm) ?? []).map(extractCode);
  return found
    .filter(({ terms }) => shown.some((page) => terms.every((term) => hasTerm(page, term))))
    .filter(({ terms }) => !steps.some((row) => hasTerm(row, terms.at(-1)!)))
    .map(({ text }) => text);
}

const extractCode = (markdown: string) => (markdown.match(/```[^]*?```|`[^`]+`/g) ?? []).join(" ");

/** Whether some code has a term that is not a part of a longer name. */
function hasTerm(code: string, term: string): boolean {
  const pieces = code.split(term);
  return pieces.slice(1).some((after, place) => !/[\w-]$/.test(pieces[place]!) && !/^[\w/-]/.test(after));
}
