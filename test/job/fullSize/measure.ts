import { inspect } from "node:util";

import { readPaths } from "../../../scripts/bench/api.ts";
import { rowOf, type Row } from "../../../scripts/bench/rows.ts";
import { cpuSecOf, peakMiBOf } from "../../../scripts/bench/usage.ts";
import { startProvider } from "../../../scripts/rehearse/provider.ts";
import { openClosing, type Closing } from "../../../server/base/closing.ts";
import { MAX_REPORTED_LOTS } from "../../../server/protocol/telemetry/lotList.ts";
import { launch, type Variables } from "../../../world/launch.ts";
import { PROGRAM, startService, untilReady } from "../../worlds/commands.ts";
import { keeperVariables, startKeeperNode } from "./monthEnd.ts";
import { MONTH_DAY_COUNT, REAL_COUNT, setStage, type Stage } from "./stage.ts";
import { storePast } from "./storedPast.ts";

// `npm run bench -- --only month years`: the real programs, each in a process of its own, with 350 leased lots after a month
// and after three years. It needs Linux.

const YEARS_DAY_COUNT = 1_096;
const HEAP_MB = { prove: 384, audit: 1_024 };
const SERVICE_MIB = 1_024;
/** A meter costs 77,000 gas in a batch, and a transaction of its own 865,000. */
const LOT_GAS = 80_000;
/** The keeper's calls to its node for each lease, from the invoice to the observation. */
const LEASE_CALL_COUNT = 100;

type Log = (line: string) => void;

/** One program's measurement. `age` says how old the stage is. */
type Measure = (stage: Stage, closing: Closing, say: Log, age: string) => Promise<Row[]>;

const OF_ANY_AGE: Record<string, Measure> = {
  prove: measureCheck.bind(undefined, "prove"),
  audit: measureCheck.bind(undefined, "audit"),
  "the keeper": measureKeeper,
  "the API": measureApi,
};

export function monthRows(log: Log, lotCount = MAX_REPORTED_LOTS): Promise<Row[]> {
  return measureAll({ ...OF_ANY_AGE, "a month's end": measureMonthEnd }, lotCount, MONTH_DAY_COUNT, log);
}

export function yearsRows(log: Log, lotCount = MAX_REPORTED_LOTS): Promise<Row[]> {
  return measureAll(OF_ANY_AGE, lotCount, YEARS_DAY_COUNT, log);
}

/** A program that fails, for example for lack of memory, gets a row that says so. The others are still measured. */
async function measureAll(measures: Record<string, Measure>, lotCount: number, dayCount: number, log: Log) {
  const closing = openClosing();
  const say = (line: string) => log(`${process.uptime().toFixed(0).padStart(4)} s  ${line}`);
  const age = dayCount === MONTH_DAY_COUNT ? "a month" : "three years";
  try {
    const stage = await setStage(lotCount, dayCount, closing, say);
    const rows: Row[] = [];
    for (const [name, measure] of Object.entries(measures)) {
      const own = await measure(stage, closing, say, age).catch((error: unknown) => {
        say(inspect(error));
        return [rowOf({ name: `${name} after ${age}`, unit: "failures", value: 1, target: 0 })];
      });
      for (const { name: measured, value, unit, note = "" } of own) say(`${measured}: ${value} ${unit} ${note}`);
      rows.push(...own);
    }
    return rows;
  } finally {
    await closing.close();
  }
}

/** Runs a command to its end. Its use of the machine is read while it runs. */
async function runCommand({ folder }: Stage, variables: Variables, args: string[], flags: string[] = []) {
  const running = launch([process.execPath, ...flags, PROGRAM, ...args], { folder, variables });
  const used = { peakMiB: 0, cpuSec: 0 };
  const timer = setInterval(() => {
    if (running.child.exitCode !== null) return;
    const [peakMiB, cpuSec] = [peakMiBOf, cpuSecOf].map((read) => tryReading(() => read(running.child.pid!)));
    Object.assign(used, { peakMiB: peakMiB ?? used.peakMiB, cpuSec: cpuSec ?? used.cpuSec });
  }, 250);
  const out = await running.output().finally(() => clearInterval(timer));
  return { out, ...used };
}

/** A process can end between two readings. */
function tryReading(read: () => number): number | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

async function startNode({ chain, past }: Stage, closing: Closing) {
  const node = await startProvider({ url: chain.url, aged: past.node });
  closing.add(() => node.close());
  return node;
}

/** `prove` and `audit` read the whole history without kept events, and check the last day's published files. */
async function measureCheck(
  name: keyof typeof HEAP_MB,
  ...[stage, closing, , age]: Parameters<Measure>
): Promise<Row[]> {
  const { folder, deploymentFile, filesFolder, lastDayEpoch, past, lotCount } = stage;
  const node = await startNode(stage, closing);
  const place = ["--deployment", deploymentFile, "--rpc", node.url, "--files", filesFolder];
  const expected = {
    prove: `${past.hours.length + REAL_COUNT} reports, 0 faults, 0 not checked`,
    audit: `24 reports, 0 skips, 0 rolled back, ${24 * lotCount} readings`,
  };
  const args = [name, ...place, "--from", String(lastDayEpoch)];
  const flags = [`--max-old-space-size=${HEAP_MB[name]}`, "--trace-gc", "--trace-gc-ignore-scavenger"];
  const { out, peakMiB, cpuSec } = await runCommand(stage, { HOME: folder }, args, flags);
  if (!out.includes(expected[name])) throw new Error(out.slice(-2_000));
  const heapsMb = [...out.matchAll(/Mark-Compact.*? -> ([\d.]+)/g)].map(([, size]) => Number(size));
  const value = Math.round(Math.max(...heapsMb));
  const row = rowOf({ name: `${name} after ${age}, heap in use`, unit: "MB", value, target: HEAP_MB[name] });
  return [{ ...row, note: `${peakMiB} MiB in all, ${Math.round(cpuSec)} s, ${node.calls.length} calls` }];
}

/** The keeper previews the month's end. */
async function measureKeeper(...[stage, closing, , age]: Parameters<Measure>): Promise<Row[]> {
  const node = await startNode(stage, closing);
  const { out, peakMiB } = await runCommand(stage, keeperVariables(stage, node.url), ["keeper", "--dry-run"]);
  if (out.match(/^would settle /gm)?.length !== stage.lotCount) throw new Error(out.slice(0, 2_000));
  return [rowOf({ name: `the keeper after ${age}, peak memory`, unit: "MiB", value: peakMiB, target: SERVICE_MIB })];
}

/** The API answers each public route once. */
async function measureApi(...[stage, closing, say, age]: Parameters<Measure>): Promise<Row[]> {
  const { folder, deploymentFile, filesFolder } = stage;
  const node = await startNode(stage, closing);
  const { dataDir, databaseUrl } = await storePast(stage);
  say("the API's database is filled");
  const variables = {
    RACKBOND_MODE: "development",
    RACKBOND_DEPLOYMENT: deploymentFile,
    RACKBOND_RPC_URL: node.url,
    RACKBOND_DATA: dataDir,
    RACKBOND_FILES: filesFolder,
    DATABASE_URL: databaseUrl,
    // All requests come from one address, and within a minute.
    RACKBOND_CHAIN_READS_PER_DAY: "10000000",
    RACKBOND_REQUESTS_PER_MINUTE: "1000000",
  };
  const api = await startService(folder, variables, "api");
  try {
    await untilReady(api.url);
    const readyMiB = peakMiBOf(api.child.pid!);
    say(`the API is ready, with ${readyMiB} MiB`);
    const paths = await readPaths(api.url, (line) => /status 5/.test(line) && say(line));
    const value = peakMiBOf(api.child.pid!);
    const row = rowOf({ name: `the API after ${age}, peak memory`, unit: "MiB", value, target: SERVICE_MIB });
    return [{ ...row, note: `${readyMiB} MiB when it was ready, and then ${paths.length} routes` }];
  } catch (error) {
    throw new Error(api.transcript().slice(-2_000), { cause: error });
  } finally {
    await api.stop();
  }
}

async function measureMonthEnd(stage: Stage, closing: Closing, say: Log): Promise<Row[]> {
  const { lotCount } = stage;
  const watched = await startKeeperNode(stage, closing);
  const { peakMiB } = await runCommand(stage, keeperVariables(stage, watched.node.url), ["keeper", "--once"]);
  const counts = Map.groupBy(watched.namesOf(), (name) => name);
  for (const [name, { length }] of counts) say(`${length} × ${name}: ${await watched.sumGas(name)} gas`);
  if (["settle", "observe"].some((name) => counts.get(name)?.length !== lotCount))
    throw new Error("a lot was left out");
  const methods = [...Map.groupBy(watched.node.calls, ({ method }) => method)];
  say(methods.map(([method, { length }]) => `${length} × ${method}`).join(", "));
  const name = `a month's end of ${lotCount} leases`;
  const recordGas = await watched.sumGas("record");
  const gas = rowOf({ name: `${name}, recording`, unit: "gas", value: recordGas, target: LOT_GAS * lotCount });
  const callCount = watched.node.calls.length;
  return [
    { ...gas, note: `${await watched.sumGas()} for all ${watched.namesOf().length} transactions` },
    rowOf({ name: `${name}, the node`, unit: "calls", value: callCount, target: LEASE_CALL_COUNT * lotCount }),
    rowOf({ name: `${name}, peak memory`, unit: "MiB", value: peakMiB, target: SERVICE_MIB }),
  ];
}
