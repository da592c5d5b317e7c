import { BPS } from "./units.ts";

// An order of the exchange, and the price of filling it (docs/rules/capital.md §3).

/** The order that a maker signs. It has the fields of the contract's struct. */
export interface Order {
  readonly maker: string;
  readonly taker: string; // the zero address: anyone
  readonly shareToken: string;
  readonly asset: string;
  readonly isSell: boolean;
  readonly shares: bigint;
  readonly assets: bigint;
  readonly maxAccruedAssets: bigint; // 0: no accrued interest is paid
  readonly maxFeeBps: bigint;
  readonly expiresAt: bigint;
  readonly nonce: bigint;
  readonly salt: string;
}

/** The amounts of a fill. */
export interface Fill {
  readonly priceAssets: bigint;
  readonly accruedAssets: bigint;
  readonly feeAssets: bigint; // taken out of the price
}

/**
 * The amounts of a fill, as `ShareExchange.quote` returns them. `accruedAssets` is the interest accrued on all of the
 * order's shares.
 */
export function fillOf(order: Order, fillShares: bigint, accruedAssets: bigint, feeBps: bigint): Fill {
  const { shares, assets, maxAccruedAssets } = order;
  // Rounds in favour of the maker: up if it sells, down if it buys.
  const rest = order.isSell ? shares - 1n : 0n;
  const part = (whole: bigint) => (whole * fillShares + rest) / shares;
  const priceAssets = part(assets);
  return {
    priceAssets,
    accruedAssets: part(accruedAssets < maxAccruedAssets ? accruedAssets : maxAccruedAssets),
    feeAssets: (priceAssets * feeBps) / BPS,
  };
}
