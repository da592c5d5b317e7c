import { decimalReadings, momentReadings } from "../../protocol/files/readings.ts";
import { parseScaled } from "../../protocol/units.ts";
import { decimalOf } from "../dealFigures.ts";
import type { Kind } from "./form.ts";
import type { Reading } from "./reading.ts";

// Amounts, rates, days and words of a deal file, as people write them.

type Parse<T> = (json: unknown, path: string, reading: Reading) => T | undefined;

const TEXT = { type: "string" };

function kindOf<T>(allowed: string, schema: object, standIn: T, parse: Parse<T>, advice = ""): Kind<T> {
  const read = (json: unknown, path: string, reading: Reading) => {
    const value = parse(json, path, reading);
    if (value === undefined) reading.refuse(path, `must be ${allowed}${advice}`);
    return value ?? standIn;
  };
  return { allowed, schema, read };
}

/** A short text in small letters, with wide characters made plain. Anything else gives an empty text. */
function plain(json: unknown): string {
  return typeof json === "string" && json.length <= 60 ? json.normalize("NFKC").trim().toLowerCase() : "";
}

/** A decimal number times 10^decimals, if that is whole. */
function exactly(decimal: string, decimals: number): bigint | undefined {
  const fine = parseScaled(decimal, decimals + 40);
  return fine !== null && fine % 10n ** 40n === 0n ? fine / 10n ** 40n : undefined;
}

/** A written number times 10^decimals. The file's other numbers decide what 1,500 and 1.500 are. */
function scaled(text: string, decimals: number, path: string, reading: Reading): bigint | undefined {
  const { first, second } = decimalReadings(text);
  const { decimalMarks } = reading;
  if (first === second) return exactly(first ?? "", decimals);
  if (first === undefined || second === undefined) {
    decimalMarks.add(first === undefined ? "second" : "first");
    return exactly(first ?? second!, decimals);
  }
  if (decimalMarks.size === 2)
    reading.refuse(
      path,
      `could be ${first} or ${second}, because the file has decimal points and decimal commas; use one kind`,
    );
  if (decimalMarks.size === 0) reading.notes.push(`${reading.writtenPath(path)}: ${text} is read as ${first}.`);
  return exactly(decimalMarks.has("second") ? second : first, decimals);
}

function within(value: unknown, least: number, most: number): number | undefined {
  return typeof value === "number" && Number.isInteger(value) && value >= least && value <= most ? value : undefined;
}

export function whole(minimum: number, maximum: number): Kind<number> {
  const schema = { type: ["integer", "string"], minimum, maximum };
  return kindOf(`a whole number from ${minimum} to ${maximum}`, schema, minimum, (json, path, reading) =>
    within(typeof json === "string" ? Number(scaled(plain(json), 0, path, reading)) : json, minimum, maximum),
  );
}

const RATE_DECIMALS: Readonly<Record<string, number>> = { "%": 2, x: 4, "×": 4, bp: 0, bps: 0 };

/** A rate in basis points. A bare number needs a field whose name has the unit: 5 could be 5 % or 0.05 %. */
export function rate(minimum = 0, maximum = 10_000): Kind<number> {
  const parse: Parse<number> = (json, path, reading) => {
    if (json === 0 || (typeof json === "number" && /Bps|E4/.test(reading.writtenPath(path))))
      return within(json, minimum, maximum);
    const [, number, unit = ""] = /^(.+?)\s*(%|x|×|bps?)$/.exec(plain(json)) ?? [];
    if (number === undefined) return undefined;
    return within(Number(scaled(number, RATE_DECIMALS[unit]!, path, reading)), minimum, maximum);
  };
  const schema = { type: ["integer", "string"], minimum, maximum };
  const advice = ' in steps of 0.01%, written with its unit like "4.5%", "450bp" or "1.2x"';
  return kindOf(`a rate from ${minimum / 100}% to ${maximum / 100}%`, schema, minimum, parse, advice);
}

const SIGNS: Readonly<Record<string, string>> = { $: "USD", "€": "EUR", "¥": "JPY", 円: "JPY" };
const POWERS: Readonly<Record<string, number>> = {
  k: 3,
  m: 6,
  mm: 6,
  million: 6,
  b: 9,
  bn: 9,
  billion: 9,
  万: 4,
  億: 8,
};
const SIGN = /^(?:[$€¥]|usd|eur|jpy)|(?:[$€¥円]|usd|eur|jpy)$/;
const POWER = new RegExp(`(?:${Object.keys(POWERS).join("|")})$`);
const PLAIN_AMOUNT = /^(0|[1-9]\d*)(\.\d{1,6})?$/;

function amountFrom(leastAssets: bigint, allowed: string): Kind<string> {
  const parse: Parse<string> = (json, path, reading) => {
    const [sign] = SIGN.exec(plain(json)) ?? [];
    if (sign !== undefined) reading.currencies.set(path, SIGNS[sign] ?? sign.toUpperCase());
    const text = plain(json).replace(SIGN, "").trim();
    const decimals = 6 + (POWERS[POWER.exec(text)?.[0] ?? ""] ?? 0);
    const assets =
      typeof json === "number" ? exactly(String(json), 6) : scaled(text.replace(POWER, ""), decimals, path, reading);
    if (assets === undefined || assets < leastAssets || assets >= 10n ** 21n) return undefined;
    return PLAIN_AMOUNT.test(text) && exactly(text, 6) === assets ? text : decimalOf(assets);
  };
  const advice = ', with at most 15 digits and 6 decimals, like "1500000", "1,500,000.00" or "1.5m"';
  return kindOf(allowed, { type: ["number", "string"], minimum: 0 }, "1", parse, advice);
}

export const AMOUNT = amountFrom(0n, "an amount of zero or more");
export const POSITIVE_AMOUNT = amountFrom(1n, "an amount above zero");

export function dayUntil(lastYear: number): Kind<string> {
  const parse: Parse<string> = (json, path, reading) => {
    const text = plain(json)
      .replace(/^(\d+)年(\d+)月(\d+)日$/, "$1-$2-$3")
      .replace(/(?<=\d)(?:st|nd|rd|th)\b/, "");
    const { first, second } = momentReadings(text);
    const [day, other = day] = [first, second].flatMap((one) => (one ? new Date(one.ms).toISOString() : []));
    if (day === undefined || !day.endsWith("T00:00:00.000Z")) return undefined;
    if (day !== other)
      reading.refuse(path, `could be ${day.slice(0, 10)} or ${other!.slice(0, 10)}; write one of these`);
    return within(Number(day.slice(0, 4)), 2000, lastYear) === undefined ? undefined : day.slice(0, 10);
  };
  return kindOf(
    `a valid date from 2000 to ${lastYear}`,
    TEXT,
    "2030-01-01",
    parse,
    ', like "2027-02-01" or "1 Feb 2027"',
  );
}

export const YES_OR_NO = kindOf("true or false", { type: "boolean" }, false, (json) =>
  typeof json === "boolean" ? json : undefined,
);

/** One of some words, each with its other spellings. Case, spaces and hyphens do not matter. */
export function oneOf<Word extends string>(spellings: Readonly<Record<Word, readonly string[]>>): Kind<Word> {
  const words = Object.keys(spellings) as Word[];
  const bare = (json: unknown) => plain(json).replace(/[\s_-]/g, "");
  const schema = { enum: words.flatMap((word) => [word, ...spellings[word]]) };
  return kindOf(`one of ${words.join(", ")}`, schema, words[0]!, (json) =>
    words.find((word) => [word, ...spellings[word]].map(bare).includes(bare(json))),
  );
}

/** A text that passes a test, after `tidy`. Half of a surrogate pair is refused, because UTF-8 cannot hold it. */
export function textOf(
  allowed: string,
  form: { test(text: string): boolean },
  tidy = (text: string) => text,
): Kind<string> {
  return kindOf(allowed, TEXT, "", (json) =>
    typeof json === "string" && !/\p{Cs}/u.test(json) && form.test(tidy(json)) ? tidy(json) : undefined,
  );
}
