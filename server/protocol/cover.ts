import { min } from "./bigints.ts";
import { BPS } from "./units.ts";

// How well rent, collateral and the reserve cover a facility's senior debt. Each figure is rounded against the debtor,
// so that comparing it with its covenant gives the contract's answer.

/** The largest ratio that the API can state. */
export const MOST_BPS = 0xffff_ffffn;

/** Debt service cover (DSCR): rent after fees ÷ debt service, rounded down. It is null if no service was due. */
export function dscrBpsOf(netAssets: bigint, serviceAssets: bigint): number | null {
  return serviceAssets === 0n ? null : Number(min((netAssets * BPS) / serviceAssets, MOST_BPS));
}

/** Loan to value (LTV): debt ÷ the value behind it, rounded up. It is null without a value. */
export function ltvBpsOf(owedAssets: bigint, valueAssets: bigint): number | null {
  return valueAssets === 0n ? null : Number(min((owedAssets * BPS + valueAssets - 1n) / valueAssets, MOST_BPS));
}

/**
 * The months for which a facility's reserve pays senior interest and fixed fees without any rent, rounded down to a
 * tenth. Principal does not count, because a facility without rent amortises early, and its reserve then pays none
 * before maturity. It is null while no senior debt is outstanding.
 */
export function reserveMonthsOf(facility: {
  readonly reserveAssets: string;
  readonly monthlyCarryAssets?: string;
}): number | null {
  const carryAssets = BigInt(facility.monthlyCarryAssets ?? 0);
  return carryAssets === 0n ? null : Number((BigInt(facility.reserveAssets) * 10n) / carryAssets) / 10;
}
