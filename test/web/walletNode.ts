import { toQuantity } from "ethers";
import type { Eip1193Provider } from "../../web/wallet/eip1193.ts";
import { RpcError } from "./metaMask.ts";

// A chain as a page sees it through MetaMask: at a block that can be 20 seconds old, and with a limit on searches.

export interface NodeHabits {
  /** How long the newest block is kept. */
  readonly blockMs?: number;
  /** The most blocks of a search. MetaMask's node takes 10,000, which is more than a test's chain has. */
  readonly searchCount?: number;
  /** The node's block number is higher by this many empty blocks, which would take too long to mine. */
  readonly emptyCount?: number;
}

/** A page looks for real blocks up to this far beyond the wallet's. */
const AHEAD_COUNT = 100;

/** The methods that name a block, with the place of that parameter. */
const BLOCK_PLACES: Partial<Record<string, number>> = {
  eth_call: 1,
  eth_getBalance: 1,
  eth_getBlockByNumber: 0,
  eth_getCode: 1,
  eth_getStorageAt: 2,
  eth_getTransactionCount: 1,
};

export function walletNode(node: Eip1193Provider, habits: NodeHabits = {}) {
  const { blockMs = 20_000, searchCount = 500, emptyCount = 0 } = habits;
  let known: { number: number; atMs: number; told?: Promise<unknown> } = { number: 0, atMs: -Infinity };
  /** The last blocks of the searched ranges. Their headers are asked for too, and such a block can be an empty one. */
  const rangeEnds = new Set<unknown>();
  const look = async () => {
    const number = Number(await node.request({ method: "eth_blockNumber" }));
    known = { number: Math.max(number, known.number), atMs: Date.now() };
  };
  const head = async () => {
    if (Date.now() - known.atMs >= blockMs) await look();
    return toQuantity(known.number);
  };

  const request = async (method: string, params: unknown[]): Promise<unknown> => {
    if (method === "eth_blockNumber") {
      // The node's first answer is kept as long as the block, and can be ahead of it.
      await head();
      return toQuantity(Number(await (known.told ??= node.request({ method }))) + emptyCount);
    }
    if (method === "eth_getLogs") {
      const [{ fromBlock = "latest", toBlock = "latest", blockHash }] = params as [Partial<Record<string, string>>];
      rangeEnds.add(toBlock);
      const newest = Number(await node.request({ method: "eth_blockNumber" }));
      const [from, to] = [fromBlock, toBlock].map((block) => (block === "latest" ? newest : Number(block) || 0));
      if (blockHash === undefined && to! - from! >= searchCount)
        throw new RpcError(-32_602, `range ${to! - from!} exceeds limit of ${searchCount}`);
    }
    const place = BLOCK_PLACES[method];
    const realCount = known.number + (rangeEnds.has(params[0]) ? 0 : AHEAD_COUNT);
    const isEmpty = place !== undefined && emptyCount > 0 && Number(params[place]) > realCount;
    if (place !== undefined && (isEmpty || (params[place] ?? "latest") === "latest")) {
      const kept = await head();
      return await node.request({ method, params: params.toSpliced(place, 1, kept) }).catch(async (error: unknown) => {
        // A test lets days pass in seconds, and its chain then forgets the state of the kept block.
        if (!/BlockOutOfRange|missing trie|historical state/i.test(String(error))) throw error;
        await look();
        return await node.request({ method, params });
      });
    }
    const answer = await node.request({ method, params });
    const isReceipt = method === "eth_getTransactionReceipt" || method === "eth_getTransactionByHash";
    if (isReceipt && Number((answer as { blockNumber?: string } | null)?.blockNumber) > known.number) await look();
    return answer;
  };
  return { request: ({ method, params = [] }) => request(method, params as unknown[]) } satisfies Eip1193Provider;
}
