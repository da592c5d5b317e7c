import { assetsIn, type PaperRow } from "../../readmodel/audit/paperTable.ts";
import { roundedParts, shownSum } from "../../wording/shownAmounts.ts";

/** The rows of a table in cents. Each column adds up to its totals, and an amount beside an equal part follows it. */
export function roundedRows(rows: readonly PaperRow[], decimalCount: number): PaperRow[] {
  const exact = rows.map(({ cells }) => cells.map(assetsIn));
  const parts = rows.map((): (bigint | undefined)[] => []);
  let from = 0;
  for (const [until, { isTotal }] of rows.entries()) {
    if (isTotal !== true) continue;
    for (const [column, total] of exact[until]!.entries()) {
      if (total === undefined) continue;
      const amounts = exact.slice(from, until).map((row) => row[column] ?? 0n);
      // A total can include the one before it.
      const opening = amounts.reduce((rest, assets) => rest - assets, total);
      for (const [place, assets] of roundedParts(amounts, decimalCount, opening).entries())
        parts[from + place]![column] = assets;
    }
    from = until + 1;
  }
  return rows.map((row, place) => ({
    ...row,
    cells: row.cells.map((cell, column) => {
      const assets = assetsIn(cell);
      if (assets === undefined) return row.inCents?.get(cell) ?? cell;
      const equalPart = parts[place]!.find((part, other) => part !== undefined && exact[place]![other] === assets);
      return { assets: parts[place]![column] ?? equalPart ?? shownSum([assets], decimalCount) };
    }),
  }));
}
