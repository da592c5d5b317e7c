import { toQuantity } from "ethers";

// Asks a portal in which blocks it has seen some events. Nothing in its answer is believed: searches.ts reads those blocks
// at the user's own node, and compares the result with the contracts.

/** A search for some events of one contract. */
export interface EventFilter {
  readonly address: string;
  readonly topics: readonly (string | readonly string[] | null)[];
}

/** Sends `eth_getLogs` to the portal's `POST /v1/chain/reads`. It throws the portal's refusal, with its code and facts. */
export type AskPortal = (search: EventFilter & { fromBlock: string; toBlock: string }) => Promise<readonly unknown[]>;

/** A portal answers with up to 10,000 events at a time. These limits keep a false one from making the questions endless. */
const MOST = { count: 1_000, ms: 120_000 };

/** The blocks that a portal names for a filter, ascending and each once. Throws if it gives no such list. */
export async function hintedBlocks(
  ask: AskPortal,
  { address, topics }: EventFilter,
  [fromBlock, toBlock]: readonly [number, number],
): Promise<number[]> {
  const blocks = new Set<number>();
  let [from, to] = [fromBlock, toBlock];
  const untilMs = Date.now() + MOST.ms;
  for (let count = 0; from <= toBlock; count++) {
    if (count === MOST.count || Date.now() > untilMs) throw new Error("its answer has too many parts");
    try {
      for (const log of await ask({ address, topics, fromBlock: toQuantity(from), toBlock: toQuantity(to) })) {
        const block = Number((log as { blockNumber: string }).blockNumber);
        if (!Number.isInteger(block) || block < from || block > to) throw new Error("it names other blocks");
        blocks.add(block);
      }
      [from, to] = [to + 1, toBlock];
    } catch (error) {
      const { code, facts } = error as { code?: string; facts?: { toBlock?: string } };
      const last = Number(facts?.toBlock);
      if (code !== "Chain_SearchTooLarge" || !Number.isInteger(last) || last < from || last >= to) throw error;
      to = last;
    }
  }
  return [...blocks].sort((a, b) => a - b);
}
