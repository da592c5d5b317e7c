import { DAY_SEC } from "../../../server/protocol/seconds.ts";
import type { PriceGap, VaultOutlook } from "../../../server/schemas/vaultOutlook.ts";

/** Days in a row that have no price for one reason. Each time is the start of a day. */
export interface Gap {
  readonly reason: PriceGap;
  readonly firstAt: number;
  readonly lastAt: number;
}

export const floorToDay = (at: string) => +at - (+at % DAY_SEC);

/** The gaps among prices, the oldest first. An entry without a price stands for all days until the next entry's. */
export function listGaps(prices: VaultOutlook["prices"]): Gap[] {
  const gaps: Gap[] = [];
  for (const [place, { at, exitWad, gap: reason = "NotRecorded" }] of prices.entries()) {
    if (exitWad !== null) continue;
    const next = prices[place + 1];
    const lastAt = Math.max(floorToDay(at), next === undefined ? 0 : floorToDay(next.at) - DAY_SEC);
    const goesOn = prices[place - 1]?.exitWad === null && gaps.at(-1)!.reason === reason;
    gaps.push({ reason, firstAt: goesOn ? gaps.pop()!.firstAt : floorToDay(at), lastAt });
  }
  return gaps;
}
