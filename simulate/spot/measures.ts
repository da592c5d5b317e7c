import type { HourResult, PathMeasures } from "./result.ts";
import { DAY_HOUR_COUNT } from "./scenario.ts";

/** The price gets this many hours to move from its start. The hours after that count as settled. */
export const SETTLING_HOUR_COUNT = 3 * DAY_HOUR_COUNT;
/** A utilization is near the target if it differs by no more than this. */
export const NEAR = 0.05;
/** A settled price swings if it ranges over more than this part of its mean in any 24 hours. */
export const MAX_SWING = 0.15;

const meanOf = (values: readonly number[]) => values.reduce((sum, value) => sum + value, 0) / values.length;
const rounded = (ratio: number) => Number(ratio.toFixed(4));

/** Every run of 24 values. */
export function daysOf(values: readonly number[]): number[][] {
  return values.slice(DAY_HOUR_COUNT - 1).map((_, from) => values.slice(from, from + DAY_HOUR_COUNT));
}

/** Measures the path of a series' price. */
export function measurePath(
  hours: readonly HourResult[],
  series: { gpuCount: number; targetBps: number; capAssets: bigint },
): PathMeasures {
  const target = series.targetBps / 10_000;
  const isNear = (values: readonly number[]) => rounded(Math.abs(meanOf(values) - target)) <= NEAR;
  const parts = hours.map(({ soldGpuCount }) => soldGpuCount / series.gpuCount);
  const prices = hours.map(({ price }) => Number(price));
  const posted = hours.map((hour) => Number(hour.posted));
  const ranges = daysOf(prices.slice(SETTLING_HOUR_COUNT)).map(
    (day) => (Math.max(...day) - Math.min(...day)) / meanOf(day),
  );
  const swing = rounded(Math.max(...ranges));
  const reachedIndex = daysOf(parts).findIndex(isNear);
  return {
    withinBounds: hours.every(
      ({ price, floor }) => BigInt(floor) <= BigInt(price) && BigInt(price) <= series.capAssets,
    ),
    targetUtilization: target,
    utilization: rounded(meanOf(parts)),
    settledUtilization: rounded(meanOf(parts.slice(SETTLING_HOUR_COUNT))),
    reachedAfterHours: reachedIndex === -1 ? null : reachedIndex + DAY_HOUR_COUNT,
    swing,
    largestStep: rounded(Math.max(...posted.slice(1).map((price, before) => Math.abs(price / posted[before]! - 1)))),
    settles: isNear(parts.slice(SETTLING_HOUR_COUNT)) && swing <= MAX_SWING,
  };
}
