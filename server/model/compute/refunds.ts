import { max, min, minus } from "../../protocol/bigints.ts";
import type { SeriesTerms, Shortfall } from "../../protocol/compute/book.ts";
import { BPS, HOUR_SEC, WAD } from "../../protocol/units.ts";

// Computes what the holder of a right gets for its time that was missed (docs/rules/delivery.md, "Refunds").

/** An exact price has so many parts for a base unit: it is a price × seconds × a part of 18 decimals. */
export const EXACT_SCALE = WAD * HOUR_SEC;

/** Hours count from the start of the window. */
export interface Hours {
  readonly fromIndex: bigint;
  readonly untilIndex: bigint;
}

/** GPUs for some hours of a series, bought at one price. */
export interface Holding extends Hours {
  readonly gpuCount: bigint;
  readonly priceAssets: bigint;
  /** A spot right earns nothing from the bond, and has no share in the auction's shortfalls. */
  readonly isPriceOnly?: boolean;
  /** The hours that a stop gave back. */
  readonly returned?: Hours | undefined;
  /** The time that its buyer has proven to be missing, by the hours of the settled days. */
  readonly provenGpuSec?: ReadonlyMap<bigint, bigint> | undefined;
}

export interface Refund {
  /** The price of the missed time, from escrow. */
  readonly paidAssets: bigint;
  /** What the index was above the price, and the penalty: both from the bond. */
  readonly indexAssets: bigint;
  readonly penaltyAssets: bigint;
  /** The price of the missed time before it is rounded, in parts of `EXACT_SCALE`. */
  readonly missedScaled: bigint;
}

/** Each of the three parts is summed over all GPU time and rounded down once. */
export function refundOf(
  { refundCapBps, penaltyBps }: SeriesTerms["service"],
  shortfalls: readonly Shortfall[],
  holding: Holding,
): Refund {
  const { gpuCount, priceAssets, returned, isPriceOnly = false } = holding;
  const provenIn = ({ fromIndex, untilIndex }: Hours) =>
    [...(holding.provenGpuSec ?? [])].reduce(
      (sum, [index, gpuSec]) => (fromIndex <= index && index < untilIndex ? sum + gpuSec : sum),
      0n,
    );
  const capAssets = (priceAssets * refundCapBps) / BPS;
  let [missedScaled, aboveScaled, penalisedScaled] = [provenIn(holding) * WAD * priceAssets, 0n, 0n];
  for (const shortfall of shortfalls) {
    if (shortfall.isAuctioned === isPriceOnly) continue;
    const hourCount =
      sharedCount(holding, shortfall) - (returned === undefined ? 0n : sharedCount(returned, shortfall));
    const gpuSec = shortfall.isProven ? provenIn(shortfall) : hourCount * gpuCount * HOUR_SEC - provenIn(shortfall);
    if (!shortfall.isProven) missedScaled += gpuSec * (shortfall.excusedWad + shortfall.faultWad) * priceAssets;
    if (isPriceOnly) continue;
    const undeliveredWad = gpuSec * shortfall.faultWad;
    aboveScaled += undeliveredWad * minus(min(shortfall.indexAssets, capAssets), priceAssets);
    if (shortfall.isPenalised) penalisedScaled += undeliveredWad * priceAssets;
  }
  return {
    paidAssets: missedScaled / EXACT_SCALE,
    indexAssets: aboveScaled / EXACT_SCALE,
    penaltyAssets: (penalisedScaled * penaltyBps) / (BPS * EXACT_SCALE),
    missedScaled,
  };
}

/** What goes back to the buyer of a resale that cost so much above the first price for each GPU-hour. */
export function returnedPremiumOf(
  { refundCapBps }: SeriesTerms["service"],
  shortfalls: readonly Shortfall[],
  holding: Holding,
  premiumAssets: bigint,
): bigint {
  const { gpuCount, priceAssets, provenGpuSec } = holding;
  let scaled = 0n;
  for (const shortfall of shortfalls) {
    const allGpuSec = sharedCount(holding, shortfall) * gpuCount * HOUR_SEC;
    if (shortfall.isAuctioned === false || allGpuSec === 0n) continue;
    const ownGpuSec = provenGpuSec?.get(shortfall.fromIndex) ?? 0n;
    const aboveAssets = minus(min(shortfall.indexAssets, (priceAssets * refundCapBps) / BPS), priceAssets);
    const wad = shortfall.excusedWad * premiumAssets + shortfall.faultWad * minus(premiumAssets, aboveAssets);
    scaled += (shortfall.isProven ? ownGpuSec : allGpuSec - ownGpuSec) * wad;
  }
  return scaled / EXACT_SCALE;
}

export function totalOf({ paidAssets, indexAssets, penaltyAssets }: Omit<Refund, "missedScaled">): bigint {
  return paidAssets + indexAssets + penaltyAssets;
}

function sharedCount(one: Hours, other: Hours): bigint {
  return minus(min(one.untilIndex, other.untilIndex), max(one.fromIndex, other.fromIndex));
}
