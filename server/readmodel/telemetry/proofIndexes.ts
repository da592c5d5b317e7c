import { Worker } from "node:worker_threads";

import { RetryLater as Busy } from "../../base/retryLater.ts";
import { Failure } from "../../base/failure.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { openQueue } from "../../base/queue.ts";
import type { Archive } from "../../store/archive/archive.ts";
import type { ArchivedSet } from "../../store/archive/archivedSet.ts";
import type { Files } from "../../store/files.ts";
import { buildProofIndex, sizeOf, type ProofIndex } from "./proofIndex.ts";

/** Indexes of published reading sets, built on request. */
export interface Proofs {
  /** Undefined if the set is not stored here. */
  indexOf(dataHash: Hex): Promise<ProofIndex | undefined>;
  /** The set in the archive; undefined if it is not there, or if `indexOf` is quick. */
  archivedOf?(dataHash: Hex): Promise<{ set: ArchivedSet; domain: Hex } | undefined>;
}

export interface ProofsOptions {
  readonly files: Files;
  readonly archive?: Archive | undefined;
  /** The domain separator that readings are signed with. */
  readonly domain: Hex;
  /** Bytes of memory that the kept indexes may take together. The newest one is kept in any case. */
  readonly keptBytes?: number;
}

// An index of 1,000,000 devices takes about 160 MB. So there is room for one of that size, or for hundreds of small
// ones.
const KEPT_BYTES = 256 << 20;
/** Sets that take more bytes on disk are read in a thread of their own. */
const THREAD_BYTES = 1 << 18;
const WAITING_COUNT = 16;
/** How long a refused caller should wait before it asks again. */
const RETRY_MS = 5_000;

/** Keeps the indexes that were used last. Only one is built at a time, since that takes a core and its set's memory. */
export function openProofs({ files, archive, domain, keptBytes = KEPT_BYTES }: ProofsOptions): Proofs {
  const kept = new Map<Hex, ProofIndex>();
  const building = new Map<Hex, Promise<ProofIndex>>();
  const queue = openQueue();

  const keep = (dataHash: Hex, index: ProofIndex) => {
    kept.delete(dataHash);
    kept.set(dataHash, index);
    let bytes = 0;
    for (const one of kept.values()) bytes += sizeOf(one);
    for (const [oldest, one] of kept) {
      if (bytes <= keptBytes || oldest === dataHash) break;
      kept.delete(oldest);
      bytes -= sizeOf(one);
    }
  };

  const build = async (dataHash: Hex, isLarge: boolean): Promise<ProofIndex> => {
    const index = isLarge
      ? await buildApart(files.folder, domain, dataHash)
      : await buildProofIndex(domain, dataHash, files.open("readings", dataHash));
    keep(dataHash, index);
    return index;
  };

  return {
    async archivedOf(dataHash) {
      if (kept.has(dataHash)) return undefined;
      const file = await files.find("readings", dataHash);
      const set =
        file !== undefined && file.storedByteCount <= THREAD_BYTES ? undefined : await archive?.setOf(dataHash);
      return set && { set, domain };
    },

    async indexOf(dataHash) {
      const found = kept.get(dataHash);
      if (found !== undefined) {
        keep(dataHash, found);
        return found;
      }
      const file = await files.find("readings", dataHash);
      if (file === undefined) return undefined;
      const started = building.get(dataHash);
      if (started !== undefined) return await started;
      if (building.size >= WAITING_COUNT) {
        throw new Busy(
          "Proofs_Busy",
          "the server is preparing the proofs of other epochs; try again later",
          false,
          RETRY_MS,
        );
      }
      const turn = queue.run(() => build(dataHash, file.storedByteCount > THREAD_BYTES));
      building.set(dataHash, turn);
      try {
        return await turn;
      } finally {
        building.delete(dataHash);
      }
    },
  };
}

function buildApart(folder: string, domain: Hex, dataHash: Hex): Promise<ProofIndex> {
  return new Promise((resolve, reject) => {
    const worker = new Worker(new URL("./proofThread.ts", import.meta.url), {
      workerData: { folder, domain, dataHash },
    });
    worker.once("message", (answer: { index: ProofIndex } | { code: string; message: string }) => {
      if ("index" in answer) resolve(answer.index);
      else reject(new Failure(answer.code, answer.message));
      void worker.terminate();
    });
    worker.once("error", reject);
    worker.once("exit", () =>
      reject(
        new Failure(
          "Proofs_Failed",
          `the thread that prepares the proofs for ${dataHash} ended unexpectedly; check the machine's free memory, and try again`,
        ),
      ),
    );
  });
}
