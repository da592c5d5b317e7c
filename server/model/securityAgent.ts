import { DAY_SEC } from "../protocol/seconds.ts";

// What an honest security agent does (docs/guide/credit-report.md). The credit report, the portal's outcomes and the
// simulation all follow these assumptions.

/** The time from a cause to the agent's call, with its public delay. A faster agent would lose less. */
export const AGENT_SEC = 30 * DAY_SEC;

/** The agent's floor is this part of the market's bid, so that the lot sells before an early offer lapses. */
const FLOOR_SHARE = 0.95;

/** The floor of an offer that ends at `endAt`: just below the market, or the lowest that the facility allows. */
export function chooseFloor(leastAssets: bigint, bidAt: (timeAt: number) => number, endAt: number): bigint {
  const assets = BigInt(Math.floor(bidAt(endAt) * FLOOR_SHARE));
  return assets > leastAssets ? assets : leastAssets;
}

/** When the agent replaces an offer that finds no buyer: just before its end, so that the next starts from its price. */
export function findRenewalAt(startedAt: number, durationSec: number): number {
  return startedAt + durationSec - Math.ceil(durationSec / 30);
}

/** Whether the agent holds a lot's floor, because the listed rent to come is more than its bid loses until then. */
export function isWorthKeeping(
  rent: number,
  bidAt: (timeAt: number) => number,
  fromAt: number,
  leasedUntilAt: number,
): boolean {
  return rent > 0 && rent > bidAt(fromAt) - bidAt(leasedUntilAt);
}
