import { max, min } from "../protocol/bigints.ts";
import {
  addMonths,
  days30360,
  interestAssets,
  isActual,
  utcText,
  yearDaysOf,
  type DayCount,
} from "../protocol/calendar.ts";
import { BPS, DAY_SEC } from "../protocol/units.ts";
import type { ClassTerms, FacilityTerms } from "./types.ts";

// Payment dates, the rate of a period, and the interest of whole periods and of parts of a period
// (docs/rules/deal.md §1).

/** The rate of a period has seven decimals, as indices are published: 1e7 is 100 % a year. */
export const E7_A_BPS = 1_000n;
const E7_DAY = BPS * E7_A_BPS * DAY_SEC;
const MONTH_DAYS = 30n;

/** What the payment dates of a facility follow from. */
export type Dates = Pick<FacilityTerms, "firstPaymentAt" | "datesAt">;

/** The payment date P(k): the table's, or so many months after its last. */
export function dateAt({ firstPaymentAt, datesAt = [] }: Dates, index: number): bigint {
  const lastIndex = Math.max(datesAt.length - 1, 0);
  return datesAt[index] ?? addMonths(datesAt[lastIndex] ?? firstPaymentAt, index - lastIndex);
}

/** An interest period. It begins with a payment date; the first one begins with the start of funding. */
export interface Period {
  readonly fromAt: bigint;
  readonly untilAt: bigint;
  readonly isFirst: boolean;
}

/** A rate of an index, and the time from which it counts. */
export interface Fixing {
  readonly publishedAt: bigint;
  readonly rateE7: bigint;
}

/** The published rates of each index, the oldest first. */
export type Rates = ReadonlyMap<string, readonly Fixing[]>;

/** The last rate that was published before a time, however old it is. */
export function fixingBefore(rates: Rates | undefined, indexId: string, timeAt: bigint): Fixing {
  const fixing = rates?.get(indexId)?.findLast(({ publishedAt }) => publishedAt < timeAt);
  if (fixing === undefined) throw new Error(`the index ${indexId} has no rate from before ${utcText(timeAt)}`);
  return fixing;
}

/** The rate of a class in the period that starts at `fromAt`: coupon, margin, and its index between floor and cap. */
export function periodRateE7(
  { couponBps, floating }: Pick<ClassTerms, "couponBps" | "floating">,
  marginBps: bigint,
  rates: Rates | undefined,
  fromAt: bigint,
): bigint {
  const fixedE7 = (couponBps + marginBps) * E7_A_BPS;
  if (floating === undefined) return fixedE7;
  const { rateE7 } = fixingBefore(rates, floating.indexId, fromAt);
  return fixedE7 + min(max(rateE7, floating.floorBps * E7_A_BPS), floating.capBps * E7_A_BPS);
}

/** The length of a period as a day count has it. */
export function countedSec(dayCount: DayCount, { fromAt, untilAt, isFirst }: Period): bigint {
  if (isActual(dayCount)) return untilAt - fromAt;
  return (isFirst || dayCount === "BondBasis" ? days30360(fromAt, untilAt) : MONTH_DAYS) * DAY_SEC;
}

/** Interest of a whole period, rounded down. */
export function periodInterest(principal: bigint, rateE7: bigint, dayCount: DayCount, period: Period): bigint {
  return (principal * rateE7 * countedSec(dayCount, period)) / (E7_DAY * yearDaysOf(dayCount));
}

/** Interest from a period's start to a time in it, by the second, rounded down. */
export function accruedInterest(
  principal: bigint,
  rateE7: bigint,
  dayCount: DayCount,
  period: Period,
  timeAt: bigint,
): bigint {
  const { fromAt, untilAt } = period;
  const whole = principal * rateE7 * countedSec(dayCount, period);
  return (whole * (timeAt - fromAt)) / (E7_DAY * yearDaysOf(dayCount) * (untilAt - fromAt));
}

/**
 * Interest from a period's start to a time, as facilities of older deployments count it: by 30/360 in whole days, and at
 * the same coupon while the date that ends the period is late.
 */
export function interestByDays(
  principal: bigint,
  couponBps: bigint,
  dayCount: DayCount,
  { fromAt, untilAt, isFirst }: Period,
  timeAt: bigint,
): bigint {
  if (isActual(dayCount)) return interestAssets(principal, couponBps, dayCount, fromAt, timeAt);
  if (!isFirst && timeAt >= untilAt) return thirty(principal, couponBps, MONTH_DAYS + days30360(untilAt, timeAt));
  const days = days30360(fromAt, timeAt);
  return thirty(principal, couponBps, isFirst || days < MONTH_DAYS ? days : MONTH_DAYS);
}

/** Interest from the start of period `first` until now: all of each whole period, and a part of the current one. */
export function interestSince(
  principal: bigint,
  dayCount: DayCount,
  first: number,
  nowAt: bigint,
  termsOf: (index: number) => { readonly period: Period; readonly rateE7: bigint },
): bigint {
  let assets = 0n;
  for (let index = first; ; index++) {
    const { period, rateE7 } = termsOf(index);
    if (nowAt <= period.untilAt) return assets + accruedInterest(principal, rateE7, dayCount, period, nowAt);
    assets += periodInterest(principal, rateE7, dayCount, period);
  }
}

function thirty(principal: bigint, couponBps: bigint, days: bigint): bigint {
  return (principal * couponBps * days) / (BPS * 360n);
}
