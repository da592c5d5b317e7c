import type { Provider } from "ethers";

import { allocationIn } from "../protocol/compute/allocations.ts";
import { openBook, type Allocation, type Book } from "../protocol/compute/book.ts";
import type { PublicDeployment } from "../protocol/deployment.ts";
import { eventsBetween } from "../protocol/systemEvents.ts";

// Keeps the book of the compute market up to date, for a program that runs for days and has no store.

/** The market after a block. */
export interface BookAt {
  readonly book: Book;
  /** The time of that block. */
  readonly nowAt: bigint;
  /** For each extension, the allocation with which its chain began. The book forgets that one when it is refunded. */
  readonly origins: ReadonlyMap<bigint, Allocation>;
}

/**
 * Returns a function that reads on to the newest block with so many confirmations, itself included. It returns
 * undefined while the node is behind what was read before. After a re-org it reads all events again.
 */
export function followBook(provider: Provider, deployment: PublicDeployment, confirmationCount: number) {
  const empty = () => ({ book: openBook(), origins: new Map<bigint, Allocation>() });
  let known = empty();
  let last: { readonly number: number; readonly hash: string | null } | undefined;
  const isThere = async ({ number, hash }: NonNullable<typeof last>) =>
    (await provider.getBlock(number))?.hash === hash;

  return async (): Promise<BookAt | undefined> => {
    const number = (await provider.getBlockNumber()) - confirmationCount + 1;
    if (number < (last?.number ?? deployment.startBlock)) return undefined;
    const block = await provider.getBlock(number);
    if (block === null) return undefined;
    if (block.hash !== last?.hash) {
      const from = last !== undefined && (await isThere(last)) ? last.number + 1 : undefined;
      const events = await eventsBetween(provider, deployment, ["compute"], [from ?? deployment.startBlock, number]);
      if (!(await isThere(block))) return undefined;
      if (from === undefined) known = empty();
      last = undefined; // if an event throws, the book is built again
      const { book, origins } = known;
      for (const event of events) {
        book.add(event);
        if (event.name !== "Extended") continue;
        const { allocationId, nextId } = event.args;
        origins.set(nextId, origins.get(allocationId) ?? allocationIn(book, allocationId)!.allocation);
      }
      last = block;
    }
    return { ...known, nowAt: BigInt(block.timestamp) };
  };
}
