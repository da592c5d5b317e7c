import { min } from "../protocol/bigints.ts";
import type { Facility } from "./facility.ts";
import { ceilDiv } from "./schedule.ts";
import type { PaidSteps } from "./steps.ts";
import type { StepKind } from "./types.ts";

// The principal account: money that replaces collateral (docs/rules/deal.md §4). It reaches the residual class only once
// the senior classes are repaid.

/** The money of the principal account that belongs to a date. */
export interface Account {
  readonly priceAssets: bigint;
  readonly foundAssets: bigint;
}

/**
 * What the account pays each step after the list, the part of it that the list left unpaid, and the found money that
 * waits for a later date. Prepayments scale the schedules; the caller books the payments.
 */
export function runAccount(
  facility: Facility,
  { steps, dueAssets, paidAssets }: PaidSteps,
  { priceAssets, foundAssets }: Account,
): { accountAssets: bigint[]; prepaidAssets: bigint[]; lentAssets: bigint; waitingAssets: bigint } {
  const accountAssets = steps.map(() => 0n);
  const prepaidAssets = steps.map(() => 0n);
  let left = priceAssets + foundAssets;
  if (left === 0n) return { accountAssets, prepaidAssets, lentAssets: 0n, waitingAssets: 0n };
  const add = (place: number, most: bigint) => {
    const assets = min(most, left);
    accountAssets[place]! += assets;
    left -= assets;
    return assets;
  };
  const payUnpaid = (...kinds: StepKind[]) => {
    for (const [place, { kind }] of steps.entries())
      if (kinds.includes(kind)) add(place, dueAssets[place]! - paidAssets[place]!);
  };
  const paidTo = (classIndex: number, ...kinds: StepKind[]) =>
    steps.reduce((total, { kind, subjectIndex }, place) => {
      const isOwn = subjectIndex === classIndex && kinds.includes(kind);
      return isOwn ? total + paidAssets[place]! + accountAssets[place]! : total;
    }, 0n);

  payUnpaid("Fee", "Interest", "Principal");
  const lentAssets = priceAssets + foundAssets - left;

  let prices = min(priceAssets, left); // found money was used first
  let areRepaid = true;
  for (const [place, { kind, subjectIndex }] of steps.entries()) {
    if (kind !== "Principal") continue;
    const book = facility.classes[subjectIndex]!;
    const before = book.outstandingAssets - paidTo(subjectIndex, "Principal", "Turbo");
    const prepaid = (prepaidAssets[place] = add(place, min(prices, before)));
    prices -= prepaid;
    if (prepaid > 0n)
      book.schedule = { ...book.schedule, scaleRay: ceilDiv(book.schedule.scaleRay * (before - prepaid), before) };
    areRepaid &&= prepaid === before && paidTo(subjectIndex, "Interest") === book.interestDueAssets;
  }

  if (areRepaid) {
    payUnpaid("FeeExcess");
    add(steps.length - 1, left);
  }
  return { accountAssets, prepaidAssets, lentAssets, waitingAssets: left };
}
