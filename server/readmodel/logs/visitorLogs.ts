import { getAddress, toQuantity } from "ethers";

import { spend } from "../../base/allowance.ts";
import { RetryLater } from "../../base/retryLater.ts";
import { blocksDownFrom, headBlock, type BlockRow } from "../../chain/events.ts";
import { followedContracts, KEPT_COUNT } from "../../chain/follow.ts";
import type { RpcHeader, RpcLog } from "../../chain/logs.ts";
import { max, min } from "../../protocol/bigints.ts";
import { interfacesOf } from "../../protocol/contracts.ts";
import type { Deployment } from "../../protocol/deployment.ts";
import { MAX_NODE_SEARCH_COUNT } from "../../protocol/safe.ts";
import type { LogSearch } from "../../schemas/chainReads.ts";
import type { Db } from "../../store/db.ts";
import type { InView } from "../views.ts";
import { nodeLogs, type NodeProvider } from "./nodeLogs.ts";
import { logsOf, storedEvents } from "./storedLogs.ts";

// Answers a visitor's eth_getLogs. The events of followed contracts come from the store, up to a block that is still on
// the chain. The node is asked only for later blocks, and for other contracts.

interface Options {
  readonly db: Db;
  readonly view: InView;
  readonly provider: NodeProvider;
  readonly deployment: Deployment;
}

/** How far below the stored head to look for a block that a re-org has not replaced. */
const DEPTHS = [0n, 16n, 256n];

export async function visitorLogs(options: Options, filter: LogSearch): Promise<RpcLog[]> {
  const { db, view, provider, deployment } = options;
  const address = getAddress(filter.address.toLowerCase());
  const topics = (filter.topics ?? []).map((given) =>
    given === null || given.length === 0 ? null : [given].flat().map((topic) => topic.toLowerCase()),
  );
  let header: RpcHeader | undefined;
  const newest = async () => (header ??= (await headerAt(provider, "latest"))!);
  const numberOf = async (tag: string) => BigInt(tag === "latest" ? (await newest()).number : tag);

  const head = await headBlock(db);
  const from = max(await numberOf(filter.fromBlock), BigInt(deployment.startBlock));
  const to = await numberOf(filter.toBlock);
  if (from > to) return [];
  const contract = (await followedContracts(db, deployment)).get(address);

  const fromNode = async (first: bigint): Promise<RpcLog[]> => {
    if (first > to) return [];
    const last = min(to, await numberOf("latest"));
    if (contract !== undefined && last - first >= MAX_NODE_SEARCH_COUNT) throw behind();
    return await nodeLogs(provider, { address, topics, from: first, to: last }, await newest());
  };
  if (contract === undefined || head === undefined || from > head.number) return await fromNode(from);
  const abi = interfacesOf(deployment.addresses)[contract];

  const isOnChain = async ({ number, hash }: BlockRow): Promise<boolean> => {
    if (hash === header?.hash || to < head.number - BigInt(KEPT_COUNT)) return true;
    try {
      return (await headerAt(provider, toQuantity(number)))?.hash === hash;
    } catch (error) {
      // Without a node or a budget, stored blocks are served as by all other routes.
      if (to <= number) return true;
      throw error;
    }
  };
  for (const depth of DEPTHS) {
    const [block] = await blocksDownFrom(db, head.number - depth, 1);
    if (block === undefined) return await fromNode(from);
    if (!(await isOnChain(block))) continue;
    const found = await view(async (now) => {
      if ((await blocksDownFrom(now.db, block.number, 1))[0]?.hash !== block.hash) throw behind();
      return await storedEvents(now.db, abi, { address, topics, from, to: min(to, block.number) });
    });
    const later = await fromNode(max(from, block.number + 1n));
    return [...(await logsOf(abi, found)), ...later];
  }
  throw behind();
}

async function headerAt(provider: NodeProvider, tag: string): Promise<RpcHeader | null> {
  spend(1);
  return (await provider.send("eth_getBlockByNumber", [tag, false])) as RpcHeader | null;
}

function behind(): RetryLater {
  return new RetryLater("ReadModel_Behind", "the server is still reading the chain; try again later", false, 5_000);
}
