// Runs the project's tests and checks: `npm test`, `npm run test:long` and `npm run check`. The static checks come first.
// The tests then wait in one queue, the longest first. Each group gets one line, and its whole output if it fails. The
// last line is the sum.
import { randomInt } from "node:crypto";
import { globSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join, relative, resolve, sep } from "node:path";
import { Command } from "commander";
import hre from "hardhat";
import { startDatabaseServer } from "../test/worlds/database.ts";
import { endedChildrenSec } from "./checks/processorTime.ts";
import { runScript, runTests, sumLine, type Outcome, type RunOptions } from "./checks/runner.ts";
import {
  ALONE_PATHS,
  DEEP_FILES,
  SHORT_PATHS,
  groupsOf,
  isWithin,
  longestFirst,
  runAtOnce,
} from "./checks/schedule.ts";
import { readTimes, slowestLines, writeTimes, type Time } from "./checks/times.ts";

const ROOT = join(import.meta.dirname, "..");
/** The times that order the queue. A run writes its own to `NEW_TIMES`. */
const RECORDED_TIMES = join(ROOT, "test/times.json");
const NEW_TIMES = join(ROOT, "cache/times.json");
/** Many tests wait for a timer, a socket or another process, so a core can serve two processes. */
const PROCESS_COUNT = 2 * availableParallelism();
const LIMIT_MS = 40 * 60_000;
const SLOWEST_COUNT = 20;
/** Scripts of package.json. Each counts as one test. */
const STATIC_CHECKS = ["format:check", "lint", "types"];
const PROOF_CHECKS = ["prove", "prove:faults"];
const PROOFS = "test/proofs";
const SOLIDITY_TESTS = "test/invariants";

/** The work of one process. */
interface Job {
  /** Test files, or the name of a check. */
  readonly names: readonly string[];
  run(options: RunOptions): Promise<Outcome>;
}

const command = new Command("npm run check --")
  .argument("[paths...]", "run only the tests in these folders or files, such as test/findings/facility")
  .option("--deep", "also the long repetitions, and a new seed for the property tests")
  .option("--no-short", "leave out the files of npm test, because it has just run")
  .parse();
const { deep: isDeep = false, short: hasShort } = command.opts<{ deep?: true; short: boolean }>();
// The scripts of package.json name their set before the paths.
const set = ["short", "long", "all"].includes(command.args[0] ?? "") ? command.args.shift() : "short";
const files = testFiles();
const paths = command.args.map(testPathOf);

await hre.tasks.getTask("build").run({ noTests: true, quiet: true });
const folder = mkdtempSync(join(tmpdir(), "rackbond-tests-"));
process.once("exit", () => rmSync(folder, { recursive: true, force: true }));
if (isDeep) console.log(`SUITE_SEED=${(process.env["SUITE_SEED"] ??= String(randomInt(2 ** 31)))}`);

const recorded = readTimes(RECORDED_TIMES);
const sum: Outcome = { passed: 0, failed: 0, skipped: 0 };
const measured: Record<string, Time> = {};
const failures: string[] = [];
let countedSec = endedChildrenSec();

if (set === "all") await runQueue(STATIC_CHECKS.map(checkJob), PROCESS_COUNT, {});
if (sum.failed === 0) await runTestJobs();
else failures.push("No test was run, because a static check failed. `npm run fix` corrects what it can.");

keepTimes();
if (set !== "short") console.log(["", ...slowestLines(measured, SLOWEST_COUNT)].join("\n"));
const took = `${Math.round(process.uptime())} s, and ${Math.round(endedChildrenSec())} s of processor time`;
console.log(["", took, ...failures, sumLine(sum)].join("\n"));
process.exitCode = sum.failed === 0 ? 0 : 1;

/** All files with tests, but those of test/e2e, which `npm run e2e` runs. */
function testFiles(): string[] {
  return globSync("test/**/*.ts", { cwd: ROOT })
    .map((file) => file.replaceAll(sep, "/"))
    .filter((file) => !file.startsWith("test/e2e/") && /^describe\(/m.test(readFileSync(join(ROOT, file), "utf8")));
}

/** A given folder or file, from the project's root. One without tests is refused. */
function testPathOf(given: string): string {
  const path = relative(ROOT, resolve(ROOT, given)).replaceAll(sep, "/");
  if ([...files, SOLIDITY_TESTS, PROOFS].some((file) => isWithin([path], file))) return path;
  return command.error(
    `${given} has no tests for this command. Name a folder or a file below test/, such as test/findings/facility. ` +
      "The browser tests run with npm run e2e.",
  );
}

function isChosen(path: string): boolean {
  if (DEEP_FILES.includes(path) && !isDeep) return paths.includes(path);
  const isShort = isWithin(SHORT_PATHS, path);
  if (isShort && (set === "long" || !hasShort)) return false;
  return paths.length > 0 ? isWithin(paths, path) : isShort || set !== "short";
}

function checkJob(name: string): Job {
  return { names: [name], run: (options) => runScript(name, options) };
}

async function runTestJobs(): Promise<void> {
  const groups = groupsOf(files.filter(isChosen));
  const jobs = groups.map((names): Job => ({ names, run: (options) => runTests("mocha", names, options) }));
  if (isChosen(SOLIDITY_TESTS))
    jobs.push({ names: [SOLIDITY_TESTS], run: (options) => runTests("solidity", [], options) });
  if (isChosen(PROOFS) && set !== "long") jobs.push(...(isDeep ? PROOF_CHECKS : ["prove"]).map(checkJob));
  if (jobs.length === 0)
    command.error("These options leave no test to run. Leave out --no-short, or use npm run check.");
  const { alone = [], together = [] } = Object.groupBy(jobs, ({ names }) =>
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
}

async function runQueue(jobs: Job[], processCount: number, env: NodeJS.ProcessEnv): Promise<void> {
  await runAtOnce(processCount, longestFirst(jobs, recorded), (job) => runJob(job, env));
}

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
  Object.assign(measured, readTimes(timesFile));
  const line = `${first}${others.length === 0 ? "" : ` and ${others.length} more`}: ${sumLine(outcome)}`;
  console.log(`${line} in ${Math.round(elapsedSec)} s`);
  if (outcome.failed > 0) failures.push(`FAILED ${line}\n  ${outcome.firstFailure ?? "see its output above"}`);
  sum.passed += outcome.passed;
  sum.failed += outcome.failed;
  sum.skipped += outcome.skipped;
}

/** Writes the newest time of each file and check that exists. */
function keepTimes(): void {
  const all = Object.entries({ ...recorded, ...readTimes(NEW_TIMES), ...measured });
  const names = new Set([...files, ...STATIC_CHECKS, ...PROOF_CHECKS, SOLIDITY_TESTS]);
  writeTimes(NEW_TIMES, Object.fromEntries(all.filter(([name]) => names.has(name))));
}
