import { getAddress, toQuantity, type EventFragment, type Interface } from "ethers";

import type { EventRow } from "../../chain/events.ts";
import type { RpcLog } from "../../chain/logs.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { forEachYielding } from "../../protocol/systemEvents.ts";
import type { Db } from "../../store/db.ts";
import { tooLarge, type Search } from "./search.ts";

// Searches the stored events as eth_getLogs searches a node, and turns them back into logs.

/** A contract's ABI, as its deployment's generation has it. */
type Abi = Pick<Interface, "encodeEventLog" | "forEachEvent">;

export interface FoundEvent extends Pick<EventRow, "block" | "logIndex" | "txHash" | "address" | "name" | "args"> {
  readonly txIndex: number | null;
  readonly logData: Hex | null;
  readonly blockHash: Hex;
  readonly time: bigint;
}

/** How many events a search may look at, and how many it may return. Only a single block can exceed these. */
const SCANNED = { count: 50_000, bytes: 32 << 20, size: "pg_column_size(e.args)" };
const RETURNED = { count: 10_000, bytes: 4 << 20, size: "octet_length(e.args::text)" };

/** The events that a search matches, in the chain's order. */
export async function storedEvents(db: Db, abi: Abi, search: Search): Promise<FoundEvent[]> {
  const { address, topics, from, to } = search;
  const events = [...eventsOf(abi).values()].filter(
    // As in Geth, a log needs a topic at each position of the filter, also where any will do.
    (event) => (topics[0]?.includes(event.topicHash) ?? true) && topics.length <= indexedOf(event).length + 1,
  );
  if (events.length === 0) return [];
  const names = events.map(({ name }) => name);

  /** The last block up to which the events that meet a condition keep to some limits. */
  const lastWithin = async (limits: typeof SCANNED, last: bigint, { text, lists }: Condition): Promise<bigint> => {
    const { rows } = await db.query<{ block: bigint }>(
      `select block from (
         select block, count(*) over earlier as count, sum(size) over earlier as bytes
         from unnest($2::text[]) n (name) cross join lateral (
           select e.block, ${limits.size} size from events e
           where e.address = $1 and e.name = n.name and e.block between $3 and $4 and (${text})
           order by e.block limit ${limits.count + 1}
         ) found window earlier as (order by block)
       ) sums where count > ${limits.count} or bytes > ${limits.bytes} order by block limit 1`,
      [address, names, from, last, ...lists],
    );
    const beyond = rows[0]?.block;
    if (beyond === undefined) return last;
    return beyond > from ? beyond - 1n : from;
  };

  const matches = conditionOf(events, topics);
  const last = await lastWithin(RETURNED, await lastWithin(SCANNED, to, { text: "true", lists: [] }), matches);
  if (last < to) throw tooLarge(last);
  const { rows } = await db.query<FoundEvent>(
    `select e.block, e.log_index "logIndex", e.tx_hash "txHash", e.tx_index "txIndex", e.address, e.name, e.args,
       '0x' || encode(e.log_data, 'hex') "logData", b.hash "blockHash", b.time
     from events e join blocks b on b.number = e.block
     where e.address = $1 and e.name = any($2::text[]) and e.block between $3 and $4 and (${matches.text})
     order by e.block, e.log_index`,
    [address, names, from, to, ...matches.lists],
  );
  return rows;
}

/** The logs that some events were decoded from. */
export async function logsOf(abi: Abi, found: readonly FoundEvent[]): Promise<RpcLog[]> {
  const events = eventsOf(abi);
  const logs: RpcLog[] = [];
  await forEachYielding(found, (row) => {
    const event = events.get(row.name)!;
    const values = event.inputs.map(({ name }) => row.args[name]);
    const { topics, data } = abi.encodeEventLog(event, values);
    const log = {
      address: row.address.toLowerCase(),
      topics,
      data: row.logData ?? data,
      blockHash: row.blockHash,
      blockNumber: toQuantity(row.block),
      blockTimestamp: toQuantity(row.time),
      transactionHash: row.txHash,
      // Versions up to 0.4.0 did not store it, and ethers refuses a log without one.
      transactionIndex: toQuantity(row.txIndex ?? 0),
      logIndex: toQuantity(row.logIndex),
      removed: false,
    };
    logs.push(log);
  });
  return logs;
}

function eventsOf(abi: Abi): Map<string, EventFragment> {
  const events = new Map<string, EventFragment>();
  abi.forEachEvent((event) => events.set(event.name, event));
  return events;
}

function indexedOf({ inputs }: EventFragment) {
  return inputs.filter(({ indexed }) => indexed === true);
}

/** An SQL condition on the event `e`, and its parameters from $5 on. Its text holds only names from the ABI. */
interface Condition {
  readonly text: string;
  readonly lists: readonly string[][];
}

function conditionOf(events: readonly EventFragment[], topics: Search["topics"]): Condition {
  const lists: string[][] = [];
  const numbers = new Map<string, number>();
  const cases = events.map((event) => {
    const tests = indexedOf(event).flatMap(({ name, type }, place) => {
      const wanted = topics[place + 1];
      if (!wanted) return [];
      const key = `${place} ${type}`;
      if (!numbers.has(key)) numbers.set(key, 4 + lists.push(wanted.flatMap((one) => argumentOf(type, one) ?? [])));
      return `e.args ->> '${name}' = any($${numbers.get(key)}::text[])`;
    });
    return [`e.name = '${event.name}'`, ...tests].join(" and ");
  });
  return { text: cases.join(" or "), lists };
}

/** The stored form of the argument that has this topic; undefined if no value of its type has it. */
function argumentOf(type: string, topic: string): string | undefined {
  if (type.startsWith("uint")) return String(BigInt(topic));
  if (type === "address") return /^0x0{24}/.test(topic) ? getAddress(`0x${topic.slice(26)}`) : undefined;
  const length = 2 + 2 * Number(type.slice("bytes".length));
  return /^0*$/.test(topic.slice(length)) ? topic.slice(0, length) : undefined;
}
