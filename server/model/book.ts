import { fillOf, type Fill, type Order } from "../protocol/fill.ts";
import { WAD } from "../protocol/units.ts";

// The order book of one class against one token, and the fills that buy or sell a number of shares from it.

/** An order with its current state on the chain. */
export interface Offer {
  readonly order: Order;
  /** The most that can be filled now. */
  readonly fillableShares: bigint;
  /** Interest that accrued to all of the order's shares. */
  readonly accruedAssets: bigint;
}

/** The offers of both sides, each with the best price first. */
export interface Book<T extends Offer> {
  readonly asks: readonly T[];
  readonly bids: readonly T[];
}

/** One order of a plan, with the shares to take from it and the amounts of that fill. */
export interface PlannedFill<T extends Offer> extends Fill {
  readonly offer: T;
  readonly fillShares: bigint;
}

/** The fills that buy or sell a number of shares, in their order, and their sums. */
export interface Plan<T extends Offer> {
  readonly fills: readonly PlannedFill<T>[];
  readonly shares: bigint;
  /** Shares that were asked for but are not available within the price limit. */
  readonly missingShares: bigint;
  readonly priceAssets: bigint;
  readonly accruedAssets: bigint;
  readonly feeAssets: bigint;
  /** The total that the taker pays (buying) or gets (selling). */
  readonly totalAssets: bigint;
}

/** The price of one unit of share in assets, without accrued interest: 18 decimals, rounded down. */
export function priceWad({ assets, shares }: Pick<Order, "assets" | "shares">): bigint {
  return (assets * WAD) / shares;
}

/** The assets for `shares` at a price, as an order states them: rounded up for a sell order, down for a buy order. */
export function assetsAt(shares: bigint, atPriceWad: bigint, isSell: boolean): bigint {
  return (shares * atPriceWad + (isSell ? WAD - 1n : 0n)) / WAD;
}

/** An order usually allows accrued interest of up to 1 / `MAX_ACCRUED_PARTS` of its price. */
export const MAX_ACCRUED_PARTS = 50n;

/**
 * Sorts offers into a book: the lowest ask and the highest bid come first. Offers of the same price keep their order,
 * so older ones stay before newer ones.
 */
export function bookOf<T extends Offer>(offers: readonly T[]): Book<T> {
  const open = offers.filter(({ fillableShares }) => fillableShares > 0n);
  return {
    asks: open.filter(({ order }) => order.isSell).sort((a, b) => byPrice(a, b)),
    bids: open.filter(({ order }) => !order.isSell).sort((a, b) => byPrice(b, a)),
  };
}

/** Compares prices exactly, without a division. */
function byPrice({ order: a }: Offer, { order: b }: Offer): number {
  const difference = a.assets * b.shares - b.assets * a.shares;
  return difference < 0n ? -1 : difference > 0n ? 1 : 0;
}

/**
 * The fills that give `shares` from one side of a book, best price first. They exclude prices beyond `limitWad`, the
 * taker's own orders and orders for another taker.
 */
export function planOf<T extends Offer>(
  side: readonly T[],
  shares: bigint,
  limitWad: bigint | null,
  feeBps: bigint,
  taker: string,
): Plan<T> {
  const fills: PlannedFill<T>[] = [];
  let missingShares = shares;
  for (const offer of side) {
    if (missingShares === 0n) break;
    const { order, fillableShares, accruedAssets } = offer;
    if (limitWad !== null && (order.isSell ? isDearer(order, limitWad) : isCheaper(order, limitWad))) break;
    if (!mayTake(order, taker)) continue;
    const fillShares = missingShares < fillableShares ? missingShares : fillableShares;
    fills.push({ offer, fillShares, ...fillOf(order, fillShares, accruedAssets, feeBps) });
    missingShares -= fillShares;
  }
  const sum = (of: (fill: Fill) => bigint) => fills.reduce((total, fill) => total + of(fill), 0n);
  const priceAssets = sum((fill) => fill.priceAssets);
  const accruedAssets = sum((fill) => fill.accruedAssets);
  const feeAssets = sum((fill) => fill.feeAssets);
  // The fee is taken from the seller's money.
  const isBuying = side[0]?.order.isSell ?? true;
  const totalAssets = priceAssets + accruedAssets - (isBuying ? 0n : feeAssets);
  return { fills, shares: shares - missingShares, missingShares, priceAssets, accruedAssets, feeAssets, totalAssets };
}

const isDearer = (order: Order, limitWad: bigint) => order.assets * WAD > limitWad * order.shares;
const isCheaper = (order: Order, limitWad: bigint) => order.assets * WAD < limitWad * order.shares;
const isSame = (a: string, b: string) => a.toLowerCase() === b.toLowerCase();

/** Whether an order is somebody else's, and open to this account. */
export function mayTake({ maker, taker }: Pick<Order, "maker" | "taker">, account: string): boolean {
  return !isSame(maker, account) && (BigInt(taker) === 0n || isSame(taker, account));
}
