import { decimalReadings } from "../protocol/files/readings.ts";
import { parseAssets } from "../protocol/units.ts";

// Reads the amounts that people type. Many keyboards offer only a comma as the decimal mark, and the portal itself
// writes 1,234.50, so a text such as 1,234 can mean two amounts.

/** What a typed text means: an amount in base units, one of two amounts, or none. */
export type TypedAmount =
  | { readonly kind: "amount"; readonly units: bigint }
  | { readonly kind: "two"; readonly meanings: readonly [string, string] }
  | { readonly kind: "none" };

/**
 * Reads an amount with at most `decimalCount` decimals. A text with two meanings is read with a decimal point if the
 * language (`locale`) uses one; otherwise it is ambiguous. 240.000 is ambiguous for everybody, because hardly anyone
 * who means 240 writes it like that.
 */
export function amountIn(text: string, decimalCount: number, locale: string | undefined): TypedAmount {
  const { first, second } = decimalReadings(text);
  const [withPoint, withComma] = [unitsOf(first, decimalCount), unitsOf(second, decimalCount)];
  const isOfPoint = first !== undefined && locale !== undefined && !isCommaOf(locale);
  const isInDoubt = !isOfPoint || first.endsWith(".000");
  if (isInDoubt && withPoint !== undefined && withComma !== undefined && withPoint !== withComma)
    return { kind: "two", meanings: [first!.replace(/\.000$/, ""), second!.replace(/\.000$/, "")] };
  const units = isOfPoint ? withPoint : (withPoint ?? withComma);
  return units === undefined ? { kind: "none" } : { kind: "amount", units };
}

function unitsOf(reading: string | undefined, decimalCount: number): bigint | undefined {
  if (reading === undefined) return undefined;
  const shortest = reading
    .replace(/^0+(?=\d)/, "")
    .replace(/(\.\d*?)0+$/, "$1")
    .replace(/\.$/, "");
  try {
    return parseAssets(shortest, decimalCount);
  } catch {
    return undefined;
  }
}

/** Whether numbers have a decimal comma in a language. */
function isCommaOf(locale: string): boolean {
  return new Intl.NumberFormat(locale).format(1.5).includes(",");
}
