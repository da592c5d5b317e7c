import { reasonOf } from "../../exit/reasons.ts";
import { Failure } from "../../base/failure.ts";
import { utcText } from "../../protocol/calendar.ts";
import { explainRevert } from "../../protocol/contracts.ts";
import { Refusal } from "../../protocol/refusal.ts";
import { COMPUTE_REFUSALS } from "../../protocol/refusals/compute.ts";
import { ENGLISH_REFUSALS } from "../../protocol/refusals/sentences.ts";
import { sentenceOf, type Unit } from "../../protocol/refusals/telling.ts";
import { HOUR_SEC, formatAssets } from "../../protocol/units.ts";
import { tableLines } from "../power/table.ts";

// How `rackbond compute` shows results and refusals to people.

type Fields = Readonly<Record<string, unknown>>;

/** Ids of 77 digits are for programs. People get the short names beside them. */
const HIDDEN = ["seriesId", "rightId", "rightIds", "dryRun", "decimalCount"];
const TITLES: Readonly<Record<string, string>> = {
  maintenanceCount: "maintenance windows",
  maintenanceSec: "longest maintenance",
  leftWindowCount: "windows left",
  mostPaidAssets: "paid at most",
  mostFromBondAssets: "from the bond at most",
  keptAssets: "refused payments",
};

/** A contract's refusal as a failure in words. Any other error stays as it is. */
export function inWords(error: unknown, asset: Unit): unknown {
  const refusal = error instanceof Refusal ? error : explainRevert(error);
  if (refusal === undefined) return error;
  const sentence = sentenceOf(COMPUTE_REFUSALS, refusal, { asset }) ?? sentenceOf(ENGLISH_REFUSALS, refusal, { asset });
  return new Failure(refusal.code, sentence === undefined ? reasonOf(refusal) : `${sentence} (${refusal.code})`);
}

/** A result as one line of JSON, with amounts in base units and times in Unix seconds. */
export function jsonOf(result: object, { decimalCount }: Unit): string {
  const asText = (_: string, value: unknown) => (typeof value === "bigint" ? String(value) : value);
  return `${JSON.stringify({ ...result, decimalCount }, asText)}\n`;
}

/** A line for each field. A list of objects is a table, whose amounts have no symbol. */
export function textOf(result: object, asset: Unit): string {
  const lines = shownFields(result as Fields).flatMap(([name, value]) => {
    if (!Array.isArray(value)) return `${titleOf(name)}: ${shown(name, value, asset) || "none"}`;
    if (typeof value[0] !== "object") return `${titleOf(name)}: ${value.join(" ") || "none"}`;
    const names = shownFields(value[0] as Fields).map(([column]) => column);
    const bare = { ...asset, symbol: "" };
    const rows = (value as Fields[]).map((row) => names.map((column) => shown(column, row[column], bare)));
    return [`${titleOf(name)}:`, ...tableLines(names.map(titleOf), rows).map((line) => `  ${line}`)];
  });
  return lines.map((line) => `${line}\n`).join("");
}

function shownFields(fields: Fields): [string, unknown][] {
  return Object.entries(fields).filter(([name]) => !HIDDEN.includes(name));
}

/** freeGpuCount → free GPUs; maxPriceAssets → max price. */
function titleOf(name: string): string {
  if (Object.hasOwn(TITLES, name)) return TITLES[name]!;
  return name
    .replace(/Count$/, "s")
    .replace(/(Assets|At|Bps|Sec|Id)$|^is(?=[A-Z])/g, "")
    .replace(/(?<=.)[A-Z]/g, (letter) => ` ${letter}`)
    .toLowerCase()
    .replace("gpu", "GPU");
}

function shown(name: string, value: unknown, { decimalCount, symbol }: Unit): string {
  if (value === null || value === undefined) return "";
  if (typeof value === "boolean") return value ? "yes" : "no";
  if (Array.isArray(value)) return value.join(",");
  if (typeof value !== "bigint") return `${value as string | number}`;
  if (name.endsWith("Assets")) return `${formatAssets(value, decimalCount)} ${symbol}`.trim();
  if (name.endsWith("Bps")) return `${formatAssets(value, 2)} %`;
  if (name.endsWith("Sec")) return `${value / HOUR_SEC} h`;
  return name.endsWith("At") ? utcText(value) : String(value);
}
