import type { ScheduledHost } from "../../schemas/schedule.ts";
import { columnsOf, dayText, totalOf, type PaperTable } from "../audit/paperTable.ts";
import { movementsOf, type Movement } from "./change.ts";
import { isDeducted, type Closing, type Figures } from "./figures.ts";
import { moneyText } from "./summary.ts";
import { FIGURES, LOST_TIME, amountCell, figuresOf, lostTimeOf, rankedGpus, rowsOf, seenCells } from "./tables.ts";
import type { Use } from "./use.ts";
import type { Holding } from "./valuation.ts";

// The tables that only a report with a schedule has.

export function changeTable({ change }: Figures, opening: Closing | undefined): PaperTable {
  const items = {
    opening: `Certified for ${dayText(BigInt(opening?.asOfAt ?? 1) - 1n)}`,
    added: "Added or put in as replacements",
    released: "Released or replaced",
    corrected: "Corrected costs and dates",
    depreciated: "Depreciated",
    ineligible: "Ineligible: change in lines 4 and 5",
    terms: "Changed advance rate or useful life",
    closing: "This certificate",
  };
  return {
    name: "change",
    title: "Change since the last certificate",
    lead: "",
    columns: columnsOf({ Item: 5, GPUs: 1, "Eligible collateral": 3, "Borrowing base": 3 }),
    rows: change.map(({ kind, gpuCount: count, eligibleCents, baseCents }) => ({
      cells: [items[kind], count === null ? null : { count }, amountCell(eligibleCents), amountCell(baseCents)],
      isTotal: kind === "closing",
    })),
  };
}

export function movementsTable({ closing }: Figures, opening: Closing | undefined): PaperTable {
  const moved = opening && closing ? movementsOf(opening, closing).filter(({ kind }) => kind !== "kept") : [];
  const declared = (gpu: Movement["old"], { terms }: Closing) =>
    gpu ? `${moneyText(gpu.gpuCostCents, terms)}, since ${dayText(BigInt(gpu.commissionedAt))}` : null;
  const rows = moved.map(({ kind, old, now }) => [
    (now ?? old)!.name,
    kind,
    declared(old, opening!),
    declared(now, closing!),
  ]);
  return {
    name: "movements",
    title: "Added, released and corrected GPUs",
    lead: "With the declared cost of one GPU, and its commissioning date.",
    columns: columnsOf({ Host: 3, Change: 1.3, Before: 4, Now: 4, GPUs: 0.9 }),
    rows: rowsOf([...Map.groupBy(rows, String).values()].map((alike) => [...alike[0]!, { count: alike.length }])),
  };
}

export function renamingsTable(hosts: readonly ScheduledHost[]): PaperTable {
  return {
    name: "renamings",
    title: "Renamed hosts",
    lead: "A host takes the name that Prometheus gives most of its GPUs. All other tables use its newest name.",
    columns: columnsOf({ Host: 4, "Former name": 4, "Noticed on": 2 }),
    rows: rowsOf(
      hosts.flatMap(({ name, formerNames = [] }) =>
        formerNames.map((old) => [name, old.name, { dayAt: BigInt(old.untilAt) }]),
      ),
    ),
  };
}

export function ineligibleTable(holdings: readonly Holding[], { amounts }: Figures): PaperTable {
  const deducted = rankedGpus(holdings).filter(({ gpu }) => isDeducted(gpu.state));
  const groups = Map.groupBy(deducted, ({ host, gpu }) => [host!.id, gpu.state, gpu.cause, gpu.lastEpoch].join());
  const rows = rowsOf(
    [...groups.values()].map((alike) => {
      const { host, gpu } = alike[0]!;
      const isWhole = alike.length > 1 && alike.length === host!.gpus.length;
      return [
        host!.name,
        host!.site ?? null,
        isWhole ? `all ${alike.length}` : alike.map((one) => one.gpu.name).join(" "),
        `${gpu.state}: ${gpu.cause!}`,
        seenCells(gpu)[1]!,
        amounts && { assets: alike.reduce((sum, one) => sum + one.gpu.bookCents!, 0n) },
      ];
    }),
  );
  return {
    name: "ineligible",
    title: "Ineligible GPUs",
    lead: "Their net book value is deducted in lines 4 and 5 of the certificate.",
    columns: columnsOf({ Host: 2.8, Site: 1.6, GPUs: 6.6, Cause: 2.7, "Last seen (UTC)": 2.4, Deducted: 2.2 }),
    rows: rows.length === 0 || amounts === null ? rows : [...rows, totalOf(rows, "Total")],
  };
}

export function hostsTable(hosts: readonly ScheduledHost[], uses: readonly Use[], total: Use): PaperTable {
  const cellsOf = (use: Use) => [...figuresOf(use), ...lostTimeOf(use)];
  const lostSec = (use: Use) => use.owedSec + use.unknownSec - use.availableSec;
  const ranked = hosts.map((host, at) => ({ ...host, use: uses[at]! })).sort((a, b) => lostSec(b.use) - lostSec(a.use));
  return {
    name: "hosts",
    title: "Time by host",
    lead: "Down: Prometheus asked the exporter, and the GPU did not answer. Broken: it answered with a fault. Unknown: the exporter was not scraped, or the GPU's values stood still; availability leaves this time out. Hosts that lost the most time come first.",
    columns: columnsOf({ Host: 2.4, Site: 1.6, ...FIGURES, ...LOST_TIME }),
    rows: [
      ...rowsOf(ranked.map(({ name, site, use }) => [name, site ?? null, ...cellsOf(use)])),
      { cells: ["Total", null, ...cellsOf(total)], isTotal: true },
    ],
  };
}
