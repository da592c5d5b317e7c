import { AsyncLocalStorage } from "node:async_hooks";
import { LRUCache } from "lru-cache";
import type { Config } from "../base/config.ts";
import type { BlockMark } from "../readmodel/asOf.ts";

// The cache of answers. Each is made once for the same inputs, and requests that come meanwhile wait for it.
// With `staleMs`, a new block also has the popular answers made again, so that their readers need not wait at all.

/** An answer, ready to be sent. */
export interface Answer {
  readonly body: string | Buffer;
  readonly headers: Readonly<Record<string, string>>;
  /** The block that all of it was read at. An answer without one is not kept. */
  readonly block: BlockMark | undefined;
  readonly etag: string;
  packed?: Promise<Buffer>;
}

/** All that an answer depends on. */
export interface Inputs {
  /** What was asked for. */
  readonly key: string;
  readonly head: BlockMark | undefined;
  /** Undefined if the answer reads no documents. */
  readonly documentCount: bigint | undefined;
}

/** The figures of the answer cache, for the metrics. */
export interface AnswerCounts {
  readonly hits: number;
  readonly misses: number;
  readonly bytes: number;
  readonly entries: number;
}

/** Makes an answer; undefined if its request was answered in another way. */
type Make = () => Promise<Answer | undefined>;

interface Maker {
  /** Is waited for before the request makes the answer itself; undefined if it may at once. */
  readonly admit?: () => Promise<void> | undefined;
  readonly make: Make;
  /** Whether the answer before may be given while a new one is made, within `staleMs`. */
  readonly mayBeStale: boolean;
  /** An answer of an earlier block than this one is never given in its place. */
  readonly minBlock?: bigint | undefined;
  /** Makes the answer after its request has ended; undefined if only a request may cause that work. */
  readonly renew: Make | undefined;
}

interface Renewal {
  readonly renew: Make;
  readonly tookMs: number;
  /** Requests since the newest block came. */
  askedCount: number;
}

/** An answer is popular if it was asked for so often in one block. */
const POPULAR_COUNT = 10;
const MAX_RENEWAL_COUNT = 256;
/** After so many failures of others, a request stops waiting and tries itself. */
const MAX_WAIT_COUNT = 2;
const RECENT_BLOCK_COUNT = 64;

const nameAnswer = ({ documentCount, key }: Inputs) => `${documentCount ?? ""} ${key}`;

export function openKeptAnswers({ cacheBytes, staleMs }: Pick<Config, "cacheBytes" | "staleMs">) {
  const kept = new LRUCache<string, Answer>({
    maxSize: cacheBytes,
    maxEntrySize: Math.ceil(cacheBytes / 8),
    sizeCalculation: ({ body }, key) => (typeof body === "string" ? 2 : 1) * body.length + 2 * key.length + 512,
  });
  const underWay = new Map<string, Promise<Answer | undefined>>();
  /** When each block was last the newest one, by this process's clock. */
  const seenMs = new LRUCache<string, number>({ max: RECENT_BLOCK_COUNT });
  const isRecent = ({ block }: Answer) => performance.now() - (seenMs.peek(block!.hash) ?? -Infinity) < staleMs;
  let hits = 0;
  let misses = 0;

  const renewals = new LRUCache<string, Renewal>({ max: MAX_RENEWAL_COUNT });
  /** The answers that are still to be renewed for the newest block, the slowest first. */
  let due = new Map<string, Renewal>();
  let headHash = "";
  let renewing: Promise<void> | undefined;
  // Renewals must not count against the node budget of the visitor who happens to see a block first.
  const asOwnWork = AsyncLocalStorage.snapshot();

  const makeAndKeep = async (hash: string, name: string, make: Make) => {
    const [flight, own] = [`${hash} ${name}`, make()];
    misses += 1;
    underWay.set(flight, own);
    try {
      const answer = await own;
      if (answer?.block !== undefined) kept.set(name, answer);
      return answer;
    } finally {
      if (underWay.get(flight) === own) underWay.delete(flight);
    }
  };

  const renewDue = async () => {
    while (due.size > 0) {
      const [name, { renew }] = due.entries().next().value!;
      due.delete(name);
      await makeAndKeep(headHash, name, renew).catch(() => undefined); // the next request reports the error
    }
  };

  const noteHead = (hash: string) => {
    seenMs.set(hash, performance.now());
    if (hash === headHash) return;
    headHash = hash;
    const popular = [...renewals.entries()].filter(([, { askedCount }]) => askedCount >= POPULAR_COUNT);
    due = new Map(popular.sort(([, a], [, b]) => b.tookMs - a.tookMs));
    for (const renewal of renewals.values()) renewal.askedCount = 0;
    if (due.size > 0) renewing ??= asOwnWork(renewDue).finally(() => (renewing = undefined));
  };

  return {
    /** Whether a request would have to make its answer, because that is neither kept nor under way. */
    lacks(inputs: Inputs): boolean {
      const [hash, name] = [inputs.head?.hash ?? "", nameAnswer(inputs)];
      return kept.peek(name)?.block?.hash !== hash && !underWay.has(`${hash} ${name}`) && !due.has(name);
    },

    async answerFor(inputs: Inputs, maker: Maker): ReturnType<Make> {
      const { make, mayBeStale, minBlock = 0n, renew } = maker;
      const [hash, name] = [inputs.head?.hash ?? "", nameAnswer(inputs)];
      const flight = `${hash} ${name}`;
      const hit = (answer: Answer) => {
        hits += 1;
        const renewal = renewals.get(name);
        if (renewal !== undefined) renewal.askedCount += 1;
        return answer;
      };
      noteHead(hash);
      const found = kept.get(name);
      if (found?.block?.hash === hash) return hit(found);
      const isComing = underWay.has(flight) || due.has(name);
      if (found !== undefined && mayBeStale && isComing && isRecent(found) && found.block!.number >= minBlock)
        return hit(found);
      for (let waitCount = 0; waitCount < MAX_WAIT_COUNT && underWay.has(flight); waitCount++) {
        const answer = await underWay.get(flight)!.catch(() => undefined); // its own request reports the error
        if (answer !== undefined) return hit(answer);
      }
      const admitted = maker.admit?.();
      if (admitted !== undefined) await admitted;
      due.delete(name);
      return await makeAndKeep(hash, name, async () => {
        const startMs = performance.now();
        const answer = await make();
        if (staleMs > 0 && renew !== undefined && answer?.block !== undefined) {
          const askedCount = 1 + (renewals.peek(name)?.askedCount ?? 0);
          renewals.set(name, { renew, askedCount, tookMs: performance.now() - startMs });
        }
        return answer;
      });
    },

    /** Ends the renewals. */
    async stop(): Promise<void> {
      due.clear();
      await renewing;
    },

    counts: (): AnswerCounts => ({ hits, misses, bytes: kept.calculatedSize, entries: kept.size }),
  };
}
