import { DAY_SEC } from "../protocol/seconds.ts";
import { RAY } from "../protocol/units.ts";
import {
  acquire,
  costOf,
  dispose,
  openBasis,
  release,
  sharesOf,
  unknownCostOf,
  unknownSharesOf,
  type Basis,
  type BasisMethod,
  type UnknownCost,
} from "./basis.ts";
import { yearlyRate, type Flow } from "./yields.ts";

// One account's shares of one class over time: their number, their cost and their income. Income is computed as in the
// class token (docs/rules/deal.md §7): with 27 decimals per share, and 12 per account.

const FINE = 10n ** 12n;

export interface Holding {
  readonly basis: Basis;
  /** Shares in the account; `postedShares` are its collateral in markets. */
  heldShares: bigint;
  postedShares: bigint;
  interestRay: bigint;
  principalRay: bigint;
  lossRay: bigint;
  /** Income and losses of the shares since the start, in 10⁻¹² of a unit. */
  interestFine: bigint;
  principalFine: bigint;
  lossFine: bigint;
  claimedAssets: bigint;
  /** Money paid for shares that were bought, and received for shares that were sold. */
  paidInAssets: bigint;
  paidOutAssets: bigint;
  tradedIncomeAssets: bigint;
  realisedAssets: bigint;
  /** All payments in and out. Shares that came or went without a price are not among them. */
  readonly flows: Flow[];
}

export function openHolding(method: BasisMethod): Holding {
  return {
    basis: openBasis(method),
    heldShares: 0n,
    postedShares: 0n,
    interestRay: 0n,
    principalRay: 0n,
    lossRay: 0n,
    interestFine: 0n,
    principalFine: 0n,
    lossFine: 0n,
    claimedAssets: 0n,
    paidInAssets: 0n,
    paidOutAssets: 0n,
    tradedIncomeAssets: 0n,
    realisedAssets: 0n,
    flows: [],
  };
}

/** The cost that a movement of shares added or removed, and the gain. */
export interface Effect extends UnknownCost {
  readonly basisAssets: bigint;
  readonly gainAssets: bigint;
}

const NO_EFFECT: Effect = { basisAssets: 0n, gainAssets: 0n };

/** A price of shares, and the accrued interest that is paid on top of it. */
export interface Price {
  readonly assets: bigint;
  readonly incomeAssets: bigint;
}

/** Adds shares that the account paid for. */
export function bring(holding: Holding, at: bigint, shares: bigint, { assets, incomeAssets }: Price): Effect {
  acquire(holding.basis, shares, assets);
  holding.heldShares += shares;
  holding.paidInAssets += assets + incomeAssets;
  holding.tradedIncomeAssets -= incomeAssets;
  holding.flows.push({ at: Number(at), assets: -(assets + incomeAssets) });
  return { basisAssets: assets, gainAssets: 0n };
}

/** Removes shares that the account was paid for, from the account itself or from its posted shares. */
export function take(
  holding: Holding,
  at: bigint,
  shares: bigint,
  { assets, incomeAssets }: Price,
  from: "held" | "posted" = "held",
): Effect {
  const unknownShares = unknownSharesOf(holding.basis, shares);
  const basisAssets = dispose(holding.basis, shares);
  leave(holding, shares, from);
  const gainAssets = assets - basisAssets;
  holding.paidOutAssets += assets + incomeAssets;
  holding.tradedIncomeAssets += incomeAssets;
  holding.realisedAssets += gainAssets;
  holding.flows.push({ at: Number(at), assets: assets + incomeAssets });
  return { basisAssets, gainAssets, ...unknownCostOf(unknownShares, shares, assets, gainAssets) };
}

/** Adds shares that came without a price. Their cost is unknown, unless they come from the owner's `earlier` wallet. */
export function receive(holding: Holding, shares: bigint, into: "held" | "posted", earlier?: Basis): Effect {
  if (into === "held") holding.heldShares += shares;
  else holding.postedShares += shares;
  if (earlier !== undefined && sharesOf(earlier) >= shares) {
    const unknown = unknownCostOf(unknownSharesOf(earlier, shares), shares);
    return { basisAssets: dispose(earlier, shares, holding.basis), gainAssets: 0n, ...unknown };
  }
  acquire(holding.basis, shares, 0n, true);
  return { ...NO_EFFECT, ...unknownCostOf(shares, shares) };
}

/** Removes shares that went without a known price. Their cost goes with them, and no gain is counted. */
export function give(holding: Holding, shares: bigint, from: "held" | "posted"): Effect {
  const unknownShares = unknownSharesOf(holding.basis, shares);
  const basisAssets = dispose(holding.basis, shares);
  leave(holding, shares, from);
  return { basisAssets, gainAssets: 0n, ...unknownCostOf(unknownShares, shares) };
}

/** Adds interest that the owner's lost wallet earned, or takes it from that wallet if `assets` is negative. */
export function inheritInterest(holding: Holding, assets: bigint): void {
  holding.interestFine += assets * FINE;
}

/** Moves shares into a market as collateral, or out of it if `shares` is negative. They still belong to the account. */
export function post(holding: Holding, shares: bigint): Effect {
  holding.heldShares -= shares;
  holding.postedShares += shares;
  return NO_EFFECT;
}

function leave(holding: Holding, shares: bigint, from: "held" | "posted"): void {
  if (from === "held") holding.heldShares -= shares;
  else holding.postedShares -= shares;
}

/** The income per share that the class accrued since the start, in assets. It grows with each payment date. */
export interface PerShare {
  readonly interestRay: bigint;
  readonly principalRay: bigint;
}

/**
 * Adds the account's part of an accrual. Returns the interest and principal in whole units; fractions are kept for
 * later.
 */
export function accrueTo(
  holding: Holding,
  at: bigint,
  now: PerShare,
): { interestAssets: bigint; principalAssets: bigint; principal: Effect } {
  const shares = sharesOf(holding.basis);
  const [interestRay, principalRay] = [now.interestRay - holding.interestRay, now.principalRay - holding.principalRay];
  const outstanding = outstandingOf(holding);
  const [interestBefore, principalBefore] = [holding.interestFine / FINE, holding.principalFine / FINE];
  holding.interestFine += (shares * interestRay * FINE) / RAY;
  holding.principalFine += (shares * principalRay * FINE) / RAY;
  [holding.interestRay, holding.principalRay] = [now.interestRay, now.principalRay];
  const interestAssets = holding.interestFine / FINE - interestBefore;
  const principalAssets = holding.principalFine / FINE - principalBefore;
  const basisAssets = principalRay === 0n ? 0n : releaseCost(holding, principalAssets, outstanding);
  const gainAssets = principalAssets - basisAssets;
  holding.realisedAssets += gainAssets;
  const assets = interestAssets + principalAssets;
  if (assets > 0n) holding.flows.push({ at: Number(at), assets });
  const unknown = unknownCostOf(unknownSharesOf(holding.basis), shares, principalAssets, gainAssets);
  return { interestAssets, principalAssets, principal: { basisAssets, gainAssets, ...unknown } };
}

/** Books a write-off: the principal that the account's shares lose, and the cost that is lost with it. */
export function loseTo(holding: Holding, lossRay: bigint): { lossAssets: bigint } & Effect {
  const before = holding.lossFine / FINE;
  const outstanding = outstandingOf(holding);
  holding.lossFine += (sharesOf(holding.basis) * (lossRay - holding.lossRay) * FINE) / RAY;
  holding.lossRay = lossRay;
  const lossAssets = holding.lossFine / FINE - before;
  const basisAssets = releaseCost(holding, lossAssets, outstanding);
  holding.realisedAssets -= basisAssets;
  const unknown = unknownCostOf(unknownSharesOf(holding.basis), sharesIn(holding), 0n, -basisAssets);
  return { lossAssets, basisAssets, gainAssets: -basisAssets, ...unknown };
}

/** The cost that goes with some of the principal. The last payment takes all of it, whatever rounding has left. */
function releaseCost(holding: Holding, assets: bigint, outstandingBefore: bigint): bigint {
  const isLast = sharesOf(holding.basis) * (RAY - holding.principalRay - holding.lossRay) < RAY;
  return release(holding.basis, assets, isLast ? 0n : outstandingBefore);
}

/** The principal of `shares` (by default all) that is neither repaid nor written off. */
export function outstandingOf({ basis, principalRay, lossRay }: Holding, shares = sharesOf(basis)): bigint {
  const outstanding = shares - (shares * principalRay) / RAY - (shares * lossRay) / RAY;
  return outstanding > 0n ? outstanding : 0n;
}

/** Interest on the shares, plus accrued interest that was received in trades, less what was paid for it. */
export function interestOf({ interestFine, tradedIncomeAssets }: Holding): bigint {
  return interestFine / FINE + tradedIncomeAssets;
}

export function principalOf({ principalFine }: Holding): bigint {
  return principalFine / FINE;
}

export function lossOf({ lossFine }: Holding): bigint {
  return lossFine / FINE;
}

export function sharesIn({ basis }: Holding): bigint {
  return sharesOf(basis);
}

export function costIn({ basis }: Holding): bigint {
  return costOf(basis);
}

/** Over a shorter time, a yearly rate mostly multiplies the spread of the purchase. */
const YOUNG_SEC = 180 * DAY_SEC;

/** The mean time of some payments, weighted by their amounts. */
function meanAt(flows: readonly Flow[]): number | undefined {
  const total = flows.reduce((sum, { assets }) => sum + assets, 0n);
  return total === 0n
    ? undefined
    : Number(flows.reduce((sum, { at, assets }) => sum + BigInt(at) * assets, 0n) / total);
}

/**
 * The yearly rate of return of all flows and the current value. Null if there is no value, if the money was invested for
 * less than 180 days on average, and if the rate is outside the range of `xirr`.
 */
export function rateOfReturn(flows: readonly Flow[], valueAssets: bigint | null, nowAt: bigint): number | null {
  if (valueAssets === null) return null;
  const all = [...flows.toSorted((a, b) => a.at - b.at), { at: Number(nowAt), assets: valueAssets }];
  const paidAt = meanAt(all.filter(({ assets }) => assets < 0n));
  const returnedAt = meanAt(all.filter(({ assets }) => assets > 0n)) ?? Number(nowAt);
  return paidAt === undefined || returnedAt - paidAt < YOUNG_SEC ? null : yearlyRate(all);
}
