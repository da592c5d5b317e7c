// Plants one fault at a time in the contracts and says whether a test notices: npm run mutate -- [--only
// FOLDER[/FILE]].
// All faults are compiled in one build, and a switch on the simulated chain turns one on (scripts/mutate).
// It ends with 1 if a rounding fault survives, if more than one in twenty of the others do, or if an accepted line is
// stale. With TypeScript files as arguments, it plants the faults in those (mutate/sources.ts).
import { globSync, rmSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join, resolve } from "node:path";
import { Command, Option } from "commander";
import { build, buildIn, testsOf } from "./mutate/build.ts";
import { changedLines } from "./mutate/changes.ts";
import type { Fault } from "./mutate/faults.ts";
import { cover, makeJudge, type Verdict } from "./mutate/judge.ts";
import { keepIn, keepNothing, textsOf } from "./mutate/kept.ts";
import { describeFault, isEnough, keyOf, lineOf, readAccepted, reportOf, type FolderReport } from "./mutate/report.ts";
import { makeSchemata } from "./mutate/schemata.ts";
import { mutateSources } from "./mutate/sources.ts";
import { startWorker, type Worker } from "./mutate/workers.ts";
import { messageOf } from "../server/base/failure.ts";
import { whole } from "../world/options.ts";
import { startProgress } from "../world/progress.ts";
import { randomOf } from "../world/random.ts";

const FOLDERS = ["valuation", "facility", "credit", "exchange", "bond", "lease", "compute", "power"];
const KEPT = "cache/mutate";
/** The inputs, besides the tests, that decide which faults exist and which of them a test reaches. */
const PROJECT_INPUTS = ["contracts/**/*.sol", "hardhat.config.ts", "package-lock.json"];
const OWN_INPUTS = ["mutate/{faults,places,schemata,syntax,worker}.ts"];

interface Options {
  only: string[];
  tests?: string[];
  since?: string;
  sample?: number;
  seed: number;
  jobs: number;
  minutes?: number;
  keep: boolean;
  list: boolean;
  json: boolean;
  root: string;
}

const command = new Command("npm run mutate --")
  .description("Plants one fault at a time in the contracts, or in TypeScript files, and says whether a test notices.")
  .argument("[files...]", "TypeScript files instead of the contracts, each whole or with lines: server/x.ts:10-40")
  .addOption(
    new Option("--tests <path...>", "the test files or folders for TypeScript files").conflicts([
      "only",
      "since",
      "keep",
    ]),
  )
  .option("--only <place...>", "these folders of contracts, or files in them: facility, lease/Invoice.sol", FOLDERS)
  .addOption(new Option("--since <commit>", "only the lines that differ from this commit").conflicts("only"))
  .option(
    "--sample <n>",
    "only so many faults a folder beside all of rounding, or so many in TypeScript, drawn at random",
    whole(1, 1e6),
  )
  .option("--seed <n>", "of the draw", whole(0, 2 ** 31), 1)
  .option("--jobs <n>", "processes at a time", whole(1, 64), availableParallelism())
  .option("--minutes <n>", "plant no new fault after so long", whole(1, 1e6))
  .option("--keep", `keep the build and what each test reaches in ${KEPT}, and use what is there`, false)
  .option("--list", "name the faults and plant none", false)
  .option("--json", "print the result as JSON on standard output, and progress on standard error", false)
  .option("--root <dir>", "the project", join(import.meta.dirname, ".."))
  .showHelpAfterError()
  .parse();
const options = command.opts<Options>();
if (command.args.length > 0 ? options.tests === undefined && !options.list : options.tests !== undefined)
  command.error("error: name the TypeScript files first, and then their tests with --tests");

// The copies are removed however the command ends; their workers end with it.
const copies = new Set<string>();
process.on("exit", () => copies.forEach((copy) => rmSync(copy, { recursive: true, force: true })));
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.once(signal, () => process.exit(1));

const startedMs = performance.now();
const progress = startProgress(20, options.json ? process.stderr : process.stdout);
const secondsSoFar = () => Math.round((performance.now() - startedMs) / 1000);
const isLate = () => options.minutes !== undefined && performance.now() - startedMs > options.minutes * 60_000;

if (command.args.length > 0) {
  const run = { ...options, places: command.args, progress, isLate, onCopy: (copy: string) => void copies.add(copy) };
  const isGood = await mutateSources(run).catch((error: unknown) => {
    console.error(`error: ${messageOf(error)}`);
    return false;
  });
  process.exit(isGood ? 0 : 1);
}

const changes = options.since === undefined ? undefined : changedLines(options.root, options.since);
const isChosen = ({ file, line }: Fault) => changes?.get(file)?.has(line) ?? true;

/** The contracts that `--only` names, by folder. Those of `--since` count as one folder. */
function placesOf(only: string[]): Map<string, string[]> {
  if (changes?.size === 0) throw new Error(`No contract differs from ${options.since}. Name an earlier commit.`);
  if (changes !== undefined) return new Map([["changed lines", [...changes.keys()]]]);
  const places = new Map<string, string[]>();
  for (const place of only) {
    const [folder = "", file] = place.replace(/^contracts\//, "").split("/");
    const files = globSync(`contracts/${folder}/${file ?? "*"}${file?.endsWith(".sol") || !file ? "" : ".sol"}`, {
      cwd: options.root,
    });
    const contracts = files.filter((path) => path.endsWith(".sol"));
    if (contracts.length === 0) throw new Error(`There is no contract at ${place}.`);
    places.set(folder, [...new Set([...(places.get(folder) ?? []), ...contracts])].sort());
  }
  return places;
}

/**
 * The faults to plant, in order: first all rounding faults, then the others, one from each folder in turn. So a run
 * that is stopped early has judged all folders equally.
 */
function draw(folders: Fault[][]): Fault[] {
  const random = randomOf(options.seed);
  const others = folders.map((faults) =>
    faults
      .filter(({ kind }) => kind !== "rounding")
      .map((fault) => ({ fault, order: random() }))
      .sort((a, b) => a.order - b.order)
      .slice(0, options.sample)
      .map(({ fault }) => fault),
  );
  const longest = Math.max(...others.map(({ length }) => length));
  const inTurn = Array.from({ length: longest }, (_, i) => others.flatMap((faults) => faults[i] ?? []));
  return [...folders.flat().filter(({ kind }) => kind === "rounding"), ...inTurn.flat()];
}

async function mutate(places: Map<string, string[]>): Promise<FolderReport[]> {
  const paths = [...places.values()].flat();
  const kept = resolve(options.root, KEPT);
  const inputs = [...paths, ...textsOf(options.root, PROJECT_INPUTS), ...textsOf(import.meta.dirname, OWN_INPUTS)];
  inputs.push(...[...(changes?.values() ?? [])].map((lines) => [...lines].join()));
  const keep = options.keep ? keepIn(join(kept, "results"), inputs) : keepNothing;
  const found = await keep("faults", [], () => makeSchemata(options.root, paths, isChosen));
  const inFolder = (faults: Fault[], files: string[]) => faults.filter(({ file }) => files.includes(file));
  progress.say(`${found.faults.length} faults in ${[...places.keys()].join(", ")}; building them`);
  const copy = options.keep ? join(kept, "project") : await build(options.root, found.files);
  if (options.keep) await buildIn(copy, options.root, found.files);
  else copies.add(copy);
  const workers: Worker[] = [];
  const start = () => workers.splice(0, Infinity, ...Array.from({ length: options.jobs }, () => startWorker(copy)));
  try {
    const tests = testsOf(copy);
    progress.say(`running ${tests.length} test files without a fault, to see what they reach`);
    start();
    const coverage = await cover(workers, tests, keep, (left) => {
      progress.show("what the tests reach", [["files left", String(left)]]);
    });
    const sayFailing = (reason: string) => progress.say(`fails without a fault, and judges nothing: ${reason}`);
    coverage.failing.forEach(sayFailing);
    progress.say(`${coverage.testCount} tests may notice; ${secondsSoFar()} s so far`);
    // Processes that record which faults are reached are slower, so new ones are started.
    for (const worker of workers) worker.stop();
    start();

    const judge = makeJudge(coverage, sayFailing);
    const verdicts: Verdict[] = [];
    const left = draw([...places.values()].map((files) => inFolder(found.faults, files)));
    const total = left.length;
    await Promise.all(
      workers.map(async (worker) => {
        for (let fault = left.shift(); fault !== undefined && !isLate(); fault = left.shift()) {
          const verdict = await judge(worker, fault);
          verdicts.push(verdict);
          if (verdict.result === "out of time") progress.say(`out of time: ${describeFault(fault)}`);
          if (verdict.result === "survived")
            progress.say(`SURVIVED ${verdict.reachedBy} tests: ${describeFault(fault)}`);
          const killed = verdicts.filter(({ result }) => result !== "survived").length;
          progress.show("faults", [
            ["planted", `${verdicts.length} of ${total}`],
            ["killed", String(killed)],
            ["seconds", String(secondsSoFar())],
          ]);
        }
      }),
    );
    progress.end();
    // The line of a fault that was not chosen would look stale.
    const accepted = readAccepted(options.root).filter(
      (line) => changes === undefined || found.faults.some((fault) => keyOf(fault) === keyOf(line)),
    );
    return [...places].map(([folder, files]) => {
      const inside = { faults: inFolder(found.faults, files), refused: inFolder(found.refused, files), files };
      const judged = verdicts.filter(({ fault }) => files.includes(fault.file));
      return reportOf(folder, inside, judged, accepted);
    });
  } finally {
    for (const worker of workers) worker.stop();
  }
}

if (options.list) {
  for (const files of placesOf(options.only).values())
    for (const fault of makeSchemata(options.root, files, isChosen).faults) console.log(describeFault(fault));
  process.exit(0);
}
const reports = await mutate(placesOf(options.only));
for (const report of reports) {
  for (const { file, subject, change } of report.stale) progress.say(`STALE ${file} ${subject}: ${change}`);
  progress.say(lineOf(report));
}
const isGood = reports.every(isEnough);
if (options.json) console.log(JSON.stringify({ isEnough: isGood, seconds: secondsSoFar(), folders: reports }, null, 2));
process.exit(isGood ? 0 : 1);
