import type { Hex } from "../protocol/bytes.ts";
import { keptAfterSwap, type KeptRoot } from "../protocol/hardware/keptRoot.ts";
import { nodeKeyHash } from "../protocol/telemetry/identity.ts";
import { EPOCH_SEC } from "../protocol/units.ts";
import type { EventArgs, EventName } from "./eventFields.ts";

// Computes the state of the registry from its events, applied one after the other.

/** A node as registered. */
export interface Node {
  readonly nodeId: bigint;
  readonly siteId: bigint;
  readonly publicX: Hex;
  readonly publicY: Hex;
  readonly keyHash: Hex;
}

/** The events that change these facts. */
export const FACT_NAMES = [
  "SiteRegistered",
  "NodeRegistered",
  "NodeRevoked",
  "LotRegistered",
  "LotMoved",
  "DevicesSwapped",
  "Attested",
  "AttestationVoided",
  "DuplicateProven",
  "Unfrozen",
  "LotRetired",
] as const satisfies readonly EventName<"registry">[];

type FactName = (typeof FACT_NAMES)[number];

/** One of these events, with the time of its block. */
export type RegistryEvent = {
  [Name in FactName]: { time: bigint; name: Name; args: EventArgs<"registry", Name> };
}[FactName];

/** The time for which an attestation is valid. */
export interface Attestation {
  readonly fromAt: bigint;
  readonly untilAt: bigint;
}

/** The facts that decide whether a lot's readings count. */
export interface Standing {
  /** Only attestations of level 1. */
  readonly attestations: readonly Attestation[];
  /** After a swap, until the next attestation. */
  readonly kept?: KeptRoot | undefined;
  readonly isFrozen: boolean;
  readonly isRetired: boolean;
}

interface LotFacts {
  siteId: bigint;
  readonly gpuCount: bigint;
  readonly tdpW: bigint;
  identityRoot: Hex;
  readonly attestations: { readonly fromAt: bigint; untilAt: bigint }[];
  kept?: KeptRoot | undefined;
  swappedAt?: bigint;
  isFrozen: boolean;
  isRetired: boolean;
  retiredAt: bigint | undefined;
}

type RegisteredNode = Node & { readonly isRevoked: boolean };

/** Sites, nodes and lots according to the events so far. */
export interface Facts {
  /** The operator of each site. */
  readonly sites: Map<bigint, string>;
  readonly nodes: Map<bigint, RegisteredNode>;
  /** The first node of each operator and key hash. */
  readonly firstNodes: Map<string, bigint>;
  readonly lots: Map<bigint, LotFacts>;
}

/** An event is applied again whenever a later one comes, and its hash would be most of that work. */
const keyHashes = new WeakMap<RegistryEvent, Hex>();

/** Applies an event to the facts. */
export function apply({ sites, nodes, firstNodes, lots }: Facts, event: RegistryEvent): void {
  const { name, time, args } = event;
  const lot = "lotId" in args ? lots.get(BigInt(args.lotId)) : undefined;
  const voidLevel1 = () => {
    const last = lot?.attestations.at(-1);
    if (last !== undefined && last.untilAt > time) last.untilAt = time;
  };
  if (name === "SiteRegistered") sites.set(BigInt(args.siteId), args.operator);
  else if (name === "NodeRegistered") {
    const [publicX, publicY] = [args.publicX as Hex, args.publicY as Hex];
    const place = { nodeId: BigInt(args.nodeId), siteId: BigInt(args.siteId), publicX, publicY, isRevoked: false };
    const keyHash = keyHashes.get(event) ?? nodeKeyHash(publicX, publicY);
    keyHashes.set(event, keyHash);
    nodes.set(place.nodeId, { ...place, keyHash });
    const known = `${sites.get(place.siteId)} ${keyHash}`;
    if (!firstNodes.has(known)) firstNodes.set(known, place.nodeId);
  } else if (name === "NodeRevoked") {
    const node = nodes.get(BigInt(args.nodeId));
    if (node !== undefined) nodes.set(node.nodeId, { ...node, isRevoked: true });
  } else if (name === "LotRegistered") {
    const [gpuCount, tdpW] = [BigInt(args.lot.gpuCount), BigInt(args.lot.tdpW)];
    const facts = { siteId: BigInt(args.siteId), gpuCount, tdpW, identityRoot: args.lot.identityRoot as Hex };
    const standing = { attestations: [], isFrozen: false, isRetired: false, retiredAt: undefined };
    lots.set(BigInt(args.lotId), { ...facts, ...standing });
  } else if (lot === undefined) return;
  else if (name === "DuplicateProven") [lot.isFrozen, lot.kept] = [true, undefined];
  else if (name === "Unfrozen") lot.isFrozen = false;
  else if (name === "LotRetired") [lot.isRetired, lot.retiredAt] = [true, time];
  else if (name === "LotMoved") lot.siteId = BigInt(args.siteId);
  else if (name === "DevicesSwapped") {
    lot.kept = keptAfterSwap(lot, lot.attestations.at(-1)?.untilAt, time);
    [lot.identityRoot, lot.swappedAt] = [args.identityRoot as Hex, time];
    voidLevel1();
  } else if (name === "Attested") {
    if (args.level !== "1") return;
    voidLevel1();
    lot.kept = undefined;
    lot.attestations.push({ fromAt: time, untilAt: BigInt(args.expiresAt) });
  } else if (args.level === "1") voidLevel1();
}

/** The first end of an epoch at which one of the attestations was valid. */
export function attestedAt(attestations: readonly Attestation[]): bigint | undefined {
  const ends = attestations.flatMap(({ fromAt, untilAt }) => {
    const endAt = ((fromAt + EPOCH_SEC - 1n) / EPOCH_SEC) * EPOCH_SEC;
    return endAt < untilAt ? [endAt] : [];
  });
  return ends.length === 0 ? undefined : ends.reduce((a, b) => (a < b ? a : b));
}

/** Whether readings of a lot can count at or after the newest event, so that its devices are needed. */
export function isWanted(standing: Standing, newestAt: bigint): boolean {
  const { attestations, isFrozen, isRetired } = standing;
  return (
    isKept(standing, newestAt) || (!isFrozen && !isRetired && attestations.some(({ untilAt }) => untilAt > newestAt))
  );
}

/** Whether the boards that stayed in a lot over a swap count at a time. They do only in a lot that reports name. */
export function isKept({ attestations, kept, isFrozen, isRetired }: Standing, at: bigint): boolean {
  return kept !== undefined && at < kept.untilAt && !isFrozen && !isRetired && attestedAt(attestations) !== undefined;
}

/**
 * Whether a lot's readings count at the end of an epoch: level 1 is valid, and the lot is neither frozen nor retired.
 */
export function isCounted({ attestations, isFrozen, isRetired }: Standing, periodEndAt: bigint): boolean {
  const isInForce = attestations.some(({ fromAt, untilAt }) => fromAt <= periodEndAt && periodEndAt < untilAt);
  return isInForce && !isFrozen && !isRetired;
}
