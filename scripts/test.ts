// Runs the tests of the project: `npm test`, or the long ones with `npm run test:long`. The contracts are built once.
// Then each group of files runs in a process of its own. A process's output is shown when it ends; the last line is
// the sum.
import { globSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import hre from "hardhat";
import { runTests, sumLine, type Outcome, type Runner } from "./checks/runner.ts";
import { filesOf } from "./checks/sets.ts";
import { shardsOf } from "./checks/shards.ts";

const ROOT = join(import.meta.dirname, "..");
/** Many tests wait for a timer, a socket or another process, so a core can serve two processes. */
const PROCESSES_A_CORE = 2;
/** A process is ended after this time. A guide with dozens of commands needs a quarter of an hour on a slow machine. */
const LIMIT_MS = 40 * 60_000;
const isLong = process.argv[2] === "long";

await hre.tasks.getTask("build").run({ noTests: true });
const worlds = mkdtempSync(join(tmpdir(), "rackbond-worlds-"));
process.once("exit", () => rmSync(worlds, { recursive: true, force: true }));
// The processes share the chains that tests have set up, and the modules that Node has compiled.
const env = { SUITE_BUILT: "true", SUITE_WORLDS: worlds, NODE_COMPILE_CACHE: join(ROOT, "cache/node") };

const hasTests = (file: string) => /\bdescribe\(/.test(readFileSync(join(ROOT, file), "utf8"));
// Tests in test/e2e need a browser: `npm run e2e` runs them.
const files = globSync("test/**/*.ts", { cwd: ROOT }).filter((file) => !file.startsWith("test/e2e/") && hasTests(file));
const runs: { runner: Runner; files: string[] }[] = [
  // The Solidity tests (fuzz, invariants) are long ones. Their runner compiles them.
  ...(isLong ? [{ runner: "solidity" as const, files: [] }] : []),
  ...shardsOf(filesOf(isLong ? "long" : "short", files)).map((shard) => ({ runner: "mocha" as const, files: shard })),
];

const sum: Outcome = { passed: 0, failed: 0, skipped: 0 };
const work = async () => {
  for (let run = runs.shift(); run !== undefined; run = runs.shift()) {
    const startedMs = performance.now();
    const outcome = await runTests(run.runner, run.files, { env, isWhole: true, limitMs: LIMIT_MS });
    const sec = Math.round((performance.now() - startedMs) / 1000);
    console.log(`${run.runner} ${run.files[0] ?? "all"}, ${run.files.length} files: ${sumLine(outcome)} in ${sec} s\n`);
    sum.passed += outcome.passed;
    sum.failed += outcome.failed;
    sum.skipped += outcome.skipped;
  }
};
await Promise.all(Array.from({ length: PROCESSES_A_CORE * availableParallelism() }, work));

console.log(sumLine(sum));
process.exit(sum.failed === 0 ? 0 : 1);
