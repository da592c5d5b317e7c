import { toQuantity } from "ethers";

import { portalParts } from "./portalParts.ts";

// Asks a portal in which blocks it has seen some events. Nothing in its answer is believed: searches.ts reads those blocks
// at the user's own node, and compares the result with the contracts.

/** A search for some events of one contract. */
export interface EventFilter {
  readonly address: string;
  readonly topics: readonly (string | readonly string[] | null)[];
}

/** Sends `eth_getLogs` to the portal's `POST /v1/chain/reads`. It throws the portal's refusal, with its code and facts. */
export type AskPortal = (search: EventFilter & { fromBlock: string; toBlock: string }) => Promise<readonly unknown[]>;

/** A false portal could give its answer in many slow parts. */
const MOST_MS = 120_000;
/** More blocks would cost as much as a search of all. */
const MOST_BLOCK_COUNT = 200_000;

/** The blocks that a portal names for a filter, ascending and each once. Throws if it gives no such list. */
export async function hintedBlocks(
  ask: AskPortal,
  { address, topics }: EventFilter,
  [fromBlock, toBlock]: readonly [number, number],
): Promise<number[]> {
  const blocks = new Set<number>();
  const untilMs = Date.now() + MOST_MS;
  const inTime: AskPortal = (search) =>
    Date.now() > untilMs ? Promise.reject(new Error("its answer has too many parts")) : ask(search);
  const whole = { address, topics, fromBlock: toQuantity(fromBlock), toBlock: toQuantity(toBlock) };
  for await (const part of portalParts(inTime, whole))
    for (const log of part.logs) {
      const block = Number((log as { blockNumber: string }).blockNumber);
      const isInPart = block >= Number(part.fromBlock) && block <= Number(part.toBlock);
      if (!Number.isInteger(block) || !isInPart) throw new Error("it names other blocks");
      if (blocks.add(block).size > MOST_BLOCK_COUNT) throw new Error("it names too many blocks");
    }
  return [...blocks].sort((a, b) => a - b);
}
