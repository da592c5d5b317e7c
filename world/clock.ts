import type { DemoTime } from "../server/schemas/demo.ts";
import { DAY_SEC, HOUR_SEC } from "../server/protocol/seconds.ts";

/**
 * The time that a world should have: the wall clock's, and what was skipped. A world that is behind passes its hours as
 * fast as it goes.
 */
export interface WorldClock {
  nowAt(): number;
  /** Whether the hour that ends at a time should be reported by now. */
  isDue(endAt: number): boolean;
  /** The end of the newest hour that is due. */
  dueUntilAt(): number;
  /** Sets the clock ahead, so that the hour that ends at a time is due. It never goes back. */
  skipTo(endAt: number): void;
  /** How time passes in a world whose newest block has this time, and whose open hour ends at `endAt`. */
  describe(headAt: number, endAt: number): DemoTime;
}

/** An agent closes an hour one minute after its end. The report waits for its reading. */
const READINGS_SEC = 180;
/** A day is closed this long after midnight, when the report of the midnight before is Final. */
export const DAY_CLOSE_SEC = HOUR_SEC / 2;

/** This machine's time. */
export function wallClockAt(): number {
  return Math.floor(Date.now() / 1000);
}

/** The clock of a world whose newest block has this time. A world that is ahead of the wall clock stays ahead. */
export function startClock(headAt: number, wallAt: () => number): WorldClock {
  let aheadSec = Math.max(0, headAt - wallAt());
  const nowAt = () => wallAt() + aheadSec;
  const dueAt = (endAt: number) => endAt + (endAt % DAY_SEC === 0 ? DAY_CLOSE_SEC : READINGS_SEC);
  const isDue = (endAt: number) => dueAt(endAt) <= nowAt();
  return {
    nowAt,
    isDue,
    dueUntilAt() {
      const endAt = Math.floor(nowAt() / HOUR_SEC) * HOUR_SEC;
      return isDue(endAt) ? endAt : endAt - HOUR_SEC;
    },
    skipTo(endAt) {
      aheadSec += Math.max(0, dueAt(endAt) - nowAt());
    },
    describe: (atHead, endAt) => ({
      pace: isDue(endAt) ? "Racing" : "Steady",
      nowAt: String(atHead),
      untilAt: String(nowAt()),
      aheadSec,
    }),
  };
}
