import { LRUCache } from "lru-cache";

import { findBlocklisted, type MakerSide } from "../../actions/trading/orderState.ts";
import type { CallProvider } from "../../chain/contractCalls.ts";
import type { Contracts } from "../../protocol/contracts.ts";

const KEPT_COUNT = 10_000;
/** A blocklist seldom changes, and each trade asks the token again. */
const KEPT_MS = 30_000;

/** Returns a function that says of each order whether its token blocklists the maker. `isFresh` asks in any case. */
export function openBlocklistedMakers(provider: CallProvider) {
  const kept = new LRUCache<string, boolean>({ max: KEPT_COUNT, ttl: KEPT_MS });
  const keyOf = ({ asset, maker }: MakerSide) => `${asset} ${maker}`;
  return async ({ exchange: { runner } }: Contracts, orders: readonly MakerSide[], isFresh = false) => {
    const known = orders.map((order) => (isFresh ? undefined : kept.get(keyOf(order))));
    const unknown = orders.filter((_, place) => known[place] === undefined);
    const reader = { call: runner!.call!.bind(runner), send: provider.send.bind(provider) };
    const listed = new Set(await findBlocklisted(reader, unknown));
    for (const order of unknown) kept.set(keyOf(order), listed.has(order));
    return orders.map((order, place) => known[place] ?? listed.has(order));
  };
}
