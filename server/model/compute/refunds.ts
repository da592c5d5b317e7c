import type { SeriesTerms, Shortfall } from "../../protocol/compute/book.ts";
import { BPS, WAD } from "../../protocol/units.ts";
import { max, min, minus } from "../waterfall.ts";

// Computes what the holder of a right gets for its hours that were missed (docs/rules/compute.md, "Delivery").

/** GPUs for some hours of a series, bought at one price. Hours count from the start of the window. */
export interface Holding {
  readonly fromIndex: bigint;
  readonly untilIndex: bigint;
  readonly gpuCount: bigint;
  readonly priceAssets: bigint;
}

export interface Refund {
  /** The price of the missed time, from escrow. */
  readonly paidAssets: bigint;
  /** What the index was above the price, and the penalty: both from the bond. */
  readonly indexAssets: bigint;
  readonly penaltyAssets: bigint;
  /** The price of the missed time before it is rounded, in assets × 10^18. */
  readonly missedWad: bigint;
}

/** Each of the three parts is summed over all GPU-hours and rounded down once. */
export function refundOf(
  { refundCapBps, penaltyBps }: SeriesTerms["service"],
  shortfalls: readonly Shortfall[],
  { fromIndex, untilIndex, gpuCount, priceAssets }: Holding,
): Refund {
  const capAssets = (priceAssets * refundCapBps) / BPS;
  let [missedWad, aboveWad, penalisedWad] = [0n, 0n, 0n];
  for (const shortfall of shortfalls) {
    const units = gpuCount * minus(min(untilIndex, shortfall.untilIndex), max(fromIndex, shortfall.fromIndex));
    const undeliveredWad = units * shortfall.faultWad;
    missedWad += (units * shortfall.excusedWad + undeliveredWad) * priceAssets;
    aboveWad += undeliveredWad * minus(min(shortfall.indexAssets, capAssets), priceAssets);
    if (shortfall.isPenalised) penalisedWad += undeliveredWad * priceAssets;
  }
  return {
    paidAssets: missedWad / WAD,
    indexAssets: aboveWad / WAD,
    penaltyAssets: (penalisedWad * penaltyBps) / (BPS * WAD),
    missedWad,
  };
}

export function totalOf({ paidAssets, indexAssets, penaltyAssets }: Omit<Refund, "missedWad">): bigint {
  return paidAssets + indexAssets + penaltyAssets;
}
