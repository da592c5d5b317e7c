import type { MarketResult } from "./result.ts";

/** The rules of the market that a run broke. A price that does not settle breaks none: it is the seller's bad choice. */
export function brokenRules({ market }: Pick<MarketResult, "market">): string[] {
  const { issuedOverCapacity, unbalancedBlocks, overCapacityAttempts: attempts, money } = market;
  const rules: [isKept: boolean, breach: string][] = [
    [market.withinBounds, "a price was below the floor or above the cap"],
    [issuedOverCapacity === 0, `${issuedOverCapacity} GPU-hours were issued over capacity`],
    [attempts.refused === attempts.made, "the market accepted an attempt to issue or buy more than there is"],
    [unbalancedBlocks === 0, `hours or money did not add up after ${unbalancedBlocks} blocks`],
    [BigInt(money.paid) === BigInt(money.income) + BigInt(money.refunded), "what was paid is not income plus refunds"],
  ];
  return rules.filter(([isKept]) => !isKept).map(([, breach]) => breach);
}
