import { stringify } from "csv-stringify/sync";

import { FAR_TIME, isFarTime } from "../../protocol/calendar.ts";
import { withoutFormulas } from "../../protocol/files/cellText.ts";
import type { Formula } from "../../protocol/files/formula.ts";
import { formatSigned } from "../../protocol/units.ts";
import { assetsIn, dayText, type PaperCell, type Papers, type PaperTable } from "../../readmodel/audit/paperTable.ts";
import { timeCell } from "../tables/listTable.ts";
import { openWorkbook, type Cell } from "../tables/workbook.ts";

// The tables of working papers as files that an accountant opens with a double click.

/** A spreadsheet would take such a text for a number or a date, and cut off its digits or leading zeros. */
const LIKE_NUMBER = /^\d[\d.,:/\- ]*(?:[eE][+-]?\d+)?$/;

type Money = Pick<Papers, "assetSymbol" | "assetDecimalCount">;

/** A table as CSV for Excel: UTF-8 with its mark, dates by ISO 8601 in UTC, amounts in whole units with every digit. */
export function paperCsv(table: PaperTable, money: Money): string {
  const rows = table.rows.map(({ cells }) => cells.map((cell) => csvCell(cell, money.assetDecimalCount)));
  return stringify([titlesOf(table, money).map(asText), ...rows], {
    bom: true,
    record_delimiter: "\r\n",
    quoted_match: /[;\t\r\n]/,
  });
}

function csvCell(cell: PaperCell, decimalCount: number): string {
  if (cell === null) return "";
  if (typeof cell === "string") return asText(cell);
  if ("assets" in cell) return formatSigned(String(cell.assets), decimalCount);
  if ("count" in cell) return String(cell.count);
  if ("dayAt" in cell) return dayText(cell.dayAt);
  if (isFarTime(cell.timeAt)) return FAR_TIME.en;
  return new Date(Number(cell.timeAt) * 1000).toISOString().slice(0, 19).replace("T", " ");
}

function asText(text: string): string {
  return LIKE_NUMBER.test(text) ? `="${text}"` : withoutFormulas(text);
}

/** The titles of a table's columns. Those with amounts name the token. */
function titlesOf({ columns, rows }: PaperTable, { assetSymbol }: Money): string[] {
  return columns.map(({ title }, place) =>
    rows.some(({ cells }) => assetsIn(cells[place] ?? null) !== undefined) ? `${title} (${assetSymbol})` : title,
  );
}

/** All tables as one workbook, which needs no setting of decimal mark or separator. */
export function papersWorkbook(papers: Money & Pick<Papers, "tables">): Buffer {
  const workbook = openWorkbook(
    papers.tables.map((table) => ({
      name: table.name,
      columns: titlesOf(table, papers).map((title, place) => ({ title, width: widthOf(table, place) })),
    })),
  );
  for (const [sheetIndex, { rows }] of papers.tables.entries())
    for (const { cells, formulas } of rows)
      workbook.add(
        sheetIndex,
        cells.map((cell, place) => sheetCell(cell, papers.assetDecimalCount, formulas?.[place])),
      );
  return workbook.end();
}

function widthOf({ rows }: PaperTable, place: number): number {
  const lengths = rows.map(({ cells }) => (typeof cells[place] === "string" ? cells[place].length + 2 : 0));
  return Math.min(
    70,
    lengths.reduce((most, length) => Math.max(most, length), 22),
  );
}

function sheetCell(cell: PaperCell, decimalCount: number, formula?: Formula): Cell {
  const format = decimalCount === 0 ? "#,##0" : `#,##0.${"0".repeat(decimalCount)}`;
  if (cell === null && formula !== undefined) return { text: "", format, formula };
  if (cell === null || typeof cell === "string") return cell;
  if ("count" in cell) return { number: String(cell.count), format: (0).toFixed(cell.digitCount) };
  if ("timeAt" in cell) return timeCell(String(cell.timeAt), 1);
  if ("dayAt" in cell) return timeCell(String(cell.dayAt), 1);
  return { number: formatSigned(String(cell.assets), decimalCount), format, formula };
}
