import { bytesOf, type Hex } from "../protocol/bytes.ts";
import type { IdentifiedDevice } from "../protocol/telemetry/identityTree.ts";
import { identityRootOf } from "../protocol/telemetry/identityTree.ts";
import { deviceLeafHash, leafHex, readingLeafHash, type DeviceLeaf } from "../protocol/telemetry/leaf.ts";
import { nodeKeyHash } from "../protocol/telemetry/identity.ts";
import {
  DeviceProofSchema,
  parseLeaf,
  requireForm,
  requireLeaf,
  requireReading,
  requireSameHour,
  requireSameTree,
  type DeviceProof,
  type ReportFacts,
} from "../protocol/telemetry/proof.ts";
import { parseReading, readingHash, type Reading } from "../protocol/telemetry/reading.ts";
import { Refusal, demand } from "../protocol/refusal.ts";
import { isSignedByPoint } from "../protocol/telemetry/signature.ts";
import { hashesUp } from "../protocol/telemetry/tree.ts";

// Proves one device's hour step by step, from the node's signature to the chain. Each step is checked by itself, so a
// proof that was tampered with fails at the step that it concerns. A step stays open if something that it needs is
// unknown. It never counts as passed then.

/** The steps in their order: from what the node signed to what the chain has. */
export const PROOF_STEPS = [
  "form",
  "signature",
  "hour",
  "leaf",
  "path",
  "publication",
  "report",
  "standing",
  "identity",
] as const;

export type ProofStepName = (typeof PROOF_STEPS)[number];
/** `open`: the step was not checked, because something that it needs is unknown or the proof is malformed. */
export type ProofStepState = "passed" | "failed" | "open";

export interface ProofStep<Name = ProofStepName> {
  readonly name: Name;
  readonly state: ProofStepState;
  /** Why it failed. */
  readonly refusal?: Refusal;
}

/** The facts that are known apart from the proof. If one is missing, the steps that need it stay open. */
export interface ProofEvidence {
  /** The domain that readings are signed in. */
  readonly domain?: Hex;
  /** The report of the epoch, as its event on the chain has it. */
  readonly report?: ReportFacts;
  /** The state of that report; null: the chain has no report with that hash for the epoch. */
  readonly standing?: "Submitted" | "Final" | null;
  /** That report's hash and transaction, if the source has them. Without them, those in a proof are unchecked. */
  readonly filing?: Pick<DeviceProof, "reportHash" | "transactionHash">;
  /** The number of GPUs in the lot; 0: the registry has no such lot. Only a proof of absence needs it. */
  readonly gpuCount?: number;
  /** The name that was published for the GPU's place. It is the GPU's name only if it gives the leaf's anchor. */
  readonly boardName?: string | undefined;
  /** The key of the reading's node, as registered; null: the registry has no such node. */
  readonly nodeKey?: { readonly x: Hex; readonly y: Hex } | null;
  /** The lot's identity root on the chain, and the devices that were published under it. */
  readonly identity?: { readonly root: Hex; readonly devices: readonly IdentifiedDevice[] };
  /** Cause and remedy, if the chain node lacks the history for some of these facts. Nothing is proven then. */
  readonly missingHistory?: string;
}

/** The result of a proof: its steps, and the values that were computed on the way. */
export interface ProvenHour {
  readonly steps: readonly ProofStep[];
  /** `proven`: all steps passed, but the identity may be open · `broken`: a step failed · `open`: a step is open. */
  readonly verdict: "proven" | "broken" | "open";
  readonly proof?: DeviceProof;
  readonly leaf?: DeviceLeaf;
  readonly leafHash?: Hex;
  /** The hashes from the leaf to the root, both included. */
  readonly hashes?: readonly Hex[];
  readonly reading?: Reading;
  readonly readingHash?: Hex;
  readonly readingHashes?: readonly Hex[];
}

/** Runs the steps of a proof. A refusal fails its step, and a step that is not run stays open. */
export function startSteps<Name>(names: readonly Name[]) {
  const results = new Map<Name, Omit<ProofStep, "name">>();
  const run = async <T>(name: Name, work: () => T | Promise<T>): Promise<T | undefined> => {
    try {
      const value = await work();
      results.set(name, { state: "passed" });
      return value;
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      results.set(name, { state: "failed", refusal: error });
      return undefined;
    }
  };
  const steps = (): ProofStep<Name>[] => names.map((name) => ({ name, state: "open", ...results.get(name) }));
  return { run, steps };
}

/**
 * Proves a device's hour step by step. A false or malformed proof never makes it throw. Of a sealed hour it proves the
 * public figures; the zeros in place of the others are no measurements (`isSealed`).
 */
export async function proveHour(given: unknown, evidence: ProofEvidence): Promise<ProvenHour> {
  const { run, steps: inOrder } = startSteps(PROOF_STEPS);
  const read = await run("form", () => {
    requireForm(DeviceProofSchema, given);
    const proof = given as DeviceProof;
    return { proof, leaf: parseLeaf(proof.leaf), reading: parseReading(proof.signed.reading) };
  });
  if (read === undefined) return { steps: inOrder(), verdict: "broken" };

  const { proof, leaf, reading } = read;
  const { signed, root, leafCount } = proof;
  const signature = signed.signature as Hex;
  const leafHash = leafHex(leaf, deviceLeafHash);
  // The roots and counts that the file claims. The step `report` compares them with the chain.
  const claimed: ReportFacts = {
    epoch: leaf.epoch,
    readingsRoot: root as Hex,
    devicesReportingCount: BigInt(leafCount),
    dataHash: signed.dataHash as Hex,
  };
  const { domain, report, nodeKey, standing, identity } = evidence;
  const signedHash = domain === undefined ? undefined : readingHash(domain, reading);

  if (signedHash !== undefined && nodeKey !== undefined) {
    await run("signature", () => requireSigned(reading, signedHash, signature, nodeKey));
  }
  await run("hour", () => requireSameHour(leaf, reading));
  await run("leaf", () => {
    demand(leafHash === proof.leafHash, "Proof_OtherLeaf", { leafHash: proof.leafHash, found: leafHash });
  });
  await run("path", () => requireLeaf(claimed, proof.leaf, proof.proof));
  if (domain !== undefined) await run("publication", () => requireReading(claimed, domain, signed));
  if (report !== undefined) {
    await run("report", () => {
      const { epoch, dataHash } = report;
      demand(leaf.epoch === epoch, "Proof_OtherEpoch", { epoch: leaf.epoch, expectedEpoch: epoch });
      requireSameTree(report, proof);
      demand(signed.dataHash === dataHash, "Proof_WrongRoot", { epoch, root: signed.dataHash, dataHash });
    });
  }
  if (standing !== undefined) {
    const { epoch } = leaf;
    await run("standing", () => demand(standing !== null, "Proof_NoReport", { epoch, reportHash: proof.reportHash }));
  }
  if (identity !== undefined && nodeKey !== undefined) {
    await run("identity", () => requireIdentity(leaf, identity, nodeKey));
  }

  const steps = inOrder();
  const nodeId = reading.nodeId;
  return {
    steps,
    verdict: verdictOf(steps, evidence),
    proof,
    leaf,
    leafHash,
    reading,
    hashes: hashesUp(bytesOf(leafHash), proof.proof as Hex[]),
    ...(signedHash !== undefined && {
      readingHash: signedHash,
      readingHashes: hashesUp(
        readingLeafHash({
          leafIndex: signed.leafIndex,
          epoch: reading.epoch,
          lotId: reading.lotId,
          nodeId,
          readingHash: signedHash,
          signature,
        }),
        signed.proof as Hex[],
      ),
    }),
  };
}

/** Refuses a reading that this key did not sign; null stands for a node that is not registered. */
export async function requireSigned(
  { nodeId, epoch }: Reading,
  hash: Hex,
  signature: Hex,
  nodeKey: NonNullable<ProofEvidence["nodeKey"]> | null,
): Promise<void> {
  if (nodeKey === null) throw new Refusal("Proof_UnknownNode", { nodeId });
  const isSigned = await isSignedByPoint(nodeKey, hash, signature);
  demand(isSigned, "Proof_WrongSignature", { epoch, nodeId, readingHash: hash });
}

/**
 * Checks that the lot's published devices match its identity root, and that this device is at its index with the key
 * that signed.
 */
function requireIdentity(
  { lotId, device }: DeviceLeaf,
  { root, devices }: NonNullable<ProofEvidence["identity"]>,
  nodeKey: NonNullable<ProofEvidence["nodeKey"]> | null,
): void {
  const found = identityRootOf(devices);
  demand(found === root, "Identities_WrongRoot", { root, found });
  const { deviceIndex, deviceId } = device;
  const place = devices[deviceIndex];
  const isHere = place?.anchor === deviceId;
  demand(isHere, "Proof_OtherDevice", { lotId, deviceIndex, deviceId, registered: place?.anchor ?? "none" });
  const isItsNode = nodeKey !== null && place.nodeKeyHash === nodeKeyHash(nodeKey.x, nodeKey.y);
  demand(isItsNode, "Proof_OtherNode", { lotId, deviceIndex });
}

function verdictOf(steps: readonly ProofStep[], { missingHistory }: ProofEvidence): ProvenHour["verdict"] {
  if (steps.some(({ state }) => state === "failed")) return "broken";
  if (missingHistory !== undefined) return "open";
  return steps.every(({ name, state }) => state === "passed" || name === "identity") ? "proven" : "open";
}
