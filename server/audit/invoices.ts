import { concat, getBytes } from "ethers";

import type { Hex } from "../protocol/bytes.ts";
import { describeCurrency, type OwnCurrency } from "../protocol/currencyNames.ts";
import { Records, someOf, type Units } from "../protocol/files/records.ts";
import { FileFault } from "../protocol/files/text.ts";
import { keccakHex } from "../protocol/keccak.ts";
import type { Unit } from "../wording/refusals/telling.ts";
import { formatSigned, parseScaled } from "../protocol/units.ts";
import { requirePlainAmounts } from "./invoiceRows.ts";
import { refuseRepeats, type InvoiceRow } from "./repeatedInvoices.ts";

// The invoices that an auditor saw for lots, compared with the costs that their operators registered. Draws and values
// rest on those costs, and no contract can check them.

/** The most bytes of the list and the documents together. */
export const MAX_INVOICES_BYTES = 256 << 20;
const MAX_ROW_COUNT = 250_000;

const LIST_NAME = /\.[ct]sv$/i;
const COLUMNS = {
  lot: ["lot id"],
  invoice: ["invoice number", "invoice no", "number"],
  amount: ["sum", "total"],
  seller: ["vendor", "supplier"],
} as const;
/** A column such as "Amount USD" has the name `own amount`. */
type Column = keyof typeof COLUMNS | "own amount";

export interface InvoiceFile {
  readonly name: string;
  readonly bytes: Uint8Array;
}

export interface Invoices {
  /** The keccak256 of the files' own keccak256, in ascending order. So their names and order do not matter. */
  readonly hash: Hex;
  readonly fileCount: number;
  /** By lot: the sum of its rows. */
  readonly sums: ReadonlyMap<bigint, bigint>;
  /** What of the list was not used, or needs a look. */
  readonly notes: readonly string[];
}

/** A lot's registered cost beside its invoices. */
export interface CostCheck {
  readonly lotId: bigint;
  readonly costAssets: bigint;
  readonly invoicedAssets: bigint;
}

/**
 * Reads the auditor's files: one list with a row for each invoice and lot, and any documents, which are only hashed.
 * `symbol` is the settlement token's. Throws a `FileFault` that names the file and the line.
 */
export function readInvoices(files: readonly InvoiceFile[], decimalCount: number, symbol = ""): Invoices {
  const [list, ...others] = files.filter(({ name }) => LIST_NAME.test(name));
  if (list === undefined || others.length > 0)
    throw new FileFault(
      "exactly one file of the invoices must be a .csv list with the columns lot, invoice and amount",
    );
  const hashes = [...new Set(files.map(({ bytes }) => keccakHex(bytes)))].sort();
  const hash = keccakHex(getBytes(concat(hashes)));
  try {
    const own = describeCurrency(symbol);
    const columns = { ...COLUMNS, "own amount": listAmountTitles(own) };
    const records = new Records<Column>(list.bytes, columns, MAX_ROW_COUNT);
    const rows = readRows(records, decimalCount, own);
    const { twins, lookalikes } = refuseRepeats(rows);
    for (const [cause, pairs] of [
      ["only the seller tells these rows apart", twins],
      ["these rows have equal amounts and similar numbers", lookalikes],
    ] as const)
      if (pairs.length > 0)
        records.note(`${cause}, so check that each is an invoice of its own: line ${someOf(pairs)}`);
    records.markUsed(requirePlainAmounts(list.bytes, columns, rows, own, decimalCount));
    const sums = new Map<bigint, bigint>();
    for (const { lot, assets } of rows) sums.set(BigInt(lot), (sums.get(BigInt(lot)) ?? 0n) + assets);
    return { hash, fileCount: hashes.length, sums, notes: records.notes().map((text) => `${list.name}: ${text}`) };
  } catch (error) {
    throw error instanceof FileFault ? new FileFault(error.in(list.name)) : error;
  }
}

/** The titles that name an amount with the token's currency. In a title, a sign alone counts as punctuation. */
function listAmountTitles({ spellings }: OwnCurrency): string[] {
  const names = spellings.filter((name) => /\p{L}/u.test(name)).flatMap((name) => [name, `${name}s`]);
  return ["amount", ...COLUMNS.amount].flatMap((word) => [
    `${word} in $`,
    ...names.flatMap((name) => [`${word} ${name}`, `${word} in ${name}`, `${name} ${word}`]),
  ]);
}

function readRows(records: Records<Column>, decimalCount: number, own: OwnCurrency): InvoiceRow[] {
  const token = own.symbol || "the settlement token";
  const units: Units = {
    usual: token,
    // Other marks change the number: SAP writes a minus after it.
    factorOf: (unit) =>
      /^(?:[\p{L}\p{Sc} .]|\b-\b)+$/u.test(unit) && own.isNamedBy(unit.replace(/^in /i, "")) ? 1 : undefined,
  };
  const [lots, numbers] = [records.texts("lot"), records.texts("invoice")];
  const given = (["amount", "own amount"] as const).filter((name) => records.has(name));
  const [name = "amount", second] = given;
  const [amounts, texts] = [records.decimals(name, units), records.texts(name)];
  const seconds = second === undefined ? amounts : records.decimals(second, units);
  const sellers = records.has("seller") ? records.texts("seller") : [];
  return records.lines.map((line, row) => {
    const [lot = "", number = "", seller = ""] = [lots[row], numbers[row], sellers[row]];
    if (!/^[1-9]\d{0,17}$/.test(lot))
      throw new FileFault("this row names no lot; fill in the lot's id, or delete the row if it is a total", line);
    if (number === "") throw new FileFault("this row names no invoice; fill in its number", line);
    const assets = parseScaled(amounts[row] ?? "", decimalCount);
    // The digit of a symbol such as USD1 would join the number.
    if (assets === null || (/\d$/.test(token) && texts[row]!.toUpperCase().includes(`${token.toUpperCase()} `)))
      throw new FileFault(`this row has no amount in ${token}; write it as a plain number of that token`, line);
    if (parseScaled(seconds[row] ?? "", decimalCount) !== assets)
      throw new FileFault(
        `the columns ${given.map((one) => records.titleOf(one)).join(" and ")} differ; keep only the one with the cost in ${token}`,
        line,
      );
    return { line, lot, number, seller, assets };
  });
}

/** Whether a lot was registered with more than its invoices show. */
export function isOverstated({ costAssets, invoicedAssets }: CostCheck): boolean {
  return costAssets > invoicedAssets;
}

/** The paragraph on invoices that ends a statement's findings (docs/reference/formats.md). */
export function costsText({ hash, fileCount }: Invoices, checks: readonly CostCheck[], unit: Unit): string {
  const money = (assets: bigint) => `${formatSigned(String(assets), unit.decimalCount)} ${unit.symbol}`;
  const total = (of: (check: CostCheck) => bigint) => money(checks.reduce((sum, check) => sum + of(check), 0n));
  return [
    `Invoices: hash ${hash}, files ${fileCount}`,
    `All lots: invoiced ${total((one) => one.invoicedAssets)}, cost ${total((one) => one.costAssets)}`,
    ...checks.map((check) => {
      const figures = `Lot ${check.lotId}: invoiced ${money(check.invoicedAssets)}, cost ${money(check.costAssets)}`;
      return isOverstated(check) ? `${figures}, NOT SUPPORTED` : figures;
    }),
    "",
  ].join("\n");
}
