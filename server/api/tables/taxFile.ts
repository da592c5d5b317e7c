import { create } from "content-disposition";
import { taxNotesOf, taxSumsOf, UNKNOWN } from "../../wording/portfolioFigures.ts";
import type { TaxYear } from "../../schemas/money.ts";
import type { TaxForm } from "../../schemas/taxForms.ts";
import { formatSigned } from "../../protocol/units.ts";
import type { Entry } from "../../readmodel/account/entries.ts";
import { csvOfRows } from "../csv.ts";
import { amountCell, timeCell } from "./listTable.ts";
import { coinTrackingRows, koinlyRows, utcText } from "./taxImports.ts";
import { openWorkbook, WORKBOOK_TYPE, type Cell } from "./workbook.ts";

// An account's year as a file for a tax adviser: all its entries, with dates in UTC and amounts in whole tokens.

export interface TaxBooks {
  readonly sums: TaxYear;
  readonly entries: readonly Entry[];
  /** An older deployment's vaults, and all classes of the deployment in the order in which they were created. */
  readonly shareTokens: readonly string[];
}

export interface TaxFile {
  readonly body: Buffer;
  readonly type: string;
  readonly headers: Readonly<Record<string, string>>;
}

const CSV_TYPE = "text/csv; charset=utf-8";
/** Excel reads a CSV file as UTF-8 only if it begins with this. */
const BYTE_ORDER_MARK = "\uFEFF";

/** A value of a row: a text, a time, or an amount with the decimals of its token. */
type Value = string | { readonly at: bigint } | { readonly units: bigint | string; readonly decimalCount: number };
type Columns<Row> = readonly (readonly [title: string, of: (row: Row) => Value])[];

const money = (field: Exclude<keyof Entry, "uncertainGainAssets"> & `${string}ssets`) => (entry: Entry) => ({
  units: entry[field],
  decimalCount: entry.coin.decimalCount,
});

const ENTRY_COLUMNS: Columns<Entry> = [
  ["Time (UTC)", ({ at }) => ({ at })],
  ["Product", ({ product }) => product],
  ["Symbol", ({ token }) => token.symbol],
  ["Activity", ({ kind }) => kind],
  ["Shares", ({ shares, token }) => ({ units: shares, decimalCount: token.decimalCount })],
  ["Currency", ({ coin }) => coin.symbol],
  ["Cash", money("assets")],
  ["Added to claim", money("accruedAssets")],
  ["Of which interest", money("incomeAssets")],
  ["Fee", money("feeAssets")],
  ["Cost", (entry) => (entry.unknownCostShares === undefined ? money("basisAssets")(entry) : UNKNOWN.en)],
  ["Gain", (entry) => (entry.uncertainGainAssets === undefined ? money("gainAssets")(entry) : UNKNOWN.en)],
  ["Counterparty", ({ counterparty }) => counterparty ?? ""],
  ["Transaction", ({ transactionHash }) => transactionHash],
  ["Token", ({ shareToken }) => shareToken ?? ""],
  [
    "Shares without a cost",
    ({ unknownCostShares: units, token }) => (units === undefined ? "" : { units, decimalCount: token.decimalCount }),
  ],
];

/** The header that names a year's file. */
export function taxFileHeaders({ year, account }: TaxYear, ending: string): TaxFile["headers"] {
  return { "content-disposition": create(`Rackbond tax ${year} ${account.slice(0, 10)}${ending}`) };
}

/** The file of a year in one of its forms. Its name has the account and the year. */
export function taxFileOf(books: TaxBooks, form: TaxForm): TaxFile {
  const { sums, entries } = books;
  const file = (ending: string, type: string, body: Buffer | string): TaxFile => ({
    body: Buffer.from(body),
    type,
    headers: taxFileHeaders(sums, ending),
  });
  switch (form) {
    case "excel":
      return file(".xlsx", WORKBOOK_TYPE, workbookOf(books));
    case "table": {
      const rows = entries.map((entry) => ENTRY_COLUMNS.map(([, of]) => cellText(of(entry))));
      return file(".csv", CSV_TYPE, BYTE_ORDER_MARK + csvOfRows([ENTRY_COLUMNS.map(([title]) => title), ...rows]));
    }
    case "koinly":
      return file(" Koinly.csv", CSV_TYPE, csvOfRows(koinlyRows(entries, books.shareTokens)));
    case "cointracking":
      return file(" CoinTracking.csv", CSV_TYPE, csvOfRows(coinTrackingRows(entries, books.shareTokens)));
  }
}

function workbookOf({ sums, entries }: TaxBooks): Buffer {
  const columns = (titles: readonly string[], width: number) => titles.map((title) => ({ title, width }));
  const workbook = openWorkbook([
    {
      name: `Activity ${sums.year}`,
      columns: columns(
        ENTRY_COLUMNS.map(([title]) => title),
        20,
      ),
    },
    { name: `Totals ${sums.year}`, columns: columns(["Figure", "Amount", "Currency"], 34) },
  ]);
  for (const entry of entries)
    workbook.add(
      0,
      ENTRY_COLUMNS.map(([, of]) => cellOf(of(entry))),
    );
  for (const total of sums.totals)
    for (const { title, assets } of taxSumsOf(total))
      workbook.add(1, [
        title.en,
        assets === null ? UNKNOWN.en : amountCell(assets, total.assetDecimalCount),
        total.assetSymbol,
      ]);
  workbook.add(1, ["Account", sums.account]);
  workbook.add(1, ["Cost basis", sums.method === "fifo" ? "First in, first out" : "Average cost"]);
  for (const { en } of taxNotesOf(sums.totals, entries)) workbook.add(1, ["Note", en]);
  return workbook.end();
}

function cellText(value: Value): string {
  if (typeof value === "string") return value;
  return "at" in value ? utcText(value.at) : formatSigned(String(value.units), value.decimalCount);
}

function cellOf(value: Value): Cell {
  if (typeof value === "string") return value;
  return "at" in value ? timeCell(String(value.at), 1) : amountCell(String(value.units), value.decimalCount);
}
