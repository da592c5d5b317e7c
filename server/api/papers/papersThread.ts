import { serveApart } from "../../base/apart.ts";
import { papersPdf } from "./papersPdf.ts";
import { papersZip } from "./papersZip.ts";

const jobs = { pdf: papersPdf, zip: papersZip };
export type PapersJobs = typeof jobs;

serveApart(jobs);
