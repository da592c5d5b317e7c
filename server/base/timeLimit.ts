const VARIABLE = "SUITE_TIME_FACTOR";
/** Node runs a timer at once if its delay is longer than this. */
const LONGEST_TIMER_MS = 2 ** 31 - 1;

/** How many times longer local work may take on this machine. Tests set it, and their child processes inherit it. */
export function timeFactor(): number {
  const text = process.env[VARIABLE] ?? "";
  const factor = text === "" ? 1 : Number(text);
  if (Number.isFinite(factor) && factor >= 1) return factor;
  throw new Error(`${VARIABLE} is ${JSON.stringify(text)}; it must be a number of at least 1, such as 3`);
}

/** A time limit, multiplied by that factor. `until` and Mocha's limits already apply it. */
export function scaledMs(limitMs: number): number {
  return Math.max(limitMs, Math.min(Math.round(limitMs * timeFactor()), LONGEST_TIMER_MS));
}
