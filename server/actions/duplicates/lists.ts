import type { Log, Provider } from "ethers";

import {
  LISTING_EVENTS,
  listingsIn,
  onceByRoot,
  type Listing,
  type ListingEvent,
  type NamesIn,
} from "../../audit/listings.ts";
import { MissingHistory } from "../../protocol/history.ts";
import type { Board } from "../../protocol/telemetry/boardNames.ts";
import type { ActionContext } from "../action.ts";
import { eachRange } from "../operator/events.ts";

// Reads the lots' listings from a node, and their GPUs from the published lists.

export interface ListedChain extends Pick<ActionContext, "provider" | "contracts" | "boardsOf" | "searchesAllEvents"> {
  readonly deployment: { readonly startBlock: number };
}

const AT_ONCE = 8;
/** A node without a limit on ranges needs about twenty. One that gives ten blocks at a time needs thousands a day. */
const MAX_SEARCH_COUNT = 200;

/** Visits the registry's events of some kinds, the oldest first. */
export async function eachRegistryLog(
  chain: ListedChain,
  topicHashes: string[],
  expectedCount: bigint,
  visit: (log: Log) => void,
) {
  const filter = { address: chain.contracts.registry.target, topics: [topicHashes] };
  const read = async (fromBlock: number, toBlock: number) => {
    const logs = await chain.provider.getLogs({ ...filter, fromBlock, toBlock });
    for (const log of logs) visit(log);
    return logs.length;
  };
  const maxSearchCount = chain.searchesAllEvents === true ? Infinity : MAX_SEARCH_COUNT;
  await eachRange(chain, read, { maxSearchCount, expectedCount: Number(expectedCount) });
}

/** Every listing that any lot has had. The number of requests does not grow with the lots. */
export async function readListings(chain: ListedChain): Promise<Listing[]> {
  const { interface: abi, lotCount } = chain.contracts.registry;
  const knownCount = await lotCount();
  const fragments = new Map(LISTING_EVENTS.map((name) => abi.getEvent(name)).map((one) => [one.topicHash, one]));
  const events: ListingEvent[] = [];
  await eachRegistryLog(chain, [...fragments.keys()], knownCount, ({ topics, data, blockNumber: block }) => {
    const fragment = fragments.get(topics[0]!)!;
    events.push({ name: fragment.name, args: abi.decodeEventLog(fragment, data, topics).toObject(), block });
  });
  if (events.filter(({ name }) => name === "LotRegistered").length < knownCount)
    throw new MissingHistory("it does not give the events that registered the lots");
  return listingsIn(events);
}

/** The time of a block. One that the node lacks must not pass as old. */
export function blockTimesOf(provider: Provider): (block: number | "latest") => Promise<number> {
  return async (block) => {
    const found = await provider.getBlock(block);
    if (found === null) throw new MissingHistory("it lacks a block");
    return found.timestamp;
  };
}

/**
 * Fetches these lists, and earlier ones when `namesIn` is asked for them. Of each it keeps only the names that `pick`
 * returns. `unknown` collects the lists that no source has.
 */
export async function searchLists(
  { boardsOf }: Pick<ListedChain, "boardsOf">,
  listings: readonly Listing[],
  pick: (board: Board) => string | undefined,
): Promise<{ readonly namesIn: NamesIn; readonly unknown: ReadonlySet<Listing> }> {
  const unknown = new Set<Listing>();
  const namesUnder = onceByRoot(async (root) => {
    const boards = await boardsOf?.(root);
    return boards && new Set(boards.flatMap((board) => pick(board) ?? []));
  });
  const namesIn: NamesIn = async (listing) => {
    const names = await namesUnder(listing.root);
    if (names === undefined) unknown.add(listing);
    return names;
  };
  for (let at = 0; at < listings.length; at += AT_ONCE)
    await Promise.all(listings.slice(at, at + AT_ONCE).map(namesIn));
  return { namesIn, unknown };
}
