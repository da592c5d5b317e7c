import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";

// How long each test file and each check takes. The times decide only what runs first.

/** What a test file or a check took, beside the other processes of its run. */
export interface Time {
  readonly elapsedSec: number;
  /** With the programs that it started and waited for, where the system tells. The run's one database is not in it. */
  readonly processorSec: number;
  readonly testCount: number;
}

/** Times by the path of a test file, or by the name of a check. */
export type Times = Readonly<Record<string, Time>>;

type Row = [elapsedSec: number, processorSec: number, testCount: number];

/** The times in a file; none if it does not exist. */
export function readTimes(file: string): Times {
  if (!existsSync(file)) return {};
  const rows = Object.entries(JSON.parse(readFileSync(file, "utf8")) as Record<string, Row>);
  return Object.fromEntries(
    rows.map(([name, [elapsedSec, processorSec, testCount]]) => [name, { elapsedSec, processorSec, testCount }]),
  );
}

/** Writes one line for each name, in the order of the names. */
export function writeTimes(file: string, times: Times): void {
  const tenths = (sec: number) => Math.round(sec * 10) / 10;
  const lines = Object.keys(times)
    .sort()
    .map((name) => {
      const { elapsedSec, processorSec, testCount } = times[name]!;
      return `  ${JSON.stringify(name)}: [${tenths(elapsedSec)}, ${tenths(processorSec)}, ${testCount}]`;
    });
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, `{\n${lines.join(",\n")}\n}\n`);
}

/** A table of the files and checks that took longest. */
export function slowestLines(times: Times, count: number): string[] {
  const row = (elapsed: string, processor: string, name: string) =>
    `${elapsed.padStart(9)}${processor.padStart(11)}  ${name}`;
  const sec = (value: number) => `${Math.round(value)} s`;
  const slowest = Object.entries(times).sort(([, a], [, b]) => b.elapsedSec - a.elapsedSec);
  return [
    row("elapsed", "processor", `the ${Math.min(count, slowest.length)} slowest of ${slowest.length}`),
    ...slowest.slice(0, count).map(([name, time]) => row(sec(time.elapsedSec), sec(time.processorSec), name)),
  ];
}

/** A line that tells how much of a run the committed record lacks; none if it is complete. */
export function unrecordedLines(measured: Times, recorded: Times): string[] {
  const missing = Object.entries(measured).filter(([name]) => recorded[name] === undefined);
  if (missing.length === 0) return [];
  const sec = Math.round(missing.reduce((sum, [, time]) => sum + time.elapsedSec, 0));
  return [
    `test/times.json lacks ${missing.length} of these, which took ${sec} s. Renew it: cp cache/times.json test/times.json`,
  ];
}
