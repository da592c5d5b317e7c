import { visible } from "../printer.ts";
import { printVerbResult, type VerbResult } from "../verb.ts";

/** A date has four digits for its year until then. */
const YEAR_10000_AT = 253_402_300_800;

/** A nested result with indented lines. Names stay as the contracts have them, because people sign by them. */
export function outlined(json: object): VerbResult {
  return { json, lines: linesOf(json).map(visible) };
}

export function printOutline(result: object, isJson: boolean): void {
  printVerbResult(outlined(result), isJson);
}

export function timeText(timeAt: number): string {
  return timeAt < YEAR_10000_AT ? new Date(timeAt * 1000).toISOString().replace(".000", "") : "after the year 9999";
}

function linesOf(value: object): string[] {
  if (Array.isArray(value))
    return value.flatMap((one: object) => linesOf(one).map((line, index) => `${index === 0 ? "-" : " "} ${line}`));
  return Object.entries(value).flatMap(([name, field]: [string, unknown]) => {
    if (field === undefined) return [];
    const parts: unknown[] = Array.isArray(field) ? field : [field];
    if (parts.every((part) => typeof part !== "object" || part === null))
      return [`${name}: ${parts.map(String).join(", ") || "none"}`];
    return [`${name}:`, ...linesOf(field as object).map((line) => `  ${line}`)];
  });
}
