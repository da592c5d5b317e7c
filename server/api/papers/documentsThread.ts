import { serveApart } from "../../base/apart.ts";
import { reportWorkbook } from "../reportTable.ts";
import { invoicePdf } from "./invoicePdf.ts";
import { reportPdf } from "./report/reportPdf.ts";
import { statementPdf } from "./statementPdf.ts";

// Lays out the short documents. They have their own thread, so that they never wait for a large fleet's papers.

const jobs = { invoicePdf, reportPdf, reportWorkbook, statementPdf };
export type DocumentJobs = typeof jobs;

serveApart(jobs);
