import { ZERO_BYTES32, type Hex } from "../protocol/bytes.ts";
import { demand } from "../protocol/refusal.ts";
import { AbsenceProofSchema, requireForm, verifyAbsence, type AbsenceProof } from "../protocol/telemetry/proof.ts";
import type { ProofEvidence } from "./proofSteps.ts";

// Proves that a report has no reading of a GPU. A report has none of a GPU that does not exist either, so the registry
// must have the GPU.

/** A proof of absence with its hour. The proof of a report without leaves names none. */
export interface ReadAbsence {
  readonly absence: AbsenceProof;
  readonly epoch: string | undefined;
}

/** Whether a proof is meant to show an absence, rather than a GPU's hour. */
export function isAbsence(given: unknown): boolean {
  return typeof given === "object" && given !== null && "below" in given;
}

/** Refuses a proof that contradicts itself or the hour that was asked for. It is false whatever the chain has. */
export function readAbsence(given: unknown, askedEpoch?: string): ReadAbsence {
  requireForm(AbsenceProofSchema, given);
  const absence = given as AbsenceProof;
  const epoch = askedEpoch ?? (absence.below ?? absence.above)?.leaf.epoch;
  const tree = { readingsRoot: absence.root as Hex, devicesReportingCount: BigInt(absence.leafCount) };
  verifyAbsence({ ...tree, epoch: BigInt(epoch ?? 0), dataHash: ZERO_BYTES32 }, absence);
  return { absence, epoch };
}

/** The hour for which the absence is proven; undefined if some evidence is missing. Refuses a false proof. */
export function proveAbsence(
  { absence, epoch }: ReadAbsence,
  { report, standing, gpuCount }: ProofEvidence,
): bigint | undefined {
  const { lotId, deviceIndex, reportHash } = absence;
  demand(standing !== null, "Proof_NoReport", { reportHash });
  if (report === undefined) return undefined;
  demand(epoch === undefined || BigInt(epoch) === report.epoch, "Proof_NoReport", { reportHash });
  verifyAbsence(report, absence);
  if (gpuCount === undefined) return undefined;
  demand(gpuCount > 0, "Proof_UnknownLot", { lotId });
  demand(deviceIndex < gpuCount, "Proof_UnknownGpu", { lotId, deviceIndex, lastIndex: gpuCount - 1 });
  return report.epoch;
}
