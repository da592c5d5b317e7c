import type { Replay } from "../server/model/replay.ts";
import type { ClassTerms } from "../server/model/types.ts";
import { min } from "../server/protocol/bigints.ts";
import type { PaidDate } from "./ledger.ts";
import type { Checks, Conservation } from "./result.ts";

// Checks that must hold on every payment date. A failed check ends the run.

export class CheckFailed extends Error {}

/** Checks that the received money is the sum of the places where it is now, to the unit. */
export function checkConserved(checks: Checks, where: string, cash: Conservation): void {
  const { received, ...places } = cash;
  const total = Object.values(places).reduce((sum, units: string) => sum + BigInt(units), 0n);
  if (total !== BigInt(received)) {
    throw new CheckFailed(
      `${where}: ${received} units came in and ${total} are accounted for: ${JSON.stringify(cash)}`,
    );
  }
  checks.conserved += 1;
}

/**
 * Checks that no step is paid before those above it are paid in full, that none gets more than is due, and that all
 * cash is used. The list is paid first, and then the principal account pays what is still due, the prepayments, and
 * what ranks below the senior classes.
 */
export function checkSeniorFirst(checks: Checks, where: string, date: PaidDate): void {
  const { steps, principalAssets = 0n } = date;
  const { paidAssets, beforeAssets, leftAssets } = listOf(where, date);
  let left = principalAssets;
  const payFromPrincipal = (kinds: RegExp, dueOf: (step: PaidStep) => bigint) => {
    for (const [place, step] of steps.entries()) {
      const assets = kinds.test(step.kind) ? min(dueOf(step) - paidAssets[place]!, left) : 0n;
      paidAssets[place]! += assets;
      left -= assets;
    }
  };
  payFromPrincipal(/^(Fee|Interest|Principal)$/, listDueOf);
  payFromPrincipal(/^Principal$/, ({ due }) => BigInt(due));
  payFromPrincipal(/^(FeeExcess|Residual)$/, ({ due }) => BigInt(due));
  for (const [place, { kind, subject, due, paid }] of steps.entries())
    if (BigInt(paid) !== paidAssets[place])
      throw new CheckFailed(
        `${where}: ${kind} ${subject} is due ${due} of ${beforeAssets[place]! + principalAssets} left and was paid ${paid}`,
      );
  if (leftAssets + left !== 0n) throw new CheckFailed(`${where}: ${leftAssets + left} units were not paid out`);
  checks.seniorFirst += 1;
}

/** Checks that the independent model computes every due and every payment as the contracts did, to the unit. */
export function checkModelled(checks: Checks, { dates, differenceCount }: Replay): void {
  if (differenceCount > 0) {
    const date = dates.find((one) => one.differenceCount > 0);
    const where = date === undefined ? "the start or the end" : `payment date ${date.index + 1}`;
    throw new CheckFailed(`${where}: the model and the contracts differ, in ${differenceCount} figures of the run`);
  }
  checks.modelled = dates.length;
}

type PaidStep = PaidDate["steps"][number];

const listDueOf = ({ due, prepaidAssets = 0n }: PaidStep) => BigInt(due) - prepaidAssets;

/**
 * What rent, reserve and trapped cash pay to each step, and what is left of them before it. In early amortisation the reserve, or what is left of it, is
 * kept back from principal, unless it is all paid out.
 */
function listOf(where: string, date: PaidDate): { paidAssets: bigint[]; beforeAssets: bigint[]; leftAssets: bigint } {
  const { steps, cashAssets, principalAssets = 0n, reserveAssets, reserveBeforeAssets, state } = date;
  let leftAssets = cashAssets - principalAssets;
  let keepsReserve = state === "EarlyAmortisation" && reserveAssets > 0n;
  const beforeAssets: bigint[] = [];
  const paidAssets = steps.map((step) => {
    if (keepsReserve && step.kind === "Principal") {
      const kept = min(reserveBeforeAssets, leftAssets);
      if (reserveAssets !== kept) throw new CheckFailed(`${where}: ${reserveAssets} of the reserve stays, not ${kept}`);
      leftAssets -= kept;
      keepsReserve = false;
    }
    beforeAssets.push(leftAssets);
    const assets = min(listDueOf(step), leftAssets);
    leftAssets -= assets;
    return assets;
  });
  return { paidAssets, beforeAssets, leftAssets };
}

/** A level-pay class before and after a payment date. */
export interface LevelClass {
  terms: ClassTerms;
  levelPaymentAssets: bigint;
  outstandingBefore: bigint;
  outstandingAfter: bigint;
  /** Whether the period need not have 30 days, as the first one of a table of dates. */
  isOddPeriod?: boolean;
}

const MONTHS_BPS = 120_000n;

/**
 * Checks a level-pay class that is on schedule: interest and principal together are exactly its level payment, and the
 * principal that is left is that of an annuity. `onSchedule` is the principal that it should have before the date.
 * Returns the principal that it should have after it.
 */
export function checkLevelPayment(
  checks: Checks,
  where: string,
  one: LevelClass,
  onSchedule: bigint,
  { steps, paymentIndex }: PaidDate,
  classIndex: number,
): bigint {
  const { terms, levelPaymentAssets } = one;
  const interest = (onSchedule * terms.couponBps) / MONTHS_BPS;
  const isLast = paymentIndex === terms.termMonthCount - 1;
  const rest = onSchedule + interest - levelPaymentAssets;
  const next = isLast || rest < 0n ? 0n : rest;
  const own = steps.filter((step) => step.subjectIndex === classIndex && /^(Interest|Principal)$/.test(step.kind));
  const isWhole = own.every(({ due, paid }) => due === paid);
  // The schedule does not apply if cash was short, or if the class was redeemed or amortised early.
  if (one.outstandingBefore !== onSchedule || !isWhole || one.outstandingAfter < next) return next;
  if (terms.dayCount !== "Thirty360" || one.isOddPeriod === true || paymentIndex >= terms.termMonthCount) return next;
  const paid = own.reduce((sum, step) => sum + BigInt(step.paid), 0n);
  const expected = isLast ? onSchedule + interest : levelPaymentAssets;
  if (paid !== expected || one.outstandingAfter !== next) {
    throw new CheckFailed(
      `${where}: the level payment is ${expected}, ${paid} was paid, ${one.outstandingAfter} is left`,
    );
  }
  checks.levelPayments += 1;
  return next;
}
