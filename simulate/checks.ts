import type { ClassTerms } from "../server/model/types.ts";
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
 * cash is used. In early amortisation the reserve, or what is left of it, is kept back from principal, unless it is all
 * paid out.
 */
export function checkSeniorFirst(checks: Checks, where: string, date: PaidDate): void {
  const { steps, cashAssets, reserveAssets, reserveBeforeAssets, state } = date;
  let left = cashAssets;
  let keepsReserve = state === "EarlyAmortisation" && reserveAssets > 0n;
  for (const { kind, subject, due, paid } of steps) {
    if (keepsReserve && kind === "Principal") {
      const kept = reserveBeforeAssets < left ? reserveBeforeAssets : left;
      if (reserveAssets !== kept) throw new CheckFailed(`${where}: ${reserveAssets} of the reserve stays, not ${kept}`);
      left -= kept;
      keepsReserve = false;
    }
    const expected = BigInt(due) < left ? BigInt(due) : left;
    if (BigInt(paid) !== expected) {
      throw new CheckFailed(`${where}: ${kind} ${subject} is due ${due} of ${left} left and was paid ${paid}`);
    }
    left -= expected;
  }
  if (left !== 0n) throw new CheckFailed(`${where}: ${left} units were not paid out`);
  checks.seniorFirst += 1;
}

/** A level-pay class before and after a payment date. */
export interface LevelClass {
  terms: ClassTerms;
  levelPaymentAssets: bigint;
  outstandingBefore: bigint;
  outstandingAfter: bigint;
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
  if (terms.dayCount !== "Thirty360" || paymentIndex >= terms.termMonthCount) return next;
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
