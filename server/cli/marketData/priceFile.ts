import { parseUnits } from "ethers";

import { medianWad } from "../../actions/marketData/quotes.ts";
import { dayText } from "../../model/risk/figureWords.ts";
import { max, min } from "../../protocol/bigints.ts";
import { describeCurrency } from "../../protocol/currencyNames.ts";
import { Records, someOf } from "../../protocol/files/records.ts";
import { plainName } from "../../protocol/files/table.ts";
import { FileFault } from "../../protocol/files/text.ts";
import { pricesPer } from "../../protocol/files/units.ts";
import { DAY_SEC } from "../../protocol/seconds.ts";
import { TableCurrencies } from "../../protocol/tableCurrencies.ts";

// Reads a publisher's table of GPU prices. A row is one offer or trade, and a model's quote is the median of its rows.

export const MAX_PRICE_BYTES = 32 * 1024 * 1024;
const MAX_ROW_COUNT = 500_000;
const DECIMAL_COUNT = 6;
const [LEAST_DOLLARS, MOST_DOLLARS] = [0.001, 1000];
const COUNT = /^(?:(?:gpu|accelerator)s?(?:count|num|qty)|(?:n|num|numberof)gpus?|gpus(?:per\w+)?|count|quantity)$/;

/** The titles of each column. The first one goes before the others. */
export const PRICE_COLUMNS = {
  date: ["date", "day", "datum", "日付"],
  model: ["model", "gpu", "gpu model", "gpu type", "gpu name", "モデル"],
  price: ["usd_per_gpu_hour", "price", "price per gpu hour", "per gpu", "rate", "median", "価格"],
} as const;

export type PriceColumn = keyof typeof PRICE_COLUMNS;

export interface PriceQuery {
  readonly dayAt: bigint;
  /** A table without dates is refused unless a person has named its day. An old file would be signed forever. */
  readonly isDayNamed: boolean;
  /** Each model with the names that it may have in the table. */
  readonly models: ReadonlyMap<string, readonly string[]>;
  /** A row counts if each of these columns has one of the values. */
  readonly where: ReadonlyMap<string, readonly string[]>;
  /** The titles of columns that have none of the usual ones. */
  readonly titles: Partial<Record<PriceColumn, string>>;
}

export interface ModelPrice {
  readonly model: string;
  readonly rateWad: bigint;
  readonly rowCount: number;
  readonly lowestWad: bigint;
  readonly highestWad: bigint;
}

/** The price of each model that has rows on the day, and notes on what was left out. */
export function pricesOf(bytes: Uint8Array, query: PriceQuery): { prices: ModelPrice[]; notes: string[] } {
  const names: Record<string, readonly string[]> = { currency: [] };
  for (const title of query.where.keys()) names[title] = [];
  const titleOf = (column: PriceColumn) => {
    const [usual, ...others] = PRICE_COLUMNS[column];
    const title = query.titles[column] ?? usual;
    names[title] = title === usual ? others : [];
    return title;
  };
  const [date, modelTitle, price] = [titleOf("date"), titleOf("model"), titleOf("price")];
  const table = new Records(bytes, names, MAX_ROW_COUNT);
  const [models, texts] = [table.texts(modelTitle), table.texts(price)];
  const dollars = table.numbers(price, pricesPer("GPU-hour"));
  const currencies = table.has("currency") ? table.texts("currency") : undefined;
  const [named, dollar] = [new TableCurrencies(bytes, names), describeCurrency("USD")];
  table.markUsed(named.places);
  const rateOf = (row: number) => {
    if (currencies !== undefined && !dollar.isNamedBy(currencies[row]!))
      throw new FileFault("this price is not in USD; convert it, or add --where currency=USD", table.lines[row]);
    named.requireOwn(table.lines[row]!, dollar, "give the price in USD");
    if (!(dollars[row]! >= LEAST_DOLLARS && dollars[row]! <= MOST_DOLLARS))
      throw new FileFault(
        `"${texts[row]!.slice(0, 40)}" is no price of one GPU-hour; write US dollars from ${LEAST_DOLLARS} to ${MOST_DOLLARS}`,
        table.lines[row],
      );
    return { rateWad: parseUnits(dollars[row]!.toFixed(DECIMAL_COUNT), 18) };
  };

  const rows = chosenRows(table, date, query);
  const unused = new Set(rows.map((row) => models[row]!));
  const prices: ModelPrice[] = [];
  for (const [model, spellings] of query.models) {
    const own = rowsWith(rows, models, spellings);
    for (const row of own) unused.delete(models[row]!);
    const { empty = [], priced = [] } = Object.groupBy(own, (row) => (texts[row] === "" ? "empty" : "priced"));
    if (empty.length > 0)
      table.note(`rows without a price are not used: line ${someOf(empty.map((row) => table.lines[row]!))}`);
    if (priced.length === 0) continue;
    const rates = priced.map(rateOf);
    const wads = rates.map(({ rateWad }) => rateWad);
    const [lowestWad, highestWad] = [wads.reduce((a, b) => min(a, b)), wads.reduce((a, b) => max(a, b))];
    prices.push({ model, rateWad: medianWad(rates), rowCount: priced.length, lowestWad, highestWad });
  }
  // Some panels have counts beside prices of one GPU, so nothing is divided.
  const count = table.header.find((title) => COUNT.test(plainName(title)) && !query.where.has(title));
  if (count !== undefined && !/gpu/i.test(table.titleOf(price)))
    table.note(`each price is taken for one GPU; if it is for a whole server, add --where "${table.titleOf(count)}=1"`);
  if (unused.size > 0) table.note(`these models are not used: ${someOf([...unused].map((name) => `"${name}"`))}`);
  return { prices, notes: table.notes() };
}

/** The rows of the day that meet the conditions. */
function chosenRows(table: Records<string>, date: string, query: PriceQuery): number[] {
  let rows = [...table.lines.keys()];
  const day = dayText(query.dayAt);
  if (table.has(date) || query.titles.date !== undefined) {
    const moments = table.moments(date);
    // A column of midnights names days. Other times are those of trades or offers, which count for their day in UTC.
    const hasTimes = moments.some((moment) => moment?.isWithinDay);
    const daysAt = moments.map((moment, row) => {
      if (moment === undefined) throw new FileFault("this row has no date; write it as 2026-08-22", table.lines[row]);
      return Math.floor((hasTimes ? moment.ms : (moment.dayMs ?? moment.ms)) / 1000 / DAY_SEC) * DAY_SEC;
    });
    rows = rows.filter((row) => daysAt[row] === Number(query.dayAt));
    if (rows.length === 0) {
      const newest = dayText(daysAt.reduce((a, b) => Math.max(a, b)));
      throw new FileFault(`no row is of ${day}, and the newest is of ${newest}; renew the file, or choose with --day`);
    }
  } else if (query.isDayNamed) table.note(`there is no column of dates, so all rows count for ${day}`);
  else throw new FileFault("no column date; name it with --column date=TITLE, or the day of all rows with --day");
  for (const [title, values] of query.where) {
    const cells = table.texts(title);
    for (const value of values)
      if (rowsWith(rows, cells, [value]).length === 0) table.note(`no row of ${day} has ${title}=${value}`);
    rows = rowsWith(rows, cells, values);
  }
  return rows;
}

/** The rows whose cell is one of the values, whatever its case, spaces and punctuation. */
function rowsWith(rows: readonly number[], cells: readonly string[], values: readonly string[]): number[] {
  const wanted = new Set(values.map(plainName));
  return rows.filter((row) => wanted.has(plainName(cells[row]!)));
}
