import type { TSchema } from "typebox";
import { formatSigned } from "../../protocol/units.ts";
import { valueAt } from "../csv.ts";
import { HttpProblem } from "../problems.ts";
import type { Coin } from "./coins.ts";
import { shownColumns, type Column, type Columns } from "./columns.ts";
import { openWorkbook, type Cell, type Workbook } from "./workbook.ts";

// A list as an Excel workbook for people: times as dates in UTC, amounts in whole tokens, ratios as percent, ids as
// text. Lists inside the items have a sheet each.

/** A table has at most so many rows, those of all its sheets together. */
export const MAX_ROW_COUNT = 50_000;
/** The last second that Excel has a date for: the end of the year 9999. */
const LAST_DATE_AT = 253_402_300_799;
const DAY_SEC = 86_400;
/** 1970-01-01 in Excel's days. */
const EPOCH_ZERO_DAY = 25_569;
const HOUR_SEC = 3_600;
/** A market's own shares have so many decimals more than the token that is lent (`VIRTUAL_SHARES` in Market.sol). */
const MARKET_SHARE_DECIMALS = 6;
/** The sheets of inner lists begin with so many columns of the item that a row belongs to. */
const NAMING_COUNT = 3;

const TIME_FORMAT = "yyyy-mm-dd hh:mm:ss";
const PERCENT_FORMAT = "0.00%";
const RATIO_FORMAT = "0.00####";
const WHOLE_FORMAT = "#,##0";

export interface List {
  /** The schema of an item. */
  readonly schema: TSchema;
  /** What the list is of. */
  readonly title: string;
  /** Finds the token of an item's amounts. */
  readonly coinOf: (item: unknown) => Promise<Coin | undefined>;
  /** The parameters that make the list shorter. */
  readonly filters: readonly string[];
}

/** A workbook with the items of all pages. Refuses a list that has more than `MAX_ROW_COUNT` rows. */
export async function listWorkbook(
  list: List,
  pages: AsyncIterable<{ readonly items: readonly unknown[] }>,
): Promise<Buffer> {
  const columns = shownColumns(list.schema);
  const naming = columns.columns.filter(isNaming).slice(0, NAMING_COUNT);
  let titleCoin: Coin | undefined;
  let workbook: Workbook | undefined;
  let rowCount = 0;
  const add = (sheetIndex: number, row: readonly Cell[]): void => {
    if (++rowCount > MAX_ROW_COUNT) throw tooLong(list.filters);
    workbook!.add(sheetIndex, row);
  };
  for await (const { items } of pages) {
    for (const item of items) {
      const coin = await list.coinOf(item);
      workbook ??= openWorkbook(sheetsOf(list.title, columns, naming, (titleCoin = coin)));
      const cells = (from: readonly Column[], of: unknown) =>
        from.map((column) => cellOf(valueAt(of, column.path), column, { coin, titleCoin }));
      add(0, cells(columns.columns, item));
      for (const [index, part] of columns.parts.entries()) {
        const entries = (valueAt(item, part.path) ?? []) as readonly unknown[];
        for (const entry of entries) add(index + 1, [...cells(naming, item), ...cells(part.columns, entry)]);
      }
    }
  }
  workbook ??= openWorkbook(sheetsOf(list.title, columns, naming, await list.coinOf({})));
  return workbook.end();
}

function tooLong(filters: readonly string[]): HttpProblem {
  const narrower = filters.length === 0 ? "" : `narrow it by ${filters.join(", ")}, or `;
  return new HttpProblem(
    400,
    "Table_TooLong",
    `the list has more than ${MAX_ROW_COUNT} rows: ${narrower}read it in parts with format=csv (the link header names the next part)`,
    { maxCount: MAX_ROW_COUNT },
  );
}

/** Whether a column tells the items apart: an id, an index, a text or a time. */
function isNaming({ measure }: Column): boolean {
  return measure === undefined || ["index", "time", "hour"].includes(measure.kind);
}

function sheetsOf(title: string, { columns, parts }: Columns, naming: readonly Column[], coin: Coin | undefined) {
  const headed = (from: readonly Column[]) =>
    from.map((column) => ({ title: headOf(column, coin), width: widthOf(column) }));
  return [
    { name: title, columns: headed(columns) },
    ...parts.map((part) => {
      const own = headed(part.columns);
      const isOwn = (name: string) => own.some((column) => column.title === name);
      const outer = headed(naming).map((column) =>
        isOwn(column.title) ? { ...column, title: `${title}: ${column.title}` } : column,
      );
      return { name: part.title, columns: [...outer, ...own] };
    }),
  ];
}

/** A column's title with its unit. Percent signs stand in the cells. */
function headOf({ title, measure }: Column, coin: Coin | undefined): string {
  const unit = unitOf(measure, coin);
  return unit === undefined || unit === "" ? title : `${title} (${unit})`;
}

function unitOf(measure: Column["measure"], coin: Coin | undefined): string | undefined {
  switch (measure?.kind) {
    case "assets":
      return coin === undefined ? "smallest unit" : shortSymbol(coin);
    case "time":
    case "hour":
      return "UTC";
    case "number":
      return measure.unit;
    default:
      return undefined;
  }
}

/** A token can have any text as its symbol. */
function shortSymbol({ symbol }: Coin): string {
  return symbol.replace(/["\\\p{C}]/gu, "").slice(0, 20);
}

function widthOf({ title, measure }: Column): number {
  const least = measure === undefined ? 16 : measure.kind === "time" || measure.kind === "hour" ? 20 : 14;
  return Math.min(Math.max(least, title.length + 6), 40);
}

interface Coins {
  readonly coin: Coin | undefined;
  /** The token in the columns' titles. An amount in another token has its unit in the cell. */
  readonly titleCoin: Coin | undefined;
}

function cellOf(value: unknown, { measure }: Column, { coin, titleCoin }: Coins): Cell {
  if (value === undefined || value === null) return null;
  if (typeof value === "boolean") return value;
  if (Array.isArray(value) && value.every((one) => typeof one !== "object")) return value.join(", ");
  if (typeof value !== "string" && typeof value !== "number") return JSON.stringify(value);
  const digits = String(value);
  switch (measure?.kind) {
    case undefined:
      return digits;
    case "time":
      return timeCell(digits, 1);
    case "hour":
      return timeCell(digits, HOUR_SEC);
    case "index":
      return { number: digits, format: "0" };
    case "percent":
      return { number: formatSigned(digits, 4), format: PERCENT_FORMAT };
    case "number":
      return measure.decimalCount === 0
        ? { number: digits, format: WHOLE_FORMAT }
        : { number: formatSigned(digits, measure.decimalCount), format: RATIO_FORMAT };
    case "assets": {
      const isTitled = coin?.symbol === titleCoin?.symbol;
      const unit = isTitled ? "" : ` "${coin === undefined ? "smallest unit" : shortSymbol(coin)}"`;
      return amountCell(digits, coin?.decimalCount ?? 0, unit);
    }
    case "shares":
      return amountCell(digits, coin?.shareDecimalCount ?? 0);
    case "marketShares":
      return amountCell(digits, coin === undefined ? 0 : coin.decimalCount + MARKET_SHARE_DECIMALS);
  }
}

/**
 * A time as Excel's days; as digits if Excel has no date for it. The fraction of a day is rounded up, because some
 * programs cut it off and would show the second before.
 */
export function timeCell(digits: string, unitSec: number): Cell {
  const at = Number(digits) * unitSec;
  if (at > LAST_DATE_AT) return digits;
  const days = EPOCH_ZERO_DAY + Math.ceil((at / DAY_SEC) * 1e9) / 1e9;
  return { number: String(Number(days.toFixed(9))), format: TIME_FORMAT };
}

/** An amount with all its digits. Two decimals are always shown, the others where they are not zero. */
export function amountCell(digits: string, decimalCount: number, unit = ""): Cell {
  const shownCount = Math.min(decimalCount, 18);
  const decimals =
    shownCount === 0 ? "" : `.${"0".repeat(Math.min(2, shownCount))}${"#".repeat(Math.max(0, shownCount - 2))}`;
  return { number: formatSigned(digits, decimalCount), format: `${WHOLE_FORMAT}${decimals}${unit}` };
}
