import type { Hex } from "../protocol/bytes.ts";
import { INTERFACES, answerOr, type Contracts } from "../protocol/contracts.ts";
import { MissingHistory } from "../protocol/history.ts";
import { demand } from "../protocol/refusal.ts";
import { identityAnchor, nodeKeyHash } from "../protocol/telemetry/identity.ts";
import { identityRootOf, type IdentifiedDevice, type NamedDevice } from "../protocol/telemetry/identityTree.ts";
import { INVENTORY_LEVEL, type Seen } from "./inventory.ts";

// What the registry itself says about a lot, read from a node of the chain. Published identities are believed only if
// they give the root that the registry has.

type Registry = Contracts["registry"];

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

/** The hashes of all nodes' keys. The registry has the keys only in its events. */
export async function nodeKeyHashes(registry: Registry): Promise<Map<bigint, Hex>> {
  const nodeCount = await registry.nodeCount();
  const events = await registry.queryFilter(registry.filters.NodeRegistered());
  if (events.length < nodeCount)
    throw new MissingHistory("it does not give the events that registered the hosts' keys");
  return new Map(events.map(({ args }) => [args.nodeId, nodeKeyHash(args.publicX as Hex, args.publicY as Hex)]));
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
export async function rootsOfLot(registry: Registry, lotId: bigint): Promise<Hex[]> {
  const [registered, swapped] = await Promise.all([
    registry.queryFilter(registry.filters.LotRegistered(lotId)),
    registry.queryFilter(registry.filters.DevicesSwapped(lotId)),
  ]);
  const first = registered.map(({ args }) => args.lot.identityRoot);
  return [...first, ...swapped.map(({ args }) => args.identityRoot)] as Hex[];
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
