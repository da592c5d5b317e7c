import { Failure, codeOf } from "../base/failure.ts";
import type { Deployment } from "../protocol/deployment.ts";
import type { Db, Transact } from "../store/db.ts";
import { forgetAll, headBlock, lockBlocks } from "./events.ts";
import { startFollower, type FollowOptions } from "./follow.ts";
import type { Store } from "../store/store.ts";

// Reads the chain again into a second schema, compares that with the stored events, and replaces them. The whole read
// model is computed from these events. A server that uses this database can go on meanwhile.

export interface RebuildOptions {
  readonly store: Pick<Store, "transaction">;
  readonly provider: FollowOptions["provider"];
  readonly deployment: Deployment;
  readonly rangeCount?: number;
  /** Only compares, and changes nothing. */
  readonly isDry?: boolean;
  readonly onProgress?: (block: bigint) => void;
}

export interface Rebuilt {
  readonly headBlock: bigint;
  readonly eventCount: number;
  /**
   * Events that are on the chain but were not stored, and events that were stored but are not on the chain; both up to
   * the older of the two heads.
   */
  readonly missingCount: number;
  readonly strayCount: number;
  /** How many stored sums of class tokens' events were wrong before they were replaced. */
  readonly wrongSumCount: number;
  readonly isReplaced: boolean;
}

const SCHEMA = "rebuilding";
const NO_RIGHT = "42501";
const EVENT = "block, log_index, tx_hash, address, contract, name, args";
const PLACED = `${EVENT}, (select b.hash from SCHEMA.blocks b where b.number = e.block) block_hash`;

/** Lets one process at a time rebuild this database; others wait. */
const LOCK = 7_204_113_907n;

export async function rebuild(options: RebuildOptions): Promise<Rebuilt> {
  const { transaction } = options.store;
  const ownPath = await transaction(open);
  try {
    const aside = storeAside(transaction, ownPath);
    const follower = startFollower({
      store: aside,
      provider: reported(options),
      deployment: options.deployment,
      ...(options.rangeCount === undefined ? {} : { rangeCount: options.rangeCount }),
    });
    await follower.catchUp();
    return await transaction((tx) => compareAndReplace(tx, options.isDry === true));
  } finally {
    await transaction((tx) => tx.query(`drop schema if exists ${SCHEMA} cascade`));
  }
}

/** Makes the second schema, and returns the search path of the first. */
async function open(tx: Db): Promise<string> {
  await tx.query("select pg_advisory_xact_lock($1)", [LOCK]);
  await tx.query(`drop schema if exists ${SCHEMA} cascade`); // left over from an interrupted rebuild
  await tx.query(`create schema ${SCHEMA}`).catch((error: unknown) => {
    if (codeOf(error) !== NO_RIGHT) throw error;
    throw new Failure(
      "Store_NoRight",
      "the database's user may not create the schema for a rebuild; ask its owner to run: grant create on database NAME to USER",
      { cause: error },
    );
  });
  await tx.query(`create table ${SCHEMA}.blocks (like blocks including all)`);
  await tx.query(`create table ${SCHEMA}.events (like events including all)`);
  await tx.query(`alter table ${SCHEMA}.events add foreign key (block) references ${SCHEMA}.blocks on delete cascade`);
  const { rows } = await tx.query<{ search_path: string }>("show search_path");
  return rows[0]!.search_path;
}

/** A store that reads and writes blocks and events in the second schema. */
function storeAside(transaction: Transact, ownPath: string): Pick<Store, "db" | "transaction"> {
  const within: Transact = (work) =>
    transaction(async (tx) => {
      await tx.query(`set local search_path to ${SCHEMA}, ${ownPath}`);
      return await work(tx);
    });
  const db: Db = { query: (text, values) => within((tx) => tx.query(text, values)) };
  return { db, transaction: within };
}

/** A provider that reports the last block whose logs were read. */
function reported({ provider, onProgress }: RebuildOptions): FollowOptions["provider"] {
  return {
    ...(provider.logReaders && { logReaders: provider.logReaders }),
    send: (async (method: string, params: unknown[]) => {
      const answer: unknown = await provider.send(method, params);
      const { toBlock } = (params[0] ?? {}) as { toBlock?: string };
      if (method === "eth_getLogs" && toBlock !== undefined) onProgress?.(BigInt(toBlock));
      return answer;
    }) as FollowOptions["provider"]["send"],
  };
}

async function compareAndReplace(tx: Db, isDry: boolean): Promise<Rebuilt> {
  await lockBlocks(tx);
  const kept = await headBlock(tx);
  const { rows: heads } = await tx.query<{ number: bigint }>(`select max(number) number from ${SCHEMA}.blocks`);
  const head = heads[0]?.number ?? 0n;
  const until = kept === undefined || kept.number < head ? (kept?.number ?? -1n) : head;
  const placed = (prefix: string) =>
    `select ${PLACED.replace("SCHEMA.", prefix)} from ${prefix}events e where e.block <= $1`;
  const only = async (one: string, other: string) => {
    const { rows } = await tx.query<{ count: bigint }>(
      `select count(*) count from (${placed(one)} except ${placed(other)}) d`,
      [until],
    );
    return Number(rows[0]?.count ?? 0n);
  };
  const missingCount = await only(`${SCHEMA}.`, "");
  const strayCount = await only("", `${SCHEMA}.`);
  const { rows: counts } = await tx.query<{ count: bigint }>(`select count(*) count from ${SCHEMA}.events`);
  // If nothing differs and newer blocks were stored meanwhile, the old events stay: the new ones lack those blocks. If
  // something differs, they are replaced, and the follower reads the newer blocks again.
  const wrongSumCount = await countWrongSums(tx);
  const differenceCount = missingCount + strayCount + wrongSumCount;
  const isReplaced = !isDry && (differenceCount > 0 || kept === undefined || kept.number <= head);
  if (isReplaced) {
    await forgetAll(tx); // the triggers then rebuild the sums from zero
    await tx.query(`insert into blocks select * from ${SCHEMA}.blocks`);
    await tx.query(`insert into events select * from ${SCHEMA}.events`);
  } else if (!isDry) {
    // Versions up to 0.4.0 did not store these two columns.
    await tx.query(
      `update events e set tx_index = n.tx_index, log_data = n.log_data from ${SCHEMA}.events n
       where e.tx_index is null and e.block = n.block and e.log_index = n.log_index`,
    );
  }
  return {
    headBlock: head,
    eventCount: Number(counts[0]?.count ?? 0n),
    missingCount,
    strayCount,
    wrongSumCount,
    isReplaced,
  };
}

/** How many of the sums that triggers keep differ from the events that are stored. */
async function countWrongSums(tx: Db): Promise<number> {
  const differing = (sums: string, key: string, isEmpty: string) =>
    `select ${key} from ((select * from ${sums} except select * from ${sums}_of_events)
       union all (select * from ${sums}_of_events except select * from ${sums})) d where not (${isEmpty})`;
  const { rows } = await tx.query<{ count: bigint }>(
    `select (select count(*) from (${differing("class_balances", "distinct token, account", "shares = 0")}) b)
       + (select count(*) from (${differing(
         "class_incomes",
         "distinct token",
         "interest = 0 and repaid = 0 and lost = 0 and claimed = 0",
       )}) i) count`,
  );
  return Number(rows[0]?.count ?? 0n);
}
