import { isLocalChain } from "../../server/protocol/localChain.ts";

// How often a page repeats its queries. Some use the server's budget of node requests, which an idle tab must spare.

interface Asked {
  readonly queryKey: readonly unknown[];
  readonly meta?: Record<string, unknown> | undefined;
  readonly state: { readonly dataUpdatedAt: number; readonly errorUpdatedAt: number };
}

/**
 * This tab's chain, the newest block that the API has named, whether the account reads the chain through the API, and
 * the time of the visitor's last input.
 */
export const visit = { chainId: undefined as number | undefined, blockNumber: 0, isNamed: false, usedAtMs: Date.now() };

/** The `meta` of a query that reads the chain for the account in use. */
export const READS_CHAIN = { readsChain: true };

const BUDGETED = /\/payees\/|\/permission(\?|$)|\/vault\/requests.*controller=|\/compute\/match|\/financing\//;
const IN_USE_MS = 30_000;
const IDLE_MS = 900_000;
const IDLE_AFTER_MS = 120_000;
/** The API limits the prices of financing more tightly, and a page has one for each facility. Scenarios cost as much. */
const PRICE_MS = 10_000;

function isBudgeted({ queryKey, meta }: Asked): boolean {
  if (visit.chainId !== undefined && isLocalChain(visit.chainId)) return false;
  return meta === READS_CHAIN ? visit.isNamed : BUDGETED.test(String(queryKey.at(-1)));
}

/** Whether a new block repeats the query. */
export function isDue(query: Asked, nowMs = Date.now()): boolean {
  const { dataUpdatedAt, errorUpdatedAt } = query.state;
  if (isBudgeted(query))
    return (
      nowMs - Math.max(dataUpdatedAt, errorUpdatedAt) > (nowMs - visit.usedAtMs < IDLE_AFTER_MS ? IN_USE_MS : IDLE_MS)
    );
  return !/\/financing\/|\/outcomes/.test(String(query.queryKey[1])) || nowMs - dataUpdatedAt > PRICE_MS;
}

/** The `refetchInterval` of a query that is also repeated without a block. */
export function pacedInterval(usualMs: number): (query: Asked) => number {
  return (query) => (isBudgeted(query) ? IDLE_MS : usualMs);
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
