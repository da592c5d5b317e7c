import { randomInt } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join, posix } from "node:path";

import { startDatabaseServer } from "../../test/worlds/database.ts";
import { listFrozenPart, openFrozenRecord } from "./frozenPart.ts";
import { endedChildrenSec } from "./processorTime.ts";
import { runScript, runTests, sumLine, type Outcome, type RunOptions } from "./runner.ts";
import { ALONE_PATHS, groupsOf, isWithin, longestFirst, runAtOnce } from "./schedule.ts";
import { PROOFS, SOLIDITY_TESTS, setOf, testFiles } from "./sets.ts";
import { readTimes, slowestLines, unrecordedLines, writeTimes, type Time } from "./times.ts";

// A run of tests and checks. The tests wait in one queue, the longest first. Each group gets one line, and its whole
// output if it fails. The last line is the sum.

const ROOT = join(import.meta.dirname, "../..");
/** The times that order the queue. A run writes its own to `NEW_TIMES`, which later runs prefer. */
const RECORDED_TIMES = join(ROOT, "test/times.json");
const NEW_TIMES = join(ROOT, "cache/times.json");
/** Many tests wait for a timer, a socket or another process, so a core can serve two processes. */
const PROCESS_COUNT = 2 * availableParallelism();
const LIMIT_MS = 60 * 60_000;
const SLOWEST_COUNT = 20;
export const DEEP_PROOF_SCRIPTS = ["prove", "prove:faults"];

/** The work of one process. */
interface Job {
  /** Test files, or the name of a check. */
  readonly names: readonly string[];
  run(options: RunOptions): Promise<Outcome>;
}

export interface Run {
  /** Runs scripts of package.json side by side, and tells whether the run is still without a failure. */
  scripts(names: readonly string[]): Promise<boolean>;
  /** Runs test files. The folders of the Solidity tests and of the proofs each stand for one. */
  tests(files: readonly string[]): Promise<void>;
  /** Prints the failures and the sum, and sets the exit code. */
  end(options: { hasSlowest: boolean }): void;
}

const scriptJob = (name: string): Job => ({ names: [name], run: (options) => runScript(name, options) });

/** The contracts' quick tests can share a process across their folders, as they do in `npx hardhat test`. */
const folderOf = (file: string) =>
  isWithin(["test/contracts"], file) && setOf(file) === "short" ? "test/contracts" : posix.dirname(file);

function jobsOf(files: readonly string[], isDeep: boolean): Job[] {
  const mochaFiles = files.filter((file) => file.endsWith(".ts"));
  const groups = groupsOf(mochaFiles, folderOf);
  const jobs = groups.map((names): Job => ({ names, run: (options) => runTests("mocha", names, options) }));
  if (files.includes(SOLIDITY_TESTS))
    jobs.push({ names: [SOLIDITY_TESTS], run: (options) => runTests("solidity", [], options) });
  if (files.includes(PROOFS)) jobs.push(...(isDeep ? DEEP_PROOF_SCRIPTS : ["prove"]).map(scriptJob));
  return jobs;
}

/** Builds the contracts and begins a run. A deep one has the long repetitions, and a new seed for property tests. */
export async function openRun(
  isDeep: boolean,
  onEnded?: (names: readonly string[], outcome: Outcome) => void,
): Promise<Run> {
  if (process.env["SUITE_BUILT"] !== "true") {
    const { default: hre } = await import("hardhat");
    await hre.tasks.getTask("build").run({ noTests: true, quiet: true });
  }
  const folder = mkdtempSync(join(tmpdir(), "rackbond-tests-"));
  process.once("exit", () => rmSync(folder, { recursive: true, force: true }));
  if (isDeep) console.log(`SUITE_SEED=${(process.env["SUITE_SEED"] ??= String(randomInt(2 ** 31)))}`);

  const recorded = readTimes(RECORDED_TIMES);
  const known = { ...recorded, ...readTimes(NEW_TIMES) };
  const sum: Outcome = { passed: 0, failed: 0, skipped: 0 };
  const measured: Record<string, Time> = {};
  const failures: string[] = [];
  const passedNames = new Set<string>();
  let frozenRecord: ReturnType<typeof openFrozenRecord> | undefined;
  let countedSec = endedChildrenSec();

  async function runJob(job: Job, env: NodeJS.ProcessEnv): Promise<void> {
    const [first = "", ...others] = job.names;
    const timesFile = join(folder, `${encodeURIComponent(first)}.json`);
    const startedMs = performance.now();
    const outcome = await job.run({ env: { ...env, SUITE_TIMES: timesFile }, isQuiet: true, limitMs: LIMIT_MS });
    const elapsedSec = (performance.now() - startedMs) / 1000;
    // The system adds a child's time to ours when the child ends.
    const processorSec = endedChildrenSec() - countedSec;
    countedSec += processorSec;
    if (others.length === 0) measured[first] = { elapsedSec, processorSec, testCount: outcome.passed + outcome.failed };
    if (first.endsWith(".ts")) Object.assign(measured, readTimes(timesFile));
    const line = `${first}${others.length === 0 ? "" : ` and ${others.length} more`}: ${sumLine(outcome)}`;
    console.log(`${line} in ${Math.round(elapsedSec)} s`);
    if (outcome.failed > 0) failures.push(`FAILED ${line}\n  ${outcome.firstFailure ?? "see its output above"}`);
    else for (const name of job.names) passedNames.add(name);
    sum.passed += outcome.passed;
    sum.failed += outcome.failed;
    sum.skipped += outcome.skipped;
    onEnded?.(job.names, outcome);
  }

  const runQueue = (jobs: Job[], processCount: number, env: NodeJS.ProcessEnv) =>
    runAtOnce(processCount, longestFirst(jobs, known), (job) => runJob(job, env));

  return {
    async scripts(names) {
      await runQueue(names.map(scriptJob), PROCESS_COUNT, {});
      return sum.failed === 0;
    },
    async tests(files) {
      if (files.includes(SOLIDITY_TESTS)) frozenRecord = openFrozenRecord();
      const { alone = [], together = [] } = Object.groupBy(jobsOf(files, isDeep), ({ names }) =>
        isWithin(ALONE_PATHS, names[0]!) ? "alone" : "together",
      );
      const databases = await startDatabaseServer();
      // The processes share one PostgreSQL, the worlds that tests have built, and the modules that Node has compiled.
      const env = {
        ...databases.env,
        SUITE_BUILT: "true",
        SUITE_WORLDS: folder,
        SUITE_DEEP: String(isDeep),
        NODE_COMPILE_CACHE: join(ROOT, "cache/node"),
      };
      await runQueue(together, PROCESS_COUNT, env);
      await runQueue(alone, 1, env);
      await databases.stop();
      countedSec = endedChildrenSec();
    },
    end({ hasSlowest }) {
      if (frozenRecord?.isDue === true && listFrozenPart().every((name) => passedNames.has(name)))
        frozenRecord.notePassed();
      const files = new Set(testFiles());
      const newest = Object.entries({ ...recorded, ...readTimes(NEW_TIMES), ...measured });
      writeTimes(NEW_TIMES, Object.fromEntries(newest.filter(([name]) => !name.endsWith(".ts") || files.has(name))));
      if (hasSlowest)
        console.log(["", ...slowestLines(measured, SLOWEST_COUNT), ...unrecordedLines(measured, recorded)].join("\n"));
      const took = `${Math.round(process.uptime())} s, and ${Math.round(endedChildrenSec())} s of processor time`;
      console.log(["", took, ...failures, sumLine(sum)].join("\n"));
      process.exitCode = sum.failed === 0 ? 0 : 1;
    },
  };
}
