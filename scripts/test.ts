// Runs the project's tests and checks: `npm test`, `npm run test:long` and `npm run check`. The contracts are built once.
// Then everything waits in one queue, the longest first. A process's output is shown when it ends. At the end come the
// slowest files, and the sum as the last line.
import { existsSync, globSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join, sep } from "node:path";
import { Argument, Command } from "commander";
import hre from "hardhat";
import { startDatabaseServer } from "../test/worlds/database.ts";
import { endedChildrenSec } from "./checks/processorTime.ts";
import { runScript, runTests, sumLine, type Outcome } from "./checks/runner.ts";
import { groupsOf, longestFirst, shortFilesOf } from "./checks/schedule.ts";
import { readTimes, slowestLines, writeTimes, type Time, type Times } from "./checks/times.ts";

const ROOT = join(import.meta.dirname, "..");
/** The times that order the queue. A run writes its own to `NEW_TIMES`; copy that file here after tests have changed. */
const RECORDED_TIMES = "test/times.json";
const NEW_TIMES = "cache/times.json";
/** Many tests wait for a timer, a socket or another process, so a core can serve two processes. */
const PROCESSES_A_CORE = 2;
const LIMIT_MS = 40 * 60_000;
const SLOWEST_COUNT = 20;
/** The scripts of package.json that check the code. Each counts as one test. */
const CHECKS = ["format:check", "lint", "types", "prove", "prove:faults"];
const SOLIDITY_TESTS = "test/invariants";

/** The work of one process. */
interface Job {
  /** Test files, or the name of a check. */
  readonly names: readonly string[];
  run(timesFile: string): Promise<Outcome>;
}

const command = new Command("npm run check --")
  .addArgument(new Argument("[set]", "what to run").choices(["short", "long", "all"]).default("short"))
  .option("--deep", "also the long repetitions: more random histories, and a whole month through the live oracles")
  .option("--no-short", "leave out the files of npm test, because it has just run")
  .showHelpAfterError()
  .parse();
const [set] = command.processedArgs as [string];
const options = command.opts<{ deep?: true; short: boolean }>();

await hre.tasks.getTask("build").run({ noTests: true });
const folder = mkdtempSync(join(tmpdir(), "rackbond-tests-"));
process.once("exit", () => rmSync(folder, { recursive: true, force: true }));
const databases = await startDatabaseServer();
// The processes share one PostgreSQL, the worlds that tests have built, and the modules that Node has compiled.
const env = {
  ...databases.env,
  SUITE_BUILT: "true",
  SUITE_WORLDS: folder,
  SUITE_DEEP: String(options.deep === true),
  NODE_COMPILE_CACHE: join(ROOT, "cache/node"),
};
const runOptions = { env, isWhole: true, limitMs: LIMIT_MS };

const recorded = readTimes(join(ROOT, RECORDED_TIMES));
const files = testFiles();
const queue = longestFirst(jobsOfSet(), recorded);
const sum: Outcome = { passed: 0, failed: 0, skipped: 0 };
const measured: Record<string, Time> = {};
const failures: string[] = [];
let countedSec = endedChildrenSec();
await Promise.all(Array.from({ length: PROCESSES_A_CORE * availableParallelism() }, work));
await databases.stop();

keepTimes(measured);
console.log([...slowestLines(measured, SLOWEST_COUNT), "", ...failures, sumLine(sum)].join("\n"));
process.exitCode = sum.failed === 0 ? 0 : 1;

/** All files with tests, but those of test/e2e, which `npm run e2e` runs. */
function testFiles(): string[] {
  return globSync("test/**/*.ts", { cwd: ROOT })
    .map((file) => file.replaceAll(sep, "/"))
    .filter((file) => !file.startsWith("test/e2e/") && /^describe\(/m.test(readFileSync(join(ROOT, file), "utf8")))
    .sort();
}

function jobsOfSet(): Job[] {
  const short = shortFilesOf(files, recorded);
  const long = files.filter((file) => !short.includes(file));
  const mochaJobs = (some: string[]) =>
    groupsOf(some, recorded).map((names) => ({
      names,
      run: (timesFile: string) => runTests("mocha", names, { ...runOptions, env: { ...env, SUITE_TIMES: timesFile } }),
    }));
  const solidity = { names: [SOLIDITY_TESTS], run: () => runTests("solidity", [], runOptions) };
  const checks = CHECKS.map((name) => ({ names: [name], run: () => runScript(name, runOptions) }));
  return [
    ...(set !== "long" && options.short ? mochaJobs(short) : []),
    ...(set !== "short" ? [solidity, ...mochaJobs(long)] : []),
    ...(set === "all" ? checks : []),
  ];
}

async function work(): Promise<void> {
  for (let job = queue.shift(); job !== undefined; job = queue.shift()) {
    const timesFile = join(folder, `times-${queue.length}.json`);
    const startedMs = performance.now();
    const outcome = await job.run(timesFile);
    const elapsedSec = (performance.now() - startedMs) / 1000;
    // The system adds a child's time to ours when the child ends.
    const processorSec = endedChildrenSec() - countedSec;
    countedSec += processorSec;
    const [first = "", ...others] = job.names;
    const whole = { [first]: { elapsedSec, processorSec, testCount: outcome.passed + outcome.failed } };
    Object.assign(measured, existsSync(timesFile) ? readTimes(timesFile) : others.length === 0 ? whole : {});
    const line = `${first}${others.length === 0 ? "" : ` and ${others.length} more`}: ${sumLine(outcome)}`;
    console.log(`${line} in ${Math.round(elapsedSec)} s\n`);
    if (outcome.failed > 0) failures.push(`FAILED ${line}\n  ${outcome.firstFailure ?? "see its output above"}`);
    sum.passed += outcome.passed;
    sum.failed += outcome.failed;
    sum.skipped += outcome.skipped;
  }
}

/** Writes the newest time of each file and check that exists. */
function keepTimes(times: Times): void {
  const file = join(ROOT, NEW_TIMES);
  const all = Object.entries({ ...recorded, ...(existsSync(file) ? readTimes(file) : {}), ...times });
  const names = new Set([...files, ...CHECKS, SOLIDITY_TESTS]);
  writeTimes(file, Object.fromEntries(all.filter(([name]) => names.has(name))));
}
