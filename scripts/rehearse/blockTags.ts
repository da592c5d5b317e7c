import type { RpcCall } from "./limits.ts";

// Where calls name their block.

/** The place of the block among the parameters of each method that reads a state. */
export const STATE_PLACES: Record<string, number> = {
  eth_call: 1,
  eth_estimateGas: 1,
  eth_getBalance: 1,
  eth_getCode: 1,
  eth_getStorageAt: 2,
  eth_getTransactionCount: 1,
};

/** The same for every method that takes one block. */
export const BLOCK_PLACES: Record<string, number> = {
  ...STATE_PLACES,
  eth_feeHistory: 1,
  eth_getBlockByHash: 0,
  eth_getBlockByNumber: 0,
  eth_getBlockReceipts: 0,
};

export const isHash = (tag: string) => tag.length === 66;
export const isNumber = (tag: string) => tag.startsWith("0x") && !isHash(tag);

/** The block that a call names, by its number, its hash or a word such as `latest`. A search by range names none. */
export function tagOf({ method, params }: RpcCall): string | undefined {
  if (method === "eth_getLogs") return (params[0] as { blockHash?: string }).blockHash;
  const place = BLOCK_PLACES[method];
  if (place === undefined) return undefined;
  const block = (params[place] ?? "latest") as string | { blockHash?: string; blockNumber?: string };
  return typeof block === "string" ? block : (block.blockHash ?? block.blockNumber);
}

/** The same call at another block. */
export function atBlock(call: RpcCall, tag: string): RpcCall {
  return { ...call, params: Object.assign([...call.params], { [BLOCK_PLACES[call.method]!]: tag }) };
}
