import { BPS, DAY_SEC } from "./units.ts";

// Dates in UTC and simple interest: the same functions as contracts/calendar.sol and annuity.sol. Both run
// test/vectors/calendar.json.

interface CivilDate {
  readonly year: number;
  readonly month: number; // 1 to 12
  readonly day: number; // 1 to 31
}

function dateOf(timeAt: bigint): CivilDate {
  const date = new Date(Number(timeAt) * 1000);
  return { year: date.getUTCFullYear(), month: date.getUTCMonth() + 1, day: date.getUTCDate() };
}

/**
 * The time `monthCount` months after `anchorAt`: on the same day of the month, or on the last day of a shorter month.
 */
export function addMonths(anchorAt: bigint, monthCount: number): bigint {
  const { year, month, day } = dateOf(anchorAt);
  const lastDay = new Date(Date.UTC(year, month + monthCount, 0)).getUTCDate();
  const midnight = Date.UTC(year, month - 1 + monthCount, Math.min(day, lastDay)) / 1000;
  return BigInt(midnight) + (anchorAt % DAY_SEC);
}

export interface Month {
  readonly name: string;
  readonly fromAt: bigint;
  readonly untilAt: bigint;
}

/** A month of UTC by its name, like 2026-03. */
export function monthOf(name: string): Month {
  const [year = 0, month = 1] = name.split("-").map(Number);
  const fromAt = BigInt(Date.UTC(year, month - 1) / 1000);
  return { name, fromAt, untilAt: addMonths(fromAt, 1) };
}

export function monthNameOf(at: bigint): string {
  return new Date(Number(at) * 1000).toISOString().slice(0, 7);
}

const YEAR_10000_AT = 253_402_300_800;

/** What stands for a time that `isFarTime`. */
export const FAR_TIME = { en: "after the year 9999", ja: "9999年より後" } as const;

/**
 * Whether a time is too late to be written as a date. The contracts take any 64 bits for a first day of service or an
 * expiry, and `Date` and `Intl` throw on most of those, so a formatter asks this first.
 */
export function isFarTime(at: bigint | number | string): boolean {
  return Number(at) >= YEAR_10000_AT;
}

/** A day in UTC as YYYY-MM-DD. */
export function utcDayText(at: bigint | number | string): string {
  return isFarTime(at) ? FAR_TIME.en : new Date(Number(at) * 1000).toISOString().slice(0, 10);
}

/** A time as text in UTC, rounded down to the minute. */
export function utcText(at: bigint | string): string {
  if (isFarTime(at)) return FAR_TIME.en;
  return `${new Date(Number(at) * 1000).toISOString().slice(0, 16).replace("T", " ")} UTC`;
}

/** Days between two times by the 30/360 bond basis (ISDA 2006, 4.16(f)). */
export function days30360(fromAt: bigint, toAt: bigint): bigint {
  const from = dateOf(fromAt);
  const to = dateOf(toAt);
  const fromDay = Math.min(from.day, 30);
  const toDay = to.day === 31 && fromDay === 30 ? 30 : to.day;
  return BigInt(360 * (to.year - from.year) + 30 * (to.month - from.month) + toDay - fromDay);
}

/**
 * Days of interest by 30/360 from `fromAt` in a period that ends at the payment date `nextAt`. The whole period has 30
 * days; before its end there are at most 30. After its end, the days since then are added by the bond basis.
 */
export function periodDays30360(fromAt: bigint, nextAt: bigint, toAt: bigint): bigint {
  if (toAt >= nextAt) return 30n + days30360(nextAt, toAt);
  const dayCount = days30360(fromAt, toAt);
  return dayCount < 30n ? dayCount : 30n;
}

export const DAY_COUNTS = ["Thirty360", "Actual360", "Actual365", "BondBasis"] as const;
export type DayCount = (typeof DAY_COUNTS)[number];

/** Whether a day count counts the seconds that pass, and not 30 days a month. */
export function isActual(dayCount: DayCount): boolean {
  return dayCount === "Actual360" || dayCount === "Actual365";
}

export function yearDaysOf(dayCount: DayCount): bigint {
  return dayCount === "Actual365" ? 365n : 360n;
}

/** Simple interest on a principal from one time to another, rounded down. */
export function interestAssets(
  principalAssets: bigint,
  couponBps: bigint,
  dayCount: DayCount,
  fromAt: bigint,
  toAt: bigint,
): bigint {
  const sec = isActual(dayCount) ? toAt - fromAt : days30360(fromAt, toAt) * DAY_SEC;
  return (principalAssets * couponBps * sec) / (BPS * yearDaysOf(dayCount) * DAY_SEC);
}

/**
 * Simple interest within the period from one payment date to the next, rounded down. By 30/360 the period has 30 days,
 * whatever its length, and the interest accrues by the second.
 */
export function periodInterestAssets(
  principalAssets: bigint,
  couponBps: bigint,
  dayCount: DayCount,
  fromAt: bigint,
  nextAt: bigint,
  toAt: bigint,
): bigint {
  if (isActual(dayCount)) return interestAssets(principalAssets, couponBps, dayCount, fromAt, toAt);
  const days = dayCount === "Thirty360" ? 30n : days30360(fromAt, nextAt);
  return (principalAssets * couponBps * days * (toAt - fromAt)) / (BPS * 360n * (nextAt - fromAt));
}
