import { constants, getPriority, setPriority } from "node:os";

import { serveApart } from "../../base/apart.ts";
import type { ArchivePlace } from "../../store/archive/archive.ts";
import { openStore, type StoreOptions } from "../../store/store.ts";
import { addFinalDays } from "./adding.ts";

// Reports and requests come first. Only Linux gives a thread a priority of its own, and only root may raise one.
if (process.platform === "linux") setPriority(Math.max(getPriority(), constants.priority.PRIORITY_BELOW_NORMAL));

const jobs = {
  async add(options: StoreOptions, place: ArchivePlace) {
    const store = await openStore({ ...options, connectionCount: 1, log: () => undefined });
    return await addFinalDays(store, place).finally(() => store.close());
  },
};
export type RecordJobs = typeof jobs;

serveApart(jobs);
