import { LRUCache } from "lru-cache";

// Caches what answers are made of, before they are adapted to the caller. Each part is computed once per block, however
// often it is asked for. It is kept for a second at most, as submitted orders change answers within a block.

export interface Recent {
  /** The cached result of `work` for this key at the newest block, or a new result. */
  of<T>(key: string, work: () => Promise<T>): Promise<T>;
  /** Clears the cache, because something was submitted. */
  forget(): void;
}

const KEPT_COUNT = 500;
const KEPT_MS = 1_000;

export function openRecent(head: () => Promise<{ readonly hash: string }>): Recent {
  const kept = new LRUCache<string, Promise<unknown>>({ max: KEPT_COUNT, ttl: KEPT_MS });
  const headHash = async () => (await head()).hash;
  return {
    async of<T>(key: string, work: () => Promise<T>): Promise<T> {
      const hash = await headHash();
      const name = `${hash} ${key}`;
      const found = kept.get(name) as Promise<T> | undefined;
      if (found !== undefined) return await found;
      const made = work();
      kept.set(name, made);
      try {
        const answer = await made;
        if ((await headHash()) !== hash) kept.delete(name); // it may be of the next block
        return answer;
      } catch (error) {
        kept.delete(name);
        throw error;
      }
    },
    forget: () => kept.clear(),
  };
}

/** A cache key, made of the name of a query and its arguments. */
export function keyOf(name: string, ...asked: unknown[]): string {
  return `${name} ${JSON.stringify(asked, (_, value: unknown) => (typeof value === "bigint" ? String(value) : value))}`;
}
