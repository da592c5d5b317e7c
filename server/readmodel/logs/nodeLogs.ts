import { toQuantity, type JsonRpcProvider } from "ethers";

import { spend } from "../../base/allowance.ts";
import { openLogs, type AskNode, type LogRequest, type RpcHeader, type RpcLog } from "../../chain/logs.ts";
import { MAX_NODE_SEARCH_COUNT } from "../../protocol/safe.ts";
import { tooLarge, type Search } from "./search.ts";

// Searches the node for a visitor. One search can take many requests, so each of them is counted.

/** A provider whose `send` splits searches by itself has `askNode` too, which does not. */
export type NodeProvider = Pick<JsonRpcProvider, "send"> & { readonly askNode?: AskNode };

/** Providers charge about three times as much for a search as for another request. */
const SEARCH_WEIGHT = 3;
/** Some providers search only ten blocks at a time. */
const MAX_RANGE_COUNT = 24;

export async function nodeLogs(provider: NodeProvider, search: Search, newest: RpcHeader): Promise<RpcLog[]> {
  const { address, topics, from, to } = search;
  if (to - from >= MAX_NODE_SEARCH_COUNT) throw tooLarge(from + BigInt(MAX_NODE_SEARCH_COUNT) - 1n);
  const request = { address, topics, fromBlock: toQuantity(from), toBlock: toQuantity(to) };
  const { askNode } = provider;
  if (askNode === undefined) {
    spend(SEARCH_WEIGHT);
    return (await provider.send("eth_getLogs", [request])) as RpcLog[];
  }
  let rangeCount = 0;
  const ask: AskNode = async (calls, isWhole) => {
    const searches = calls.filter(({ method }) => method === "eth_getLogs");
    const next = BigInt((searches[0]?.params[0] as LogRequest | undefined)?.fromBlock ?? from);
    if (next > from && ++rangeCount >= MAX_RANGE_COUNT) throw tooLarge(next - 1n);
    spend(calls.length + (SEARCH_WEIGHT - 1) * searches.length);
    return await askNode(calls, isWhole);
  };
  // As on a local chain, only the newest few blocks are read one by one. A whole minute can have 64.
  const reader = openLogs({ ask, isLocal: true });
  reader.see(newest);
  return await reader.read(request);
}
