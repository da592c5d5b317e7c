import type { SeriesTerms, Shortfall } from "../../protocol/compute/book.ts";
import type { Meter } from "../../protocol/telemetry/meter.ts";
import { BPS, HOUR_SEC, WAD } from "../../protocol/units.ts";
import { ceilDiv } from "../schedule.ts";
import { min, minus } from "../waterfall.ts";
import { EXACT_SCALE } from "./refunds.ts";

// Settles one day of a series from its lot's meters (docs/rules/delivery.md, "Settlement"). Every rounding is against the
// payee. Hours count from the start of the window.

/** What is sold for one hour of a series. */
export interface SoldHour {
  readonly gpuCount: bigint;
  readonly spotAssets: bigint;
  readonly forwardAssets: bigint;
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

export function settleDay(day: Day): SettledDay {
  const { service } = day;
  const metered = runsOf(day).map((run) => ({ ...run, ...missedIn(day, run) }));
  const dayGpuSec = metered.reduce((sum, run) => sum + run.soldGpuSec, 0n);
  let flexibleGpuSec = (dayGpuSec * service.flexibilityBps) / BPS;
  const runs = metered.map((run) => {
    const excusedGpuSec = min(run.curtailedGpuSec, flexibleGpuSec);
    flexibleGpuSec -= excusedGpuSec;
    return { ...run, undeliveredGpuSec: run.unexplainedGpuSec - excusedGpuSec };
  });
  const undeliveredGpuSec = runs.reduce((sum, run) => sum + run.undeliveredGpuSec, 0n);
  const isPenalised = (dayGpuSec - undeliveredGpuSec) * BPS < dayGpuSec * service.availabilityBps;
  const indexAssets = undeliveredGpuSec === 0n ? 0n : day.indexAssets;

  const settled = { soldUnits: 0n, spotAssets: 0n, forwardAssets: 0n, refundAssets: 0n, deliveredGpuSec: 0n };
  const shortfalls: Shortfall[] = [];
  for (const { fromIndex, untilIndex, sold, ...run } of runs) {
    const [hourCount, proven] = [untilIndex - fromIndex, sold.proven ?? NONE_PROVEN];
    const partOf = (gpuSec: bigint) => (gpuSec === 0n ? 0n : ceilDiv(gpuSec * WAD, run.soldGpuSec));
    const [missedWad, faultWad] = [partOf(run.missedGpuSec), partOf(run.undeliveredGpuSec)];
    const earned = (hourAssets: bigint, provenAssetSec: bigint) =>
      ((hourCount * HOUR_SEC * hourAssets - provenAssetSec) * (WAD - missedWad)) / EXACT_SCALE;
    const spotAssets = earned(sold.spotAssets, proven.spotAssetSec);
    const forwardAssets = earned(sold.forwardAssets, proven.forwardAssetSec);
    settled.soldUnits += hourCount * sold.gpuCount;
    settled.spotAssets += spotAssets;
    settled.forwardAssets += forwardAssets;
    settled.refundAssets += hourCount * (sold.spotAssets + sold.forwardAssets) - spotAssets - forwardAssets;
    settled.deliveredGpuSec += run.soldGpuSec - run.missedGpuSec;
    const excusedWad = missedWad - faultWad;
    if (missedWad > 0n) shortfalls.push({ fromIndex, untilIndex, excusedWad, faultWad, indexAssets, isPenalised });
  }
  return { ...settled, shortfalls };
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

/**
 * Returns the sold time of a run that is not proven to be missing, the part of it that the meter shows as missed, the
 * part of that which neither the oracles nor maintenance explain, and the curtailed part of that.
 */
function missedIn(day: Day, { fromIndex, untilIndex, sold }: Run) {
  const [from, to] = [day.meterAt(fromIndex), day.meterAt(untilIndex)];
  const hourGpuSec = sold.gpuCount * HOUR_SEC;
  const soldGpuSec = (untilIndex - fromIndex) * hourGpuSec - (sold.proven?.gpuSec ?? 0n);
  let reportedGpuSec = soldGpuSec;
  for (let index = fromIndex; index < untilIndex; index++)
    if (!day.isReported(index)) reportedGpuSec = minus(reportedGpuSec, hourGpuSec);
  const lackingGpuSec = minus(reportedGpuSec, to.availableGpuSec - from.availableGpuSec);
  const unexplainedGpuSec = sold.isMaintenance ? 0n : lackingGpuSec;
  const curtailedGpuSec = min(unexplainedGpuSec, to.curtailedGpuSec - from.curtailedGpuSec);
  return { soldGpuSec, missedGpuSec: soldGpuSec - reportedGpuSec + lackingGpuSec, unexplainedGpuSec, curtailedGpuSec };
}
