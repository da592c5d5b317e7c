import { Failure } from "../../base/failure.ts";
import { min } from "../../model/waterfall.ts";
import { hoursOf, rightName } from "../../protocol/compute/book.ts";
import { Refusal } from "../../protocol/refusal.ts";
import { DAY_SEC, HOUR_SEC } from "../../protocol/units.ts";
import { accessKeyIn } from "./accessKeys.ts";
import { callOf, eventsIn } from "./calls.ts";
import { headOf, seriesNamed, seriesOf, type MarketContext, type AccountContext } from "./context.ts";
import { priceIn, spanOf, type SpanOptions, type When } from "./input.ts";
import { matched, type MatchOptions, type Wanted } from "./matching.ts";
import type { Plan } from "./running.ts";

// The verbs with which a buyer gets hours: on the spot, from another holder, by a standing order, in an auction.

interface Priced {
  readonly series: string;
  readonly gpus: bigint;
  readonly price: string;
}

export type BuyOptions = Omit<MatchOptions, "model"> & {
  readonly price: string;
  readonly series?: string;
  readonly model?: string;
  readonly listing?: bigint;
};

/** What some hours cost now, by the chain. Refuses hours that are not free. */
async function quoted(context: MarketContext, wanted: readonly Wanted[]) {
  const purchases = [];
  for (const { seriesId, fromAt, untilAt, gpuCount } of wanted) {
    const { priceAssets, freeGpuCount } = await context.market.quote(seriesId, fromAt, untilAt);
    if (gpuCount > freeGpuCount) throw new Refusal("Compute_SoldOut", { gpuCount, freeGpuCount });
    const totalAssets = gpuCount * ((untilAt - fromAt) / HOUR_SEC) * priceAssets;
    const head = headOf(context, seriesOf(context, seriesId));
    purchases.push({ ...head, fromAt, untilAt, gpuCount, freeGpuCount, priceAssets, totalAssets });
  }
  return { purchases, totalAssets: purchases.reduce((sum, { totalAssets }) => sum + totalAssets, 0n) };
}

export async function quote(context: MarketContext, options: SpanOptions & Omit<Priced, "price">): Promise<object> {
  const { seriesId, terms } = seriesNamed(context, options.series);
  const { purchases } = await quoted(context, [
    { seriesId, ...spanOf(options, context.nowAt), gpuCount: options.gpus },
  ]);
  return { ...purchases[0], ...terms.service };
}

export async function match(context: MarketContext, options: MatchOptions): Promise<object> {
  return await quoted(context, await matched(context, options));
}

export async function buy(context: AccountContext, options: BuyOptions): Promise<Plan> {
  const { series, model, listing, gpus: gpuCount } = options;
  if ([series, model, listing].filter((one) => one !== undefined).length !== 1)
    throw new Failure("Config_NoSource", "say what to buy with one of --series, --model and --listing");
  const maxPriceAssets = priceIn("--price", options.price, context.asset);
  if (listing !== undefined) return await buyListed(context, listing, gpuCount, maxPriceAssets);
  const wanted =
    model === undefined
      ? [{ seriesId: seriesNamed(context, series!).seriesId, ...spanOf(options, context.nowAt), gpuCount }]
      : await matched(context, { ...options, model });
  const { purchases, totalAssets } = await quoted(context, wanted);
  const units = wanted.reduce((sum, one) => sum + (one.gpuCount * (one.untilAt - one.fromAt)) / HOUR_SEC, 0n);
  const callFor = (some: readonly Wanted[]) =>
    callOf(context.market.buy.populateTransaction(some.map((one) => ({ ...one, maxPriceAssets }))));
  return {
    preview: { purchases, paidAssets: totalAssets, mostPaidAssets: units * maxPriceAssets },
    calls: [await callFor(wanted)],
    trials: await Promise.all(wanted.map((one) => callFor([one]))),
    paying: { assets: totalAssets, mostAssets: units * maxPriceAssets },
    resultOf(receipt) {
      const rightIds = eventsIn(context, receipt, "HoursBought").map(({ rightId }) => rightId);
      return { rights: rightIds.map(rightName), rightIds };
    },
  };
}

async function buyListed(
  context: AccountContext,
  listingId: bigint,
  gpuCount: bigint,
  maxPriceAssets: bigint,
): Promise<Plan> {
  const listing = context.book.listings.get(listingId);
  if (listing === undefined)
    throw new Failure(
      "Compute_NotListed",
      `listing ${listingId} is not open; "rackbond compute list" shows the others`,
    );
  const { rightId, seller, priceAssets } = listing;
  const series = seriesOf(context, rightId);
  const { fromAt, untilAt, hourCount, priceAssets: firstPriceAssets } = hoursOf(series, rightId);
  // The market moves the right after the money, so a trial without an allowance would not find this.
  const heldCount = (series.balances.get(rightId)?.get(seller) ?? 0n) / hourCount;
  if (heldCount < min(gpuCount, listing.gpuCount))
    throw new Failure("Compute_NotEnough", `the seller of listing ${listingId} has only ${heldCount} of its GPUs left`);
  const paidAssets = gpuCount * hourCount * priceAssets;
  return {
    preview: { ...headOf(context, series), fromAt, untilAt, gpuCount, priceAssets, firstPriceAssets, paidAssets },
    calls: [await callOf(context.market.buyListed.populateTransaction(listingId, gpuCount, maxPriceAssets))],
    paying: { assets: paidAssets },
    resultOf: () => ({ rights: [rightName(rightId)], rightIds: [rightId] }),
  };
}

export type OrderOptions = Priced & {
  readonly hours: bigint;
  readonly key: string;
  readonly expires?: When;
  readonly allOrNone?: boolean;
};

export async function order(context: AccountContext, options: OrderOptions): Promise<Plan> {
  const series = seriesNamed(context, options.series);
  const { gpus: gpuCount, hours: hourCount, allOrNone: isAllOrNone = false } = options;
  const maxPriceAssets = priceIn("--price", options.price, context.asset);
  const accessKey = await accessKeyIn(options.key);
  const startAt = context.nextAt > series.terms.fromAt ? context.nextAt : series.terms.fromAt;
  if (startAt + hourCount * HOUR_SEC > series.endAt) throw new Refusal("Compute_HoursEnded", { endAt: series.endAt });
  const expiresAt = options.expires?.(context.nowAt) ?? min(startAt + DAY_SEC, series.endAt);
  const terms = { seriesId: series.seriesId, gpuCount, hourCount, maxPriceAssets, expiresAt, isAllOrNone };
  const paidAssets = gpuCount * hourCount * maxPriceAssets;
  return {
    preview: { ...headOf(context, series), ...terms, accessKey, paidAssets },
    calls: [await callOf(context.market.placeOrder.populateTransaction(terms, accessKey))],
    paying: { assets: paidAssets },
    resultOf: (receipt) => ({ orderId: eventsIn(context, receipt, "OrderPlaced")[0]!.orderId }),
  };
}

export async function fill(context: AccountContext, { order: orderId }: { readonly order: bigint }): Promise<Plan> {
  const { terms, openGpuCount } = openOrder(context, orderId);
  return {
    preview: {
      orderId,
      ...headOf(context, seriesOf(context, terms.seriesId)),
      openGpuCount,
      hourCount: terms.hourCount,
    },
    calls: [await callOf(context.market.fillOrder.populateTransaction(orderId))],
    resultOf(receipt) {
      const {
        allocationId,
        openGpuCount: leftGpuCount,
        returnedAssets,
      } = eventsIn(context, receipt, "OrderFilled")[0]!;
      return { allocationId, leftGpuCount, returnedAssets };
    },
  };
}

export async function cancel(
  context: AccountContext,
  options: { readonly order?: bigint; readonly listing?: bigint },
): Promise<Plan> {
  const { order: orderId, listing: listingId } = options;
  if ((orderId === undefined) === (listingId === undefined))
    throw new Failure("Config_NoSource", "say what to cancel with either --order or --listing");
  if (orderId !== undefined) {
    const { terms, openGpuCount, buyer } = openOrder(context, orderId);
    const returnedAssets = openGpuCount * terms.hourCount * terms.maxPriceAssets;
    const call = await callOf(context.market.closeOrder.populateTransaction(orderId));
    return { preview: { orderId, returnedAssets, to: buyer }, calls: [call] };
  }
  const listing = context.book.listings.get(listingId!);
  if (listing === undefined) throw new Failure("Compute_NotListed", `listing ${listingId} is not open`);
  return {
    preview: { listingId, right: rightName(listing.rightId), gpuCount: listing.gpuCount },
    calls: [await callOf(context.market.delist.populateTransaction(listingId!))],
  };
}

export async function bid(context: AccountContext, options: Priced): Promise<Plan> {
  const series = seriesNamed(context, options.series);
  const { fromAt, untilAt, hourCount } = hoursOf(series, series.seriesId);
  const [gpuCount, priceAssets] = [options.gpus, priceIn("--price", options.price, context.asset)];
  const paidAssets = gpuCount * hourCount * priceAssets;
  const { closesAt } = series.terms.forward;
  return {
    preview: { ...headOf(context, series), fromAt, untilAt, gpuCount, priceAssets, paidAssets, closesAt },
    calls: [await callOf(context.market.bid.populateTransaction(series.seriesId, gpuCount, priceAssets))],
    paying: { assets: paidAssets },
  };
}

function openOrder({ book }: MarketContext, orderId: bigint) {
  const found = book.orders.get(orderId);
  if (found === undefined) throw new Refusal("Compute_OrderNotOpen", { orderId });
  return found;
}
