import type { Provider } from "ethers";

import { isLocalChain } from "../chain/pace.ts";
import { eventsBetween } from "../chain/systemEvents.ts";
import { openBook, type Book } from "../protocol/compute/book.ts";
import type { Deployment } from "../protocol/deployment.ts";

// Follows the events that tell the keeper what there is to look after. They may be some minutes old, so the keeper asks
// the contract before it sends anything.

/** What the events say. After a re-org, all of it is made anew. */
export interface Followed {
  readonly book: Book;
}

/** Blocks of this age are read as one range; younger ones take a request each (chain/logs.ts). */
const AGED_SEC = 90n;
/** After a longer pause, the events are read up to the newest block. */
const RARE_SEC = 600n;
/** While nothing is going on, the events are read only so often. */
const QUIET_SEC = 1_800n;

interface Head {
  readonly number: number;
  readonly hash: string | null;
}

/** Returns a function that reads the events that are new. Events that were read are not read again. */
export function follower(provider: Provider, deployment: Deployment) {
  const isLocal = isLocalChain(deployment.chainId);
  let followed: Followed = { book: openBook() };
  let read: Head | undefined;
  let noted: { readonly head: Head; readonly at: bigint } | undefined;

  const readUntil = async (head: Head) => {
    if (head.hash === read?.hash) return;
    if (read !== undefined && (await provider.getBlock(read.number))?.hash !== read.hash) {
      followed = { book: openBook() };
      read = undefined;
    }
    if (read !== undefined && head.number <= read.number) return; // a node that is late
    const blocks = [read === undefined ? deployment.startBlock : read.number + 1, head.number] as const;
    const events = await eventsBetween(provider, deployment, ["compute"], blocks);
    // If the chain changed meanwhile, the events may be of either branch. The next turn reads them again.
    if (events.length > 0 && (await provider.getBlock(head.number))?.hash !== head.hash) return;
    for (const event of events) followed.book.add(event);
    read = head;
  };

  return async (nowAt: bigint, isQuiet: (followed: Followed) => boolean): Promise<Followed> => {
    const ageSec = noted === undefined || nowAt < noted.at ? QUIET_SEC : nowAt - noted.at;
    if (ageSec < (isQuiet(followed) ? QUIET_SEC : isLocal ? 0n : AGED_SEC)) return followed;
    const { number, hash } = (await provider.getBlock("latest"))!;
    await readUntil(isLocal || noted === undefined || ageSec >= RARE_SEC ? { number, hash } : noted.head);
    noted = { head: { number, hash }, at: nowAt };
    return followed;
  };
}
