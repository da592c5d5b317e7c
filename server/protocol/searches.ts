import { EventLog, type AbstractProvider, type BaseContract, type Log, type LogParams, type Provider } from "ethers";

import type { TypedContractEvent, TypedDeferredTopicFilter, TypedEventLog } from "../../types/common.ts";
import { hintedBlocks, type AskPortal, type EventFilter } from "./hints.ts";
import { isContractFailure, nodeErrorOf } from "./nodeError.ts";

// Finds events of the whole history, in one of two ways. A portal may say where to look, but never that there is nothing:
// it names blocks, the user's own node gives their events, and the contracts show whether any is missing. Otherwise the node
// is asked about every block, and a command keeps the result. The provider's reader (chain/logs.ts) splits the ranges.

export type { EventFilter };

export interface SearchedChain {
  readonly provider: Provider;
  readonly deployment: { readonly startBlock: number };
  /** A search reaches this block, even if a late node names an older one as its newest. */
  readonly leastBlock?: number;
}

/** Whether the contracts, in their state at a block, know of no event that is missing. It must hold for every true history. */
export type IsAll<Found = Log> = (found: readonly Found[], at: { readonly blockTag: number }) => Promise<boolean>;

/** An own search may name several contracts. */
interface OwnFilter {
  readonly address: string | string[];
  readonly topics?: EventFilter["topics"];
}

export interface Hints {
  readonly portal: AskPortal;
  /** Reads the hinted blocks at the user's node: the `readAt` of its reader. */
  readAt(filter: EventFilter, blocks: readonly number[]): Promise<readonly object[] | undefined>;
  /** Takes the reason why hints were not used. */
  onUnused?(reason: string): void;
}

/** What can spare a provider the search of every block. */
export interface Shortcuts {
  readonly hints?: Hints | undefined;
  /** Discards what earlier runs have kept for a filter. Returns false if they have kept nothing. */
  readonly discardKept?: ((filter: OwnFilter) => Promise<boolean>) | undefined;
}

/** The logs that hints led to, up to a block. Without logs, the hints are of no use. */
interface Hinted {
  readonly logs: readonly Log[] | undefined;
  readonly toBlock: number;
}

/** The portal is not asked about newer blocks. It may not have stored them, and a re-org may replace them. */
const YOUNG_COUNT = 300;
/** After a search of this length, the blocks that came meanwhile are read too, but only a few times. */
const STALE = { ms: 5_000, count: 4 };

const shortcuts = new WeakMap<Provider, Shortcuts & { readonly hinted: Map<string, Promise<Hinted>> }>();

/** Sets some of a provider's shortcuts, and leaves its others. */
export function giveShortcuts(provider: Provider, given: Shortcuts): void {
  shortcuts.set(provider, { ...shortcuts.get(provider), ...given, hinted: new Map() });
}

/**
 * All logs of a filter, the oldest first, by hints if they suffice. `isAll` may be left out only where a hidden event leads
 * to a refusal or to a short list of names.
 */
export async function hintedLogs(chain: SearchedChain, filter: EventFilter, isAll?: IsAll): Promise<Log[]> {
  const { provider, deployment } = chain;
  const { hints, hinted } = shortcuts.get(provider) ?? {};
  if (hints === undefined || hinted === undefined) return await searchedLogs(chain, filter, isAll);
  const key = JSON.stringify([filter.address, filter.topics]).toLowerCase();
  if (!hinted.has(key)) hinted.set(key, readHinted(provider, hints, filter, deployment.startBlock));
  const { logs, toBlock } = await hinted.get(key)!.catch((error: unknown) => {
    hinted.delete(key);
    throw error;
  });
  if (logs === undefined) return await searchedLogs(chain, filter, isAll);
  if (isAll !== undefined && (await holds(isAll, logs, await provider.getBlockNumber()))) return [...logs];
  const newest = await logsSince(provider, filter, toBlock + 1, chain.leastBlock);
  const all = logs.concat(newest.logs);
  if (isAll === undefined || (await holds(isAll, all, newest.toBlock))) return all;
  hints.onUnused?.("the contracts show that it has left out events");
  hinted.set(key, Promise.resolve({ logs: undefined, toBlock }));
  return await searchedLogs(chain, filter, isAll);
}

/**
 * All logs of a filter, the oldest first, from the user's node alone. `isAll` only examines what earlier runs have kept: the
 * node's own answer is returned as it is.
 */
export async function searchedLogs(chain: SearchedChain, filter: OwnFilter, isAll?: IsAll): Promise<Log[]> {
  const { provider, deployment } = chain;
  const { discardKept } = shortcuts.get(provider) ?? {};
  const search = () => logsSince(provider, filter, deployment.startBlock, chain.leastBlock);
  const first = await search();
  if (isAll === undefined || discardKept === undefined) return first.logs;
  if (await holds(isAll, first.logs, first.toBlock, true)) return first.logs;
  // A re-org of the newest blocks makes a difference too, and must not cost hours of searching.
  const second = await search();
  const stands = (await holds(isAll, second.logs, second.toBlock, true)) || !(await discardKept(filter));
  return stands ? second.logs : (await search()).logs;
}

/** `hintedLogs` for one event of a contract, decoded. */
export const hintedEvents = decoding(hintedLogs);

/** `searchedLogs` for one event of a contract, decoded. */
export const searchedEvents = decoding(searchedLogs);

function decoding(find: typeof hintedLogs) {
  return async <Event extends TypedContractEvent>(
    chain: SearchedChain,
    contract: Pick<BaseContract, "getAddress" | "interface">,
    event: TypedDeferredTopicFilter<Event>,
    isAll?: IsAll<TypedEventLog<Event>>,
  ): Promise<TypedEventLog<Event>[]> => {
    const filter = { address: await contract.getAddress(), topics: await event.getTopicFilter() };
    const decoded = (logs: readonly Log[]) =>
      logs.map((log) => new EventLog(log, contract.interface, event.fragment) as unknown as TypedEventLog<Event>);
    return decoded(await find(chain, filter, isAll && ((logs, at) => isAll(decoded(logs), at))));
  };
}

async function readHinted(provider: Provider, hints: Hints, filter: EventFilter, startBlock: number): Promise<Hinted> {
  const toBlock = (await provider.getBlockNumber()) - YOUNG_COUNT;
  if (toBlock < startBlock) return { logs: undefined, toBlock };
  const blocks = await hintedBlocks(hints.portal, filter, [startBlock, toBlock]).catch((error: unknown) => {
    hints.onUnused?.(error instanceof Error ? error.message : String(error));
  });
  if (blocks === undefined) return { logs: undefined, toBlock };
  const found = await hints.readAt(filter, blocks);
  if (found === undefined) hints.onUnused?.("it names a block in which your node has no such event");
  const [network, own] = [await provider.getNetwork(), provider as Provider & Pick<AbstractProvider, "_wrapLog">];
  return { logs: found?.map((log) => own._wrapLog(log as LogParams, network)), toBlock };
}

/** The logs from a block to the newest one, which is then so young that any node still has its state. */
async function logsSince(provider: Provider, { address, topics }: OwnFilter, fromBlock: number, leastBlock = 0) {
  let logs: Log[] = [];
  let toBlock = fromBlock - 1;
  for (let count = 0, tookMs = Infinity; count < STALE.count && tookMs > STALE.ms; count++) {
    const [startedMs, head] = [Date.now(), Math.max(await provider.getBlockNumber(), leastBlock)];
    if (head <= toBlock) break;
    const range = { fromBlock: toBlock + 1, toBlock: head };
    logs = logs.concat(await provider.getLogs({ address, topics: topics as string[], ...range }).catch(throwPlainly));
    [toBlock, tookMs] = [head, Date.now() - startedMs];
  }
  return { logs, toBlock };
}

/**
 * A comparison can break on a history with gaps, or on an older contract. That is enough to drop hints, but not to discard
 * a search of hours, so the caller says what it counts as. A failure of the node is thrown.
 */
async function holds(isAll: IsAll, logs: readonly Log[], blockTag: number, ifBroken = false): Promise<boolean> {
  try {
    return await isAll(logs, { blockTag });
  } catch (error) {
    const isOfNode = nodeErrorOf(error) !== undefined || /^Chain_/.test(String((error as { code?: unknown }).code));
    if (isOfNode && !isContractFailure(error)) throw error;
    return ifBroken;
  }
}

/** ethers wraps the refusal of an API that reads for the portal, whose own words say how long to wait. */
function throwPlainly(error: unknown): never {
  const refusal = (error as { error?: { code?: unknown; message?: string } }).error;
  throw refusal?.code === "Chain_BudgetSpent" ? new Error(refusal.message, { cause: error }) : error;
}
