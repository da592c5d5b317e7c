import { writeFile } from "node:fs/promises";

import type { JsonRpcProvider } from "ethers";

import { connectFirst } from "../../chain/provider.ts";
import { Failure } from "../../base/failure.ts";
import type { Summary } from "../../schemas/api.ts";
import { chainEvidence, filedReport, type SearchOrigin } from "../../audit/chainEvidence.ts";
import {
  AbsenceProofSchema,
  requireForm,
  verifyAbsence,
  type AbsenceProof,
  type DeviceProof,
} from "../../protocol/telemetry/proof.ts";
import { proofFileText, readProofFile } from "../../audit/proofFile.ts";
import { proveHour, type ProvenHour } from "../../audit/proofSteps.ts";
import { servedBoards } from "../../audit/servedLots.ts";
import { ZERO_BYTES32, type Hex } from "../../protocol/bytes.ts";
import { utcText } from "../../protocol/calendar.ts";
import { missingHistoryIn } from "../../protocol/history.ts";
import { demand } from "../../protocol/refusal.ts";
import { identityAnchor } from "../../protocol/telemetry/identity.ts";
import { isSealed } from "../../protocol/telemetry/reading.ts";
import { epochStartAt } from "../../protocol/units.ts";
import { readBounded } from "../attest/boundedFiles.ts";
import { readDeployment, type PlaceOptions } from "../commandContext.ts";
import type { VerbResult } from "../verb.ts";
import { openApi, type PortalApi } from "./portalApi.ts";

// `rackbond auditor hour`: proves one GPU's hour against the auditor's own node of the chain.

const MAX_PROOF_BYTES = 1 << 20;

export interface HourOptions extends PlaceOptions {
  readonly api?: string;
  readonly proof?: string;
  readonly gpu?: string;
  readonly hour?: bigint;
  readonly out?: string;
}

export async function proveOneHour(options: HourOptions): Promise<VerbResult> {
  const deployment = readDeployment(options.deployment);
  const { telemetry, registry } = deployment.addresses;
  const origin = { chainId: deployment.chainId, startBlock: deployment.startBlock, telemetry, registry };
  const api = options.api === undefined ? undefined : openApi({ api: options.api });
  const given = await proofOf(options, api);
  const provider = await connectFirst(options.rpc, deployment, { portal: options.api });
  try {
    if (typeof given === "object" && given !== null && "below" in given)
      return await proveAbsence(provider, origin, given as AbsenceProof);
    const formed = await proveHour(given, {});
    const { proof } = formed;
    if (proof === undefined) return resultOf(formed);
    if (options.out !== undefined) await writeFile(options.out, proofFileText(origin, proof));
    const boardsUnder = async (root: string) => api && (await servedBoards(api.read, root));
    const evidence = await chainEvidence(provider, origin, proof, boardsUnder);
    return resultOf(await proveHour(proof, evidence), evidence.missingHistory);
  } finally {
    provider.destroy();
  }
}

/** Checks the proof that a GPU did not report, as working papers have it. Throws the reason if it is false. */
async function proveAbsence(
  provider: JsonRpcProvider,
  origin: SearchOrigin,
  absence: AbsenceProof,
): Promise<VerbResult> {
  requireForm(AbsenceProofSchema, absence);
  const { lotId, deviceIndex, reportHash } = absence;
  const named = { ...absence, epoch: (absence.below ?? absence.above)?.leaf.epoch };
  // A proof that contradicts itself is false whatever the node has.
  const tree = { readingsRoot: absence.root as Hex, devicesReportingCount: BigInt(absence.leafCount) };
  verifyAbsence({ ...tree, epoch: BigInt(named.epoch ?? 0), dataHash: ZERO_BYTES32 }, absence);
  const filed = await filedReport(provider, origin, named).catch((error: unknown) => {
    const missingHistory = missingHistoryIn(error);
    if (missingHistory === undefined) throw error;
    return { missingHistory };
  });
  if ("missingHistory" in filed)
    return { json: { verdict: "open", ...filed }, lines: [`open: ${filed.missingHistory}`], isAmiss: true };
  const { report, standing } = filed;
  demand(report !== undefined && standing !== null, "Proof_NoReport", { reportHash });
  verifyAbsence(report, absence);
  const { epoch } = report;
  return {
    json: { verdict: "proven", absent: { lotId, deviceIndex, epoch } },
    lines: [`proven: lot ${lotId}, index ${deviceIndex}, ${utcText(epochStartAt(epoch))}: did not report`],
  };
}

function resultOf(proven: ProvenHour, missingHistory?: string): VerbResult {
  const { verdict, leaf } = proven;
  const steps = proven.steps.map(({ name, state, refusal }) => ({ name, state, refusal: refusal?.message }));
  const sealed = leaf !== undefined && isSealed(leaf.device) && { isSealed: true };
  const about =
    leaf === undefined
      ? "the file is no proof of a GPU's hour"
      : `lot ${leaf.lotId}, index ${leaf.device.deviceIndex}, ${utcText(epochStartAt(leaf.epoch))}: ` +
        `available ${leaf.device.availableSec} s, ` +
        (sealed ? "the load is sealed and was not checked" : `allocated ${leaf.device.allocatedSec} s`);
  const lines = steps.map(
    ({ name, state, refusal }) => `${name}: ${state}${refusal === undefined ? "" : ` (${refusal})`}`,
  );
  return {
    json: { verdict, steps, leaf, ...sealed, missingHistory },
    lines: [...lines, `${verdict}: ${verdict === "open" ? (missingHistory ?? about) : about}`],
    isAmiss: verdict !== "proven",
  };
}

async function proofOf({ proof: file, gpu, hour }: HourOptions, api: PortalApi | undefined): Promise<unknown> {
  if (file !== undefined) return readProofFile(await readBounded(file, MAX_PROOF_BYTES)).proof;
  if (gpu === undefined || api === undefined)
    throw new Failure(
      "Config_NoProof",
      "name a proof file with --proof, or a GPU with --gpu and the portal with --api",
    );
  const epoch = hour ?? (await api.request<Summary>("GET", "/v1/summary")).lastEpoch ?? 0;
  const anchor = identityAnchor(gpu);
  const text = await api.read(`/v1/epochs/${epoch}/devices/${anchor}/proof`);
  const proof = text === undefined ? undefined : (JSON.parse(text) as DeviceProof);
  // A true proof of another GPU or hour would pass every step.
  if (proof?.leaf.device.deviceId === anchor && proof.leaf.epoch === String(epoch)) return proof;
  const remedy =
    "name it as its lot registered it (rackbond auditor search shows how), or name another hour with --hour";
  throw new Failure(
    "Proof_NotReported",
    `the API has no reading of ${gpu} for ${utcText(epochStartAt(BigInt(epoch)))}; ${remedy}`,
  );
}
