import { LRUCache } from "lru-cache";

// A budget that clients share. Use is forgotten exponentially, so that all together get at most `maxCount` at once, and
// as much again in each period. A client is served while it has used less than what is left. One client therefore gets
// half, and n clients that never stop still leave about 1/(n+1) to the others.

export interface SharedBudget {
  /** The time until a client is served again; 0 if it is served now. */
  waitMs(client: string): number;
  count(client: string, count: number): void;
}

interface Use {
  readonly count: number;
  readonly atMs: number;
}

const MAX_CLIENT_COUNT = 20_000;

export function openSharedBudget(maxCount: number, periodMs: number, nowMs = () => performance.now()): SharedBudget {
  const clients = new LRUCache<string, Use>({ max: MAX_CLIENT_COUNT });
  let total: Use | undefined;
  const remembered = (use?: Use) => (use === undefined ? 0 : use.count * Math.exp((use.atMs - nowMs()) / periodMs));
  return {
    waitMs(client) {
      const usedCount = remembered(total) + remembered(clients.get(client));
      // Use never fades to nothing, so it is rounded to whole requests.
      return Math.max(0, periodMs * Math.log(usedCount / (maxCount - 0.5)));
    },
    count(client, count) {
      total = { count: remembered(total) + count, atMs: nowMs() };
      clients.set(client, { count: remembered(clients.get(client)) + count, atMs: nowMs() });
    },
  };
}
