import PDFDocument from "pdfkit";

import type { Booklet, BookletTable } from "./booklet.ts";
import { CHART } from "./lineChart.ts";
import { writeChart, writeLineChart } from "./pdfCharts.ts";
import {
  ACCENT,
  BAD,
  bottomOf,
  embeddedFace,
  fontOf,
  INK,
  LATIN,
  MARGIN,
  PALE,
  rowHeightOf,
  writeFeet,
  writeRow,
  type Face,
  type Pdf,
} from "./pdfRows.ts";

/** A table begins on a new page unless its heading and first rows fit. */
const HEADING_ROOM = 90;
/** A table of up to this many short rows is not divided. */
const KEPT_ROW_COUNT = 10;
/** The size of the text if a summary, the first of several parts, needs more than a page at the usual size. */
const TIGHT_SIZE = 7;

export interface BookletStyle {
  readonly language?: string;
  /** The files of a regular and a bold font. The built-in ones have only Latin letters. */
  readonly fonts?: readonly [Uint8Array, Uint8Array] | undefined;
  readonly layout?: "portrait" | "landscape";
  readonly size?: number;
  /** Extra space below headings, in points. Tables get twice as much above them. */
  readonly spacing?: number;
  /** What the PDF says if its fonts lack a character. */
  readonly unprintable?: string;
}

/** The note on missing characters, which names the file that has them. */
export function unprintableNote(other: string): string {
  return `A "?" or a missing accent stands for a character that this PDF cannot print; ${other} has it.`;
}

/** An empty A4 document with its fonts. `end` gives its file. */
export function openPdf(
  { kind, title, datedOn }: Pick<Booklet, "kind" | "title" | "datedOn">,
  { language = "en", fonts, layout = "portrait", size = LATIN.size }: BookletStyle,
) {
  const pdf = new PDFDocument({
    size: "A4",
    layout,
    margins: { top: MARGIN, left: MARGIN, right: MARGIN, bottom: 0 }, // pages are begun here, never by the text
    bufferPages: true,
    lang: language,
    displayTitle: true,
    info: { Title: `${title}: ${kind}`, Author: "Rackbond", CreationDate: new Date(datedOn) },
  });
  const chunks: Uint8Array<ArrayBuffer>[] = [];
  pdf.on("data", (chunk: Uint8Array<ArrayBuffer>) => chunks.push(chunk));
  const done = new Promise((resolve, reject) => pdf.on("end", resolve).on("error", reject));
  const face = { ...(fonts === undefined ? LATIN : embeddedFace(pdf, fonts)), size };
  const end = async () => {
    pdf.end();
    await done;
    return new Uint8Array(await new Blob(chunks).arrayBuffer());
  };
  return { pdf, face, end };
}

/** A booklet as a PDF to print on A4. A browser has to register the fonts first. */
export async function bookletPdf(booklet: Booklet, style: BookletStyle = {}): Promise<Uint8Array<ArrayBuffer>> {
  const { kind, title, notes = [], foot, parts } = booklet;
  const { size = LATIN.size, spacing = 0, unprintable } = style;
  const { pdf, face, end } = openPdf(booklet, style);
  pdf.lineGap(spacing);
  pdf
    .font(fontOf(face, kind, "bold"))
    .fontSize(9)
    .fillColor(ACCENT)
    .text(kind.toUpperCase(), { characterSpacing: 0.8 });
  pdf
    .moveDown(0.3)
    .font(fontOf(face, title, "bold"))
    .fontSize(18);
  pdf.fillColor(INK).text(face.printable(title));
  for (const { text, isWarning = false } of notes) {
    pdf.font(fontOf(face, text, isWarning ? "bold" : "regular")).fontSize(size + 2);
    pdf.fillColor(isWarning ? BAD : PALE).text(face.printable(text));
  }
  const whole = JSON.stringify(booklet).normalize("NFC");
  if (face.printable(whole) !== whole) writeLead(pdf, unprintable ?? unprintableNote("the HTML version"), face);
  for (const [place, tables] of parts.entries()) {
    if (place === 1 && pdf.bufferedPageRange().count > 1 && style.size === undefined)
      return await bookletPdf(booklet, { ...style, size: TIGHT_SIZE });
    // A part that runs over its page is followed at once, so that no page is nearly empty.
    if (pdf.bufferedPageRange().count === place) pdf.addPage();
    for (const table of tables) {
      pdf.y += 2 * spacing;
      writeTable(pdf, table, { ...face, size: table.size ?? size, ink: table.isWarning === true ? BAD : INK });
    }
  }
  writeFeet(pdf, foot, face);
  return await end();
}

function writeTable(pdf: Pdf, table: BookletTable, face: Face): void {
  const { title, lead, maxWidth = Infinity, widths, isFigure, isSubtotal, links, heads, rows, total } = table;
  const before = (place: number) => widths.slice(0, place).reduce((sum, width) => sum + width, 0);
  const unit = Math.min(pdf.page.width - 2 * MARGIN, maxWidth) / before(widths.length);
  const columns = widths.map((width, at) => ({
    x: MARGIN + unit * before(at),
    width: unit * width,
    isFigure: isFigure?.(at) ?? false,
  }));
  const keptCount = Math.min(rows.length, KEPT_ROW_COUNT) + [title, lead, heads, total].filter(Boolean).length;
  const keptHeight = (keptCount + 1) * rowHeightOf(face) + (table.lineChart ? CHART.height : 0);
  if (pdf.y + Math.max(HEADING_ROOM, keptHeight) > bottomOf(pdf)) pdf.addPage();
  else pdf.y += 8;
  pdf
    .font(fontOf(face, title, "bold"))
    .fontSize(face.size + 3)
    .fillColor(face.ink)
    .text(face.printable(title), MARGIN, pdf.y);
  if (lead !== undefined) writeLead(pdf, lead, face);
  const writeHead = () => {
    if (heads !== undefined) writeRow(pdf, columns, heads, "head", () => undefined, face);
  };
  writeHead();
  for (const [place, texts] of rows.entries())
    writeRow(
      pdf,
      columns,
      texts.map(unbroken),
      isSubtotal?.(place) === true ? "total" : "plain",
      writeHead,
      face,
      links,
    );
  if (total !== undefined) writeRow(pdf, columns, total, "total", writeHead, face);
  for (const chart of table.charts ?? []) writeChart(pdf, chart, face);
  if (table.lineChart) writeLineChart(pdf, table.lineChart);
}

/** Keeps a percent sign on the line of its figure. */
function unbroken(text: string): string {
  return text.replaceAll(" %", "\xa0%");
}

function writeLead(pdf: Pdf, text: string, face: Face): void {
  pdf.font(fontOf(face, text)).fontSize(face.size).fillColor(PALE).text(face.printable(text));
}
