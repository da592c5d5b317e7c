import { owedOf, type Owed } from "../../model/compute/claims.ts";
import { hoursOf, premiumsOf, rightName, type Book, type Order, type Series } from "../../protocol/compute/book.ts";
import { rightOf } from "../../protocol/compute/rights.ts";
import { send, trial, type Contracts } from "../../protocol/contracts.ts";
import { Refusal } from "../../protocol/refusal.ts";
import { HOUR_SEC } from "../../protocol/units.ts";
import type { Errand } from "./errands.ts";
import { turnProviders } from "./providers.ts";

// Finds what is due for the buyers of the compute market: their orders, their devices and their refunds.

type Market = NonNullable<Contracts["compute"]>;

/** Orders that have expired, and still hold their buyers' money. */
export function closings(market: Market, { orders }: Book, nowAt: bigint): Errand[] {
  return [...orders.values()]
    .filter(({ terms }) => terms.expiresAt <= nowAt)
    .map((order) => ({
      subject: `order ${order.orderId}`,
      assets: heldAssetsOf(order),
      payee: order.buyer,
      ask: () => market.closeOrder.staticCall(order.orderId),
      send: () => send(market.closeOrder(order.orderId)),
    }));
}

/** Open orders. One is due if its limit allows the spot price and its GPUs are free. It waits for a provider that is down. */
export function fillings(market: Market, { orders, series }: Book, nowAt: bigint, chainId?: number): Errand[] {
  const providers = turnProviders(chainId);
  const seriesOf = ({ terms }: Pick<Order, "terms">) => series.get(rightOf(terms.seriesId).seriesKey)!;
  const fromAt = nextHourAt(nowAt);
  // Any number of orders needs only one quote for each series and length.
  const quotes = new Map<string, Promise<Awaited<ReturnType<Market["quote"]>> | Refusal>>();
  const isDue = async ({ terms, openGpuCount }: Order) => {
    const { seriesId, hourCount, maxPriceAssets, isAllOrNone } = terms;
    const { terms: window, endAt, floor } = seriesOf({ terms });
    const untilAt = fromAt + hourCount * HOUR_SEC;
    if (fromAt < window.fromAt || untilAt > endAt || maxPriceAssets < floor.minAssets) return false;
    const key = `${seriesId} ${hourCount}`;
    if (!quotes.has(key)) quotes.set(key, trial(market.quote(seriesId, fromAt, untilAt)));
    const quote = await quotes.get(key)!;
    if (quote instanceof Refusal) return false;
    return quote.priceAssets <= maxPriceAssets && quote.freeGpuCount >= (isAllOrNone ? openGpuCount : 1n);
  };
  return [...orders.values()]
    .filter(({ terms }) => nowAt < terms.expiresAt)
    .map((order) => ({
      subject: `order ${order.orderId}`,
      assets: heldAssetsOf(order),
      isDue: async () => providers.hasTimeFor(seriesOf(order)) && (await isDue(order)),
      ask: () => market.fillOrder.staticCall(order.orderId),
      obstacle: () => providers.obstacleOf(seriesOf(order)),
      async send() {
        await send(market.fillOrder(order.orderId));
        quotes.clear();
      },
    }));
}

/** Allocations that include the next hour and have no devices yet. */
export function assignments(market: Market, series: Series, nowAt: bigint): Errand[] {
  const hourAt = nextHourAt(nowAt);
  if (hourAt >= series.endAt) return [];
  return [...series.allocations.values()]
    .filter(({ deviceIndexes, fromAt, untilAt }) => deviceIndexes === undefined && fromAt <= hourAt && hourAt < untilAt)
    .map(({ allocationId, rightId, gpuCount, untilAt }) => ({
      subject: `allocation ${allocationId}`,
      assets: gpuCount * ((untilAt - hourAt) / HOUR_SEC) * hoursOf(series, rightId).priceAssets,
      ask: () => market.assign.staticCall(allocationId),
      send: () => send(market.assign(allocationId)),
    }));
}

/** Rights and allocations that have ended and are owed a refund for missed time. */
export function refunds(market: Market, series: Series): Errand[] {
  const allocations = [...series.allocations.values(), ...series.stopped.values()];
  if (series.shortfalls.length === 0 && allocations.every(({ provenGpuSec }) => provenGpuSec === undefined)) return [];
  const errandOf = ({ holder, rightId, allocationId, refundAssets: assets }: Owed): Errand =>
    allocationId === undefined
      ? {
          subject: `right ${rightName(rightId)} of ${holder}`,
          assets,
          payee: holder,
          ask: () => market.refundRight.staticCall(holder, rightId),
          send: () => send(market.refundRight(holder, rightId)),
        }
      : {
          subject: `allocation ${allocationId}`,
          assets,
          payee: holder,
          ask: () => market.refundAllocation.staticCall(allocationId),
          send: () => send(market.refundAllocation(allocationId)),
        };
  return owedOf(series)
    .filter(({ isOver }) => isOver)
    .map(errandOf);
}

/** Premiums of resales whose hours have ended. */
export function premiums(market: Market, series: Series): Errand[] {
  return premiumsOf(series)
    .filter(({ isOver }) => isOver)
    .map(({ premiumId, heldAssets }) => ({
      subject: `premium ${premiumId}`,
      assets: heldAssets,
      ask: () => market.settlePremium.staticCall(premiumId),
      send: () => send(market.settlePremium(premiumId)),
    }));
}

function heldAssetsOf({ terms, openGpuCount }: Order): bigint {
  return openGpuCount * terms.hourCount * terms.maxPriceAssets;
}

function nextHourAt(nowAt: bigint): bigint {
  return (nowAt / HOUR_SEC + 1n) * HOUR_SEC;
}
