import { priceWad, type Offer } from "./book.ts";
import type { OrderRecord, OrderTerms } from "../schemas/exchange.ts";
import type { Order } from "../protocol/fill.ts";

/** An order from the API with its amounts as numbers, and its signature. */
export interface SignedOffer extends Offer {
  readonly orderHash: string;
  readonly signature: string;
}

/** An order from the API with its amounts as numbers. */
export function orderOfTerms(terms: OrderTerms): Order {
  return {
    ...terms,
    shares: BigInt(terms.shares),
    assets: BigInt(terms.assets),
    maxAccruedAssets: BigInt(terms.maxAccruedAssets),
    maxFeeBps: BigInt(terms.maxFeeBps),
    expiresAt: BigInt(terms.expiresAt),
    nonce: BigInt(terms.nonce),
  };
}

/** An order in the form that the API takes. */
export function termsOf(order: Order): OrderTerms {
  return {
    ...order,
    shares: String(order.shares),
    assets: String(order.assets),
    maxAccruedAssets: String(order.maxAccruedAssets),
    maxFeeBps: Number(order.maxFeeBps),
    expiresAt: String(order.expiresAt),
    nonce: String(order.nonce),
  };
}

/**
 * An order as the book shows it. Accrued interest is left out, because it changes every second; the exchange is asked
 * for it when a fill is previewed.
 */
export function offerOf({ order, orderHash, signature, fillableShares }: OrderRecord): SignedOffer {
  return {
    order: orderOfTerms(order),
    orderHash,
    signature,
    fillableShares: BigInt(fillableShares),
    accruedAssets: 0n,
  };
}

/** The most accrued interest for one share that is paid on top of an order's price. */
export function maxAccruedWadOf({ maxAccruedAssets, shares }: Order): bigint {
  return priceWad({ assets: maxAccruedAssets, shares });
}
