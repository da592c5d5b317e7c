import { toBeHex, type Log } from "ethers";

import type { Hex } from "../protocol/bytes.ts";
import { INTERFACES, answerOr, type Contracts } from "../protocol/contracts.ts";
import { MissingHistory } from "../protocol/history.ts";
import { demand } from "../protocol/refusal.ts";
import { hintedEvents, hintedLogs, searchedEvents, type SearchedChain } from "../protocol/searches.ts";
import { identityAnchor, nodeKeyHash } from "../protocol/telemetry/identity.ts";
import { identityRootOf, type IdentifiedDevice, type NamedDevice } from "../protocol/telemetry/identityTree.ts";
import { INVENTORY_LEVEL, type Seen } from "./inventory.ts";

// What the registry itself says about a lot, read from a node of the chain. Published identities are believed only if
// they give the root that the registry has.

type Registry = Contracts["registry"];

export type RegistryChain = SearchedChain & { readonly contracts: { readonly registry: Registry } };
export type NodeKeys = Map<bigint, { x: Hex; y: Hex }>;

/** The block for a call, if it is not the newest. */
interface At {
  readonly blockTag?: number;
}

/** Nodes of the chain limit the values of one topic, geth to 1,000. */
const TOPIC_COUNT = 200;

/** The state of a lot, and whether the registry counts its changes: those of older deployments do not. */
export interface LotNow {
  readonly seen: Seen;
  readonly isCounted: boolean;
}

export async function seenNow(registry: Registry, lotId: bigint): Promise<LotNow> {
  // The count is read first: if the lot changes after that, the registry refuses the attestation.
  const changeCount = await answerOr(registry.changeCount(lotId), undefined);
  const { identityRoot, siteId } = await registry.lot(lotId);
  const seen = { identityRoot: identityRoot as Hex, siteId, changeCount: changeCount ?? 0n };
  return { seen, isCounted: changeCount !== undefined };
}

/**
 * The keys of those of these nodes that are registered, or of all. The registry has the keys only in its events, and
 * numbers the nodes from 1 without gaps.
 */
export async function nodeKeys(chain: RegistryChain, nodeIds?: readonly bigint[], at: At = {}): Promise<NodeKeys> {
  const { registry } = chain.contracts;
  const leastBlock = at.blockTag ?? (await chain.provider.getBlockNumber());
  const nodeCount = await registry.nodeCount({ blockTag: leastBlock });
  const wanted = nodeIds && new Set(nodeIds.filter((nodeId) => nodeId >= 1n && nodeId <= nodeCount));
  const wantedCount = wanted?.size ?? Number(nodeCount);
  if (wantedCount === 0) return new Map();
  // Decoded by hand, because the library takes minutes for the hosts of a million devices.
  const keysIn = (logs: readonly Log[]): NodeKeys => {
    const keys: NodeKeys = new Map();
    for (const { topics, data } of logs) {
      const nodeId = BigInt(topics[1]!);
      if (wanted?.has(nodeId) ?? nodeId <= nodeCount)
        keys.set(nodeId, { x: data.slice(0, 66) as Hex, y: `0x${data.slice(66, 130)}` });
    }
    return keys;
  };
  const named = wanted === undefined || wanted.size > TOPIC_COUNT ? [] : [[...wanted].map((one) => toBeHex(one, 32))];
  const topics = [INTERFACES.registry.getEvent("NodeRegistered").topicHash, ...named];
  const filter = { address: await registry.getAddress(), topics };
  const isAll = (logs: readonly Log[]) => Promise.resolve(keysIn(logs).size === wantedCount);
  const keys = keysIn(await hintedLogs({ ...chain, leastBlock }, filter, isAll));
  if (keys.size < wantedCount) throw new MissingHistory("it does not give the events that registered the hosts' keys");
  return keys;
}

/** The hashes of the keys that `nodeKeys` gives. */
export async function nodeKeyHashes(...asked: Parameters<typeof nodeKeys>): Promise<Map<bigint, Hex>> {
  return new Map([...(await nodeKeys(...asked))].map(([nodeId, { x, y }]) => [nodeId, nodeKeyHash(x, y)]));
}

/** Published boards as the identity tree has them. Refuses boards that do not give this root. */
export function devicesUnder(
  root: Hex,
  boards: readonly NamedDevice[],
  keyHashOf: (nodeId: bigint) => Hex | undefined,
): IdentifiedDevice[] {
  const devices = boards.map(({ name, nodeId }) => {
    const keyHash = keyHashOf(nodeId);
    demand(keyHash !== undefined, "Identities_UnknownNode", { nodeId });
    return { anchor: identityAnchor(name), nodeKeyHash: keyHash };
  });
  const found = identityRootOf(devices);
  demand(found === root, "Identities_WrongRoot", { root, found });
  return devices;
}

/** The identity roots that a lot has had, the oldest first. */
export async function rootsOfLot(chain: RegistryChain, lotId: bigint): Promise<Hex[]> {
  const at = { blockTag: await chain.provider.getBlockNumber() };
  const { first, swaps } = await rootHistory(chain, lotId, at);
  return [first, ...swaps.map(({ root }) => root)];
}

/** The root with which a lot was registered, and those that replaced it, with their blocks. */
export async function rootHistory(given: RegistryChain, lotId: bigint, at: Required<At>) {
  const chain = { ...given, leastBlock: at.blockTag };
  const { registry } = chain.contracts;
  // Older registries count neither changes nor roots.
  const [{ identityRoot }, changeCount, rootCount, lotCount] = await Promise.all([
    registry.lot(lotId, at),
    answerOr(registry.changeCount(lotId, at), undefined),
    answerOr(registry.rootCount(at), undefined),
    registry.lotCount(at),
  ]);
  if (changeCount === 0n) return { first: identityRoot as Hex, swaps: [] };
  // Only the swaps of all lots together are counted.
  const isAll = (found: readonly { readonly blockNumber: number }[]) =>
    found.filter(({ blockNumber }) => blockNumber <= at.blockTag).length >= (rootCount ?? lotCount) - lotCount;
  const find = rootCount === undefined ? searchedEvents : hintedEvents;
  const all = await find(chain, registry, registry.filters.DevicesSwapped(), (found) => Promise.resolve(isAll(found)));
  if (!isAll(all)) throw new MissingHistory("it does not give all events that swapped devices");
  const swaps = all
    .filter(({ args }) => args.lotId === lotId)
    .map(({ args, blockNumber }) => ({ root: args.identityRoot as Hex, blockNumber }));
  const [registered] = await hintedEvents(chain, registry, registry.filters.LotRegistered(lotId), (found) =>
    Promise.resolve(found.length > 0),
  );
  if (registered === undefined) throw new MissingHistory(`it does not give the event that registered lot ${lotId}`);
  return { first: registered.args.lot.identityRoot as Hex, swaps };
}

/** The call that attests a lot's inventory. It leaves the higher levels as they are. */
export function inventoryCall(
  lotId: bigint,
  expiresAt: bigint,
  evidenceHash: Hex,
  { seen, isCounted }: LotNow,
): string {
  const attestation = [lotId, INVENTORY_LEVEL, expiresAt, evidenceHash] as const;
  return isCounted
    ? INTERFACES.registry.encodeFunctionData("attestSeen", [...attestation, seen])
    : INTERFACES.registry.encodeFunctionData("attest", [...attestation]);
}
