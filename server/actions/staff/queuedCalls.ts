import { MaxUint256 } from "ethers";

import { decodeAgentCall } from "../../protocol/scheduledCalls.ts";
import { formatAssets } from "../../protocol/units.ts";
import type { Deadline } from "../../schemas/deadlines.ts";
import { chainTimeAt, type ActionContext } from "../action.ts";
import { namedUnitOf } from "../operator/amounts.ts";
import { openProposal, type OpenProposal } from "./openProposals.ts";
import type { QueueItem } from "./queueItem.ts";

// The agent's scheduled calls in the queue. The deadlines name them, because an agent can make the list of all endless.

type Chain = Omit<ActionContext, "account">;

/** The item of a deadline that is about one call of the agent; undefined for any other deadline. */
export async function findCallItem(
  chain: Chain,
  { kind, target }: Deadline,
  item: QueueItem,
): Promise<QueueItem | undefined> {
  const isOwn = kind === "ProposalReady" && item.role === "agent";
  if (target === null || !(isOwn || kind === "CallScheduled" || kind === "CallToCancel")) return undefined;
  const proposal = await openProposal(chain, target);
  if (proposal === undefined || decodeAgentCall(proposal.data) === undefined) return undefined;
  const cancelling = ["staff", "cancel", "--proposal", target];
  const shared = { ...item, kind: "workout", proposalIds: [target] } as const;
  if (!isOwn) {
    // The agent has no other item for a call that could not take effect, and should withdraw it.
    const accounts = [...item.accounts, ...(kind === "CallToCancel" ? [proposal.proposer] : [])];
    return { ...shared, accounts, commands: [["govern", "show", target], cancelling] };
  }
  const nowAt = await chainTimeAt(chain);
  if (proposal.readyAt > nowAt) return { ...shared, state: "waiting", commands: [cancelling] };
  return { ...shared, state: "ready", commands: [await buildExecution(chain, proposal, nowAt), cancelling] };
}

/** The command that makes a ready call. It also ends a standstill that holds the call back. */
async function buildExecution(chain: Chain, { proposalId, to, data }: OpenProposal, nowAt: bigint): Promise<string[]> {
  const call = decodeAgentCall(data)!;
  const facility = chain.contracts.facility(to);
  if (call.name === "releaseLost" || (await facility.standstillUntilAt()) <= nowAt)
    return ["staff", "execute", "--proposal", proposalId];
  if (call.name === "accelerate") return ["workout", "accelerate", "--facility", to, "--end-standstill"];
  const { decimalCount } = await namedUnitOf(chain, await facility.asset());
  const floor = call.floorAssets === MaxUint256 ? [] : ["--floor", formatAssets(call.floorAssets, decimalCount)];
  return ["workout", "offer", "--lot", String(call.lotId), ...floor, "--end-standstill"];
}
