import { strToU8, zipSync } from "fflate";

import type { Papers } from "../../readmodel/audit/paperTable.ts";
import { papersPdf } from "./papersPdf.ts";
import { paperCsv, papersWorkbook } from "./spreadsheets.ts";

/** The files in the archive have no time of their own, so equal papers make equal bytes. */
const MADE = new Date(1980, 0, 1);

/** Working papers as an archive: the PDF, a CSV file for each table, the same as a workbook, proofs and statements. */
export async function papersZip(papers: Papers): Promise<Buffer> {
  const files: Record<string, Uint8Array> = {
    "working-papers.pdf": await papersPdf(papers),
    "working-papers.xlsx": papersWorkbook(papers),
  };
  for (const table of papers.tables) files[`${table.name}.csv`] = strToU8(paperCsv(table, papers));
  for (const [path, text] of papers.attachments) files[path] = strToU8(text);
  return Buffer.from(zipSync(files, { mtime: MADE }));
}
