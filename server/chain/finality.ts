import type { JsonRpcProvider } from "ethers";

import type { RpcHeader } from "./logs.ts";

// When a block counts as final. Many chains name their newest block that is `safe` or `finalized`. On others, a number of
// newer blocks decides.

/** The tags by which a chain names a block that will not be replaced any more. */
export const FINAL_TAGS = ["safe", "finalized"] as const;
export type FinalTag = (typeof FINAL_TAGS)[number];

export interface Finality {
  /** How many blocks make a block final, itself included. It counts if the chain does not have the tag. */
  readonly confirmationCount: number;
  readonly finalTag?: FinalTag | undefined;
}

/** On a fast chain, the blocks of `REPLACED_MS` make a block final by default, but never fewer than `LEAST_COUNT`. */
const REPLACED_MS = 150_000;
const LEAST_COUNT = 12;
const SLOW_MS = 6_000;

/** The newest block that counts as final. */
export async function finalNumber(
  provider: Pick<JsonRpcProvider, "send">,
  headNumber: number,
  { confirmationCount, finalTag }: Finality,
): Promise<number> {
  const counted = Math.max(headNumber - confirmationCount + 1, 0);
  if (finalTag === undefined) return counted;
  let header: RpcHeader | null;
  try {
    header = (await provider.send("eth_getBlockByNumber", [finalTag, false])) as RpcHeader | null;
  } catch (error) {
    if (!isRefused(error)) throw error;
    header = null; // the chain does not have this tag
  }
  return header === null ? counted : Math.min(Number(header.number), headNumber);
}

/** Whether the node answered, but with an error. */
function isRefused(error: unknown): boolean {
  const given = error as { error?: unknown; info?: { error?: unknown } };
  return given.error !== undefined || given.info?.error !== undefined;
}

/**
 * The rule for finality, from the settings. On a chain with a block every second or two, a dozen confirmations mean
 * little. There the chain's own tag is used, or the number of blocks that come in a few minutes.
 */
export function finalityOf(
  blockMs: number,
  given: { readonly confirmationCount: number | undefined; readonly finality: string | undefined },
): Finality {
  const isFast = blockMs > 0 && blockMs < SLOW_MS;
  const byTime = isFast ? Math.ceil(REPLACED_MS / blockMs) : LEAST_COUNT;
  const confirmationCount = given.confirmationCount ?? Math.max(LEAST_COUNT, byTime);
  const byDefault = isFast && given.confirmationCount === undefined ? "safe" : undefined;
  const finalTag = given.finality === undefined ? byDefault : FINAL_TAGS.find((tag) => tag === given.finality);
  return { confirmationCount, finalTag };
}
