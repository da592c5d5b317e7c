import { answerOrRefusal } from "../../protocol/contracts.ts";
import { Refusal } from "../../protocol/refusal.ts";
import { AUCTION_WARNING_SEC } from "../../protocol/scheduledCalls.ts";
import { readBookAssets, readListedRentAssets } from "../workout/lotWorth.ts";
import type { Review } from "./call.ts";

/**
 * Whether an auction that could start is better left, on contracts whose agent sets floors. Nobody can raise a price, so
 * a start would defeat an offer that waits for its delay. `priceAssets` is that of the lot's present auction, if any.
 */
export async function shouldLeaveAuction(review: Review, lotId: bigint, priceAssets?: bigint): Promise<boolean> {
  const { address, facility, nowAt, findOfferAt, alert } = review;
  const subject = `auction of lot ${lotId} of ${address}`;
  const answer = await answerOrRefusal(facility.startAuction.staticCall(lotId));
  if (answer instanceof Refusal) {
    const untilAt = answer.code === "Facility_AuctionRunning" ? answer.facts["untilAt"] : undefined;
    const isEnding = untilAt !== undefined && nowAt + BigInt(AUCTION_WARNING_SEC) >= BigInt(untilAt);
    if (isEnding && (await findOfferAt?.(lotId)) === undefined)
      alert?.({ subject, cause: { kind: "AuctionEnding", untilAt: BigInt(untilAt) } });
    return false;
  }
  const offerAt = await findOfferAt?.(lotId);
  if (offerAt === undefined) return priceAssets !== undefined && !(await canFall(review, lotId, priceAssets));
  alert?.({ subject, cause: { kind: "OfferScheduled", untilAt: offerAt } });
  return true;
}

/**
 * Whether a further auction would have a lower floor. With listed rent to come, that floor is the book value and this
 * rent, which the agent may have undercut. A start at the same floor would only put off the next real one.
 */
async function canFall({ contracts, address }: Review, lotId: bigint, priceAssets: bigint): Promise<boolean> {
  if (priceAssets <= 1n) return false;
  // Leaving a renewal out can cause a needless start, but never prevents one.
  const rentAssets = await readListedRentAssets(contracts, address, lotId, false);
  return rentAssets === 0n || ((await readBookAssets(contracts, address, lotId)) ?? 0n) + rentAssets < priceAssets;
}
