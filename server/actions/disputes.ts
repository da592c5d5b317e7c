import { toBeHex, type Log } from "ethers";

import type { ActionContext } from "./action.ts";
import { DISPUTE_STATES } from "../schemas/registry.ts";
import { INTERFACES } from "../protocol/contracts.ts";
import { demand } from "../protocol/refusal.ts";
import { hintedLogs } from "../protocol/searches.ts";

// Reads disputes from the chain, so that nobody needs a portal to meet a deadline.

export type Place = Pick<ActionContext, "contracts" | "deployment">;

/** In the order of `Disputes.State`. */
export const STATES = ["None", ...DISPUTE_STATES] as const;

export async function disputeOf({ contracts }: Place, disputeId: bigint) {
  const { lotId, epoch, state, deadlineAt, disputer, operator } = await contracts.disputes.disputes(disputeId);
  demand(state !== 0n, "Dispute_Unknown", { disputeId });
  return { disputeId, lotId, epoch, state: STATES[Number(state)]!, deadlineAt, disputer, operator };
}

/** The hashes of both sides' files. Only events have them. */
export async function hashesOf(chain: Place & Pick<ActionContext, "provider">, disputeId: bigint) {
  const { disputes } = chain.contracts;
  const hashes = (["Disputed", "Answered"] as const).map((name) => INTERFACES.disputes.getEvent(name).topicHash);
  const filter = { address: await disputes.getAddress(), topics: [hashes, toBeHex(disputeId, 32)] };
  const logs = await hintedLogs(chain, filter, async (found, at) => {
    const { state, deadlineAt } = await disputes.disputes(disputeId, at);
    const [opened, answered] = sidesIn(found);
    if (opened === undefined) return state === 0n;
    if (answered !== undefined) return true;
    // Only these states can do without an answer. An answer also sets a new deadline.
    return ["Open", "DisputerWon"].includes(STATES[Number(state)]!) && opened["deadlineAt"] === deadlineAt;
  });
  const [opened, answered] = sidesIn(logs);
  return {
    evidenceHash: (opened?.["evidenceHash"] ?? null) as string | null,
    answerHash: (answered?.["answerHash"] ?? null) as string | null,
  };
}

/** The arguments of the events that opened and answered a dispute. */
function sidesIn(logs: readonly Log[]) {
  const events = logs.map((log) => INTERFACES.disputes.parseLog(log)!);
  return ["Disputed", "Answered"].map((wanted) => events.find(({ name }) => name === wanted)?.args);
}
