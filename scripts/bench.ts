// Measures what the design promises (docs/reference/figures.md) beside the named peers:
// npm run bench -- [--only GROUP …] [--json]. Progress goes to standard error.
import { type Group, readBenchOptions } from "./bench/command.ts";
import { type Row, tableOf } from "./bench/rows.ts";

const log = (line: string) => process.stderr.write(`${line}\n`);

const { only, json, data, lots, rows: picked, ...scale } = readBenchOptions(process.argv.slice(2));

// Each group imports its modules only when it is measured.
const MEASURES: Record<Group, () => Promise<Row[]>> = {
  gas: async () => (await import("./bench/gas.ts")).gasRows(),
  ingest: async () => (await import("./bench/machine.ts")).ingestRows(log),
  epoch: async () => (await import("./bench/machine.ts")).epochRows(log),
  api: async () => (await import("./bench/api.ts")).apiRows(log, data),
  history: async () => (await import("./bench/history.ts")).historyRows(log, data),
  tabs: async () => (await import("./bench/tabs.ts")).tabsRows(log, data, scale),
  scale: async () => (await import("./bench/scale.ts")).scaleRows(log, scale),
  strangers: async () => (await import("./bench/strangers.ts")).strangerRows(log),
  age: async () => (await import("./bench/age.ts")).ageRows(log, { lots, rows: picked }),
  record: async () => (await import("./bench/record.ts")).recordRows(log),
  month: async () => (await import("./bench/fullSize.ts")).monthRows(log, lots),
  years: async () => (await import("./bench/fullSize.ts")).yearsRows(log, lots),
  search: async () => (await import("./bench/search.ts")).searchRows(log),
};

const rows: Row[] = [];
for (const group of new Set(only)) rows.push(...(await MEASURES[group]()));
process.stdout.write(`${json ? JSON.stringify({ rows }) : tableOf(rows)}\n`);
process.exit(rows.every(({ met }) => met) ? 0 : 1);
