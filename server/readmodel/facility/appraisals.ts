import { LRUCache } from "lru-cache";
import { isError } from "ethers";

import type { Appraisal } from "../../schemas/values.ts";
import type { Hex } from "../../protocol/bytes.ts";
import type { Contracts } from "../../protocol/contracts.ts";
import { eventSql, type EventArgs } from "../../chain/eventFields.ts";
import { atMost } from "../../chain/atMost.ts";
import type { BlockRow, View } from "../../chain/events.ts";
import type { Db } from "../../store/db.ts";
import { bytes } from "../../store/queries.ts";
import type { PageBefore } from "../pages.ts";
import type { InView } from "../views.ts";
import { createdAt } from "./deals.ts";
import { priceWad, type Prices, type Worth } from "./values.ts";

// The appraisals of a facility, and what it and its classes were worth at their blocks. Only the valuation contract can
// compute these prices, and a chain node keeps the states of old blocks for a short time. So the prices of each new
// appraisal are stored.

export interface AppraisedRow {
  number: bigint;
  hash: Hex;
  time: bigint;
  transactionHash: Hex;
  appraisal: EventArgs<"valuation", "Appraised">["appraisal"] & { readonly heldUntilAt?: string };
}

/**
 * The appraisals of a facility, from events, by block, the newest first. Of several in one block, only the last is
 * returned. Undefined for an address that is no facility.
 */
export async function appraisedBefore(
  view: View,
  address: string,
  { limit, before }: PageBefore<bigint>,
): Promise<{ rows: AppraisedRow[]; tokens: string[] } | undefined> {
  const created = await createdAt(view, address);
  if (created === undefined) return undefined;
  const appraised = eventSql("valuation", "Appraised", "e");
  const { rows } = await view.db.query<AppraisedRow>(
    `select * from (select distinct on (e.block) b.number, b.hash, b.time, e.tx_hash "transactionHash",
         ${appraised.json("appraisal")} appraisal
       from events e join blocks b on b.number = e.block
       where ${appraised.is} and ${appraised.text("facility")} = $1 and e.block <= $2
         and ($3::int8 is null or e.block < $3) order by e.block desc, e.log_index desc) a
     order by number desc limit $4`,
    [address, view.head.number, before ?? null, limit],
  );
  return { rows, tokens: created.tokens };
}

const KEPT = 5_000;
const GONE_MS = 600_000;
const AT_ONCE = 8;
/** The most appraisals whose prices are stored in one go. Of a history that is read for the first time, the newest. */
const NEW_COUNT = 100;
/** A full node has the states of so many blocks. */
const NEWEST_COUNT = 128n;

export interface PastPriceOptions {
  readonly db: Db;
  readonly view: InView;
  readonly contractsAfter: (block: Pick<BlockRow, "hash">) => Contracts;
}

/** Looks up what facilities were worth at past blocks. The answer for a block never changes, so it is kept. */
export function openPastPrices({ db, view, contractsAfter }: PastPriceOptions) {
  const known = new LRUCache<string, Prices>({ max: KEPT });
  // Blocks whose state the chain node no longer has. They are asked for again after `GONE_MS`: another node may have
  // them.
  const gone = new LRUCache<string, true>({ max: KEPT, ttl: GONE_MS });
  const keyOf = (address: string, { hash }: Pick<BlockRow, "hash">) => `${hash} ${address}`;

  const ask = async (address: string, tokens: readonly string[], block: Pick<BlockRow, "hash">): Promise<Prices> => {
    const { valuation, classToken } = contractsAfter(block);
    const [{ exitAssets, entryAssets, computedAt, maxAgeSec, heldUntilAt = 0n }, ...classes] = await Promise.all([
      valuation.facilityValue(address) as Promise<Omit<Prices, "classes">>,
      ...tokens.map(async (token, classIndex) => {
        const [worth, shares] = await Promise.all([
          valuation.classValue(address, classIndex),
          classToken(token).totalSupply(),
        ]);
        return { ...pick(worth), shares, ...(worth.computedAt === 0n && { isUnknown: true as const }) };
      }),
    ]);
    return { exitAssets, entryAssets, computedAt, maxAgeSec, heldUntilAt, classes };
  };

  /** Asks the chain node for the prices at a block; undefined if it does not have the state. */
  const tryAsk = async (address: string, tokens: readonly string[], block: Pick<BlockRow, "hash">) => {
    try {
      const prices = await ask(address, tokens, block);
      known.set(keyOf(address, block), prices);
      return prices;
    } catch (error) {
      if (!isError(error, "CALL_EXCEPTION") && !isUnanswered(error)) throw error;
      return undefined;
    }
  };

  /** Reads the stored prices at these blocks, so that they are known. */
  const recall = async (address: string, blocks: readonly Pick<BlockRow, "hash">[]): Promise<void> => {
    const hashes = blocks.filter((block) => !known.has(keyOf(address, block))).map(({ hash }) => hash);
    if (hashes.length === 0) return;
    const { rows } = await db.query<{ hash: Hex; prices: StoredPrices }>(
      `select block_hash hash, prices from past_prices where facility = $1 and block_hash = any($2::bytea[])`,
      [address, hashes.map(bytes)],
    );
    for (const { hash, prices } of rows) known.set(keyOf(address, { hash }), pricesOf(prices));
  };

  /** The prices at a block; undefined if they are not stored and the chain node no longer has its state. */
  const at = async (address: string, tokens: readonly string[], block: Pick<BlockRow, "hash">) => {
    const key = keyOf(address, block);
    await recall(address, [block]);
    if (known.has(key) || gone.has(key)) return known.get(key);
    const prices = await tryAsk(address, tokens, block);
    if (prices === undefined) gone.set(key, true);
    return prices;
  };

  let seenHash: Hex | undefined;
  let storedTo = -1n;
  /**
   * Stores the prices of new appraisals, the newest first. It ends at the first block whose state the node does not have:
   * the older ones are gone too. The newest blocks are looked at again with each further block, because a node may be late
   * and a re-org may replace them.
   */
  const storeNew = async (): Promise<void> => {
    const appraised = eventSql("valuation", "Appraised", "e");
    const found = await view(async (now) => {
      if (now.head.hash === seenHash) return undefined;
      const { rows } = await now.db.query<Pick<BlockRow, "hash" | "number"> & { facility: string }>(
        `select distinct b.number, b.hash, ${appraised.text("facility")} facility
         from events e join blocks b on b.number = e.block
         where ${appraised.is} and e.block > $1 and not exists (
           select from past_prices p where p.block_hash = b.hash and p.facility = ${appraised.text("facility")})
         order by b.number desc limit $2`,
        [storedTo, NEW_COUNT],
      );
      const tokens = new Map<string, string[]>();
      for (const { facility } of rows)
        if (!tokens.has(facility)) tokens.set(facility, (await createdAt(now, facility))?.tokens ?? []);
      return { head: now.head, fresh: rows.map((row) => ({ ...row, tokens: tokens.get(row.facility)! })) };
    });
    if (found === undefined) return;
    for (const { facility, tokens, ...block } of found.fresh) {
      const prices = known.get(keyOf(facility, block)) ?? (await tryAsk(facility, tokens, block));
      if (prices === undefined) break;
      await db.query(`insert into past_prices values ($1, $2, $3) on conflict do nothing`, [
        bytes(block.hash),
        facility,
        storedOf(prices),
      ]);
    }
    seenHash = found.head.hash;
    storedTo = found.head.number - NEWEST_COUNT;
  };

  /** The appraisals, each with the values at its block. */
  const appraisals = async (address: string, { rows, tokens }: { rows: AppraisedRow[]; tokens: string[] }) => {
    await recall(address, rows);
    return await atMost(AT_ONCE, rows, async (row) => appraisalOf(row, tokens, await at(address, tokens, row)));
  };

  return { at, appraisals, storeNew };
}

export type PastPrices = ReturnType<typeof openPastPrices>;

/** Prices as the database has them: amounts are decimal strings. */
interface StoredPrices {
  exitAssets: string;
  entryAssets: string;
  computedAt: string;
  maxAgeSec: string;
  heldUntilAt: string;
  classes: { exitAssets: string; entryAssets: string; shares: string; isUnknown?: true }[];
}

function storedOf(prices: Prices): string {
  return JSON.stringify(prices, (_name, value: unknown) => (typeof value === "bigint" ? String(value) : value));
}

function pricesOf({ classes, ...stored }: StoredPrices): Prices {
  return {
    exitAssets: BigInt(stored.exitAssets),
    entryAssets: BigInt(stored.entryAssets),
    computedAt: BigInt(stored.computedAt),
    maxAgeSec: BigInt(stored.maxAgeSec),
    heldUntilAt: BigInt(stored.heldUntilAt),
    classes: classes.map(({ exitAssets, entryAssets, shares, ...marks }) => ({
      ...marks,
      exitAssets: BigInt(exitAssets),
      entryAssets: BigInt(entryAssets),
      shares: BigInt(shares),
    })),
  };
}

function isUnanswered(error: unknown): boolean {
  return (error as { code?: unknown }).code === "Chain_NoAnswer";
}

function pick({ exitAssets, entryAssets }: Worth): Worth {
  return { exitAssets, entryAssets };
}

function appraisalOf(row: AppraisedRow, tokens: readonly string[], prices: Prices | undefined): Appraisal {
  const { appraisal } = row;
  const { heldUntilAt = "0" } = appraisal;
  return {
    blockNumber: String(row.number),
    at: String(row.time),
    transactionHash: row.transactionHash,
    computedAt: appraisal.computedAt,
    heldUntilAt: heldUntilAt === "0" ? null : heldUntilAt,
    lotExitAssets: appraisal.exitAssets,
    lotEntryAssets: appraisal.entryAssets,
    hardwareAssets: appraisal.hardwareAssets,
    contractedAssets: appraisal.contractedAssets,
    exitAssets: prices === undefined ? null : String(prices.exitAssets),
    entryAssets: prices === undefined ? null : String(prices.entryAssets),
    classes: tokens.map((token, classIndex) => {
      const worth = prices?.classes[classIndex];
      return {
        classIndex,
        token,
        exitPriceWad: worth === undefined ? null : priceWad(worth.exitAssets, worth.shares),
        entryPriceWad: worth === undefined ? null : priceWad(worth.entryAssets, worth.shares),
      };
    }),
  };
}
