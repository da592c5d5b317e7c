import type { Provider } from "ethers";

import { readBlock } from "../protocol/blocks.ts";
import type { Placed } from "../protocol/compute/allocations.ts";
import {
  hoursOf,
  openBook,
  type Allocation,
  type Book,
  type Series,
  type Shortfall,
} from "../protocol/compute/book.ts";
import { cutsOf, type Cut } from "../protocol/compute/cuts.ts";
import { rightOf } from "../protocol/compute/rights.ts";
import type { PublicDeployment } from "../protocol/deployment.ts";
import type { PlainEvent } from "../protocol/plainEvent.ts";
import { BOOK_EVENTS, eventsBetween, forEachYielding } from "../protocol/systemEvents.ts";
import { eventsUpTo } from "./wholeHistory.ts";

// Keeps the book of the compute market up to date, for a program that runs for days and has no store.

const LONG_MS = 30_000;

/** The market after a block. */
export interface BookAt {
  readonly book: Book;
  /** The time of that block. */
  readonly nowAt: bigint;
  /** For each extension, the allocation with which its chain began. The book forgets that one when it is refunded. */
  readonly origins: ReadonlyMap<bigint, Allocation>;
  /** What the extensions of each rental have cost, by its first allocation. */
  readonly extendedAssets: ReadonlyMap<bigint, bigint>;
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

/** The last early end of a series. */
interface Ending {
  readonly taken: Shortfall;
  /** The allocations that have left the book and still count: those refunded for lost hours, and others since this end. */
  readonly lost: Allocation[];
  readonly closed: Allocation[];
}

/**
 * Returns a function that adds the next events. Anyone can make events, so none may cost a pass over the book: the cuts
 * of a series are found once, after the last event. With `lots`, only these have cuts.
 */
export function openReplay(lots?: ReadonlySet<number>) {
  const book = openBook();
  const origins = new Map<bigint, Allocation>();
  const extendedAssets = new Map<bigint, bigint>();
  const open = new Map<bigint, Placed>();
  const endings = new Map<Series, Ending>();
  const cuts = new Map<Series, Cut[]>();
  const seriesOf = (id: bigint) => book.series.get(rightOf(id).seriesKey)!;

  /** Returns the series whose cuts an event may change. A right can be allocated after its later hours were taken. */
  const note = ({ name, args }: PlainEvent<"compute">): Series | undefined => {
    if (name === "DevicesAssigned") return open.get(args.allocationId)!.series;
    if (name === "Allocated") {
      const series = seriesOf(args.seriesId);
      open.set(args.allocationId, { series, allocation: series.allocations.get(args.allocationId)! });
      return series;
    }
    if (name === "SeriesEnded") {
      const series = seriesOf(args.seriesId);
      if (lots?.has(Number(series.terms.lotId)) ?? true)
        endings.set(series, { taken: args.shortfall, lost: endings.get(series)?.lost ?? [], closed: [] });
      return series;
    }
    if (name === "Extended") {
      const origin = origins.get(args.allocationId) ?? open.get(args.allocationId)!.allocation;
      origins.set(args.nextId, origin);
      const { series, allocation } = open.get(args.nextId)!;
      const { hourCount, priceAssets } = hoursOf(series, allocation.rightId);
      const earlierAssets = extendedAssets.get(origin.allocationId) ?? 0n;
      extendedAssets.set(origin.allocationId, earlierAssets + hourCount * allocation.gpuCount * priceAssets);
    }
    if (name === "RightRefunded" && open.has(args.allocationId)) {
      const { series, allocation } = open.get(args.allocationId)!;
      const isLost = allocation.stop === undefined && hoursOf(series, allocation.rightId).untilAt > series.endAt;
      endings.get(series)?.[isLost ? "lost" : "closed"].push(allocation);
      open.delete(args.allocationId);
    }
    return undefined;
  };

  return async (events: Iterable<PlainEvent<"compute">>): Promise<Omit<BookAt, "nowAt">> => {
    const changed = new Set<Series | undefined>();
    await forEachYielding(events, (event) => {
      book.add(event);
      changed.add(note(event));
    });
    await forEachYielding(endings, ([series, { taken, lost, closed }]) => {
      if (!changed.has(series)) return;
      const all = [...series.allocations.values(), ...lost, ...closed];
      all.sort((a, b) => Number(a.allocationId - b.allocationId));
      cuts.set(series, cutsOf(series, all, taken));
    });
    return {
      book,
      origins,
      extendedAssets,
      cuts: new Map([...cuts.values()].flat().map((cut) => [cut.allocation.allocationId, cut])),
    };
  };
}

/**
 * Returns a function that reads on to the newest block with so many confirmations, itself included. It returns
 * undefined while the node is behind what was read before. After a re-org it reads all events again.
 */
export function followBook(
  provider: Provider,
  deployment: PublicDeployment,
  confirmationCount: number,
  lots?: ReadonlySet<number>,
) {
  let replay = openReplay(lots);
  let known: Omit<BookAt, "nowAt">;
  let last: { readonly number: number; readonly hash: string | null } | undefined;
  const isThere = async ({ number, hash }: NonNullable<typeof last>) =>
    (await provider.getBlock(number))?.hash === hash;

  const readOn = async (): Promise<BookAt | undefined> => {
    // The reader of events needs the newest header too, and takes this one.
    const number = (await readBlock(provider)).number - confirmationCount + 1;
    if (number < (last?.number ?? deployment.startBlock)) return undefined;
    const block = await provider.getBlock(number);
    if (block === null) return undefined;
    if (block.hash !== last?.hash) {
      const from =
        last !== undefined && (block.parentHash === last.hash || (await isThere(last))) ? last.number + 1 : undefined;
      const events = await (from === undefined
        ? eventsUpTo(provider, deployment, ["compute"], number, BOOK_EVENTS)
        : eventsBetween(provider, deployment, ["compute"], [from, number], BOOK_EVENTS));
      if (!(await isThere(block))) return undefined;
      if (from === undefined) replay = openReplay(lots);
      last = undefined; // if an event throws, the book is built again
      known = await replay(events);
      last = block;
    }
    return { ...known, nowAt: BigInt(block.timestamp) };
  };

  return async (): Promise<BookAt | undefined> => {
    const startedMs = performance.now();
    const market = await readOn();
    // After a long search, the block at which it began is no longer the present.
    return market !== undefined && performance.now() - startedMs > LONG_MS ? await readOn() : market;
  };
}
