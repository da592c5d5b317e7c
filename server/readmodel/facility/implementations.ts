import { LRUCache } from "lru-cache";

import { RetryLater } from "../../base/retryLater.ts";
import type { CallProvider } from "../../chain/contractCalls.ts";
import { readImplementations, type Implementations } from "../../protocol/clones.ts";
import type { InView } from "../views.ts";
import { createdAt } from "./deals.ts";

const KEPT_COUNT = 1024;
/** A re-org may give a new facility's address to one of another version, so its code is read again after this time. */
const KEPT_MS = 3_600_000;
const RETRY_MS = 2_000;

/** Reads the implementations of any facility of the factory. It gives undefined for another address. */
export function openImplementations(view: InView, provider: CallProvider) {
  const known = new LRUCache<string, Implementations>({ max: KEPT_COUNT, ttl: KEPT_MS });
  return async (address: string): Promise<Implementations | undefined> => {
    const created = await view((now) => createdAt(now, address));
    if (created === undefined) return undefined;
    const found = known.get(address) ?? (await readImplementations(provider, { address, classTokens: created.tokens }));
    if (found === undefined)
      throw new RetryLater(
        "Chain_Unreachable",
        "the server's node or database did not answer; try again later",
        false,
        RETRY_MS,
      );
    known.set(address, found, { noUpdateTTL: true });
    return found;
  };
}
