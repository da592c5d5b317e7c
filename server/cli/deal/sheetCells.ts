import { openWorkbook, type Cell } from "../../api/tables/workbook.ts";
import type { Formula } from "../../protocol/files/formula.ts";
import { DAY_SEC } from "../../protocol/seconds.ts";

// The sheets and cells of a credit report's workbook.

export interface Page {
  readonly name: string;
  readonly titles: readonly string[];
  /** Of the first columns; the others fit their titles. */
  readonly widths: readonly number[];
  readonly rows: readonly (readonly Cell[])[];
}

/** Spreadsheets count days from this one. */
const DAY_ZERO = "1899-12-30";
export const MONEY = "#,##0";
export const PERCENT = "0.00%";
export const TIMES = '0.00"x"';

export function figure(value: number | null | undefined, format = MONEY, code?: Formula): Cell {
  return value === null || value === undefined ? null : { number: String(value), format, formula: code };
}

export function day(on: string): Cell {
  return figure((Date.parse(on) - Date.parse(DAY_ZERO)) / 1000 / DAY_SEC, "yyyy-mm-dd");
}

export function writePages(pages: readonly Page[]): Buffer {
  const workbook = openWorkbook(
    pages.map(({ name, titles, widths }) => ({
      name,
      columns: titles.map((title, place) => ({ title, width: widths[place] ?? Math.max(16, title.length + 4) })),
    })),
  );
  for (const [index, { rows }] of pages.entries()) for (const row of rows) workbook.add(index, row);
  return workbook.end();
}
