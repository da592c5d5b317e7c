import PDFDocument from "pdfkit";

import { decimalText, roundedColumns, roundedParts } from "../wording/shownAmounts.ts";
import type { MonthlyReport } from "../schemas/reports.ts";
import { utcText } from "../protocol/calendar.ts";
import { sectionsOf, type ReportSection } from "./reportTable.ts";

// A monthly report as a PDF to print: A4, two columns of figures, and at the foot of each page the block that they were
// computed from. The file does not depend on when or where it is made: equal reports give equal files.

type Paper = InstanceType<typeof PDFDocument>;

const MARGIN = 48;
const GUTTER = 28;
const LINE = 15;
const HEAD = 30;
const FOOT = 40;
/** The lines that fit a column of the first page. */
const MAX_LINE_COUNT = 30;
const INK = "#1b2430";
const PALE = "#66727f";
const RULE = "#d5dae0";
const ACCENT = "#17616b";
const BAD = "#b3261e";

/** The report as a PDF. */
export async function reportPdf(report: MonthlyReport): Promise<Buffer> {
  const paper = new PDFDocument({
    size: "A4",
    margin: MARGIN,
    bufferPages: true,
    lang: "en",
    displayTitle: true,
    info: {
      Title: latin(`${report.name}: report of ${report.month}`),
      Author: "Rackbond",
      CreationDate: new Date(Number(report.untilAt) * 1000),
    },
  });
  const done = new Promise<Buffer>((resolve, reject) => {
    const pieces: Buffer[] = [];
    paper.on("data", (piece: Buffer) => pieces.push(piece));
    paper.on("end", () => resolve(Buffer.concat(pieces)));
    paper.on("error", reject);
  });
  writeHead(paper, report);
  writeColumns(paper, printedSections(report));
  writeFeet(paper, report);
  paper.end();
  return await done;
}

/** The figures as they are printed, with amounts in cents. The CSV and the workbook have every digit. */
function printedSections(report: MonthlyReport): ReportSection[] {
  return sectionsOf(withRoundedParts(report)).map((section) => ({
    ...section,
    lines: section.lines.map(({ item, label = item, value, unit, assets = null }) => ({
      item: label,
      value: assets === null ? grouped(value) : decimalText(BigInt(assets), report.assetDecimalCount),
      unit,
    })),
  }));
}

/** A report in which the movements of each balance, and the parts of the arrears, add up in cents. */
function withRoundedParts(report: MonthlyReport): MonthlyReport {
  const { assetDecimalCount, cash, classes, arrears, energy } = report;
  const moved = <Name extends string, Part extends Record<Name, string>>(
    part: Part,
    opening: string,
    signs: Record<Name, bigint>,
  ): Part => {
    const names = Object.keys(signs) as Name[];
    const changes = roundedParts(
      names.map((name) => BigInt(part[name]) * signs[name]),
      assetDecimalCount,
      BigInt(opening),
    );
    return {
      ...part,
      ...Object.fromEntries(names.map((name, place) => [name, String(changes[place]! * signs[name])])),
    };
  };
  const variances = { loadVarianceAssets: 1n, pueVarianceAssets: 1n };
  return {
    ...report,
    cash: moved(cash, cash.startAssets, { rentAssets: 1n, otherAssets: 1n, feesAssets: -1n, classesAssets: -1n }),
    classes: classes.map((one) => moved(one, one.startAssets, { principalPaidAssets: -1n, lossAssets: -1n })),
    arrears: arrears && { ...arrears, parts: roundedColumns(arrears.parts, ["assets"], assetDecimalCount) },
    ...(energy?.comparison && {
      energy: { ...energy, comparison: moved(energy.comparison, energy.comparison.budgeted.powerAssets, variances) },
    }),
  };
}

function writeHead(paper: Paper, report: MonthlyReport): void {
  const { month, isOver, fromAt, untilAt } = report;
  const width = paper.page.width - 2 * MARGIN;
  paper.font("Helvetica-Bold").fontSize(9).fillColor(ACCENT).text("MONTHLY INVESTOR REPORT", { characterSpacing: 0.8 });
  paper.moveDown(0.3).fontSize(22).fillColor(INK).text(latin(report.name), { width });
  paper.font("Helvetica").fontSize(10).fillColor(PALE);
  paper.text(
    `${month}, ${utcText(fromAt)} to ${utcText(untilAt)}${isOver ? "" : " (not over: up to the block below)"}`,
  );
  paper.text(`Facility ${report.facility}`);
  paper.moveDown(1);
}

/** Sections flow down the left column, then down the right one, then on to the next page. */
function writeColumns(paper: Paper, sections: readonly ReportSection[]): void {
  const width = (paper.page.width - 2 * MARGIN - GUTTER) / 2;
  const bottom = paper.page.height - MARGIN - FOOT;
  let top = paper.y;
  let [column, y] = [0, top];
  for (const section of sections.flatMap(inColumns)) {
    if (y + HEAD + section.lines.length * LINE > bottom && y > top) {
      if (column === 1) {
        paper.addPage();
        top = MARGIN;
      }
      column = 1 - column;
      y = top;
    }
    y = writeSection(paper, section, MARGIN + column * (width + GUTTER), y, width);
  }
}

/** A section in pieces that each fit a column. */
function inColumns(section: ReportSection): ReportSection[] {
  const { lines } = section;
  return Array.from({ length: Math.ceil(lines.length / MAX_LINE_COUNT) }, (_, piece) => ({
    ...section,
    lines: lines.slice(piece * MAX_LINE_COUNT, (piece + 1) * MAX_LINE_COUNT),
  }));
}

function writeSection(paper: Paper, section: ReportSection, x: number, top: number, width: number): number {
  const { title, lines, isWarning = false } = section;
  const [ink, accent] = isWarning ? [BAD, BAD] : [INK, ACCENT];
  const once = { lineBreak: false, ellipsis: true };
  paper
    .font("Helvetica-Bold")
    .fontSize(10.5)
    .fillColor(ink)
    .text(latin(title), x, top, { ...once, width, height: LINE });
  let y = top + 17;
  paper
    .moveTo(x, y - 3)
    .lineTo(x + width, y - 3)
    .lineWidth(0.8)
    .strokeColor(accent)
    .stroke();
  for (const { item, value, unit } of lines) {
    const figure = latin(unit === "" ? value : `${value} ${unit}`);
    paper
      .font("Helvetica")
      .fontSize(9)
      .fillColor(PALE)
      .text(latin(item), x, y + 2, { ...once, width: width * 0.55, height: LINE });
    paper
      .fillColor(ink)
      .text(figure, x + width * 0.45, y + 2, { ...once, width: width * 0.55, height: LINE, align: "right" });
    y += LINE;
    paper
      .moveTo(x, y - 1)
      .lineTo(x + width, y - 1)
      .lineWidth(0.4)
      .strokeColor(RULE)
      .stroke();
  }
  return y + HEAD - LINE;
}

function writeFeet(paper: Paper, { block, blockHash, asset }: MonthlyReport): void {
  const { start, count } = paper.bufferedPageRange();
  for (let page = 0; page < count; page++) {
    paper.switchToPage(start + page);
    paper.page.margins.bottom = 0; // otherwise the footer would begin another page
    const y = paper.page.height - MARGIN - 18;
    const width = paper.page.width - 2 * MARGIN;
    paper.font("Helvetica").fontSize(7.5).fillColor(PALE);
    paper.text(`Computed from the chain's events up to block ${block}, ${blockHash}`, MARGIN, y, {
      width,
      lineBreak: false,
    });
    paper.text(`Settlement token ${asset}. Anyone can recompute these figures.`, MARGIN, y + 11, {
      width,
      lineBreak: false,
    });
    paper.text(`${page + 1} / ${count}`, MARGIN, y + 11, { width, align: "right", lineBreak: false });
  }
}

/** A figure with commas between its thousands. */
function grouped(value: string): string {
  if (!/^-?\d{4,}(\.\d+)?$/.test(value)) return value;
  const [whole = "", fraction] = value.split(".");
  const spaced = whole.replace(/\B(?=(\d{3})+$)/g, ",");
  return fraction === undefined ? spaced : `${spaced}.${fraction}`;
}

/** Replaces characters that the built-in fonts do not have. They have only Latin letters. */
function latin(text: string): string {
  return text.replace(/[^\x20-\x7e\xa0-\xff]/gu, "?");
}
