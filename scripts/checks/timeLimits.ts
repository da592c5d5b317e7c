import { availableParallelism, loadavg } from "node:os";
import Mocha from "mocha";

import { scaledMs, timeFactor } from "../../server/base/timeLimit.ts";

/** A container sees the load of its whole host, and a test that hangs must still end. */
const MAX_DEFAULT_FACTOR = 10;

/** The factor for time limits if none is set: the number of processes that compete for each core. */
export function factorForLoad(load: number, coreCount: number): number {
  return Math.min(Math.max(1, Math.ceil(load / coreCount)), MAX_DEFAULT_FACTOR);
}

/** Fixes the factor for this process and its children, and applies it to the limit of every test and hook. */
export function scaleTimeLimits(): void {
  process.env["SUITE_TIME_FACTOR"] ??= String(factorForLoad(loadavg()[0]!, availableParallelism()));
  timeFactor(); // This refuses a bad value before any test runs.
  // Only reading a limit scales it, so one that a test inherits through several suites is scaled once.
  const { prototype } = Mocha.Runnable;
  const timeout = Reflect.get(prototype, "timeout") as (this: Mocha.Runnable, ...given: unknown[]) => unknown;
  Reflect.set(prototype, "timeout", function (this: Mocha.Runnable, ...given: unknown[]) {
    const result = timeout.apply(this, given);
    return typeof result === "number" ? scaledMs(result) : result;
  });
}
