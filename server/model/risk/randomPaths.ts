import { calmCourse, isForeign, randomCourse } from "./course.ts";
import { advance } from "./path.ts";
import { randomOf, seedOf } from "./random.ts";
import { openRun, type Run } from "./run.ts";
import type { Start } from "./start.ts";

/** Runs the random path of a number. It depends on nothing but the deal, the seed and that number. */
export function randomPaths(start: Start, seed: string, correlationBps?: number): (number: number) => Run {
  const shared = sharedMonths(start);
  return (number) => {
    const course = randomCourse(start, randomOf(seedOf(seed, number)), correlationBps);
    return advance(openRun(start, course, shared[Math.min(shared.length - 1, ...course.stopMonths)]), Infinity);
  };
}

/**
 * The base case before each month, for as long as it has asked for nothing that is random. A path is the same until
 * its first default, so it begins there.
 */
function sharedMonths(start: Start): Run[] {
  let isRandom = isForeign(start.deal) || start.indexBps.size > 0;
  const asked = () => {
    isRandom = true;
    return 1;
  };
  const course = { ...calmCourse(start), rent: asked, resale: asked, use: asked };
  const run = openRun(start, course);
  const runs: Run[] = [];
  do {
    runs.push(openRun(start, course, run));
    advance(run, runs.length);
  } while (!isRandom && runs.length < start.endsAt.length);
  return runs;
}
