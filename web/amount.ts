import { formatAssets } from "../server/protocol/units.ts";
import { amountIn, type TypedAmount } from "../server/wording/typedAmount.ts";
import { bpsIn } from "../server/wording/typedRate.ts";

// Amounts in fields, with the decimal mark of the visitor's browser.

/** The browser's language. Some browsers pass on a setting of the system, such as `C`, which is no language tag. */
export function browserLocale(given = navigator.language): string {
  try {
    return new Intl.Locale(given).toString();
  } catch {
    return "en-US";
  }
}

/** Reads an amount that the visitor typed, with at most so many decimals. */
export function typedAmount(text: string, decimalCount: number, locale = browserLocale()): TypedAmount {
  return amountIn(text, decimalCount, locale);
}

/** Reads the text of a field that shows this unit. */
export function typedInUnit(text: string, decimalCount: number, unit: string): TypedAmount {
  return unit === "%" && decimalCount === 2 ? bpsIn(text) : amountIn(text, decimalCount, browserLocale(), unit);
}

/** An amount as the text of a field, which `typedAmount` reads as the same amount. */
export function textOfAmount(units: bigint, decimalCount: number, locale = browserLocale()): string {
  const text = formatAssets(units, decimalCount);
  // 1.234 could be a thousand; 1.2340 could not.
  return typedAmount(text, decimalCount, locale).kind === "two" ? `${text}0` : text;
}
