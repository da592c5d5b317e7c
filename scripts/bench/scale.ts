import { cpSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { openClosing, toldToEnd, type Closing } from "../../server/base/closing.ts";
import { freePort } from "../../server/base/freePort.ts";
import { readingDomain } from "../../server/protocol/telemetry/reading.ts";
import { epochEndAt } from "../../server/protocol/units.ts";
import { launch } from "../../world/launch.ts";
import { until } from "../../world/until.ts";
import { diceOf } from "../chaos/dice.ts";
import { readingOf, signed, simulateFleet } from "../chaos/fleet.ts";
import { layGround, publishIdentities, type Ground } from "../chaos/ground.ts";
import { askChain } from "../chaos/pace.ts";
import { ROOT } from "../packages/files.ts";
import { ORACLE_HOST, postLine, sendAsAgents } from "./agents.ts";
import type { BenchOptions } from "./command.ts";
import { floorSecOf } from "./floor.ts";
import { rowOf, type Row } from "./rows.ts";
import { cpuSecOf, peakMiBOf } from "./usage.ts";

// One hour of a fleet, from single agents through the vote of four oracle processes to the chain. It needs Linux.

const PROGRAM = "server/cli/rackbond.ts";
const SEED = "scale";
const BOARDS = 8;
const LOT_GPUS = 10_000;
/** An oracle may take 1 GiB for this many GPUs. */
const GIB_GPUS = 250_000;
/** Ten times the GPUs may cost twelve times as much. */
const GROWTH = 1.2;
/** The goal for the processor time of taking in readings, as a multiple of a bare server's. */
const TIMES_THE_FLOOR = 2.5;
const PATIENCE_MS = 900_000;

type Log = (line: string) => void;
type Seat = Awaited<ReturnType<typeof seatOf>>;
type Hour = Awaited<ReturnType<typeof measureHour>>;

/** The rows of each size, and the growth from each size to the next. */
export async function scaleRows(log: Log, options: Pick<BenchOptions, "gpus" | "graceSec">): Promise<Row[]> {
  const { gpus: sizes = [GIB_GPUS] } = options;
  const rows: Row[] = [];
  const stopped = toldToEnd().then(() => Promise.reject(new Error("the measurement was stopped")));
  let before: Hour | undefined;
  for (const gpus of sizes.toSorted((a, b) => a - b)) {
    const graceSec = options.graceSec ?? Math.max(120, (120 * gpus) / 100_000);
    const closing = openClosing();
    const hour = await Promise.race([measureHour(gpus, graceSec, closing, log), stopped]).finally(() =>
      closing.close(),
    );
    log(JSON.stringify(hour));
    const add = (what: string, unit: string, value: number, target: number) =>
      rows.push(rowOf({ name: `${gpus.toLocaleString("en-US")} GPUs, ${what}`, unit, value, target }));
    add("all delivered after", "s", hour.deliveredSec, graceSec);
    add("decided in", "round", hour.round, 0);
    add("not counted", "GPUs", gpus - hour.countedGpus, 0);
    add("memory of an oracle", "MiB", hour.peakMiB, 1024 * Math.max(1, gpus / GIB_GPUS));
    add("intake beside its floor", "times", tenths(hour.ingestCpuSec / hour.floorCpuSec), TIMES_THE_FLOOR);
    if (before !== undefined) {
      const most = (GROWTH * gpus) / before.gpus;
      add("growth of processor time", "times", hour.cpuSec / before.cpuSec, most);
      add("growth of memory", "times", hour.peakMiB / before.peakMiB, most);
    }
    before = hour;
  }
  return rows;
}

async function measureHour(gpus: number, graceSec: number, closing: Closing, log: Log) {
  const { ground, lines } = await layFleet(gpus, closing);
  log(`${lines.length} hosts are registered`);
  const seats = await Promise.all(ground.reportKeys.map(seatOf));
  const ports = seats.map(({ port }) => port);
  const oracles = seats.map((_, index) => startOracle(ground, index, seats, graceSec, closing));
  await Promise.all(oracles.map(({ ready }) => ready(undefined, PATIENCE_MS)));
  /** Waits until a query has a row at every oracle, and returns each one's `value`. */
  const fromAll = async (query: string): Promise<number[]> => {
    const values = async () => {
      if (oracles.some(({ child }) => (child.exitCode ?? child.signalCode) !== null))
        throw new Error("an oracle ended");
      const all = await Promise.all(oracles.map((_, index) => ground.postgres.run(index, query).catch(() => [])));
      return all.every((rows) => rows.length > 0) && all.map(([row]) => Number(row!["value"]));
    };
    return await until(values, `a row at every oracle from ${query}`, { limitMs: PATIENCE_MS, everyMs: 1000 });
  };
  const mine = (at: number) => askChain(ground.chain.url, "evm_mine", [at]);
  const endAt = Number(epochEndAt(ground.startEpoch));
  await mine(endAt);
  await fromAll(`select 1 as value from blocks where time >= ${endAt}`);
  // An oracle loads the registry once after its start. That is no part of a usual hour.
  await Promise.all(ports.map((port) => postLine(port, lines[0]!, PATIENCE_MS)));
  const usedSec = () => oracles.map(({ child }) => cpuSecOf(child.pid!));
  for (let last = 0; meanOf(usedSec()) - last > 0.2;) {
    last = meanOf(usedSec());
    await sleep(2000);
  }
  log("the hour ends");

  // The chain's time stands while the agents send, for the grace at most, and then jumps to the cut-off.
  const [endMs, idleSec] = [Date.now(), usedSec()];
  const failures = await sendAsAgents(ports, lines, endMs + 1000 * graceSec);
  const [cutOffMs, sentSec] = [Date.now(), usedSec()];
  log("the vote begins");
  await mine(endAt + graceSec);
  const counted = await fromAll("select body::json ->> 'devicesReportingCount' as value from reports");
  const decisions = await Promise.all(
    oracles.map((_, index) => ground.postgres.run(index, "select quorum -> 0 ->> 'round' as round from decisions")),
  );
  const used = usedSec().map((endSec, index) => ({
    ingestCpuSec: tenths(sentSec[index]! - idleSec[index]!),
    cpuSec: tenths(endSec - idleSec[index]!),
    peakMiB: peakMiBOf(oracles[index]!.child.pid!),
  }));
  return {
    gpus,
    graceSec,
    failures,
    deliveredSec: (cutOffMs - endMs) / 1000,
    round: Math.max(...decisions.flat().map(({ round }) => Number(round))),
    countedGpus: Math.min(...counted),
    notedAfterSec: (Date.now() - cutOffMs) / 1000,
    ingestCpuSec: tenths(meanOf(used.map(({ ingestCpuSec }) => ingestCpuSec))),
    cpuSec: tenths(meanOf(used.map(({ cpuSec }) => cpuSec))),
    peakMiB: Math.max(...used.map(({ peakMiB }) => peakMiB)),
    oracles: used,
    floorCpuSec: tenths(lines.length * (await floorSecOf(ground.postgres.urlOf(0, ground.postgres.port), BOARDS))),
  };
}

const meanOf = (values: readonly number[]) => values.reduce((sum, value) => sum + value, 0) / values.length;
const tenths = (value: number) => Number(value.toFixed(1));

/** An oracle's ports. */
async function seatOf() {
  return { port: await freePort(), peerPort: await freePort() };
}

/** Registers a fleet, publishes its identities as files, and signs its first hour. */
async function layFleet(gpus: number, closing: Closing): Promise<{ ground: Ground; lines: string[] }> {
  const folder = mkdtempSync(join(tmpdir(), "rackbond-scale-"));
  closing.add(() => rmSync(folder, { recursive: true, force: true }));
  const fleet = simulateFleet(SEED, gpus / LOT_GPUS, LOT_GPUS / BOARDS, BOARDS);
  const ground = await layGround(folder, SEED, fleet);
  closing.add(() => ground.close());
  const { deployment, startEpoch } = ground;
  writeFileSync(ground.deploymentFile, JSON.stringify({ ...deployment, identities: [] }));
  await publishIdentities(join(folder, "files"), fleet);
  const domain = readingDomain(BigInt(deployment.chainId), deployment.addresses.telemetry);
  const dice = diceOf(SEED, "readings");
  const lines = fleet.flatMap(({ nodes }) =>
    nodes.map((node) => JSON.stringify(signed(domain, readingOf(node, startEpoch, dice), node.key).json)),
  );
  return { ground, lines };
}

function startOracle(ground: Ground, index: number, seats: readonly Seat[], graceSec: number, closing: Closing) {
  const { port, peerPort } = seats[index]!;
  const data = join(ground.folder, `oracle${index}`);
  cpSync(join(ground.folder, "files"), join(data, "files"), { recursive: true });
  const variables = {
    RACKBOND_CLOCK: "chain",
    RACKBOND_GRACE_SEC: String(graceSec),
    RACKBOND_DEPLOYMENT: ground.deploymentFile,
    RACKBOND_RPC_URL: ground.chain.url,
    RACKBOND_REPORT_KEY: `plain:${ground.reportKeys[index]!.privateKey}`,
    RACKBOND_GAS_KEY: `plain:${ground.gasKeys[index]!.privateKey}`,
    RACKBOND_PEERS: seats.map((seat) => `http://${ORACLE_HOST}:${seat.peerPort}`).join(","),
    RACKBOND_DATA: data,
    DATABASE_URL: ground.postgres.urlOf(index, ground.postgres.port),
    RACKBOND_HOST: ORACLE_HOST,
    RACKBOND_PORT: String(port),
    RACKBOND_PEER_PORT: String(peerPort),
  };
  const oracle = launch([process.execPath, join(ROOT, PROGRAM), "oracle"], { variables });
  oracle.child.stderr!.pipe(process.stderr);
  closing.add(() => oracle.stop("SIGKILL"));
  return oracle;
}
