import { BrowserProvider } from "ethers";
import { chainGround } from "../../../server/protocol/audit/chainGround.ts";
import type { DeviceProof } from "../../../server/protocol/audit/proof.ts";
import type { ProofOrigin } from "../../../server/protocol/audit/proofFile.ts";
import type { ProofEvidence } from "../../../server/protocol/audit/proofSteps.ts";
import type { Eip1193Provider } from "../../wallet/eip1193.ts";
import { identitiesUnder } from "./ground.ts";

/** The chain's facts about a proof, through the node that the visitor's wallet uses. */
export function groundOfChain(
  wallet: Eip1193Provider,
  origin: ProofOrigin,
  proof: DeviceProof,
): Promise<ProofEvidence> {
  return chainGround(new BrowserProvider(wallet, undefined, { cacheTimeout: -1 }), origin, proof, identitiesUnder);
}
