import { BrowserProvider } from "ethers";
import { chainEvidence } from "../../../server/protocol/audit/chainEvidence.ts";
import type { DeviceProof } from "../../../server/protocol/audit/proof.ts";
import type { ProofOrigin } from "../../../server/protocol/audit/proofFile.ts";
import type { ProofEvidence } from "../../../server/protocol/audit/proofSteps.ts";
import type { Eip1193Provider } from "../../wallet/eip1193.ts";
import { identitiesUnder } from "./evidence.ts";

/** The chain's facts about a proof, through the node that the visitor's wallet uses. */
export function evidenceOfChain(
  wallet: Eip1193Provider,
  origin: ProofOrigin,
  proof: DeviceProof,
): Promise<ProofEvidence> {
  return chainEvidence(new BrowserProvider(wallet, undefined, { cacheTimeout: -1 }), origin, proof, identitiesUnder);
}
