import type { Hex } from "../../protocol/bytes.ts";
import { monthNameOf, monthOf } from "../../protocol/calendar.ts";
import { HOUR_SEC } from "../../protocol/seconds.ts";
import { availabilityBpsOf } from "../../protocol/telemetry/availability.ts";
import { activeGpuHoursPerMWh } from "../../protocol/telemetry/efficiency.ts";
import type { Meter } from "../../protocol/telemetry/meter.ts";
import { isSealed } from "../../protocol/telemetry/reading.ts";
import { MJ_PER_WH, epochOf, epochStartAt } from "../../protocol/units.ts";
import type { LotRecord, RECORD_SORTS, RecordRow } from "../../schemas/record.ts";
import { NO_USE, addUse, downSecOf, isSameAsGrowth } from "../collateral/use.ts";
import type { RootRow } from "../registry/boardSearch.ts";
import { describeHosts } from "./hosts.ts";
import {
  NONE_UNASSIGNED,
  addUnassigned,
  continueOutage,
  pickLonger,
  type GpuSums,
  type Hours,
  type Stay,
  type Unassigned,
  type UnlistedHours,
} from "./sums.ts";

// Turns the sums of a lot's GPUs into the rows and the summary of its service record.

/** A GPU with the sums of its whole record. */
export interface RecordedGpu {
  readonly deviceId: Hex;
  readonly sums: GpuSums;
  readonly untilAt: bigint | null;
  readonly isReplacement: boolean;
}

export interface MonthHours extends Hours {
  readonly month: string;
}

export interface MonthSums extends MonthHours {
  readonly gpus: ReadonlyMap<Hex, GpuSums> | undefined;
}

export type Summary = ReturnType<typeof summarise>;

export function splitByMonth({ fromEpoch, toEpoch }: Hours): MonthHours[] {
  const months: MonthHours[] = [];
  for (let first = fromEpoch; first <= toEpoch;) {
    const month = monthNameOf(epochStartAt(BigInt(first)));
    const next = Number(epochOf(monthOf(month).untilAt));
    months.push({ month, fromEpoch: first, toEpoch: Math.min(toEpoch, next - 1) });
    first = next;
  }
  return months;
}

/** The last hour of the last day that is wholly Final. */
export function findLastDayEnd(finalEpoch: bigint): bigint {
  return ((finalEpoch + 1n) / 24n) * 24n - 1n;
}

/** The last hour of a lot's record. */
export function findLastEpoch(roots: readonly RootRow[], finalEpoch: bigint): number {
  const { isRetired, untilAt } = roots.at(-1)!;
  return Math.min(Number(findLastDayEnd(finalEpoch)), isRetired ? Number(epochOf(untilAt! - 1n)) - 1 : Infinity);
}

export function countHours(ranges: readonly Hours[], fromEpoch = 0, toEpoch = Infinity): number {
  const within = ranges.map((one) => Math.min(one.toEpoch, toEpoch) + 1 - Math.max(one.fromEpoch, fromEpoch));
  return within.reduce((sum, count) => sum + Math.max(0, count), 0);
}

/** A GPU was taken out if a later list lacks it, and put in if an earlier one does. */
export function placeGpus(gpus: ReadonlyMap<Hex, GpuSums>, roots: readonly RootRow[]): RecordedGpu[] {
  const firstAt = [...gpus.values()].reduce((at, { fromAt }) => Math.min(at, fromAt), Infinity);
  const lastAt = [...gpus.values()].reduce((at, { listedAt }) => Math.max(at, listedAt), 0);
  const ends = new Map(roots.map(({ fromAt, untilAt }) => [Number(fromAt), untilAt]));
  return [...gpus].map(([deviceId, sums]) => {
    const untilAt = sums.listedAt < lastAt ? (ends.get(sums.listedAt) ?? null) : null;
    return { deviceId, sums, untilAt, isReplacement: sums.fromAt > firstAt };
  });
}

export function describeFigures(
  sums?: Pick<GpuSums, "use" | "siteMJ" | "outages" | "waitingSec">,
): Pick<RecordRow, "service" | "isSealed" | "load" | "waitingSec"> {
  if (sums === undefined || sums.use.owedSec === 0) return { service: null, isSealed: false, load: null };
  const { use, siteMJ } = sums;
  const [owedGpuSec, availableGpuSec] = [BigInt(use.owedSec - use.curtailedSec), BigInt(use.availableSec)];
  const outage = sums.outages?.longest;
  const service = {
    owedSec: String(owedGpuSec),
    availableSec: String(availableGpuSec),
    downSec: String(downSecOf(use)),
    availabilityBps: availabilityBpsOf({ owedGpuSec, availableGpuSec }),
    longestOutage:
      outage === undefined
        ? null
        : {
            fromEpoch: String(outage.fromEpoch),
            hourCount: outage.hourCount,
            deviceIndex: outage.deviceIndex,
            hasReading: outage.hasReading,
          },
  };
  const waits = sums.waitingSec > 0 && { waitingSec: String(sums.waitingSec) };
  if (isSealed(use)) return { service, isSealed: true, load: null, ...waits };
  const activeMilliSec = BigInt(use.activeMilliSec);
  // Both sides of the ratio are in 3,600,000ths, so that nothing is rounded before it.
  const perMWh = activeGpuHoursPerMWh({ smActiveGpuSec: activeMilliSec * 3600n, facilityEnergyWh: siteMJ }) ?? 0n;
  const load = {
    allocatedSec: String(use.allocatedSec),
    activeSec: use.profiledSec > 0 ? String(activeMilliSec / 1000n) : null,
    energyWh: use.energyMJ > 0n ? String(use.energyMJ / MJ_PER_WH) : null,
    activeGpuHoursPerMWh: use.profiledSec > 0 && siteMJ > 0n ? String(perMWh) : null,
  };
  return { service, isSealed: false, load, ...waits };
}

export function describeHours({ fromEpoch, toEpoch }: Hours) {
  return { fromEpoch: String(fromEpoch), toEpoch: String(toEpoch) };
}

/** The hours between two stored months are no absence while the server has yet to read them. */
export function describeAbsences(stay: Stay, gaps: readonly Hours[]): Pick<RecordRow, "absences" | "absentHourCount"> {
  const isUnread = (hours: Hours) => countHours(gaps, hours.fromEpoch, hours.toEpoch) === countHours([hours]);
  const { unread = [], read } = Object.groupBy(stay.absences, (hours) => (isUnread(hours) ? "unread" : "read"));
  if (read === undefined) return {};
  return { absentHourCount: stay.absentHourCount - countHours(unread), absences: read.map(describeHours) };
}

function describeFormerHosts(sums: GpuSums | undefined, lastNodeId: string): Pick<RecordRow, "formerHosts"> {
  const former = sums?.hosts.filter(({ nodeId, downSec }) => nodeId !== lastNodeId && downSec > 0) ?? [];
  if (former.length === 0) return {};
  return { formerHosts: former.map(({ nodeId, downSec }) => ({ nodeId, downSec: String(downSec) })) };
}

/** A GPU's row, followed by those of the given months in which the lot had it. */
export function listRows(
  { deviceId, sums, untilAt, isReplacement }: RecordedGpu,
  gaps: readonly Hours[],
  months: readonly MonthSums[],
): RecordRow[] {
  const { name, deviceIndex, nodeId, fromAt } = sums;
  // A list counts from the first hour at whose end it is in force.
  const firstEpoch = isReplacement ? Math.ceil(fromAt / HOUR_SEC) - 1 : 0;
  const lastEpoch = untilAt === null ? Infinity : Math.ceil(Number(untilAt) / HOUR_SEC) - 2;
  const describe = (month: string | null, own: GpuSums | undefined, fromEpoch = 0, toEpoch = Infinity): RecordRow => ({
    name,
    month,
    deviceId,
    deviceIndex,
    nodeId,
    fromAt: String(fromAt),
    untilAt: untilAt === null ? null : String(untilAt),
    isReplacement,
    unknownHourCount: countHours(gaps, Math.max(firstEpoch, fromEpoch), Math.min(lastEpoch, toEpoch)),
    ...describeFigures(own),
    ...describeFormerHosts(own, nodeId),
    ...(month === null && describeAbsences(sums.stay, gaps)),
  });
  let earlier: GpuSums | undefined;
  const parts = months.map(({ month, gpus, fromEpoch, toEpoch }) => {
    const own = gpus?.get(deviceId);
    if (own !== undefined) earlier = continueOutage(earlier, own);
    return describe(month, own && earlier, fromEpoch, toEpoch);
  });
  return [describe(null, sums), ...parts.filter((row) => row.service !== null || row.unknownHourCount > 0)];
}

/** The largest key comes first, and null last. They are the shown figures, so an order tells nothing that is sealed. */
export function rankGpu(sums: GpuSums): Record<(typeof RECORD_SORTS)[number], number | null> {
  const { service, load } = describeFigures(sums);
  const read = (text: string | null | undefined) => (typeof text === "string" ? Number(text) : null);
  return {
    down: read(service?.downSec),
    index: -sums.deviceIndex,
    available: read(service?.availableSec),
    outage: service && (service.longestOutage?.hourCount ?? 0),
    active: read(load?.activeSec),
    energy: read(load?.energyWh),
    efficiency: read(load?.activeGpuHoursPerMWh),
  };
}

function compareByPlace(a: RecordedGpu, b: RecordedGpu): number {
  return a.sums.deviceIndex - b.sums.deviceIndex || (a.deviceId < b.deviceId ? -1 : 1);
}

/** The order in which the API lists GPUs by default. */
export function rankByDowntime(gpus: readonly RecordedGpu[]): RecordedGpu[] {
  const rank = ({ sums: { use } }: RecordedGpu) => (use.owedSec === 0 ? -1 : downSecOf(use));
  return gpus.toSorted((a, b) => rank(b) - rank(a) || compareByPlace(a, b));
}

export function describeRecord(
  lotId: bigint,
  span: Hours | undefined,
  gaps: readonly (MonthHours & { readonly isPending: boolean })[],
  summary: Summary,
  months: readonly { readonly unassigned?: Unassigned; readonly unlisted?: readonly UnlistedHours[] }[] = [],
): LotRecord {
  const unlisted = months.flatMap((month) => month.unlisted ?? []).sort((a, b) => a.fromEpoch - b.fromEpoch);
  const { owedSec, availableSec } = months
    .map((month) => month.unassigned ?? NONE_UNASSIGNED)
    .reduce(addUnassigned, NONE_UNASSIGNED);
  const unassigned = {
    owedSec: String(owedSec),
    availableSec: String(availableSec),
    downSec: String(owedSec - availableSec),
  };
  return {
    lotId: String(lotId),
    fromEpoch: span === undefined ? null : String(span.fromEpoch),
    toEpoch: span === undefined ? null : String(span.toEpoch),
    gaps: gaps.map((gap) => ({ ...gap, ...describeHours(gap) })),
    ...summary,
    total: { unknownHourCount: countHours(gaps), ...summary.total },
    ...(owedSec > 0 && { unassigned }),
    ...(unlisted.length > 0 && { unlisted: unlisted.map((hours) => ({ ...hours, ...describeHours(hours) })) }),
  };
}

/** `growth` is that of the lot's meter in the known hours, which lie in `runCount` unbroken runs. */
export function summarise(all: readonly RecordedGpu[], growth: Meter, runCount: number) {
  const gpus = all.filter(({ sums }) => sums.use.owedSec > 0);
  const use = gpus.reduce((sum, { sums }) => addUse(sum, sums.use), { ...NO_USE });
  // The milliseconds of a large lot's years exceed what a number adds up exactly.
  use.activeMilliSec = Number(gpus.reduce((sum, { sums }) => sum + BigInt(sums.use.activeMilliSec), 0n));
  const siteMJ = gpus.reduce((sum, { sums }) => sum + sums.siteMJ, 0n);
  const outages = gpus.toSorted(compareByPlace).flatMap(({ sums }) => sums.outages?.longest ?? []);
  const longest = outages.length === 0 ? undefined : outages.reduce(pickLonger);
  const waitingSec = gpus.reduce((sum, { sums }) => sum + sums.waitingSec, 0);
  const total = describeFigures({
    use,
    siteMJ,
    waitingSec,
    outages: longest && { first: longest, longest, last: longest },
  });

  // A wait says nothing about a GPU, so it counts for no band.
  const countFaultSec = (sums: Pick<GpuSums, "use" | "waitingSec">) => downSecOf(sums.use) - sums.waitingSec;
  const isWorst = ({ sums }: RecordedGpu) =>
    sums.outages !== undefined && countFaultSec(sums) * gpus.length > 2 * countFaultSec({ use, waitingSec });
  const bands = Object.groupBy(gpus, (gpu) => (isWorst(gpu) ? "worst" : gpu.sums.outages ? "some" : "none"));
  const describeBand = (own: readonly RecordedGpu[] = []) => {
    const [leastDownSec, mostDownSec] = findRange(own.map(({ sums }) => countFaultSec(sums)));
    return { gpuCount: own.length, leastDownSec, mostDownSec };
  };
  const measured = total.isSealed ? [] : gpus.filter(({ sums }) => sums.use.profiledSec > 0);
  const [leastActiveSec, mostActiveSec] = findRange(
    measured.map(({ sums }) => Math.floor(sums.use.activeMilliSec / 1000)),
  );
  return {
    gpuCount: all.length,
    replacedCount: all.filter(({ untilAt }) => untilAt !== null).length,
    total,
    meter: total.service && { availableSec: String(growth.availableGpuSec), load: total.load && describeMeter(growth) },
    isSameAsMeter: total.service && isSameAsGrowth(use, growth, runCount),
    leastActiveSec,
    mostActiveSec,
    downtime: { none: describeBand(bands.none), some: describeBand(bands.some), worst: describeBand(bands.worst) },
    ...describeHosts(gpus.map((gpu) => ({ ...gpu, isWorst: isWorst(gpu) }))),
  };
}

/** A meter does not tell none from not measured. */
function describeMeter(growth: Meter): NonNullable<RecordRow["load"]> {
  const show = (figure: bigint | null) => (figure === null || figure === 0n ? null : String(figure));
  return {
    allocatedSec: String(growth.allocatedGpuSec),
    activeSec: show(growth.smActiveGpuSec),
    energyWh: show(growth.gpuEnergyWh),
    activeGpuHoursPerMWh: show(activeGpuHoursPerMWh(growth)),
  };
}

function findRange(figures: readonly number[]): [least: string | null, most: string | null] {
  if (figures.length === 0) return [null, null];
  return [String(figures.reduce((a, b) => Math.min(a, b))), String(figures.reduce((a, b) => Math.max(a, b)))];
}
