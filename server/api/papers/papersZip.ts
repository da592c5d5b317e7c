import { strToU8, zipSync } from "fflate";

import type { Papers } from "../../readmodel/audit/paperTable.ts";
import type { CollateralReport } from "../../readmodel/collateral/report.ts";
import { collateralPdf } from "./collateralPdf.ts";
import { papersPdf } from "./papersPdf.ts";
import { paperCsv, papersWorkbook } from "./spreadsheets.ts";

/** The files in the archive have no time of their own, so equal papers make equal bytes. */
const MADE = new Date(1980, 0, 1);

/** Working papers as an archive: the PDF, a CSV file for each table, the same as a workbook, proofs and statements. */
export async function papersZip(papers: Papers): Promise<Buffer> {
  return zipped(papers, "working-papers", await papersPdf(papers));
}

/** A collateral report as such an archive. */
export async function collateralZip(report: CollateralReport): Promise<Buffer> {
  return zipped(report, "collateral-report", await collateralPdf(report));
}

function zipped(papers: Papers | CollateralReport, name: string, pdf: Uint8Array): Buffer {
  const files: Record<string, Uint8Array> = { [`${name}.pdf`]: pdf, [`${name}.xlsx`]: papersWorkbook(papers) };
  for (const table of papers.tables) files[`${table.name}.csv`] = strToU8(paperCsv(table, papers));
  for (const [path, text] of papers.attachments) files[path] = strToU8(text);
  return Buffer.from(zipSync(files, { mtime: MADE }));
}
