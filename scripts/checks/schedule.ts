import { dirname } from "node:path/posix";

import type { Times } from "./times.ts";

// Decides by the recorded times which files `npm test` runs, which share a process, and what starts first.

/**
 * The recorded seconds of the files of `npm test`. Four run at a time, so that this leaves room for the compiler within
 * eight minutes on a machine that is half as fast.
 */
export const SHORT_SEC = 480;
/** Files share a process up to this time, because starting one takes some seconds. */
const GROUP_SEC = 60;
/** What a file without a record is assumed to take. */
const UNKNOWN_SEC = 5;

const secOf = (times: Times, name: string) => times[name]?.elapsedSec ?? UNKNOWN_SEC;

/** The recorded time of files or checks together. */
export function totalSec(names: readonly string[], times: Times): number {
  return names.reduce((sum, name) => sum + secOf(times, name), 0);
}

/** The files of `npm test`: new ones, and as many tests as fit into its time, the quickest first. */
export function shortFilesOf(files: readonly string[], times: Times): string[] {
  const secPerTest = (file: string) => times[file]!.elapsedSec / Math.max(1, times[file]!.testCount);
  const recorded = files.filter((file) => file in times).sort((a, b) => secPerTest(a) - secPerTest(b));
  let sumSec = 0;
  const fitting = new Set(recorded.filter((file) => (sumSec += secOf(times, file)) <= SHORT_SEC));
  return files.filter((file) => fitting.has(file) || !(file in times));
}

/**
 * Divides test files into groups, one for each process. A group has files of one folder only: they share their set-up,
 * and a simulated chain changes how chai compares numbers in its process.
 */
export function groupsOf(files: readonly string[], times: Times): string[][] {
  return [...Map.groupBy(files.toSorted(), dirname).values()].flatMap((inside) => {
    const groups: string[][] = [];
    for (const file of inside) {
      const group = groups.find((one) => totalSec([...one, file], times) <= GROUP_SEC);
      if (group === undefined) groups.push([file]);
      else group.push(file);
    }
    return groups;
  });
}

/** The jobs with the longest first, so that none is still running when the others have ended. */
export function longestFirst<Job extends { readonly names: readonly string[] }>(jobs: Job[], times: Times): Job[] {
  return jobs.toSorted((a, b) => totalSec(b.names, times) - totalSec(a.names, times));
}
