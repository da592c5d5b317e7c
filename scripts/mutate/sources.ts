// Plants faults in TypeScript files of a copy of the project. They are judged by the workers that judge the contracts.
import { globSync, mkdirSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { startDatabaseServer } from "../../test/worlds/database.ts";
import type { Progress } from "../../world/progress.ts";
import { randomOf } from "../../world/random.ts";
import { copyTo, newFolder, type TestFile } from "./build.ts";
import type { Fault } from "./faults.ts";
import { cover, makeJudge, type Verdict } from "./judge.ts";
import { keepNothing } from "./kept.ts";
import { describeFault } from "./report.ts";
import { sourceFaults } from "./sourceFaults.ts";
import { startWorker, type Worker } from "./workers.ts";

export interface SourceRun {
  root: string;
  places: string[];
  tests?: string[];
  sample?: number;
  seed: number;
  jobs: number;
  list: boolean;
  json: boolean;
  progress: Progress;
  isLate: () => boolean;
  /** Hears of the copy, which the caller removes. */
  onCopy: (copy: string) => void;
}

/** A loop counts as endless if it reaches a fault this many times as often as without it. */
const LOOP_FACTOR = 1_000;

/** Names the faults that no test notices. Returns whether there were none. */
export async function mutateSources(run: SourceRun): Promise<boolean> {
  const found = await sourceFaults(run.root, run.places);
  if (found.faults.length === 0)
    throw new Error(`No fault can be planted in ${run.places.join(", ")}. Name more lines.`);
  const random = randomOf(run.seed);
  const drawn = found.faults.map((fault) => ({ fault, order: random() })).sort((a, b) => a.order - b.order);
  const faults = drawn
    .slice(0, run.sample)
    .map(({ fault }) => fault)
    .sort((a, b) => a.id - b.id);
  if (run.list) {
    for (const fault of faults) console.log(describeFault(fault));
    return true;
  }
  const tests = testsAt(run.root, run.tests ?? []);
  const copy = newFolder();
  run.onCopy(copy);
  copyTo(copy, run.root, found.files);
  run.progress.say(`${faults.length} of ${found.faults.length} faults; running their tests without a fault first`);
  const verdicts = await judgeAll(run, copy, faults, tests);
  const survivors = verdicts
    .filter(({ result }) => result === "survived")
    .map(({ fault, reachedBy }) => ({ ...fault, reachedBy }));
  run.progress.say(`${verdicts.length} of ${faults.length} faults were planted, and ${survivors.length} survived`);
  if (run.json) console.log(JSON.stringify({ planted: verdicts.length, survivors }, null, 2));
  return survivors.length === 0 && verdicts.length > 0;
}

function testsAt(root: string, paths: string[]): TestFile[] {
  const files = paths.flatMap((given) => {
    const path = relative(root, resolve(root, given));
    const found = globSync(path.endsWith(".ts") ? path : `${path}/**/*.test.ts`, { cwd: root }).sort();
    if (found.length === 0 || !path.startsWith("test"))
      throw new Error(`There is no test at ${given}. Name a file or a folder in test.`);
    return found;
  });
  return [...new Set(files)].map((file) => ({ file, texts: [] }));
}

async function judgeAll({ jobs, progress, isLate }: SourceRun, copy: string, left: Fault[], tests: TestFile[]) {
  const worlds = join(copy, "cache/worlds");
  mkdirSync(worlds);
  const databases = await startDatabaseServer();
  const variables = {
    ...databases.env,
    SUITE_BUILT: "true",
    SUITE_WORLDS: worlds,
    NODE_COMPILE_CACHE: join(copy, "cache/node"),
    RACKBOND_MAX_DELAY_MS: "60000",
  };
  const seen = { loadedIds: new Set<number>(), runCounts: new Map<number, number>() };
  const workers = Array.from({ length: jobs }, () => forSources(startWorker(copy, variables), seen));
  try {
    const coverage = await cover(workers, tests, keepNothing, () => undefined);
    const sayFailing = (reason: string) => progress.say(`fails without a fault, and judges nothing: ${reason}`);
    coverage.failing.forEach(sayFailing);
    if (coverage.reaching.size === 0) throw new Error("No passing test reaches these lines. Name other tests.");
    const judge = makeJudge(coverage, sayFailing);
    const verdicts: Verdict[] = [];
    const waiting = [...left];
    await Promise.all(
      workers.map(async (worker) => {
        for (let fault = waiting.shift(); fault !== undefined && !isLate(); fault = waiting.shift()) {
          const verdict = await judge(worker, fault);
          verdicts.push(verdict);
          if (verdict.result === "out of time") progress.say(`out of time: ${describeFault(fault)}`);
          if (verdict.result === "survived")
            progress.say(`SURVIVED ${verdict.reachedBy} tests: ${describeFault(fault)}`);
          progress.show("faults", [["planted", `${verdicts.length} of ${left.length}`]]);
        }
      }),
    );
    progress.end();
    return verdicts;
  } finally {
    for (const worker of workers) worker.stop();
    await databases.stop();
  }
}

/** A process loads each module only once. So a fault that acts while its module is loaded gets a process of its own. */
function forSources(worker: Worker, seen: { loadedIds: Set<number>; runCounts: Map<number, number> }): Worker {
  return {
    stop: () => worker.stop(),
    async run(task, limitMs) {
      const isAlone = task.tests === undefined || seen.loadedIds.has(task.faultId);
      if (isAlone) worker.stop();
      const mostRunCount = LOOP_FACTOR * (seen.runCounts.get(task.faultId) ?? 1);
      const answer = await worker.run({ ...task, mostRunCount }, limitMs);
      if (isAlone) worker.stop();
      for (const id of answer?.loadedIds ?? []) seen.loadedIds.add(id);
      for (const [id, count] of Object.entries(answer?.runCounts ?? {}))
        seen.runCounts.set(Number(id), (seen.runCounts.get(Number(id)) ?? 0) + count);
      return answer;
    },
  };
}
