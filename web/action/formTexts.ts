import type { Field, Fields } from "../../server/actions/action.ts";
import { plainValue } from "../../server/protocol/files/pasted.ts";
import { formatAssets } from "../../server/protocol/units.ts";
import { notationOf } from "../../server/wording/amountNotation.ts";
import { numberIn, amountIn } from "../../server/wording/typedAmount.ts";

/** No token has more. The field itself refuses what is too fine for its own. */
const MOST_DECIMALS = 18;

/** What a visitor typed, as the text that the field reads; or the two meanings of an amount such as 1.000. */
export function fieldText({ kind }: Field, typed: string, locale: string): string | readonly [string, string] {
  if (kind !== "amount" && kind !== "energy") return typed.trim();
  const amount = amountIn(typed, MOST_DECIMALS, locale);
  if (amount.kind === "amount") return formatAssets(amount.units, MOST_DECIMALS);
  // Only the field can check a unit, but only the form knows the language in which the number was typed.
  const [, unit] = /^\d{1,3},\d{3} (\S+)$/.exec(plainValue(typed)) ?? [];
  const withUnit = amountIn(typed, MOST_DECIMALS, locale, unit);
  if (unit !== undefined && withUnit.kind === "amount" && notationOf(typed).power === 0)
    return `${formatAssets(withUnit.units, MOST_DECIMALS)} ${unit}`;
  const number =
    amount.kind === "two" ? amount : numberIn(/\d[\d.,'\s]*/.exec(typed)?.[0] ?? "", MOST_DECIMALS, locale);
  return number.kind === "two" ? number.meanings : typed.trim();
}

/** The texts of a form for `planFromTexts`; undefined while one is missing or has two meanings. */
export function formTexts(
  fields: Fields,
  typed: Readonly<Record<string, string>>,
  locale: string,
): Record<string, string> | undefined {
  const texts: Record<string, string> = {};
  for (const [name, field] of Object.entries(fields)) {
    const text = fieldText(field, typed[name] ?? "", locale);
    if (typeof text !== "string" || (text === "" && isRequired(field))) return undefined;
    if (text !== "") texts[name] = text;
  }
  return texts;
}

/** The texts with which a form starts. A field that stays empty gets its default. */
export function suggestedTexts(fields: Fields): Record<string, string> {
  return Object.fromEntries(Object.entries(fields).map(([name, { suggested = "" }]) => [name, suggested]));
}

export function isRequired({ byDefault, isOptional }: Field): boolean {
  return byDefault === undefined && isOptional !== true;
}
