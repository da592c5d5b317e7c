import type { Hex } from "../bytes.ts";
import { canonicalDeviceName, identityAnchor } from "./identity.ts";
import { identityLeafHash, leafHashes } from "./leaf.ts";
import { Refusal, demand } from "../refusal.ts";
import { buildTree, proofOf, rootOf, type Tree } from "./tree.ts";
import { parseU64 } from "../units.ts";

/** A device as the registry's identity root commits to it. Its index is its position in the list. */
export interface IdentifiedDevice {
  readonly anchor: Hex;
  readonly nodeKeyHash: Hex;
}

/** The identity tree of a lot: leaves in the order of their index. */
export function identityTreeOf(devices: readonly IdentifiedDevice[]): Tree {
  return buildTree(
    leafHashes(
      devices.map((device, index) => ({ index, ...device })),
      identityLeafHash,
    ),
  );
}

/** The identity root of a lot. */
export function identityRootOf(devices: readonly IdentifiedDevice[]): Hex {
  return rootOf(identityTreeOf(devices));
}

/** A leaf of a lot's identity tree with its proof, as `Registry.proveDuplicate` takes it. */
export interface IdentifiedLeaf extends IdentifiedDevice {
  readonly lotId: bigint;
  readonly deviceIndex: number;
  readonly proof: Hex[];
}

/** The proof that a lot has a device at an index. */
export function identifiedLeaf(
  lotId: bigint,
  devices: readonly IdentifiedDevice[],
  deviceIndex: number,
  tree: Tree = identityTreeOf(devices),
): IdentifiedLeaf {
  const device = devices[deviceIndex];
  demand(device !== undefined, "Lot_NoDevice", { lotId, deviceIndex, count: devices.length });
  const { anchor, nodeKeyHash } = device;
  return { lotId, deviceIndex, anchor, nodeKeyHash, proof: proofOf(tree, deviceIndex) };
}

/** A device in its lot's published identities: the board's name, and the node that reports it. */
export interface NamedDevice {
  readonly name: string;
  readonly nodeId: bigint;
}

/** The most devices that are read from a lot's published identities. */
export const MAX_LOT_DEVICES = 1 << 20;
/** A list of up to so many devices costs a server so little that it takes and searches anybody's at once. */
export const SHORT_LIST_COUNT = 1_024;

/** One device's line in the published identities: JSON, with the name in its canonical spelling. */
export function identityLine({ name, nodeId }: NamedDevice): string {
  return JSON.stringify({ name: canonicalDeviceName(name), nodeId: String(nodeId) });
}

/** The lines of a lot's published identities, in the order of the index. */
export function* identityLines(devices: Iterable<NamedDevice>): Generator<string, void, undefined> {
  for (const device of devices) yield identityLine(device);
}

/** Reads published identities device by device. Refuses a line that `identityLines` would write differently. */
export async function* readIdentities(
  lines: AsyncIterable<string> | Iterable<string>,
  maxCount = MAX_LOT_DEVICES,
): AsyncGenerator<NamedDevice, void, undefined> {
  let deviceIndex = 0;
  for await (const line of lines) {
    demand(deviceIndex < maxCount, "Identities_TooMany", { maxCount });
    const device = deviceOf(line, deviceIndex);
    demand(identityLine(device) === line, "Identities_NotCanonical", { deviceIndex, line: line.slice(0, 200) });
    yield device;
    deviceIndex++;
  }
}

/** Reads all devices of published identities. */
export async function parseIdentities(
  lines: AsyncIterable<string> | Iterable<string>,
  maxCount = MAX_LOT_DEVICES,
): Promise<NamedDevice[]> {
  const devices: NamedDevice[] = [];
  for await (const device of readIdentities(lines, Math.min(maxCount, MAX_LOT_DEVICES))) devices.push(device);
  return devices;
}

function deviceOf(line: string, deviceIndex: number): NamedDevice {
  let json: { name?: unknown; nodeId?: unknown } | null;
  try {
    json = JSON.parse(line) as typeof json;
  } catch {
    json = null;
  }
  const { name, nodeId } = json ?? {};
  if (typeof name !== "string" || typeof nodeId !== "string") {
    throw new Refusal("Identities_Malformed", { deviceIndex, line: line.slice(0, 200) });
  }
  return { name, nodeId: parseU64(nodeId, "nodeId") };
}

/** The identity root of named devices. `keyHashOf` returns the hash of a node's registered key. */
export function namedIdentityRoot(devices: readonly NamedDevice[], keyHashOf: (nodeId: bigint) => Hex): Hex {
  return identityRootOf(
    devices.map(({ name, nodeId }) => ({ anchor: identityAnchor(name), nodeKeyHash: keyHashOf(nodeId) })),
  );
}

/** Devices with the hashes of their nodes' keys; undefined if a node is not known. */
export function identified(
  named: readonly NamedDevice[],
  keyHashes: ReadonlyMap<bigint, Hex>,
): IdentifiedDevice[] | undefined {
  const devices = named.flatMap(({ name, nodeId }) => {
    const hash = keyHashes.get(nodeId);
    return hash === undefined ? [] : [{ anchor: identityAnchor(name), nodeKeyHash: hash }];
  });
  return devices.length === named.length ? devices : undefined;
}
