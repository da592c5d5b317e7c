import { utcText } from "../protocol/calendar.ts";
import { nextHourAt } from "../protocol/compute/sale.ts";
import { plainValue } from "../protocol/files/pasted.ts";
import { DAY_SEC, HOUR_SEC } from "../protocol/units.ts";
import { badValue, demandTyped } from "../wording/typed.ts";
import { typedAccount } from "../wording/typedAddress.ts";
import { typedCount } from "../wording/typedAmount.ts";
import { typedTime } from "../wording/typedTime.ts";
import { chainTimeAt, type Field } from "./action.ts";
import type { Text } from "./figures.ts";

// Fields for counts in a range, full hours, lengths of time and receivers.

const LENGTH = /^(\d{1,4})\s*(h|hours?|d|days?)$/i;
const NEAR_DAY = /^(today|tomorrow)(?:\s+(\d.*))?$/i;

export function countField(label: Text, about: string, least: number, most: number, kind = "count"): Field<bigint> {
  const read = (text: string) => {
    const count = typedCount(text, least, most);
    if (count !== undefined) return BigInt(count);
    const en = `${label.en} must be a whole number from ${least} to ${most}.`;
    throw badValue(text, en, `${label.ja}は${least}から${most}までの整数です。`);
  };
  return { kind, label, about, read };
}

/** An address that is to get something. It is never the zero address. */
export function receiverField(about: string): Field<string> {
  const read = (text: string) => demandTyped(typedAccount, text, "Config_NoAddress");
  return { kind: "address", label: { en: "Receiver's address", ja: "受取人のアドレス" }, about, read };
}

export function hourField(label: Text, about: string, kind = "time"): Field<bigint> {
  return { kind, label, about, read: async (text, context) => hourIn(text, await chainTimeAt(context)) };
}

/** A length of time in seconds: `36h`, `2 days`. */
export function lengthIn(text: string): bigint {
  const [, count, unit] = LENGTH.exec(plainValue(text)) ?? [];
  if (count !== undefined) return BigInt(count) * (/^h/i.test(unit!) ? HOUR_SEC : DAY_SEC);
  throw badValue(text, 'Write it in hours or days, such as 36h or "2 days".', "36hや2dの形で入力してください。");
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
  const { value: at, fault, meanings } = typedTime(moment);
  if (meanings !== undefined) throw badValue(typed, fault.en, fault.ja);
  const ja = "2027-01-04 14:00の形で、UTCの正時を入力してください。";
  if (at === undefined)
    throw badValue(typed, 'Write it like 2027-01-04, "4 Jan 2027 14:00", "tomorrow 09:00", now or +3h.', ja);
  if (BigInt(at) % HOUR_SEC !== 0n) throw badValue(typed, "It must be the start of a UTC hour.", ja);
  return BigInt(at);
}

/** Some hours as a text, which is the same in both languages. */
export function period({ fromAt, untilAt }: { fromAt: bigint | string; untilAt: bigint | string }): Text {
  const text = `${utcText(fromAt).replace(" UTC", "")} – ${utcText(untilAt)}`;
  return { en: text, ja: text };
}
