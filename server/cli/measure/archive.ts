import { mkdtempSync, readdirSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { openApart } from "../../base/apart.ts";
import { openClosing, type Closing } from "../../base/closing.ts";
import { cpuMicroSec } from "../../base/cpuTime.ts";
import { Failure } from "../../base/failure.ts";
import { SETTINGS } from "../../base/settings.ts";
import { openRetention } from "../../oracle/retention.ts";
import { verifyDeviceProof } from "../../protocol/telemetry/proof.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { aggregate, initialState, type VerifiedReading } from "../../protocol/telemetry/aggregate.ts";
import { readingSetLines } from "../../protocol/telemetry/publication.ts";
import { readingDomain } from "../../protocol/telemetry/reading.ts";
import { reportFrom } from "../../protocol/telemetry/report.ts";
import { DAY_SEC, epochEndAt } from "../../protocol/units.ts";
import { openProofs } from "../../readmodel/telemetry/proofIndexes.ts";
import type { PlacedReport } from "../../readmodel/telemetry/proofs.ts";
import { proveIn } from "../../readmodel/telemetry/provenHour.ts";
import { openArchive } from "../../store/archive/archive.ts";
import type { ArchivingJobs } from "../../store/archive/archivingThread.ts";
import type { Db } from "../../store/db.ts";
import { openFiles, type Files } from "../../store/files.ts";
import { openStore } from "../../store/store.ts";
import { busyFleet } from "./busyFleet.ts";
import { placedReportOf, storeReadings, storeReport } from "./filedHours.ts";

// Measures the oracle's own archiving, pruning and proofs, with the archive in a temporary folder.

export interface ArchiveSize {
  readonly gpus: number;
  readonly days: number;
}

type Print = (row: Record<string, unknown>) => void;

/** A device that must be provable in a report. */
interface Sample {
  readonly placed: PlacedReport;
  readonly deviceId: Hex;
}

const FIRST_EPOCH = 490_008n;
const DOMAIN = readingDomain(31_337n, `0x${"11".repeat(20)}`);
const RETENTION_DAYS = SETTINGS.retentionDays.default;
/** By this day, the database uses the room of deleted rows again. The archive is away in the hour after it. */
const SETTLED_DAY = RETENTION_DAYS + 3;
const [MOST_GROWTH, MOST_BYTES, MOST_PROOF_MS] = [1.05, 30, 1_000];

/** Lets days pass, with one late reading in each hour. Then proves a device of each hour from the archive alone. */
export async function measureArchive({ gpus, days }: ArchiveSize, print: Print): Promise<void> {
  if (days <= SETTLED_DAY || gpus < 16)
    throw new Failure("Measure_TooSmall", `give at least --gpus 16 and --days ${SETTLED_DAY + 1}`);
  await inFolder(async (files, closing) => {
    const store = await openStore({ dataDir: join(files.folder, "store") });
    closing.add(() => store.close());
    const { db } = store;
    const archive = join(files.folder, "archive");
    const fleet = busyFleet(gpus, DOMAIN);
    let state = initialState(FIRST_EPOCH);
    const retention = openRetention({
      db,
      place: { filesFolder: files.folder },
      domain: DOMAIN,
      oracleIds: [0],
      retentionDays: RETENTION_DAYS,
      maxDelaySec: 3n * DAY_SEC,
      clock: { now: () => epochEndAt(state.epoch) },
      peers: () => [],
      epochs: () => Promise.resolve({ firstEpoch: FIRST_EPOCH, lastEpoch: state.epoch, finalEpoch: state.epoch }),
      log: { info: () => undefined, warn: (warning) => print({ measure: "archive", warning }) },
    });
    closing.add(() => retention.stop());

    const samples: Sample[] = [];
    const sizes: number[] = [];
    let [deviceHours, failedTurns] = [0, 0];
    for (let hourCount = 1; hourCount <= 24 * days; hourCount++) {
      const all = fleet.readingsOf(state.epoch + 1n);
      const timely = all.toSpliced(hourCount % all.length, 1);
      const hour = aggregate(state.epoch + 1n, state, fleet.lots, timely);
      await storeReadings(db, all);
      await files.put("readings", hour.dataHash, readingSetLines(hour.epoch, hour.state, timely));
      samples.push({ placed: await storeReport(db, hour), deviceId: drawn(timely, hourCount) });
      deviceHours += Number(hour.devicesReportingCount);
      state = hour.state;
      if (hourCount === 24 * SETTLED_DAY + 1)
        await whileAway(archive, () => retention.turn().catch(() => failedTurns++));
      else await retention.turn();
      if (hourCount % 24 !== 0) continue;
      sizes.push(await vacuumedMiB(db));
      print({
        measure: "archive",
        day: sizes.length,
        databaseMiB: sizes.at(-1),
        archiveMiB: mibOf(bytesBelow(archive)),
      });
    }

    const keptSets = readdirSync(join(files.folder, "readings")).length;
    const lateReadings = readdirSync(join(archive, "unreported")).length;
    rmSync(join(files.folder, "readings"), { recursive: true });
    for (const sample of samples) await proveCold(files, sample);
    const growth = rounded(Math.max(...sizes) / sizes[SETTLED_DAY - 1]!);
    const bytesPerDeviceHour = rounded(bytesBelow(archive) / deviceHours);
    const cpuSeconds = Math.round(cpuMicroSec(store.embedded?.pid()) / 1e6);
    const counts = { provenHours: samples.length, keptSets, lateReadings, failedTurns };
    print({ measure: "archive", gpus, days, growth, bytesPerDeviceHour, ...counts, cpuSeconds });
    requireTargets({
      "a flat database": growth <= MOST_GROWTH && keptSets === 24 * RETENTION_DAYS,
      "every late reading kept": lateReadings === samples.length - keptSets,
      "an hour without the archive": failedTurns === 1,
      [`${MOST_BYTES} bytes a device-hour`]: bytesPerDeviceHour <= MOST_BYTES,
    });
  });
}

/** Archives an hour of all nodes, which stores their device ids. Then measures the next hour, a usual one. */
export async function measureProof(gpus: number, print: Print): Promise<void> {
  await inFolder(async (files, closing) => {
    const thread = openApart<ArchivingJobs>(new URL("../../store/archive/archivingThread.ts", import.meta.url));
    closing.add(() => thread.stop());
    const fleet = busyFleet(gpus, DOMAIN);
    const publish = async (epoch: bigint) => {
      const readings = fleet.readingsOf(epoch, epoch === FIRST_EPOCH ? 0 : undefined);
      const hour = aggregate(epoch, initialState(epoch), fleet.lots, readings);
      await files.put("readings", hour.dataHash, readingSetLines(epoch, hour.state, readings));
      return { placed: placedReportOf(hour), deviceIds: [1, 2, 3, 4, 5].map((draw) => drawn(readings, draw)) };
    };
    const archive = async ({ args }: PlacedReport, formerHash?: Hex) => {
      const fromCpu = cpuMicroSec(undefined);
      const job = { place: { filesFolder: files.folder }, domain: DOMAIN, report: reportFrom(args), formerHash };
      const reason = await thread.run("archiveSet", job);
      if (reason !== undefined) throw new Failure("Measure_Missed", reason);
      const cpuSeconds = rounded((cpuMicroSec(undefined) - fromCpu) / 1e6);
      return { cpuSeconds, byteCount: bytesBelow(join(files.folder, "archive")), dataHash: job.report.dataHash };
    };

    const first = await archive((await publish(FIRST_EPOCH)).placed);
    const { placed, deviceIds } = await publish(FIRST_EPOCH + 1n);
    const second = await archive(placed, first.dataHash);
    rmSync(join(files.folder, "readings"), { recursive: true });
    const firstProofsMs: number[] = [];
    for (const deviceId of deviceIds) firstProofsMs.push(await proveCold(files, { placed, deviceId }));
    const bytesPerDeviceHour = rounded(
      (second.byteCount - first.byteCount) / Number(placed.args.devicesReportingCount),
    );
    print({ measure: "proof", gpus, bytesPerDeviceHour, archivingCpuSeconds: second.cpuSeconds, firstProofsMs });
    requireTargets({
      [`${MOST_BYTES} bytes a device-hour`]: bytesPerDeviceHour <= MOST_BYTES,
      "a first proof in under a second": Math.max(...firstProofsMs) < MOST_PROOF_MS,
    });
  });
}

/** Proves a device with nothing in memory, verifies the proof, and returns the milliseconds that making it took. */
async function proveCold(files: Files, { placed, deviceId }: Sample): Promise<number> {
  const fromMs = performance.now();
  const proofs = openProofs({ files, archive: openArchive({ filesFolder: files.folder }), domain: DOMAIN });
  const proof = await proveIn(proofs, placed, (hour) => hour.deviceProof(deviceId));
  const tookMs = Math.round(performance.now() - fromMs);
  const proven = proof && verifyDeviceProof(reportFrom(placed.args), DOMAIN, proof).leaf.device.deviceId;
  requireTargets({ [`a proof in epoch ${placed.args.epoch}`]: proven === deviceId });
  return tookMs;
}

/** A device from anywhere in the fleet: multiples of the golden ratio spread evenly. */
function drawn(readings: readonly VerifiedReading[], draw: number): Hex {
  const { devices } = readings[Math.floor(((draw * 0.618_034) % 1) * readings.length)]!.reading;
  return devices[draw % devices.length]!.deviceId;
}

/** Does work while every read and write of a folder fails. */
async function whileAway(folder: string, work: () => Promise<unknown>): Promise<void> {
  renameSync(folder, `${folder}.away`);
  writeFileSync(folder, "");
  await work();
  rmSync(folder);
  renameSync(`${folder}.away`, folder);
}

/** The size of the whole database after a plain vacuum. Autovacuum cannot keep pace with days that pass in seconds. */
async function vacuumedMiB(db: Db): Promise<number> {
  await db.query("vacuum (truncate false) readings, reports, kv, archived_hours");
  const { rows } = await db.query<{ size: bigint }>("select pg_database_size(current_database()) size");
  return mibOf(Number(rows[0]!.size));
}

function bytesBelow(folder: string): number {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  return files.reduce((sum, { parentPath, name }) => sum + statSync(join(parentPath, name)).size, 0);
}

const rounded = (value: number) => Number(value.toFixed(3));
const mibOf = (byteCount: number) => rounded(byteCount / 2 ** 20);

function requireTargets(targets: Readonly<Record<string, boolean>>): void {
  const missed = Object.keys(targets).filter((name) => !targets[name]);
  if (missed.length > 0)
    throw new Failure("Measure_Missed", `not met: ${missed.join("; ")}; try again on an idle or a larger machine`);
}

async function inFolder(work: (files: Files, closing: Closing) => Promise<void>): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "rackbond-measure-"));
  const closing = openClosing();
  closing.add(() => rmSync(folder, { recursive: true, force: true }));
  try {
    await work(await openFiles(folder), closing);
  } finally {
    await closing.close();
  }
}
