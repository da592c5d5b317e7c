import { serveApart } from "../../base/apart.ts";
import { archiveSet, archivedHashes, faultOfSet } from "./archiving.ts";

const jobs = { archiveSet, archivedHashes, faultOfSet };
export type ArchivingJobs = typeof jobs;

serveApart(jobs);
