import { setTimeout as sleep } from "node:timers/promises";

import { scaledMs } from "./timeLimit.ts";

interface Polling {
  readonly limitMs?: number;
  readonly everyMs?: number;
  readonly signal?: AbortSignal;
}

/**
 * Calls `probe` until it gives something other than false or undefined, and returns that. An error of the probe ends the
 * wait. `what` names the awaited event in the time-out's message; as a function, it can add the state at that moment.
 */
export async function until<T>(
  probe: () => T | false | undefined | Promise<T | false | undefined>,
  what: string | (() => string),
  { limitMs = 60_000, everyMs = 50, signal }: Polling = {},
): Promise<T> {
  const allowedMs = scaledMs(limitMs);
  const endMs = performance.now() + allowedMs;
  for (;;) {
    // A probe that began in time may have missed the event while this process stood still, so another one follows.
    const isLast = performance.now() > endMs;
    const found = await probe();
    if (found !== false && found !== undefined) return found;
    if (isLast)
      throw new Error(`timed out after ${allowedMs / 1000} s waiting for: ${typeof what === "string" ? what : what()}`);
    await sleep(everyMs, undefined, { signal });
  }
}
