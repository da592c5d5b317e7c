import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { EventFragment, Interface } from "ethers";

import { INTERFACES } from "../../server/protocol/contracts.ts";

// Makes the pages of docs/reference that follow from the code: events, routes and gas.

const ROOT = join(import.meta.dirname, "../..");
const contracts = Object.entries(INTERFACES).map(([name, face]): [string, Interface] => [name, face]);

/** Makes a Markdown table from its head and rows. */
export type TableOf = (head: string[], rows: string[][]) => string;

/** A page's title and introduction. */
function headed(title: string, text: string): string {
  return `# ${title}\n\nMade by \`npm run reference\`. ${text}\n\n`;
}

/** The page of events, from which the read model is computed. */
export function eventsPage(tableOf: TableOf): string {
  const parts = contracts.map(([contract, face]) => {
    const events: EventFragment[] = [];
    face.forEachEvent((event) => events.push(event));
    const rows = events
      .sort((a, b) => (a.name < b.name ? -1 : 1))
      .map(({ name, topicHash, inputs }) => [
        `\`${name}\``,
        `\`${topicHash.slice(0, 10)}…\``,
        inputs
          .map((input) => `${input.indexed === true ? "_" : ""}${input.name}${input.indexed === true ? "_" : ""}`)
          .join(", "),
      ]);
    return rows.length === 0 ? "" : `## ${contract}\n\n${tableOf(["event", "topic", "arguments"], rows)}`;
  });
  return (
    headed("Events", "Arguments in italics are indexed.") +
    parts
      .filter((part) => part !== "")
      .join("\n")
      .trimEnd() +
    "\n"
  );
}

interface Operation {
  readonly summary?: string;
  readonly tags?: readonly string[];
}

/** The page of API routes, from the committed OpenAPI description. */
export function routesPage(tableOf: TableOf): string {
  const { paths } = JSON.parse(readFileSync(join(ROOT, "test/snapshots/openapi.json"), "utf8")) as {
    paths: Record<string, Record<string, Operation>>;
  };
  const rows = Object.entries(paths).flatMap(([path, operations]) =>
    Object.entries(operations).map(([method, { summary = "", tags = [] }]) => [
      method.toUpperCase(),
      `\`${path}\``,
      tags.join(", "),
      summary.replaceAll("|", "\\|"),
    ]),
  );
  return (
    headed("Routes", "The whole description is served at `/openapi.json`, a page to try it at `/docs`.") +
    tableOf(["method", "path", "about", "what"], rows)
  );
}

/** The page of gas costs of the hot paths, as the snapshot test measures them. */
export function gasPage(tableOf: TableOf): string {
  const gas = JSON.parse(readFileSync(join(ROOT, "test/snapshots/gas.json"), "utf8")) as Record<string, number>;
  const rows = Object.entries(gas).map(([what, units]) => [what, units.toLocaleString("en")]);
  return (
    headed("Gas", "Measured by test/snapshots/gas.ts on every run, at the prices before the Amsterdam fork.") +
    tableOf(["call", "gas"], rows)
  );
}
