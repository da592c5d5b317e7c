import { sum } from "../protocol/bigints.ts";
import { fillOf } from "../protocol/fill.ts";
import type { OrderRecord } from "../schemas/exchange.ts";
import type { ClassValue } from "../schemas/values.ts";
import { bookOf, mayTake, planOf, priceWad, type Book, type Offer, type Plan } from "./book.ts";
import { offerOf, type SignedOffer } from "./offers.ts";

// Turns an amount of money into fills of the order book.

/** The orders that an account can fill, with their accrued interest. `orders` has the newest first, as the API lists them. */
export function bookFor(
  taker: string,
  orders: readonly OrderRecord[],
  asset: string,
  { token, accruedAssets, totalShares }: Pick<ClassValue, "token" | "accruedAssets" | "totalShares">,
): Book<SignedOffer> {
  const accruedOn = (shares: bigint) =>
    totalShares === "0" ? 0n : (BigInt(accruedAssets) * shares) / BigInt(totalShares);
  return bookOf(
    orders
      .filter(({ order }) => order.shareToken === token && order.asset === asset && mayTake(order, taker))
      .toReversed()
      .map((record) => ({ ...offerOf(record), accruedAssets: accruedOn(BigInt(record.order.shares)) })),
  );
}

const QUOTED_PARTS = 100_000n;

/**
 * Whether an order may set the price that pages advertise: it is open to anyone, and offers at least one part in
 * `QUOTED_PARTS` of its tranche. Otherwise a holder could advertise any yield with a few shares.
 */
export function isQuoted(
  { order, fillableShares }: Offer | OrderRecord,
  { totalShares }: Pick<ClassValue, "totalShares">,
): boolean {
  return BigInt(order.taker) === 0n && BigInt(fillableShares) * QUOTED_PARTS >= BigInt(totalShares);
}

function costOf(ask: Offer, shares = ask.fillableShares): bigint {
  const { priceAssets, accruedAssets } = fillOf(ask.order, shares, ask.accruedAssets, 0n);
  return priceAssets + accruedAssets;
}

/** What all asks cost with their accrued interest, and what those at the best price do. */
export function depthOf(asks: readonly Offer[]): { allAssets: bigint; bestAssets: bigint } {
  const best = asks.filter(({ order }) => priceWad(order) === priceWad(asks[0]!.order));
  return { allAssets: sum(asks.map((ask) => costOf(ask))), bestAssets: sum(best.map((ask) => costOf(ask))) };
}

/**
 * The most shares that `assets` pay for with accrued interest, cheapest first. The seller pays the fee. Each order takes
 * a transaction, so no further one is begun for a rest below `leastAssets`.
 */
export function purchaseOf<T extends Offer>(
  asks: readonly T[],
  assets: bigint,
  taker: string,
  leastAssets: bigint,
): Plan<T> {
  let [shares, leftAssets] = [0n, assets];
  for (const ask of asks.filter(({ order }) => mayTake(order, taker))) {
    if (leftAssets === 0n) break; // an order can give shares away
    const taken = sharesFor(ask, leftAssets);
    shares += taken;
    leftAssets -= costOf(ask, taken);
    if (taken < ask.fillableShares || leftAssets < leastAssets) break;
  }
  return planOf(asks, shares, null, 0n, taker);
}

/** Price and interest are each rounded up, so a division could overspend. This bisects the exchange's own formula. */
function sharesFor(ask: Offer, assets: bigint): bigint {
  let [low, high] = [0n, ask.fillableShares];
  while (low < high) {
    const middle = (low + high + 1n) / 2n;
    if (costOf(ask, middle) <= assets) low = middle;
    else high = middle - 1n;
  }
  return low;
}
