import type { ActionContext } from "../../actions/action.ts";
import { atMost } from "../../chain/atMost.ts";
import { DISPUTE_STATES } from "../../schemas/registry.ts";
import { demand } from "../../protocol/refusal.ts";

// Reads disputes from the chain, so that nobody needs a portal to meet a deadline.

type Place = Pick<ActionContext, "contracts" | "deployment">;

/** In the order of `Disputes.State`. */
export const STATES = ["None", ...DISPUTE_STATES] as const;
const CALLS_AT_ONCE = 8;

export async function disputeOf({ contracts }: Place, disputeId: bigint) {
  const { lotId, epoch, state, deadlineAt, disputer, operator } = await contracts.disputes.disputes(disputeId);
  demand(state !== 0n, "Dispute_Unknown", { disputeId });
  return { disputeId, lotId, epoch, state: STATES[Number(state)]!, deadlineAt, disputer, operator };
}

/** The oldest first. */
export async function allDisputes(place: Place) {
  const length = Number(await place.contracts.disputes.disputeCount());
  const ids = Array.from({ length }, (_, index) => BigInt(index + 1));
  return await atMost(CALLS_AT_ONCE, ids, (disputeId) => disputeOf(place, disputeId));
}

/** The hashes of both sides' files. Only events have them. */
export async function hashesOf({ contracts: { disputes }, deployment }: Place, disputeId: bigint) {
  const [opened] = await disputes.queryFilter(disputes.filters.Disputed(disputeId), deployment.startBlock);
  const [answered] = await disputes.queryFilter(disputes.filters.Answered(disputeId), opened?.blockNumber);
  return { evidenceHash: opened?.args.evidenceHash ?? null, answerHash: answered?.args.answerHash ?? null };
}
