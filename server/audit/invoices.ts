import { concat, getBytes } from "ethers";

import type { Hex } from "../protocol/bytes.ts";
import { Records } from "../protocol/files/records.ts";
import { FileFault } from "../protocol/files/text.ts";
import { keccakHex } from "../protocol/keccak.ts";
import type { Unit } from "../wording/refusals/telling.ts";
import { formatSigned, parseScaled } from "../protocol/units.ts";
import { requirePlainAmounts } from "./invoiceRows.ts";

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
  /** What of the list was not used. */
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
    const records = new Records(list.bytes, COLUMNS, MAX_ROW_COUNT);
    const { sums, byLine } = sumsIn(records, decimalCount);
    records.markUsed(requirePlainAmounts(list.bytes, COLUMNS, byLine, symbol));
    return { hash, fileCount: hashes.length, sums, notes: records.notes().map((text) => `${list.name}: ${text}`) };
  } catch (error) {
    throw error instanceof FileFault ? new FileFault(error.in(list.name)) : error;
  }
}

function sumsIn(records: Records<keyof typeof COLUMNS>, decimalCount: number) {
  const [lots, numbers, amounts] = [records.texts("lot"), records.texts("invoice"), records.decimals("amount")];
  const sellers = records.has("seller") ? records.texts("seller") : [];
  const sums = new Map<bigint, bigint>();
  const byLine = new Map<number, bigint>();
  const firstLines = new Map<string, number>();
  for (const [row, line] of records.lines.entries()) {
    const [lot = "", number = "", amount = ""] = [lots[row], numbers[row], amounts[row]];
    if (!/^[1-9]\d{0,17}$/.test(lot))
      throw new FileFault("this row names no lot; fill in the lot's id, or delete the row if it is a total", line);
    if (number === "") throw new FileFault("this row names no invoice; fill in its number", line);
    const assets = parseScaled(amount, decimalCount);
    if (assets === null)
      throw new FileFault("this row has no amount; write a number of the settlement token, without a currency", line);
    const key = JSON.stringify([lot, number, sellers[row]]).toLowerCase();
    const firstLine = firstLines.get(key);
    if (firstLine !== undefined)
      throw new FileFault(`line ${firstLine} has this invoice for lot ${lot} too; put its sum in one row`, line);
    firstLines.set(key, line);
    byLine.set(line, assets);
    sums.set(BigInt(lot), (sums.get(BigInt(lot)) ?? 0n) + assets);
  }
  return { sums, byLine };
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
