import { readFileSync } from "node:fs";

import type { Provider } from "ethers";
import { Type, type Static } from "typebox";
import { Compile } from "typebox/compile";

import { SwitchingProvider } from "../chain/rpc.ts";

// What a command leaves of its last settled transaction, because a late node does not show that to the next command.
// It only makes a command wait. No nonce is taken from it, since the chain may have dropped the transaction.

const LastSentSchema = Type.Object({
  nonce: Type.Integer({ minimum: 0 }),
  /** A block that includes the transaction. It is missing if the node gave no receipt. */
  blockNumber: Type.Optional(Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER })),
  /** When a node first showed that the nonce is used. */
  atMs: Type.Number(),
});
const validator = Compile(LastSentSchema);

export type LastSent = Static<typeof LastSentSchema>;

/** Keeps an account's last transaction for its next command. Neither function throws. */
export interface LastSentRecord {
  /** Undefined after `BEHIND_MS`. */
  read(): LastSent | undefined;
  keep(sent: LastSent): void;
}

/** How long a node may take to see the last transaction: several nodes can answer behind one address. */
export const BEHIND_MS = 30_000;

/** Whether a late node may still lack a transaction. One from the future does not count, because clocks are set back. */
export function isRecent({ atMs }: LastSent): boolean {
  return atMs <= Date.now() && Date.now() < atMs + BEHIND_MS;
}

/** The newest recent record in these files. A missing or damaged file has none. */
export function readLastSent(files: readonly string[]): LastSent | undefined {
  const records = files.flatMap((file) => {
    try {
      const record: unknown = JSON.parse(readFileSync(file, "utf8"));
      return validator.Check(record) && isRecent(record) ? [record] : [];
    } catch {
      return [];
    }
  });
  return records.sort((a, b) => b.atMs - a.atMs)[0];
}

/** Keeps a provider from reading the chain as it was before a transaction. */
export function readAfter(provider: Provider, { blockNumber, atMs }: LastSent, txHash?: string): void {
  if (provider instanceof SwitchingProvider && blockNumber !== undefined)
    provider.keepTo({ number: blockNumber, atMs, txHash });
}
