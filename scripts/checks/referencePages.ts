import { readFileSync } from "node:fs";
import { join } from "node:path";

import { SUBJECT_OF } from "../../server/notify/deadlines.ts";
import { SUBJECT_MEANINGS, WHO_ACTS } from "../../server/notify/descriptions.ts";
import { DEADLINE_KINDS } from "../../server/schemas/deadlines.ts";
import { readProofs } from "./prover.ts";

// Makes the pages of docs/reference that follow from the code: routes, gas, notices and proofs.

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
    tableOf(["method", "path", "what"], rows) +
    agentMetricsSection(tableOf)
  );
}

function agentMetricsSection(tableOf: TableOf): string {
  const source = readFileSync(join(ROOT, "server/agent/metrics.ts"), "utf8");
  const rows = [...source.matchAll(/(?:gauge|counter)\(\s*"(\w+)",\s*"([^"]+)"/g)].map(([, name, help]) => [
    `\`rackbond_agent_${name}\``,
    help!,
  ]);
  return `\n## An agent's metrics

[The agent](../guide/running/agent.md#metrics) serves these at its own \`/metrics\`.

${tableOf(["metric", "what"], rows)}`;
}

/** The names that the settings of `rackbond notify` can choose from. */
export function subjectsSection(tableOf: TableOf): string {
  const kinds = DEADLINE_KINDS.map((kind) => [`\`${kind}\``, WHO_ACTS[kind], `\`${SUBJECT_OF[kind]}\``]);
  const subjects = Object.entries(SUBJECT_MEANINGS).map(([subject, meaning]) => [`\`${subject}\``, meaning]);
  return `\n## Subjects of notices

A recipient of [\`rackbond notify\`](../guide/running/notices.md#rackbond-notify) chooses among the subjects of both tables with
\`subjects\` and \`except\`.

${tableOf(["kind of deadline", "who acts", "subject"], kinds)}
${tableOf(["subject", "covers"], subjects)}`;
}

/** The page beside the proofs, with the property that each assertion states. */
export function propertiesPage(tableOf: TableOf): string {
  const rows = readProofs().flatMap(({ contract, assertions }) =>
    assertions
      .filter(({ property }) => !property.startsWith("possible: "))
      .map((one) => [`\`${contract}\``, one.property]),
  );
  const text = `[The manual](../../docs/rules/formal-proofs.md) says what the proofs cover.\nA step of the waterfall is "whole" when it is paid in full.`;
  return headed("The proven properties", text) + tableOf(["contract", "property"], rows);
}

/** The page of gas costs of the hot paths, as the snapshot test measures them. */
export function gasPage(tableOf: TableOf): string {
  const gas = JSON.parse(readFileSync(join(ROOT, "test/snapshots/gas.json"), "utf8")) as Record<string, number>;
  const rows = Object.entries(gas).map(([what, units]) => [what, units.toLocaleString("en")]);
  return (
    headed("Gas", "Measured by test/snapshots/gas.test.ts on every run, at the prices before the Amsterdam fork.") +
    tableOf(["call", "gas"], rows)
  );
}
