import { execFile } from "node:child_process";
import type { DSAEncoding } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { Worker } from "node:worker_threads";

import { Command, InvalidArgumentError } from "commander";
import { SigningKey } from "ethers";

import { Telemetry__factory } from "../../../types/factories/telemetry/Telemetry__factory.ts";
import { cpuMicroSec } from "../../base/cpuTime.ts";
import { openClosing } from "../../base/closing.ts";
import { Failure } from "../../base/failure.ts";
import { openVerifierPool, type VerifierPool } from "../../ingest/verifierPool.ts";
import { openFiles } from "../../store/files.ts";
import { readingsOf } from "../../store/queries.ts";
import { lotAt } from "../../chain/roster.ts";
import { openStore, urlOfEmbedded, type Store } from "../../store/store.ts";
import { aggregate, initialState } from "../../protocol/telemetry/aggregate.ts";
import { ZERO_BYTES32 } from "../../protocol/bytes.ts";
import { packSigned, readingOfBody } from "../../protocol/telemetry/packed.ts";
import { readingSetLines } from "../../protocol/telemetry/publication.ts";
import type { SignedReadingJson } from "../../protocol/telemetry/reading.ts";
import { buildReport, reportDigestOf } from "../../protocol/telemetry/report.ts";
import { structOf } from "../../protocol/typed.ts";
import { DESCRIPTIONS } from "../descriptions.ts";
import { measureArchive, measureProof, type ArchiveSize } from "./archive.ts";
import {
  CHAIN_ID,
  DOMAIN,
  EPOCH,
  ORACLE_ID,
  TELEMETRY,
  ingestOf,
  linesIn,
  readFleet,
  type Fleet,
} from "./madeFleet.ts";
import { sendToReplicas } from "./replicas.ts";
import { measureSealing } from "./sealing.ts";
import { watchMemory, type MemoryWatch } from "./memory.ts";

// Measures this machine as an oracle with an invented fleet. The code is the oracle's own. The readings come from
// files, in the form in which agents send them.

/** Batches that are sent at the same time. */
const AT_ONCE = 6;
const WARM_UP_COUNT = 3;
const PASS_COUNT = 5;
const GRACE_SEC = 120;
const BARE_MS = 2_000;

export interface MeasureOptions {
  readonly nodes: number;
  readonly boards: number;
  readonly lots: number;
  readonly threads: number;
}

type Print = (row: Record<string, unknown>) => void;

/** `rackbond measure`: how many readings per second this machine accepts, and how long an epoch takes. */
export function measureCommand(): Command {
  const print: Print = (row) => process.stdout.write(`${JSON.stringify(row)}\n`);
  const sized = (name: string, what: string, nodes: number) =>
    new Command(name)
      .description(what)
      .option("--nodes <n>", "number of nodes (GPU hosts)", count, nodes)
      .option("--boards <n>", "GPUs per node", count, 8)
      .option("--lots <n>", "number of lots that the nodes belong to", count, 100)
      .option("--threads <n>", "threads that verify readings", count, 2);
  return new Command("measure")
    .description(DESCRIPTIONS.measure)
    .addCommand(
      new Command("archive")
        .description("days of archiving and pruning, with the archive away for an hour; fails if a target is missed")
        .option("--gpus <n>", "number of GPUs", count, 10_000)
        .option("--days <n>", "number of days, at least 12", count, 90)
        .action((size: ArchiveSize) => measureArchive(size, print)),
    )
    .addCommand(
      new Command("proof")
        .description("size of an archived hour, and time for its first proof; fails if a target is missed")
        .option("--gpus <n>", "number of GPUs", count, 1_000_000)
        .action(({ gpus }: ArchiveSize) => measureProof(gpus, print)),
    )
    .addCommand(
      new Command("sealing")
        .description("what a sealed reading costs an agent and an oracle, beside an open one")
        .option("--nodes <n>", "number of nodes (GPU hosts)", count, 1_024)
        .action(({ nodes }: MeasureOptions) => measureSealing(nodes, print)),
    )
    .addCommand(
      sized("ingest", "readings verified and stored per second, compared with signature checks alone", 20_000).action(
        (options: MeasureOptions) => measureIngest(options, print),
      ),
    )
    .addCommand(
      sized(
        "replicas",
        "single requests to two intakes, one of which is killed; fails if a target is missed",
        125_000,
      ).action((options: MeasureOptions) => measureReplicas(options, print)),
    )
    .addCommand(
      sized("epoch", "time for one epoch: verify, store, aggregate, publish, sign", 125_000).action(
        (options: MeasureOptions) => measureEpoch(options, print),
      ),
    );
}

function count(text: string): number {
  const value = Number(text);
  if (!/^[1-9][0-9]{0,6}$/.test(text)) throw new InvalidArgumentError("must be a whole number from 1 to 9999999");
  return value;
}

/**
 * Measures how many readings per second the oracle's ingest stores in the database, beside bare verifications on as
 * many threads.
 */
export async function measureIngest(options: MeasureOptions, print: Print, bareMs = BARE_MS): Promise<void> {
  await withFleet(options, print, async ({ fleet, store, memory }) => {
    const before = await bareRate(options.threads, bareMs);
    const cpuOf = () => cpuMicroSec(store.embedded?.pid());
    const fromCpu = cpuOf();
    const taken = await takeAll(options, fleet, store);
    const cpuMicroSecPerReading = Math.round((cpuOf() - fromCpu) / taken.count);
    const peak = memory.phase();
    const bare = meanOf([before, await bareRate(options.threads, bareMs)]);
    const [barePerSec, bareCpuMicroSec] = [bare.perSec, Math.round(bare.cpuMicroSec)];
    memory.stop(); // reading /proc takes processor time
    const { packed, beside, der } = await takePacked(options, fleet, store, bareMs);
    print({
      measure: "ingest",
      nodes: options.nodes,
      boards: options.boards,
      threads: options.threads,
      readings: taken.count,
      seconds: taken.seconds,
      readingsPerSec: Math.round(taken.count / taken.seconds),
      bareVerificationsPerSec: Math.round(barePerSec),
      shareOfBare: Number((taken.count / taken.seconds / barePerSec).toFixed(3)),
      // Processor time, including the database's. Other work on the machine changes it less than the time that passes.
      cpuMicroSecPerReading,
      bareCpuMicroSec,
      shareOfBareCpu: Number((bareCpuMicroSec / cpuMicroSecPerReading).toFixed(3)),
      packedReadingsPerSec: Math.round(packed.perSec),
      packedBareVerificationsPerSec: Math.round(beside.perSec),
      packedShareOfBare: Number((packed.perSec / beside.perSec).toFixed(3)),
      packedCpuMicroSecPerReading: Math.round(packed.cpuMicroSec),
      packedShareOfBareCpu: Number((beside.cpuMicroSec / packed.cpuMicroSec).toFixed(3)),
      // Node verifies DER faster, and ingest converts each signature to it.
      derVerificationsPerSec: Math.round(der.perSec),
      packedShareOfDer: Number((packed.perSec / der.perSec).toFixed(3)),
      ...peak,
    });
  });
}

/** Measures one epoch of a fleet, from signed readings to a signed report. Prints a row for each phase. */
export async function measureEpoch(options: MeasureOptions, print: Print): Promise<void> {
  await withFleet(options, print, async ({ fleet, store, memory, folder }) => {
    const startMs = performance.now();
    let [processMiB, databaseMiB, allCpuSeconds] = [0, 0, 0];
    const phase = async <T>(name: string, work: () => Promise<T> | T): Promise<T> => {
      const fromMs = performance.now();
      const fromCpu = cpuMicroSec(store.embedded?.pid());
      const result = await work();
      const cpuSeconds = Number(((cpuMicroSec(store.embedded?.pid()) - fromCpu) / 1e6).toFixed(2));
      allCpuSeconds += cpuSeconds;
      const peak = memory.phase();
      processMiB = Math.max(processMiB, peak.processMiB);
      databaseMiB = Math.max(databaseMiB, peak.databaseMiB);
      print({ measure: "epoch", phase: name, seconds: secondsSince(fromMs), cpuSeconds, ...peak });
      return result;
    };
    memory.phase();
    const { count: takenCount } = await phase("verify and store", () => takeAll(options, fleet, store));
    const verified = await phase("load", () => storedReadings(store, ORACLE_ID));
    const lots = Array.from(fleet.roster.lotIds, (_, place) => lotAt(fleet.roster, place));
    const aggregation = await phase("aggregate and trees", () => aggregate(EPOCH, initialState(EPOCH), lots, verified));
    await phase("publish", async () => {
      const files = await openFiles(join(folder, "files"));
      await files.put("readings", aggregation.dataHash, readingSetLines(EPOCH, aggregation.state, verified));
    });
    const signature = await phase("sign", () => signReport(aggregation));
    const seconds = secondsSince(startMs);
    print({
      measure: "epoch",
      phase: "all",
      nodes: options.nodes,
      boards: Number(aggregation.devicesReportingCount),
      lots: lots.length,
      readings: takenCount,
      seconds,
      cpuSeconds: Number(allCpuSeconds.toFixed(2)),
      processMiB,
      databaseMiB,
      dataHash: aggregation.dataHash,
      signature,
    });
  });
}

/**
 * Takes the readings packed, on threads that have seen the nodes before, as those of a running oracle have. Passes
 * alternate with bare verifications, because a shared machine changes its speed within seconds.
 */
async function takePacked(options: MeasureOptions, { roster, batches }: Fleet, store: Store, bareMs: number) {
  const all = Array.from(batches(), (batch) =>
    Buffer.concat(linesIn(batch).flatMap((line) => packSigned(JSON.parse(line) as SignedReadingJson))),
  );
  const fleet: Fleet = {
    roster,
    *batches() {
      yield* all;
    },
  };
  const pool = openVerifierPool(options.threads);
  let oracleId = ORACLE_ID; // under another number, the same readings are new rows
  const pass = () => takeAll(options, fleet, store, { oracleId: ++oracleId, form: "packed", pool });
  try {
    for (let i = 0; i < WARM_UP_COUNT; i++) await pass();
    const passes: Rate[] = [];
    const ders: Rate[] = [];
    const bares = [await bareRate(options.threads, bareMs)];
    while (passes.length < PASS_COUNT) {
      ders.push(await bareRate(options.threads, bareMs, "der"));
      const [fromCpu, fromMs] = [cpuMicroSec(store.embedded?.pid()), performance.now()];
      await pass();
      passes.push({
        perSec: (1000 * options.nodes) / (performance.now() - fromMs),
        cpuMicroSec: (cpuMicroSec(store.embedded?.pid()) - fromCpu) / options.nodes,
      });
      bares.push(await bareRate(options.threads, bareMs));
    }
    return { packed: meanOf(passes), beside: meanOf(bares), der: meanOf(ders) };
  } finally {
    await pool.stop();
  }
}

/** Compares the report from two intakes, one of which is killed, with the report from one process. */
export async function measureReplicas(options: MeasureOptions, print: Print): Promise<void> {
  await withFleet(options, print, async ({ fleet, store, folder }) => {
    const sent = await sendToReplicas(fleet, folder, urlOfEmbedded(store.embedded!), options.threads);
    await takeAll(options, fleet, store, { oracleId: ORACLE_ID + 1 });
    const lots = Array.from(fleet.roster.lotIds, (_, place) => lotAt(fleet.roster, place));
    const reportOf = async (oracleId: number) => {
      const stored = await storedReadings(store, oracleId);
      return {
        lostCount: options.nodes - stored.length,
        reportHash: digestOf(aggregate(EPOCH, initialState(EPOCH), lots, stored)),
      };
    };
    const [two, one] = [await reportOf(ORACLE_ID), await reportOf(ORACLE_ID + 1)];
    print({ measure: "replicas", nodes: options.nodes, ...sent, ...two, reportHashOfOne: one.reportHash });
    if (two.lostCount > 0 || two.reportHash !== one.reportHash || sent.seconds > GRACE_SEC)
      throw new Failure(
        "Measure_ReplicasMissed",
        `a target is missed: all readings within ${GRACE_SEC} s, and equal hashes; try again on an idle or a larger machine`,
      );
  });
}

async function storedReadings({ db }: Store, oracleId: number) {
  const rows = await readingsOf(db, oracleId, EPOCH);
  return rows.map(({ body, readingHash, signature }) => ({ reading: readingOfBody(body), readingHash, signature }));
}

function signReport(aggregation: Parameters<typeof buildReport>[0]): string {
  return new SigningKey(`0x${"42".repeat(32)}`).sign(digestOf(aggregation)).compactSerialized;
}

function digestOf(aggregation: Parameters<typeof buildReport>[0]): string {
  const report = buildReport(aggregation, ZERO_BYTES32, ZERO_BYTES32, ZERO_BYTES32);
  const struct = structOf(Telemetry__factory.abi, "submit", "report");
  const domain = { name: "Rackbond Telemetry", version: "1", chainId: CHAIN_ID, verifyingContract: TELEMETRY };
  return reportDigestOf(struct, domain, report);
}

function secondsSince(fromMs: number): number {
  return Number(((performance.now() - fromMs) / 1000).toFixed(2));
}

interface Bench {
  readonly fleet: Fleet;
  readonly store: Store;
  readonly memory: MemoryWatch;
  readonly folder: string;
}

/** Makes the fleet and its readings, opens a new store, and removes everything afterwards. */
async function withFleet(options: MeasureOptions, print: Print, work: (bench: Bench) => Promise<void>): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "rackbond-measure-"));
  const closing = openClosing();
  closing.add(() => rmSync(folder, { recursive: true, force: true }));
  try {
    const fromMs = performance.now();
    const { nodes, boards, lots } = options;
    const args = [folder, nodes, boards, lots, EPOCH, DOMAIN].map(String);
    const maker = fileURLToPath(new URL("make.ts", import.meta.url));
    await promisify(execFile)(process.execPath, [maker, ...args]);
    print({
      measure: "input",
      nodes,
      seconds: secondsSince(fromMs),
      note: "generated beforehand; not part of the measurement",
    });
    const fleet = readFleet(folder);
    const store = await openStore({ dataDir: join(folder, "store") });
    closing.add(() => store.close());
    const memory = watchMemory(() => store.embedded?.pid());
    closing.add(() => memory.stop());
    await work({ fleet, store, memory, folder });
  } finally {
    await closing.close();
  }
}

/** Passes all readings to an oracle's ingest, a few batches at a time, as a gateway does. */
async function takeAll(
  { nodes, threads }: MeasureOptions,
  { roster, batches }: Fleet,
  store: Store,
  {
    oracleId = ORACLE_ID,
    form = "lines",
    pool,
  }: { oracleId?: number; form?: "lines" | "packed"; pool?: VerifierPool } = {},
): Promise<{ count: number; seconds: number }> {
  const verifiers = pool ?? openVerifierPool(threads);
  const ingest = ingestOf(roster, store, verifiers, oracleId);
  const fromMs = performance.now();
  let takenCount = 0;
  const source = batches();
  const lane = async () => {
    for (const bytes of source) {
      const taken = await ingest.take(bytes, form, "gateway");
      takenCount += taken.filter(({ outcome }) => outcome === "inserted").length;
    }
  };
  await Promise.all(Array.from({ length: AT_ONCE }, lane));
  const seconds = secondsSince(fromMs);
  if (pool === undefined) await verifiers.stop();
  if (takenCount !== nodes)
    throw new Failure(
      "Measure_NotTaken",
      `only ${takenCount} of ${nodes} readings were accepted; try again on an idle machine, or with fewer --nodes`,
    );
  return { count: takenCount, seconds };
}

/** How many all threads together do in a second, and the processor time of one. */
interface Rate {
  readonly perSec: number;
  readonly cpuMicroSec: number;
}

/** The mean over equal amounts of work, so a quick pass does not outweigh a slow one. */
function meanOf(rates: readonly Rate[]): Rate {
  const mean = (valueOf: (rate: Rate) => number) => rates.reduce((sum, rate) => sum + valueOf(rate), 0) / rates.length;
  return { perSec: 1 / mean(({ perSec }) => 1 / perSec), cpuMicroSec: mean(({ cpuMicroSec }) => cpuMicroSec) };
}

/** The rate at which the threads verify signatures if they do nothing else. The default is the form that nodes send. */
async function bareRate(threads: number, durationMs: number, dsaEncoding: DSAEncoding = "ieee-p1363"): Promise<Rate> {
  const counts = await Promise.all(
    Array.from({ length: threads }, () => {
      const worker = new Worker(new URL("bare.ts", import.meta.url), { workerData: { durationMs, dsaEncoding } });
      return new Promise<{ done: number; usedMicroSec: number; tookMs: number }>((resolve, reject) => {
        worker.once("error", reject);
        worker.once("message", resolve);
      });
    }),
  );
  const done = counts.reduce((sum, one) => sum + one.done, 0);
  const perSec = counts.reduce((sum, one) => sum + (1000 * one.done) / one.tookMs, 0);
  return { perSec, cpuMicroSec: counts.reduce((sum, one) => sum + one.usedMicroSec, 0) / done };
}
