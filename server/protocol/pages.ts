// Reads lists that strangers can lengthen. A provider sends views that are called together as a few requests.

/** So many items are read together. */
export const PAGE_COUNT = 200;

/** The ids from 1 to a counter's value. */
export function idsUpTo(count: bigint | number): bigint[] {
  return Array.from({ length: Number(count) }, (_, index) => BigInt(index + 1));
}

/** The result for each item, in the items' order. */
export async function readInPages<Item, Result>(
  items: readonly Item[],
  read: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  for (let from = 0; from < items.length; from += PAGE_COUNT)
    results.push(...(await Promise.all(items.slice(from, from + PAGE_COUNT).map((item) => read(item)))));
  return results;
}
