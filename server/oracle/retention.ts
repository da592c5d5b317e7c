import { openApart } from "../base/apart.ts";
import type { Config } from "../base/config.ts";
import { Failure, messageOf } from "../base/failure.ts";
import { pagesOf } from "../base/pages.ts";
import { SETTINGS } from "../base/settings.ts";
import { filedReports } from "../chain/telemetryHead.ts";
import { readSecret } from "../keys/secrets.ts";
import type { Hex } from "../protocol/bytes.ts";
import type { Report } from "../protocol/telemetry/report.ts";
import { DAY_SEC, EPOCH_SEC } from "../protocol/units.ts";
import { findTop, storesOf, type ArchivePlace } from "../store/archive/archive.ts";
import type { ArchivingJobs } from "../store/archive/archivingThread.ts";
import { unlessDamaged } from "../store/archive/objects.ts";
import { deleteReadings, deleteReports, progressOf, setProgress } from "../store/archive/pruning.ts";
import { archiveUnreported } from "../store/archive/unreported.ts";
import type { Db } from "../store/db.ts";
import { filesIn, removeFile } from "../store/files.ts";
import { inventoryOf, readingsWith } from "../store/queries.ts";

// Archives each hour when it is Final, and prunes it after the retention. A row or a file is deleted only just after its
// content was read from the archive. Each step can be repeated, so a kill at any point loses nothing.

export interface RetentionOptions {
  readonly db: Db;
  readonly place: ArchivePlace;
  readonly domain: Hex;
  readonly oracleIds: readonly number[];
  readonly retentionDays: number;
  /** How long after its epoch a reading is accepted. Rows stay a day longer, to be compared with a second reading. */
  readonly maxDelaySec: bigint;
  readonly epochs: () => Promise<{ readonly firstEpoch: bigint; readonly finalEpoch: bigint | null }>;
  readonly log: Record<"info" | "warn", (line: string) => void>;
}

export interface Retention {
  /** Archives and prunes what is due, at most 100 hours of each. */
  turn(): Promise<void>;
  /** Takes a turn after each such pause; 0 takes none. */
  start(pauseSec: number): void;
  stop(): Promise<void>;
}

const TURN_COUNT = 100;
const PAGE_COUNT = 1_000;

/** The folder or the bucket that the settings name for the archive. */
export function archiveOf({ archive, archiveKeyFile, archiveRegion: region }: Config): ArchivePlace["elsewhere"] {
  if (archive === undefined || !/^https?:\/\//.test(archive)) return archive;
  const { env, description } = SETTINGS.archiveKeyFile;
  const text = archiveKeyFile === undefined ? "" : readSecret(archiveKeyFile, env);
  const [, accessKeyId, secretAccessKey] = /^([!-9;-~]+):(\S+)$/.exec(text.trim()) ?? [];
  if (accessKeyId === undefined || secretAccessKey === undefined)
    throw new Failure("Config_Missing", `set ${env}: ${description}`);
  return { url: archive, region, accessKeyId, secretAccessKey };
}

export function openRetention(options: RetentionOptions): Retention {
  const { db, place, domain, oracleIds, retentionDays, log } = options;
  const [stores, files] = [storesOf(place), filesIn(place.filesFolder)];
  const thread = openApart<ArchivingJobs>(new URL("../store/archive/archivingThread.ts", import.meta.url));
  const keptCount = BigInt(Math.max(24 * retentionDays, Number((options.maxDelaySec + DAY_SEC) / EPOCH_SEC)));
  const stopping = new AbortController();
  const filedAt = async (epoch: bigint) => (await filedReports(db, epoch, epoch)).at(0);
  const isArchived = async (dataHash: Hex) => (await findTop(stores, dataHash).catch(unlessDamaged)) !== undefined;

  const run: typeof thread.run = (name, ...args) => {
    stopping.signal.throwIfAborted();
    return thread.run(name, ...args);
  };

  const archive = async (report: Report, formerHash: Hex | undefined): Promise<boolean> => {
    const reason = await run("archiveSet", { place, domain, report, formerHash });
    if (reason !== undefined)
      log.warn(`the set of epoch ${report.epoch} is not archived, and stays as it is: ${reason}`);
    return reason === undefined;
  };

  /** The hashes of a report's readings, as the archive has them now. An hour that it has lost is written again. */
  const secured = async (report: Report): Promise<Hex[] | undefined> => {
    const read = () => run("archivedHashes", { place, domain, report });
    const hashes = await read();
    if (hashes !== undefined || !(await archive(report, report.dataHash))) return hashes;
    log.warn(`epoch ${report.epoch} was missing or damaged in the archive ${stores[0].name}, and was written again`);
    return await read();
  };

  /** Prunes an hour; false if nothing of it was left. */
  const prune = async (epoch: bigint): Promise<boolean> => {
    const { report } = (await filedAt(epoch)) ?? {};
    const inventories = await Promise.all(oracleIds.map((oracleId) => inventoryOf(db, oracleId, epoch)));
    const hasFile = report !== undefined && (await files.has("readings", report.dataHash));
    if (!hasFile && inventories.every(({ length }) => length === 0)) return false;
    const hashes = report && (await secured(report));
    const reported = new Set(hashes);
    let deletedCount = 0;
    for (const [at, oracleId] of oracleIds.entries()) {
      const held = inventories[at]!;
      for (const page of pagesOf(
        held.map((one) => one.readingHash).filter((hash) => !reported.has(hash)),
        PAGE_COUNT,
      ))
        await archiveUnreported(stores[0], epoch, await readingsWith(db, oracleId, epoch, page));
      for (const page of pagesOf(
        held.map(({ nodeId }) => nodeId),
        PAGE_COUNT,
      ))
        deletedCount += await deleteReadings(db, oracleId, epoch, page);
    }
    if (report !== undefined && hashes !== undefined) {
      await deleteReports(db, oracleIds, epoch);
      await removeFile(place.filesFolder, "readings", report.dataHash);
    }
    log.info(`${deletedCount} readings of epoch ${epoch} have left the database; the archive has them`);
    return true;
  };

  /** Does a step for each epoch of a range, until enough of them had work to do. */
  const stepThrough = async (from: bigint, to: bigint, step: (epoch: bigint) => Promise<boolean>) => {
    for (let [epoch, count] = [from, 0]; epoch <= to && count < TURN_COUNT && !stopping.signal.aborted; epoch++)
      if (await step(epoch)) count++;
  };

  const turn = async () => {
    const { firstEpoch, finalEpoch } = await options.epochs();
    const after = (epoch: string | undefined) => (epoch === undefined ? firstEpoch : BigInt(epoch) + 1n);
    let progress = await progressOf(db);
    const { archived } = progress;
    // A halt can reach back to hours that were Final. Nothing moves then, and a rollback starts the work anew.
    if (finalEpoch === null || finalEpoch < BigInt(archived?.epoch ?? 0)) return;
    if (archived && (await filedAt(BigInt(archived.epoch)))?.reportHash !== archived.reportHash) progress = {};
    // This starts the count of waiting hours, also for an archive that never works.
    if (progress.archived === undefined) await setProgress(db, { prunedEpoch: String(firstEpoch - 1n) });
    if (archived?.formerHash !== undefined && !(await isArchived(archived.formerHash)))
      log.warn(
        `earlier hours are not in the archive ${stores[0].name}; check ${SETTINGS.archive.env}, or restore a backup`,
      );

    await stepThrough(after(progress.archived?.epoch), finalEpoch, async (epoch) => {
      const filed = await filedAt(epoch);
      if (filed === undefined) return false;
      const { report, reportHash } = filed;
      const isThere = await isArchived(report.dataHash);
      let formerHash = progress.archived?.formerHash;
      if (isThere || (await archive(report, formerHash))) formerHash = report.dataHash;
      progress = { ...progress, archived: { epoch: String(epoch), reportHash, formerHash } };
      await setProgress(db, progress);
      return !isThere;
    });

    // The retention counts from a report, not from the clock: the next vote needs the last sets, however old they are.
    await stepThrough(after(progress.prunedEpoch), BigInt(progress.archived?.epoch ?? 0) - keptCount, async (epoch) => {
      const hadWork = await prune(epoch);
      await setProgress(db, { ...progress, prunedEpoch: String(epoch) });
      return hadWork;
    });
  };

  let timer: NodeJS.Timeout | undefined;
  let turning: Promise<void> | undefined;
  const warn = (error: unknown) => {
    const cause = error instanceof Error && typeof error.cause === "string" ? ` (${error.cause})` : "";
    if (!stopping.signal.aborted) log.warn(`cannot archive, so the readings stay here: ${messageOf(error)}${cause}`);
  };
  const start = (pauseSec: number) => {
    if (pauseSec === 0 || stopping.signal.aborted) return;
    const again = () => start(pauseSec);
    timer = setTimeout(() => void (turning = turn().catch(warn).then(again)), 1000 * pauseSec).unref();
  };

  return {
    turn,
    start,
    async stop() {
      stopping.abort();
      clearTimeout(timer);
      await thread.stop();
      await turning;
    },
  };
}
