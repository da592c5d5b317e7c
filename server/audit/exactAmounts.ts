import { decimalText } from "../wording/shownAmounts.ts";
import { formatSigned } from "../protocol/units.ts";

// Amounts for people who add them up. No digit is cut off, because cut amounts do not give their cut sum.

const LEAST_DIGITS = 2;

/** The fewest decimal places that show all these amounts exactly; at least two, if the token has them. */
export function exactDigitCount(amounts: Iterable<bigint>, decimalCount: number): number {
  let digitCount = Math.min(LEAST_DIGITS, decimalCount);
  for (const assets of amounts) while (assets % 10n ** BigInt(decimalCount - digitCount) !== 0n) digitCount++;
  return digitCount;
}

/** An amount in whole units with commas between its thousands, and with at least `digitCount` decimal places. */
export function exactText(
  assets: bigint,
  decimalCount: number,
  digitCount = Math.min(LEAST_DIGITS, decimalCount),
): string {
  const [, fraction = ""] = formatSigned(String(assets), decimalCount).split(".");
  return decimalText(assets, decimalCount, Math.max(digitCount, fraction.length));
}
