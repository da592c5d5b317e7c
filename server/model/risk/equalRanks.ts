import { min, sum } from "../../protocol/bigints.ts";
import { payClass, splitUndrawn, type ClassBook, type Facility } from "../facility.ts";
import { distribute, noteMissed, type PaymentDate } from "../payment.ts";
import { ceilDiv } from "../schedule.ts";
import type { StepKind } from "../types.ts";

/** Runs a payment date in the contracts' order, and then shares what each group of equal tranches got by their claims. */
export function distributeByRank(facility: Facility, nowAt: bigint, ranks: readonly number[][]): PaymentDate {
  if (ranks.length === 0) return distribute(facility, nowAt);
  const before = facility.classes.map((book) => ({ ...book }));
  let date = distribute(facility, nowAt);
  for (const rank of ranks) date = shared(facility, before, date, rank);
  noteMissed(facility, date.dueAt, nowAt);
  return date;
}

/** The group's money pays interest, then the principal that is due, and then principal ahead of the schedules. */
function shared(facility: Facility, before: readonly ClassBook[], date: PaymentDate, rank: number[]): PaymentDate {
  const placeOf = (kind: StepKind, index: number) =>
    date.steps.findIndex((step) => step.kind === kind && step.subjectIndex === index);
  const each = (kind: StepKind, amounts: readonly bigint[] = []) =>
    rank.map((index) => amounts[placeOf(kind, index)] ?? 0n);
  let leftAssets = sum(rank.map((index) => facility.classes[index]!.unclaimedAssets - before[index]!.unclaimedAssets));
  const pay = (claims: bigint[]) => {
    const assets = min(leftAssets, sum(claims));
    leftAssets -= assets;
    return splitUndrawn(assets, claims);
  };
  const prepaid = each("Principal", date.prepaidAssets);
  const interestDue = each("Interest", date.dueAssets);
  const principalDue = each("Principal", date.dueAssets).map((assets, at) => assets - prepaid[at]!);
  const interest = pay(interestDue);
  const principal = pay(principalDue);
  const owed = rank.map((index, at) => before[index]!.outstandingAssets - principal[at]!);
  const early = pay(owed);
  const keptAssets = sum(owed) - sum(early);

  const dueAssets = [...date.dueAssets];
  const paidAssets = [...date.paidAssets];
  for (const [at, index] of rank.entries()) {
    const book = Object.assign(facility.classes[index]!, before[index]);
    book.interestDueAssets = interestDue[at]! - interest[at]!;
    payClass(facility, index, interest[at]!, principal[at]! + early[at]!);
    if (sum(prepaid) > 0n) {
      const scaleRay = ceilDiv(book.schedule.scaleRay * keptAssets, keptAssets + sum(prepaid));
      book.schedule = { ...book.schedule, scaleRay };
    }
    paidAssets[placeOf("Interest", index)] = interest[at]!;
    paidAssets[placeOf("Principal", index)] = principal[at]! + early[at]!;
    dueAssets[placeOf("Principal", index)] = principalDue[at]! + early[at]!;
    if (placeOf("Turbo", index) >= 0) paidAssets[placeOf("Turbo", index)] = 0n;
  }
  return { ...date, dueAssets, paidAssets };
}
