import { sum } from "../protocol/bigints.ts";
import { formatAssets } from "../protocol/units.ts";

// Amounts as people read them, in the portal, in commands, in notices and on paper. They are cut to cents, so that nobody
// sees more than they have. Debts are rounded up. Files for programs and terms that are being signed keep every digit.

const CENT_DIGITS = 2;
/** A rate for an hour or a kWh is below this many tokens, and has at most this many decimals. */
const RATE = { limit: 100n, digitCount: 4 };

const sizeOf = (units: bigint) => (units < 0n ? -units : units);

/** A hundredth of a token in base units, or another coin by its decimals; the base unit if that is larger. */
export function centOf(decimalCount: number, digitCount = CENT_DIGITS): bigint {
  return 10n ** BigInt(Math.max(0, decimalCount - digitCount));
}

/** Two decimals, but all those of a rate such as 0.085, and of an amount that would look like nothing. */
export function shownDigitCount(units: bigint, decimalCount: number): number {
  const [whole = "0", fraction = ""] = formatAssets(sizeOf(units), decimalCount).split(".");
  const isRate = BigInt(whole) < RATE.limit && fraction.length <= RATE.digitCount;
  return isRate || sizeOf(units) < centOf(decimalCount) ? Math.max(CENT_DIGITS, fraction.length) : CENT_DIGITS;
}

/** An amount without the digits that are not shown. */
export function shownUnits(units: bigint, decimalCount: number): bigint {
  return shownDigitCount(units, decimalCount) > CENT_DIGITS ? units : units - (units % centOf(decimalCount));
}

/**
 * A debt rounded up, so that paying what is shown leaves nothing unpaid. A small one keeps four decimals, because a
 * hundredth of some tokens is worth much. A currency without cents is rounded up to whole coins, as its invoices are.
 */
export function shownDebt(units: bigint | string, decimalCount: number, currency?: string): bigint {
  if (coinDigitCount(currency ?? null) === 0) return upToCents(units, decimalCount, 0);
  const isSmall = BigInt(units) < RATE.limit * 10n ** BigInt(decimalCount);
  return isSmall ? shownPrice(BigInt(units), decimalCount) : upToCents(units, decimalCount);
}

/** An amount rounded up to cents, or to another coin. */
export function upToCents(units: bigint | string, decimalCount: number, digitCount = CENT_DIGITS): bigint {
  const cent = centOf(decimalCount, digitCount);
  return ((BigInt(units) + cent - 1n) / cent) * cent;
}

/** The decimals of a currency's smallest coin: none for the yen, and two for a code that ISO 4217 lacks. */
export function coinDigitCount(currency: string | null): number {
  if (currency === null || !/^[A-Z]{3}$/.test(currency)) return CENT_DIGITS;
  return new Intl.NumberFormat("en", { style: "currency", currency }).resolvedOptions().minimumFractionDigits!;
}

/** An amount in the terms of a lease. It is rounded up to cents, unless it is small enough to be a rate. */
export function termText(units: bigint, decimalCount: number): string {
  const shown = units < RATE.limit * 10n ** BigInt(decimalCount) ? units : upToCents(units, decimalCount);
  return decimalText(shown, decimalCount, exactDigitCount(shown, decimalCount));
}

/** A price rounded up to four decimals, so that a buyer who types it back as a limit is not refused. */
export function shownPrice(units: bigint, decimalCount: number): bigint {
  const step = 10n ** BigInt(Math.max(0, decimalCount - RATE.digitCount));
  return units + ((step - (units % step)) % step);
}

/** The decimals that show an amount exactly, and at least two. */
export function exactDigitCount(units: bigint, decimalCount: number): number {
  const [, fraction = ""] = formatAssets(sizeOf(units), decimalCount).split(".");
  return Math.max(CENT_DIGITS, fraction.length);
}

/** An amount in whole tokens with commas between its thousands, cut after `digitCount` decimals. */
export function decimalText(
  units: bigint,
  decimalCount: number,
  digitCount = shownDigitCount(units, decimalCount),
): string {
  const [whole = "0", fraction = ""] = formatAssets(sizeOf(units), decimalCount).split(".");
  const digits = fraction.slice(0, digitCount).padEnd(Math.min(digitCount, decimalCount), "0");
  const sign = units < 0n && /[1-9]/.test(whole + digits) ? "-" : "";
  return `${sign}${whole.replace(/\B(?=(\d{3})+$)/g, ",")}${digits === "" ? "" : `.${digits}`}`;
}

/**
 * Rounds parts to cents so that they add up to their total as it is shown. The parts with the largest remainders are
 * rounded up, and the others down. With `openingUnits` they are the changes of a balance, and lead from its shown
 * opening to its shown close.
 */
export function roundedParts(
  amounts: readonly (bigint | string)[],
  decimalCount: number,
  openingUnits = 0n,
  digitCount = CENT_DIGITS,
): bigint[] {
  const [parts, cent] = [amounts.map(BigInt), centOf(decimalCount, digitCount)];
  const rests = parts.map((units) => ((units % cent) + cent) % cent);
  const floors = parts.map((units, place) => units - rests[place]!);
  const lackingCount = (openingUnits + sum(parts)) / cent - openingUnits / cent - sum(floors) / cent;
  const byRest = [...parts.keys()].sort((one, other) => Number(rests[other]! - rests[one]!));
  const raised = new Set(byRest.slice(0, Number(lackingCount)));
  return floors.map((units, place) => (raised.has(place) ? units + cent : units));
}

/** The sum of amounts as they are shown. It is for parts that stand elsewhere on the page too, and so must not move. */
export function shownSum(amounts: readonly (bigint | string)[], decimalCount: number): bigint {
  return sum(amounts.map((units) => BigInt(units) - (BigInt(units) % centOf(decimalCount))));
}

/** Rows in which each named column adds up to its shown total. */
export function roundedColumns<Name extends string, Row extends Record<Name, string>>(
  rows: readonly Row[],
  names: readonly Name[],
  decimalCount: number,
): Row[] {
  const columns = names.map((name) =>
    roundedParts(
      rows.map((row) => row[name]),
      decimalCount,
    ),
  );
  return rows.map((row, place) => ({
    ...row,
    ...Object.fromEntries(names.map((name, column) => [name, String(columns[column]![place])])),
  }));
}
