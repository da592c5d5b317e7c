import { exactDigitCount, exactText } from "../../audit/exactAmounts.ts";
import { pdfFile } from "../../base/pdfFile.ts";
import { utcText } from "../../protocol/calendar.ts";
import { assetsIn, dayText, type PaperCell, type Papers, type PaperTable } from "../../readmodel/audit/paperTable.ts";
import type { BookletTable } from "../../wording/papers/booklet.ts";
import { unprintableNote } from "../../wording/papers/bookletPdf.ts";

/** A table with few columns is not stretched over the page. */
const MOST_COLUMN_WIDTH = 190;

/** The working papers as a PDF on A4 across, with every digit. Equal papers give equal files. */
export async function papersPdf(papers: Papers): Promise<Buffer> {
  const { name, fromDay, toDay, block, arrearsText, exceptionCount, areBalancesUncompared = false } = papers;
  const faults = [
    ...(exceptionCount === 0 ? [] : [`exceptions: ${exceptionCount}`]),
    ...(areBalancesUncompared ? ["the balances were NOT COMPARED with the contract"] : []),
  ];
  const found = faults.join("; ") || "the checks found no exceptions";
  return await pdfFile(
    {
      kind: "Working papers",
      title: name.slice(0, 200),
      notes: [
        ...(arrearsText === undefined ? [] : [{ text: arrearsText, isWarning: true }]),
        { text: `${fromDay} to ${toDay}; ${found}`, isWarning: faults.length > 0 },
      ],
      foot: `Facility ${papers.facility}, from the events up to block ${block.number}, ${block.hash}`,
      datedOn: dayText(block.time),
      parts: [papers.tables.map((table, place) => printedTable(table, place + 1, papers))],
    },
    { layout: "landscape", spacing: 2, unprintable: unprintableNote("the table's CSV file") },
  );
}

function printedTable(table: PaperTable, number: number, { assetDecimalCount, assetSymbol }: Papers): BookletTable {
  const shown = table.columns.flatMap(({ title, width }, place) =>
    width === undefined ? [] : [{ title, width, place }],
  );
  const rows = table.rows.map(({ cells }) => shown.map(({ place }) => cells[place] ?? null));
  const amounts = rows.flat().flatMap((cell) => assetsIn(cell) ?? []);
  // No amount is filled up with zeros to more than six decimals.
  const digitCount = Math.min(exactDigitCount(amounts, assetDecimalCount), 6);
  const texts = rows.map((cells) => cells.map((cell) => cellText(cell, assetDecimalCount, digitCount)));
  const hasFigures = shown.map((_, column) => rows.some((cells) => isFigure(cells[column]!)));
  return {
    title: `${number}. ${table.title}`,
    lead: amounts.length === 0 ? table.lead : `${table.lead} Amounts in ${assetSymbol}.`,
    ...(hasFigures.includes(true) && { maxWidth: shown.length * MOST_COLUMN_WIDTH }),
    widths: shown.map(({ width }) => width),
    isFigure: (column) => hasFigures[column]!,
    isSubtotal: (row) => table.rows[row]?.isTotal === true,
    // Programs look up the columns of the CSV files, so only the PDF says "Tranche".
    heads: shown.map(({ title }) => (title === "Class" ? "Tranche" : title)),
    rows: texts.length === 0 ? [["None"]] : texts,
  };
}

function isFigure(cell: PaperCell): boolean {
  return typeof cell === "object" && cell !== null && ("assets" in cell || "count" in cell);
}

function cellText(cell: PaperCell, decimalCount: number, digitCount: number): string {
  if (cell === null) return "";
  if (typeof cell === "string") return cell.replace(/\r\n?/g, "\n").replaceAll("\t", " ");
  if ("assets" in cell) return exactText(cell.assets, decimalCount, digitCount);
  if ("count" in cell) return exactText(BigInt(cell.count), 0);
  return "dayAt" in cell ? dayText(cell.dayAt) : utcText(cell.timeAt).replace(" UTC", "");
}
