import type { Order } from "../../server/protocol/order.ts";
import { min } from "./capitalFold.ts";

// Recomputes the amounts of the exchange's fills (docs/rules/capital.md §4).

/** The price, accrued interest and fee of a fill. `accrued` is the interest on all shares of the order. */
export function costOf(order: Order, shares: bigint, accrued: bigint, feeBps: bigint) {
  const part = (whole: bigint) => {
    const down = (whole * shares) / order.shares;
    return order.isSell && down * order.shares < whole * shares ? down + 1n : down;
  };
  const price = part(order.assets);
  return { price, accrued: part(min(accrued, order.maxAccruedAssets)), fee: (price * feeBps) / 10_000n };
}
