import { min, minus } from "../protocol/bigints.ts";
import { BPS } from "../protocol/units.ts";
import type { Loan } from "./loanCourse.ts";
import { liquidAssets, PRICE_SCALE, suppliedAssets, type MarketPosition, type MarketTotals } from "./market.ts";

// The value of a deposit. No debt is ever written off, so a market's totals keep debt that nobody will pay, and interest
// on it. A loan therefore counts only as far as something backs it.

type Deposit = Pick<MarketPosition, "supplyShares" | "collectedAssets">;

/**
 * The part of a market's debt that is above the value of each loan's shares, their waiting income and its held money.
 * One loan's surplus backs no other. Null if that depends on a value that is not known.
 */
export function findUnbackedDebt(loans: readonly Omit<Loan, "borrowedAt">[], sharePrice: bigint | null): bigint | null {
  let unbackedAssets = 0n;
  for (const { owedAssets, incomeAssets, heldAssets, collateralShares } of loans) {
    const openAssets = minus(owedAssets, incomeAssets + heldAssets);
    if (openAssets > 0n && collateralShares > 0n && sharePrice === null) return null;
    unbackedAssets += minus(openAssets, (collateralShares * (sharePrice ?? 0n)) / PRICE_SCALE);
  }
  return unbackedAssets;
}

/** What a deposit would still get if every debt were paid. */
export function findDepositClaim(totals: MarketTotals, { supplyShares, collectedAssets }: Deposit): bigint {
  return minus(suppliedAssets(totals, supplyShares), collectedAssets);
}

/** A deposit's part of the cash and of the backed debt, less what it has collected. Null if that is not known. */
export function findDepositWorth(totals: MarketTotals, deposit: Deposit, unbackedAssets: bigint | null): bigint | null {
  if (deposit.supplyShares === 0n) return 0n;
  if (unbackedAssets === null) return null;
  // Each loan's debt is rounded up, so their sum can exceed the total.
  const totalSupplyAssets = totals.totalSupplyAssets - min(unbackedAssets, totals.totalBorrowAssets);
  return findDepositClaim({ ...totals, totalSupplyAssets }, deposit);
}

/** The cash of a market that its depositors have not taken. */
export function findMarketCash(totals: MarketTotals, collectedAssets: bigint): bigint {
  return minus(liquidAssets(totals), collectedAssets);
}

/**
 * Whether the interest that the books add to deposits is a yield. Unbacked debt below a basis point of the deposits is
 * ignored, because anyone can leave a loan of dust.
 */
export function isEarning(totals: MarketTotals, unbackedAssets: bigint | null, isWindingUp: boolean): boolean {
  return !isWindingUp && unbackedAssets !== null && unbackedAssets * BPS <= totals.totalSupplyAssets;
}
