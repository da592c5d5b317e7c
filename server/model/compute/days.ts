import type { SeriesTerms, Shortfall } from "../../protocol/compute/book.ts";
import type { Meter } from "../../protocol/telemetry/meter.ts";
import { BPS, HOUR_SEC, WAD } from "../../protocol/units.ts";
import { ceilDiv } from "../schedule.ts";
import { min, minus } from "../waterfall.ts";
import { EXACT_SCALE, type Hours } from "./refunds.ts";

// Settles one day of a series from its lot's meters (docs/rules/delivery.md, "Settlement"). Every rounding is against the
// payee. Hours count from the start of the window.

/** What is sold for one hour of a series. */
export interface SoldHour {
  readonly gpuCount: bigint;
  readonly spotAssets: bigint;
  readonly forwardAssets: bigint;
  /** The part of `gpuCount` that the auction's rights have. */
  readonly forwardCount?: bigint;
  /** Whether a right, an allocation, a maintenance window or a proven hour begins or ends at the start of this hour. */
  readonly isEdge: boolean;
  readonly isMaintenance: boolean;
  readonly proven?: Proven | undefined;
}

/** The time that buyers have proven to be missing in an hour, and its price × its seconds. */
export interface Proven {
  readonly gpuSec: bigint;
  readonly spotAssetSec: bigint;
  readonly forwardAssetSec: bigint;
}

export const NONE_PROVEN: Proven = { gpuSec: 0n, spotAssetSec: 0n, forwardAssetSec: 0n };

export interface Day {
  readonly service: SeriesTerms["service"];
  readonly lotGpuCount: bigint;
  /** The hours of the day that the series has. */
  readonly fromIndex: bigint;
  readonly untilIndex: bigint;
  /** The day's index, or else the mean of the week before; 0 without either. */
  readonly indexAssets: bigint;
  hourAt(index: bigint): SoldHour;
  /** The lot's meter at the start of an hour. */
  meterAt(index: bigint): Pick<Meter, "availableGpuSec" | "curtailedGpuSec">;
  isReported(index: bigint): boolean;
}

export interface SettledDay {
  readonly soldUnits: bigint;
  readonly spotAssets: bigint;
  readonly forwardAssets: bigint;
  /** What stays in the market for refunds. */
  readonly refundAssets: bigint;
  readonly shortfalls: readonly Shortfall[];
  /** The time for which the income is paid. Older markets do not ask for it. */
  readonly deliveredGpuSec?: bigint;
}

export interface Run {
  readonly fromIndex: bigint;
  untilIndex: bigint;
  readonly sold: SoldHour;
}

/** What the auction, or the spot sale, has in a run. Sold time is without that which is proven to be missing. */
interface Part extends Hours {
  readonly isAuctioned: boolean;
  readonly paidAssets: bigint;
  readonly soldGpuSec: bigint;
  readonly provenGpuSec: bigint;
  readonly soldAssetSec: bigint;
  readonly deliveredGpuSec: bigint;
  /** The missed time that neither the oracles nor maintenance explain, and the curtailed part of it. */
  readonly unexplainedGpuSec: bigint;
  readonly curtailedGpuSec: bigint;
}

const sumOf = <T>(all: readonly T[], pick: (one: T) => bigint) => all.reduce((sum, one) => sum + pick(one), 0n);

export function settleDay(day: Day): SettledDay {
  const runs = runsOf(day);
  const metered = runs.flatMap((run) => partsOf(day, run));
  const [forward, spot] = [judged(day, metered, true), judged(day, metered, false)];
  const parts = [...forward, ...spot];
  const indexAssets = parts.some((part) => part.undeliveredGpuSec > 0n) ? day.indexAssets : 0n;
  const shortfalls = parts
    .filter(({ missedWad }) => missedWad > 0n)
    .map(({ fromIndex, untilIndex, missedWad, isPenalised, isAuctioned, ...part }): Shortfall => {
      const faultWad = ceilDiv(part.undeliveredGpuSec * WAD, part.soldGpuSec);
      const excusedWad = missedWad - faultWad;
      return { fromIndex, untilIndex, excusedWad, faultWad, indexAssets, isPenalised, isAuctioned };
    });
  return {
    soldUnits: sumOf(runs, (run) => (run.untilIndex - run.fromIndex) * run.sold.gpuCount),
    spotAssets: sumOf(spot, (part) => part.incomeAssets),
    forwardAssets: sumOf(forward, (part) => part.incomeAssets),
    refundAssets: sumOf(parts, (part) => part.paidAssets - part.incomeAssets),
    deliveredGpuSec: sumOf(parts, (part) => part.deliveredGpuSec),
    shortfalls,
  };
}

/** The auction and the spot sale each have their own flexibility and availability floor. */
function judged({ service }: Day, all: readonly Part[], isAuctioned: boolean) {
  const own = all.filter((part) => part.isAuctioned === isAuctioned);
  const dayGpuSec = sumOf(own, (part) => part.soldGpuSec + part.provenGpuSec);
  let flexibleGpuSec = (dayGpuSec * service.flexibilityBps) / BPS;
  const parts = own.map((part) => {
    const excusedGpuSec = min(part.curtailedGpuSec, flexibleGpuSec);
    flexibleGpuSec -= excusedGpuSec;
    const missedGpuSec = part.soldGpuSec - part.deliveredGpuSec;
    const missedWad = missedGpuSec === 0n ? 0n : ceilDiv(missedGpuSec * WAD, part.soldGpuSec);
    const incomeAssets = (part.soldAssetSec * (WAD - missedWad)) / EXACT_SCALE;
    return { ...part, undeliveredGpuSec: part.unexplainedGpuSec - excusedGpuSec, missedWad, incomeAssets };
  });
  const undeliveredGpuSec = sumOf(parts, (part) => part.undeliveredGpuSec);
  const isPenalised = (dayGpuSec - undeliveredGpuSec) * BPS < dayGpuSec * service.availabilityBps;
  return parts.map((part) => ({ ...part, isPenalised }));
}

/** The most that GPU time earns as rent: twice last week's index. Undefined if that week has no index. */
export function rentLimitAssets(weekAssets: bigint, gpuSec: bigint): bigint | undefined {
  return weekAssets === 0n ? undefined : (2n * weekAssets * gpuSec) / HOUR_SEC;
}

/** The runs of a day in which something is sold. */
export function runsOf(day: Day): Run[] {
  const runs: Run[] = [];
  for (let index = day.fromIndex; index < day.untilIndex; index++) {
    const sold = day.hourAt(index);
    if (sold.isEdge || runs.length === 0) runs.push({ fromIndex: index, untilIndex: index + 1n, sold });
    else runs.at(-1)!.untilIndex++;
  }
  return runs.filter(({ sold }) => sold.gpuCount > 0n);
}

/** In each hour the auction's rights have the lot's available time first, and the spot rights what is left. */
function partsOf(day: Day, { fromIndex, untilIndex, sold }: Run): Part[] {
  const reported: { upGpuSec: bigint; offGpuSec: bigint }[] = [];
  for (let index = fromIndex; index < untilIndex; index++) {
    if (!day.isReported(index)) continue;
    const [from, to] = [day.meterAt(index), day.meterAt(index + 1n)];
    reported.push({
      upGpuSec: to.availableGpuSec - from.availableGpuSec,
      offGpuSec: to.curtailedGpuSec - from.curtailedGpuSec,
    });
  }
  const { forwardCount = 0n, proven = NONE_PROVEN } = sold;
  const forwardGpuSec = forwardCount === 0n ? 0n : (proven.forwardAssetSec * forwardCount) / sold.forwardAssets;
  const hourCount = untilIndex - fromIndex;
  return [true, false].map((isAuctioned) => {
    const [gpuCount, hourAssets, provenGpuSec, provenAssetSec] = isAuctioned
      ? [forwardCount, sold.forwardAssets, forwardGpuSec, proven.forwardAssetSec]
      : [sold.gpuCount - forwardCount, sold.spotAssets, proven.gpuSec - forwardGpuSec, proven.spotAssetSec];
    const hourGpuSec = gpuCount * HOUR_SEC - provenGpuSec;
    let [deliveredGpuSec, unexplainedGpuSec, curtailedGpuSec] = [0n, 0n, 0n];
    for (const left of reported) {
      const lackingGpuSec = sold.isMaintenance ? 0n : minus(hourGpuSec, left.upGpuSec);
      deliveredGpuSec += min(hourGpuSec, left.upGpuSec);
      unexplainedGpuSec += lackingGpuSec;
      curtailedGpuSec += min(lackingGpuSec, left.offGpuSec);
      left.upGpuSec = minus(left.upGpuSec, hourGpuSec);
      left.offGpuSec = minus(left.offGpuSec, lackingGpuSec);
    }
    return {
      fromIndex,
      untilIndex,
      isAuctioned,
      paidAssets: hourCount * hourAssets,
      soldGpuSec: hourCount * hourGpuSec,
      provenGpuSec,
      soldAssetSec: hourCount * hourAssets * HOUR_SEC - provenAssetSec,
      deliveredGpuSec,
      unexplainedGpuSec,
      curtailedGpuSec,
    };
  });
}
