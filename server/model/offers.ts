import { priceWad, type Offer } from "./book.ts";
import type { OrderRecord, OrderTerms } from "../schemas/exchange.ts";
import type { Order } from "../protocol/fill.ts";
import { demand } from "../protocol/refusal.ts";

/** An order from the API with its amounts as numbers, and its signature. */
export interface SignedOffer extends Offer {
  readonly orderHash: string;
  readonly signature: string;
}

/**
 * An order from the API or a file with its amounts as numbers. The encoder also takes other spellings of a side or an
 * address, which comparisons would miss, so those are refused.
 */
export function orderOfTerms(terms: OrderTerms): Order {
  const { maker, taker, shareToken, asset, isSell } = terms;
  const isAddress = (given: unknown) => typeof given === "string" && /^0x[0-9a-fA-F]{40}$/.test(given);
  demand(typeof isSell === "boolean" && [maker, taker, shareToken, asset].every(isAddress), "Order_Malformed", {
    en: "An order has a malformed side or address. Ask its maker for it again, or tell the platform.",
    ja: "注文の売買区分またはアドレスの形式が正しくありません。注文者に再送を依頼するか、プラットフォームに連絡してください。",
  });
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
