import { YEAR_SEC } from "../protocol/seconds.ts";

/** One payment and its time. Money that was paid in is negative. */
export interface Flow {
  at: number;
  assets: bigint;
}

/**
 * The lowest and highest rate that are looked for: everything lost, or a thousandfold in a year. Rates beyond them say
 * nothing.
 */
export const LOWEST = -0.999_999;
export const HIGHEST = 1_000;

/**
 * The yearly rate at which the present value of the flows is zero, actual/365 (XIRR in spreadsheets). Null if nothing
 * was paid in or nothing came back. It uses bisection because the package `xirr` (Newton, 20 steps) finds no rate of
 * 100 % and more.
 */
export function xirr(flows: readonly Flow[]): number | null {
  const [first] = flows;
  if (first === undefined) return null;
  const points = flows.map(({ at, assets }) => ({ years: (at - first.at) / YEAR_SEC, amount: Number(assets) }));
  return rateOf(points);
}

/** Like `xirr`, but null also for a rate beyond those that are looked for: a bound is not shown as a figure. */
export function yearlyRate(flows: readonly Flow[]): number | null {
  const rate = xirr(flows);
  return rate === LOWEST || rate === HIGHEST ? null : rate;
}

/** Like `xirr`, for points in years. */
export function rateOf(points: readonly { years: number; amount: number }[]): number | null {
  const isPaidIn = points.some(({ amount }) => amount < 0);
  const isPaidOut = points.some(({ amount }) => amount > 0);
  if (!isPaidIn || !isPaidOut) return null;
  // Bisects the logarithm of the growth, which is equally exact for small and huge rates.
  let [low, high] = [Math.log1p(LOWEST), Math.log1p(HIGHEST)];
  const valueAt = (growth: number) =>
    points.reduce((sum, { years, amount }) => sum + amount * Math.exp(-growth * years), 0);
  if (valueAt(low) < 0) return LOWEST;
  if (valueAt(high) > 0) return HIGHEST;
  for (let step = 0; step < 60; step++) {
    const middle = (low + high) / 2;
    if (valueAt(middle) > 0) low = middle;
    else high = middle;
  }
  return Math.expm1((low + high) / 2);
}
