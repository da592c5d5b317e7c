import { ZeroHash, id, toQuantity } from "ethers";

import { atBlock, tagOf } from "./blockTags.ts";
import type { RpcCall } from "./limits.ts";

// Makes a node look like one with preconfirmations. Its newest blocks count as not sealed: they are hidden, but the
// receipts of their transactions are given.

export interface Answer {
  readonly status?: number;
  readonly result?: unknown;
  readonly error?: { readonly code?: number; readonly message?: string; readonly data?: string };
}

export type Ask = (call: RpcCall) => Promise<Answer>;

/** Nodes differ in the block hash of an early receipt, so these take turns. */
const EARLY_HASHES = [ZeroHash, null, id("a provisional hash")];

/** The answer to a call while blocks above `sealedNumber` are hidden. `earlyCount` counts the early receipts. */
export async function preconfirmed(
  call: RpcCall,
  sealedNumber: number,
  tally: { earlyCount: number },
  ask: Ask,
): Promise<Answer> {
  const { method } = call;
  const { params } = tagOf(call) === "latest" ? atBlock(call, toQuantity(sealedNumber)) : call;
  if (method === "eth_blockNumber") return { result: toQuantity(sealedNumber) };
  if (method === "eth_getBlockByNumber" && Number(params[0]) > sealedNumber) return { result: null };
  const answer = await ask({ ...call, params });
  const receipt = answer.result as { blockNumber: string; logs: object[] } | null | undefined;
  if (method !== "eth_getTransactionReceipt" || !receipt || Number(receipt.blockNumber) <= sealedNumber) return answer;
  const blockHash = EARLY_HASHES[tally.earlyCount++ % EARLY_HASHES.length];
  return { result: { ...receipt, blockHash, logs: receipt.logs.map((log) => ({ ...log, blockHash })) } };
}
