import { min } from "../../protocol/bigints.ts";
import { addMonths } from "../../protocol/calendar.ts";
import { answerOrRefusal } from "../../protocol/contracts.ts";
import { convertedAssets } from "../../protocol/currencies.ts";
import { Refusal } from "../../protocol/refusal.ts";
import { AUCTION_WARNING_SEC } from "../../protocol/scheduledCalls.ts";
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
async function canFall({ contracts, facility }: Review, lotId: bigint, priceAssets: bigint): Promise<boolean> {
  const { leases, valuation } = contracts;
  if (priceAssets <= 1n) return false;
  const [leaseId, listedId] = await Promise.all([leases.leaseOf(lotId), facility.listedLeaseOf(lotId)]);
  if (leaseId === 0n || leaseId !== listedId) return true;
  const [{ terms, status }, dollarAssets, { rateRay }] = await Promise.all([
    leases.lease(leaseId),
    valuation.bookAssets(lotId),
    facility.exchangeRate(),
  ]);
  const bookAssets = convertedAssets(dollarAssets, rateRay);
  // A renewal may not be listed. Leaving it out can cause a needless start, but never prevents one.
  const endCount = min(status.endCount, terms.periodCount);
  let rentAssets = 0n;
  for (let period = status.settledCount; period < endCount; period++) {
    const [{ fromAt, untilAt }, assets] = await Promise.all([
      leases.periodAt(leaseId, period),
      leases.rentAt(leaseId, period),
    ]);
    rentAssets += (assets * (untilAt - fromAt)) / (addMonths(terms.startAt, Number(period) + 1) - fromAt);
    if (rentAssets > 0n && bookAssets + rentAssets >= priceAssets) return false;
  }
  return true;
}
