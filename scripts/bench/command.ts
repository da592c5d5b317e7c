import { Command, InvalidArgumentError, Option } from "commander";

import { MAX_REPORTED_LOTS } from "../../server/protocol/telemetry/lotList.ts";
import { whole as between } from "../../world/options.ts";

/** The groups of measurements; each gives a set of rows. */
export const GROUPS = [
  "gas",
  "ingest",
  "epoch",
  "api",
  "history",
  "tabs",
  "scale",
  "strangers",
  "age",
  "record",
  "month",
  "years",
  "search",
] as const;

export type Group = (typeof GROUPS)[number];

/** The groups that take long, and are measured only if they are named. */
const NAMED_ONLY: readonly Group[] = ["scale", "strangers", "age", "record", "month", "years", "search"];

export interface BenchOptions {
  only: Group[];
  /** Print one JSON document on standard output, and nothing else. */
  json: boolean;
  /** For `api`, `history` and `tabs`: the folder of a running system, used instead of a newly made one. */
  data: string | undefined;
  /** For `scale`: the sizes of the fleets, and the oracles' grace. */
  gpus?: number[];
  graceSec?: number;
  /** For `tabs`: the version or commit to compare with. */
  beside?: string;
  /** For `age`, `month` and `years`: the number of lots. */
  lots?: number;
  /** For `age`: parts of the names of the rows to measure. */
  rows?: string[];
}

function whole(text: string, step: number): number {
  if (/^[1-9]\d*$/.test(text) && Number(text) % step === 0) return Number(text);
  throw new InvalidArgumentError(`Give a positive multiple of ${step}, in digits.`);
}

/** Reads the command line; a wrong one ends the program with an error message. */
export function readBenchOptions(args: string[]): BenchOptions {
  return new Command("npm run bench --")
    .description(
      "Measures the speed and cost that the design promises, and compares them with other projects. Exits with 1 if a target is missed.",
    )
    .addOption(
      new Option("--only <groups...>", "measure only these groups")
        .choices(GROUPS)
        .default(GROUPS.filter((group) => !NAMED_ONLY.includes(group))),
    )
    .option("--json", "print only the results on standard output, as JSON", false)
    .option(
      "--data <folder>",
      "for api, history and tabs: the data folder of npm start -- --once --months 1 --data FOLDER; it is copied, not changed",
    )
    .option(
      "--gpus <counts...>",
      "for scale: the sizes of the fleets (default: 250000)",
      (text, before: number[] | undefined) => [...(before ?? []), whole(text, 10_000)],
    )
    .option(
      "--grace-sec <n>",
      "for scale: the oracles' grace (default: 120 for each 100000 GPUs, at least 120)",
      (text) => whole(text, 1),
    )
    .option("--beside <version>", "for tabs: compare with this version, commit or built folder")
    .option("--lots <n>", "for age, month and years: the number of lots (default: 350)", between(2, MAX_REPORTED_LOTS))
    .option("--rows <texts...>", "for age: only the rows whose names contain one of these texts")
    .showHelpAfterError()
    .parse(args, { from: "user" })
    .opts<BenchOptions>();
}
