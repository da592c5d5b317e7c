import { readFileSync } from "node:fs";
import { join } from "node:path";

// Makes the pages of docs/reference that follow from the code: routes and gas.

const ROOT = join(import.meta.dirname, "../..");

/** Makes a Markdown table from its head and rows. */
export type TableOf = (head: string[], rows: string[][]) => string;

/** A page's title and introduction. */
function headed(title: string, text: string): string {
  return `# ${title}\n\nMade by \`npm run reference\`. ${text}\n\n`;
}

interface Operation {
  readonly summary?: string;
}

/** The page of API routes, from the committed OpenAPI description. */
export function routesPage(tableOf: TableOf): string {
  const { paths } = JSON.parse(readFileSync(join(ROOT, "test/snapshots/openapi.json"), "utf8")) as {
    paths: Record<string, Record<string, Operation>>;
  };
  const rows = Object.entries(paths).flatMap(([path, operations]) =>
    Object.entries(operations).map(([method, { summary = "" }]) => [
      method.toUpperCase(),
      `\`${path}\``,
      summary.replaceAll("|", "\\|"),
    ]),
  );
  return (
    headed("Routes", "The whole description is served at `/openapi.json`, a page to try it at `/docs`.") +
    tableOf(["method", "path", "what"], rows)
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
