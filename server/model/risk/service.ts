import { sum } from "../../protocol/bigints.ts";
import { RAY } from "../../protocol/units.ts";
import type { ClassBook, Facility } from "../facility.ts";
import { servedOn, type PaymentDate } from "../payment.ts";
import { earlyDateCountOf, rentMonthCountOf, type Start } from "./start.ts";

// The principal that the cover after bills counts, however a loan is written: every instalment, but no balloon. A tranche
// without instalments counts as repaid in equal parts. The covenant differs where the contracts keep a table.

/** Whether all of a tranche's principal is due on one date. */
export function isBullet({ facility, balloonsAssets }: Start, index: number): boolean {
  return balloonsAssets[index]! >= facility.classes[index]!.schedule.startAssets;
}

/** The interest and the counted principal of a date that `facility` has just run. */
export function realServiceOf(start: Start, facility: Facility, date: PaymentDate): bigint {
  let assets = date.serviceAssets;
  for (const [index, balloonAssets] of start.balloonsAssets.entries()) {
    if (balloonAssets === 0n) continue;
    const { terms, schedule, outstandingAssets } = facility.classes[index]!;
    const repaid = date.steps.map(({ kind, subjectIndex }, place) =>
      subjectIndex === index && (kind === "Principal" || kind === "Turbo") ? date.paidAssets[place]! : 0n,
    );
    const owedAssets = outstandingAssets + sum(repaid);
    const counted = {
      ...terms,
      principalKind: isBullet(start, index) ? "Balloon" : terms.principalKind,
      termMonthCount: schedule.leftAssets.indexOf(0n) + 1,
    };
    assets += servedOn(counted, { ...schedule, balloonAssets }, date.index, owedAssets);
    assets -= servedOn(terms, schedule, date.index, owedAssets);
  }
  return assets;
}

/** Gives a sequential tranche equal instalments on the dates that are left, as far as they have rent to sweep. */
export function scheduleEqually(start: Start, book: ClassBook): void {
  const { terms, outstandingAssets } = book;
  const from = Math.max(start.facility.nextIndex, Math.min(earlyDateCountOf(start), terms.termMonthCount - 1));
  const untilMonth = Math.max(...start.leases.map((plan) => plan.untilMonth));
  let count = 1;
  while (from + count < terms.termMonthCount && rentMonthCountOf(start, from + count - 1) < untilMonth) count++;
  const leftAssets = book.schedule.leftAssets.map((_, index) => {
    const leftCount = Math.min(count, Math.max(0, from + count - 1 - index));
    return (outstandingAssets * BigInt(leftCount)) / BigInt(count);
  });
  book.terms = { ...terms, principalKind: "Scheduled" };
  book.schedule = { ...book.schedule, startAssets: outstandingAssets, leftAssets, scaleRay: RAY };
}
