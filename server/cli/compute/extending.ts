import type { ActionContext, Plan } from "../../actions/action.ts";
import { marketOf, rightsOf } from "../../actions/compute/book.ts";
import { EXTEND } from "../../actions/compute/renting.ts";
import { holdingOf } from "../../actions/stablecoin/wallet.ts";
import { rentalIdOf, type BookAt } from "../../chain/computeBook.ts";
import { min } from "../../protocol/bigints.ts";
import { utcText } from "../../protocol/calendar.ts";
import { unfinishedIn, type Placed } from "../../protocol/compute/allocations.ts";
import { AHEAD_HOUR_COUNT, nextHourAt } from "../../protocol/compute/sale.ts";
import { answerOrRefusal } from "../../protocol/contracts.ts";
import { Refusal } from "../../protocol/refusal.ts";
import { isOlderSystem } from "../../protocol/released.ts";
import { HOUR_SEC } from "../../protocol/units.ts";

// How `watch` extends a rental hour by hour. What was spent is read from the chain, so a restart does not renew the budget.

export interface Budget {
  /** For all extensions of the rental together. */
  readonly totalAssets: bigint;
  readonly maxPriceAssets: bigint | undefined;
}

export interface Outlook {
  /** The extension that is due now. */
  readonly plan?: Plan | undefined;
  /** What ends the extensions, now or before the budget is spent. */
  readonly obstacle?: string | undefined;
}

/** In a rental's last hour its host can be named for the next buyer, so it is extended in the hour before. */
const LEAD_SEC = 2n * HOUR_SEC;

/** `last` is the last allocation of a rental. */
export async function outlookOf(
  context: ActionContext,
  market: BookAt,
  last: Placed,
  budget: Budget,
): Promise<Outlook> {
  const { series } = last;
  const { allocationId, gpuCount, untilAt: endAt, deviceIndexes = [] } = last.allocation;
  const past = (at: bigint, why: string) => `it cannot be extended past ${utcText(at)}: ${why}`;
  const blocked = (why: string) => ({ obstacle: past(endAt, why) });
  const quote = (untilAt: bigint) => marketOf(context).quote(series.seriesId, endAt, untilAt);
  const planOf = async (input: Omit<Parameters<typeof EXTEND.plan>[1], "allocation">) => {
    if (endAt - market.nowAt > LEAD_SEC || deviceIndexes.length === 0) return undefined;
    // A context keeps the book that it has read first, so each plan gets a new one.
    const plan = await EXTEND.plan({ ...context }, { ...input, allocation: allocationId });
    // The budget has not counted an extension that was made since `market` was read.
    return (plan.preview as { extendedId: bigint }).extendedId === allocationId ? plan : undefined;
  };

  if (endAt >= series.endAt) return blocked("its series ends then");
  if (deviceIndexes.some((device) => series.markedIndexes?.has(device))) return blocked("its host is out of service");
  const later = unfinishedIn([series], endAt).flatMap(({ allocation }) => allocation.deviceIndexes ?? []);
  if (later.some((device) => deviceIndexes.includes(device))) return blocked("its host has another buyer");

  const leftAssets = budget.totalAssets - (market.extendedAssets.get(rentalIdOf(market, allocationId)) ?? 0n);
  // An extension that was interrupted has left its hour as a right, which must not be bought again.
  const right = rightsOf({ book: market.book, models: new Map() }, context.account)
    .filter(({ rightId }) => series.balances.has(String(rightId)))
    .find((one) => one.fromAt === endAt && one.untilAt === endAt + HOUR_SEC && one.gpuCount >= gpuCount);
  if (right !== undefined && right.priceAssets * gpuCount <= leftAssets) return { plan: await planOf({ right }) };

  if (isOlderSystem(context.deployment.addresses)) return blocked("this deployment takes no new business");
  const saleEndAt = nextHourAt(market.nowAt) + BigInt(AHEAD_HOUR_COUNT) * HOUR_SEC;
  if (endAt >= saleEndAt) return {};
  if (series.isPaused) return blocked("its seller has paused the sales");
  const { priceAssets, freeGpuCount } = await quote(endAt + HOUR_SEC);
  const hourAssets = priceAssets * gpuCount;
  if (hourAssets > leftAssets) return blocked("the budget does not cover another hour");
  if (freeGpuCount < gpuCount) return blocked("the next hour is sold out");
  if (priceAssets > (budget.maxPriceAssets ?? priceAssets)) return blocked("the price is above --extend-price");
  if ((await holdingOf(context)).units < hourAssets) return blocked("the account cannot pay for another hour");

  const plan = await planOf({ hours: 1n, price: priceAssets });
  const wantedAt = endAt + (leftAssets / hourAssets) * HOUR_SEC;
  const lastAt = min(wantedAt, min(series.endAt, saleEndAt));
  const freeAt = await latestHour(endAt, lastAt, async (at) => {
    // The market refuses to quote a span with an hour of a power event. The hours before that one can still be bought.
    const offer = await answerOrRefusal(quote(at));
    return !(offer instanceof Refusal) && offer.freeGpuCount >= gpuCount;
  });
  if (freeAt < lastAt) return { plan, obstacle: past(freeAt, "the next hour is sold out") };
  return { plan, obstacle: series.endAt < wantedAt ? past(series.endAt, "its series ends then") : undefined };
}

/** The latest full hour in a span up to which something holds. It holds up to the start of the span. */
async function latestHour(fromAt: bigint, untilAt: bigint, holds: (at: bigint) => Promise<boolean>): Promise<bigint> {
  if (await holds(untilAt)) return untilAt;
  let [goodAt, badAt] = [fromAt, untilAt];
  while (badAt - goodAt > HOUR_SEC) {
    const at = goodAt + ((badAt - goodAt) / HOUR_SEC / 2n) * HOUR_SEC;
    if (await holds(at)) goodAt = at;
    else badAt = at;
  }
  return goodAt;
}
