import { max, min, minus } from "../../protocol/bigints.ts";
import type { SeriesTerms, Shortfall } from "../../protocol/compute/book.ts";
import type { Meter } from "../../protocol/telemetry/meter.ts";
import { BPS, HOUR_SEC, WAD } from "../../protocol/units.ts";
import { ceilDiv } from "../schedule.ts";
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

/** What the auction, or the spot sale, of a series has in one hour. */
export interface Sale {
  readonly isAuctioned: boolean;
  readonly isFlexible: boolean;
  readonly isMaintenance: boolean;
  readonly soldGpuSec: bigint;
  readonly provenGpuSec: bigint;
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
  /** What the lot's other series have sold for an hour. */
  othersAt?(index: bigint): readonly Sale[];
  /** Whether proven seconds earn no damages, as in older markets. */
  readonly isProofPriceOnly?: boolean;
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
  /** The proven seconds among the unexplained ones. */
  readonly confirmedGpuSec: bigint;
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
      const faultWad = ceilDiv((part.undeliveredGpuSec - part.provenFaultGpuSec) * WAD, part.soldGpuSec);
      const excusedWad = missedWad - faultWad;
      return { fromIndex, untilIndex, excusedWad, faultWad, indexAssets, isPenalised, isAuctioned };
    });
  for (const { fromIndex, untilIndex, isPenalised, provenGpuSec, provenFaultGpuSec } of forward) {
    if (provenGpuSec === 0n) continue;
    const faultWad = ceilDiv(provenFaultGpuSec * WAD, provenGpuSec);
    const shortfall = { fromIndex, untilIndex, excusedWad: WAD - faultWad, faultWad, indexAssets, isPenalised };
    shortfalls.push({ ...shortfall, isAuctioned: true, isProven: true });
  }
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
    const undeliveredGpuSec = part.unexplainedGpuSec - excusedGpuSec;
    const provenFaultGpuSec = ceilDiv(undeliveredGpuSec * part.confirmedGpuSec, part.unexplainedGpuSec || 1n);
    return { ...part, undeliveredGpuSec, provenFaultGpuSec, missedWad, incomeAssets };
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

/** The auction and the spot sale of a series in an hour. */
export function salesOf({ flexibilityBps }: Day["service"], sold: SoldHour): Sale[] {
  const { gpuCount, isMaintenance, forwardCount = 0n, proven = NONE_PROVEN } = sold;
  const forwardGpuSec = forwardCount === 0n ? 0n : (proven.forwardAssetSec * forwardCount) / sold.forwardAssets;
  return [true, false].map((isAuctioned) => ({
    isAuctioned,
    isFlexible: flexibilityBps > 0n,
    isMaintenance,
    soldGpuSec: (isAuctioned ? forwardCount : gpuCount - forwardCount) * HOUR_SEC,
    provenGpuSec: isAuctioned ? forwardGpuSec : proven.gpuSec - forwardGpuSec,
  }));
}

function partsOf(day: Day, { fromIndex, untilIndex, sold }: Run): Part[] {
  const { proven = NONE_PROVEN } = sold;
  const hourCount = untilIndex - fromIndex;
  const sales = salesOf(day.service, sold);
  return sales.map((sale) => {
    const { isAuctioned, provenGpuSec } = sale;
    const sums = { deliveredGpuSec: 0n, unexplainedGpuSec: 0n, curtailedGpuSec: 0n, confirmedGpuSec: 0n };
    for (let index = fromIndex; index < untilIndex; index++) {
      if (!day.isReported(index)) continue;
      const share = shareOf(day, index, sale, [...sales, ...(day.othersAt?.(index) ?? [])]);
      sums.deliveredGpuSec += unprovenOf(sale) - share.lackingGpuSec;
      if (sale.isMaintenance) continue;
      const confirmedGpuSec = isAuctioned && !day.isProofPriceOnly ? share.confirmedGpuSec : 0n;
      sums.confirmedGpuSec += confirmedGpuSec;
      sums.unexplainedGpuSec += share.lackingGpuSec + confirmedGpuSec;
      sums.curtailedGpuSec += min(share.lackingGpuSec + confirmedGpuSec, share.curtailedGpuSec);
    }
    const paidAssets = hourCount * (isAuctioned ? sold.forwardAssets : sold.spotAssets);
    const soldAssetSec = paidAssets * HOUR_SEC - (isAuctioned ? proven.forwardAssetSec : proven.spotAssetSec);
    const soldGpuSec = hourCount * unprovenOf(sale);
    return { fromIndex, untilIndex, isAuctioned, paidAssets, soldGpuSec, provenGpuSec, soldAssetSec, ...sums };
  });
}

const unprovenOf = ({ soldGpuSec, provenGpuSec }: Sale) => soldGpuSec - provenGpuSec;

/** All sales of a lot get its time in an hour by rank, and those of one rank pro rata. */
function shareOf(day: Day, index: bigint, own: Sale, all: readonly Sale[]) {
  const [from, to] = [day.meterAt(index), day.meterAt(index + 1n)];
  const [upGpuSec, offGpuSec] = [to.availableGpuSec - from.availableGpuSec, to.curtailedGpuSec - from.curtailedGpuSec];
  const rankOf = ({ isAuctioned, isFlexible, isMaintenance }: Sale) => {
    const [spot, flexible] = [Number(!isAuctioned), Number(isFlexible)];
    if (isMaintenance) return 4 + spot;
    return 2 * spot + flexible;
  };
  const rank = rankOf(own);
  const before = (next: number) =>
    sumOf(
      all.filter((sale) => rankOf(sale) < next),
      unprovenOf,
    );
  const peers = all.filter((sale) => rankOf(sale) === rank);
  // Firm spot sales come before flexible auctions for as many seconds as were curtailed.
  const passedGpuSec = min(min(offGpuSec, before(3) - before(2)), minus(upGpuSec, before(1)));
  const aheadGpuSec = before(rank) + (rank === 1 ? passedGpuSec : 0n);
  const leftGpuSec = max(minus(upGpuSec, aheadGpuSec), rank === 2 ? passedGpuSec : 0n);
  const leftOffGpuSec = minus(upGpuSec + offGpuSec, aheadGpuSec + leftGpuSec);
  const [unprovenGpuSec, provenGpuSec] = [sumOf(peers, unprovenOf), sumOf(peers, (sale) => sale.provenGpuSec)];
  const shortGpuSec = minus(unprovenGpuSec + provenGpuSec, leftGpuSec);
  const lackingGpuSec = minus(unprovenOf(own), (unprovenOf(own) * leftGpuSec) / (unprovenGpuSec || 1n));
  const confirmedGpuSec = ceilDiv(own.provenGpuSec * min(shortGpuSec, provenGpuSec), provenGpuSec || 1n);
  const curtailedGpuSec = ((lackingGpuSec + confirmedGpuSec) * leftOffGpuSec) / (shortGpuSec || 1n);
  return { lackingGpuSec, confirmedGpuSec, curtailedGpuSec };
}
