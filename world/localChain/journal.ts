import { appendFileSync, closeSync, constants, existsSync, fdatasyncSync, openSync, readFileSync } from "node:fs";

import { replaceFileSync } from "../../server/base/disk.ts";
import { blockAt, resultOf, type Block, type Call } from "./rpc.ts";

// What a chain did after its state file was written: the digest of that file, then a line of JSON for each entry.

export const JOURNAL_FILE = "chain.journal";

/** A block with its signed transactions, or a call that set part of an account. */
export type Entry = Block | Call;

/** Replaces the journal with one that continues the state file with this digest. */
export function writeJournal(file: string, digest: string, entries: readonly Entry[]): void {
  replaceFileSync(file, `${digest}\n${linesOf(entries)}`);
}

/** Returns when the disk has the entries. A journal that has vanished is an error. */
export function appendToJournal(file: string, entries: readonly Entry[]): void {
  const handle = openSync(file, constants.O_WRONLY | constants.O_APPEND);
  try {
    appendFileSync(handle, linesOf(entries));
    fdatasyncSync(handle);
  } finally {
    closeSync(handle);
  }
}

/** The entries after the state file with this digest. If the journal names another, a later save has included them. */
export function readJournal(file: string, digest: string): Entry[] {
  if (!existsSync(file)) return [];
  // A crash can cut the last line short. Nobody has been told of that entry.
  const [first, ...lines] = readFileSync(file, "utf8").split("\n").slice(0, -1);
  return first === digest ? lines.map((line) => JSON.parse(line) as Entry) : [];
}

/** Repeats an entry on an anvil that mines on demand, and checks that a block gets the same hash. */
export async function replay(url: string, entry: Entry): Promise<void> {
  if ("method" in entry) {
    await resultOf(url, entry.method, ...(entry.params ?? []));
    return;
  }
  await resultOf(url, "anvil_setNextBlockBaseFeePerGas", entry.baseFeePerGas);
  for (const signed of entry.transactions) await resultOf(url, "eth_sendRawTransaction", signed);
  await resultOf(url, "evm_setTime", Number(entry.timestamp));
  await resultOf(url, "evm_mine", Number(entry.timestamp));
  const { hash } = await blockAt(url, "latest");
  if (hash !== entry.hash) throw new Error(`block ${Number(entry.number)} has the hash ${hash}, not ${entry.hash}`);
}

function linesOf(entries: readonly Entry[]): string {
  return entries.map((entry) => `${JSON.stringify(entry)}\n`).join("");
}
