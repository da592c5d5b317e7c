import { plainValue } from "../protocol/files/pasted.ts";
import { decimalReadings } from "../protocol/files/readings.ts";
import { counted } from "../protocol/plural.ts";
import { exactly, isDoubtful, meaningsOf, notationOf, type Notation } from "./amountNotation.ts";
import type { Fault, Typed } from "./typed.ts";

// Reads the amounts that people type. Many keyboards offer only a comma as the decimal mark, and the portal itself
// writes 1,234.50, so a text such as 1,234 can mean two amounts.

/** What a typed text means: an amount in base units, one of two amounts, or none, perhaps because of its currency. */
export type TypedAmount =
  | { readonly kind: "amount"; readonly units: bigint }
  | { readonly kind: "two"; readonly meanings: readonly [string, string] }
  | { readonly kind: "none"; readonly currency?: string };

/**
 * Reads an amount with at most `decimalCount` decimals. `locale` is the browser's language; the command line has none.
 * The text may end in the token's `symbol`, or name the currency whose code is in that symbol, as USD is in USDC.
 */
export function amountIn(text: string, decimalCount: number, locale: string | undefined, symbol = ""): TypedAmount {
  const plain = plainValue(text);
  const hasSymbol = plain.toLowerCase().endsWith(` ${symbol.toLowerCase()}`);
  const whole = notationOf(plain);
  const isCurrency = whole.currency !== undefined && whole.power === 0;
  const notation = hasSymbol && !isCurrency ? notationOf(plain.slice(0, -symbol.length)) : whole;
  const { currency } = notation;
  if (currency !== undefined && !symbol.toUpperCase().includes(currency)) return { kind: "none", currency };
  return settled(notation, decimalCount, locale);
}

/** Reads a bare number of zero or more by the rules for amounts. It has no words, so 36m is not 36 million months. */
export function numberIn(text: string, decimalCount: number, locale?: string): TypedAmount {
  return settled({ ...decimalReadings(plainValue(text)), power: 0 }, decimalCount, locale);
}

/**
 * Chooses between the readings of 1.234 and 1,234. A language with a decimal point takes both in its own way. Without
 * a language only the first is clear, because programs write it. 240.000 is ambiguous for everybody.
 */
function settled(notation: Notation, decimalCount: number, locale: string | undefined): TypedAmount {
  const { first, second, power, hasThousandsComma = false } = notation;
  // A spreadsheet shows an exponent when it hides digits.
  const [withPoint, withComma] = [first, second].map((reading = "") =>
    /[e-]/i.test(reading) ? undefined : exactly(reading, decimalCount + power),
  );
  const isOfPoint =
    first !== undefined && (hasThousandsComma || (locale === undefined ? first.includes(".") : !isCommaOf(locale)));
  const isInDoubt = !isOfPoint || isDoubtful(first, notation);
  if (isInDoubt && withPoint !== undefined && withComma !== undefined && withPoint !== withComma)
    return { kind: "two", meanings: meaningsOf(notation) };
  const units = isOfPoint ? withPoint : (withPoint ?? withComma);
  return units === undefined ? { kind: "none" } : { kind: "amount", units };
}

/** Whether numbers have a decimal comma in a language. */
function isCommaOf(locale: string): boolean {
  return new Intl.NumberFormat(locale).format(1.5).includes(",");
}

/** Why a text is no amount of a token. */
export function amountFault(typed: Exclude<TypedAmount, { kind: "amount" }>, decimalCount: number, symbol = ""): Fault {
  if (typed.kind === "two")
    return {
      en: `It ${twoMeanings(typed.meanings)}.`,
      ja: `${typed.meanings.join("とも")}とも読めます。桁区切りを省くか、小数の後に0を加えてください。`,
    };
  if (typed.currency !== undefined)
    return {
      en: `It names ${typed.currency}, and nothing is converted. Write the number${symbol && ` of ${symbol}`} without a currency.`,
      ja: `${typed.currency}からの換算は行いません。通貨を付けずに${symbol && ` ${symbol}の`}数値を入力してください。`,
    };
  return {
    en: `It is not an amount${symbol && ` of ${symbol}`} with at most ${counted(decimalCount, "decimal")}, such as 2.50 or 240000.`,
    ja: `2.50や240000のように、小数${decimalCount}桁以内の数値を入力してください。`,
  };
}

export function twoMeanings([one, other]: readonly [string, string]): string {
  return `can mean ${one} or ${other}; leave out the marks between thousands, or add a zero after the decimals`;
}

const MEASURE_DECIMALS = 9;

/** Reads a number in a range, which may be negative. */
export function typedNumber(text: string, least: number, most: number): Typed<number> {
  const plain = plainValue(text);
  const typed = numberIn(plain.replace(/^-(?=[\d.,])/, ""), MEASURE_DECIMALS);
  if (typed.kind === "two") return { fault: amountFault(typed, MEASURE_DECIMALS) };
  const size = typed.kind === "amount" ? Number(`${typed.units}e-${MEASURE_DECIMALS}`) : Number.NaN;
  const value = plain.startsWith("-") ? -size : size;
  if (value >= least && value <= most) return { value };
  const en = `It must be a number from ${least} to ${most}, written as 1234.5.`;
  return { fault: { en, ja: `${least}から${most}までの数値です。` } };
}

/** An id or a count. Marks between thousands are refused, because 1,234 can also be a list of two ids. */
export function wholeIn(text: string): bigint | undefined {
  const digits = plainValue(text);
  return /^\d{1,19}$/.test(digits) ? BigInt(digits) : undefined;
}

/** A count in a range. */
export function typedCount(text: string, least: number, most: number): number | undefined {
  const count = wholeIn(text);
  return count !== undefined && count >= least && count <= most ? Number(count) : undefined;
}
