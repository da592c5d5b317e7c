import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";

import { Command, InvalidArgumentError } from "commander";

import { judge, type Judgement } from "./chaos/judge.ts";
import { FAULT_KINDS, FAULTS, type FaultKind } from "./chaos/plan.ts";
import { runChaos, type FaultPeriod } from "./chaos/run.ts";
import { whole } from "../world/options.ts";

// Runs four oracle processes, a chain and thousands of readings while everything that can fail does. Afterwards every
// epoch must be on-chain exactly once, with the meters that follow from the readings. Progress goes to standard error,
// the result to standard output.

interface Given {
  seed: string;
  epochs: number;
  nodes: number;
  faults: FaultKind[];
  json: boolean;
  keep: boolean;
  data?: string;
  slow: number;
}

interface Result extends Judgement {
  readonly seed: string;
  readonly faults: Readonly<Record<string, number>>;
  readonly answers: Readonly<Record<string, number>>;
  readonly madeCount: number;
  readonly durationSec: number;
}

const LOTS = 3;

function readCommand(args: string[]): Given {
  return new Command("npm run chaos --")
    .description(
      "Runs four oracle processes, makes them, their network, databases, clocks and chain fail in many ways, and checks that every rule still holds.",
    )
    .option(
      "--seed <text>",
      "text from which the schedule, the keys and the readings are derived; the same seed gives the same run",
      "1",
    )
    .option("--epochs <n>", "hours for which readings are sent", whole(2, 1_000), 24)
    .option("--nodes <n>", `nodes in each of the ${LOTS} lots`, whole(1, 500), 40)
    .option(
      "--faults <list>",
      `kinds of faults to cause, comma-separated: ${FAULT_KINDS.join(", ")}; or none`,
      faultKinds,
      FAULT_KINDS,
    )
    .option("--slow <n>", "make blocks, rounds and time limits n times as long, for a busy machine", whole(1, 50), 1)
    .option("--json", "print only the result on standard output, as JSON", false)
    .option("--keep", "keep the folder even if nothing was found", false)
    .option("--data <dir>", "folder for the run's files; default: a new temporary one")
    .showHelpAfterError()
    .parse(args, { from: "user" })
    .opts<Record<string, never> & Given>();
}

function faultKinds(text: string): FaultKind[] {
  if (text === "none") return [];
  return text.split(",").map((name) => {
    const kind = FAULT_KINDS.find((one) => one === name);
    if (kind === undefined)
      throw new InvalidArgumentError(`${name} is not a kind of fault; use ${FAULT_KINDS.join(", ")}.`);
    return kind;
  });
}

async function main(): Promise<void> {
  const given = readCommand(process.argv.slice(2));
  const folder = given.data === undefined ? mkdtempSync(join(tmpdir(), "rackbond-chaos-")) : resolve(given.data);
  const startedMs = Date.now();
  const log = (text: string) =>
    process.stderr.write(`${((Date.now() - startedMs) / 1000).toFixed(1).padStart(6)} s  ${text}\n`);
  let isClean = false;
  // A signal that ends the run also ends the processes that the run started.
  const abort = new AbortController();
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const)
    process.once(signal, () => abort.abort(new Error(signal)));
  try {
    const result = await runChaos<Result>(
      {
        seed: given.seed,
        epochCount: given.epochs,
        kinds: given.faults,
        folder,
        log,
        signal: abort.signal,
        slowFactor: given.slow,
        lotCount: LOTS,
        nodesPerLot: given.nodes,
      },
      async (aftermath) => ({
        ...(await judge(aftermath)),
        seed: given.seed,
        faults: countsOf(aftermath.faultPeriods),
        answers: Object.fromEntries([...aftermath.feeder.answers()].sort()),
        madeCount: aftermath.made.size,
        durationSec: Math.round((Date.now() - startedMs) / 1000),
      }),
    );
    isClean = result.checks.every(({ violations }) => violations.length === 0);
    writeFileSync(join(folder, "result.json"), `${JSON.stringify(result, null, 2)}\n`);
    console.log(given.json ? JSON.stringify(result) : tableOf(result));
  } finally {
    if (isClean && !given.keep && given.data === undefined) rmSync(folder, { recursive: true, force: true });
    else log(`the files of this run are kept in ${folder}`);
    process.exitCode = isClean ? 0 : 1;
  }
}

function countsOf(faultPeriods: readonly FaultPeriod[]): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const { fault } of faultPeriods) counts[fault.kind] = (counts[fault.kind] ?? 0) + 1;
  return counts;
}

const MAX_SHOWN = 5;

function tableOf({
  seed,
  faults,
  answers,
  madeCount,
  epochCount,
  readingCount,
  durationSec,
  checks,
  notes,
}: Result): string {
  const lines = [
    `seed ${seed}: ${epochCount} epochs, ${madeCount} readings made, ${readingCount} counted, ${durationSec} s`,
    "",
    "done",
  ];
  for (const [kind, count] of Object.entries(faults)) {
    lines.push(`  ${String(count).padStart(4)} × ${kind.padEnd(12)} ${FAULTS[kind as FaultKind].does}`);
  }
  lines.push("", "oracles' answers to readings");
  for (const [answer, count] of Object.entries(answers)) lines.push(`  ${String(count).padStart(6)} ${answer}`);
  lines.push("", "found");
  for (const { rule, seen, violations } of checks) {
    lines.push(`  ${violations.length === 0 ? "held  " : "BROKEN"} ${rule} (${seen})`);
    for (const violation of violations.slice(0, MAX_SHOWN)) lines.push(`         ${violation}`);
    if (violations.length > MAX_SHOWN) lines.push(`         and ${violations.length - MAX_SHOWN} more`);
  }
  return [...lines, ...notes.map((note) => `  note   ${note}`)].join("\n");
}

await main();
