import type { Provider } from "ethers";

import { isLocalChain } from "../../chain/pace.ts";
import { eventsBetween } from "../../protocol/systemEvents.ts";
import { openBook, type Book } from "../../protocol/compute/book.ts";
import type { Deployment } from "../../protocol/deployment.ts";

// Follows the compute market's events, which tell the keeper what there is to look after. They may be some minutes old, so the keeper asks
// the contract before it sends anything.

/** Blocks of this age are read as one range; younger ones take a request each (chain/logs.ts). */
const AGED_SEC = 90n;
/** After a longer pause, the events are read up to the newest block. */
const RARE_SEC = 600n;
/** While the market is quiet, events are read only at this interval. */
const QUIET_SEC = 1_800n;

interface Head {
  readonly number: number;
  readonly hash: string | null;
}

/** Returns a function that adds the new events to the market's book. After a re-org it makes the book anew. */
export function follower(provider: Provider, deployment: Deployment) {
  const isLocal = isLocalChain(deployment.chainId);
  let book = openBook();
  let read: Head | undefined;
  let noted: { readonly head: Head; readonly at: bigint } | undefined;

  const readUntil = async (head: Head) => {
    if (head.hash === read?.hash) return;
    if (read !== undefined && (await provider.getBlock(read.number))?.hash !== read.hash) {
      book = openBook();
      read = undefined;
    }
    if (read !== undefined && head.number <= read.number) return; // a node that is late
    const blocks = [read === undefined ? deployment.startBlock : read.number + 1, head.number] as const;
    const events = await eventsBetween(provider, deployment, ["compute"], blocks);
    // If the chain changed meanwhile, the events may be of either branch. The next turn reads them again.
    if (events.length > 0 && (await provider.getBlock(head.number))?.hash !== head.hash) return;
    for (const event of events) book.add(event);
    read = head;
  };

  return async (nowAt: bigint, isQuiet: (book: Book) => boolean): Promise<Book> => {
    const ageSec = noted === undefined || nowAt < noted.at ? QUIET_SEC : nowAt - noted.at;
    if (ageSec < (isQuiet(book) ? QUIET_SEC : isLocal ? 0n : AGED_SEC)) return book;
    const { number, hash } = (await provider.getBlock("latest"))!;
    await readUntil(isLocal || noted === undefined || ageSec >= RARE_SEC ? { number, hash } : noted.head);
    noted = { head: { number, hash }, at: nowAt };
    return book;
  };
}
