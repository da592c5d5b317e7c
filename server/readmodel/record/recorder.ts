import { openApart } from "../../base/apart.ts";
import { messageOf } from "../../base/failure.ts";
import type { Follower } from "../../chain/follow.ts";
import type { Archive } from "../../store/archive/archive.ts";
import { urlOfEmbedded, type Store, type StoreOptions } from "../../store/store.ts";
import { viewsOf } from "../views.ts";
import { findLastHour } from "./plan.ts";
import type { RecordJobs } from "./recordThread.ts";

// Adds each Final day to the service record, in a thread with a connection of its own. Of several servers on one
// database, one does the work.

const LOOK_MS = 5_000;
/** The wait before missing files are looked for again, and before another attempt after a failure. */
const [GAP_RETRY_MS, FAILURE_RETRY_MS] = [900_000, 60_000];

interface Followed {
  readonly store: Store;
  readonly archive: Pick<Archive, "place">;
  readonly follower: Pick<Follower, "isCurrent">;
}

/** `options` are those with which the store was opened. Returns the function that stops the work. */
export function startRecorder(
  { store, archive, follower }: Followed,
  { dataDir, databaseUrl = urlOfEmbedded(store.embedded!), statementTimeoutMs }: StoreOptions,
  log: (line: string) => void,
): () => Promise<void> {
  const thread = openApart<RecordJobs>(new URL("./recordThread.ts", import.meta.url));
  let tried: { hash: string | undefined; againMs: number } | undefined;
  let running: Promise<void> | undefined;
  let isStopped = false;

  const look = async () => {
    if (!follower.isCurrent()) return;
    const hash = (await viewsOf(store)(findLastHour))?.reportHash;
    if (hash === tried?.hash && performance.now() < (tried?.againMs ?? Infinity)) return;
    const lock = await store.tryLock("service record");
    if (lock === undefined) return;
    try {
      if (isStopped) return;
      const isNewDay = hash !== tried?.hash;
      tried = { hash, againMs: performance.now() + FAILURE_RETRY_MS };
      const { isWhole, troubles } = await thread.run(
        "add",
        { dataDir, databaseUrl, statementTimeoutMs },
        archive.place,
      );
      tried.againMs = isWhole ? Infinity : performance.now() + GAP_RETRY_MS;
      if (isNewDay) for (const trouble of troubles) log(`service record: ${trouble}`);
    } finally {
      await lock.release();
    }
  };
  const turn = () => {
    running ??= look()
      .catch((error: unknown) => {
        if (!isStopped) log(`cannot add to the service record; trying again: ${messageOf(error)}`);
      })
      .finally(() => (running = undefined));
  };
  const timer = setInterval(turn, LOOK_MS).unref();
  turn();
  return async () => {
    isStopped = true;
    clearInterval(timer);
    await thread.stop();
    await running;
  };
}
