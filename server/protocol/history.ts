import { toQuantity, type Provider } from "ethers";

import { nodeErrorOf } from "./nodeError.ts";

// Reads a chain's past from an ordinary node. Such a node finds only recent transactions by their hash, may have pruned
// its oldest blocks, and may be behind. What it does not show is therefore unknown, and no evidence against anything.

/** The node lacks what an answer needs. This is no `Refusal`, because nobody's input has broken a rule. */
export class MissingHistory extends Error {
  override readonly name = "MissingHistory";
  readonly code = "Chain_NoHistory";

  constructor(reason: string) {
    super(
      `this cannot be checked with this node: ${reason}; use a node that is up to date and has all blocks and events since the deployment`,
    );
  }
}

/** Cause and remedy, if an error means that the node lacks a block, its events or its state. */
export function missingHistoryIn(error: unknown): string | undefined {
  const { code, message } = Object(error) as { code?: unknown; message: string };
  if (code === "Chain_NoHistory") return message;
  if (code === "Chain_NodeLate") return new MissingHistory("it lacks a block").message;
  const said = nodeErrorOf(error);
  if (said?.kind === "pruned" || said?.kind === "late") return new MissingHistory(said.reason).message;
  const isIndexing = /\bindexing\b/i.test(said?.reason ?? message);
  return isIndexing ? new MissingHistory("it is still building its index").message : undefined;
}

/** Where an event says that its transaction is. */
export interface TransactionPlace {
  readonly transactionHash: string;
  readonly blockNumber?: bigint | number | undefined;
  readonly transactionIndex?: number | undefined;
}

export interface MinedTransaction {
  readonly hash: string;
  readonly from: string;
  readonly to: string | null;
  readonly input: string;
}

/** The transaction of an event; undefined if the node does not give it. */
export async function transactionAt(
  node: { send(method: string, params: unknown[]): Promise<unknown> },
  { transactionHash, blockNumber, transactionIndex }: TransactionPlace,
): Promise<MinedTransaction | undefined> {
  const ask = async (method: string, params: string[]) => {
    const found = (await node.send(method, params)) as MinedTransaction | null;
    return found?.hash === transactionHash ? found : undefined;
  };
  if (blockNumber !== undefined && transactionIndex !== undefined) {
    const place = [toQuantity(blockNumber), toQuantity(transactionIndex)];
    // Not every wallet and service passes this method on.
    const found = await ask("eth_getTransactionByBlockNumberAndIndex", place).catch(() => undefined);
    if (found !== undefined) return found;
  }
  return await ask("eth_getTransactionByHash", [transactionHash]);
}

/** The first range of blocks that is searched. */
const FIRST_COUNT = 64;

/**
 * The events of some blocks, the oldest first, for a caller that stops at the one it needs. The ranges double, and the
 * provider divides them as its node demands. No range is begun after `patienceMs`.
 */
export async function* scanEvents<Event>(
  [fromBlock, toBlock]: readonly [number, number],
  read: (from: number, to: number) => Promise<readonly Event[]>,
  patienceMs = Infinity,
): AsyncGenerator<Event> {
  const untilMs = performance.now() + patienceMs;
  for (let [from, count] = [fromBlock, FIRST_COUNT]; from <= toBlock; from += count, count *= 2) {
    if (performance.now() > untilMs) throw new MissingHistory("it gives the events of too few blocks at a time");
    yield* await read(from, Math.min(from + count - 1, toBlock));
  }
}

/** The time of a block. A pruned block is older than any time, and one that the node does not know has none. */
async function blockTimeOf(provider: Provider, number: number): Promise<number | undefined> {
  try {
    return (await provider.getBlock(number))?.timestamp;
  } catch (error) {
    if (nodeErrorOf(error)?.kind !== "pruned") throw error;
    return -Infinity;
  }
}

/**
 * The first of some blocks at or after a time, or else the last. Blocks come at about the same intervals, so few have to
 * be looked at. A caller that can use a block up to `slackCount` earlier saves the last requests.
 */
export async function firstBlockSince(
  provider: Provider,
  at: number,
  [low, high]: readonly [number, number],
  slackCount = 0,
): Promise<number> {
  const timeOf = async (number: number) => (await blockTimeOf(provider, number)) ?? Infinity;
  let [lowAt, highAt] = await Promise.all([timeOf(low), timeOf(high)]);
  if (lowAt >= at) return low;
  for (let turn = 0; high - low > 1; turn++) {
    if (high - low <= slackCount && Number.isFinite(lowAt)) return low + 1;
    // Every third guess is the midpoint, in case the intervals between blocks vary a lot.
    const share = turn % 3 === 2 || !Number.isFinite(highAt - lowAt) ? 0.5 : (at - lowAt) / (highAt - lowAt);
    const guess = Math.min(high - 1, Math.max(low + 1, low + Math.round((high - low) * share)));
    const guessAt = await timeOf(guess);
    if (guessAt >= at) [high, highAt] = [guess, guessAt];
    else [low, lowAt] = [guess, guessAt];
  }
  return high;
}

/** How long a preview searches. On a node that gives only a few blocks at a time, a whole search would take days. */
export const PREVIEW_PATIENCE_MS = 15_000;
