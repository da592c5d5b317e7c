import { buffer } from "node:stream/consumers";

import PDFDocument from "pdfkit";

import { exactDigitCount, exactText } from "../../audit/exactAmounts.ts";
import { utcText } from "../../protocol/calendar.ts";
import { assetsIn, dayText, type PaperCell, type Papers, type PaperTable } from "../../readmodel/audit/paperTable.ts";
import {
  ACCENT,
  BAD,
  bottomOf,
  FOREIGN,
  INK,
  LINE,
  MARGIN,
  PADDING,
  PALE,
  printable,
  writeFeet,
  writeRow,
  type Column,
  type Pdf,
} from "../../wording/papers/pdfRows.ts";
import { roundedRows } from "./roundedRows.ts";

// Working papers as a PDF to print: A4 across, one table after the other. Equal papers give equal files.

/** A table begins on a new page unless its heading and so many rows fit, so that a short table is not divided. */
const HEADING_ROOM = 84;
const KEPT_ROW_COUNT = 10;
/** A table with few columns is not stretched over the page. */
const MOST_COLUMN_WIDTH = 190;

/** The working papers as a PDF. */
export async function papersPdf(papers: Papers): Promise<Buffer> {
  const { name, fromDay, toDay, block, arrearsText, exceptionCount } = papers;
  const pdf = new PDFDocument({
    size: "A4",
    layout: "landscape",
    margins: { top: MARGIN, left: MARGIN, right: MARGIN, bottom: 0 }, // pages are begun here, never by the text
    bufferPages: true,
    lang: "en",
    displayTitle: true,
    info: {
      Title: printable(`${name}: working papers, ${fromDay} to ${toDay}`),
      Author: "Rackbond",
      CreationDate: new Date(Number(block.time) * 1000),
    },
  });
  const done = buffer(pdf);
  pdf.font("Helvetica-Bold").fontSize(9).fillColor(ACCENT).text("WORKING PAPERS", { characterSpacing: 0.8 });
  pdf
    .moveDown(0.3)
    .fontSize(20)
    .fillColor(INK)
    .text(printable(name.slice(0, 200)));
  if (arrearsText !== undefined) pdf.fontSize(12).fillColor(BAD).text(printable(arrearsText));
  pdf
    .font("Helvetica")
    .fontSize(10)
    .fillColor(exceptionCount === 0 ? PALE : BAD);
  const found = exceptionCount === 0 ? "the checks found no exceptions" : `exceptions: ${exceptionCount}`;
  pdf.text(`${fromDay} to ${toDay}; ${found}`);
  for (const [place, table] of papers.tables.entries()) writeTable(pdf, table, place + 1, papers);
  writeFeet(pdf, `Facility ${papers.facility}, from the events up to block ${block.number}, ${block.hash}`);
  pdf.end();
  return await done;
}

function writeTable(pdf: Pdf, table: PaperTable, number: number, papers: Papers): void {
  const { assetDecimalCount, assetSymbol } = papers;
  // Rounding could hide the difference that an exception reports.
  const isRounded = papers.exceptionCount === 0;
  const printed = isRounded ? roundedRows(table.rows, assetDecimalCount) : table.rows;
  const shown = table.columns.flatMap(({ title, width }, place) =>
    width === undefined ? [] : [{ title, width, place }],
  );
  const amounts = printed.flatMap(({ cells }) => cells.flatMap((cell) => assetsIn(cell) ?? []));
  // No amount is filled up with zeros to more than six decimals.
  const digitCount = Math.min(exactDigitCount(amounts, assetDecimalCount), 6);
  const rows = printed.map(({ cells, isTotal }) => ({
    isTotal: isTotal === true,
    texts: shown.map(({ place }) => cellText(cells[place] ?? null, assetDecimalCount, digitCount)),
  }));
  const pageWidth = pdf.page.width - 2 * MARGIN;
  const hasFigures = shown.map(({ place }) => table.rows.some(({ cells }) => isFigure(cells[place] ?? null)));
  const tableWidth = hasFigures.includes(true) ? Math.min(pageWidth, shown.length * MOST_COLUMN_WIDTH) : pageWidth;
  const unit = tableWidth / shown.reduce((sum, { width }) => sum + width, 0);
  const columns = shown.map(({ width }, at): Column => {
    const x = MARGIN + unit * shown.slice(0, at).reduce((sum, before) => sum + before.width, 0);
    return { x, width: unit * width, isFigure: hasFigures[at]! };
  });

  const keptRoom = Math.min(rows.length + 1, KEPT_ROW_COUNT) * (LINE + 2 * PADDING);
  if (pdf.y + HEADING_ROOM + keptRoom > bottomOf(pdf)) pdf.addPage();
  else pdf.y += 16;
  pdf.font("Helvetica-Bold").fontSize(11.5).fillColor(INK).text(`${number}. ${table.title}`, MARGIN, pdf.y);
  const notes = [
    table.lead,
    amounts.length === 0 ? "" : `Amounts in ${assetSymbol}.`,
    isRounded && amounts.length > 0
      ? `They are rounded so that columns add up, and rows may not; ${table.name}.csv has every digit.`
      : "",
    rows.some(({ texts }) => texts.some((text) => text.search(FOREIGN) >= 0))
      ? `A "?" stands for a character that this PDF cannot print; ${table.name}.csv has it.`
      : "",
  ];
  pdf.moveDown(0.2).font("Helvetica").fontSize(8).fillColor(PALE);
  pdf.text(printable(notes.filter((note) => note !== "").join(" ")), { width: pageWidth }).moveDown(0.4);
  const writeHead = () =>
    writeRow(
      pdf,
      columns,
      shown.map(({ title }) => title),
      "head",
      () => undefined,
    );
  writeHead();
  if (rows.length === 0) writeRow(pdf, columns, ["None"], "plain", writeHead);
  for (const { texts, isTotal } of rows) writeRow(pdf, columns, texts, isTotal ? "total" : "plain", writeHead);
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
