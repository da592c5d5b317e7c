import { Failure, messageOf } from "../base/failure.ts";
import { isOutage } from "../base/outage.ts";
import type { Deployment } from "../protocol/deployment.ts";
import type { Store } from "../store/store.ts";
import type { CallProvider } from "./contractCalls.ts";
import { contractsAfter } from "./contractsAt.ts";
import { differenceIn, talliesOf } from "./counters.ts";
import { blocksDownFrom, headBlock, type BlockRow } from "./events.ts";
import { blockCountIn } from "./logs.ts";

// Finds out whether stored events are missing, and looks for them. The search only adds events, so a node that has pruned
// its history cannot make a database worse. It goes backwards from the head, because most holes are recent.

/** What reading some blocks again from every node has brought. */
export interface Mended {
  readonly readCount: number;
  readonly addedCount: number;
  /** Whether a facility was added. Its later events were never asked for. */
  readonly hasNewContract: boolean;
}

export interface CompletenessOptions {
  readonly store: Pick<Store, "db" | "transaction">;
  readonly provider: CallProvider;
  readonly deployment: Deployment;
  readonly mend: (from: bigint, to: bigint) => Promise<Mended>;
  readonly log: (line: string) => void;
}

export interface Completeness {
  /** Compares if that is due, and searches on a difference. Throws if one remains. `everyMs` is given for a turn. */
  demand(everyMs?: number): Promise<void>;
  /** Cause and remedy while events are known to be missing. */
  readonly gap: () => string | undefined;
  /** The time of the newest block at which the contracts agreed with the events; 0 if they do not. */
  agreedAt(): bigint;
}

/** The first block of each such interval is compared. It divides the hour, so oracles need not wait for a comparison. */
const EVERY_SEC = 600n;
/** If a chain's clock runs fast, only the first comparison of so many takes a page of the long lists. */
const PAGED = { everyMs: 300_000, everyCount: 6 };
/** A turn searches for about this time. */
const SEARCH_MS = 5_000;
const FIRST_RANGE_COUNT = 1_000n;
/** A range is held in memory. Most of it is reports, which come every hour: those of 350 lots take 150 MB a month. */
const MOST_RANGE_SEC = 30 * 86_400;
/** A local chain jumps in time, and its ranges must not shrink for that. */
const LEAST_MOST_COUNT = 100_000;
/** The pause after a search in vain doubles up to this. */
const LAST_PAUSE_MS = 6 * 3_600_000;
/** The most turns that are left out after the node has not answered a comparison. */
const UNANSWERED_COUNT = 8;

/** The most blocks that are read together, on a chain that is as fast as it was between two blocks. */
export function mostRangeCount(from: BlockRow, to: BlockRow): number {
  const blockSec = Number(to.time - from.time) / Math.max(1, Number(to.number - from.number));
  return Math.max(LEAST_MOST_COUNT, blockCountIn(MOST_RANGE_SEC, blockSec));
}

export function openCompleteness({ store, provider, deployment, mend, log }: CompletenessOptions): Completeness {
  let compared: BlockRow | undefined;
  let difference: string | undefined;
  /** Why the last search ended before the deployment's block. */
  let obstacle = "";
  let paged: { page: number; atMs: number; skippedCount: number } | undefined;
  let search: { to: bigint; count: bigint; hasAdded: boolean } | undefined;
  const [asking, searching] = [openPause(), openPause()];

  const incomplete = () =>
    new Failure(
      "Follow_Incomplete",
      `events are missing (${difference}${obstacle}); they are read again from every node; if this lasts, add a node with all events since the deployment to RACKBOND_RPC_URL, or make Reth keep its receipts`,
    );

  const gap = () => difference && incomplete().message;

  const compare = async (isWhole: boolean): Promise<void> => {
    const { head, page, tallies } = await store.transaction(async (db) => {
      await db.query("set transaction isolation level repeatable read, read only");
      const head = (await headBlock(db))!;
      // A program that restarts often still reaches every page.
      paged ??= { page: Number(head.time / EVERY_SEC), atMs: 0, skippedCount: 0 };
      const isDue = Date.now() - paged.atMs >= PAGED.everyMs || ++paged.skippedCount >= PAGED.everyCount;
      const page = isWhole || isDue || difference !== undefined ? paged.page : undefined;
      return { head, page, tallies: await talliesOf(db, { deployment, page }) };
    });
    try {
      const found = await differenceIn(tallies, contractsAfter(provider, deployment.addresses, head));
      if (found === undefined && difference !== undefined) log("the missing events were found");
      else if (found !== undefined && difference === undefined) log(`events are missing (${found}); searching`);
      // A new difference is confirmed in the next turn, in case one node has answered wrongly.
      [compared, difference] = [found !== undefined && difference === undefined ? undefined : head, found];
    } catch (error) {
      // This is no evidence of a hole. After a long search, for example, a full node has dropped the block's state.
      log(
        `the events up to block ${head.number} cannot be compared with the contracts, which an oracle needs before it votes: ${messageOf(error)}; if this lasts, use a node that answers eth_call at a block's hash`,
      );
      asking.lengthen(UNANSWERED_COUNT);
      if (difference !== undefined) compared = undefined;
      return;
    }
    asking.end();
    if (difference !== undefined) return;
    if (page !== undefined) paged = { page: page + 1, atMs: Date.now(), skippedCount: 0 };
    [search, obstacle] = [undefined, ""];
    searching.end();
  };

  /** Goes on with the search for a time. Returns false if it has reached the oldest block that a node gives. */
  const searchUntil = async (untilMs: number): Promise<boolean> => {
    const first = BigInt(deployment.startBlock);
    const [[base], head] = [await blocksDownFrom(store.db, first, 1), (await headBlock(store.db))!];
    const mostCount = mostRangeCount(base ?? head, head);
    while (difference !== undefined && performance.now() < untilMs) {
      search ??= { to: (await headBlock(store.db))!.number, count: FIRST_RANGE_COUNT, hasAdded: false };
      const { to, count, hasAdded } = search;
      const from = to - count < first ? first : to - count + 1n;
      const startedMs = performance.now();
      const found = await mend(from, to).catch((error: unknown) => {
        if (isOutage(error)) throw error; // the next turn goes on here
        obstacle = `; no node gives blocks ${from} to ${to}: ${messageOf(error)}`;
      });
      if (found === undefined && count > FIRST_RANGE_COUNT) {
        search.count = count / 2n; // a node that prunes may still have the newer half
        continue;
      }
      const isQuick = performance.now() - startedMs < SEARCH_MS / 2 && 2n * count <= mostCount;
      search = { to: from - 1n, count: isQuick ? 2n * count : count, hasAdded: (found?.addedCount ?? 0) > 0 };
      // A hole may hide more than what is counted, so the search goes on until it finds events that were all stored.
      if (found?.readCount === 0) search.hasAdded = hasAdded;
      if (found?.hasNewContract === true) search = undefined;
      else if (found === undefined || from === first) {
        search = undefined;
        await compare(true);
        return false;
      } else if (hasAdded && !search.hasAdded) await compare(true);
    }
    return true;
  };

  return {
    gap,
    agreedAt: () => (difference === undefined ? (compared?.time ?? 0n) : 0n),
    async demand(everyMs) {
      const head = (await headBlock(store.db))!;
      if (compared !== undefined && (await blocksDownFrom(store.db, compared.number, 1))[0]?.hash !== compared.hash)
        compared = undefined; // a re-org
      const isTurn = everyMs !== undefined;
      const isDue = !isTurn || compared === undefined || head.time / EVERY_SEC !== compared.time / EVERY_SEC;
      const isNew = head.hash !== compared?.hash || difference !== undefined;
      if (isDue && isNew && search?.hasAdded !== true && (!isTurn || asking.isOver())) await compare(!isTurn);
      if (difference !== undefined && (!isTurn || searching.isOver())) {
        const isOn = await searchUntil(isTurn ? performance.now() + SEARCH_MS : Infinity);
        if (!isOn && gap() !== undefined) searching.lengthen(LAST_PAUSE_MS / (everyMs ?? LAST_PAUSE_MS));
      }
      if (difference !== undefined) throw incomplete();
    },
  };
}

/** A pause in turns, which doubles after each failure. */
function openPause() {
  let [count, leftCount] = [0, 0];
  return {
    isOver: () => leftCount-- <= 0,
    lengthen: (mostCount: number) => void ([leftCount, count] = [count, Math.min(2 * count + 1, mostCount)]),
    end: () => void ([count, leftCount] = [0, 0]),
  };
}
