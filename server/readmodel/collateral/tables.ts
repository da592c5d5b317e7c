import { cellAt, formula, type Formula } from "../../protocol/files/formula.ts";
import { availabilityBpsOf } from "../../protocol/telemetry/availability.ts";
import { allocationBasis } from "../../protocol/telemetry/basis.ts";
import { FLAG_SM_FROM_ENGINE, isSealed } from "../../protocol/telemetry/reading.ts";
import { counted } from "../../protocol/plural.ts";
import { HOUR_SEC } from "../../protocol/seconds.ts";
import { BPS, EPOCH_SEC, MJ_PER_WH, epochEndAt, epochStartAt } from "../../protocol/units.ts";
import { MISSING_HOUR_COUNT } from "../../schemas/papers.ts";
import type { Schedule } from "../../schemas/schedule.ts";
import { assetsIn, columnsOf, totalOf, type PaperCell, type PaperTable } from "../audit/paperTable.ts";
import type { FiledHour } from "../telemetry/epochs.ts";
import { STATES, type Figures, type Terms } from "./figures.ts";
import type { Tally } from "./tally.ts";
import { NO_USE, dayOf, downSecOf, type Use } from "./use.ts";
import { advanceOn, centsOf, digitCountOf } from "./valuation.ts";
import type { Holding, SeenGpu, ValuedGpu, ValuedLot } from "./valuation.ts";

// The tables of a collateral report. Amounts are in cents.

export const NOT_CERTIFIED = "not certified";
const HOST = { Host: 2.2, Site: 1.6 };
export const LOST_TIME = { "Down (GPU-hours)": 1.7, "Broken (GPU-hours)": 1.7, "Unknown (GPU-hours)": 1.7 };
/** The columns from one of these on need a schedule. */
const SCHEDULE_TITLES = new Set(["Advance rate (%)", "Host", "GPU model", "Broken", "Down (GPU-hours)"]);

/** The hours that decide whether a GPU counts, in words. */
export const windowText = ({ windowHourCount = MISSING_HOUR_COUNT }: Terms) => counted(windowHourCount, "hour");

/** A share of GPU time, rounded down so that any hole shows. */
export function shareText(sec: number, wholeSec: number): string {
  return `${wholeSec === 0 ? 0 : Math.floor((1000 * sec) / wholeSec) / 10} %`;
}

/** All GPU time of the recorded hours, known or not. */
export const gpuSecOf = (use: Use) => use.owedSec + use.unknownSec + use.beforeServiceSec;

export const rowsOf = (rows: readonly PaperCell[][]) => rows.map((cells) => ({ cells }));
export const amountCell = (cents: string | bigint | null = null) => (cents === null ? null : { assets: BigInt(cents) });
const idCell = (id: bigint | undefined) => (id === undefined ? null : { count: id });
const hostCells = (host: Holding["host"]) => [host?.name ?? null, host?.site ?? null];

/** A table with the columns that the report can fill, and its amounts in the currency's smallest unit. */
export function fitted(table: PaperTable, terms: Terms, hasSchedule: boolean): PaperTable {
  const first = table.columns.findIndex(({ title }) => SCHEDULE_TITLES.has(title));
  const end = hasSchedule || first < 0 ? undefined : first;
  const unit = 10n ** BigInt(2 - digitCountOf(terms));
  const inUnits = (cell: PaperCell) => (assetsIn(cell) === undefined ? cell : { assets: assetsIn(cell)! / unit });
  const rows = table.rows.map((row) => ({ ...row, cells: row.cells.slice(0, end).map(inUnits) }));
  return { ...table, columns: table.columns.slice(0, end), rows };
}

export function certificateTable(
  held: readonly Holding[],
  terms: Terms,
  figures: Figures,
  schedule?: Schedule,
): PaperTable {
  const { counts, amounts, debtCents } = figures;
  const isWithheld = schedule !== undefined && amounts === null;
  const certified = (cell: PaperCell) => (isWithheld ? NOT_CERTIFIED : cell);
  const sum = (name: keyof Holding["cents"]) => ({ assets: centsOf(held, name) });
  const gpus = (of: (one: Holding) => number) => ({ count: held.reduce((all, one) => all + of(one), 0) });
  const eligibleCount = (one: Holding) => (one.isFrozen === true ? 0 : one.counts.present + one.counts.replaced);
  const other = gpus((one) => one.gpuCount - one.counts.missing - eligibleCount(one));
  const base = amountCell(advanceOn(centsOf(held, "eligible"), terms));
  const excess = amountCell(amounts?.excessCents);
  const rate = terms.advanceRateBps === undefined ? null : decimal(terms.advanceRateBps / 100, 2);
  const advance = rate
    ? `assumed: line 6 times an advance rate of ${rate.count} %`
    : "absent: no advance rate was given";
  const unseen = schedule
    ? `measured: down, and working under 1 of the last ${windowText(terms)}`
    : `measured: not seen for ${MISSING_HOUR_COUNT} observed hours`;
  const causes = schedule
    ? `measured: ${counts.broken} broken, ${counts.unverified} unverified; assumed: ${counts.excluded} excluded`
    : "measured: unverified, or in a frozen lot";
  const debt = schedule?.debt ? `assumed: as declared for ${schedule.debt.day}` : "absent: the borrower fills it in";
  const lines: PaperCell[][] = [
    ["Cost", gpus((one) => one.gpuCount), sum("cost"), "assumed: as the operator declared it"],
    ["Less depreciation", null, sum("depreciation"), `assumed: straight line over ${terms.lifeMonthCount} months`],
    ["Net book value", null, sum("book"), "line 1 less line 2"],
    ["Less missing GPUs", { count: counts.missing }, certified(sum("missing")), unseen],
    ["Less other ineligible GPUs", other, certified(sum("other")), causes],
    [
      "Eligible collateral",
      isWithheld ? null : gpus(eligibleCount),
      certified(sum("eligible")),
      "line 3 less lines 4 and 5",
    ],
    ["Borrowing base", null, certified(base), advance],
    ["Less debt outstanding", null, amountCell(debtCents), debt],
    ["Excess or (deficiency)", null, certified(excess), `${excess ? "" : "absent: "}line 7 less line 8`],
  ];
  const formulas = isWithheld ? [] : certificateFormulas(held.length, schedule ? cellAt(5, 6) : rate?.count, terms);
  return {
    name: "certificate",
    title: "Borrowing-base certificate",
    lead: "A figure is measured (from signed hourly readings), assumed (declared by a party) or absent.",
    columns: columnsOf({ Line: 0.6, Item: 3.2, GPUs: 1, Amount: 2.2, Basis: 5, "Advance rate (%)": 0 }),
    rows: lines.map((cells, place) => ({
      cells: [{ count: place + 1 }, ...cells, place === 6 ? rate : null],
      formulas: { 3: formulas[place] },
      isTotal: [2, 5, 6].includes(place),
    })),
  };
}

/** The formulas of the nine amounts. The inner rounding keeps a binary fraction from costing a cent. */
function certificateFormulas(rowCount: number, rate: Formula | number | undefined, terms: Terms) {
  const scale = 10 ** digitCountOf(terms);
  const line = (number: number) => cellAt(3, number - 1);
  const sum = (column: number) =>
    formula`ROUND(SUM(${cellAt(column, 0, "values")}:${cellAt(column, Math.max(0, rowCount - 1))}),2)`;
  return [
    sum(3),
    sum(4),
    formula`ROUND(${line(1)}-${line(2)},2)`,
    sum(5),
    sum(6),
    formula`ROUND(${line(3)}-${line(4)}-${line(5)},2)`,
    rate === undefined
      ? undefined
      : formula`IF(ISNUMBER(${rate}),INT(ROUND(${line(6)}*${rate}*${scale}/100,4))/${scale},"")`,
    undefined,
    formula`IF(COUNT(${line(7)}:${line(8)})=2,ROUND(${line(7)}-${line(8)},2),"")`,
  ];
}

export function valuesTable(held: readonly Holding[], isWithheld: boolean): PaperTable {
  const rows = rowsOf(
    held.map(({ lotId, host, modelName, gpuCount, commissionedAt, ageDayCount, cents }) => [
      idCell(lotId),
      { dayAt: commissionedAt },
      decimal(Number(ageDayCount) / 30, 2),
      ...[cents.cost, cents.depreciation].map((assets) => ({ assets })),
      ...[cents.missing, cents.other, cents.eligible].map((assets) => (isWithheld ? NOT_CERTIFIED : { assets })),
      ...hostCells(host),
      modelName,
      host?.serial ?? null,
      { count: gpuCount },
    ]),
  );
  const amounts = { Cost: 2, Depreciation: 2, Missing: 1.8, "Other ineligible": 1.8, Eligible: 2 };
  const declared = { ...HOST, Model: 0, Serial: 0, GPUs: 0 };
  const kind = held[0]?.host === undefined ? "lot" : "host";
  return {
    name: "values",
    title: `Value by ${kind}`,
    lead: `Cost and commissioning date are assumed. Age is counted in months of 30 days, and a ${kind}'s GPUs have equal shares of its value.`,
    columns: columnsOf({ Lot: 0.8, Commissioned: 1.9, "Age (months)": 1.3, ...amounts, ...declared }),
    rows: [...rows, totalOf(rows, "Total")],
  };
}

export function lotsTable(lots: readonly ValuedLot[], asOfAt: bigint): PaperTable {
  const standingOf = ({ isHeld, lienHolder, isFrozen, attestedUntilAt = 0n, gpus }: ValuedLot) => {
    if (!isHeld) return "released or retired; not valued";
    return [
      lienHolder === null ? "no lien" : "pledged",
      ...(isFrozen ? ["FROZEN: a GPU is registered twice"] : []),
      ...(attestedUntilAt > asOfAt ? [] : ["list of GPUs not attested"]),
      ...(gpus.length > 0 ? [] : ["list of GPUs not published"]),
    ].join("; ");
  };
  const states = { Present: 1.1, Replaced: 1.3, Missing: 1.1, Unverified: 1.4 };
  const unprinted = { Operator: 0, "Lien holder": 0, Broken: 0, Excluded: 0 };
  const countCells = (lot: ValuedLot) => Object.values(lot.counts).map((count) => (lot.isHeld ? { count } : null));
  return {
    name: "lots",
    title: "Lots",
    lead: `A lot is a group of GPUs of one model. The counts are measured. A replaced GPU counts once its successor is seen. A GPU is unverified if it has not been seen yet, or if none of the last ${MISSING_HOUR_COUNT} hours was observed.`,
    columns: columnsOf({ Lot: 0.8, Model: 3.4, GPUs: 1, ...states, Standing: 3, ...unprinted }),
    rows: rowsOf(
      lots.map((lot) => [
        { count: lot.lotId },
        lot.modelName,
        { count: lot.gpuCount },
        ...countCells(lot).slice(0, 4),
        standingOf(lot),
        lot.operator,
        lot.lienHolder,
        ...countCells(lot).slice(4),
      ]),
    ),
  };
}

export function seenCells({ seenCount, lastEpoch }: SeenGpu): PaperCell[] {
  return [{ count: seenCount }, lastEpoch === undefined ? "not in this period" : { timeAt: epochStartAt(lastEpoch) }];
}

/** All GPUs, those that need attention first. */
export function rankedGpus(held: readonly Holding[]) {
  const rankOf = ({ state, isSilent }: ValuedGpu) => 2 * STATES.indexOf(state) - Number(isSilent);
  const all = held.flatMap(({ lotId, host, gpus }) => gpus.map((gpu) => ({ lotId, host, gpu })));
  return all.sort((a, b) => rankOf(a.gpu) - rankOf(b.gpu));
}

export function gpusTable(held: readonly Holding[]): PaperTable {
  return {
    name: "gpus",
    title: "GPUs",
    lead: "Measured. A GPU is seen in an hour if its host reports fresh values of it. Those that need attention come first.",
    columns: columnsOf({
      Lot: 0.8,
      Node: 0.9,
      GPU: 6.4,
      State: 1.6,
      "Hours seen": 1.5,
      "Last seen (UTC)": 2.2,
      ...HOST,
    }),
    rows: rowsOf(
      rankedGpus(held).map(({ lotId, host, gpu }) => [
        idCell(lotId),
        idCell(gpu.nodeId),
        gpu.name,
        gpu.state,
        ...seenCells(gpu),
        ...hostCells(host),
      ]),
    ),
  };
}

export function replacementsTable(held: readonly Holding[]): PaperTable {
  return {
    name: "replacements",
    title: "Replacements",
    lead: "As the operator registered them. The list of GPUs shows the one that was put in, as replaced.",
    columns: columnsOf({
      Lot: 0.9,
      Day: 1.7,
      "Taken out": 6.4,
      "Put in": 6.4,
      "Hours seen before": 0,
      "Last seen before (UTC)": 0,
      ...HOST,
      Site: 0,
    }),
    rows: rowsOf(
      held.flatMap(({ lotId, host, replacements }) =>
        replacements.map(({ at, old, added }) => [
          idCell(lotId),
          { dayAt: at },
          old.name,
          added.name,
          ...seenCells(old),
          ...hostCells(host),
        ]),
      ),
    ),
  };
}

function decimal(value: number, digitCount: number) {
  return { count: Number(value.toFixed(digitCount)), digitCount };
}

/** A share in percent, rounded down. */
function percent(part: number, whole: number) {
  return whole === 0 ? "absent" : decimal(Number((BigInt(part) * BPS) / BigInt(whole)) / 100, 2);
}

/** As in an invoice, curtailed time is not downtime. */
export function availabilityOf({ availableSec, owedSec, curtailedSec }: Use) {
  const bps = availabilityBpsOf({ availableGpuSec: BigInt(availableSec), owedGpuSec: BigInt(owedSec - curtailedSec) });
  return bps === null ? "absent" : decimal(bps / 100, 2);
}

export const FIGURES = { "Available (%)": 1.3, "Activity (%)": 1.2, "GPU energy (kWh)": 1.8 };

export function lostTimeOf(use: Use) {
  return [downSecOf(use), use.brokenSec, use.unknownSec].map((sec) => decimal(sec / HOUR_SEC, 2));
}

export function figuresOf(use: Use): PaperCell[] {
  if (isSealed(use) && use.energyMJ === 0n) return [availabilityOf(use), "sealed", "sealed"];
  const energy = use.energyMJ === 0n ? "absent" : decimal(Number(use.energyMJ / MJ_PER_WH) / 1000, 3);
  return [availabilityOf(use), percent(use.activeMilliSec, 1000 * use.profiledSec), energy];
}

function allocationAndBasis(use: Use, hasSchedule: boolean): PaperCell[] {
  const { allocatedSec, availableSec, unlabelledSec, profiledSec, meteredSec, flagsBitmap } = use;
  if (isSealed(use))
    return [
      "sealed",
      "availability measured; use and energy of sealed hosts are absent, also from the total and the charts",
    ];
  if (availableSec === 0) return ["absent", "no GPU was seen"];
  const basis = allocationBasis(BigInt(allocatedSec), BigInt(availableSec));
  const notes = [
    "measured",
    hasSchedule &&
      use.owedSec < gpuSecOf(use) &&
      `availability covers ${shareText(use.owedSec, gpuSecOf(use))} of the GPU time`,
    profiledSec === 0 && `activity absent: no ${hasSchedule ? "usable" : "such"} metric`,
    profiledSec > 0 &&
      profiledSec < availableSec &&
      (hasSchedule
        ? `activity covers ${shareText(profiledSec, availableSec)} of the available time`
        : "activity absent for a part of the time"),
    hasSchedule &&
      meteredSec < availableSec &&
      `energy is complete for ${shareText(meteredSec, availableSec)} of the available time`,
    (flagsBitmap & FLAG_SM_FROM_ENGINE) !== 0 && "activity is engine-busy time",
    hasSchedule &&
      basis === "measured" &&
      unlabelledSec > 0 &&
      `allocation may be too low: activity without a workload label contradicts it in ${shareText(unlabelledSec, availableSec).replace(/^0 %/, "under 0.1 %")} of the GPU-hours`,
    basis === "absent" && "allocation absent: no workload was named",
    basis === "assumed" && "allocation assumed: dedicated hosts always report 100 %",
  ];
  return [basis === "absent" ? basis : percent(allocatedSec, availableSec), notes.filter(Boolean).join("; ")];
}

export function useTable(lots: readonly ValuedLot[], total: Use, hasSchedule: boolean): PaperTable {
  const cellsOf = (use: Use) => [{ count: Math.round(use.owedSec / HOUR_SEC) }, ...figuresOf(use)];
  return {
    name: "use",
    title: "Availability, use and energy",
    lead: "Availability is a share of the observed GPU-hours. Activity (computing) and allocation (assigned to a workload) are shares of the available time. The energy of servers and cooling is left out.",
    columns: columnsOf({
      Lot: 0.8,
      "Observed GPU-hours": 1.5,
      ...FIGURES,
      "Allocated (%)": 1.3,
      Basis: 4.6,
      "GPU model": 3.4,
    }),
    rows: [
      ...rowsOf(
        lots.map(({ lotId, use, modelName }) => [
          { count: lotId },
          ...cellsOf(use),
          ...allocationAndBasis(use, hasSchedule),
          modelName,
        ]),
      ),
      { cells: ["Total", ...cellsOf(total), null, null, null], isTotal: true },
    ],
  };
}

export function daysTable(hours: readonly FiledHour[], { days }: Tally, importedEpoch: bigint): PaperTable {
  const times = { ...LOST_TIME, "Working (GPU-hours)": 1, "Imported hours": 1 };
  return {
    name: "days",
    title: "Day by day",
    lead: "Measured over the observed hours of all lots. Activity and energy leave out sealed hosts.",
    columns: columnsOf({ Day: 1, "Observed hours": 1, "Unobserved hours": 1, ...FIGURES, ...times }),
    rows: rowsOf(
      [...Map.groupBy(hours, ({ epoch }) => dayOf(epoch))].map(([dayAt, own]) => {
        const use = days.get(dayAt) ?? NO_USE;
        const count = own.filter(({ isObserved }) => isObserved).length;
        const spent = [...lostTimeOf(use), decimal(use.availableSec / HOUR_SEC, 2)];
        const imported = { count: own.filter(({ epoch }) => epoch <= importedEpoch).length };
        return [{ dayAt }, { count }, { count: own.length - count }, ...figuresOf(use), ...spent, imported];
      }),
    ),
  };
}

/** Consecutive hours of one kind, as ranges. Hours without a kind are left out. */
export function runsOf(hours: readonly FiledHour[], kindOf: (hour: FiledHour) => string | boolean) {
  const runs: { kind: string | true; fromEpoch: bigint; toEpoch: bigint }[] = [];
  for (const hour of hours) {
    const [kind, last] = [kindOf(hour), runs.at(-1)];
    if (last?.kind === kind && last.toEpoch === hour.epoch - 1n) last.toEpoch++;
    else if (kind !== false) runs.push({ kind, fromEpoch: hour.epoch, toEpoch: hour.epoch });
  }
  return runs;
}

export function coverageTable(hours: readonly FiledHour[], { own }: Tally, importedEpoch: bigint): PaperTable {
  const unobservedFirst = hours.toSorted((a, b) => Number(a.isObserved) - Number(b.isObserved));
  const silence = own ? "Prometheus had no data" : "no host sent a reading";
  const runs = runsOf(unobservedFirst, ({ epoch, dataHash, isObserved, submittedAt }) => {
    if (!isObserved) return `unobserved: ${dataHash === null ? "skipped, with no report in time" : silence}`;
    if (epoch <= importedEpoch) return "imported: stored by Prometheus before the monitor began, and signed later";
    const isLate = own?.lateEpochs.has(epoch) === true || submittedAt > epochEndAt(epoch) + EPOCH_SEC;
    return isLate && "observed, but reported more than an hour late";
  });
  return {
    name: "coverage",
    title: `Unobserved${importedEpoch < 0n ? "" : ", imported"} and late hours`,
    lead: `Nothing is known of an unobserved hour, so it counts neither as available nor as downtime.${own ? "" : " If no host sent a reading, either the monitoring or the whole fleet was down."}`,
    columns: columnsOf({ "From (UTC)": 2, "Until (UTC)": 2, Hours: 1, Kind: 6 }),
    rows: rowsOf(
      runs.map(({ kind, fromEpoch, toEpoch }) => [
        { timeAt: epochStartAt(fromEpoch) },
        { timeAt: epochEndAt(toEpoch) },
        { count: toEpoch - fromEpoch + 1n },
        String(kind),
      ]),
    ),
  };
}
