import { BPS, HOUR_SEC } from "../units.ts";

// What limits a sale of the compute market: its hours, its floor and the seller's bond (docs/rules/compute.md).

/** The number of hours, from the next one on, that are sold at the spot price. */
export const AHEAD_HOUR_COUNT = 168;

// Cents in a dollar × Wh in a MWh.
const CENT_MWH_SCALE = 100n * 1_000_000n;

/** The start of the first hour that has not begun. */
export function nextHourAt(nowAt: bigint): bigint {
  return (nowAt / HOUR_SEC + 1n) * HOUR_SEC;
}

/** The end of the last hour that is sold at the spot price. */
export function horizonAt(nowAt: bigint): bigint {
  return nextHourAt(nowAt) + BigInt(AHEAD_HOUR_COUNT) * HOUR_SEC;
}

/** What a GPU-hour's power costs on average, rounded up, in hours whose prices in cents per MWh have this sum. */
export function powerAssets(sumCents: number, hourCount: number, gpuHourWh: bigint, oneAssets: bigint): bigint {
  const scale = BigInt(hourCount) * CENT_MWH_SCALE;
  return (BigInt(sumCents) * gpuHourWh * oneAssets + scale - 1n) / scale;
}

interface Refunding {
  readonly refundCapBps: number | string;
  readonly penaltyBps: number | string;
}

/** The bond that sales need, rounded up. */
export function bondFor(soldAssets: bigint, service: Refunding): bigint {
  return (soldAssets * bondBps(service) + BPS - 1n) / BPS;
}

/** The sales that a part of the bond covers, rounded down; undefined if the terms need no bond. */
export function salesCoveredBy(bondAssets: bigint, service: Refunding): bigint | undefined {
  const bps = bondBps(service);
  if (bps === 0n) return undefined;
  return bondAssets > 0n ? (bondAssets * BPS) / bps : 0n;
}

function bondBps({ refundCapBps, penaltyBps }: Refunding): bigint {
  return BigInt(refundCapBps) - BPS + BigInt(penaltyBps);
}
