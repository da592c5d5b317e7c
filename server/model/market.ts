import { min, minus } from "../protocol/bigints.ts";
import { ltvBpsOf } from "../protocol/cover.ts";
import { Refusal, demand } from "../protocol/refusal.ts";
import { BPS, DAY_SEC, WAD, YEAR_SEC } from "../protocol/units.ts";
import type { HoldState } from "../schemas/markets.ts";

// Computes what an operation (a "verb") does to a loan in a lending market and to the market's totals, with the
// arithmetic, the roundings and the errors of contracts/credit/Market.sol and Loan.sol. Totals include the interest
// until now.

const [VIRTUAL_ASSETS, VIRTUAL_SHARES] = [1n, 10n ** 6n];
/** Prices are loan assets per share of collateral, scaled by this. */
export const PRICE_SCALE = 10n ** 36n;
const MAX_COLLATERAL_SHARES = 2n ** 96n - 1n;
const MAX_TOTAL_ASSETS = 2n ** 104n - 1n;
const MAX_TOTAL_SHARES = 2n ** 120n - 1n;
/** Held money is paid out only while the debt is at most this part of the shares' lending price. */
export const PAY_OUT_LTV_WAD = (6n * WAD) / 10n;
/** Held money that is not paid out within this time after the newest loan repays the debt. */
export const HOLD_SEC = 7n * DAY_SEC;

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
  /** Borrowed and not paid out yet, and the time of the newest loan. Both are 0 in an older market. */
  readonly heldAssets: bigint;
  readonly borrowedAt: bigint;
  /** What the deposit has collected in a wind-up. */
  readonly collectedAssets: bigint;
}

export const NO_POSITION: MarketPosition = {
  supplyShares: 0n,
  borrowShares: 0n,
  collateralShares: 0n,
  heldAssets: 0n,
  borrowedAt: 0n,
  collectedAssets: 0n,
};

/** The lending price of a share, and the part of it that may be borrowed. `price` is null if there is no usable one. */
export interface MarketPrice {
  readonly price: bigint | null;
  readonly lltvWad: bigint;
}

/** What decides, beside the totals, which operations a market allows. */
export interface MarketState extends MarketPrice {
  readonly nowAt: bigint;
  /** The start of the newest period in which the facility's GPUs were shown to work; 0 if there is none. */
  readonly aliveAt: bigint;
  readonly isBorrowingPaused: boolean;
  readonly isWindingUp: boolean;
  /** A market of 0.10.0 or earlier, from which shares can leave beside debt, as far as the limit allows. */
  readonly isOlder: boolean;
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

/** A position's debt, its shares at the lending price, and the most that it may owe. Without a price, both are null. */
export interface LoanLimit {
  readonly owedAssets: bigint;
  readonly collateralAssets: bigint | null;
  readonly maxAssets: bigint | null;
}

const mulDivDown = (a: bigint, b: bigint, divisor: bigint) => (a * b) / divisor;
const mulDivUp = (a: bigint, b: bigint, divisor: bigint) => (a * b + divisor - 1n) / divisor;

type Rounding = typeof mulDivDown;

const sharesOf = (round: Rounding, assets: bigint, totalAssets: bigint, totalShares: bigint) =>
  round(assets, totalShares + VIRTUAL_SHARES, totalAssets + VIRTUAL_ASSETS);
const assetsOf = (round: Rounding, shares: bigint, totalAssets: bigint, totalShares: bigint) =>
  round(shares, totalAssets + VIRTUAL_ASSETS, totalShares + VIRTUAL_SHARES);

/** What supplied shares are in the books. It counts every debt in full, so it is no value: see `findDepositWorth`. */
export function suppliedAssets(totals: MarketTotals, supplyShares: bigint): bigint {
  return assetsOf(mulDivDown, supplyShares, totals.totalSupplyAssets, totals.totalSupplyShares);
}

/** The assets that it takes to repay shares of the debt. */
export function owedAssets(totals: MarketTotals, borrowShares: bigint): bigint {
  return assetsOf(mulDivUp, borrowShares, totals.totalBorrowAssets, totals.totalBorrowShares);
}

/** Assets that are not lent. In a wind-up they include what was collected. */
export function liquidAssets(totals: MarketTotals): bigint {
  const free = totals.totalSupplyAssets - totals.totalBorrowAssets;
  return free > 0n ? free : 0n;
}

/** What a deposit can take now: by `withdraw`, if nobody is quicker, or in a wind-up by `collect`. */
export function findDepositCash(
  totals: MarketTotals,
  { supplyShares, collectedAssets }: Pick<MarketPosition, "supplyShares" | "collectedAssets">,
  { isWindingUp }: Pick<MarketState, "isWindingUp">,
): bigint {
  if (!isWindingUp) return min(suppliedAssets(totals, supplyShares), liquidAssets(totals));
  return minus(assetsOf(mulDivDown, supplyShares, liquidAssets(totals), totals.totalSupplyShares), collectedAssets);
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

/** The totals after `elapsedSec` at a rate. The fee on the interest is paid as new supply shares, until a depositor has collected. */
export function accrued(
  totals: MarketTotals,
  ratePerSecondWad: bigint,
  elapsedSec: bigint,
  feeBps: bigint,
  hasCollected = false,
): MarketTotals {
  const fullAssets = mulDivDown(totals.totalBorrowAssets, growthWad(ratePerSecondWad, elapsedSec), WAD);
  const interestAssets = min(fullAssets, MAX_TOTAL_ASSETS - totals.totalSupplyAssets);
  const totalSupplyAssets = totals.totalSupplyAssets + interestAssets;
  const feeAssets = hasCollected ? 0n : mulDivDown(interestAssets, feeBps, BPS);
  const feeShares = sharesOf(mulDivDown, feeAssets, totalSupplyAssets - feeAssets, totals.totalSupplyShares);
  return {
    ...totals,
    totalSupplyAssets,
    totalSupplyShares: min(totals.totalSupplyShares + feeShares, MAX_TOTAL_SHARES),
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
export function loanToValueBpsOf(loan: Pick<LoanLimit, "owedAssets" | "collateralAssets">): number | null {
  if (loan.owedAssets === 0n) return 0;
  return loan.collateralAssets ? ltvBpsOf(loan.owedAssets, loan.collateralAssets) : null;
}

export function measureLoan(
  totals: MarketTotals,
  { borrowShares, collateralShares }: Pick<MarketPosition, "borrowShares" | "collateralShares">,
  { price, lltvWad }: MarketPrice,
): LoanLimit {
  const collateralAssets = price === null ? null : mulDivDown(collateralShares, price, PRICE_SCALE);
  return {
    owedAssets: owedAssets(totals, borrowShares),
    collateralAssets,
    maxAssets: collateralAssets === null ? null : mulDivDown(collateralAssets, lltvWad, WAD),
  };
}

/** Computes the effect of an operation. Refuses what the contract refuses, with the same error. */
export function effectOf(
  verb: MarketVerb,
  amount: MarketAmount,
  totals: MarketTotals,
  position: MarketPosition,
  market: MarketState,
): MarketEffect {
  const given = "assets" in amount ? amount.assets : amount.shares;
  // A repayment in shares is limited to the whole debt. Otherwise anyone could make a full repayment fail by repaying
  // one share just before it.
  const asked = verb === "repay" && "shares" in amount ? min(given, position.borrowShares) : given;
  if (verb === "supplyCollateral" || verb === "withdrawCollateral") {
    const mayMove = verb === "supplyCollateral" || market.isOlder || position.borrowShares === 0n;
    demand(mayMove, "Market_InDebt", {});
    demand(asked > 0n, "Market_ZeroAmount", {});
    const collateralShares = position.collateralShares + (verb === "supplyCollateral" ? asked : -asked);
    demand(collateralShares >= 0n, "Market_NotEnoughShares", {
      askedShares: asked,
      heldShares: position.collateralShares,
    });
    const maxShares = MAX_COLLATERAL_SHARES - position.collateralShares;
    demand(collateralShares <= MAX_COLLATERAL_SHARES, "Market_TooMuchCollateral", { askedShares: asked, maxShares });
    const left = { ...position, collateralShares };
    if (verb === "withdrawCollateral") demandWithinLimit(totals, left, market);
    return { totals, position: left, movedAssets: 0n, movedShares: asked };
  }
  demand(given > 0n, "Market_NotOneAmount", { assets: 0n, shares: 0n });
  demand(verb !== "borrow" || !market.isBorrowingPaused, "Market_BorrowingPaused", {});
  demand(verb === "repay" || !market.isWindingUp, "Market_WindingUp", {});
  // A deposit buys a part of the loans at par, so it needs what a new loan needs.
  demand(verb !== "supply" || totals.totalBorrowShares === 0n || market.price !== null, "Market_NoPrice", {});
  const isDebt = verb === "borrow" || verb === "repay";
  const isOut = verb === "borrow" || verb === "withdraw";
  const allAssets = isDebt ? totals.totalBorrowAssets : totals.totalSupplyAssets;
  const allShares = isDebt ? totals.totalBorrowShares : totals.totalSupplyShares;
  const [toShares, toAssets] = isOut ? [mulDivUp, mulDivDown] : [mulDivDown, mulDivUp];
  const assets = "assets" in amount ? asked : assetsOf(toAssets, asked, allAssets, allShares);
  const shares = "shares" in amount ? asked : sharesOf(toShares, asked, allAssets, allShares);
  const after = isDebt
    ? debt(isOut, { assets, shares }, totals, position)
    : supply(isOut, { assets, shares }, totals, position);
  if (verb !== "borrow") return { ...after, movedAssets: assets, movedShares: 0n };
  demandWithinLimit(after.totals, after.position, market);
  const held = { ...after.position, heldAssets: position.heldAssets + assets, borrowedAt: market.nowAt };
  return { totals: after.totals, position: held, movedAssets: assets, movedShares: 0n };
}

/** Takes shares back, and repays the same part of the debt, rounded up. `movedAssets` is that repayment. */
export function repayAndWithdraw(totals: MarketTotals, position: MarketPosition, askedShares: bigint): MarketEffect {
  const heldShares = position.collateralShares;
  demand(askedShares > 0n, "Market_ZeroAmount", {});
  demand(askedShares <= heldShares, "Market_NotEnoughShares", { askedShares, heldShares });
  const shares = mulDivUp(position.borrowShares, askedShares, heldShares);
  const assets = owedAssets(totals, shares);
  const left = { ...position, collateralShares: heldShares - askedShares };
  return { ...debt(false, { assets, shares }, totals, left), movedAssets: assets, movedShares: askedShares };
}

/** Repays debt with money that the market has already, such as the shares' income in a sweep, up to the smaller of the two. */
export function repayUpTo(totals: MarketTotals, position: MarketPosition, maxAssets: bigint): MarketEffect {
  const owed = owedAssets(totals, position.borrowShares);
  const assets = min(owed, maxAssets);
  const shares =
    assets === owed
      ? position.borrowShares
      : sharesOf(mulDivDown, assets, totals.totalBorrowAssets, totals.totalBorrowShares);
  return { ...debt(false, { assets, shares }, totals, position), movedAssets: assets, movedShares: 0n };
}

/** Null if nothing is held. A payment also needs a borrower that may send its shares, which only the token knows. */
export function findHoldState(totals: MarketTotals, position: MarketPosition, market: MarketState): HoldState | null {
  if (position.heldAssets === 0n) return null;
  if (position.borrowShares === 0n) return "Payable";
  if (market.nowAt > position.borrowedAt + HOLD_SEC) return "Expired";
  if (market.isWindingUp) return "WindingUp";
  if (market.isBorrowingPaused) return "Paused";
  if (market.aliveAt < position.borrowedAt) return "NotShownAlive";
  const { owedAssets: owed, maxAssets } = measureLoan(totals, position, { ...market, lltvWad: PAY_OUT_LTV_WAD });
  if (maxAssets === null) return "NoPrice";
  return owed <= maxAssets ? "Payable" : "OverLimit";
}

/** Pays held money out, which is then `movedAssets`, or after seven days repays the debt with it. */
export function settleLoan(totals: MarketTotals, position: MarketPosition, market: MarketState): MarketEffect {
  const state = findHoldState(totals, position, market);
  const { heldAssets, borrowedAt } = position;
  demand(state !== null, "Market_NothingHeld", {});
  if (state === "Expired") {
    const repaid = repayUpTo(totals, position, heldAssets);
    return {
      ...repaid,
      position: { ...repaid.position, heldAssets: heldAssets - repaid.movedAssets },
      movedAssets: 0n,
    };
  }
  demand(position.borrowShares === 0n || !market.isBorrowingPaused, "Market_BorrowingPaused", {});
  demand(state !== "WindingUp", "Market_WindingUp", {});
  demand(state !== "NotShownAlive", "Market_NotShownAlive", { borrowedAt });
  demandWithinLimit(totals, position, { ...market, lltvWad: PAY_OUT_LTV_WAD });
  return { totals, position: { ...position, heldAssets: 0n }, movedAssets: heldAssets, movedShares: 0n };
}

/** Pays a depositor of a market that winds up its part of all cash, less what it has collected. No total changes. */
export function collect(totals: MarketTotals, position: MarketPosition, market: MarketState): MarketEffect {
  demand(market.isWindingUp, "Market_NotWindingUp", {});
  const movedAssets = findDepositCash(totals, position, market);
  const collectedAssets = position.collectedAssets + movedAssets;
  return { totals, position: { ...position, collectedAssets }, movedAssets, movedShares: 0n };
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

function debt(isOut: boolean, { assets, shares }: Amounts, totals: MarketTotals, position: MarketPosition) {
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
  if (isOut) demandLiquid(left, totals);
  return { totals: left, position: { ...position, borrowShares } };
}

function demandLiquid({ totalSupplyAssets, totalBorrowAssets }: MarketTotals, before: MarketTotals): void {
  const isLiquid = totalBorrowAssets <= totalSupplyAssets;
  demand(isLiquid, "Market_NotEnoughLiquidity", {
    totalSupplyAssets,
    totalBorrowAssets,
    freeAssets: liquidAssets(before),
  });
}

function demandWithinLimit(totals: MarketTotals, position: MarketPosition, market: MarketPrice): void {
  if (position.borrowShares === 0n) return;
  const { owedAssets: owed, maxAssets } = measureLoan(totals, position, market);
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
  market: MarketState,
): bigint | null {
  switch (verb) {
    case "supply":
      return passes(verb, { assets: 1n }, totals, position, market) ? null : 0n;
    case "supplyCollateral":
      return null;
    case "repay":
      return owedAssets(totals, position.borrowShares);
    case "withdraw":
      return market.isWindingUp ? 0n : findDepositCash(totals, position, market);
    case "withdrawCollateral":
      return mostCollateralOut(totals, position, market);
    case "borrow":
      return mostBorrowed(totals, position, market);
  }
}

function mostCollateralOut(
  totals: MarketTotals,
  position: MarketPosition,
  { price, lltvWad, isOlder }: MarketState,
): bigint {
  if (position.borrowShares === 0n) return position.collateralShares;
  if (!isOlder || price === null || price === 0n) return 0n;
  const neededAssets = mulDivUp(owedAssets(totals, position.borrowShares), WAD, lltvWad);
  const neededShares = mulDivUp(neededAssets, PRICE_SCALE, price);
  return position.collateralShares > neededShares ? position.collateralShares - neededShares : 0n;
}

function mostBorrowed(totals: MarketTotals, position: MarketPosition, market: MarketState): bigint {
  if (market.isBorrowingPaused || market.isWindingUp) return 0n;
  const { owedAssets: owed, maxAssets } = measureLoan(totals, position, market);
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
