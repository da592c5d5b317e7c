import { ZeroAddress, getAddress, isAddress } from "ethers";

import { utcText } from "../protocol/calendar.ts";
import { nextHourAt } from "../protocol/compute/sale.ts";
import { momentReadings } from "../protocol/files/readings.ts";
import { Refusal } from "../protocol/refusal.ts";
import { DAY_SEC, HOUR_SEC } from "../protocol/units.ts";
import { chainTimeAt, type Field } from "./action.ts";
import type { Text } from "./figures.ts";

// Fields for counts in a range, full hours, lengths of time and receivers.

const LENGTH = /^(\d{1,4})\s*(h|hours?|d|days?)$/i;
const NEAR_DAY = /^(today|tomorrow)(?:\s+(\d.*))?$/i;

/** The refusal of a typed text. */
export function badValue(text: string, en: string, ja: string, code = "Config_BadValue"): Refusal {
  const shown = text.slice(0, 60);
  return new Refusal(code, { en: `"${shown}": ${en}`, ja: `「${shown}」: ${ja}` });
}

export function countField(label: Text, about: string, least: number, most: number, kind = "count"): Field<bigint> {
  const read = (text: string) => {
    if (/^\d{1,15}$/.test(text) && Number(text) >= least && Number(text) <= most) return BigInt(text);
    const en = `${label.en} must be a whole number from ${least} to ${most}.`;
    throw badValue(text, en, `${label.ja}は ${least} から ${most} までの整数です。`);
  };
  return { kind, label, about, read };
}

/** An address that is to get something. It is never the zero address. */
export function receiverField(about: string): Field<string> {
  const read = (text: string) => {
    if (isAddress(text) && getAddress(text) !== ZeroAddress) return getAddress(text);
    const en = "It is not an address, or one of its letters has the wrong case.";
    throw badValue(text, en, "アドレスではないか、大文字・小文字が違います。", "Config_NoAddress");
  };
  return { kind: "address", label: { en: "Receiver's address", ja: "受取人のアドレス" }, about, read };
}

export function hourField(label: Text, about: string, kind = "time"): Field<bigint> {
  return { kind, label, about, read: async (text, context) => hourIn(text, await chainTimeAt(context)) };
}

/** A length of time in seconds: `36h`, `2 days`. */
export function lengthIn(text: string): bigint {
  const [, count, unit] = LENGTH.exec(text.trim()) ?? [];
  if (count !== undefined) return BigInt(count) * (/^h/i.test(unit!) ? HOUR_SEC : DAY_SEC);
  throw badValue(text, 'Write it in hours or days, such as 36h or "2 days".', "36h や 2d の形で入力してください。");
}

/** A full hour. It is in UTC unless it has a zone. `now` is the next full hour, and `+3h` three hours after that. */
export function hourIn(given: string, nowAt: bigint): bigint {
  const text = given.trim();
  const [, ahead] = /^(?:\+|in\s+)(.*)$/i.exec(text) ?? [];
  if (ahead !== undefined) return nextHourAt(nowAt) + lengthIn(ahead);
  if (/^(now|next)$/i.test(text)) return nextHourAt(nowAt);
  const [, day, clock = "00:00"] = NEAR_DAY.exec(text) ?? [];
  if (day === undefined) return wholeHourOf(text, text);
  // The clock is read on the third day of 1970, where no zone makes it negative.
  const sinceMidnightSec = wholeHourOf(`1970-01-03 ${clock}`, text) - 2n * DAY_SEC;
  return (nowAt / DAY_SEC + (/^today$/i.test(day) ? 0n : 1n)) * DAY_SEC + sinceMidnightSec;
}

function wholeHourOf(moment: string, typed: string): bigint {
  const { first, second } = momentReadings(moment);
  const ms = (first ?? second)?.ms;
  const ja = "2027-01-04 14:00 の形で、UTC の正時を入力してください。";
  if (ms === undefined || ms < 0)
    throw badValue(typed, 'Write it like 2027-01-04, "4 Jan 2027 14:00", "tomorrow 09:00", now or +3h.', ja);
  if (second !== undefined && second.ms !== ms)
    throw badValue(typed, "Either number could be the month. Write the year first, like 2027-01-04.", ja);
  if (ms % 3_600_000 !== 0) throw badValue(typed, "It must be the start of a UTC hour.", ja);
  return BigInt(ms / 1000);
}

/** Some hours as a text, which is the same in both languages. */
export function period({ fromAt, untilAt }: { fromAt: bigint | string; untilAt: bigint | string }): Text {
  const text = `${utcText(fromAt).replace(" UTC", "")} – ${utcText(untilAt)}`;
  return { en: text, ja: text };
}
