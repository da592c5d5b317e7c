// Sums up a run: a rate for each folder, and the stale lines in the list of accepted survivors.
import { readFileSync } from "node:fs";
import type { Fault } from "./faults.ts";
import type { Verdict } from "./judge.ts";

/** A fault that may survive. `why` gives the reason, for example that nothing depends on the changed code. */
export interface Accepted {
  file: string;
  /** The contract and function. */
  subject: string;
  change: string;
  why: string;
}

export const ACCEPTED_FILE = "test/mutation/accepted.json";

/** The share of faults that tests must notice. Of rounding faults they must notice all. */
export const LEAST_RATE = 0.95;

export interface Tally {
  planted: number;
  killed: number;
  /** How many of the killed ones only ran out of time. */
  outOfTime: number;
  accepted: number;
  survived: number;
  /** Killed ÷ (killed + survived). Accepted faults do not count; null if there are no others. */
  rate: number | null;
}

export interface FolderReport {
  folder: string;
  rounding: Tally;
  others: Tally;
  /** How many faults do not compile. They are in no rate. */
  refused: number;
  notRun: number;
  survivors: (Fault & { reachedBy: number })[];
  stale: Accepted[];
}

export function readAccepted(root: string): Accepted[] {
  return JSON.parse(readFileSync(`${root}/${ACCEPTED_FILE}`, "utf8")) as Accepted[];
}

export const keyOf = ({ file, subject, change }: Pick<Accepted, "file" | "subject" | "change">) =>
  [file, subject, change].join("\n");

/** The report of one folder. `faults`: all that can be planted in it; `refused`: those that do not compile. */
export function reportOf(
  folder: string,
  found: { faults: Fault[]; refused: Fault[]; files: string[] },
  verdicts: Verdict[],
  accepted: Accepted[],
): FolderReport {
  const reasons = new Set(accepted.map(keyOf));
  const survivors = verdicts.filter(({ result }) => result === "survived");
  const tallyOf = (isCounted: (fault: Fault) => boolean): Tally => {
    const counted = verdicts.filter(({ fault }) => isCounted(fault));
    const killed = counted.filter(({ result }) => result !== "survived").length;
    const outOfTime = counted.filter(({ result }) => result === "out of time").length;
    const spared = counted.filter(({ result, fault }) => result === "survived" && reasons.has(keyOf(fault))).length;
    const survived = counted.length - killed - spared;
    const rate = killed + survived === 0 ? null : killed / (killed + survived);
    return { planted: found.faults.filter(isCounted).length, killed, outOfTime, accepted: spared, survived, rate };
  };
  // A line is stale if its fault no longer exists or a test notices it.
  const possible = new Set(found.faults.map(keyOf));
  const noticed = new Set(verdicts.filter(({ result }) => result !== "survived").map(({ fault }) => keyOf(fault)));
  for (const { fault } of survivors) noticed.delete(keyOf(fault));
  return {
    folder,
    rounding: tallyOf(({ kind }) => kind === "rounding"),
    others: tallyOf(({ kind }) => kind !== "rounding"),
    refused: found.refused.length,
    notRun: found.faults.length - verdicts.length,
    survivors: survivors
      .filter(({ fault }) => !reasons.has(keyOf(fault)))
      .map(({ fault, reachedBy }) => ({ ...fault, reachedBy })),
    stale: accepted.filter(
      (line) => found.files.includes(line.file) && (!possible.has(keyOf(line)) || noticed.has(keyOf(line))),
    ),
  };
}

/** Whether a folder's tests notice enough. */
export function isEnough({ rounding, others, stale }: FolderReport): boolean {
  return rounding.survived === 0 && (others.rate ?? 1) >= LEAST_RATE && stale.length === 0;
}

const percent = (rate: number | null) => (rate === null ? "–" : `${(100 * rate).toFixed(1)} %`);

/** The line about a folder in the printed result. */
export function lineOf({ folder, rounding, others, refused, notRun }: FolderReport): string {
  const part = ({ killed, outOfTime, survived, accepted, rate }: Tally) =>
    `${percent(rate)} (${killed} killed${outOfTime > 0 ? `, ${outOfTime} of them by time` : ""}, ${survived} survived` +
    `${accepted > 0 ? `, ${accepted} accepted` : ""})`;
  const left = [refused > 0 && `${refused} do not compile`, notRun > 0 && `${notRun} not run`].filter(Boolean);
  return [`${folder}: rounding ${part(rounding)}; others ${part(others)}`, ...left].join("; ");
}

export const describeFault = ({ file, line, subject, kind, change }: Fault): string =>
  `${file}:${line} ${subject} (${kind})\n    ${change}`;
