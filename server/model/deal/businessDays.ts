import { DAY_SEC } from "../../protocol/seconds.ts";

// The days on which payment systems are closed, by the rules in force since 2022. A day is its number since 1970.
// The package date-holidays is not used: the portal loads this file, and that package's data is under CC BY-SA.

export type HolidayCalendar = "US" | "JP" | "TARGET" | "weekends";
export type Convention = "following" | "modified following" | "preceding" | "modified preceding" | "unadjusted";

const [SUNDAY, MONDAY, THURSDAY, SATURDAY] = [0, 1, 4, 6];
const DAY_MS = DAY_SEC * 1000;

const dayOf = (year: number, month: number, day: number) => Date.UTC(year, month - 1, day) / DAY_MS;
const dateOf = (day: number) => new Date(day * DAY_MS);
const weekdayOf = (day: number) => (day + THURSDAY) % 7;
/** The first such weekday on or after a day. A month's third Monday is the first from the 15th. */
const first = (weekday: number, day: number) => day + ((weekday - weekdayOf(day) + 7) % 7);

/** The Federal Reserve Banks. A holiday on a Sunday closes the Monday; one on a Saturday closes nothing more. */
function unitedStates(year: number): number[] {
  const on = (month: number, day: number) => dayOf(year, month, day);
  const fixed = [on(1, 1), on(6, 19), on(7, 4), on(11, 11), on(12, 25)];
  return [
    ...fixed.map((day) => (weekdayOf(day) === SUNDAY ? day + 1 : day)),
    ...[on(1, 15), on(2, 15), on(5, 25), on(9, 1), on(10, 8)].map((day) => first(MONDAY, day)),
    first(THURSDAY, on(11, 22)),
  ];
}

/** Japan's banks: the national holidays, and 31 December to 3 January. */
function japan(year: number): number[] {
  const on = (month: number, day: number) => dayOf(year, month, day);
  // The equinoxes are announced only a year ahead. This is the usual forecast, from their times in 1980.
  const driftDays = 0.242194 * (year - 1980) - Math.floor((year - 1980) / 4);
  const equinoxes = [on(3, Math.floor(20.8431 + driftDays)), on(9, Math.floor(23.2488 + driftDays))];
  const fixed = [
    on(1, 1),
    on(2, 11),
    on(2, 23),
    on(4, 29),
    on(5, 3),
    on(5, 4),
    on(5, 5),
    on(8, 11),
    on(11, 3),
    on(11, 23),
  ];
  const mondays = [on(1, 8), on(7, 15), on(9, 15), on(10, 8)].map((day) => first(MONDAY, day));
  const national = [...fixed, ...mondays, ...equinoxes];
  const nextFree = (day: number): number => (national.includes(day) ? nextFree(day + 1) : day);
  const substitutes = national.filter((day) => weekdayOf(day) === SUNDAY).map(nextFree);
  const between = national.filter((day) => national.includes(day + 2)).map((day) => day + 1);
  return [...national, ...substitutes, ...between, on(1, 2), on(1, 3), on(12, 31)];
}

/** The euro's settlement system. */
function target(year: number): number[] {
  // Easter is the Sunday after the church's full moon, by Gauss's rule for 1900 to 2199.
  const moonDays = (19 * (year % 19) + 24) % 30;
  const easter = first(SUNDAY, dayOf(year, 3, 22) + (moonDays >= 28 ? moonDays - 1 : moonDays));
  return [dayOf(year, 1, 1), easter - 2, easter + 1, dayOf(year, 5, 1), dayOf(year, 12, 25), dayOf(year, 12, 26)];
}

const HOLIDAYS: Record<HolidayCalendar, (year: number) => number[]> = {
  US: unitedStates,
  JP: japan,
  TARGET: target,
  weekends: () => [],
};

function isOpen(day: number, calendar: HolidayCalendar): boolean {
  return (
    ![SATURDAY, SUNDAY].includes(weekdayOf(day)) && !HOLIDAYS[calendar](dateOf(day).getUTCFullYear()).includes(day)
  );
}

/** Moves a time to a business day. A modified convention goes the other way rather than leave the month. */
export function businessDayAt(timeAt: number, calendar: HolidayCalendar, convention: Convention): number {
  if (convention === "unadjusted") return timeAt;
  const day = Math.floor(timeAt / DAY_SEC);
  const nearest = (from: number, step: number): number => (isOpen(from, calendar) ? from : nearest(from + step, step));
  const step = convention.endsWith("following") ? 1 : -1;
  const moved = nearest(day, step);
  const turns = convention.startsWith("modified") && dateOf(moved).getUTCMonth() !== dateOf(day).getUTCMonth();
  return timeAt + ((turns ? nearest(day, -step) : moved) - day) * DAY_SEC;
}
