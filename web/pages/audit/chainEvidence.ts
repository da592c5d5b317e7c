import { BrowserProvider } from "ethers";
import type { Epoch } from "../../../server/schemas/api.ts";
import { chainEvidence, filedReport } from "../../../server/audit/chainEvidence.ts";
import type { DeviceProof } from "../../../server/protocol/telemetry/proof.ts";
import type { ProofOrigin } from "../../../server/audit/proofFile.ts";
import type { ProofEvidence } from "../../../server/audit/proofSteps.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { demand } from "../../../server/protocol/refusal.ts";
import type { Report } from "../../../server/protocol/telemetry/report.ts";
import { Registry__factory } from "../../../types/factories/registry/Registry__factory.ts";
import type { Eip1193Provider } from "../../wallet/eip1193.ts";
import { timedWallet } from "../../wallet/timedWallet.ts";
import { identitiesUnder } from "./evidence.ts";

/** The chain's facts about a proof, through the node that the visitor's wallet uses. */
export function evidenceOfChain(
  wallet: Eip1193Provider,
  origin: ProofOrigin,
  proof: DeviceProof,
): Promise<ProofEvidence> {
  return chainEvidence(
    new BrowserProvider(timedWallet(wallet), undefined, { cacheTimeout: -1 }),
    origin,
    proof,
    identitiesUnder,
  );
}

/** The reports that the API names for an hour and the one before it, and all nodes' keys, as the chain has them. */
export async function reportsOfChain(
  wallet: Eip1193Provider,
  origin: ProofOrigin,
  hour: Epoch,
  earlier: Epoch | undefined,
) {
  const provider = new BrowserProvider(timedWallet(wallet), undefined, { cacheTimeout: -1 });
  const filed = async (named: Epoch) => {
    const { standing, report } = await filedReport(provider, origin, named);
    const { epoch, reportHash } = named;
    demand(standing !== null && report?.epoch === BigInt(epoch), "Proof_NoReport", { epoch, reportHash });
    return { report: report as Report, isFinal: standing === "Final" };
  };
  const registry = Registry__factory.connect(origin.registry, provider);
  const reports = { ...(await filed(hour)), before: earlier === undefined ? null : (await filed(earlier)).report };
  const nodes = await registry.queryFilter(registry.filters.NodeRegistered());
  const nodeKeys = new Map(nodes.map(({ args }) => [args.nodeId, { x: args.publicX as Hex, y: args.publicY as Hex }]));
  return { ...reports, nodeKeys };
}
