// Plays random histories in which a group of accomplices acts on all contracts together: npm run invariants -- --runs N
// --depth N --seed S. The tests play a few short ones. With --faults it plants faults in a copy of the contracts, and
// the group must gain from each (scripts/mutate/planted.ts). With --market-faults, the markets' Solidity histories must
// find those of scripts/mutate/marketFaults.ts. It ends with 1 if an invariant breaks or a fault is not found.
import { rmSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { Command } from "commander";
import { build } from "./mutate/build.ts";
import { MARKET_FAULTS_TEST, plantMarketFaults } from "./mutate/marketFaults.ts";
import { plant } from "./mutate/planted.ts";
import { historySeed, whole } from "../world/options.ts";
import { runTests, type Outcome, type Runner } from "./checks/runner.ts";

const ROOT = join(import.meta.dirname, "..");
const LIMIT_MS = 24 * 3_600_000;

const { runs, depth, seed, faults, marketFaults } = new Command("npm run invariants --")
  .description(
    "Simulates a group of accomplices that tries to take money from everybody else, and checks that it cannot.",
  )
  .option("--runs <n>", "number of histories", whole(1, 1e6), 64)
  .option("--depth <n>", "actions in each history", whole(1, 10_000), 100)
  .addOption(historySeed())
  .option("--faults", "plant faults in a copy of the contracts and check that each one is found", false)
  .option("--market-faults", "the same for the Solidity histories of the lending markets", false)
  .showHelpAfterError()
  .parse()
  .opts<{ runs: number; depth: number; seed: number; faults: boolean; marketFaults: boolean }>();

/**
 * Divides the histories among one process for each core. Each process prints a line for each history that held, so that
 * a stopped run can go on from a later seed, and at its end how often each move was made.
 */
async function playHistories(): Promise<Outcome> {
  const jobCount = Math.min(availableParallelism(), runs);
  const play = (job: number): Promise<Outcome> => {
    const [from, until] = [job, job + 1].map((part) => Math.floor((runs * part) / jobCount)) as [number, number];
    const env = {
      SUITE_BUILT: "true",
      COALITION_RUNS: String(until - from),
      COALITION_KNOWN: String(job === 0),
      COALITION_DEPTH: String(depth),
      COALITION_SEED: String(seed + from),
    };
    return runTests("mocha", ["test/coalition/histories.test.ts"], { env, limitMs: LIMIT_MS });
  };
  const outcomes = await Promise.all(Array.from({ length: jobCount }, (_, job) => play(job)));
  const sum = (part: "passed" | "failed" | "skipped") => outcomes.reduce((total, outcome) => total + outcome[part], 0);
  return { passed: sum("passed"), failed: sum("failed"), skipped: sum("skipped") };
}

async function findFaults(files: Map<string, string>, runner: Runner, testFile: string): Promise<Outcome> {
  console.log("Building the contracts with the planted faults takes a few minutes.");
  const copy = await build(ROOT, files);
  process.on("exit", () => rmSync(copy, { recursive: true, force: true }));
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.once(signal, () => process.exit(1));
  const env = { SUITE_BUILT: "true", MUTATED: "true" };
  return runTests(runner, [testFile], { root: copy, env, limitMs: LIMIT_MS });
}

const outcomes: Outcome[] = [];
if (faults) outcomes.push(await findFaults(plant(ROOT), "mocha", "test/coalition/planted.test.ts"));
if (marketFaults) outcomes.push(await findFaults(plantMarketFaults(ROOT), "solidity", MARKET_FAULTS_TEST));
if (outcomes.length === 0) outcomes.push(await playHistories());
process.exit(outcomes.every(({ failed }) => failed === 0) ? 0 : 1);
