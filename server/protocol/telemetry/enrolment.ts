import type { Hex } from "../bytes.ts";
import { INTERFACES } from "../contracts.ts";
import type { Board } from "./boardNames.ts";
import type { DeviceList } from "./deviceList.ts";
import { nodeKeyHash } from "./identity.ts";
import type { NodePoint } from "./nodePoint.ts";
import { Refusal } from "../refusal.ts";

// Registers a list of devices: the arguments of the transactions, and the node ids from their receipts.

/** A lot's details for the registry, besides its devices. */
export interface LotTerms {
  readonly siteId: bigint;
  readonly modelId: Hex;
  readonly costAssets: bigint;
  readonly commissionedAt: bigint;
}

/** How many hosts one transaction registers by default. Under Amsterdam they need half of a node's gas cap. */
export const HOSTS_PER_TRANSACTION = 200;

/** A node that is registered already. */
export interface KnownNode {
  readonly nodeId: bigint;
  readonly isRevoked: boolean;
}

/** The node ids of the list's hosts, 0 for a host that is not registered yet. Refuses a host whose key was revoked. */
export function nodeIdsOf(list: DeviceList, known: ReadonlyMap<Hex, KnownNode>): bigint[] {
  return list.hosts.map(({ keyHash, hostname }) => {
    const node = known.get(keyHash);
    if (node?.isRevoked === true) throw new Refusal("Enrol_NodeRevoked", { hostname, nodeId: node.nodeId });
    return node?.nodeId ?? 0n;
  });
}

/** The positions of the hosts that are not registered yet, split into one group per transaction. */
export function missingPlaces(nodeIds: readonly bigint[], hostsPerTransaction: number): number[][] {
  const places = nodeIds.flatMap((nodeId, place) => (nodeId === 0n ? [place] : []));
  const portions: number[][] = [];
  for (let at = 0; at < places.length; at += hostsPerTransaction)
    portions.push(places.slice(at, at + hostsPerTransaction));
  return portions;
}

/** The public points of hosts, as `Registry.registerNodes` takes them. */
export function pointsOf(list: DeviceList, places: readonly number[]): NodePoint[] {
  return places.map((place) => list.hosts[place]!.point);
}

/** A log of a transaction's receipt. */
export interface ReceiptLog {
  readonly address: string;
  readonly topics: readonly string[];
  readonly data: string;
}

/**
 * Writes the node ids from a transaction's receipt into `nodeIds`. Refuses a receipt without an id for one of its
 * hosts.
 */
export function takeNodeIds(
  nodeIds: bigint[],
  list: DeviceList,
  places: readonly number[],
  receipt: { readonly hash: string; readonly logs: readonly ReceiptLog[] },
  registry: string,
): void {
  const ids = new Map<Hex, bigint>();
  for (const { address, topics, data } of receipt.logs) {
    if (address.toLowerCase() !== registry.toLowerCase()) continue;
    const event = INTERFACES.registry.parseLog({ topics: [...topics], data });
    if (event?.name !== "NodeRegistered") continue;
    ids.set(nodeKeyHash(event.args["publicX"] as Hex, event.args["publicY"] as Hex), event.args["nodeId"] as bigint);
  }
  for (const place of places) {
    const { keyHash, hostname } = list.hosts[place]!;
    const nodeId = ids.get(keyHash);
    if (nodeId === undefined) throw new Refusal("Enrol_NotAnnounced", { hostname, hash: receipt.hash });
    nodeIds[place] = nodeId;
  }
}

/** The arguments of `Registry.registerLot`. */
export function lotArguments({ siteId, modelId, costAssets, commissionedAt }: LotTerms, list: DeviceList) {
  const figures = [BigInt(list.names.length), costAssets, commissionedAt, list.identityRoot] as const;
  return [siteId, modelId, ...figures] as const;
}

/** The list's devices, each with its node and all its names. */
export function* listedDevices(list: DeviceList, nodeIds: readonly bigint[]): Generator<Board, void, undefined> {
  for (const [index, name] of list.names.entries())
    yield { name, nodeId: nodeIds[list.hostIndexes[index]!]!, ...list.boards[index] };
}

/** The hosts of a list that are registered, each with its node. */
export function namedHosts(list: DeviceList, nodeIds: readonly bigint[]): { nodeId: string; hostname: string }[] {
  return list.hosts.flatMap(({ hostname }, place) =>
    nodeIds[place] === 0n ? [] : [{ nodeId: String(nodeIds[place]), hostname }],
  );
}
