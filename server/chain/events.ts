import type { Hex } from "../protocol/bytes.ts";
import type { Json } from "../protocol/eventJson.ts";
import type { Db } from "../store/db.ts";
import { fitToEncoding } from "../store/encoding.ts";
import { bytes } from "../store/queries.ts";
import { eventSql } from "./eventFields.ts";

// Queries on the blocks and events that the follower stored.

export interface BlockRow {
  number: bigint;
  hash: Hex;
  /** Unix seconds. */
  time: bigint;
}

export interface EventRow {
  block: bigint;
  logIndex: number;
  txHash: Hex;
  /** With the checksum of EIP-55. */
  address: string;
  contract: string;
  name: string;
  /** By name; integers are decimal strings. */
  args: Record<string, Json>;
  txIndex?: number;
  /** The log's data, if the event has a text: `args` cannot hold one that is not UTF-8. */
  logData?: Hex;
}

/** The events up to a head, as one transaction sees them. */
export interface View {
  readonly db: Db;
  readonly head: BlockRow;
}

/** Works on the items one after the other, because a database connection answers one query at a time. */
export async function inTurn<T, R>(items: readonly T[], work: (item: T) => Promise<R>): Promise<R[]> {
  const results: R[] = [];
  for (const item of items) results.push(await work(item));
  return results;
}

const BLOCK = "number, hash, time";
const LOCK = 7_204_113_906n; // advisory lock, held by the process that writes blocks

/** Begins the name of a mark which says that the stored events were read with the successor of a replaced contract. */
export const REPLACED_MARK = "replaced ";

/** Lets one transaction at a time write blocks. */
export async function lockBlocks(tx: Db): Promise<void> {
  await tx.query("select pg_advisory_xact_lock($1)", [LOCK]);
}

/** The newest stored block. */
export async function headBlock(db: Db): Promise<BlockRow | undefined> {
  const { rows } = await db.query<BlockRow>(`select ${BLOCK} from blocks order by number desc limit 1`);
  return rows[0];
}

/** The newest stored block that is not younger than a time. */
export async function settledBlock(db: Db, time: bigint): Promise<BlockRow | undefined> {
  const { rows } = await db.query<BlockRow>(
    `select ${BLOCK} from blocks where time <= $1 order by number desc limit 1`,
    [time],
  );
  return rows[0];
}

/** Stored blocks up to a number, the newest first. */
export async function blocksDownFrom(db: Db, number: bigint, limit: number): Promise<BlockRow[]> {
  const { rows } = await db.query<BlockRow>(
    `select ${BLOCK} from blocks where number <= $1 order by number desc limit $2`,
    [number, limit],
  );
  return rows;
}

/** Deletes the blocks above a number, with their events. */
export async function forgetAbove(db: Db, number: bigint): Promise<void> {
  await db.query("delete from blocks where number > $1", [number]);
}

/** Deletes all blocks and events, and the sums that triggers keep of them. */
export async function forgetAll(db: Db): Promise<void> {
  // The events go first, which makes deleting the blocks fast.
  for (const table of ["events", "blocks", "class_balances", "class_incomes"]) await db.query(`delete from ${table}`);
}

/**
 * Deletes blocks that nothing needs. It looks at the first `limit` stored blocks from one number to another, and returns
 * the last that it looked at. Blocks with events stay. So do the very first block, which all branches of the chain have,
 * and the last block of each month, which monthly reports name.
 */
export async function pruneBlocks(db: Db, from: bigint, to: bigint, limit: number): Promise<bigint> {
  const { rows } = await db.query<{ last: bigint | null }>(
    `with seen as (
       select number, to_char(to_timestamp(time) at time zone 'UTC', 'YYYY-MM') as month
       from blocks where number between $1 and $2 order by number limit $3
     ), followed as (select number, month, lead(month) over (order by number) as next_month from seen),
     pruned as (
       delete from blocks b using followed f where b.number = f.number and f.month = f.next_month
         and b.number > (select min(number) from blocks) and not exists (select 1 from events e where e.block = b.number)
     ) select max(number) last from seen`,
    [from, to, limit],
  );
  return rows[0]?.last ?? from;
}

export async function insertBlocks(db: Db, blocks: readonly BlockRow[]): Promise<void> {
  await db.query(
    `insert into blocks (number, hash, time) select * from unnest($1::int8[], $2::bytea[], $3::int8[])
     on conflict do nothing`,
    [blocks.map(({ number }) => number), blocks.map(({ hash }) => bytes(hash)), blocks.map(({ time }) => time)],
  );
}

export async function insertEvents(db: Db, events: readonly EventRow[]): Promise<void> {
  await db.query(
    `insert into events (block, log_index, tx_hash, address, contract, name, args, tx_index, log_data)
     select * from unnest($1::int8[], $2::int4[], $3::bytea[], $4::text[], $5::text[], $6::text[], $7::jsonb[],
       $8::int4[], $9::bytea[])`,
    [
      events.map(({ block }) => block),
      events.map(({ logIndex }) => logIndex),
      events.map(({ txHash }) => bytes(txHash)),
      events.map(({ address }) => address),
      events.map(({ contract }) => contract),
      events.map(({ name }) => name),
      await fitToEncoding(
        db,
        events.map(({ args }) => JSON.stringify(args)),
      ),
      events.map(({ txIndex }) => txIndex ?? null),
      events.map(({ logData }) => (logData === undefined ? null : bytes(logData))),
    ],
  );
}

/** Those of these events that are not stored. */
export async function unstored<Event extends EventRow>(db: Db, events: readonly Event[]): Promise<Event[]> {
  const { rows } = await db.query<{ place: bigint }>(
    `select place from unnest($1::int8[], $2::int4[]) with ordinality n (block, log_index, place)
     where not exists (select 1 from events e where e.block = n.block and e.log_index = n.log_index)`,
    [events.map(({ block }) => block), events.map(({ logIndex }) => logIndex)],
  );
  return rows.map(({ place }) => events[Number(place) - 1]!);
}

/** The first block of which one of these events is not stored; undefined if all are. */
export async function firstMissing(
  db: Db,
  events: readonly Pick<EventRow, "block" | "logIndex" | "txHash">[],
): Promise<bigint | undefined> {
  const { rows } = await db.query<{ block: bigint | null }>(
    `select min(n.block) block from unnest($1::int8[], $2::int4[], $3::bytea[]) n (block, log_index, tx_hash)
     where not exists (select 1 from events e
       where e.block = n.block and e.log_index = n.log_index and e.tx_hash = n.tx_hash)`,
    [
      events.map(({ block }) => block),
      events.map(({ logIndex }) => logIndex),
      events.map(({ txHash }) => bytes(txHash)),
    ],
  );
  return rows[0]?.block ?? undefined;
}

/** Facilities and class tokens that the factory has announced, each with the name of its contract. */
export async function announced(db: Db): Promise<{ address: string; contract: "facility" | "classToken" }[]> {
  const created = eventSql("facilities", "FacilityCreated", "e");
  const { rows } = await db.query<{ facility: string; tokens: string[] }>(
    `select ${created.text("facility")} facility, ${created.json("classTokens")} tokens from events e
     where ${created.is} order by e.block, e.log_index`,
  );
  return rows.flatMap(({ facility, tokens }) => [
    { address: facility, contract: "facility" as const },
    ...tokens.map((address) => ({ address, contract: "classToken" as const })),
  ]);
}
