import { setTimeout as sleep } from "node:timers/promises";

import { openQueue } from "../../server/base/queue.ts";
import { timedFetch } from "../../server/protocol/timedFetch.ts";
import type { LocalChain } from "../../world/chain.ts";

/**
 * Mines the blocks of the local chain: one at a fixed interval, each a fixed number of seconds later than the last. It
 * also makes the re-orgs.
 */
export interface Pace {
  /** The highest time that any block has had, in unix seconds. No clock that follows the chain can be ahead of it. */
  nowAt(): number;
  /** Resolves when the chain has reached a time. */
  until(timeAt: number): Promise<void>;
  /** The number of blocks since the start. */
  beatCount(): number;
  /** From this time of the chain on, each block adds only a few seconds. */
  hold(fromAt: number): void;
  /**
   * Replaces the newest blocks. It waits until there are transactions in them, but for `patienceBeats` blocks at most.
   * Returns how many transactions there were. They are lost; with `isReplayed` they are in the first of the new blocks
   * instead, at another time.
   */
  reorg(blockCount: number, isReplayed: boolean, patienceBeats: number): Promise<number>;
  /** The transactions of every block that ever existed, including replaced blocks. */
  transactions(): readonly SeenTransaction[];
  stop(): Promise<void>;
}

/** A transaction as it was in a block. */
export interface SeenTransaction {
  readonly blockHash: string;
  readonly from: string;
  readonly to: string | null;
  readonly input: string;
  readonly hash: string;
}

export interface PaceOptions {
  readonly chain: LocalChain;
  /** The time between two blocks: `blockMs` of real time, `blockSec` of the chain's time. */
  readonly blockMs: number;
  readonly blockSec: number;
}

/**
 * Seconds that a block adds while the clock is held. It is not zero, so that oracles that take turns by seconds still
 * get theirs.
 */
const CRAWL_SEC = 10;

/** Takes over the mining: no block is mined except by the beat. */
export async function startPace({ chain, blockMs, blockSec }: PaceOptions): Promise<Pace> {
  const seen: SeenTransaction[] = [];
  let heldFromAt = Infinity;
  let beatCount = 0;
  /** The number of the newest block, and of the newest block with a transaction in it. */
  let newest = 0;
  let newestFilled = 0;
  const end: { isStopped: boolean; fault?: Error } = { isStopped: false };
  let nowAt = 0;
  const queue = openQueue();
  const ask = (method: string, ...params: unknown[]) => askChain(chain.url, method, params);
  const blockAt = async (tag: string) => (await ask("eth_getBlockByNumber", tag, true)) as Block;
  const note = ({ hash: blockHash, number, timestamp, transactions }: Block) => {
    nowAt = Math.max(nowAt, Number(timestamp));
    newest = Number(number);
    if (transactions.length > 0) newestFilled = newest;
    for (const { from, to, input, hash } of transactions) seen.push({ blockHash, from, to, input, hash });
  };
  const mine = async () => {
    const { timestamp } = await blockAt("latest");
    // A re-org may have set the chain's clock back. Even then the next block is later than any before.
    const lastAt = Math.max(nowAt, Number(timestamp));
    const nextAt = lastAt + (lastAt + blockSec < heldFromAt ? blockSec : CRAWL_SEC);
    await ask("evm_setNextBlockTimestamp", nextAt);
    await ask("evm_mine");
    note(await blockAt("latest"));
    beatCount += 1;
  };

  const replace = async (blockCount: number, isReplayed: boolean): Promise<number> => {
    const from = Number((await blockAt("latest")).number) - blockCount + 1;
    const places = Array.from({ length: blockCount }, (_, index) => `0x${(from + index).toString(16)}`);
    const raw: [string, number][] = [];
    for (const place of places) {
      const { transactions } = await blockAt(place);
      for (const { hash } of transactions) raw.push([String(await ask("eth_getRawTransactionByHash", hash)), 0]);
    }
    newestFilled = 0;
    await ask("anvil_reorg", blockCount, isReplayed ? raw : []);
    for (const place of places) note(await blockAt(place));
    return raw.length;
  };

  await ask("evm_setAutomine", false);
  await ask("anvil_setBlockTimestampInterval", blockSec);
  note(await blockAt("latest"));
  const beat = (async () => {
    while (!end.isStopped) await Promise.all([queue.run(mine), sleep(blockMs)]);
  })().catch((error: unknown) => {
    end.isStopped = true;
    end.fault = error instanceof Error ? error : new Error(String(error));
  });
  return {
    nowAt: () => nowAt,
    async until(timeAt) {
      while (nowAt < timeAt && !end.isStopped) await sleep(blockMs / 4);
      if (end.fault !== undefined) throw end.fault;
    },
    beatCount: () => beatCount,
    hold: (fromAt) => (heldFromAt = fromAt),
    async reorg(blockCount, isReplayed, patienceBeats) {
      const limit = beatCount + patienceBeats;
      while (newest - newestFilled >= blockCount && beatCount < limit && !end.isStopped) await sleep(blockMs / 8);
      return await queue.run(() => replace(blockCount, isReplayed));
    },
    transactions: () => seen,
    async stop() {
      end.isStopped = true;
      await beat;
    },
  };
}

interface Block {
  number: string;
  hash: string;
  timestamp: string;
  transactions: SeenTransaction[];
}

/** One JSON-RPC call, directly and not through a wire. */
export async function askChain(url: string, method: string, params: unknown[]): Promise<unknown> {
  const response = await timedFetch(url, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ jsonrpc: "2.0", id: 1, method, params }),
  });
  const answer = (await response.json()) as { result?: unknown; error?: { message: string } };
  if (answer.error !== undefined) throw new Error(`${method}: ${answer.error.message}`);
  return answer.result;
}
