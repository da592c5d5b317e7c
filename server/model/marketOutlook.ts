import { max, min, minus, sum } from "../protocol/bigints.ts";
import { BPS, WAD } from "../protocol/units.ts";
import { findDepositClaim } from "./depositWorth.ts";
import { projectLoan, type Loan, type LoanSetting, type Payment } from "./loanCourse.ts";
import type { TranchePayments } from "./loanCourse.ts";
import { findDepositCash, PRICE_SCALE, suppliedAssets } from "./market.ts";
import type { MarketPosition, MarketPrice, MarketTotals } from "./market.ts";

// What becomes of depositors' money that is lent: the sum of the loans' courses. No share is sold, so all that a loan's
// shares pay, however late, goes to its debt. It is assumed that nobody borrows again.

export type LossScenario = "Default" | "Downturn";

/** The tranche's payments in the facility's base case, and in its two scenarios of loss. */
export type TrancheForecast = Readonly<Record<"Base" | LossScenario, TranchePayments>>;

export interface LendersLoss {
  /** The part of today's claim that is never paid. Interest that is not due yet does not count. */
  readonly lostAssets: bigint;
  readonly lostBps: number;
  /** The lost part of a new loan at the limit, which a deposit may finance at any time. Null without a lending price. */
  readonly atLimitBps: number | null;
}

export interface Outlook {
  /** The repayments of the base case, with interest, after the fee. */
  readonly dates: readonly Payment[];
  readonly expectedAssets: bigint;
  /** When all is back; null if a part never is. */
  readonly repaidAt: bigint | null;
  readonly losses: Readonly<Record<LossScenario, LendersLoss>>;
}

export interface OutlookSetting extends LoanSetting, MarketPrice {
  readonly feeBps: bigint;
  /** What all depositors have collected. */
  readonly collectedAssets: bigint;
}

/** The outlook of all deposits together. Null if the course of a loan is not known. */
export function projectMarket(
  totals: MarketTotals,
  loans: readonly Loan[],
  setting: OutlookSetting,
  forecast: TrancheForecast | null,
): Outlook | null {
  const claimAssets = minus(totals.totalSupplyAssets, setting.collectedAssets);
  const findLoss = (scenario: LossScenario): LendersLoss | null => {
    const tranche = forecast?.[scenario] ?? null;
    const unpaidAssets = sumUnpaid(loans, setting, tranche);
    if (unpaidAssets === null) return null;
    const lostAssets = min(unpaidAssets, totals.totalBorrowAssets);
    return { lostAssets, lostBps: lostBpsOf(lostAssets, claimAssets), atLimitBps: findLossAtLimit(setting, tranche) };
  };
  const base = sumRepayments(loans, setting, forecast?.Base ?? null);
  const [Default, Downturn] = [findLoss("Default"), findLoss("Downturn")];
  return base && Default && Downturn && { ...base, losses: { Default, Downturn } };
}

/**
 * One deposit's part of its market's outlook. `dates` are what it gets after it has taken the cash that it can take now,
 * if the others take their part of each repayment too. The losses are those of a deposit that stays. For a preview, give
 * the totals and the position after the deposit.
 */
export function projectDeposit(
  market: Outlook,
  totals: MarketTotals,
  deposit: Pick<MarketPosition, "supplyShares" | "collectedAssets">,
  state: Pick<LoanSetting, "nowAt" | "isWindingUp">,
): Outlook {
  const claimAssets = findDepositClaim(totals, deposit);
  const restAssets = min(minus(claimAssets, findDepositCash(totals, deposit, state)), totals.totalBorrowAssets);
  const dates = market.dates
    .map(({ dueAt, assets }) => ({ dueAt, assets: (assets * restAssets) / max(1n, totals.totalBorrowAssets) }))
    .filter(({ assets }) => assets > 0n);
  const shareLoss = ({ lostAssets: allAssets, atLimitBps }: LendersLoss): LendersLoss => {
    const left = { ...totals, totalSupplyAssets: minus(totals.totalSupplyAssets, allAssets) };
    const { supplyShares } = deposit;
    const lostAssets = min(suppliedAssets(totals, supplyShares) - suppliedAssets(left, supplyShares), claimAssets);
    return { lostAssets, lostBps: lostBpsOf(lostAssets, claimAssets), atLimitBps };
  };
  return {
    dates,
    expectedAssets: sum(dates.map(({ assets }) => assets)),
    repaidAt: restAssets === 0n ? state.nowAt : market.repaidAt,
    losses: { Default: shareLoss(market.losses.Default), Downturn: shareLoss(market.losses.Downturn) },
  };
}

/** A loss as a part of a whole. It is rounded up, so that no loss reads as none. */
function lostBpsOf(lostAssets: bigint, allAssets: bigint): number {
  return allAssets === 0n ? 0 : Number((lostAssets * BPS + allAssets - 1n) / allAssets);
}

function sumRepayments(loans: readonly Loan[], setting: OutlookSetting, tranche: TranchePayments | null) {
  const feeBps = setting.isWindingUp ? 0n : setting.feeBps;
  const byTime = new Map<bigint, bigint>();
  let [lastAt, leftAssets, owedAssets] = [setting.nowAt, 0n, 0n];
  for (const loan of loans) {
    const course = projectLoan(loan, setting, tranche);
    if (course === null) return null;
    for (const { dueAt, repaidAssets, interestAssets } of course.dates) {
      const feeAssets = (min(interestAssets, repaidAssets) * feeBps) / BPS;
      byTime.set(dueAt, (byTime.get(dueAt) ?? 0n) + repaidAssets - feeAssets);
    }
    lastAt = max(lastAt, course.repaidAt ?? lastAt);
    leftAssets += course.leftAssets;
    owedAssets += loan.owedAssets;
  }
  const dates = [...byTime].map(([dueAt, assets]) => ({ dueAt, assets })).sort((a, b) => Number(a.dueAt - b.dueAt));
  // Anyone can leave a loan of dust, whose income is rounded to nothing.
  const isRepaid = leftAssets * BPS <= owedAssets;
  return { dates, expectedAssets: sum([...byTime.values()]), repaidAt: isRepaid ? lastAt : null };
}

function sumUnpaid(loans: readonly Loan[], setting: LoanSetting, tranche: TranchePayments | null): bigint | null {
  let unpaidAssets = 0n;
  for (const loan of loans) {
    // Without interest, what is left is the part of today's debt that is never paid.
    const course = projectLoan(loan, { ...setting, borrowRateBps: 0 }, tranche);
    if (course === null) return null;
    unpaidAssets += course.leftAssets;
  }
  return unpaidAssets;
}

function findLossAtLimit(setting: OutlookSetting, tranche: TranchePayments | null): number | null {
  if (setting.price === null || tranche === null) return null;
  const owedAssets = (((tranche.shares * setting.price) / PRICE_SCALE) * setting.lltvWad) / WAD;
  const loan = { owedAssets, collateralShares: tranche.shares, incomeAssets: 0n, heldAssets: 0n, borrowedAt: 0n };
  const unpaidAssets = sumUnpaid([loan], setting, tranche);
  return unpaidAssets === null ? null : lostBpsOf(unpaidAssets, owedAssets);
}
