import { min } from "../protocol/bigints.ts";
import { ltvBpsOf } from "../protocol/cover.ts";
import { Refusal, demand } from "../protocol/refusal.ts";
import { BPS, WAD, YEAR_SEC } from "../protocol/units.ts";

// Computes what an operation (a "verb") does to a loan in a lending market and to the market's totals, with the
// arithmetic, the roundings and the errors of contracts/credit/Market.sol and Loan.sol. Totals include the interest
// until now.

const [VIRTUAL_ASSETS, VIRTUAL_SHARES] = [1n, 10n ** 6n];
/** Prices are loan assets per share of collateral, scaled by this. */
export const PRICE_SCALE = 10n ** 36n;
const MAX_COLLATERAL_SHARES = 2n ** 96n - 1n;

/** A market's totals with the interest until now. */
export interface MarketTotals {
  readonly totalSupplyAssets: bigint;
  readonly totalSupplyShares: bigint;
  readonly totalBorrowAssets: bigint;
  readonly totalBorrowShares: bigint;
}

/** An account's position in a market. */
export interface MarketPosition {
  readonly supplyShares: bigint;
  readonly borrowShares: bigint;
  readonly collateralShares: bigint;
}

/** The price and the lending limit on which a position's health depends. `price` is null if there is no usable one. */
export interface MarketPrice {
  readonly price: bigint | null;
  readonly lltvWad: bigint;
}

export const MARKET_VERBS = [
  "supply",
  "withdraw",
  "supplyCollateral",
  "withdrawCollateral",
  "borrow",
  "repay",
] as const;
export type MarketVerb = (typeof MARKET_VERBS)[number];

/** The amount of an operation: assets of the loan token, or shares (of the supply, the debt or the collateral). */
export type MarketAmount = { readonly assets: bigint } | { readonly shares: bigint };

/**
 * The totals and the position after an operation, and the amount that it moved: loan assets, or shares of collateral.
 */
export interface MarketEffect {
  readonly totals: MarketTotals;
  readonly position: MarketPosition;
  readonly movedAssets: bigint;
  readonly movedShares: bigint;
}

/**
 * A position's debt (`owedAssets`) and the most that it may be (`maxAssets`). `healthWad` is `maxAssets` ÷
 * `owedAssets`, null without debt or price.
 */
export interface MarketHealth {
  readonly owedAssets: bigint;
  readonly maxAssets: bigint | null;
  readonly collateralAssets: bigint | null;
  readonly healthWad: bigint | null;
  /** The price below which the position can be liquidated; 0 without debt, null without collateral. */
  readonly liquidationPrice: bigint | null;
}

const mulDivDown = (a: bigint, b: bigint, divisor: bigint) => (a * b) / divisor;
const mulDivUp = (a: bigint, b: bigint, divisor: bigint) => (a * b + divisor - 1n) / divisor;

type Rounding = typeof mulDivDown;

const sharesOf = (round: Rounding, assets: bigint, totalAssets: bigint, totalShares: bigint) =>
  round(assets, totalShares + VIRTUAL_SHARES, totalAssets + VIRTUAL_ASSETS);
const assetsOf = (round: Rounding, shares: bigint, totalAssets: bigint, totalShares: bigint) =>
  round(shares, totalAssets + VIRTUAL_ASSETS, totalShares + VIRTUAL_SHARES);

/** The assets that supplied shares give on withdrawal. */
export function suppliedAssets(totals: MarketTotals, supplyShares: bigint): bigint {
  return assetsOf(mulDivDown, supplyShares, totals.totalSupplyAssets, totals.totalSupplyShares);
}

/** The assets that it takes to repay shares of the debt. */
export function owedAssets(totals: MarketTotals, borrowShares: bigint): bigint {
  return assetsOf(mulDivUp, borrowShares, totals.totalBorrowAssets, totals.totalBorrowShares);
}

/** Assets that can be borrowed or withdrawn now. */
export function liquidAssets(totals: MarketTotals): bigint {
  const free = totals.totalSupplyAssets - totals.totalBorrowAssets;
  return free > 0n ? free : 0n;
}

/** borrowed ÷ supplied. */
export function utilizationWad({ totalSupplyAssets, totalBorrowAssets }: MarketTotals): bigint {
  if (totalBorrowAssets >= totalSupplyAssets) return totalBorrowAssets === 0n ? 0n : WAD;
  return mulDivDown(totalBorrowAssets, WAD, totalSupplyAssets);
}

/** e^(rate · time) − 1 by its first three terms, as the contract computes it. */
function growthWad(ratePerSecondWad: bigint, elapsedSec: bigint): bigint {
  const firstWad = ratePerSecondWad * elapsedSec;
  const secondWad = (firstWad * firstWad) / (2n * WAD);
  return firstWad + secondWad + (secondWad * firstWad) / (3n * WAD);
}

/** The totals after `elapsedSec` at a rate. The fee on the interest is paid as new supply shares. */
export function accrued(
  totals: MarketTotals,
  ratePerSecondWad: bigint,
  elapsedSec: bigint,
  feeBps: bigint,
): MarketTotals {
  const interestAssets = mulDivDown(totals.totalBorrowAssets, growthWad(ratePerSecondWad, elapsedSec), WAD);
  const totalSupplyAssets = totals.totalSupplyAssets + interestAssets;
  const feeAssets = mulDivDown(interestAssets, feeBps, BPS);
  const feeShares = sharesOf(mulDivDown, feeAssets, totalSupplyAssets - feeAssets, totals.totalSupplyShares);
  return {
    ...totals,
    totalSupplyAssets,
    totalSupplyShares: totals.totalSupplyShares + feeShares,
    totalBorrowAssets: totals.totalBorrowAssets + interestAssets,
  };
}

/** The growth of a debt in a year at a rate, compounded by the second. */
export function yearlyWad(ratePerSecondWad: bigint): bigint {
  return growthWad(ratePerSecondWad, YEAR_SEC);
}

/** The yearly rates at a borrow rate per second. Lenders share the interest on the borrowed part, less the fee. */
export function yearlyRatesOf(ratePerSecondWad: bigint, totals: MarketTotals, feeWad: bigint) {
  const lentWad = (ratePerSecondWad * utilizationWad(totals) * (WAD - feeWad)) / WAD / WAD;
  const bpsOf = (wad: bigint) => Number((yearlyWad(wad) * BPS) / WAD);
  return { borrowedBps: bpsOf(ratePerSecondWad), lentBps: bpsOf(lentWad) };
}

/** The debt as a part of the collateral's value; null if there is a debt, and that value is not known or is 0. */
export function loanToValueBpsOf(health: Pick<MarketHealth, "owedAssets" | "collateralAssets">): number | null {
  if (health.owedAssets === 0n) return 0;
  return health.collateralAssets ? ltvBpsOf(health.owedAssets, health.collateralAssets) : null;
}

export function healthOf(totals: MarketTotals, position: MarketPosition, market: MarketPrice): MarketHealth {
  const { price, lltvWad } = market;
  const { borrowShares, collateralShares } = position;
  const owed = owedAssets(totals, borrowShares);
  const collateralAssets = price === null ? null : mulDivDown(collateralShares, price, PRICE_SCALE);
  const maxAssets = collateralAssets === null ? null : mulDivDown(collateralAssets, lltvWad, WAD);
  const neededAssets = mulDivUp(owed, WAD, lltvWad);
  return {
    owedAssets: owed,
    maxAssets,
    collateralAssets,
    healthWad: maxAssets === null || borrowShares === 0n ? null : mulDivDown(maxAssets, WAD, owed),
    liquidationPrice: collateralShares === 0n ? null : mulDivUp(neededAssets, PRICE_SCALE, collateralShares),
  };
}

/** Computes the effect of an operation. Refuses what the contract refuses, with the same error. */
export function effectOf(
  verb: MarketVerb,
  amount: MarketAmount,
  totals: MarketTotals,
  position: MarketPosition,
  market: MarketPrice,
): MarketEffect {
  const given = "assets" in amount ? amount.assets : amount.shares;
  // A repayment in shares is limited to the whole debt. Otherwise anyone could make a full repayment fail by repaying
  // one share just before it.
  const asked = verb === "repay" && "shares" in amount ? min(given, position.borrowShares) : given;
  if (verb === "supplyCollateral" || verb === "withdrawCollateral") {
    demand(asked > 0n, "Market_ZeroAmount", {});
    const collateralShares = position.collateralShares + (verb === "supplyCollateral" ? asked : -asked);
    demand(collateralShares >= 0n, "Market_NotEnoughShares", {
      askedShares: asked,
      heldShares: position.collateralShares,
    });
    const maxShares = MAX_COLLATERAL_SHARES - position.collateralShares;
    demand(collateralShares <= MAX_COLLATERAL_SHARES, "Market_TooMuchCollateral", { askedShares: asked, maxShares });
    const left = { ...position, collateralShares };
    if (verb === "withdrawCollateral") demandHealthy(totals, left, market);
    return { totals, position: left, movedAssets: 0n, movedShares: asked };
  }
  demand(given > 0n, "Market_NotOneAmount", { assets: 0n, shares: 0n });
  const isDebt = verb === "borrow" || verb === "repay";
  const isOut = verb === "borrow" || verb === "withdraw";
  const allAssets = isDebt ? totals.totalBorrowAssets : totals.totalSupplyAssets;
  const allShares = isDebt ? totals.totalBorrowShares : totals.totalSupplyShares;
  const [toShares, toAssets] = isOut ? [mulDivUp, mulDivDown] : [mulDivDown, mulDivUp];
  const assets = "assets" in amount ? asked : assetsOf(toAssets, asked, allAssets, allShares);
  const shares = "shares" in amount ? asked : sharesOf(toShares, asked, allAssets, allShares);
  return {
    ...(isDebt ? debt : supply)(isOut, { assets, shares }, totals, position, market),
    movedAssets: assets,
    movedShares: 0n,
  };
}

type Amounts = { assets: bigint; shares: bigint };

function supply(isOut: boolean, { assets, shares }: Amounts, totals: MarketTotals, position: MarketPosition) {
  const supplyShares = position.supplyShares + (isOut ? -shares : shares);
  demand(supplyShares >= 0n, "Market_NotEnoughShares", { askedShares: shares, heldShares: position.supplyShares });
  const left = {
    ...totals,
    totalSupplyAssets: totals.totalSupplyAssets + (isOut ? -assets : assets),
    totalSupplyShares: totals.totalSupplyShares + (isOut ? -shares : shares),
  };
  if (isOut) demandLiquid(left, totals);
  return { totals: left, position: { ...position, supplyShares } };
}

function debt(
  isOut: boolean,
  { assets, shares }: Amounts,
  totals: MarketTotals,
  position: MarketPosition,
  market: MarketPrice,
) {
  demand(!isOut || assets > 0n, "Market_ZeroAmount", {});
  const borrowShares = position.borrowShares + (isOut ? shares : -shares);
  demand(borrowShares >= 0n, "Market_NotEnoughShares", { askedShares: shares, heldShares: position.borrowShares });
  const left = {
    ...totals,
    // Repaid assets are rounded up, so the last repayment may exceed the total by one unit.
    totalBorrowAssets: isOut
      ? totals.totalBorrowAssets + assets
      : totals.totalBorrowAssets - min(assets, totals.totalBorrowAssets),
    totalBorrowShares: totals.totalBorrowShares + (isOut ? shares : -shares),
  };
  const after = { totals: left, position: { ...position, borrowShares } };
  if (!isOut) return after;
  demandLiquid(left, totals);
  demandHealthy(left, after.position, market);
  return after;
}

function demandLiquid({ totalSupplyAssets, totalBorrowAssets }: MarketTotals, before: MarketTotals): void {
  const isLiquid = totalBorrowAssets <= totalSupplyAssets;
  demand(isLiquid, "Market_NotEnoughLiquidity", {
    totalSupplyAssets,
    totalBorrowAssets,
    freeAssets: liquidAssets(before),
  });
}

function demandHealthy(totals: MarketTotals, position: MarketPosition, market: MarketPrice): void {
  if (position.borrowShares === 0n) return;
  const { owedAssets: owed, maxAssets } = healthOf(totals, position, market);
  if (maxAssets === null) throw new Refusal("Market_NoPrice", {});
  demand(owed <= maxAssets, "Market_Unhealthy", { owedAssets: owed, maxAssets });
}

/**
 * The largest amount with which an operation succeeds now, in assets of the loan or shares of the collateral. Null if
 * the market does not limit it.
 */
export function mostOf(
  verb: MarketVerb,
  totals: MarketTotals,
  position: MarketPosition,
  market: MarketPrice,
): bigint | null {
  switch (verb) {
    case "supply":
    case "supplyCollateral":
      return null;
    case "repay":
      return owedAssets(totals, position.borrowShares);
    case "withdraw":
      return min(suppliedAssets(totals, position.supplyShares), liquidAssets(totals));
    case "withdrawCollateral":
      return mostCollateralOut(totals, position, market);
    case "borrow":
      return mostBorrowed(totals, position, market);
  }
}

function mostCollateralOut(totals: MarketTotals, position: MarketPosition, { price, lltvWad }: MarketPrice): bigint {
  if (position.borrowShares === 0n) return position.collateralShares;
  if (price === null || price === 0n) return 0n;
  const neededAssets = mulDivUp(owedAssets(totals, position.borrowShares), WAD, lltvWad);
  const neededShares = mulDivUp(neededAssets, PRICE_SCALE, price);
  return position.collateralShares > neededShares ? position.collateralShares - neededShares : 0n;
}

function mostBorrowed(totals: MarketTotals, position: MarketPosition, market: MarketPrice): bigint {
  const { owedAssets: owed, maxAssets } = healthOf(totals, position, market);
  if (maxAssets === null || maxAssets <= owed) return 0n;
  let assets = min(maxAssets - owed, liquidAssets(totals));
  // The debt is rounded up twice, when it becomes shares and when these are valued, so the first guess can be too high.
  while (assets > 0n && !passes("borrow", { assets }, totals, position, market)) assets -= 1n;
  return assets;
}

function passes(...ask: Parameters<typeof effectOf>): boolean {
  try {
    effectOf(...ask);
    return true;
  } catch (error) {
    if (error instanceof Refusal) return false;
    throw error;
  }
}
