import type { Provider } from "ethers";

import { allocationIn, type Placed } from "../protocol/compute/allocations.ts";
import { openBook, type Allocation, type Book } from "../protocol/compute/book.ts";
import { cutOf, type Cut } from "../protocol/compute/cuts.ts";
import { rightOf } from "../protocol/compute/rights.ts";
import type { PublicDeployment } from "../protocol/deployment.ts";
import type { PlainEvent } from "../protocol/plainEvent.ts";
import { eventsBetween } from "../protocol/systemEvents.ts";

// Keeps the book of the compute market up to date, for a program that runs for days and has no store.

/** The market after a block. */
export interface BookAt {
  readonly book: Book;
  /** The time of that block. */
  readonly nowAt: bigint;
  /** For each extension, the allocation with which its chain began. The book forgets that one when it is refunded. */
  readonly origins: ReadonlyMap<bigint, Allocation>;
  /** By allocation. They outlast its refund, which anyone can ask for. */
  readonly cuts: ReadonlyMap<bigint, Cut>;
}

/** Names a rental, which is an allocation with its extensions, by the first of them. */
export function rentalIdOf({ origins }: BookAt, allocationId: bigint): bigint {
  return origins.get(allocationId)?.allocationId ?? allocationId;
}

export function isOfRental(market: BookAt, { allocation }: Placed, givenId: bigint): boolean {
  return rentalIdOf(market, allocation.allocationId) === rentalIdOf(market, givenId);
}

/** Whether an allocation is the given one or extends it, even if the given one is refunded. */
export function continues(market: BookAt, placed: Placed, givenId: bigint): boolean {
  return placed.allocation.allocationId >= givenId && isOfRental(market, placed, givenId);
}

/** The cuts that an event makes, once the book has it. A right can be allocated after its later hours were taken. */
function cutsBy(book: Book, { name, args }: PlainEvent<"compute">): (Cut | undefined)[] {
  if (name === "Allocated") return [cutOf(allocationIn(book, args.allocationId)!)];
  if (name !== "SeriesEnded") return [];
  const series = book.series.get(rightOf(args.seriesId).seriesKey)!;
  return [...series.allocations.values()].map((allocation) => cutOf({ series, allocation }, args.shortfall));
}

/**
 * Returns a function that reads on to the newest block with so many confirmations, itself included. It returns
 * undefined while the node is behind what was read before. After a re-org it reads all events again.
 */
export function followBook(provider: Provider, deployment: PublicDeployment, confirmationCount: number) {
  const empty = () => ({ book: openBook(), origins: new Map<bigint, Allocation>(), cuts: new Map<bigint, Cut>() });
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
      const { book, origins, cuts } = known;
      for (const event of events) {
        book.add(event);
        for (const cut of cutsBy(book, event)) if (cut !== undefined) cuts.set(cut.allocation.allocationId, cut);
        if (event.name !== "Extended") continue;
        const { allocationId, nextId } = event.args;
        origins.set(nextId, origins.get(allocationId) ?? allocationIn(book, allocationId)!.allocation);
      }
      last = block;
    }
    return { ...known, nowAt: BigInt(block.timestamp) };
  };
}
