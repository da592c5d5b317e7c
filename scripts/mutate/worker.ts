// A process that stays alive and runs test files again and again. Each run is like the first: the modules of the tests
// are loaded anew, on new simulated chains with one fault on. The parent process names the fault (workers.ts).
import { registerHooks } from "node:module";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import hre, { network } from "hardhat";
import Mocha from "mocha";
import { keepFractions } from "../checks/fractions.ts";
import { leaveOutTraces } from "../checks/withoutTraces.ts";
import { switchedOn } from "./schemata.ts";
import { countReached, switchOn } from "./sourceSwitch.ts";

/**
 * The tests to run while a fault is on. Without `tests`, the whole file runs with no fault on, and the faults that each
 * test reaches are recorded.
 */
export interface Task {
  file: string;
  faultId: number;
  /** The tests, by their position in the file. */
  tests?: number[];
  limitMs: number;
  /** A fault in TypeScript throws once it has run more often than this, which ends an endless loop. */
  mostRunCount?: number;
}

/** The result of a test with no fault on. */
export interface TestRecord {
  title: string;
  milliseconds: number;
  isPassed: boolean;
  /** Why it failed. */
  message?: string;
  /** Numbers of the faults whose place the test reached. */
  reached: number[];
}

export interface Answer {
  /** The first test that failed, if one did. */
  failure?: { title: string; isTimeout: boolean; message: string; test?: number };
  /** Only after a run of a whole file with no fault on. */
  records?: TestRecord[];
  /** With the records: the faults that loading the file reached, and how often each fault in TypeScript was reached. */
  loadedIds?: number[];
  runCounts?: Record<number, number>;
  /** The memory that the process uses: it is replaced when it has grown too large. */
  memoryBytes: number;
}

type Connection = Awaited<ReturnType<typeof network.create>>;

const TESTS = pathToFileURL(resolve("test")).href;
const isSolidity = process.env["MUTATED"] === "true";

let run = 0;
let coinbase = "";
let open: Connection[] = [];
/** Collects the faults that the chain reports as reached. */
let reached = new Set<number>();
let isRecording = false;
let runCounts: Record<number, number> | undefined;

keepFractions(hre);
if (!isSolidity) leaveOutTraces(hre);

registerHooks({
  resolve(specifier, context, next) {
    const found = next(specifier, context);
    return found.url.startsWith(TESTS) ? { ...found, url: `${found.url.replace(/\?.*/, "")}?run=${run}` } : found;
  },
});

/**
 * Code with faults in it costs many times its gas, and more while the places that are reached are recorded. So each
 * transaction gets ten billion units, at a price that any account of a test can pay.
 */
const TRANSACTION_GAS = "0x2540be400";
const GAS_UNITS = 1_000_000_000_000n;
const GAS_SETTINGS = { blockGasLimit: GAS_UNITS, transactionGasCap: GAS_UNITS, gasPrice: 1n, initialBaseFeePerGas: 0n };

const create = network.create.bind(network);
network.create = (async (options?: { override?: object }) => {
  const override = { ...options?.override, ...(isSolidity && { coinbase, ...GAS_SETTINGS }) };
  const connection = await create({ ...options, override });
  open.push(connection);
  if (isSolidity) raiseGas(connection);
  if (isRecording) tellFixtures(connection);
  return connection;
}) as typeof network.create;

/** Replaces the gas limit of each transaction. A test that runs out of gas with no fault on could judge nothing. */
function raiseGas({ provider }: Connection): void {
  const request = provider.request.bind(provider);
  provider.request = (asked) => {
    if (asked.method === "eth_sendTransaction") Object.assign((asked.params as object[])[0]!, { gas: TRANSACTION_GAS });
    return request(asked);
  };
}

/**
 * Only the first test that uses a fixture runs its set-up, but later tests depend on it too. So the faults that the
 * set-up reaches are recorded for all of them.
 */
function tellFixtures({ networkHelpers }: Connection): void {
  const load = networkHelpers.loadFixture.bind(networkHelpers);
  const known = new Map<unknown, Set<number>>();
  networkHelpers.loadFixture = async (fixture) => {
    const outer = reached;
    const inner = known.get(fixture) ?? new Set<number>();
    known.set(fixture, inner);
    reached = inner;
    try {
      return await load(fixture);
    } finally {
      reached = outer;
      for (const id of inner) outer.add(id);
    }
  };
}

function listen(): void {
  if (isRecording) return;
  isRecording = true;
  if (!isSolidity) runCounts = countReached((id) => reached.add(id));
  hre.hooks.registerHandlers("network", {
    onCoverageData: (_context: unknown, tags: string[]) => {
      for (const tag of tags) reached.add(Number(BigInt(`0x${tag}`)));
      return Promise.resolve();
    },
  });
}

/** All tests of a suite, in the order of the file. */
function testsOf(suite: Mocha.Suite): Mocha.Test[] {
  return [...suite.tests, ...suite.suites.flatMap(testsOf)];
}

async function load(file: string, limitMs: number): Promise<Mocha> {
  const { grep, invert } = hre.config.test.mocha;
  const mocha = new Mocha({ ui: "bdd", reporter: function () {} as never, bail: !isRecording, timeout: limitMs });
  mocha.suite.emit("pre-require", globalThis, file, mocha);
  await import(pathToFileURL(resolve(file)).href);
  mocha.suite.emit("post-require", globalThis, file, mocha);
  if (grep !== undefined) mocha.grep(new RegExp(grep));
  if (invert) mocha.invert();
  return mocha;
}

async function perform({ file, faultId, tests, limitMs, mostRunCount }: Task): Promise<Omit<Answer, "memoryBytes">> {
  if (tests === undefined) listen();
  ++run;
  if (isSolidity) coinbase = switchedOn(faultId);
  else switchOn(faultId, mostRunCount);
  const always = (reached = new Set<number>());
  let mocha: Mocha;
  try {
    mocha = await load(file, limitMs);
  } catch (error) {
    return { failure: { title: "setting the tests up", isTimeout: false, message: String(error) } };
  }
  const loadedIds = [...always];
  const all = testsOf(mocha.suite);
  if (tests !== undefined) {
    const wanted = new Set(tests.map((place) => all[place]));
    const prune = (suite: Mocha.Suite): void => {
      suite.tests = suite.tests.filter((test) => wanted.has(test));
      suite.suites.forEach(prune);
    };
    prune(mocha.suite);
  }

  let failure: Answer["failure"];
  const records = new Map<Mocha.Test, TestRecord>();
  const bySuite = new Map<Mocha.Suite, Set<number>>();
  await new Promise<void>((done) => {
    const runner = mocha.run(() => done());
    runner.on("fail", (failed: Mocha.Runnable, error: Error & { code?: string }) => {
      const record = [...records].find(([test]) => test === failed)?.[1];
      if (record !== undefined) record.message = error.message;
      failure ??= {
        title: failed.fullTitle(),
        isTimeout: error.code === "ERR_MOCHA_TIMEOUT",
        message: error.message,
        test: all.findIndex((test) => test === failed),
      };
    });
    if (tests !== undefined) return;
    runner.on("suite", (suite: Mocha.Suite) => bySuite.set(suite, (reached = new Set())));
    runner.on("test", (test: Mocha.Test) => {
      reached = new Set();
      const record = { title: test.fullTitle(), milliseconds: 0, isPassed: false, reached: [] };
      records.set(test, record);
    });
    runner.on("test end", (test: Mocha.Test) => {
      const suites = [];
      for (let suite = test.parent; suite; suite = suite.parent) suites.push(bySuite.get(suite) ?? []);
      const record = records.get(test);
      if (record === undefined) return;
      record.reached = [...new Set([...reached, ...always, ...suites.flatMap((ids) => [...ids])])];
      record.milliseconds = test.duration ?? 0;
      record.isPassed = test.isPassed();
    });
  });
  if (tests !== undefined) return { failure };
  const none: TestRecord = { title: "", milliseconds: 0, isPassed: false, reached: [] };
  return { records: all.map((test) => records.get(test) ?? none), loadedIds, runCounts };
}

// Ignores errors that a finished test left behind: its chains are closed.
process.on("unhandledRejection", () => undefined);
process.on("uncaughtException", () => undefined);
process.on("message", (task: Task) => {
  void perform(task).then(async (answer) => {
    await Promise.allSettled(open.map((connection) => connection.close()));
    open = [];
    process.send!({ ...answer, memoryBytes: process.memoryUsage().rss } satisfies Answer);
  });
});
process.on("disconnect", () => process.exit());
process.send!("ready");
