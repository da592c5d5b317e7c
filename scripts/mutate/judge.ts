// Finds out which test notices a fault. Only tests that reach the fault's place are run, first those that noticed
// faults near it.
import type { TestFile } from "./build.ts";
import type { Fault } from "./faults.ts";
import type { Keep } from "./kept.ts";
import { NO_FAULT } from "./schemata.ts";
import type { Answer } from "./worker.ts";
import type { Worker } from "./workers.ts";

/** The result for one fault. */
export interface Verdict {
  fault: Fault;
  /** "out of time": a test that ends in time without the fault did not end with it. */
  result: "killed" | "out of time" | "survived";
  /** The test that failed. */
  killer?: string;
  /** How many tests reach the fault's place. */
  reachedBy: number;
}

interface Test {
  file: string;
  place: number;
  title: string;
  milliseconds: number;
}

/** The tests of a build, and which faults each reaches. */
export interface Coverage {
  /** The tests that reach a fault, by its id. */
  reaching: Map<number, Test[]>;
  testCount: number;
  /** How long each file takes with no fault on, including its set-up. */
  fileMs: Map<string, number>;
  /** Tests that fail with no fault on. They are not used to judge. */
  failing: string[];
}

const FILE_LIMIT_MS = 600_000;
/**
 * A test's time limit is `LIMIT_FACTOR` times its duration without a fault, and at least `LEAST_LIMIT_MS`. The margin
 * is needed because the machine may be busy, and a new worker's first chain takes seconds to start.
 */
const [LEAST_LIMIT_MS, LIMIT_FACTOR] = [60_000, 5];
/** In a file that takes longer than this, the tests that noticed a nearby fault run first. */
const LONG_MS = 2000;

/** Runs each file once with no fault on, to see what its tests reach. */
export async function cover(
  workers: Worker[],
  files: TestFile[],
  keep: Keep,
  onFile: (left: number) => void,
): Promise<Coverage> {
  const coverage: Coverage = { reaching: new Map(), testCount: 0, fileMs: new Map(), failing: [] };
  const left = [...files];
  await Promise.all(
    workers.map(async (worker) => {
      for (let next = left.shift(); next !== undefined; next = left.shift()) {
        const { file, texts } = next;
        const answer = await keep(file, texts, () => record(worker, file));
        coverage.fileMs.set(file, answer?.wholeMs ?? FILE_LIMIT_MS);
        if (answer?.records === undefined) coverage.failing.push(`${file}: ${answer?.failure?.message ?? "no answer"}`);
        for (const [place, { title, milliseconds, isPassed, message, reached }] of (answer?.records ?? []).entries()) {
          if (title === "") continue; // skipped tests, such as those of gas
          ++coverage.testCount;
          if (!isPassed) coverage.failing.push(`${file}: ${title}: ${message?.split("\n")[0]}`);
          else for (const id of reached) listOf(coverage.reaching, id).push({ file, place, title, milliseconds });
        }
        onFile(left.length);
      }
    }),
  );
  return coverage;
}

async function record(worker: Worker, file: string): Promise<(Answer & { wholeMs: number }) | undefined> {
  const beganMs = performance.now();
  const answer = await worker.run({ file, faultId: 0, limitMs: FILE_LIMIT_MS }, FILE_LIMIT_MS);
  return answer && { ...answer, wholeMs: performance.now() - beganMs };
}

/** The failure of tests whose process was ended, because it took too long or too much memory. */
function noAnswerOf(tests: Test[]): NonNullable<Answer["failure"]> {
  return { title: `tests ${tests.map(({ place }) => place + 1).join(", ")}`, isTimeout: true, message: "no answer" };
}

function listOf<K, T>(map: Map<K, T[]>, key: K): T[] {
  if (!map.has(key)) map.set(key, []);
  return map.get(key)!;
}

/**
 * Returns a function that judges one fault at a time. It remembers which tests noticed faults, and runs those first.
 * `onUnsound` hears of each test that turns out to fail by itself with no fault on.
 */
export function makeJudge(
  { reaching, fileMs }: Coverage,
  onUnsound: (reason: string) => void,
): (worker: Worker, fault: Fault) => Promise<Verdict> {
  const kills = new Map<string, Test[]>(); // by function and by file, the newest last
  const sound = new Set<string>();
  const unsound = new Set<string>();
  const keyOf = ({ file, title }: Test) => `${file}: ${title}`;

  const limitOf = (tests: Test[]) =>
    Math.max(LEAST_LIMIT_MS, LIMIT_FACTOR * Math.max(...tests.map(({ milliseconds }) => milliseconds)));
  function run(worker: Worker, faultId: number, tests: Test[]): Promise<Answer | undefined> {
    const limitMs = limitOf(tests);
    const { file } = tests[0]!;
    const wholeMs = 2 * LEAST_LIMIT_MS + LIMIT_FACTOR * fileMs.get(file)!;
    return worker.run({ file, faultId, tests: tests.map(({ place }) => place), limitMs }, wholeMs);
  }

  /** Whether a failed test passes by itself with no fault on. A test that depends on an earlier test proves nothing. */
  async function isSound(worker: Worker, killer: string, tests: Test[]): Promise<boolean> {
    if (!sound.has(killer) && !unsound.has(killer)) {
      const answer = await run(worker, NO_FAULT, tests);
      (answer?.failure || !answer ? unsound : sound).add(killer);
      if (unsound.has(killer)) onUnsound(`${killer}: ${answer?.failure?.message.split("\n")[0] ?? "no answer"}`);
    }
    return sound.has(killer);
  }

  /** The tests that run together. Tests of one file are in one group, because the file's set-up then runs only once. */
  function groupsOf(fault: Fault, tests: Test[]): Test[][] {
    const near = [...listOf(kills, fault.file), ...listOf(kills, fault.subject)];
    const files = [...Map.groupBy(tests, ({ file }) => file)].map(([file, group]) => {
      const milliseconds = group.reduce((sum, test) => sum + test.milliseconds, 0);
      return { group, milliseconds, rank: near.findLastIndex((test) => test.file === file) };
    });
    files.sort((a, b) => b.rank - a.rank || a.milliseconds - b.milliseconds);
    const late: Test[][] = [];
    const early = files.map(({ group, milliseconds }) => {
      const favourites = milliseconds > LONG_MS ? group.filter((test) => near.includes(test)) : [];
      if (favourites.length === 0) return group;
      late.push(group.filter((test) => !favourites.includes(test)));
      return favourites;
    });
    return [...early, ...late];
  }

  return async (worker, fault) => {
    const tests = reaching.get(fault.id) ?? [];
    const reachedBy = tests.length;
    for (const group of groupsOf(fault, tests)) {
      let judges = group.filter((test) => !unsound.has(keyOf(test)));
      while (judges.length > 0) {
        const answer = await run(worker, fault.id, judges);
        const failure = answer === undefined ? noAnswerOf(judges) : answer.failure;
        if (failure === undefined) break;
        const killer = judges.find(({ place }) => place === failure.test);
        const name = killer ? keyOf(killer) : `${group[0]!.file}: ${failure.title}`;
        if (await isSound(worker, name, killer ? [killer] : judges)) {
          if (killer) for (const key of [fault.file, fault.subject]) listOf(kills, key).push(killer);
          return { fault, result: failure.isTimeout ? "out of time" : "killed", killer: name, reachedBy };
        }
        if (killer === undefined) break;
        judges = judges.filter((test) => test !== killer);
      }
    }
    return { fault, result: "survived", reachedBy };
  };
}
