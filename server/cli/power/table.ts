import { printable } from "../../base/apiClient.ts";

/** A table for a terminal. Columns of numbers are aligned to the right, and control characters become spaces. */
export function tableLines(header: readonly string[], rows: readonly (readonly string[])[]): string[] {
  const all = [header, ...rows].map((row) => row.map(printable));
  const columns = header.map((_, at) => ({
    width: all.reduce((most, row) => Math.max(most, row[at]!.length), 0),
    isNumber: rows.every((row) => /^-?[\d.]*$/.test(row[at]!)),
  }));
  return all.map((row) =>
    columns
      .map(({ width, isNumber }, at) => (isNumber ? row[at]!.padStart(width) : row[at]!.padEnd(width)))
      .join("  ")
      .trimEnd(),
  );
}
