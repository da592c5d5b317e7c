import { max, min, minus, sum } from "../protocol/bigints.ts";
import { BPS, YEAR_SEC } from "../protocol/units.ts";
import { HOLD_SEC, PRICE_SCALE } from "./market.ts";

// How the income of its shares repays a loan. It is assumed that the rate stays as it is given, that each payment is
// swept on its date, and that nothing else is borrowed or repaid. In fact repayments lower a market's rate, and loans and
// withdrawals raise it. So a preview gives the rate after its own loan.

export interface Payment {
  readonly dueAt: bigint;
  readonly assets: bigint;
}

/** What all `shares` of a tranche still get in one scenario, in the order of time. */
export interface TranchePayments {
  readonly shares: bigint;
  readonly dates: readonly Payment[];
}

export interface Loan {
  readonly owedAssets: bigint;
  readonly collateralShares: bigint;
  /** Income of the shares that waits in the market. */
  readonly incomeAssets: bigint;
  readonly heldAssets: bigint;
  readonly borrowedAt: bigint;
}

/** What the loans of a market have in common. */
export interface LoanSetting {
  readonly nowAt: bigint;
  /** Yearly and compounded. */
  readonly borrowRateBps: number;
  readonly isWindingUp: boolean;
  /** The value of a share, scaled as a market's price; null if it is not known. */
  readonly sharePrice: bigint | null;
}

/** A payment of a loan's shares, the interest since the one before, the part that repays the loan, and the debt after it. */
export interface LoanDate {
  readonly dueAt: bigint;
  readonly paidAssets: bigint;
  readonly interestAssets: bigint;
  readonly repaidAssets: bigint;
  readonly owedAssets: bigint;
}

export interface LoanCourse {
  /** Until the loan is repaid, or the shares pay no more. Money that waits in the market has a date of its own: now. */
  readonly dates: readonly LoanDate[];
  /** Null if the income never repays the loan. */
  readonly repaidAt: bigint | null;
  readonly interestAssets: bigint;
  /** The debt after the last date. */
  readonly leftAssets: bigint;
}

/**
 * A loan's course, or null if it is not known. The scenarios assume that the hardware works, and only the appraisal
 * knows of a fire. So shares without a known value have no course, and shares that are worth less than the debt are
 * expected to pay no more than their value.
 */
export function projectLoan(loan: Loan, setting: LoanSetting, tranche: TranchePayments | null): LoanCourse | null {
  const { nowAt, borrowRateBps } = setting;
  const payments = listPayments(loan, setting, tranche);
  if (payments === null) return null;
  const dates: LoanDate[] = [];
  let [fromAt, owedAssets] = [nowAt, loan.owedAssets];
  for (const { dueAt, assets: paidAssets } of payments) {
    if (owedAssets === 0n) break;
    if (paidAssets === 0n) continue;
    const interestAssets = findInterest(owedAssets, borrowRateBps, dueAt - fromAt);
    const repaidAssets = min(paidAssets, owedAssets + interestAssets);
    owedAssets += interestAssets - repaidAssets;
    fromAt = dueAt;
    dates.push({ dueAt, paidAssets, interestAssets, repaidAssets, owedAssets });
  }
  return {
    dates,
    repaidAt: owedAssets === 0n ? fromAt : null,
    interestAssets: sum(dates.map(({ interestAssets }) => interestAssets)),
    leftAssets: owedAssets,
  };
}

/** The interest on an amount for a time, at a yearly and compounded rate. It is rounded up. */
export function findInterest(assets: bigint, borrowRateBps: number, elapsedSec: bigint): bigint {
  const growthPerSec = Math.log1p(borrowRateBps / Number(BPS)) / Number(YEAR_SEC);
  return BigInt(Math.ceil(Number(assets) * Math.expm1(growthPerSec * Number(elapsedSec))));
}

/** All that can repay a loan. Held money does so only if it can no longer be paid out. */
function listPayments(loan: Loan, setting: LoanSetting, tranche: TranchePayments | null): Iterable<Payment> | null {
  const { nowAt, isWindingUp, sharePrice } = setting;
  const valueAssets = (loan.collateralShares * (sharePrice ?? 0n)) / PRICE_SCALE;
  const isShort = sharePrice !== null && valueAssets < minus(loan.owedAssets, loan.incomeAssets);
  const isTakenBack = isWindingUp || isShort || nowAt > loan.borrowedAt + HOLD_SEC;
  const ready = { dueAt: nowAt, assets: loan.incomeAssets + (isTakenBack ? loan.heldAssets : 0n) };
  if (ready.assets >= loan.owedAssets || sharePrice === 0n) return [ready];
  if (sharePrice === null || tranche === null) return null;
  const mostAssets = ready.assets + valueAssets < loan.owedAssets ? valueAssets : null;
  return sharePayments(ready, loan.collateralShares, tranche, mostAssets);
}

/** It is lazy, because most loans are repaid long before their tranche. A date that is overdue counts as paid now. */
function* sharePayments(ready: Payment, shares: bigint, tranche: TranchePayments, mostAssets: bigint | null) {
  yield ready;
  let leftAssets = mostAssets;
  for (const date of tranche.dates) {
    const ownAssets = (date.assets * shares) / max(1n, tranche.shares);
    const assets = min(ownAssets, leftAssets ?? ownAssets);
    if (leftAssets !== null) leftAssets -= assets;
    yield { dueAt: max(date.dueAt, ready.dueAt), assets };
  }
}
