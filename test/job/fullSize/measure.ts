import { readPaths } from "../../../scripts/bench/api.ts";
import { rowOf, type Row } from "../../../scripts/bench/rows.ts";
import { cpuSecOf, peakMiBOf } from "../../../scripts/bench/usage.ts";
import { startProvider } from "../../../scripts/rehearse/provider.ts";
import { openClosing, type Closing } from "../../../server/base/closing.ts";
import { BETWEEN_COUNT } from "../../../server/keeper/loanWatch.ts";
import { MAX_REPORTED_LOTS } from "../../../server/protocol/telemetry/lotList.ts";
import { launch, type Variables } from "../../../world/launch.ts";
import { PROGRAM, startService, untilReady } from "../../worlds/commands.ts";
import { keeperVariables, startKeeperNode } from "./monthEnd.ts";
import { MONTH_DAY_COUNT, setStage, type Stage } from "./stage.ts";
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

export function monthRows(log: Log, lotCount = MAX_REPORTED_LOTS): Promise<Row[]> {
  return onStage(lotCount, MONTH_DAY_COUNT, log, async (stage, closing, say) => [
    ...(await measureChecks(stage, "a month", closing, say)),
    ...(await measureServices(stage, "a month", closing, say)),
    ...(await measureMonthEnd(stage, closing, say)),
  ]);
}

export function yearsRows(log: Log, lotCount = MAX_REPORTED_LOTS): Promise<Row[]> {
  return onStage(lotCount, YEARS_DAY_COUNT, log, async (stage, closing, say) => [
    ...(await measureChecks(stage, "three years", closing, say)),
    ...(await measureServices(stage, "three years", closing, say)),
  ]);
}

async function onStage(
  lotCount: number,
  dayCount: number,
  log: Log,
  measure: (stage: Stage, closing: Closing, say: Log) => Promise<Row[]>,
): Promise<Row[]> {
  const closing = openClosing();
  const say = (line: string) => log(`${process.uptime().toFixed(0).padStart(4)} s  ${line}`);
  try {
    return await measure(await setStage(lotCount, dayCount, closing, say), closing, say);
  } finally {
    await closing.close();
  }
}

/** Runs a command to its end. Its use of the machine is read while it runs. */
async function runCommand({ folder }: Stage, variables: Variables, args: string[], say: Log, flags: string[] = []) {
  const running = launch([process.execPath, ...flags, PROGRAM, ...args], { folder, variables });
  const used = { peakMiB: 0, cpuSec: 0 };
  const timer = setInterval(() => {
    if (running.child.exitCode !== null) return;
    const [peakMiB, cpuSec] = [peakMiBOf, cpuSecOf].map((read) => tryReading(() => read(running.child.pid!)));
    Object.assign(used, { peakMiB: peakMiB ?? used.peakMiB, cpuSec: cpuSec ?? used.cpuSec });
  }, 100);
  const out = await running.output().finally(() => clearInterval(timer));
  say(`${args[0]}: ${used.peakMiB} MiB, ${used.cpuSec} s of processor time`);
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
async function measureChecks(stage: Stage, age: string, closing: Closing, say: Log): Promise<Row[]> {
  const { deploymentFile, filesFolder, lastDayEpoch, past, lotCount } = stage;
  const node = await startNode(stage, closing);
  const place = ["--deployment", deploymentFile, "--rpc", node.url, "--files", filesFolder];
  const expected = {
    prove: `${past.hours.length + 25} reports, 0 faults, 0 not checked`,
    audit: `24 reports, 0 skips, 0 rolled back, ${24 * lotCount} readings`,
  };
  const rows = [];
  for (const name of ["prove", "audit"] as const) {
    const args = [name, ...place, "--from", String(lastDayEpoch)];
    const flags = [`--max-old-space-size=${HEAP_MB[name]}`, "--trace-gc", "--trace-gc-ignore-scavenger"];
    node.calls.length = 0;
    const { out, peakMiB, cpuSec } = await runCommand(stage, { HOME: stage.folder }, args, say, flags);
    if (!out.includes(expected[name])) throw new Error(out.slice(-2_000));
    const heapsMb = [...out.matchAll(/Mark-Compact.*? -> ([\d.]+)/g)].map(([, size]) => Number(size));
    const value = Math.round(Math.max(...heapsMb));
    const row = rowOf({ name: `${name} after ${age}, heap in use`, unit: "MB", value, target: HEAP_MB[name] });
    rows.push({ ...row, note: `${peakMiB} MiB in all, ${Math.round(cpuSec)} s, ${node.calls.length} calls` });
    say(JSON.stringify(rows.at(-1)));
  }
  return rows;
}

/** The keeper previews the month's end, and the API answers each public route once. */
async function measureServices(stage: Stage, age: string, closing: Closing, say: Log): Promise<Row[]> {
  const { folder, deploymentFile, filesFolder, lotCount } = stage;
  const node = await startNode(stage, closing);
  const keeper = await runCommand(stage, keeperVariables(stage, node.url), ["keeper", "--dry-run"], say);
  if (keeper.out.match(/^would settle /gm)?.length !== lotCount) throw new Error(keeper.out.slice(0, 2_000));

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
    const paths = await readPaths(api.url, (line) => /status 5/.test(line) && say(line));
    const apiMiB = peakMiBOf(api.child.pid!);
    say(`api: ${apiMiB} MiB after ${paths.length} routes`);
    return [
      rowOf({ name: `the keeper after ${age}, peak memory`, unit: "MiB", value: keeper.peakMiB, target: SERVICE_MIB }),
      rowOf({ name: `the API after ${age}, peak memory`, unit: "MiB", value: apiMiB, target: SERVICE_MIB }),
    ];
  } catch (error) {
    throw new Error(api.transcript().slice(-2_000), { cause: error });
  } finally {
    await api.stop();
  }
}

async function measureMonthEnd(stage: Stage, closing: Closing, say: Log): Promise<Row[]> {
  const { lotCount } = stage;
  const watched = await startKeeperNode(stage, closing);
  const { peakMiB } = await runCommand(stage, keeperVariables(stage, watched.node.url), ["keeper", "--once"], say);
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
    // The liquidation follows an approval.
    rowOf({
      name: `${name}, a liquidation's delay`,
      unit: "transactions",
      value: watched.countDelay(),
      target: BETWEEN_COUNT + 2,
    }),
    rowOf({ name: `${name}, peak memory`, unit: "MiB", value: peakMiB, target: SERVICE_MIB }),
  ];
}
