import { min, sum } from "../../protocol/bigints.ts";
import { availabilityBpsOf, owedGpuSecOf } from "../../protocol/telemetry/availability.ts";
import type { FacilityTelemetry } from "../../schemas/values.ts";
import type { Hex } from "../../protocol/bytes.ts";
import {
  addMeter,
  emptyMeter,
  ratiosOf,
  subtractMeter,
  unpackMeter,
  type Meter,
} from "../../protocol/telemetry/meter.ts";
import { metersOfWords } from "../../protocol/telemetry/report.ts";
import { BPS } from "../../protocol/units.ts";
import { eventSql } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import { filedSql, finality, isStanding, newestEpochs, skippedEpochs } from "./epochs.ts";
import { efficiencyOf, type LotGrowth } from "./figures.ts";
import type { MetricGaps } from "./metricGaps.ts";

// The telemetry of all lots of a facility together, from the events of reports. Counters never fall, so the difference
// between two reports is what happened between them, over any number of epochs.

const DAY_EPOCHS = 24n;

interface MarkRow {
  mark: bigint;
  epoch: bigint | null;
  words: Hex[] | null;
  /** When the epoch `mark` itself was reported or skipped. */
  submittedAt: bigint | null;
}

const filed = filedSql("e");
const submitted = eventSql("telemetry", "Submitted", "e");
const EPOCH = `${submitted.text("epoch")}::int8`;

/**
 * For each of some epochs: the newest report up to it that was not rolled back, and when the epoch itself was filed.
 */
export async function reportsUpTo({ db, head }: View, epochs: readonly bigint[]): Promise<MarkRow[]> {
  const { rows } = await db.query<MarkRow>(
    `select m.mark, r.epoch, r.words,
       (select ${filed.text("submittedAt")}::int8 from events e where ${filed.is}
          and ${filed.text("epoch")}::int8 = m.mark and e.block <= $2 and ${isStanding("e")}) "submittedAt"
     from unnest($1::int8[]) m(mark) left join lateral (
       select ${EPOCH} epoch, ${submitted.json("report.meterWords")} words from events e
       where ${filed.is} and ${submitted.is} and ${EPOCH} <= m.mark and e.block <= $2 and ${isStanding("e")}
       order by ${EPOCH} desc limit 1) r on true
     order by m.mark`,
    [epochs, head.number],
  );
  return rows;
}

/** The meters of some lots in the newest report up to the epoch `mark`. */
export interface LotMeters {
  readonly mark: bigint;
  /** Whether that report is of the epoch itself. */
  readonly isReported: boolean;
  readonly meters: ReadonlyMap<bigint, Meter>;
}

/** A report has the meters of all lots, so only this many are held at once. */
const READ_COUNT = 168;

/** The meters of some lots at each of some epochs. Ascending epochs keep their order. */
export async function* lotMetersUpTo(
  view: View,
  epochs: readonly bigint[],
  lotIds: ReadonlySet<bigint>,
): AsyncGenerator<LotMeters> {
  for (let place = 0; place < epochs.length; place += READ_COUNT)
    for (const { mark, epoch, words } of await reportsUpTo(view, epochs.slice(place, place + READ_COUNT))) {
      const own = metersOfWords(words ?? []).filter(({ lotId }) => lotIds.has(lotId));
      yield { mark, isReported: epoch === mark, meters: new Map(own.map((one) => [one.lotId, unpackMeter(one)])) };
    }
}

/** The epoch of the first report that was not rolled back. */
export async function firstReported({ db, head }: View): Promise<bigint | null> {
  const { rows } = await db.query<{ epoch: bigint }>(
    `select ${EPOCH} epoch from events e where ${submitted.is} and e.block <= $1 and ${isStanding("e")}
     order by ${EPOCH} limit 1`,
    [head.number],
  );
  return rows[0]?.epoch ?? null;
}

/** The meters of some lots in a report, by lot. */
export function metersIn({ words }: MarkRow, lotIds?: ReadonlySet<string>): Map<string, Meter> {
  const own = metersOfWords(words ?? []).filter(({ lotId }) => lotIds?.has(String(lotId)) ?? true);
  return new Map(own.map((meter) => [String(meter.lotId), unpackMeter(meter)]));
}

/**
 * The sum of the lots' meters in a report. If the report is older than the epoch `mark`, no GPU counts as reporting.
 */
function sumOf({ mark, epoch }: MarkRow, meters: ReadonlyMap<string, Meter>): Meter {
  const all = [...meters.values()].reduce((total, meter) => {
    const counts = {
      gpuCount: total.gpuCount + meter.gpuCount,
      reportingCount: total.reportingCount + meter.reportingCount,
    };
    return { ...addMeter(total, meter), ...counts };
  }, emptyMeter(0n));
  return epoch === mark ? all : { ...all, reportingCount: 0n };
}

/** Reporting GPUs divided by registered GPUs of some lots in the newest report; null if none of them is in it. */
export async function coverageBpsOf(view: View, lotIds: readonly string[]): Promise<number | null> {
  const { lastEpoch } = await newestEpochs(view);
  if (lastEpoch === null) return null;
  const [newest] = await reportsUpTo(view, [lastEpoch]);
  const { gpuCount, reportingCount } = sumOf(newest!, metersIn(newest!, new Set(lotIds)));
  return gpuCount === 0n ? null : Number((reportingCount * BPS) / gpuCount);
}

/** A range of epochs, in steps of an hour or a day, or in one step. */
export interface TelemetryRange {
  readonly fromEpoch: bigint;
  readonly toEpoch: bigint;
  readonly step: "hour" | "day" | "range";
  readonly limit: number;
}

/** The telemetry of some lots by hour, by day (UTC) or for a whole range, up to the newest epoch on-chain. */
export async function telemetryOf(
  view: View,
  lotIds: readonly string[],
  range: TelemetryRange,
  gaps?: MetricGaps,
): Promise<FacilityTelemetry[]> {
  return await overSpans(view, lotIds, await reportedSpans(view, range), gaps);
}

/** The hours or days (UTC) of a range that lie between the first report and the newest epoch on-chain. */
export async function reportedSpans(view: View, { fromEpoch, toEpoch, step, limit }: TelemetryRange): Promise<Span[]> {
  const { lastEpoch } = await newestEpochs(view);
  const firstEpoch = await firstReported(view);
  if (lastEpoch === null || firstEpoch === null) return [];
  const last = lastEpoch < toEpoch ? lastEpoch : toEpoch;
  // Nothing is known before the first report. A page that began there would be empty and look like the last page.
  const first = firstEpoch > fromEpoch ? firstEpoch : fromEpoch;
  return spansOf(first, last, step, limit);
}

/** The telemetry of some lots over a whole range of epochs; undefined if nothing is reported for it. */
export async function telemetryOver(
  view: View,
  lotIds: readonly string[],
  { fromEpoch, toEpoch }: Span,
  gaps?: MetricGaps,
): Promise<FacilityTelemetry | undefined> {
  const { lastEpoch } = await newestEpochs(view);
  if (lastEpoch === null || lastEpoch < fromEpoch) return undefined;
  const [span] = await overSpans(view, lotIds, [{ fromEpoch, toEpoch: min(lastEpoch, toEpoch) }], gaps);
  return span;
}

async function overSpans(
  view: View,
  lotIds: readonly string[],
  spans: readonly Span[],
  gaps: MetricGaps | undefined,
): Promise<FacilityTelemetry[]> {
  const [first] = spans;
  if (first === undefined) return [];
  const marks = await reportsUpTo(view, [first.fromEpoch - 1n, ...spans.map((span) => span.toEpoch)]);
  const isFinal = await finality(view);
  const lots = new Set(lotIds);
  const byLot = marks.map((mark) => metersIn(mark, lots));
  const meters = marks.map((mark, index) => sumOf(mark, byLot[index]!));
  const skipped = await skippedEpochs(view, first.fromEpoch, spans.at(-1)!.toEpoch);
  const items: FacilityTelemetry[] = [];
  for (const [index, span] of spans.entries()) {
    const { epoch, mark, submittedAt } = marks[index + 1]!;
    if (epoch === null) continue; // before the first report
    const isDone = submittedAt !== null && isFinal({ epoch: mark, submittedAt });
    const observed = await observedIn(view, span, byLot[index]!, byLot[index + 1]!, skipped);
    const owedGpuSec = sum([...observed.values()].map((lot) => owedGpuSecOf(lot.growth, lot.observedHourCount)));
    const hourCount = Math.max(1, ...[...observed.values()].map((lot) => lot.observedHourCount));
    const growth = subtractMeter(meters[index + 1]!, meters[index]!);
    const growths = lotIds.map((lotId): LotGrowth => [lotId, observed.get(lotId)?.growth]);
    items.push({
      ...spanOf(span, growth, hourCount, isDone),
      owedGpuSec: String(owedGpuSec),
      availabilityBps: availabilityBpsOf({ availableGpuSec: growth.availableGpuSec, owedGpuSec }),
      ...efficiencyOf(growths, gapsWithin(span, gaps)),
    });
  }
  return items;
}

/** What a span added to a lot's meter, and in how many hours. */
export interface ObservedLot {
  /** The meter at the span's end. */
  readonly meter: Meter;
  readonly growth: Meter;
  /** The span's first epoch, or that of the lot's first report if it is later. */
  readonly fromEpoch: bigint;
  /** The span's hours from then on, without those that were skipped. */
  readonly observedHourCount: number;
}

/** The lots of a span's last report, given the meters before and after the span. As in `LotFeed`, each counts from its first report. */
export async function observedIn(
  view: View,
  span: Span,
  opening: ReadonlyMap<string, Meter>,
  closing: ReadonlyMap<string, Meter>,
  skipped: readonly bigint[],
): Promise<Map<string, ObservedLot>> {
  const newIds = [...closing.keys()].filter((lotId) => !opening.has(lotId));
  const firstEpochs = new Map(await firstReportsOf(view, newIds, span));
  return new Map(
    [...closing].map(([lotId, meter]) => {
      const fromEpoch = firstEpochs.get(lotId) ?? span.fromEpoch;
      const skippedCount = skipped.filter((epoch) => fromEpoch <= epoch && epoch <= span.toEpoch).length;
      const growth = subtractMeter(meter, opening.get(lotId) ?? emptyMeter(meter.gpuCount));
      const observedHourCount = Number(span.toEpoch + 1n - fromEpoch) - skippedCount;
      return [lotId, { meter, growth, fromEpoch, observedHourCount }];
    }),
  );
}

/**
 * The first report of each of some lots that began within a span, by bisection. The span's first epoch is tried first,
 * because a span often begins with a deployment's first report.
 */
async function firstReportsOf(
  view: View,
  lotIds: readonly string[],
  { fromEpoch, toEpoch }: Span,
  triedEpoch = fromEpoch,
): Promise<[lotId: string, epoch: bigint][]> {
  if (lotIds.length === 0 || fromEpoch === toEpoch) return lotIds.map((lotId) => [lotId, fromEpoch]);
  const named = metersIn((await reportsUpTo(view, [triedEpoch]))[0]!, new Set(lotIds));
  const within = (ids: readonly string[], from: bigint, to: bigint) =>
    firstReportsOf(view, ids, { fromEpoch: from, toEpoch: to }, (from + to) / 2n);
  const laterIds = lotIds.filter((lotId) => !named.has(lotId));
  return [
    ...(await within([...named.keys()], fromEpoch, triedEpoch)),
    ...(await within(laterIds, triedEpoch + 1n, toEpoch)),
  ];
}

/** A range of epochs, both ends included. */
export interface Span {
  readonly fromEpoch: bigint;
  readonly toEpoch: bigint;
}

/** The gaps, if they were found in an hour of this span. */
export function gapsWithin({ fromEpoch, toEpoch }: Span, gaps: MetricGaps | undefined): MetricGaps | undefined {
  return gaps !== undefined && fromEpoch <= gaps.epoch && gaps.epoch <= toEpoch ? gaps : undefined;
}

/** Splits a range into hours or days (UTC). The first and the last day may be incomplete. */
function spansOf(fromEpoch: bigint, toEpoch: bigint, step: TelemetryRange["step"], limit: number): Span[] {
  if (step === "range") return fromEpoch <= toEpoch ? [{ fromEpoch, toEpoch }] : [];
  const size = step === "hour" ? 1n : DAY_EPOCHS;
  const spans: Span[] = [];
  for (let from = fromEpoch; from <= toEpoch && spans.length < limit;) {
    const end = (from / size + 1n) * size - 1n;
    spans.push({ fromEpoch: from, toEpoch: end < toEpoch ? end : toEpoch });
    from = end + 1n;
  }
  return spans;
}

function spanOf({ fromEpoch, toEpoch }: Span, growth: Meter, observedHourCount: number, isFinal: boolean) {
  const { allocationBps, smActiveBps, pueE4, gpuHoursPerMWh, cfeBps, gCO2ePerKWh, coverageBps } = ratiosOf(growth);
  return {
    fromEpoch: String(fromEpoch),
    toEpoch: String(toEpoch),
    isFinal,
    gpuCount: String(growth.gpuCount),
    reportingCount: String(growth.reportingCount),
    availableGpuSec: String(growth.availableGpuSec),
    allocatedGpuSec: String(growth.allocatedGpuSec),
    smActiveGpuSec: String(growth.smActiveGpuSec),
    curtailedGpuSec: String(growth.curtailedGpuSec),
    gpuEnergyWh: String(growth.gpuEnergyWh),
    itEnergyWh: String(growth.itEnergyWh),
    facilityEnergyWh: String(growth.facilityEnergyWh),
    cfeMatchedWh: String(growth.cfeMatchedWh),
    emissionsGCO2e: String(growth.emissionsGCO2e),
    waterMl: String(growth.waterMl),
    averagePowerW: String(growth.facilityEnergyWh / BigInt(observedHourCount)),
    allocationBps: Number(allocationBps),
    smActiveBps: Number(smActiveBps),
    coverageBps: Number(coverageBps),
    pueE4: Number(pueE4),
    cfeBps: Number(cfeBps),
    gCO2ePerKWh: String(gCO2ePerKWh),
    gpuHoursPerMWh: String(gpuHoursPerMWh),
  };
}
