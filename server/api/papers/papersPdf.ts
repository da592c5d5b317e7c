import { buffer } from "node:stream/consumers";

import PDFDocument from "pdfkit";

import { exactDigitCount, exactText } from "../../protocol/audit/exactAmounts.ts";
import { utcText } from "../../protocol/calendar.ts";
import { assetsIn, dayText, type PaperCell, type Papers, type PaperTable } from "../../readmodel/audit/paperTable.ts";

// Working papers as a PDF to print: A4 across, one table after the other. Nothing is cut off: a long cell takes more
// lines, and more pages if it must. Equal papers give equal files.

type Pdf = InstanceType<typeof PDFDocument>;

const MARGIN = 40;
const FOOT = 22;
const SIZE = 7.5;
const LINE = 9.5;
const PADDING = 3;
/** A table begins on a new page unless its heading and so many rows fit, so that a short table is not divided. */
const HEADING_ROOM = 84;
const KEPT_ROW_COUNT = 10;
/** A table with few columns is not stretched over the page. */
const MOST_COLUMN_WIDTH = 190;
const [INK, PALE, RULE, ACCENT, BAD] = ["#1b2430", "#56626f", "#d5dae0", "#17616b", "#b3261e"];
/** The characters that the built-in fonts do not have. */
const FOREIGN = /[^\n\x20-\x7e\xa0-\xff‘’“”–—…€•]/gu;

/** A column's place on the page. */
interface Column {
  readonly x: number;
  readonly width: number;
  readonly isFigure: boolean;
}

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
  writeFeet(pdf, papers);
  pdf.end();
  return await done;
}

function writeTable(pdf: Pdf, table: PaperTable, number: number, { assetDecimalCount, assetSymbol }: Papers): void {
  const shown = table.columns.flatMap(({ title, width }, place) =>
    width === undefined ? [] : [{ title, width, place }],
  );
  const amounts = table.rows.flatMap(({ cells }) => cells.flatMap((cell) => assetsIn(cell) ?? []));
  const digitCount = exactDigitCount(amounts, assetDecimalCount);
  const rows = table.rows.map(({ cells, isTotal }) => ({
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

function writeRow(
  pdf: Pdf,
  columns: readonly Column[],
  texts: readonly string[],
  look: "head" | "plain" | "total",
  onPage: () => void,
): void {
  const useFont = () => pdf.font(look === "plain" ? "Helvetica" : "Helvetica-Bold").fontSize(SIZE);
  const turnPage = () => {
    pdf.addPage();
    onPage();
    useFont();
  };
  useFont();
  const cells = texts.map((text, at) => linesOf(pdf, printable(text), columns[at]!.width - 2 * PADDING));
  const lineCount = Math.max(1, ...cells.map(({ length }) => length));
  if (pdf.y + Math.min(lineCount, 8) * LINE + 2 * PADDING > bottomOf(pdf)) turnPage();
  let y = pdf.y + PADDING + 1;
  for (let line = 0; line < lineCount; line++, y += LINE) {
    if (y + LINE > bottomOf(pdf)) {
      turnPage();
      y = pdf.y + PADDING + 1;
    }
    for (const [at, lines] of cells.entries()) {
      const { x, width, isFigure: isAtEnd } = columns[at]!;
      const text = lines[line] ?? "";
      const left = isAtEnd ? x + width - PADDING - pdf.widthOfString(text) : x + PADDING;
      pdf.fillColor(look === "head" ? PALE : INK).text(text, left, y, { lineBreak: false });
    }
  }
  pdf.y = y + PADDING - 2;
  const last = columns.at(-1)!;
  pdf.moveTo(MARGIN, pdf.y).lineTo(last.x + last.width, pdf.y);
  pdf
    .lineWidth(look === "plain" ? 0.4 : 0.8)
    .strokeColor(look === "plain" ? RULE : ACCENT)
    .stroke();
}

/** A text in lines that fit a width. A word is broken only if it is wider than a line. */
function linesOf(pdf: Pdf, text: string, width: number): string[] {
  const lines: string[] = [];
  for (const paragraph of text.split("\n")) {
    let line = "";
    for (const word of paragraph.split(" ")) {
      if (line !== "" && pdf.widthOfString(`${line} ${word}`) > width) {
        lines.push(line);
        line = "";
      }
      if (line !== "" || pdf.widthOfString(word) <= width) line += line === "" ? word : ` ${word}`;
      else
        for (const letter of word) {
          if (line !== "" && pdf.widthOfString(line + letter) > width) {
            lines.push(line);
            line = "";
          }
          line += letter;
        }
    }
    lines.push(line);
  }
  return lines;
}

function writeFeet(pdf: Pdf, { facility, block }: Papers): void {
  const { start, count } = pdf.bufferedPageRange();
  for (let page = 0; page < count; page++) {
    pdf.switchToPage(start + page);
    const y = pdf.page.height - MARGIN;
    const number = `${page + 1} / ${count}`;
    pdf.font("Helvetica").fontSize(7).fillColor(PALE);
    pdf.text(`Facility ${facility}, from the events up to block ${block.number}, ${block.hash}`, MARGIN, y, {
      lineBreak: false,
    });
    pdf.text(number, pdf.page.width - MARGIN - pdf.widthOfString(number), y, { lineBreak: false });
  }
}

function bottomOf(pdf: Pdf): number {
  return pdf.page.height - MARGIN - FOOT + LINE;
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

function printable(text: string): string {
  return text.replace(FOREIGN, "?");
}
