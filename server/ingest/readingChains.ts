import { searchId } from "../chain/roster.ts";
import { newestEpochOf, readingsAfter, type UndatedRow } from "../store/queries.ts";
import type { Store } from "../store/store.ts";
import { bytesOf, hexOf } from "../protocol/bytes.ts";
import { isPlainNext, packedBody, readingOfBody } from "../protocol/telemetry/packed.ts";
import { checkHiddenGrowth } from "../protocol/sealed/seal.ts";
import { checkAfter, checkGrowth } from "../protocol/telemetry/rules.ts";

/** The newest accepted reading of each node. The node's next reading must continue it. */
export interface Chains {
  /** Reads the newest readings of earlier runs. Must be called before anything is checked. */
  warmUp(nodeIds: BigInt64Array): Promise<void>;
  /** Begins a batch. Its readings must also continue each other. */
  begin(): { check(row: UndatedRow): void };
  /** Remembers a stored reading. */
  follow(row: UndatedRow): void;
  /** Forgets all nodes but these, which are in ascending order. */
  keepOnly(nodeIds: BigInt64Array): void;
}

/** How many epochs back the newest reading of a node is searched. Older ones are only in reported reading sets. */
const MAX_EPOCHS = 96n;
const PAGE_COUNT = 2_000;

type Link = Pick<UndatedRow, "body" | "readingHash" | "epoch">;

export function openChains(store: Store, oracleId: number): Chains {
  const newest = new Map<bigint, Link>();
  let warming: Promise<void> | undefined;

  const read = async (nodeIds: BigInt64Array) => {
    const newestEpoch = await newestEpochOf(store.db, oracleId);
    if (newestEpoch === undefined) return;
    const missing = new Set(nodeIds);
    for (let epoch = newestEpoch; epoch > newestEpoch - MAX_EPOCHS && missing.size > 0; epoch--) {
      let after = -1n;
      for (;;) {
        const rows = await readingsAfter(store.db, oracleId, epoch, after, PAGE_COUNT);
        for (const { nodeId, body, readingHash } of rows) {
          if (missing.delete(nodeId))
            newest.set(nodeId, { body: packedBody(body), epoch, readingHash: bytesOf(readingHash) });
        }
        if (rows.length < PAGE_COUNT) break;
        after = rows.at(-1)!.nodeId;
      }
    }
  };

  return {
    async warmUp(nodeIds) {
      warming ??= read(nodeIds);
      try {
        await warming;
      } catch (error) {
        warming = undefined;
        throw error;
      }
    },
    begin() {
      const inBatch = new Map<bigint, Link>();
      return {
        check(row) {
          const before = inBatch.get(row.nodeId) ?? newest.get(row.nodeId);
          requireOrder(row, before);
          if (before === undefined || before.epoch < row.epoch) inBatch.set(row.nodeId, row);
        },
      };
    },
    follow({ nodeId, epoch, body, readingHash }) {
      if ((newest.get(nodeId)?.epoch ?? -1n) >= epoch) return;
      // Copies, because a view would keep its whole batch in memory.
      newest.set(nodeId, { epoch, body: new Uint8Array(body), readingHash: new Uint8Array(readingHash) });
    },
    keepOnly(nodeIds) {
      for (const nodeId of newest.keys()) if (searchId(nodeIds, nodeId) < 0) newest.delete(nodeId);
    },
  };
}

/**
 * Checks that a reading continues the newest one of its node. A reading of the same epoch is not checked here: storing
 * it shows whether it is a repetition or a second reading. If this oracle missed a reading in between, or the reading
 * comes late, it checks only that no counter fell. Otherwise one lost reading would exclude the node for ever.
 */
function requireOrder(row: UndatedRow, before: Link | undefined): void {
  if (before === undefined || row.epoch === before.epoch || isPlainNext(row.body, before.body, before.readingHash))
    return;
  const [reading, last] = [readingOfBody(row.body), readingOfBody(before.body)];
  const [later, earlier] = row.epoch < before.epoch ? [last, reading] : [reading, last];
  if (later === last) checkGrowth(later, earlier);
  else checkAfter(reading, last, hexOf(before.readingHash));
  checkHiddenGrowth(later, earlier);
}
