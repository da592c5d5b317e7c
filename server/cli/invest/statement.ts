import { amount, figureText, percent, time } from "../../actions/figures.ts";
import type { Unit } from "../../wording/refusals/telling.ts";
import { indented, tableLines } from "../printer.ts";

// The parts of an investor's statements. Amounts are cut to two decimals; the JSON has all of them.

type Whole = bigint | string | number | null;

const shown = (value: Whole, figureOf: (whole: bigint) => Parameters<typeof figureText>[0]) =>
  figureText(value === null ? null : figureOf(BigInt(value)));

export const money = (units: Whole, unit: Unit) => shown(units, (whole) => amount(whole, unit, 2));
/** An amount without its symbol. */
export const number = (units: Whole, decimalCount: number) => money(units, { symbol: "", decimalCount });
export const rate = (bps: Whole) => shown(bps, (whole) => percent(whole));
export const sharePrice = (wad: Whole) => shown(wad, (whole) => amount(whole, { symbol: "", decimalCount: 18 }, 4));
export const moment = (at: Whole) => shown(at, (whole) => (whole === 0n ? "never" : time(whole)));

/** A table under a heading, after an empty line. It is left out if it has no rows. */
export function section(heading: string, header: readonly string[], rows: readonly (readonly string[])[]): string[] {
  return rows.length === 0 ? [] : ["", heading, ...indented(tableLines(header, rows))];
}
