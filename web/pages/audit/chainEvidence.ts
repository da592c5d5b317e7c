import type { BrowserProvider } from "ethers";
import type { Epoch } from "../../../server/schemas/api.ts";
import type { ReadAbsence } from "../../../server/audit/absence.ts";
import {
  absenceEvidence,
  chainEvidence,
  filedReport,
  registeredKeys,
  type SearchOrigin,
} from "../../../server/audit/chainEvidence.ts";
import type { DeviceProof } from "../../../server/protocol/telemetry/proof.ts";
import type { ProofEvidence } from "../../../server/audit/proofSteps.ts";
import { demand } from "../../../server/protocol/refusal.ts";
import type { Report } from "../../../server/protocol/telemetry/report.ts";
import { visit } from "../../api/pace.ts";
import { catchUp } from "../../wallet/catchUp.ts";
import type { Eip1193Provider } from "../../wallet/eip1193.ts";
import { PORTAL } from "../../wallet/portalChain.ts";
import { openNode } from "../../wallet/walletNode.ts";
import { identitiesUnder } from "./evidence.ts";

/** The wallet's node, once it has the page's block. Before that it would deny the newest report. */
async function providerOf(wallet: Eip1193Provider, { startBlock = 0 }: SearchOrigin): Promise<BrowserProvider> {
  // The check itself says if the wallet is on another chain than the proof.
  const walletChainId = Number(await wallet.request({ method: "eth_chainId" }));
  const node = openNode(wallet, { chainId: walletChainId, startBlock }, { portal: PORTAL });
  await catchUp(node.wallet, visit.blockNumber);
  return node.provider;
}

/** The chain's facts about a proof, through the node that the visitor's wallet uses. */
export async function evidenceOfChain(
  wallet: Eip1193Provider,
  origin: SearchOrigin,
  proof: DeviceProof,
): Promise<ProofEvidence> {
  return await chainEvidence(await providerOf(wallet, origin), origin, proof, identitiesUnder);
}

/** The same about an absence. */
export async function absenceOfChain(
  wallet: Eip1193Provider,
  origin: SearchOrigin,
  read: ReadAbsence,
): Promise<ProofEvidence> {
  return await absenceEvidence(await providerOf(wallet, origin), origin, read);
}

/** The reports that the API names for an hour and the one before it, and all nodes' keys, as the chain has them. */
export async function reportsOfChain(
  wallet: Eip1193Provider,
  origin: SearchOrigin,
  hour: Epoch,
  earlier: Epoch | undefined,
) {
  const provider = await providerOf(wallet, origin);
  const filed = async (named: Epoch) => {
    const { standing, report } = await filedReport(provider, origin, named);
    const { epoch, reportHash } = named;
    demand(standing !== null && report?.epoch === BigInt(epoch), "Proof_NoReport", { epoch, reportHash });
    return { report: report as Report, isFinal: standing === "Final" };
  };
  const reports = { ...(await filed(hour)), before: earlier === undefined ? null : (await filed(earlier)).report };
  return { ...reports, nodeKeys: await registeredKeys(provider, origin) };
}
