import { isAbsence, proveAbsence, readAbsence, type ReadAbsence } from "../../../server/audit/absence.ts";
import type { SearchOrigin } from "../../../server/audit/chainEvidence.ts";
import { readProofFile, type ProofOrigin } from "../../../server/audit/proofFile.ts";
import type { ProofEvidence } from "../../../server/audit/proofSteps.ts";
import { Refusal } from "../../../server/protocol/refusal.ts";
import { DeviceProofSchema, requireForm, type DeviceProof } from "../../../server/protocol/telemetry/proof.ts";
import type { Eip1193Provider } from "../../wallet/eip1193.ts";
import { domainIn, evidenceOfApi, evidenceOfFacts, lotOfApi, reportOfApi, type TypedFacts } from "./evidence.ts";

// Reads the text of a proof, and compares the proof with the source that the visitor chose.

/** The source of the chain's facts: the API, the visitor's wallet, or facts that the visitor types. */
export type AgainstWhat = "api" | "wallet" | "facts";

export interface Comparison {
  readonly against: AgainstWhat;
  readonly facts: TypedFacts;
  readonly wallet: Eip1193Provider | undefined;
  /** The server's contracts. A file names them only if the server is unknown and is not the source. */
  readonly origin: SearchOrigin | undefined;
}

export interface ReadText {
  readonly proof?: unknown;
  readonly origin?: ProofOrigin | undefined;
  /** The proof of a GPU's hour, if it has the right form. */
  readonly whole?: DeviceProof | undefined;
  readonly isAbsence?: boolean;
  readonly refusal?: Refusal;
}

export function readText(text: string, ownOrigin: ProofOrigin | undefined): ReadText {
  if (text === "") return {};
  const read = orRefusal(() => readProofFile(text, ownOrigin));
  if (read instanceof Refusal) return { refusal: read };
  const isWhole = orRefusal(() => requireForm(DeviceProofSchema, read.proof)) === undefined;
  return { ...read, whole: isWhole ? (read.proof as DeviceProof) : undefined, isAbsence: isAbsence(read.proof) };
}

/** The facts about a GPU's hour. The API leaves out the identities of a lot with more than `mostGpuCount` GPUs. */
export async function askEvidence(
  proof: DeviceProof,
  { against, facts, wallet, origin }: Comparison,
  mostGpuCount: number,
): Promise<ProofEvidence> {
  if (against === "facts") return evidenceOfFacts(proof.leaf.epoch, origin, facts);
  if (origin === undefined) return {};
  if (against === "api") return await evidenceOfApi(proof, origin, mostGpuCount);
  if (wallet === undefined) return domainIn(origin);
  return await (await import("./chainEvidence.ts")).evidenceOfChain(wallet, origin, proof);
}

export interface CheckedAbsence extends Partial<ReadAbsence> {
  readonly evidence: ProofEvidence;
  /** The hour for which the absence is proven, or why the proof is false; undefined if evidence is missing. */
  readonly result: bigint | Refusal | undefined;
}

/** Throws only if the source fails. */
export async function checkAbsence(given: unknown, comparison: Comparison, epoch?: string): Promise<CheckedAbsence> {
  const read = orRefusal(() => readAbsence(given, epoch));
  if (read instanceof Refusal) return { evidence: {}, result: read };
  const evidence = await askAbsenceEvidence(read, comparison);
  return { ...read, evidence, result: orRefusal(() => proveAbsence(read, evidence)) };
}

async function askAbsenceEvidence(
  { absence, epoch }: ReadAbsence,
  { against, facts, wallet, origin }: Comparison,
): Promise<ProofEvidence> {
  if (against === "wallet") {
    if (wallet === undefined || origin === undefined) return {};
    return await (await import("./chainEvidence.ts")).absenceOfChain(wallet, origin, { absence, epoch });
  }
  if (epoch === undefined || origin === undefined) return {};
  const filed = against === "api" ? await reportOfApi({ ...absence, epoch }) : evidenceOfFacts(epoch, origin, facts);
  // The typed facts have no lot.
  return filed.report === undefined ? filed : { ...filed, ...(await lotOfApi(absence.lotId)) };
}

function orRefusal<T>(work: () => T): T | Refusal {
  try {
    return work();
  } catch (error) {
    if (error instanceof Refusal) return error;
    throw error;
  }
}
