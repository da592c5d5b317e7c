import type { Provider } from "ethers";

import { isLocalChain } from "../chain/pace.ts";
import { eventsBetween, type Position } from "../protocol/systemEvents.ts";
import type { Deployment } from "../protocol/deployment.ts";
import type { PlainEvent } from "../protocol/plainEvent.ts";
import type { SystemContract } from "../protocol/systemContracts.ts";

// Follows events that tell the keeper what there is to look after. They may be some minutes old, so the keeper asks the
// contract before it sends anything.

/** Blocks of this age are read as one range; younger ones take a request each (chain/logs.ts). */
const AGED_SEC = 90n;
/** After a longer pause, the events are read up to the newest block. */
const RARE_SEC = 600n;
/** While a book is quiet, events are read only at this interval. */
export const QUIET_SEC = 1_800n;

/** No block is read a second time if it is older than this many. A node may have pruned its events since. */
const AGAIN_COUNT = 5_000;

interface Head {
  readonly number: number;
  readonly hash: string | null;
  readonly parentHash: string;
}

/** The contracts that are followed, and what is made of their events. */
interface Source<Name extends SystemContract, Book> {
  readonly names: readonly Name[];
  /** The names of the events that the book needs; all, if it is not given. */
  readonly events?: readonly string[];
  readonly open: () => Book;
}

function isAfter(one: Position, other: Position | undefined): boolean {
  return other === undefined || (one.blockNumber - other.blockNumber || one.index - other.index) > 0;
}

/** Returns a function that adds the new events to a book. After a re-org it makes the book anew. */
export function follower<Name extends SystemContract, Book extends { add(event: PlainEvent<Name>): void }>(
  provider: Provider,
  deployment: Deployment,
  { names, events: eventNames, open }: Source<Name, Book>,
) {
  const isLocal = isLocalChain(deployment.chainId);
  let book = open();
  let read: Head | undefined;
  /** The first block of the last range. The next one begins there too, because an answer can be empty or cut off. */
  let againFrom = Infinity;
  let added: Position | undefined;
  let noted: { readonly head: Head; readonly at: bigint } | undefined;

  /** Returns false if the chain changed meanwhile. The events may then be of either branch, so the book stays as it is. */
  const readUntil = async (head: Head): Promise<boolean> => {
    if (head.hash === read?.hash) return true;
    const isKept = async ({ number, hash }: Head) =>
      head.parentHash === hash || (await provider.getBlock(number))?.hash === hash;
    const last = read !== undefined && (await isKept(read)) ? read : undefined;
    if (last !== undefined && head.number <= last.number) return true; // a node that is late
    const next = last === undefined ? deployment.startBlock : last.number + 1;
    const blocks = [Math.min(next, Math.max(againFrom, head.number - AGAIN_COUNT)), head.number] as const;
    const events = await eventsBetween(provider, deployment, names, blocks, eventNames);
    if (events.length > 0 && (await provider.getBlock(head.number))?.hash !== head.hash) return false;
    if (last === undefined) [book, added] = [open(), undefined];
    for (const event of events.filter((one) => isAfter(one, added))) {
      book.add(event);
      added = event;
    }
    [read, againFrom] = [head, isLocal ? Infinity : next];
    return true;
  };

  return async (nowAt: bigint, isQuiet: (book: Book) => boolean): Promise<Book> => {
    const ageSec = noted === undefined || nowAt < noted.at ? QUIET_SEC : nowAt - noted.at;
    if (ageSec < (isQuiet(book) ? QUIET_SEC : isLocal ? 0n : AGED_SEC)) return book;
    const head = (await provider.getBlock("latest"))!;
    const isRead = await readUntil(isLocal || noted === undefined || ageSec >= RARE_SEC ? head : noted.head);
    noted = isRead ? { head, at: nowAt } : undefined;
    return book;
  };
}
