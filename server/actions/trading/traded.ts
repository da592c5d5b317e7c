import type { Log } from "ethers";

import { INTERFACES } from "../../protocol/contracts.ts";
import type { Fill } from "../../protocol/fill.ts";
import type { ClassPlace } from "../shares/classes.ts";

export interface Traded extends Fill {
  readonly shares: bigint;
}

type Receipts = readonly { readonly logs: readonly Pick<Log, "address" | "topics" | "data">[] }[];

/** What an account really bought, sold or subscribed of a tranche. A relayer's transaction can hold others' trades too. */
export function tradedIn(receipts: Receipts, account: string, exchange: string, place: ClassPlace): Traded {
  const isSame = (one: unknown, other: string) => String(one).toLowerCase() === other.toLowerCase();
  const total = { shares: 0n, priceAssets: 0n, accruedAssets: 0n, feeAssets: 0n };
  for (const log of receipts.flatMap(({ logs }) => logs)) {
    const source = isSame(log.address, exchange) ? "exchange" : isSame(log.address, place.facility) && "facility";
    const event = source && INTERFACES[source].parseLog(log);
    if (!event) continue;
    const arg = (name: string): unknown => event.args.getValue(name);
    const isOwn = (name: string) => isSame(arg(name), account);
    if (event.name === "Traded" && isSame(arg("shareToken"), place.token) && (isOwn("buyer") || isOwn("seller")))
      for (const name of Object.keys(total) as (keyof Traded)[]) total[name] += arg(name) as bigint;
    if (event.name === "Subscribed" && arg("classIndex") === place.classIndex && isOwn("account"))
      for (const name of ["shares", "priceAssets"] as const) total[name] += arg("assets") as bigint;
  }
  return total;
}
