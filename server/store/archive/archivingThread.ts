import { serveApart } from "../../base/apart.ts";
import { archiveSet, archivedHashes } from "./archiving.ts";

const jobs = { archiveSet, archivedHashes };
export type ArchivingJobs = typeof jobs;

serveApart(jobs);
