/** A date has four digits for its year until then. */
const YEAR_10000_AT = 253_402_300_800;

/** Prints a nested result on standard output: one line of JSON, or indented lines. */
export function printOutline(result: object, isJson: boolean): void {
  const lines = isJson ? [JSON.stringify(result)] : linesOf(result);
  process.stdout.write(`${lines.map(visible).join("\n")}\n`);
}

/** Escapes the characters by which a stranger's text could begin a line, move the cursor, or hide or turn other text. */
export function visible(text: string): string {
  const escaped = (unit: string) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return text.replace(/[\p{C}\p{Zl}\p{Zp}]/gu, (one) => one.split("").map(escaped).join(""));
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
