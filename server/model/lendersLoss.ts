import { BPS } from "../protocol/units.ts";

/** A loss as a part of a whole. It is rounded up, so that no loss reads as none. */
export function lostBpsOf(lostAssets: bigint, allAssets: bigint): number {
  return allAssets === 0n ? 0 : Number((lostAssets * BPS + allAssets - 1n) / allAssets);
}
