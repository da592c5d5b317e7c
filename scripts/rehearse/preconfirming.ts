import { ZeroHash, id, toQuantity } from "ethers";

import type { RpcCall } from "./limits.ts";

// Makes a node look like one with preconfirmations. Its newest blocks count as not sealed: they are hidden, but the
// receipts of their transactions are given.

export interface Answer {
  readonly status?: number;
  readonly result?: unknown;
  readonly error?: { readonly code?: number; readonly message?: string; readonly data?: string };
}

/** Where each method takes its block. */
const BLOCK_PLACES: Record<string, number> = {
  eth_getBlockByNumber: 0,
  eth_call: 1,
  eth_estimateGas: 1,
  eth_getBalance: 1,
  eth_getCode: 1,
  eth_getTransactionCount: 1,
};
/** Nodes differ in the block hash of an early receipt, so these take turns. */
const EARLY_HASHES = [ZeroHash, null, id("a provisional hash")];

/** The answer to a call while blocks above `sealedNumber` are hidden. `earlyCount` counts the early receipts. */
export async function preconfirmed(
  call: RpcCall,
  sealedNumber: number,
  tally: { earlyCount: number },
  ask: (call: RpcCall) => Promise<Answer>,
): Promise<Answer> {
  const { method } = call;
  const params = [...call.params];
  const place = BLOCK_PLACES[method];
  if (place !== undefined && (params[place] ?? "latest") === "latest") params[place] = toQuantity(sealedNumber);
  if (method === "eth_blockNumber") return { result: toQuantity(sealedNumber) };
  if (method === "eth_getBlockByNumber" && Number(params[0]) > sealedNumber) return { result: null };
  const answer = await ask({ ...call, params });
  const receipt = answer.result as { blockNumber: string; logs: object[] } | null | undefined;
  if (method !== "eth_getTransactionReceipt" || !receipt || Number(receipt.blockNumber) <= sealedNumber) return answer;
  const blockHash = EARLY_HASHES[tally.earlyCount++ % EARLY_HASHES.length];
  return { result: { ...receipt, blockHash, logs: receipt.logs.map((log) => ({ ...log, blockHash })) } };
}
