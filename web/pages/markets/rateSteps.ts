import type { Market, MarketPoint } from "../../../server/schemas/markets.ts";

/** A rate and a utilization, which hold from `at` until the next step. */
export type RateStep = Pick<Market, "borrowRateBps" | "utilizationBps"> & { readonly at: number };

/**
 * A market's history, oldest first. An accrual has the figures of the time before it, and the market has those since
 * its last accrual. Times in which nothing was lent are left out, because nobody could borrow at their rate.
 */
export function rateSteps(market: Market, newestFirst: readonly MarketPoint[], nowAt: number): RateStep[] {
  const steps = newestFirst
    .map(({ accruedAt }, index) => ({ ...(newestFirst[index - 1] ?? market), at: Number(accruedAt) }))
    .filter(({ totalSupplyAssets, at }) => totalSupplyAssets !== "0" && at < nowAt);
  return [...steps.toReversed(), { ...market, at: nowAt }];
}
