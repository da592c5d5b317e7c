import type { Provider } from "ethers";

import { YOUNG_COUNT } from "../chain/keptLogs.ts";
import { isLocalChain } from "../chain/pace.ts";
import { eventsUpTo } from "../chain/wholeHistory.ts";
import { readBlock } from "../protocol/blocks.ts";
import { interfacesOf } from "../protocol/contracts.ts";
import { eventsBetween, type Position } from "../protocol/systemEvents.ts";
import type { Deployment } from "../protocol/deployment.ts";
import type { PlainEvent } from "../protocol/plainEvent.ts";
import type { SystemContract } from "../protocol/systemContracts.ts";

// Follows events that tell the keeper what there is to look after. They may be some minutes old, so the keeper asks the
// contract before it sends anything. One search serves all its books.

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

/** Adds the new events to a book, which is made anew after a re-org. There is none while its history is searched. */
type Follow<Book> = (nowAt: bigint, isQuiet: (book: Book) => boolean) => Promise<Book | undefined>;

export interface Follower {
  /** Adds a book. All are added before the first is read. */
  follow<Name extends SystemContract, Book extends { add(event: PlainEvent<Name>): void }>(
    source: Source<Name, Book>,
  ): Follow<Book>;
  /** Whether the books wait for `search`. */
  isSearching(): boolean;
  /** Does the search that the books wait for, if there is one. Calls at the same time share it. */
  search(): Promise<void>;
  /** Hands the books out again if their search has ended. A turn begins with this, so that it has all books or none. */
  resume(): void;
}

function isAfter(one: Position, other: Position | undefined): boolean {
  return other === undefined || (one.blockNumber - other.blockNumber || one.index - other.index) > 0;
}

/** With `searchesApart`, a long search of the whole history is left to `search`, so that no turn waits for it. */
export function openFollower(provider: Provider, deployment: Deployment, searchesApart = false): Follower {
  const isLocal = isLocalChain(deployment.chainId);
  const [names, eventNames] = [new Set<SystemContract>(), new Set<string>()];
  const books: { reset(): void; add(event: PlainEvent<SystemContract>): void }[] = [];
  let read: Head | undefined;
  /** The first block of the last range. The next one begins there too, because an answer can be empty or cut off. */
  let againFrom = Infinity;
  let added: Position | undefined;
  let noted: { readonly head: Head; readonly at: bigint } | undefined;
  let history: "known" | "wanted" | "found" = "known";
  let searching: Promise<void> | undefined;

  const newest = (): Promise<Head> => readBlock(provider);

  /** Returns false if the chain changed meanwhile. The events may then be of either branch, so the books stay as they are. */
  const readUntil = async (head: Head): Promise<boolean> => {
    if (head.hash === read?.hash) return true;
    const isKept = async ({ number, hash }: Head) =>
      head.parentHash === hash || (await provider.getBlock(number))?.hash === hash;
    const last = read !== undefined && (await isKept(read)) ? read : undefined;
    if (last !== undefined && head.number <= last.number) return true; // a node that is late
    const next = last === undefined ? deployment.startBlock : last.number + 1;
    if (last === undefined && searchesApart && history === "known" && head.number - next > YOUNG_COUNT) {
      history = "wanted";
      return false;
    }
    const from = Math.min(next, Math.max(againFrom, head.number - AGAIN_COUNT));
    const events = await (last === undefined
      ? eventsUpTo(provider, deployment, [...names], head.number, [...eventNames])
      : eventsBetween(provider, deployment, [...names], [from, head.number], [...eventNames]));
    if (events.length > 0 && (await provider.getBlock(head.number))?.hash !== head.hash) return false;
    if (last === undefined) {
      for (const book of books) book.reset();
      added = undefined;
    }
    for (const event of events.filter((one) => isAfter(one, added))) {
      for (const book of books) book.add(event);
      added = event;
    }
    [read, againFrom] = [head, isLocal ? Infinity : next];
    return true;
  };

  /** Reads the history, and then the blocks that came meanwhile, until a turn can read the rest. */
  const search = async (): Promise<void> => {
    for (let head = await newest(); history === "wanted";) {
      const [isRead, next] = [await readUntil(head), await newest()];
      if (isRead && next.number - head.number <= YOUNG_COUNT) history = "found";
      head = next;
    }
  };

  /** The time since a read. If the chain's time has gone back, the read counts as old. */
  const secSince = (at: bigint | undefined, nowAt: bigint) => (at === undefined || nowAt < at ? QUIET_SEC : nowAt - at);

  const readOn = async (nowAt: bigint): Promise<void> => {
    const ageSec = secSince(noted?.at, nowAt);
    if (!isLocal && ageSec < AGED_SEC) return;
    const head = await newest();
    const isRead = await readUntil(isLocal || noted === undefined || ageSec >= RARE_SEC ? head : noted.head);
    noted = isRead ? { head, at: nowAt } : undefined;
  };

  return {
    follow({ names: own, events = own.flatMap((name) => eventNamesOf(deployment, name)), open }) {
      let book = open();
      let lookedAt: bigint | undefined;
      for (const name of own) names.add(name);
      for (const name of events) eventNames.add(name);
      const isOwn = ({ contract, name }: PlainEvent<SystemContract>) =>
        own.some((one) => one === contract) && events.includes(name);
      books.push({
        reset: () => void (book = open()),
        add(event) {
          if (isOwn(event)) book.add(event as Parameters<typeof book.add>[0]);
        },
      });
      return async (nowAt, isQuiet) => {
        if (history === "known" && (secSince(lookedAt, nowAt) >= QUIET_SEC || !isQuiet(book))) {
          await readOn(nowAt);
          lookedAt = noted && nowAt;
        }
        return history === "known" ? book : undefined;
      };
    },
    isSearching: () => history !== "known",
    async search() {
      if (history === "wanted") await (searching ??= search().finally(() => (searching = undefined)));
    },
    resume() {
      if (history === "found") history = "known";
    },
  };
}

function eventNamesOf({ addresses }: Deployment, contract: SystemContract): string[] {
  const names: string[] = [];
  interfacesOf(addresses)[contract].forEachEvent(({ name }) => names.push(name));
  return names;
}
