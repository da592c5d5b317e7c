import { answerOrRefusal } from "../../protocol/contracts.ts";
import { Refusal } from "../../protocol/refusal.ts";
import type { Review } from "./call.ts";
import { isFundingOver } from "./fundingEnd.ts";

/**
 * Ends a raise whose time is over. A sponsor that waits pays no interest and keeps the rent of the listed leases, and
 * its time to draw only begins with the funding. Before the deadline, the day of the closing is the sponsor's choice.
 */
export async function endRaise(review: Review): Promise<void> {
  const { address, facility, nowAt, call } = review;
  if (await declareFailed(review)) return;
  // The facility has no view of its deadline, but names it in this refusal.
  const refusal = await answerOrRefusal(facility.declareFailed.staticCall());
  const untilAt = refusal instanceof Refusal ? refusal.facts["raiseUntilAt"] : undefined;
  if (untilAt === undefined || nowAt <= BigInt(untilAt)) return;
  await call("startFunding", [], {
    text: `end the raise of ${address}, which starts its interest and its sponsor's time to draw`,
    notDue: ["Facility_WrongState"], // The sponsor has just done it.
  });
}

/** Ends a funding whose time is over. */
export async function endFunding(review: Review): Promise<void> {
  const { address, facility, nowAt, call } = review;
  if ((await declareFailed(review)) || !(await isFundingOver(facility, nowAt))) return;
  await call("startPerforming", [], { text: `end the funding of ${address}`, notDue: ["Facility_CannotPerform"] });
}

async function declareFailed({ address, call }: Review): Promise<boolean> {
  const text = `declare the raise of ${address} failed`;
  return (await call("declareFailed", [], { text, notDue: ["Facility_RaiseNotFailed"] })) === undefined;
}
