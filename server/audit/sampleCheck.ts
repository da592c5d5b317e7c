import { demand, Refusal } from "../protocol/refusal.ts";
import { verifyAbsence, type AbsenceProof, type DeviceProof } from "../protocol/telemetry/proof.ts";
import { proveHour, type ProofEvidence } from "./proofSteps.ts";
import type { DrawnHour } from "./sample.ts";

// Checks a drawn GPU-hour with what a server gives for it.

/** Where the proofs and the chain's facts come from. A proof is undefined if the source does not have it. */
export interface HourSources {
  proof(hour: DrawnHour): Promise<DeviceProof | undefined>;
  evidence(proof: DeviceProof): Promise<ProofEvidence>;
  absence(hour: DrawnHour): Promise<AbsenceProof | undefined>;
  report(hour: DrawnHour, absence: AbsenceProof): Promise<ProofEvidence>;
}

export interface CheckedHour extends DrawnHour {
  /** `absent`: it is proven that the report has no reading of the GPU. `open`: something is missing for a proof. */
  readonly result: "proven" | "absent" | "broken" | "open";
  /** The code of the first thing that failed. */
  readonly fault?: string;
  readonly deviceId?: string;
}

/** Proves a drawn hour from its host's signature to the report, or proves that the GPU did not report. */
export async function checkHour(hour: DrawnHour, sources: HourSources): Promise<CheckedHour> {
  try {
    const proof = await sources.proof(hour);
    return { ...hour, ...(await (proof ? presenceOf(hour, proof, sources) : absenceOf(hour, sources))) };
  } catch (error) {
    // A source that fails has shown nothing.
    return error instanceof Refusal ? { ...hour, result: "broken", fault: error.code } : { ...hour, result: "open" };
  }
}

type Outcome = Omit<CheckedHour, keyof DrawnHour>;

async function presenceOf(hour: DrawnHour, proof: DeviceProof, sources: HourSources): Promise<Outcome> {
  const { verdict, steps, leaf } = await proveHour(proof, await sources.evidence(proof));
  const fault = steps.find(({ state }) => state === "failed")?.refusal?.code;
  if (leaf === undefined) return { result: verdict, ...(fault !== undefined && { fault }) };
  const { epoch, lotId, deviceIndex } = hour;
  const { deviceId } = leaf.device;
  demand(leaf.epoch === epoch, "Proof_OtherEpoch", { epoch: leaf.epoch, expectedEpoch: epoch });
  // A board that two lots report has one proof, and that can be of the other lot.
  if (verdict !== "broken" && (leaf.lotId !== lotId || leaf.device.deviceIndex !== deviceIndex))
    return { result: "open" };
  return { result: verdict, deviceId, ...(fault !== undefined && { fault }) };
}

async function absenceOf(hour: DrawnHour, sources: HourSources): Promise<Outcome> {
  const absence = await sources.absence(hour);
  if (absence === undefined) return { result: "open" };
  const { epoch, lotId, deviceIndex } = hour;
  const { report, standing } = await sources.report(hour, absence);
  demand(standing !== null, "Proof_NoReport", { epoch, reportHash: absence.reportHash });
  if (report === undefined) return { result: "open" };
  verifyAbsence(report, { ...absence, lotId: String(lotId), deviceIndex });
  return { result: "absent" };
}
