import { AsyncLocalStorage } from "node:async_hooks";
import type { Hex } from "../protocol/bytes.ts";

// Finds out at which block an answer is true. The read model notes the head of every state that it reads. So code that
// combines several reads into one answer learns whether all of them were of the same block.

/** A block by its number and hash. */
export interface BlockMark {
  readonly number: bigint;
  readonly hash: Hex;
}

interface Note {
  block: BlockMark | undefined;
  isMixed: boolean;
  hasGap: boolean;
}

const notes = new AsyncLocalStorage<Note>();

/** Notes that the data of the answer in progress was read at this block. */
export function noteBlock({ number, hash }: BlockMark): void {
  const note = notes.getStore();
  if (note === undefined) return;
  if (note.block !== undefined && note.block.hash !== hash) note.isMixed = true;
  note.block = { number, hash };
}

/** Notes that a paper lacks something that can come without a new block: a file, or an answer of the node. */
export function noteGap(): void {
  const note = notes.getStore();
  if (note !== undefined) note.hasGap = true;
}

const ATTEMPTS = 4;

/**
 * Returns the answer of `work` and the block that all its data was read at; the block is undefined if no state was
 * read. If the data came from different blocks, `work` runs again. After `attempts` runs the answer is returned without
 * a block.
 */
export async function atOneBlock<T>(
  work: () => T | Promise<T>,
  attempts = ATTEMPTS,
): Promise<{ answer: T; block: BlockMark | undefined; hasGap: boolean }> {
  for (let attempt = 1; ; attempt++) {
    const note: Note = { block: undefined, isMixed: false, hasGap: false };
    const answer = await notes.run(note, work);
    if (!note.isMixed) return { answer, block: note.block, hasGap: note.hasGap };
    if (attempt === attempts) return { answer, block: undefined, hasGap: note.hasGap };
  }
}
