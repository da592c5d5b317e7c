import { fontsFor } from "../../../base/pdfFile.ts";
import { utcText } from "../../../protocol/calendar.ts";
import type { ReportFacts } from "../../../readmodel/facility/reportFacts.ts";
import { openPdf, unprintableNote } from "../../../wording/papers/bookletPdf.ts";
import { writeLedger } from "./ledger.ts";
import { writeBudget, writeMeters } from "./meters.ts";
import { monthText, paperOf, shortened } from "./paper.ts";
import { writeInvoices, writeTranches, writeWaterfalls } from "./payments.ts";
import { writeChecks, writeCovenants, writeNext } from "./performance.ts";
import { good, pale, Sheet } from "./sheet.ts";
import { writeSummary } from "./summary.ts";

/** A monthly report as a PDF, with links to a portal. Equal facts give equal files. */
export async function reportPdf(facts: ReportFacts, portalUrl: string): Promise<Buffer> {
  const { report, names, lots, bonds } = facts;
  const paper = paperOf(facts);
  const kind = "Monthly investor report";
  const fonts = await fontsFor(JSON.stringify([report, names, lots, bonds.symbol]));
  const { pdf, face, end } = openPdf(
    { kind, title: report.name, datedOn: utcText(report.untilAt).slice(0, 10) },
    { fonts },
  );
  const name = { text: good(shortened(report.name).toUpperCase()), size: 9, spacing: 0.8 };
  const sheet = new Sheet(pdf, face, [name, pale(`${kind}, ${monthText(report.fromAt)}`)]);
  writeSummary(sheet, paper);
  writeTranches(sheet, paper);
  writeWaterfalls(sheet, paper);
  writeInvoices(sheet, paper);
  writeCovenants(sheet, paper);
  writeMeters(sheet, paper);
  writeNext(sheet, paper);
  writeChecks(sheet, paper, portalUrl);
  writeLedger(sheet, paper);
  writeBudget(sheet, paper);
  sheet.note(sheet.hasUnprintable && unprintableNote("the portal"));
  sheet.writeFeet(
    `Facility ${report.facility}. Amounts in ${paper.symbol}, token ${report.asset}.\n` +
      `From the chain’s events up to block ${report.block}, ${report.blockHash}.`,
  );
  return Buffer.from(await end());
}
