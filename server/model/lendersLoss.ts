import { max, min, minus, sum } from "../protocol/bigints.ts";
import { BPS, WAD } from "../protocol/units.ts";
import type { Facility } from "../schemas/api.ts";
import type { EquityOutcomes } from "../schemas/outcomes.ts";
import { resultsOf } from "./buying.ts";
import { fullBonusWad } from "./liquidation.ts";
import { owedAssets, PRICE_SCALE, type MarketPosition, type MarketTotals } from "./market.ts";

// What a market's lenders lose if lessees of the collateral's facility default. Each loan's shares are sold at
// their value after that default, less the liquidator's full bonus. One loan's spare collateral covers no other loan, and
// the shares' income does not count, because a borrower can take it out first. Prices have a market's scale.

export interface LendersLoss {
  /** The value of a share after the default. */
  readonly defaultPrice: bigint;
  /** What a liquidator pays for it. */
  readonly soldPrice: bigint;
  readonly loanCount: number;
  /** The highest debt per pledged share. Lenders lose if it is above the sold price. */
  readonly debtPrice: bigint;
  readonly lostAssets: bigint;
  /** The lost part of a loan that stands at the market's limit today. */
  readonly atLimitBps: number;
}

/** The value of a share after the default; null if that scenario is not known. */
export function defaultPriceOf(
  facility: Pick<Facility, "state" | "classes">,
  classIndex: number,
  outcomes: EquityOutcomes,
  price: bigint,
  scenario: "Default" | "Downturn" = "Default",
): bigint | null {
  const of = facility.classes[classIndex]!;
  const result = resultsOf(facility, of, outcomes, (price * WAD) / PRICE_SCALE)[scenario];
  if (result === undefined || of.totalShares === "0") return null;
  // A senior tranche's loss is a part of its claim. A price below the claim may hold that loss already.
  const fromPrice = of.kind === "Senior" ? (BigInt(of.owedAssets) * PRICE_SCALE) / BigInt(of.totalShares) : price;
  return min(price, (fromPrice * (BPS - BigInt(result.lossBps))) / BPS);
}

export function lendersLossOf(
  totals: MarketTotals,
  positions: readonly Omit<MarketPosition, "supplyShares">[],
  { price, defaultPrice, lltvWad }: { price: bigint; defaultPrice: bigint; lltvWad: bigint },
): LendersLoss {
  const soldPrice = (defaultPrice * WAD) / (WAD + fullBonusWad(lltvWad));
  const loans = positions
    .filter(({ borrowShares }) => borrowShares > 0n)
    .map(({ borrowShares, collateralShares: shares }) => ({ assets: owedAssets(totals, borrowShares), shares }));
  const limitPrice = (price * lltvWad) / WAD;
  return {
    defaultPrice,
    soldPrice,
    loanCount: loans.length,
    debtPrice: loans.map(({ assets, shares }) => (assets * PRICE_SCALE) / max(1n, shares)).reduce(max, 0n),
    lostAssets: sum(loans.map(({ assets, shares }) => minus(assets, (shares * soldPrice) / PRICE_SCALE))),
    atLimitBps: lostBpsOf(minus(limitPrice, soldPrice), limitPrice),
  };
}

/** A loss as a part of a whole. It is rounded up, so that no loss reads as none. */
export function lostBpsOf(lostAssets: bigint, allAssets: bigint): number {
  return allAssets === 0n ? 0 : Number((lostAssets * BPS + allAssets - 1n) / allAssets);
}
