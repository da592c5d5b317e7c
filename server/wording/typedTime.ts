import { plainValue } from "../protocol/files/pasted.ts";
import { momentReadings } from "../protocol/files/readings.ts";
import type { Typed } from "./typed.ts";

// Reads a single time, day or month. Unlike a cell of a table, it has no neighbours that could settle 01/02/2027.

const NO_DAY = {
  en: 'It must name a day of the calendar after 1970, with a year of four digits, such as 2027-02-01 or "1 Feb 2027".',
  ja: "1970年より後の日付を、2027-02-01や2027年2月1日の形で入力してください。",
};

const dayOf = (ms: number) => new Date(ms).toISOString().slice(0, 10);

/** A day with or without a time, in Unix seconds. A time without a zone is in UTC. */
export function typedTime(text: string): Typed<number> {
  const { first, second } = momentReadings(text);
  const [ms = -1, otherMs = ms] = [first, second].flatMap((moment) => moment?.ms ?? []);
  if (ms < 0) {
    const en = "It is not a time in UTC or with its offset, such as 2027-03-01T12:00.";
    return { fault: { en, ja: "2027-03-01T12:00のように、UTCの日付と時刻を入力してください。" } };
  }
  if (ms === otherMs) return { value: Math.floor(ms / 1000) };
  const meanings = [dayOf(ms), dayOf(otherMs)] as const;
  const en = `Either number could be the month, so it can mean ${meanings.join(" or ")}. Write the year first.`;
  return { meanings, fault: { en, ja: `${meanings.join("とも")}とも読めます。年から順に入力してください。` } };
}

/** A day, as 2027-02-01. */
export function typedDay(text: string): Typed<string> {
  const { value = 0, fault, meanings } = typedTime(text);
  if (meanings !== undefined) return { fault, meanings };
  const { first, second } = momentReadings(text);
  return value > 0 && value * 1000 === (first ?? second)?.dayMs ? { value: dayOf(value * 1000) } : { fault: NO_DAY };
}

/** The start of a day in UTC, in Unix seconds. */
export function typedDayStart(text: string): Typed<bigint> {
  const typed = typedDay(text);
  return typed.fault === undefined ? { value: BigInt(Date.parse(typed.value) / 1000) } : typed;
}

/** A month, as 2027-02; undefined if the text is none. */
export function monthIn(text: string): string | undefined {
  const [, year, month] = /^([1-9]\d{3})[-/.年](0?[1-9]|1[0-2])月?$/.exec(plainValue(text)) ?? [];
  return month && `${year!}-${month.padStart(2, "0")}`;
}
