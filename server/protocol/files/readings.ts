import { findMonth } from "./monthNames.ts";
import { plainValue } from "./pasted.ts";
import { FileFault } from "./text.ts";

// Numbers and times as people and spreadsheets write them. Some texts have two readings: 1,234 and 01/02/2026. Then the
// other cells of the same file decide, or the text is refused.

/**
 * What a text may mean: by the first convention (decimal point, month before day), and by the second (decimal comma, day
 * before month). A convention that cannot have written the text is undefined.
 */
export interface Readings<T> {
  readonly first?: T;
  readonly second?: T;
}

const SPACES = /[\s\u00a0\u2007\u2009\u202f_'’]/g;
const POINT = /^(\d+|[1-9]\d{0,2}(?:,\d{2,3})*,\d{3})?(?:\.(\d*))?(e[+-]?\d{1,3})?$/i;

/**
 * A decimal number as `-1234.5`, by its two readings. Spaces and apostrophes between thousands are left out. A mark that
 * does not stand before groups of three digits is a decimal mark, so `1,5` is never 15.
 */
export function decimalReadings(text: string): Readings<string> {
  const plain = text
    .normalize("NFKC")
    .trim()
    .replace(/^\u2212/, "-");
  const [sign, digits] = /^[+-]/.test(plain) ? [plain[0] === "-" ? "-" : "", plain.slice(1)] : ["", plain];
  if (!/^[.,]?\d/.test(digits) || !hasWholeGroups(digits)) return {};
  const bare = digits.replace(SPACES, "");
  const swapped = bare.replace(/[.,]/g, (mark) => (mark === "." ? "," : "."));
  const [first, second] = [bare, swapped].map((written) => {
    const match = POINT.exec(written);
    if (match === null) return undefined;
    const [, whole = "", fraction = "", exponent = ""] = match;
    return `${sign}${whole.replaceAll(",", "") || "0"}${fraction === "" ? "" : `.${fraction}`}${exponent}`;
  });
  return { ...(first === undefined ? {} : { first }), ...(second === undefined ? {} : { second }) };
}

/** Spaces and apostrophes may only stand between groups of digits: `1 234`, but not `12 34`. */
function hasWholeGroups(digits: string): boolean {
  return digits
    .split(SPACES)
    .slice(1)
    .every((group) => /^\d{3}(?:\D|$)/.test(group));
}

/** A time in Unix milliseconds, and whether its text has seconds. */
export interface Moment {
  readonly ms: number;
  readonly hasSeconds: boolean;
  /** The day that the text names, whatever its time and zone, as that day's start in UTC. */
  readonly dayMs?: number;
  /** Whether the text has a time of day other than the midnight at which its day begins. */
  readonly isWithinDay?: boolean;
}

const DAY_AND_CLOCK = /^(\d{4}\D\d{1,2}\D\d{1,2}|[^:]*?\d{4})(?:(?:,\s*|\s+|t)(\d{1,2}:.*))?$/i;
const CLOCK = /^(\d{1,2}):(\d{2})(?::(\d{2})(?:[.,](\d+))?)?\s*([ap]m)?\s*(z|utc|gmt|[+-]\d{2}(?::?\d{2})?)?$/i;
const YEAR_FIRST = /^(\d{4})(?:([-/.])(\d{1,2})\2(\d{1,2})|(\d{2})(\d{2}))$/;
const YEAR_LAST = /^(\d{1,2})([-/.])(\d{1,2})\2(\d{4})$/;
const DAY_AND_NAME = /^(\d{1,2})[\s.-]*([a-z]{3,})[\s.,-]*(\d{4})$/i;
const NAME_AND_DAY = /^([a-z]{3,})[\s.]*(\d{1,2})[\s,]+(\d{4})$/i;
/** From Sunday on. English names may be cut short. */
const WEEKDAYS = [
  "sun(?:day)?|sonntag|dimanche",
  "mon(?:day)?|montag|lundi",
  "tue(?:s|sday)?|dienstag|mardi",
  "wed(?:nesday)?|mittwoch|mercredi",
  "thu(?:rs|rsday)?|donnerstag|jeudi",
  "fri(?:day)?|freitag|vendredi",
  "sat(?:urday)?|samstag|samedi",
].map((names, day) => new RegExp(`^(?:${names})[., ]+| ?\\(${"日月火水木金土"[day]!}\\)`));
const ISO_TIME = /^\d{4}-\d\d-\d\d[\dTZ:.+ -]{0,30}$/;
/** The first year of the Japanese era Reiwa is 2019. */
const BEFORE_REIWA = 2018;

/**
 * A day with or without a time, by its two readings. A time without a zone is in UTC. Days may be written 2026-08-22,
 * 2026/8/22, 20260822, 22.08.2026, 22/08/2026, 08/22/2026, 22 Aug 2026, Aug 22, 2026, 22-Aug-26 or 2026年8月22日.
 * A weekday beside the day must be the right one.
 */
export function momentReadings(text: string): Readings<Moment> {
  const { plain, weekday } = ISO_TIME.test(text) ? { plain: text.trim(), weekday: -1 } : plainMoment(text);
  const [, day, clock] = DAY_AND_CLOCK.exec(plain) ?? [];
  const time = clock === undefined ? { ms: 0, hasSeconds: true } : clockOf(clock);
  if (day === undefined || time === undefined) return {};
  const [first, second] = dayReadings(day).map((dayMs) =>
    dayMs === undefined || (weekday !== -1 && new Date(dayMs).getUTCDay() !== weekday)
      ? undefined
      : { ...time, ms: dayMs + time.ms, dayMs },
  );
  return { ...(first === undefined ? {} : { first }), ...(second === undefined ? {} : { second }) };
}

/** A time without the habits of its language, and the weekday that it names, or -1. */
function plainMoment(text: string): { plain: string; weekday: number } {
  const lower = plainValue(text).toLowerCase().normalize("NFD").replace(/\p{M}/gu, "");
  const weekday = WEEKDAYS.findIndex((name) => name.test(lower));
  const plain = lower
    .replace(WEEKDAYS[weekday] ?? "", "")
    .replace(/^(?:令和|r) ?(\d\d?)(?= ?[年./])/, (_, year: string) => String(BEFORE_REIWA + Number(year)))
    .replace(/^(\d+) ?年 ?(\d+) ?月 ?(\d+) ?日 ?/, "$1-$2-$3 ")
    .replace(/(?<=\d)(?:st|nd|rd|th|er)\b(?: day)?(?: of)?/, "")
    .replace(/^(\d\d?)\. (\d\d?)\. /, "$1.$2.")
    .replace(/^(\d\d?-[a-z]{3,}\.?-)(?=\d\d(?: |$))/, (start) => `${start}20`);
  return { plain: plain.trim(), weekday };
}

/** The start of a day, with the month before the day and with the day before the month. */
function dayReadings(text: string): [first?: number | undefined, second?: number | undefined] {
  const same = (year: string, month: string | number, day: string): [number?, number?] => {
    const start = dayMsOf(Number(year), Number(month), Number(day));
    return start === undefined ? [] : [start, start];
  };
  const yearFirst = YEAR_FIRST.exec(text);
  if (yearFirst !== null) return same(yearFirst[1]!, yearFirst[3] ?? yearFirst[5]!, yearFirst[4] ?? yearFirst[6]!);
  const [, dayBefore, nameAfter = "", yearAfter = ""] = DAY_AND_NAME.exec(text) ?? [];
  if (dayBefore !== undefined) return same(yearAfter, findMonth(nameAfter), dayBefore);
  const [, name, dayAfter = "", namedYear = ""] = NAME_AND_DAY.exec(text) ?? [];
  if (name !== undefined) return same(namedYear, findMonth(name), dayAfter);
  const [, one = "", mark, two = "", year] = YEAR_LAST.exec(text) ?? [];
  if (year === undefined) return [];
  // With points between them, the day always comes before the month.
  if (mark === ".") return same(year, two, one);
  return [dayMsOf(Number(year), Number(one), Number(two)), dayMsOf(Number(year), Number(two), Number(one))];
}

/** The start of a day in Unix milliseconds; undefined if the calendar does not have it. */
function dayMsOf(year: number, month: number, day: number): number | undefined {
  const date = new Date(Date.UTC(year, month - 1, day));
  return date.getUTCMonth() === month - 1 && date.getUTCDate() === day ? date.getTime() : undefined;
}

function clockOf(text: string): Moment | undefined {
  const match = CLOCK.exec(text);
  if (match === null) return undefined;
  const [, hourText = "", minuteText = "", second, fraction = "", half, zone = "z"] = match;
  const [minute, sec] = [Number(minuteText), Number(second ?? 0)];
  let hour = Number(hourText);
  if (half !== undefined) {
    if (hour < 1 || hour > 12) return undefined;
    hour = (hour % 12) + (half.toLowerCase() === "pm" ? 12 : 0);
  }
  if (hour > 24 || minute > 59 || sec > 59 || (hour === 24 && minute + sec > 0)) return undefined;
  const [, sign, zoneHour = "0", zoneMinute = "0"] = /^([+-])(\d{2}):?(\d{2})?$/.exec(zone) ?? [];
  const offsetMinutes = (sign === "-" ? -1 : 1) * (Number(zoneHour) * 60 + Number(zoneMinute));
  const ms = ((hour * 60 + minute - offsetMinutes) * 60 + sec) * 1000 + Number(fraction.padEnd(3, "0").slice(0, 3));
  return { ms, hasSeconds: second !== undefined, isWithinDay: hour + minute + sec > 0 };
}

/** The number of significant digits that a spreadsheet keeps. */
const KEPT_DIGITS = 15;
const SHORTEST_SERIAL = 6;

/**
 * A serial number as it was before a spreadsheet took it for a number: `1654923000101.0`, `1.654923000101E12` and
 * `="1654923000101"` are 1654923000101. Other texts stay as they are. Refuses a number whose digits were lost.
 */
export function serialOf(text: string): string {
  const cell = text.trim();
  const formula = /^="([^"]*)"$/.exec(cell)?.[1];
  if (formula !== undefined) return formula;
  const grouped = /^[1-9]\d{0,2}([.,\s\u00a0\u202f'])\d{3}(?:\1\d{3}){2,}$/.exec(cell);
  if (grouped !== null) return cell.replaceAll(grouped[1]!, "");
  const [, whole = "", fraction = "", exponentText] = /^(\d+)[.,](\d+)(?:E\+?(\d{1,2}))?$/i.exec(cell) ?? [];
  const exponent = Number(exponentText ?? 0);
  // Only a number that is long enough to be a serial number is one that a spreadsheet changed.
  if (whole.length + exponent < SHORTEST_SERIAL) return cell;
  if (exponentText === undefined && !/^0{1,2}$/.test(fraction)) return cell;
  if (exponentText !== undefined && (whole.length > 1 || /[1-9]/.test(fraction.slice(exponent)))) return cell;
  const digits = exponentText === undefined ? whole : `${whole}${fraction.slice(0, exponent)}`;
  if (digits.length < whole.length + exponent || digits.length > KEPT_DIGITS)
    throw new FileFault(
      `${cell} is what a spreadsheet left of a serial number; make the column's format text and enter the number again`,
    );
  return digits;
}
