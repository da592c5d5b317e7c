import { setImmediate } from "node:timers/promises";

const SLICE_BYTES = 8_192;
const TURN_MS = 2;

/**
 * The same bytes in small slices, with a pass of the event loop whenever their reader has had its turn. Node accepts one
 * connection in each pass, so a thread that parses a large file in large pieces would take hardly any.
 */
export async function* inSlices(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void, undefined> {
  let usedMs = 0;
  for await (const piece of pieces)
    for (let from = 0; from < piece.length; from += SLICE_BYTES) {
      if (usedMs > TURN_MS) usedMs = await setImmediate(0);
      const startMs = performance.now();
      yield piece.subarray(from, from + SLICE_BYTES);
      usedMs += performance.now() - startMs;
    }
}
