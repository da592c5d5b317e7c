import { Refusal } from "../../protocol/refusal.ts";

/** A search for the logs of one contract, in the blocks `from` to `to`. */
export interface Search {
  /** With its checksum. */
  readonly address: string;
  /** For each position, the topics that it may have, in lower case; null for any. */
  readonly topics: readonly (readonly string[] | null)[];
  readonly from: bigint;
  readonly to: bigint;
}

/** Refuses a search, and names a last block with which it would be answered. */
export function tooLarge(toBlock: bigint): Refusal {
  return new Refusal("Chain_SearchTooLarge", { toBlock });
}
