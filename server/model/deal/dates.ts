import { addMonths } from "../../protocol/calendar.ts";
import { DAY_SEC, YEAR_SEC } from "../../protocol/seconds.ts";
import { businessDayAt, type Convention, type HolidayCalendar } from "./businessDays.ts";
import type { Written } from "./fields.ts";
import { MARKETS } from "./markets.ts";
import type { Reading } from "./reading.ts";
import type { Deal, DealLease } from "./types.ts";

// The payment dates of a deal (docs/reference/deal-file.md). All times here are at noon UTC.

export type DealDates = Pick<Deal, "startOn" | "paymentDates">;

export interface Timetable {
  readonly dates: DealDates;
  readonly calendar: HolidayCalendar;
  readonly convention: Convention;
  /** The months of a regular period. */
  readonly periodMonths: number;
  /** The number of dates of a class with this term. */
  readonly countOf: (termMonths: number) => number;
  /** The months of a term whose rent falls to a date. */
  readonly monthsOf: (index: number, termMonths: number) => number;
  /** The earliest date that is sure of a month's rent. */
  readonly rentAt: (month: number) => number;
}

/** The fields that decide how many dates there are. */
export const DATE_FIELDS = [
  "startOn",
  "termMonths",
  "months",
  "paymentFrequency",
  "firstPeriod",
  "firstPayment",
  "paymentDates",
  "dueDays",
  "freeMonths",
];

const PERIOD_MONTHS = { monthly: 1, quarterly: 3, "half-yearly": 6 };
/** The factory's limits on a table of dates: between two dates, and from a monthly date. */
const [MAX_GAP_DAYS, MAX_SHIFT_DAYS] = [372, 10];
/** A date waits fifteen days for a month's rent. Four may pass until the last meter is Final and the month invoiced. */
const [WAIT_DAYS, INVOICE_DAYS] = [15, 4];
const [HALF_MONTH_DAYS, SHORT_MONTH_DAYS] = [14, 28];
/** The fewest days of 0, 1, 2 and 3 months in a row. */
const FEWEST_DAYS = [0, 28, 59, 89];

export const noonOf = (day: string): number => Date.parse(day) / 1000 + DAY_SEC / 2;
export const dayOf = (timeAt: number): string => new Date(timeAt * 1000).toISOString().slice(0, 10);

/** The time this many calendar months later. */
export function later(timeAt: number, monthCount: number): number {
  return Number(addMonths(BigInt(timeAt), monthCount));
}

/** The time between two days, to the nearest month. */
export function monthsBetween(fromAt: number, untilAt: number): number {
  return Math.round((12 * (untilAt - fromAt)) / YEAR_SEC);
}

/** The time of a payment date, counted from 0. */
export function paymentAtOf({ startOn, paymentDates }: DealDates, index: number): number {
  if (paymentDates === undefined) return later(noonOf(startOn), index + 1);
  const inTable = Math.min(index, paymentDates.length - 1);
  return later(noonOf(paymentDates[inTable]!), index - inTable);
}

/** Whether the factory takes these days for one a month. */
export function isMonthly(days: readonly string[] = []): boolean {
  return days.every((day, index) => Math.abs(noonOf(day) - later(noonOf(days[0]!), index)) <= MAX_SHIFT_DAYS * DAY_SEC);
}

/** How many of the numbers 0, 1, … pass a test before the first one fails. */
function countWhile(passes: (index: number) => boolean): number {
  let count = 0;
  while (passes(count)) count++;
  return count;
}

/** The days after a month's end until the slowest lessee has paid; 0 if a date on that day waits long enough. */
export function lagDaysOf(leases: readonly DealLease[]): number {
  const days = INVOICE_DAYS + Math.max(0, ...leases.map(({ dueDays }) => dueDays));
  return days > WAIT_DAYS ? days : 0;
}

/** The most months of a lease's rent that a date can lack, although each rent is paid within its cure period. */
export function lateMonthsOf(leases: readonly DealLease[]): number {
  const days = INVOICE_DAYS + Math.max(...leases.map(({ dueDays, cureDays }) => dueDays + cureDays));
  return Math.ceil((days - lagDaysOf(leases)) / FEWEST_DAYS[1]!);
}

/**
 * The days before a date from which rent is left to later dates. The cut-off falls in the middle of the month after the
 * last one that is due, or earlier if a date would otherwise count on rent that is not due yet.
 */
export function cutOffDaysOf(deal: Deal, dateCount: number): number {
  const lagDays = lagDaysOf(deal.leases);
  if (lagDays === 0) return 0;
  const startAt = noonOf(deal.startOn);
  let [days, month] = [lagDays - HALF_MONTH_DAYS, 1];
  for (let index = 0; index < dateCount; index++) {
    const daysSinceEnd = () => (paymentAtOf(deal, index) - later(startAt, month)) / DAY_SEC;
    while (daysSinceEnd() >= lagDays) month++;
    days = Math.max(days, daysSinceEnd() + 1);
  }
  return days;
}

/** The first month of the deal in which a lease has rent. */
export function firstRentMonthOf({ startMonth, steps = [] }: DealLease): number {
  return startMonth + (steps[0]?.fromMonth === 0 ? (steps.find(({ rentBps }) => rentBps > 0)?.fromMonth ?? 0) : 0);
}

/** The dates until the end of the longest class, after `termMonths`, and of the leases. */
export function timetableOf(
  file: Written,
  leases: readonly DealLease[],
  termMonths: number,
  reading: Reading,
): Timetable {
  const { isOlder } = reading;
  const {
    startOn,
    calendar = isOlder ? "weekends" : MARKETS[file.currency?.code ?? "USD"].calendar,
    businessDayConvention: convention = file.calendar === undefined ? "unadjusted" : "following",
  } = file;
  reading.demandOne("/paymentDates", "/paymentFrequency");
  reading.demandOne("/paymentDates", "/firstPayment", "/firstPeriod");
  const startAt = noonOf(startOn);
  let periodMonths = PERIOD_MONTHS[file.paymentFrequency ?? "monthly"];
  const moved = (timeAt: number) => businessDayAt(timeAt, calendar, convention);
  const lagDays = lagDaysOf(leases);
  const rentAt = (month: number) => later(startAt, month + 1) + lagDays * DAY_SEC;
  const firstRentAt = rentAt(leases.length === 0 ? 0 : Math.min(...leases.map(firstRentMonthOf)));
  const lifeMonths = Math.max(termMonths, ...(isOlder ? [] : leases.map((one) => one.startMonth + one.months)));
  const lastRentAt = rentAt(lifeMonths - 1);
  // In a deal that starts on the 28th, a 28 February is the 28th and not a month's end.
  const meansMonthEnd = (timeAt: number) =>
    isMonthEnd(timeAt) && (isOlder || isMonthEnd(startAt) || dayOfMonth(timeAt) !== dayOfMonth(startAt));

  let plannedAt: number[];
  if (file.paymentDates !== undefined) {
    plannedAt = file.paymentDates.map(noonOf);
    if (!isOlder) {
      const lastAt = plannedAt.at(-1)!;
      const missingCount = Math.max(...file.classes.map(({ months = 0 }) => months - plannedAt.length), 0);
      const endAt = Math.max(lastRentAt, later(lastAt, missingCount));
      const restAt = countedOn(lastAt, 1, endAt, plannedAt.every(isMonthEnd) && plannedAt.some(meansMonthEnd));
      periodMonths = usualMonthsOf(plannedAt);
      // The contracts count on from the table's last date, but know no calendar.
      if (restAt.some((timeAt, index) => moved(timeAt) !== later(moved(lastAt), index)))
        plannedAt.push(...restAt.slice(1));
    }
  } else if (file.firstPayment !== undefined) {
    const firstAt = noonOf(file.firstPayment);
    plannedAt = countedOn(firstAt, periodMonths, lastRentAt, meansMonthEnd(firstAt));
  } else {
    const lagMonths = FEWEST_DAYS.findLastIndex((days) => days <= lagDays);
    const dateAt = (months: number, spareDays: number) => {
      const days = lagDays - FEWEST_DAYS[lagMonths]! + spareDays;
      return isOlder || days === 0
        ? later(startAt, months + lagMonths) + days * DAY_SEC
        : later(steadyDayAfter(startAt, days), months + lagMonths);
    };
    const ends = countedBack(termMonths, periodMonths, file.firstPeriod);
    while (ends.at(-1)! < lifeMonths) ends.push(ends.at(-1)! + periodMonths);
    // A date that its convention moved back before the rent would lose a whole month of it.
    const spareDays = countWhile((days) => ends.some((months) => moved(dateAt(months, days)) < dateAt(months, 0)));
    if (spareDays > 0)
      reading.notes.push(
        `The payment day is put off to day ${dayOfMonth(dateAt(0, spareDays))} of the month, so that "${convention}" moves no date before its rent. To choose the day, set firstPayment.`,
      );
    plannedAt = ends.filter((months) => dateAt(months, 0) >= firstRentAt).map((months) => dateAt(months, spareDays));
    if (plannedAt.length === 0) plannedAt = [businessDayAt(firstRentAt, calendar, "following")];
  }

  const paymentDates = plannedAt.map((timeAt) => dayOf(moved(timeAt)));
  // With prompt lessees, a table of the file's own may begin with a date that the reserve pays.
  reading.demand(
    moved(plannedAt[0]!) >= firstRentAt || (file.paymentDates !== undefined && lagDays === 0),
    file.paymentDates === undefined ? "/firstPayment" : "/paymentDates/0",
    `must not be paid before ${dayOf(firstRentAt)}, when the first rent has come`,
    DATE_FIELDS,
  );
  checkGaps(file, paymentDates, reading);
  // Without a table the contracts count from the first date, so they would keep the end of a short month.
  const isPlain =
    file.paymentDates === undefined &&
    dayOfMonth(startAt) <= SHORT_MONTH_DAYS &&
    paymentDates.every((day, index) => noonOf(day) === later(startAt, index + 1));
  const dates = isPlain ? { startOn } : { startOn, paymentDates };
  const planned = { startOn, paymentDates: plannedAt.map(dayOf) };
  const paidBy = (index: number, months: number) => {
    const dateAt = index < 0 ? 0 : paymentAtOf(dates, index);
    return countWhile((month) => month < months && rentAt(month) <= dateAt);
  };
  return {
    dates,
    calendar,
    convention,
    periodMonths,
    rentAt,
    countOf: (months) => 1 + countWhile((index) => paymentAtOf(planned, index) < rentAt(months - 1)),
    monthsOf: (index, months) => paidBy(index, months) - paidBy(index - 1, months),
  };
}

function dayOfMonth(timeAt: number): number {
  return new Date(timeAt * 1000).getUTCDate();
}

function isMonthEnd(timeAt: number): boolean {
  return dayOfMonth(timeAt + DAY_SEC) === 1;
}

/** A day that every month has, and that is some days after this day of the month even in February. */
function steadyDayAfter(timeAt: number, days: number): number {
  const firstAt = timeAt - (dayOfMonth(timeAt) - 1) * DAY_SEC;
  const offsetDays = Math.min(dayOfMonth(timeAt), SHORT_MONTH_DAYS) - 1 + days;
  return later(firstAt, Math.floor(offsetDays / SHORT_MONTH_DAYS)) + (offsetDays % SHORT_MONTH_DAYS) * DAY_SEC;
}

/** The median of the months between the dates of a table. */
function usualMonthsOf(datesAt: readonly number[]): number {
  const gaps = datesAt.slice(1).map((dateAt, index) => monthsBetween(datesAt[index]!, dateAt));
  return Math.max(1, gaps.sort((one, other) => one - other)[Math.floor(gaps.length / 2)] ?? 1);
}

/** Dates from the first until one is at or after the end. */
function countedOn(firstAt: number, periodMonths: number, endAt: number, areMonthEnds: boolean): number[] {
  const shiftSec = areMonthEnds ? DAY_SEC : 0;
  const dateAt = (index: number) => later(firstAt + shiftSec, index * periodMonths) - shiftSec;
  return Array.from({ length: 1 + countWhile((index) => dateAt(index) < endAt) }, (_, index) => dateAt(index));
}

/** The months from the start to each date. Odd months are a period of their own, or join the first. */
function countedBack(termMonths: number, periodMonths: number, firstPeriod = "short"): number[] {
  const length = Math.max(1, (firstPeriod === "long" ? Math.floor : Math.ceil)(termMonths / periodMonths));
  return Array.from({ length }, (_, index) => termMonths - (length - 1 - index) * periodMonths);
}

function checkGaps(file: Written, days: readonly string[], reading: Reading): void {
  for (const [index, day] of days.entries()) {
    const before = days[index - 1] ?? file.startOn;
    const isSound = day > before && noonOf(day) - noonOf(before) <= MAX_GAP_DAYS * DAY_SEC;
    const rule = `must be 1 to ${MAX_GAP_DAYS} days after ${before}`;
    if (file.paymentDates !== undefined)
      reading.demand(isSound, `/paymentDates/${index}`, rule, ["startOn", "paymentDates"]);
    else reading.demand(isSound, "/firstPayment", `the first date with rent, ${day}, ${rule}`, DATE_FIELDS);
  }
}
