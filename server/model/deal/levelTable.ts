import { sum } from "../../protocol/bigints.ts";
import { days30360 } from "../../protocol/calendar.ts";
import { DAY_SEC } from "../../protocol/seconds.ts";
import { BPS } from "../../protocol/units.ts";
import { assetsOf, decimalOf } from "../dealFigures.ts";
import { isMonthly, noonOf, paymentAtOf, type DealDates } from "./dates.ts";
import type { DealClass } from "./types.ts";

// Level payments on any dates and by any day count, as a table of principal.

/** The coupon of a class, with a floating index at its assumed rate. */
export function assumedCouponBps({ couponBps, floating }: DealClass): number {
  if (floating === undefined) return couponBps;
  return couponBps + Math.min(Math.max(floating.assumedBps, floating.floorBps), floating.capBps);
}

/** The days of interest of each period, as the facility will count them. */
function interestDaysOf({ dayCount, months }: DealClass, dates: DealDates): bigint[] {
  const hasWholeMonths = isMonthly(dates.paymentDates);
  return Array.from({ length: months }, (_, index) => {
    const fromAt = index === 0 ? noonOf(dates.startOn) : paymentAtOf(dates, index - 1);
    const untilAt = paymentAtOf(dates, index);
    if (dayCount !== "30/360") return BigInt((untilAt - fromAt) / DAY_SEC);
    return hasWholeMonths && index > 0 ? 30n : days30360(BigInt(fromAt), BigInt(untilAt));
  });
}

/** The interest of each period on a principal. */
function interestsOf(one: DealClass, dates: DealDates): ((principal: bigint) => bigint)[] {
  const rateBps = BigInt(assumedCouponBps(one));
  const divisor = BPS * (one.dayCount === "actual/365" ? 365n : 360n);
  return interestDaysOf(one, dates).map((days) => (principal) => (principal * rateBps * days) / divisor);
}

/** The principal that a class's table asks of each date. */
export function instalmentsOf({ target, schedule = [] }: DealClass): bigint[] {
  const parts = schedule.map((part) => assetsOf(part));
  const total = sum(parts);
  return parts.map((part) => (assetsOf(target) * part) / total);
}

/** Whether a date of the class's table pays its `levelPayment`. A file can write any amount there. */
export function paysLevel(one: DealClass, dates: DealDates): boolean {
  if (one.levelPayment === undefined) return false;
  const interests = interestsOf(one, dates);
  let left = assetsOf(one.target);
  return instalmentsOf(one).some((part, index) => {
    const gap = part + interests[index]!(left) - assetsOf(one.levelPayment!);
    left -= part;
    return Math.abs(Number(gap)) < assetsOf("1");
  });
}

/**
 * The class with the table of the smallest level payment that leaves its balloon. That payment is for `periodMonths`.
 * A date pays for its `paidMonths`, and at least its interest.
 */
export function withLevelTable(
  level: DealClass,
  dates: DealDates,
  paidMonths: readonly number[],
  periodMonths: number,
): DealClass {
  const { balloon = "0", ...one } = level;
  const interests = interestsOf(one, dates);
  const repay = (payment: bigint) => {
    let left = assetsOf(one.target);
    const parts = interests.map((interestOn, index) => {
      const spare = (payment * BigInt(paidMonths[index]!)) / BigInt(periodMonths) - interestOn(left);
      const part = spare < 0n ? 0n : spare > left ? left : spare;
      left -= part;
      return part;
    });
    return { parts, left };
  };
  // A month's part of the upper bound repays the principal with two years' interest at 100 %.
  let [low, high] = [0n, BigInt(3 * periodMonths) * assetsOf(one.target)];
  while (low < high) {
    const middle = (low + high) / 2n;
    if (repay(middle).left <= assetsOf(balloon)) high = middle;
    else low = middle + 1n;
  }
  const { parts, left } = repay(low);
  const schedule = [...parts.slice(0, -1), parts.at(-1)! + left].map(decimalOf);
  return { ...one, principal: "Scheduled", schedule, levelPayment: decimalOf(low) };
}
