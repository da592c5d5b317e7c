import { Type, type Static, type TSchema } from "typebox";
import { Compile } from "typebox/compile";

import { Count, Hash, U64, orNull, strict } from "../schemaTypes.ts";
import { ZERO_BYTES32, type Hex } from "../bytes.ts";
import { deviceLeafHash, leafHex, readingLeafHash, type DeviceLeaf } from "./leaf.ts";
import {
  DeviceHourSchema,
  SignedReadingSchema,
  parseDevice,
  parseReading,
  readingHash,
  type Reading,
} from "./reading.ts";
import { demand } from "../refusal.ts";
import { verifyProof } from "./tree.ts";
import { parseU64 } from "../units.ts";

// Proofs for someone who has an epoch's report from the chain and does not need to trust us for anything else. They
// also run in a browser. The siblings in a path are sorted, so a path does not show a leaf's position. The leafIndex
// inside the leaf does, and the oracles are liable for it: a report with leaves out of order is a fault that the chain
// decides.

/** The sibling hashes that prove a leaf or a range of leaves. */
export const PathSchema = Type.Array(Hash, { maxItems: 64 });

/** A leaf of the tree of device hours. */
export const DeviceLeafSchema = Type.Object(
  { leafIndex: Count, epoch: U64, lotId: U64, nodeId: U64, sequenceIndex: U64, device: DeviceHourSchema },
  strict,
);
/** The size and the root of a proof's tree, and the report and transaction that put the root on-chain. */
export const AnchorFields = { leafCount: Count, root: Hash, reportHash: Hash, transactionHash: Hash };

/** A device's hour with its path to the root of the report, and the node's signed reading with its path to `dataHash`. */
export const DeviceProofSchema = Type.Object(
  {
    leaf: DeviceLeafSchema,
    leafHash: Hash,
    proof: PathSchema,
    ...AnchorFields,
    signed: Type.Object(
      { ...SignedReadingSchema.properties, leafIndex: Count, leafCount: Count, proof: PathSchema, dataHash: Hash },
      strict,
    ),
  },
  strict,
);

const PlacedLeafSchema = Type.Object({ leaf: DeviceLeafSchema, proof: PathSchema }, strict);

/** The two neighbours between which the leaf of a device's hour would be; null at an end of the tree. */
export const AbsenceProofSchema = Type.Object(
  {
    lotId: U64,
    deviceIndex: Count,
    ...AnchorFields,
    below: orNull(PlacedLeafSchema),
    above: orNull(PlacedLeafSchema),
  },
  strict,
);

export type DeviceLeafJson = Static<typeof DeviceLeafSchema>;
export type DeviceProof = Static<typeof DeviceProofSchema>;
export type AbsenceProof = Static<typeof AbsenceProofSchema>;

/** The figures that a verifier reads from the report's event on the chain. */
export interface ReportFacts {
  readonly epoch: bigint;
  readonly readingsRoot: Hex;
  readonly dataHash: Hex;
  readonly devicesReportingCount: bigint;
}

const validators = new Map<TSchema, { Check(value: unknown): boolean }>();

/** Refuses a value that does not match the schema. */
export function requireForm(schema: TSchema, given: unknown): void {
  const validator = validators.get(schema) ?? Compile(schema);
  validators.set(schema, validator);
  demand(validator.Check(given), "Proof_Malformed", {});
}

/** Reads a leaf from its JSON. */
export function parseLeaf(json: DeviceLeafJson): DeviceLeaf {
  return {
    leafIndex: json.leafIndex,
    epoch: parseU64(json.epoch, "epoch"),
    lotId: parseU64(json.lotId, "lotId"),
    nodeId: parseU64(json.nodeId, "nodeId"),
    sequenceIndex: parseU64(json.sequenceIndex, "sequenceIndex"),
    device: parseDevice(json.device),
  };
}

/** Refuses a proof whose tree is not that of the report. */
export function requireSameTree(report: ReportFacts, given: { root: string; leafCount: number }): void {
  const { epoch, readingsRoot, devicesReportingCount } = report;
  demand(given.root === readingsRoot, "Proof_WrongRoot", { epoch, root: given.root, readingsRoot });
  const isWhole = BigInt(given.leafCount) === devicesReportingCount;
  demand(isWhole, "Proof_WrongCount", { epoch, leafCount: given.leafCount, devicesReportingCount });
}

/** Reads a leaf from its JSON. Refuses a leaf that is not in the report's tree. */
export function requireLeaf(report: ReportFacts, json: DeviceLeafJson, proof: readonly string[]): DeviceLeaf {
  const leaf = parseLeaf(json);
  const { leafIndex } = leaf;
  demand(leaf.epoch === report.epoch, "Proof_OtherEpoch", { epoch: leaf.epoch, expectedEpoch: report.epoch });
  const count = Number(report.devicesReportingCount);
  const isThere = verifyProof(report.readingsRoot, count, leafIndex, deviceLeafHash(leaf), proof as Hex[]);
  demand(isThere, "Proof_WrongPath", { epoch: report.epoch, leafIndex, root: report.readingsRoot });
  return leaf;
}

/**
 * Verifies a device's hour against the report: its leaf is in the tree and agrees with the published reading. `domain`
 * is the EIP-712 domain that readings are signed in.
 *
 * The node's signature is not checked here. A caller that has the node's key from the registry can check it with
 * `isSignedByPoint` and the returned hash.
 */
export function verifyDeviceProof(
  report: ReportFacts,
  domain: Hex,
  given: DeviceProof,
): { leaf: DeviceLeaf; reading: Reading; readingHash: Hex; signature: Hex } {
  requireForm(DeviceProofSchema, given);
  requireSameTree(report, given);
  const leaf = requireLeaf(report, given.leaf, given.proof);
  const { reading, readingHash: hash } = requireReading(report, domain, given.signed);
  requireSameHour(leaf, reading);
  return { leaf, reading, readingHash: hash, signature: given.signed.signature as Hex };
}

/**
 * Reads a reading from its proof. Refuses one that is not in the tree of published readings, whose root is `dataHash`.
 */
export function requireReading(
  report: Pick<ReportFacts, "epoch" | "dataHash">,
  domain: Hex,
  signed: DeviceProof["signed"],
): { reading: Reading; readingHash: Hex; leafHash: Uint8Array } {
  const reading = parseReading(signed.reading);
  const hash = readingHash(domain, reading);
  const { epoch, dataHash } = report;
  demand(signed.dataHash === dataHash, "Proof_WrongRoot", { epoch, root: signed.dataHash });
  const { nodeId, lotId } = reading;
  const { leafIndex, leafCount } = signed;
  const placed = { leafIndex, epoch: reading.epoch, lotId, nodeId, readingHash: hash };
  const leafHash = readingLeafHash({ ...placed, signature: signed.signature as Hex });
  const isThere = verifyProof(dataHash, leafCount, leafIndex, leafHash, signed.proof as Hex[]);
  demand(isThere, "Proof_WrongPath", { epoch, leafIndex, root: dataHash });
  return { reading, readingHash: hash, leafHash };
}

/** Refuses a leaf that differs from what the reading says about its device. */
export function requireSameHour(leaf: DeviceLeaf, reading: Reading): void {
  const { nodeId, lotId, epoch, sequenceIndex } = reading;
  const device = reading.devices.find(({ deviceIndex }) => deviceIndex === leaf.device.deviceIndex);
  const signedLeaf = device && { leafIndex: leaf.leafIndex, epoch, lotId, nodeId, sequenceIndex, device };
  const isSame = signedLeaf !== undefined && leafHex(signedLeaf, deviceLeafHash) === leafHex(leaf, deviceLeafHash);
  demand(isSame, "Proof_OtherReading", { epoch, nodeId, leafIndex: leaf.leafIndex });
}

/**
 * Compares a leaf with a lot's device index in the order of the tree: -1 if the leaf is before it, 0 at it, 1 after it.
 */
export function sideOf(
  { lotId, device: { deviceIndex } }: DeviceLeaf,
  at: { lotId: bigint; deviceIndex: number },
): number {
  if (lotId !== at.lotId) return lotId < at.lotId ? -1 : 1;
  return Math.sign(deviceIndex - at.deviceIndex);
}

/**
 * Verifies that a lot's device is not in the report. The proof is its two neighbours, or one of them and an end of the
 * tree.
 */
export function verifyAbsence(report: ReportFacts, given: AbsenceProof): void {
  requireForm(AbsenceProofSchema, given);
  requireSameTree(report, given);
  const { epoch } = report;
  const at = { lotId: parseU64(given.lotId, "lotId"), deviceIndex: given.deviceIndex };
  const below = given.below === null ? undefined : requireLeaf(report, given.below.leaf, given.below.proof);
  const above = given.above === null ? undefined : requireLeaf(report, given.above.leaf, given.above.proof);
  const belowIndex = below?.leafIndex ?? -1;
  const aboveIndex = above?.leafIndex ?? given.leafCount;
  demand(aboveIndex === belowIndex + 1, "Proof_NotNeighbours", { epoch, belowIndex, aboveIndex });
  const isBetween = (below === undefined || sideOf(below, at) < 0) && (above === undefined || sideOf(above, at) > 0);
  demand(isBetween, "Proof_NotBetween", { epoch, ...at, belowIndex, aboveIndex });
  const isEmpty = given.leafCount === 0;
  demand(isEmpty === (report.readingsRoot === ZERO_BYTES32), "Proof_WrongRoot", { epoch, root: report.readingsRoot });
}
