import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { ZeroAddress, toBeHex } from "ethers";

import { buildApp } from "../../server/api/app.ts";
import { openClosing, type Closing } from "../../server/base/closing.ts";
import { loadConfig } from "../../server/base/config.ts";
import { until } from "../../server/base/until.ts";
import { insertBlocks, insertEvents } from "../../server/chain/events.ts";
import { busyFleet } from "../../server/cli/measure/busyFleet.ts";
import { startProgram } from "../../server/local.ts";
import type { Hex } from "../../server/protocol/bytes.ts";
import { aggregate, initialState, type Carry } from "../../server/protocol/telemetry/aggregate.ts";
import { identityAnchor } from "../../server/protocol/telemetry/identity.ts";
import { identityLines } from "../../server/protocol/telemetry/identityTree.ts";
import { addMeter, emptyMeter, packMeter, type Meter } from "../../server/protocol/telemetry/meter.ts";
import { readingSetLines } from "../../server/protocol/telemetry/publication.ts";
import { readingDomain } from "../../server/protocol/telemetry/reading.ts";
import { meterWordsOf } from "../../server/protocol/telemetry/report.ts";
import { MILLI, epochEndAt, floorCarry, floorWh } from "../../server/protocol/units.ts";
import { readRecord, readRecordRows } from "../../server/readmodel/record/answers.ts";
import { startRecorder } from "../../server/readmodel/record/recorder.ts";
import type { Sources } from "../../server/readmodel/readmodel.ts";
import { viewsOf } from "../../server/readmodel/views.ts";
import { openFiles } from "../../server/store/files.ts";
import { openStore } from "../../server/store/store.ts";
import { diceOf } from "../chaos/dice.ts";
import { readingOf, remember, signed, simulateFleet } from "../chaos/fleet.ts";
import { CHAOS_FACTORS, layGround } from "../chaos/ground.ts";
import { askChain } from "../chaos/pace.ts";
import { rowOf, type Row } from "./rows.ts";
import { postReading } from "./strangers.ts";
import { cpuSecOf } from "./usage.ts";

// What the service record costs: an answer, and a day that is added while oracles report. It needs Linux.

const SEED = "record";
const FIRST_EPOCH = BigInt(Date.UTC(2025, 0) / 3_600_000);
/** The hours of a lot take turns among this many files. */
const FILE_COUNT = 3;
const [ANSWER_COUNT, REPORT_COUNT] = [10, 7];
/** Ten times the GPUs may take this many times as long. */
const MOST_GROWTH = 15;
/** A round of the oracles' vote in this program. */
const ROUND_MS = 1_000;

type Log = (line: string) => void;

export async function recordRows(log: Log): Promise<Row[]> {
  const closing = openClosing();
  return await measure(closing, log).finally(() => closing.close());
}

async function measure(closing: Closing, log: Log): Promise<Row[]> {
  const folder = mkdtempSync(join(tmpdir(), "rackbond-record-"));
  closing.add(() => rmSync(folder, { recursive: true, force: true }));
  const fleet = simulateFleet(SEED, 1, 8, 8);
  const ground = await layGround(folder, SEED, fleet);
  closing.add(() => ground.close());
  const { chain, deployment, postgres } = ground;
  const program = await startProgram({
    deployment,
    rpcUrl: chain.url,
    factors: CHAOS_FACTORS,
    store: { dataDir: join(folder, "program"), databaseUrl: postgres.urlOf(0, postgres.port) },
    oracleKeys: ground.reportKeys.map(({ privateKey }) => privateKey),
    transmitterKey: ground.gasKeys[0]!.privateKey,
    keeperKey: ground.gasKeys[1]!.privateKey,
    agents: [],
    api: { host: "127.0.0.1", port: 0 },
  });
  closing.add(() => program.stop());
  const domain = readingDomain(BigInt(deployment.chainId), deployment.addresses.telemetry);
  const dice = diceOf(SEED, "readings");
  const databasePid = parseInt(readFileSync(join(folder, "postgres", "postgres", "postmaster.pid"), "latin1"));

  /** The processor time of all threads of this process, and of the database. */
  const countMs = async (work: () => Promise<unknown>): Promise<number> => {
    const read = () => (process.cpuUsage().user + process.cpuUsage().system) / 1000 + 1000 * cpuSecOf(databasePid);
    const beforeMs = read();
    await work();
    return Math.round(read() - beforeMs);
  };

  /** The median time on the clock from an hour's end to its report on the chain. */
  const timeReports = async (): Promise<number> => {
    const times = [];
    for (let count = 0; count < REPORT_COUNT; count++) {
      const epoch = program.nextEpoch();
      await askChain(chain.url, "evm_mine", [Number(epochEndAt(epoch))]);
      await program.follow();
      const startMs = performance.now();
      for (const node of fleet[0]!.nodes) {
        const one = signed(domain, readingOf(node, epoch, dice), node.key);
        remember(node, one);
        await postReading(program, one.json);
      }
      await program.closeEpoch(epochEndAt(epoch));
      times.push(performance.now() - startMs);
    }
    return Math.round(times.sort((a, b) => a - b)[REPORT_COUNT >> 1]!);
  };

  const open = async (gpuCount: number, databaseIndex: number) => {
    const place = {
      dataDir: join(folder, String(gpuCount)),
      databaseUrl: postgres.urlOf(databaseIndex, postgres.port),
    };
    const lot = await openToldLot(place, gpuCount, domain, closing, log);
    const app = await buildApp({
      config: loadConfig({ RACKBOND_LOG: "error" }),
      sources: { ...program.sources, ...lot.sources },
    });
    closing.add(() => app.close());
    /** What the page asks for: the summary, 50 GPUs, and the months of one. */
    const askPage = async () => {
      const ask = async (route: string) => {
        const answer = await app.inject(`/v1/lots/1/record${route}`);
        if (answer.statusCode !== 200) throw new Error(answer.body);
        return answer.json<{ isSameAsMeter?: boolean; items: { deviceId: string }[] }>();
      };
      if ((await ask("")).isSameAsMeter !== true) throw new Error("the record differs from the meter");
      await ask(`/gpus?hasMonths=true&deviceId=${(await ask("/gpus")).items[0]!.deviceId}`);
    };
    const timePage = async () => {
      await askPage(); // compiles the routes' schemas
      const askAll = async () => {
        for (let count = 0; count < ANSWER_COUNT; count++) await askPage();
      };
      return Math.round((await countMs(askAll)) / ANSWER_COUNT);
    };
    return { ...lot, timePage };
  };

  const year = await open(1_000, 1);
  await year.reportDays(365);
  log(`a year of 1,000 GPUs is added in ${await countMs(year.add)} ms`);
  const rows = [rowOf({ name: "record, a year of 1,000 GPUs", unit: "ms", value: await year.timePage(), target: 300 })];

  /** The first day makes the rows, and the second one, which is measured, adds to them. */
  const timeDay = async (lot: typeof year, meanwhile?: () => Promise<unknown>) => {
    await lot.reportDays(1);
    await lot.add(meanwhile);
    await lot.reportDays(1);
    return await countMs(lot.add);
  };
  const smallMs = await timeDay(await open(10_000, 2));
  const large = await open(100_000, 3);
  await timeReports(); // warms up
  const aloneMs = await timeReports();
  let besideMs = NaN;
  const largeMs = await timeDay(large, async () => (besideMs = await timeReports()));
  const small = { name: "10,000 GPUs", value: smallMs };
  const alone = { name: "nothing added", value: aloneMs };
  return [
    ...rows,
    rowOf({ name: "record, 100,000 GPUs", unit: "ms", value: await large.timePage(), target: 1_000 }),
    rowOf({
      name: "record, adding a day of 100,000 GPUs",
      unit: "ms",
      value: largeMs,
      peer: small,
      target: MOST_GROWTH * smallMs,
    }),
    rowOf({ name: "record, a report meanwhile", unit: "ms", value: besideMs, peer: alone, target: aloneMs + ROUND_MS }),
  ];
}

/** One lot whose events are written to a database without a chain. */
async function openToldLot(
  place: { dataDir: string; databaseUrl: string },
  gpuCount: number,
  domain: Hex,
  closing: Closing,
  log: Log,
) {
  log(`making the readings of ${gpuCount} GPUs`);
  const store = await openStore(place);
  closing.add(() => store.close());
  const files = await openFiles(join(place.dataDir, "files"));
  const view = viewsOf(store);
  const { lots, readingsOf } = busyFleet(gpuCount, domain);
  const lot = { ...lots[0]!, gpuCount: BigInt(gpuCount) };
  const devices = Array.from({ length: gpuCount }, (_, index) => ({
    name: `SERIAL-${1e6 + index}`,
    nodeId: BigInt(1 + (index >> 3)),
  }));
  const anchors = devices.map(({ name }) => identityAnchor(name));
  const hours: { dataHash: Hex; growth: Meter; carry: Carry }[] = [];
  for (let epoch = FIRST_EPOCH; hours.length < FILE_COUNT; epoch++) {
    const readings = readingsOf(epoch).map(({ reading, ...rest }) => {
      const first = 8 * (Number(reading.nodeId) - 1);
      const own = reading.devices.map((device, at) => ({
        ...device,
        deviceIndex: first + at,
        deviceId: anchors[first + at]!,
      }));
      return { ...rest, reading: { ...reading, lotId: 1n, devices: own } };
    });
    const { dataHash, state } = aggregate(epoch, initialState(epoch), [lot], readings);
    await files.put("readings", dataHash, readingSetLines(epoch, state, readings));
    hours.push({ dataHash, growth: state.lots[0]!.meter, carry: state.lots[0]!.carry });
  }

  let [block, epoch, meter] = [0n, FIRST_EPOCH, emptyMeter(lot.gpuCount)];
  let [energy, active] = [floorWh(0n, 0n), floorWh(0n, 0n)];
  const tell = async (contract: "registry" | "telemetry", name: string, time: bigint, args: object) => {
    const hash = toBeHex(++block, 32) as Hex;
    await insertBlocks(store.db, [{ number: block, hash, time }]);
    await insertEvents(store.db, [
      { block, logIndex: 0, txHash: hash, address: ZeroAddress, contract, name, args: args as never },
    ]);
  };
  const identityRoot = toBeHex(1, 32) as Hex;
  await files.put("identities", identityRoot, identityLines(devices));
  await tell("telemetry", "Opened", 1n, { challengeSec: "0" });
  await tell("registry", "LotRegistered", 1n, { lotId: "1", lot: { identityRoot } });

  const sources: Pick<Sources, "record" | "recordRows"> = {
    record: (lotId) => view((now) => readRecord(now, lotId)),
    recordRows: (lotId, query) => view((now) => readRecordRows(now, lotId, query)),
  };
  const isAdded = async () => {
    const { rows } = await store.db.query("select from lot_records where months like $1", [
      `%"toEpoch":${epoch - 1n},%`,
    ]);
    return rows.length === 1 && (await sources.record(1n))!.gaps.length === 0;
  };
  return {
    sources,
    async reportDays(dayCount: number) {
      for (let count = 0; count < 24 * dayCount; count++, epoch++) {
        const { dataHash, growth, carry } = hours[count % FILE_COUNT]!;
        // As in the oracles' own sums, the parts of a Wh and of a second go on to the next hour.
        [energy, active] = [
          floorWh(carry.gpuMJ, energy.remainder),
          floorCarry(carry.smActiveMilliSec, active.remainder, MILLI),
        ];
        const carried = { ...emptyMeter(0n), gpuEnergyWh: energy.quotient, smActiveGpuSec: active.quotient };
        meter = addMeter(addMeter(meter, carried), growth);
        const report = {
          dataHash,
          devicesReportingCount: String(growth.reportingCount),
          meterWords: meterWordsOf([packMeter(1n, lot.tdpW, meter)]),
        };
        const filing = { epoch: String(epoch), submittedAt: String(epochEndAt(epoch)), reportHash: toBeHex(epoch, 32) };
        await tell("telemetry", "Submitted", epochEndAt(epoch), { ...filing, report });
      }
      await store.db.query("analyze");
    },
    /** Runs the API's own background work until the last day is stored. `meanwhile` must end before that. */
    add: async (meanwhile?: () => Promise<unknown>) => {
      const followed = {
        store,
        archive: { place: { filesFolder: files.folder } },
        follower: { isCurrent: () => true },
      };
      const stop = startRecorder(followed, place, log);
      await meanwhile?.();
      if (meanwhile !== undefined && (await isAdded())) throw new Error("the day was added before the reports ended");
      await until(isAdded, "the last day", { limitMs: 3_600_000, everyMs: 1_000 }).finally(stop);
    },
  };
}
