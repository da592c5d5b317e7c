/** Returns the time in unix seconds. */
export interface Clock {
  now(): bigint;
}

/** This machine's clock. Tests shift it to see what a wrong clock does. */
export function systemClock(offsetSec = 0): Clock {
  return { now: () => BigInt(Math.floor(Date.now() / 1000) + offsetSec) };
}

/** The time of the newest block that was seen. It is for local chains, where an hour passes in seconds. */
export function chainClock(blockTime: () => bigint, offsetSec = 0): Clock {
  return { now: () => blockTime() + BigInt(offsetSec) };
}
