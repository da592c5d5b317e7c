import { toBeHex, type TransactionReceipt } from "ethers";

import type { Hex } from "../../protocol/bytes.ts";
import { MissingHistory } from "../../protocol/history.ts";
import { Refusal } from "../../protocol/refusal.ts";
import type { KnownNode } from "../../protocol/telemetry/enrolment.ts";
import { nodeKeyHash } from "../../protocol/telemetry/identity.ts";
import type { ActionContext } from "../action.ts";

// What only the registry's events tell: its models, and an operator's sites, nodes and lots.

export type EventSource = Pick<ActionContext, "provider" | "deployment" | "contracts">;

const FIRST_BLOCKS = 16;
const MANY_LOGS = 5_000;

/** The id of the site or lot that one of some transactions registered. */
export function registeredId(
  { contracts: { registry }, deployment }: EventSource,
  name: "SiteRegistered" | "LotRegistered",
  receipts: readonly TransactionReceipt[],
): bigint {
  const { topicHash } = registry.interface.getEvent(name);
  const log = receipts
    .flatMap(({ logs }) => logs)
    .find(
      ({ address, topics }) =>
        address.toLowerCase() === deployment.addresses.registry.toLowerCase() && topics[0] === topicHash,
    );
  if (log === undefined) throw new Refusal("Enrol_NotAnnounced", { hash: receipts.at(-1)?.hash ?? "" });
  return BigInt(log.topics[1]!);
}

/** The operator's newest site in a country and zone. */
export async function siteAt(chain: EventSource, operator: string, [country, gridZone]: readonly [string, string]) {
  const { registry } = chain.contracts;
  let siteId: bigint | undefined;
  await eachRange(chain, async (from, to) => {
    const events = await registry.queryFilter(registry.filters.SiteRegistered(undefined, operator), from, to);
    siteId =
      events.findLast(({ args }) => args.country === country && args.gridZone === gridZone)?.args.siteId ?? siteId;
    return events.length;
  });
  return siteId;
}

/** The names of all models in the registry. */
export async function modelNames(chain: EventSource): Promise<string[]> {
  const { registry } = chain.contracts;
  const names: string[] = [];
  await eachRange(chain, async (from, to) => {
    const events = await registry.queryFilter(registry.filters.ModelAdded(), from, to);
    names.push(...events.map(({ args }) => args.name));
    return events.length;
  });
  return names;
}

/**
 * The operator's nodes at all its sites, by the hash of their key. A key is registered once, even if its host moves.
 */
export async function readNodes(chain: EventSource, operator: string): Promise<Map<Hex, KnownNode>> {
  const { registry } = chain.contracts;
  const siteIds: bigint[] = [];
  const nodes = new Map<Hex, KnownNode>();
  const byId = new Map<bigint, Hex>();
  await eachRange(
    chain,
    async (from, to) => {
      const sites = await registry.queryFilter(registry.filters.SiteRegistered(undefined, operator), from, to);
      for (const { args } of sites) if (!siteIds.includes(args.siteId)) siteIds.push(args.siteId);
      if (siteIds.length === 0) return 0;
      // Decoded by hand, because the library takes minutes for the hosts of a million devices.
      const siteTopics = siteIds.map((siteId) => toBeHex(siteId, 32));
      const topics = [registry.interface.getEvent("NodeRegistered").topicHash, null, siteTopics];
      const logs = await chain.provider.getLogs({ address: registry.target, topics, fromBlock: from, toBlock: to });
      for (const { data, topics: subjects } of logs) {
        const nodeId = BigInt(subjects[1] as string);
        const keyHash = nodeKeyHash(data.slice(0, 66) as Hex, `0x${data.slice(66, 130)}`);
        nodes.set(keyHash, { nodeId, isRevoked: false });
        byId.set(nodeId, keyHash);
      }
      for (const { args } of await registry.queryFilter(registry.filters.NodeRevoked(), from, to)) {
        const keyHash = byId.get(args.nodeId);
        if (keyHash !== undefined) nodes.set(keyHash, { nodeId: args.nodeId, isRevoked: true });
      }
      return logs.length;
    },
    { expectedCount: Infinity },
  );
  return nodes;
}

/** The operator's live lot that was registered at a site with an identity root. */
export async function liveLotWith(
  chain: EventSource,
  operator: string,
  siteId: bigint,
  identityRoot: string,
): Promise<bigint | undefined> {
  const { registry } = chain.contracts;
  let found: bigint | undefined;
  await eachRange(chain, async (from, to) => {
    const registered = registry.filters.LotRegistered(undefined, siteId, operator);
    const events = await registry.queryFilter(registered, from, to);
    for (const { args } of events) {
      if (args[3].identityRoot === identityRoot && !(await registry.isRetired(args.lotId))) found = args.lotId;
    }
    return events.length;
  });
  return found;
}

/**
 * Reads the chain's events in ranges of blocks. Ranges get shorter if there are many events or the node does not
 * answer. Otherwise they double, so that years of blocks take about twenty searches. Unless many events are expected,
 * one search of all blocks is tried first.
 */
export async function eachRange(
  { provider, deployment }: Pick<EventSource, "provider"> & { readonly deployment: { readonly startBlock: number } },
  read: (fromBlock: number, toBlock: number) => Promise<number>,
  { maxSearchCount = Infinity, expectedCount = 0 } = {},
): Promise<void> {
  const head = await provider.getBlockNumber();
  let blockCount = expectedCount <= MANY_LOGS ? Infinity : FIRST_BLOCKS;
  for (let [from, searchCount] = [deployment.startBlock, 0]; from <= head; searchCount++) {
    if (searchCount === maxSearchCount) throw new MissingHistory("it gives the events of too few blocks at a time");
    try {
      const to = Math.min(from + blockCount - 1, head);
      const logCount = await read(from, to);
      from = to + 1;
      blockCount = logCount > MANY_LOGS ? Math.max(1, blockCount >> 1) : 2 * blockCount;
    } catch (error) {
      // ethers wraps the refusal of an API that reads for the portal. A shorter range would be refused too.
      const refusal = (error as { error?: { code?: unknown; message?: string } }).error;
      if (refusal?.code === "Chain_BudgetSpent") throw new Error(refusal.message, { cause: error });
      if (blockCount === 1) throw new Refusal("Enrol_NoEvents", { blockNumber: from, reason: String(error) });
      blockCount = blockCount === Infinity ? FIRST_BLOCKS : blockCount >> 1;
    }
  }
}
