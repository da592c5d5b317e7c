import { isLocalChain } from "../../server/protocol/localChain.ts";

// How often a page repeats its queries. Each new block at which they are asked costs the server requests to its node,
// which an idle tab must spare. Some queries also use the visitors' budget of those requests.

interface Asked {
  readonly queryKey: readonly unknown[];
  readonly meta?: Record<string, unknown> | undefined;
  readonly state: { readonly data?: unknown; readonly dataUpdatedAt: number; readonly errorUpdatedAt: number };
}

/**
 * This tab's chain, the newest block that the API has named, the newest one with an event of the deployment, whether
 * the account reads the chain through the API, and the times of the visitor's last input and last change of page.
 */
export const visit = {
  chainId: undefined as number | undefined,
  blockNumber: 0,
  eventBlock: 0,
  isNamed: false,
  /** Without the stream no event arrives, so an idle tab has to keep asking. */
  hasStream: true,
  pageAtMs: 0,
  usedAtMs: Date.now(),
};

/** The `meta` of a query that reads the chain for the account in use. */
export const READS_CHAIN = { readsChain: true };

/** The first part of the key of a query that combines scenarios. Only in an idle tab does a block repeat it. */
export const SCENARIO_KEY = "scenario";

const BUDGETED = /\/payees\/|\/permission(\?|$)|\/compute\/match|\/financing\//;
const IN_USE_MS = 30_000;
const IDLE_MS = 900_000;
const IDLE_AFTER_MS = 120_000;
/** Idle tabs all ask after the first block in a turn of the clock, so that they are answered before the next one. */
const TURN_MS = 120_000;
/** They ask without a block if none has come by then. A server looks for one every 30 seconds or sooner by default. */
const BLOCK_WAIT_MS = 35_000;
/** The API limits the prices of financing more tightly, and a page has one for each facility. Scenarios cost as much. */
const PRICE_MS = 10_000;

function isBudgeted({ queryKey, meta }: Asked): boolean {
  if (visit.chainId !== undefined && isLocalChain(visit.chainId)) return false;
  return meta === READS_CHAIN ? visit.isNamed : BUDGETED.test(String(queryKey.at(-1)));
}

/** Whether the visitor has left the page alone for a while. */
export const isIdle = (nowMs = Date.now()): boolean => nowMs - visit.usedAtMs >= IDLE_AFTER_MS;

const askedAtMs = ({ state }: Asked) => Math.max(state.dataUpdatedAt, state.errorUpdatedAt);
const nextTurnAtMs = (query: Asked) => (Math.floor(askedAtMs(query) / TURN_MS) + 1) * TURN_MS;

/** Whether the query has an answer of the API, or a list of them, from before the last event. */
function lacksEvent({ state }: Asked): boolean {
  const data = state.data as { blockNumber?: string; pages?: { blockNumber?: string }[] } | null | undefined;
  return Number((data?.pages?.[0] ?? data)?.blockNumber) < visit.eventBlock;
}

/** Whether a new block repeats the query. `isNews` says that any answer may have changed. */
export function isDue(query: Asked, isNews: boolean, nowMs = Date.now()): boolean {
  const ageMs = nowMs - askedAtMs(query);
  if (isBudgeted(query)) return ageMs > (isIdle(nowMs) ? IDLE_MS : IN_USE_MS);
  if (/\/financing\/|\/outcomes/.test(String(query.queryKey[1])) && ageMs <= PRICE_MS) return false;
  return isNews || lacksEvent(query) || (isIdle(nowMs) && nowMs >= nextTurnAtMs(query));
}

/** The `refetchInterval` of a query that is also repeated without a block. */
export function pacedInterval(usualMs: number): (query: Asked, nowMs?: number) => number {
  return (query, nowMs = Date.now()) => {
    if (isBudgeted(query)) return IDLE_MS;
    // A request that failed is repeated as usual, because it may have been the one that followed an event.
    if (!isIdle(nowMs) || !visit.hasStream || query.state.errorUpdatedAt > query.state.dataUpdatedAt) return usualMs;
    return Math.max(1000, nextTurnAtMs(query) + BLOCK_WAIT_MS - nowMs);
  };
}

/** A preview can wait for a locked wallet, or for a slow search, also after its dialog is closed. */
const PREVIEW_MS = 10_000;
let previewing: Promise<unknown> = Promise.resolve();

/** Lets a dialog's preview have the wallet's node to itself, for a limited time. */
export function beforeRefreshes<T>(preview: Promise<T>): Promise<T> {
  previewing = Promise.race([Promise.allSettled([preview]), new Promise((end) => setTimeout(end, PREVIEW_MS))]);
  return preview;
}

/** Resolves once the page may read the chain again. */
export function previewEnded(): Promise<unknown> {
  return previewing;
}
