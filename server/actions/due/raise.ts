import { MaxUint256 } from "ethers";

import { answerOrRefusal } from "../../protocol/contracts.ts";
import { Refusal } from "../../protocol/refusal.ts";
import { DAY_SEC } from "../../protocol/units.ts";
import type { Review } from "./call.ts";
import { isFundingOver } from "./fundingEnd.ts";

/** A sponsor has so long to end its own funding. A new lot has as long to send its first report. */
const CLOSING_SEC = 7n * DAY_SEC;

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

/** Ends a funding whose time is over, or that has nothing left to draw: no covenant is tested until then. */
export async function endFunding(review: Review): Promise<void> {
  const { address, facility, nowAt, call } = review;
  if (await declareFailed(review)) return;
  if (!(await isFundingOver(facility, nowAt)) && !(await mayEndEarly(review))) return;
  await call("startPerforming", [], { text: `end the funding of ${address}`, notDue: ["Facility_CannotPerform"] });
}

/**
 * The contract lets others end a funding early only if nothing is left to draw. It lets the sponsor do so at any time,
 * so a caller who is the sponsor first asks what it could still draw.
 */
async function mayEndEarly({ facility, nowAt }: Review): Promise<boolean> {
  if (nowAt < (await facility.periodStartAt()) + CLOSING_SEC) return false;
  const refusal = await answerOrRefusal(facility.draw.staticCall(0, MaxUint256));
  if (!(refusal instanceof Refusal)) return false;
  return refusal.code === "Facility_NotSponsor" || String(refusal.facts["escrowAssets"]) === "0";
}

async function declareFailed({ address, call }: Review): Promise<boolean> {
  const text = `declare the raise of ${address} failed`;
  return (await call("declareFailed", [], { text, notDue: ["Facility_RaiseNotFailed"] })) === undefined;
}
