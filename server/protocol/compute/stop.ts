import { HOUR_SEC } from "../units.ts";
import { nextHourAt } from "./sale.ts";

// What the stop of an allocation returns (docs/rules/delivery.md, "Stopping").

/** One of so many auctioned hours is the fee. A rental of spot hours pays one hour, however long it is. */
const FORWARD_HOUR_COUNT = 2n;

export interface Stoppable {
  /** The hours of the allocation that its series has not taken back. */
  readonly fromAt: bigint;
  readonly untilAt: bigint;
  readonly gpuCount: bigint;
  /** What the first buyer paid for a GPU-hour. */
  readonly priceAssets: bigint;
  readonly isAuctioned: boolean;
  /** Whether the fee is waived, or the lot lacks the evidence of the series. */
  readonly isFree: boolean;
  /** The hours that cost a fee in the allocations which it extends and is stopped with. */
  readonly earlierCount?: bigint;
}

export interface StopCost {
  /** The hours that return to the spot sale. */
  readonly fromAt: bigint;
  readonly untilAt: bigint;
  readonly refundAssets: bigint;
  readonly feeAssets: bigint;
}

/** The stop of one allocation at a time. Its extensions are stopped with it, each at its own cost. */
export function stopCostOf(allocation: Stoppable, nowAt: bigint): StopCost {
  const fromAt = allocation.fromAt > nowAt ? allocation.fromAt : nextHourAt(nowAt);
  const untilAt = allocation.untilAt > fromAt ? allocation.untilAt : fromAt;
  const hourCount = (untilAt - fromAt) / HOUR_SEC;
  const hourAssets = allocation.gpuCount * allocation.priceAssets;
  const { isAuctioned, isFree, earlierCount = 0n } = allocation;
  const spotCount = earlierCount === 0n && hourCount > 0n ? 1n : 0n;
  const feeCount = isAuctioned ? (hourCount + FORWARD_HOUR_COUNT - 1n) / FORWARD_HOUR_COUNT : spotCount;
  const feeAssets = isFree ? 0n : feeCount * hourAssets;
  return { fromAt, untilAt, refundAssets: hourCount * hourAssets - feeAssets, feeAssets };
}
