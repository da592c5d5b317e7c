import type { Allocation, Book, Series } from "./book.ts";

// Finds allocations in the book, and says when they give access.

export interface Placed {
  readonly series: Series;
  readonly allocation: Allocation;
}

/** An allocation that was neither stopped nor refunded. */
export function allocationIn(book: Book, allocationId: bigint): Placed | undefined {
  for (const series of book.series.values()) {
    const allocation = series.allocations.get(allocationId);
    if (allocation !== undefined) return { series, allocation };
  }
  return undefined;
}

/** The hours in which an allocation has its devices, without those that were taken back. */
export function accessOf({ series, allocation }: Placed): { readonly fromAt: bigint; readonly untilAt: bigint } {
  const { fromAt, devicesFromAt = fromAt, untilAt } = allocation;
  return { fromAt: devicesFromAt, untilAt: untilAt < series.endAt ? untilAt : series.endAt };
}

/** The allocations of these series that have hours left. */
export function unfinishedIn(all: Iterable<Series>, nowAt: bigint): Placed[] {
  return [...all]
    .flatMap((series) => [...series.allocations.values()].map((allocation) => ({ series, allocation })))
    .filter((placed) => {
      const { fromAt, untilAt } = accessOf(placed);
      return untilAt > nowAt && untilAt > fromAt;
    });
}

/** An allocation and its extensions, in order. */
export function chainOf({ series, allocation }: Placed): Placed[] {
  const chain: Placed[] = [];
  for (let one: Allocation | undefined = allocation; one !== undefined; one = series.allocations.get(one.nextId ?? 0n))
    chain.push({ series, allocation: one });
  return chain;
}

/** An allocation if it has hours left, or else the first of its extensions that has. */
export function unfinishedFrom(book: Book, allocationId: bigint, nowAt: bigint): Placed | undefined {
  const ids = new Set<bigint>();
  for (let id: bigint | undefined = allocationId; id !== undefined; id = book.nextIds.get(id)) ids.add(id);
  return unfinishedIn(book.series.values(), nowAt).find(({ allocation }) => ids.has(allocation.allocationId));
}

/** The first device of each of an allocation's hosts. There is none before its devices are named. */
export function firstDevicesOf({ series, allocation }: Placed): number[] {
  const gpuCount = Number(series.hosting?.hostGpuCount ?? 1n);
  return (allocation.deviceIndexes ?? []).filter((_, at) => at % gpuCount === 0).map(Number);
}
