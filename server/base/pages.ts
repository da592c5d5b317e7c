/** The items in pieces of at most `count`. */
export function* pagesOf<T>(items: readonly T[], count: number): Generator<T[]> {
  for (let from = 0; from < items.length; from += count) yield items.slice(from, from + count);
}
