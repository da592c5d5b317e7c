import type { SeriesTerms, Shortfall } from "../../protocol/compute/book.ts";
import type { Meter } from "../../protocol/telemetry/meter.ts";
import { BPS, HOUR_SEC, WAD } from "../../protocol/units.ts";
import { ceilDiv } from "../schedule.ts";
import { min, minus } from "../waterfall.ts";

// Settles one day of a series from its lot's meters (docs/rules/compute.md, "Delivery"). Every rounding is against the
// payee. Hours count from the start of the window.

/** What is sold for one hour of a series. */
export interface SoldHour {
  readonly gpuCount: bigint;
  readonly spotAssets: bigint;
  readonly forwardAssets: bigint;
  /** Whether a right, an allocation or a maintenance window begins or ends at the start of this hour. */
  readonly isEdge: boolean;
  readonly isMaintenance: boolean;
}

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
}

interface Run {
  readonly fromIndex: bigint;
  untilIndex: bigint;
  readonly sold: SoldHour;
}

export function settleDay(day: Day): SettledDay {
  const { service, lotGpuCount } = day;
  const dayGpuSec = lotGpuCount * 24n * HOUR_SEC;
  let flexibleGpuSec = (dayGpuSec * service.flexibilityBps) / BPS;
  const runs = runsOf(day).map((run) => {
    const { curtailedGpuSec, ...missed } = missedIn(day, run);
    const excusedGpuSec = min(curtailedGpuSec, flexibleGpuSec);
    flexibleGpuSec -= excusedGpuSec;
    return { ...run, ...missed, undeliveredGpuSec: missed.unexplainedGpuSec - excusedGpuSec };
  });
  const undeliveredGpuSec = runs.reduce((sum, run) => sum + run.undeliveredGpuSec, 0n);
  const isPenalised = (dayGpuSec - undeliveredGpuSec) * BPS < dayGpuSec * service.availabilityBps;
  const indexAssets = undeliveredGpuSec === 0n ? 0n : day.indexAssets;

  const settled = { soldUnits: 0n, spotAssets: 0n, forwardAssets: 0n, refundAssets: 0n, shortfalls: [] as Shortfall[] };
  for (const { fromIndex, untilIndex, sold, ...run } of runs) {
    const hourCount = untilIndex - fromIndex;
    const partOf = (gpuSec: bigint) => ceilDiv(gpuSec * WAD, lotGpuCount * hourCount * HOUR_SEC);
    const [missedWad, faultWad] = [partOf(run.missedGpuSec), partOf(run.undeliveredGpuSec)];
    const earned = (hourAssets: bigint) => (hourCount * hourAssets * (WAD - missedWad)) / WAD;
    const [spotAssets, forwardAssets] = [earned(sold.spotAssets), earned(sold.forwardAssets)];
    settled.soldUnits += hourCount * sold.gpuCount;
    settled.spotAssets += spotAssets;
    settled.forwardAssets += forwardAssets;
    settled.refundAssets += hourCount * (sold.spotAssets + sold.forwardAssets) - spotAssets - forwardAssets;
    const excusedWad = missedWad - faultWad;
    if (missedWad > 0n)
      settled.shortfalls.push({ fromIndex, untilIndex, excusedWad, faultWad, indexAssets, isPenalised });
  }
  return settled;
}

/** The runs of a day in which something is sold. */
function runsOf(day: Day): Run[] {
  const runs: Run[] = [];
  for (let index = day.fromIndex; index < day.untilIndex; index++) {
    const sold = day.hourAt(index);
    if (sold.isEdge || runs.length === 0) runs.push({ fromIndex: index, untilIndex: index + 1n, sold });
    else runs.at(-1)!.untilIndex++;
  }
  return runs.filter(({ sold }) => sold.gpuCount > 0n);
}

/**
 * Returns the GPU time that a run missed, the part of it that neither the oracles nor maintenance explain, and the
 * curtailed part of that.
 */
function missedIn(day: Day, { fromIndex, untilIndex, sold }: Run) {
  const [from, to] = [day.meterAt(fromIndex), day.meterAt(untilIndex)];
  const hourGpuSec = day.lotGpuCount * HOUR_SEC;
  const missedGpuSec = minus((untilIndex - fromIndex) * hourGpuSec, to.availableGpuSec - from.availableGpuSec);
  let unexplainedGpuSec = sold.isMaintenance ? 0n : missedGpuSec;
  for (let index = fromIndex; index < untilIndex; index++)
    if (!day.isReported(index)) unexplainedGpuSec = minus(unexplainedGpuSec, hourGpuSec);
  const curtailedGpuSec = min(unexplainedGpuSec, to.curtailedGpuSec - from.curtailedGpuSec);
  return { missedGpuSec, unexplainedGpuSec, curtailedGpuSec };
}
