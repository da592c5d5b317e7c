import type { Deal } from "../deal/types.ts";

// What buyers pay for a lot. The credit report, the portal's outcomes and the simulation all follow this rule.

/** Buyers bid this part of a lot's book value on the day of the sale, and nothing for its lease. It is an assumption. */
export const BID_SHARE = 0.65;

/** That part in a deal's credit report, where the lender can set its own. */
export function bidShareOf({ policy }: Pick<Deal, "policy">): number {
  return policy?.salePriceBps === undefined ? BID_SHARE : policy.salePriceBps / 10_000;
}

/** A price that falls evenly to its floor, and then stays there. */
export interface FallingPrice {
  readonly startedAt: number;
  readonly durationSec: number;
  readonly start: number;
  readonly floor: number;
}

/** The first second from `fromAt` on in which the price is no more than the bid; `Infinity` if the floor is too high. */
export function meetsBidAt(
  { startedAt, durationSec, start, floor }: FallingPrice,
  bidAt: (timeAt: number) => number,
  fromAt = startedAt,
): number {
  // The lot ages while the price falls to one bid, so the price must then fall to the next.
  for (let at = Math.max(fromAt, startedAt); ;) {
    const bid = bidAt(at);
    if (bid < floor) return Infinity;
    const nextAt = bid >= start ? at : startedAt + Math.ceil((durationSec * (start - bid)) / (start - floor));
    if (!(nextAt > at)) return at;
    at = nextAt;
  }
}
