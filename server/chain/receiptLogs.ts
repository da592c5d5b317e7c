import { ZeroHash } from "ethers";

import { atMost } from "./atMost.ts";
import { isWanted, type LogFilter } from "./logsBloom.ts";
import type { AskNode, RpcCall, RpcHeader, RpcLog } from "./rpcShapes.ts";

// Anybody can fill a block with more logs than a node gives in answer to a search. The block's receipts hold the same logs.
// They are read in one request, or else one by one. This runs in a browser too.

interface RpcReceipt {
  readonly blockHash: string;
  readonly logs: readonly RpcLog[];
}

/** Some services cut an answer off at this many logs without saying so, and others refuse it. */
export const CROWDED_COUNT = 1_000;
const RECEIPTS_AT_ONCE = 4;

/** The logs of a block out of its receipts. Undefined if no node gives them. */
export async function readCrowdedBlock(
  ask: AskNode,
  filter: LogFilter,
  blockHash: string,
): Promise<RpcLog[] | undefined> {
  let receipts = await readBlockReceipts(ask, blockHash);
  if (receipts === undefined || receipts.flatMap(({ logs }) => logs).length < CROWDED_COUNT) {
    // A node that refuses even a search without a result has another fault, and its user should hear of that.
    const empty = { method: "eth_getLogs", params: [{ ...filter, topics: [ZeroHash], blockHash }] };
    if ((await askOrNothing(ask, empty)) === undefined) return undefined;
    receipts ??= await readEachReceipt(ask, blockHash);
  }
  return receipts?.flatMap(({ logs }) => logs).filter((log) => isWanted(log, filter));
}

/** A block's receipts, in one request. Undefined if no node gives any. */
async function readBlockReceipts(ask: AskNode, blockHash: string): Promise<RpcReceipt[] | undefined> {
  const receipts = await askOrNothing<RpcReceipt[]>(ask, { method: "eth_getBlockReceipts", params: [blockHash] });
  return receipts?.length ? receipts : undefined;
}

/** A block's receipts, with a request for each. Undefined if one is missing, or belongs to another branch of the chain. */
async function readEachReceipt(ask: AskNode, blockHash: string): Promise<RpcReceipt[] | undefined> {
  const header = await askOrNothing<RpcHeader>(ask, { method: "eth_getBlockByHash", params: [blockHash, false] });
  if (!header?.transactions?.length) return undefined;
  let isWhole = true as boolean;
  const receipts = await atMost(RECEIPTS_AT_ONCE, header.transactions, async (hash) => {
    const call = { method: "eth_getTransactionReceipt", params: [hash] };
    const receipt = isWhole ? await askOrNothing<RpcReceipt>(ask, call) : undefined;
    if (receipt?.blockHash !== blockHash) isWhole = false;
    return receipt!;
  });
  return isWhole ? receipts : undefined;
}

/** Nodes and wallets refuse a method or a long answer in many ways. The caller reports the search's own failure instead. */
async function askOrNothing<Result>(ask: AskNode, call: RpcCall): Promise<Result | undefined> {
  const [answer] = await ask([call], ([one]) => one?.result !== undefined && one.result !== null).catch(() => []);
  return (answer?.result ?? undefined) as Result | undefined;
}
