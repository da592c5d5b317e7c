import type { Log, Provider } from "ethers";

import { LISTING_EVENTS, listingsIn, onceByRoot, type Listing, type ListingEvent } from "../../audit/listings.ts";
import { readBlock } from "../../protocol/blocks.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { MissingHistory } from "../../protocol/history.ts";
import { searchedLogs } from "../../protocol/searches.ts";
import type { Board } from "../../protocol/telemetry/boardNames.ts";
import type { ActionContext } from "../action.ts";
import type { HostKeys } from "../operator/hostKeys.ts";

// Reads the lots' listings from a node, and their GPUs from the published lists.

export interface ListedChain extends Pick<ActionContext, "provider" | "contracts" | "boardsOf"> {
  readonly deployment: { readonly startBlock: number };
  /** The keys that one check shares between its steps. */
  readonly hostKeys?: HostKeys;
}

const AT_ONCE = 8;

type EventName = (typeof LISTING_EVENTS)[number];

/** A search for the registry's events of some kinds. `lotTopic` limits it to some lots. */
export function registryFilter(
  { contracts: { registry } }: ListedChain,
  names: readonly EventName[],
  lotTopic: string[] | null = null,
) {
  const kinds = names.map((name) => registry.interface.getEvent(name).topicHash);
  return { address: registry.target as string, topics: lotTopic === null ? [kinds] : [kinds, lotTopic] };
}

export function decodeListingEvents({ contracts: { registry } }: ListedChain, logs: readonly Log[]): ListingEvent[] {
  const abi = registry.interface;
  const fragments = new Map(LISTING_EVENTS.map((name) => abi.getEvent(name)).map((one) => [one.topicHash, one]));
  return logs.map(({ topics, data, blockNumber: block }) => {
    const fragment = fragments.get(topics[0]!)!;
    return { name: fragment.name, args: abi.decodeEventLog(fragment, data, topics).toObject(), block };
  });
}

/** Every listing that any lot has had, for an auditor. It takes no hints, because no view shows revoked evidence. */
export async function readListings(chain: ListedChain): Promise<Listing[]> {
  const { registry } = chain.contracts;
  const lotCount = await registry.lotCount();
  const countIn = (logs: readonly Log[], ...names: EventName[]) => {
    const kinds = registryFilter(chain, names).topics[0]!;
    return logs.filter(({ topics }) => kinds.includes(topics[0]!)).length;
  };
  const isAll = async (logs: readonly Log[], at: { blockTag: number }) =>
    countIn(logs, "LotRegistered", "DevicesSwapped") >= (await registry.rootCount(at));
  const logs = await searchedLogs(chain, registryFilter(chain, LISTING_EVENTS), isAll);
  if (countIn(logs, "LotRegistered") < lotCount)
    throw new MissingHistory("it does not give the events that registered the lots");
  return listingsIn(decodeListingEvents(chain, logs));
}

/** The time of a block. One that the node lacks must not pass as old. */
export function blockTimesOf(provider: Provider): (block: number | "latest") => Promise<number> {
  return async (block) => (await readBlock(provider, block)).timestamp;
}

/**
 * Fetches these lists, and earlier ones when `namesIn` is asked for them. Of each it keeps only the names that `pick`
 * returns. `unknown` collects the lists that no source has.
 */
export async function searchLists<List extends { readonly root: Hex }>(
  { boardsOf }: Pick<ListedChain, "boardsOf">,
  listings: readonly List[],
  pick: (board: Board) => string | undefined,
) {
  const unknown = new Set<List>();
  const namesUnder = onceByRoot(async (root) => {
    const boards = await boardsOf?.(root);
    return boards && new Set(boards.flatMap((board) => pick(board) ?? []));
  });
  const namesIn = async (listing: List) => {
    const names = await namesUnder(listing.root);
    if (names === undefined) unknown.add(listing);
    return names;
  };
  for (let at = 0; at < listings.length; at += AT_ONCE)
    await Promise.all(listings.slice(at, at + AT_ONCE).map(namesIn));
  return { namesIn, unknown };
}
