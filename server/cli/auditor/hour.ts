import { writeFile } from "node:fs/promises";

import type { JsonRpcProvider } from "ethers";

import { connectFirst } from "../../chain/provider.ts";
import { Failure } from "../../base/failure.ts";
import type { Summary } from "../../schemas/api.ts";
import { isAbsence, proveAbsence, readAbsence } from "../../audit/absence.ts";
import { absenceEvidence, chainEvidence, type SearchOrigin } from "../../audit/chainEvidence.ts";
import type { DeviceProof } from "../../protocol/telemetry/proof.ts";
import { proofFileText, readProofFile } from "../../audit/proofFile.ts";
import { proveHour, type ProvenHour } from "../../audit/proofSteps.ts";
import { servedBoards } from "../../audit/servedLots.ts";
import { utcText } from "../../protocol/calendar.ts";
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
  const given = await proofOf(options, origin, api);
  const provider = await connectFirst(options.rpc, deployment, { portal: options.api });
  try {
    if (isAbsence(given)) return await checkAbsence(provider, origin, given);
    const formed = await proveHour(given, {});
    const { proof } = formed;
    if (proof === undefined) return resultOf(formed);
    const boardsUnder = async (root: string) => api && (await servedBoards(api.read, root));
    const evidence = await chainEvidence(provider, origin, proof, boardsUnder);
    const checked = await proveHour(proof, evidence);
    // A false proof from a server is evidence against that server. A false file gets no copy.
    if (options.out !== undefined && (options.proof === undefined || checked.verdict === "proven"))
      await writeFile(options.out, proofFileText(origin, proof));
    return resultOf(checked, evidence.missingHistory);
  } finally {
    provider.destroy();
  }
}

/** Checks the proof that a GPU did not report, as working papers have it. Throws the reason if it is false. */
async function checkAbsence(provider: JsonRpcProvider, origin: SearchOrigin, given: unknown): Promise<VerbResult> {
  const read = readAbsence(given);
  const evidence = await absenceEvidence(provider, origin, read);
  const epoch = proveAbsence(read, evidence);
  const { missingHistory } = evidence;
  if (epoch === undefined)
    return { json: { verdict: "open", missingHistory }, lines: [`open: ${missingHistory!}`], isAmiss: true };
  const { lotId, deviceIndex } = read.absence;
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

async function proofOf(
  { proof: file, gpu, hour }: HourOptions,
  origin: SearchOrigin,
  api: PortalApi | undefined,
): Promise<unknown> {
  if (file !== undefined) return readProofFile(await readBounded(file, MAX_PROOF_BYTES), origin).proof;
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
