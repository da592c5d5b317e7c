import { min } from "../protocol/bigints.ts";
import { dateAt, periodInterest, periodRateE7, type Dates, type Rates } from "./dates.ts";
import { leftAfter, type Schedule } from "./schedule.ts";
import type { ClassTerms } from "./types.ts";
import { yearlyRate, type Flow } from "./yields.ts";

// The payments that a senior class can expect if every payment date pays what the schedule says
// (docs/rules/deal.md §2). Principal that is behind the schedule is due on the next date.

/** A class before a payment date. */
export interface Standing extends Dates {
  readonly terms: ClassTerms;
  readonly schedule: Schedule;
  readonly outstandingAssets: bigint;
  readonly interestDueAssets: bigint;
  /** The index k of the next payment date, and the start of its interest period. */
  readonly nextIndex: number;
  readonly periodStartAt: bigint;
  /** The margin that is added to the coupon in an interest period. */
  readonly marginBpsOf: (periodIndex: number) => bigint;
  /** For a floating class. The newest rate stands for the periods that are not fixed yet. */
  readonly rates?: Rates;
}

/** One future payment date. */
export interface ExpectedDate {
  readonly index: number;
  readonly dueAt: bigint;
  readonly interestAssets: bigint;
  readonly principalAssets: bigint;
  readonly leftAssets: bigint;
}

/**
 * Whether the schedule fixes how much each date repays. It does not for a sequential class, which is repaid from
 * whatever is left over.
 */
export function isScheduled({ kind, principalKind }: ClassTerms): boolean {
  return kind === "Senior" && principalKind !== "Sequential";
}

/** The future payment dates until the class is repaid. If its last date has passed, the next date repays all of it. */
export function expectedDates(standing: Standing): ExpectedDate[] {
  const { terms, schedule, marginBpsOf } = standing;
  const dates: ExpectedDate[] = [];
  let left = standing.outstandingAssets;
  let fromAt = standing.periodStartAt;
  for (let index = standing.nextIndex; left > 0n; index++) {
    const dueAt = dateAt(standing, index);
    const rateE7 = periodRateE7(terms, marginBpsOf(index), standing.rates, fromAt);
    const period = { fromAt, untilAt: dueAt, isFirst: index === 0 };
    const late = index === standing.nextIndex ? standing.interestDueAssets : 0n;
    const interestAssets = late + periodInterest(left, rateE7, terms.dayCount, period);
    const stays = index >= terms.termMonthCount - 1 ? 0n : min(left, leftAfter(schedule, index));
    dates.push({ index, dueAt, interestAssets, principalAssets: left - stays, leftAssets: stays });
    left = stays;
    fromAt = dueAt;
  }
  return dates;
}

/**
 * The yearly yield for a buyer who pays this price now and is paid on the future dates. Null if the next date is
 * already past, if nothing is outstanding, or if the price is next to nothing.
 */
export function scheduledYield(standing: Standing, nowAt: bigint, priceAssets: bigint): number | null {
  const dates = expectedDates(standing);
  if (priceAssets === 0n || dates.length === 0 || dates[0]!.dueAt < nowAt) return null;
  const flows: Flow[] = dates.map(({ dueAt, interestAssets, principalAssets }) => ({
    at: Number(dueAt),
    assets: interestAssets + principalAssets,
  }));
  return yearlyRate([{ at: Number(nowAt), assets: -priceAssets }, ...flows]);
}
