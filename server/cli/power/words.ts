import { dateText, reasonOf } from "../../exit/reasons.ts";
import { KWH_DECIMAL_COUNT } from "../../protocol/power/amounts.ts";
import { POWER_REFUSALS } from "../../protocol/refusals/power.ts";
import type { Refusal } from "../../protocol/refusal.ts";
import { ENGLISH_REFUSALS } from "../../protocol/refusals/sentences.ts";
import { sentenceOf, type Unit } from "../../protocol/refusals/telling.ts";
import { formatAssets } from "../../protocol/units.ts";
import { tableLines } from "./table.ts";

// How `rackbond power` shows results and refusals to people.

type Fields = Readonly<Record<string, unknown>>;

/** A refusal as a sentence, with its code. */
export function wordsOf(refusal: Refusal, asset: Unit): string {
  const sentence = sentenceOf({ ...ENGLISH_REFUSALS, ...POWER_REFUSALS }, refusal, { asset });
  return sentence === undefined ? reasonOf(refusal) : `${sentence} (${refusal.code})`;
}

/** A result as one line of JSON with amounts in base units, or else for people. */
export function textOf(result: object, asset: Unit, isJson: boolean): string {
  if (!isJson) return `${linesOf(result as Fields, asset).join("\n")}\n`;
  return `${JSON.stringify(result, (_, value: unknown) => (typeof value === "bigint" ? String(value) : value))}\n`;
}

/** A line for each field. The fields of an object are indented, and a list of objects is a table. */
function linesOf(fields: Fields, asset: Unit): string[] {
  const below = (name: string, lines: string[]) => [`${name}:`, ...lines.map((line) => `  ${line}`)];
  return Object.entries(fields).flatMap(([name, value]) => {
    if (typeof value !== "object" || value === null) return `${titleOf(name)}: ${shown(name, value, asset) || "none"}`;
    if (!Array.isArray(value)) return below(name, linesOf(value as Fields, asset));
    if (typeof value[0] !== "object") return `${name}: ${value.join(" ") || "none"}`;
    const names = Object.keys(value[0] as Fields);
    const rows = (value as Fields[]).map((row) => names.map((one) => shown(one, row[one], asset)));
    return below(name, tableLines(names.map(titleOf), rows));
  });
}

/** Energy is shown in kWh, and amounts in whole tokens. */
function titleOf(name: string): string {
  return name.replace(/Wh$/, "KWh");
}

function shown(name: string, value: unknown, { decimalCount }: Unit): string {
  if (value === null || value === undefined) return "";
  const text = `${value as string | number | bigint | boolean}`;
  if (name.endsWith("Assets")) return formatAssets(BigInt(text), decimalCount);
  if (name.endsWith("Wh")) return formatAssets(BigInt(text), KWH_DECIMAL_COUNT);
  return name.endsWith("At") ? dateText(text) : text;
}
