import { openApart } from "../base/apart.ts";
import type { Config } from "../base/config.ts";
import { codeOf, messageOf } from "../base/failure.ts";
import { pagesOf } from "../base/pages.ts";
import type { Hex } from "../protocol/bytes.ts";
import { counted } from "../protocol/plural.ts";
import type { Report } from "../protocol/telemetry/report.ts";
import { DAY_SEC, EPOCH_SEC } from "../protocol/units.ts";
import { storesOf, type ArchivePlace } from "../store/archive/archive.ts";
import type { ArchivingJobs } from "../store/archive/archivingThread.ts";
import { readBucketKey } from "../store/archive/bucketKey.ts";
import { damageOf, hoursText, readHour } from "../store/archive/checking.ts";
import * as ledger from "../store/archive/ledger.ts";
import type { HourState, LedgerHour } from "../store/archive/ledger.ts";
import { unlessDamaged } from "../store/archive/objects.ts";
import { deleteReadings, deleteReports, hasReadings } from "../store/archive/pruning.ts";
import { archiveUnreported } from "../store/archive/unreported.ts";
import { filesIn, removeFile } from "../store/files.ts";
import { inventoryOf, readingsWith } from "../store/queries.ts";
import { openArchiveWatch, type WatchOptions } from "./archiveWatch.ts";
import type { HeldReading } from "./peers.ts";
import { openRefill, type RefillOptions } from "./refill.ts";

// Archives each hour when it is Final, repairs the hours that were lost, and prunes the others. A row or a file is deleted
// only if its copy in the archive is as old as the retention and has just been read. Each step can be repeated, so a kill
// at any point loses nothing.

export interface RetentionOptions extends WatchOptions, Pick<RefillOptions, "peers"> {
  readonly domain: Hex;
  readonly retentionDays: number;
  /** How long after its epoch a reading is accepted. Rows stay a day longer, to be compared with a second reading. */
  readonly maxDelaySec: bigint;
  readonly epochs: () => Promise<{ firstEpoch: bigint; lastEpoch: bigint; finalEpoch: bigint | null }>;
}

export interface Retention {
  /** Checks the archive. Then prunes, archives and repairs what is due, at most 100 hours of each. */
  turn(): Promise<void>;
  /** Takes a turn after each pause. With a `pauseSec` of 0, it takes none. */
  start(pauseSec: number, firstPauseSec?: number): void;
  stop(): Promise<void>;
}

const TURN_COUNT = 100;
const PAGE_COUNT = 1_000;

/** The folder or the bucket that the settings name for the archive. */
export function archiveOf({ archive, archiveKeyFile: keyFile, archiveRegion }: Config): ArchivePlace["elsewhere"] {
  if (archive === undefined || !/^https?:\/\//.test(archive)) return archive;
  return { url: archive, region: archiveRegion, keyFile, ...readBucketKey(keyFile) };
}

export function openRetention(options: RetentionOptions): Retention {
  const { db, place, domain, oracleIds, retentionDays, clock, log } = options;
  const { filesFolder } = place;
  const [stores, files] = [storesOf(place), filesIn(filesFolder)];
  const thread = openApart<ArchivingJobs>(new URL("../store/archive/archivingThread.ts", import.meta.url));
  const keptCount = BigInt(Math.max(24 * retentionDays, Number((options.maxDelaySec + DAY_SEC) / EPOCH_SEC)));
  const stopping = new AbortController();
  const watch = openArchiveWatch(options, stopping.signal);
  const refill = openRefill({ ...options, filesFolder, signal: stopping.signal });

  const run: typeof thread.run = (name, ...args) => {
    stopping.signal.throwIfAborted();
    return thread.run(name, ...args);
  };
  const isIntact = async (report: Report, setFolder: string) =>
    (await run("faultOfSet", { place, domain, report, setFolder })) === undefined;

  /** Archives the set that lies below a folder. Returns undefined if it is missing or damaged there. */
  const archiveFrom = async (report: Report, setFolder: string): Promise<HourState | undefined> => {
    const formerHash = (await ledger.newestHour(db, report.epoch, "archived"))?.dataHash;
    const reason = await run("archiveSet", { place, domain, report, formerHash, setFolder });
    if (reason === undefined) return "archived";
    if (!(await isIntact(report, setFolder))) return undefined;
    log.warn(`the set of epoch ${report.epoch} is not archived, and stays among the published files: ${reason}`);
    return "unfit";
  };

  /** Secures an hour with what this oracle has, and returns its new state; undefined if it has no intact copy. */
  const fromOwn = async (report: Report, isFinal: boolean): Promise<HourState | undefined> => {
    if (await readHour(stores, report).catch(unlessDamaged)) return "archived";
    if (!(await files.has("readings", report.dataHash))) return undefined;
    if (isFinal) return await archiveFrom(report, filesFolder);
    return (await isIntact(report, filesFolder)) ? "waiting" : undefined;
  };

  const fromPeers = async (report: Report, isFinal: boolean): Promise<HourState | undefined> => {
    const { dataHash, devicesReportingCount } = report;
    let state: HourState | undefined;
    await refill.fetch("readings", dataHash, Number(devicesReportingCount), async () => {
      if (!(await isIntact(report, refill.folder))) return false;
      state = isFinal ? await archiveFrom(report, refill.folder) : "waiting";
      // Years of sets would fill the disk, so an archived one is published only to replace a damaged file.
      if (state !== "archived" || (await files.has("readings", dataHash))) await refill.publish("readings", dataHash);
      return true;
    });
    return state;
  };

  const secured = (state: HourState) =>
    ({ state, pruned: "nothing", copiedAt: clock.now(), checkedAt: clock.now() }) as const;

  const archiveDue = async (finalEpoch: bigint) => {
    for (const hour of await ledger.waitingHours(db, finalEpoch, TURN_COUNT)) {
      const report = await watch.reportOf(hour);
      if (report === undefined) continue;
      const state = await fromOwn(report, true);
      if (state !== undefined) await ledger.updateHours(db, [hour], secured(state));
      else if (await files.has("readings", hour.dataHash))
        await watch.markDamaged(hour, "its published set does not have the report's hash");
      else await watch.markMissing([hour]);
    }
  };

  const repairLost = async (finalEpoch: bigint) => {
    const [repaired, left]: [LedgerHour[], LedgerHour[]] = [[], []];
    for (const hour of await ledger.uncheckedHours(db, ["missing", "damaged"], clock.now(), TURN_COUNT)) {
      // This sends the hour to the end of the line, so that one which always fails holds up no other.
      await ledger.updateHours(db, [hour], { checkedAt: clock.now() });
      const [report, isFinal] = [await watch.reportOf(hour), hour.epoch <= finalEpoch];
      const state = report && ((await fromOwn(report, isFinal)) ?? (await fromPeers(report, isFinal)));
      if (state !== undefined) await ledger.updateHours(db, [hour], { ...secured(state), repairedAt: clock.now() });
      (state === undefined ? left : repaired).push(hour);
    }
    if (repaired.length > 0) log.warn(`repaired ${hoursText(repaired)}`);
    if (left.length > 0) log.warn(`no peer has sent ${hoursText(left)}; check the peers, or restore a backup`);
  };

  const deleteHeld = async (oracleId: number, epoch: bigint, held: readonly HeldReading[]) => {
    const nodeIds = held.map(({ nodeId }) => nodeId);
    let count = 0;
    for (const page of pagesOf(nodeIds, PAGE_COUNT)) count += await deleteReadings(db, oracleId, epoch, page);
    if (count > 0) log.info(`${count} readings of epoch ${epoch} have left the database; the archive has them`);
  };

  /** Deletes an archived set and its readings. False if the archive no longer has all of it. */
  const pruneReported = async (hour: LedgerHour): Promise<boolean> => {
    const report = await watch.reportOf(hour);
    if (report === undefined) return false;
    const hashes = await run("archivedHashes", { place, domain, report }).catch(damageOf);
    if (typeof hashes === "string") {
      await watch.markDamaged(hour, hashes);
      return false;
    }
    const reported = new Set(hashes);
    for (const oracleId of oracleIds) {
      const held = (await inventoryOf(db, oracleId, hour.epoch)).filter(({ readingHash }) => reported.has(readingHash));
      await deleteHeld(oracleId, hour.epoch, held);
    }
    await deleteReports(db, oracleIds, hour.epoch);
    await removeFile(filesFolder, "readings", report.dataHash);
    return true;
  };

  /** Archives the readings that are left of an hour. A retention later, it deletes them if that copy is still there. */
  const pruneUnreported = async (hour: LedgerHour) => {
    const { epoch } = hour;
    const inventories = await Promise.all(oracleIds.map((oracleId) => inventoryOf(db, oracleId, epoch)));
    let isCopyNew = false;
    for (const [at, oracleId] of oracleIds.entries()) {
      const hashes = inventories[at]!.map(({ readingHash }) => readingHash);
      for (const page of pagesOf(hashes, PAGE_COUNT)) {
        const isWritten = await archiveUnreported(stores[0], epoch, await readingsWith(db, oracleId, epoch, page));
        isCopyNew ||= isWritten || hour.pruned === "nothing";
      }
    }
    if (!isCopyNew)
      for (const [at, oracleId] of oracleIds.entries()) await deleteHeld(oracleId, epoch, inventories[at]!);
    await ledger.updateHours(db, [hour], isCopyNew ? { pruned: "reported", copiedAt: clock.now() } : { pruned: "all" });
  };

  const pruneDue = async (finalEpoch: bigint) => {
    if (!watch.hasListed()) return; // what cannot be listed cannot be backed up
    // An hour must also lie far behind the newest report: the next vote needs the last sets, however old they are.
    const toEpoch = ((await ledger.newestHour(db, finalEpoch))?.epoch ?? 0n) - keptCount;
    let count = 0;
    for (const hour of await ledger.prunableHours(db, toEpoch, clock.now() - BigInt(retentionDays) * DAY_SEC)) {
      stopping.signal.throwIfAborted();
      const hasSet = hour.state === "archived" && hour.pruned === "nothing";
      if (!(await hasReadings(db, oracleIds, hour.epoch)) && !(hasSet && (await files.has("readings", hour.dataHash))))
        await ledger.updateHours(db, [hour], { pruned: "all" });
      else if (++count > TURN_COUNT) return;
      else if (!hasSet || (await pruneReported(hour))) await pruneUnreported(hour);
    }
  };

  const turn = async () => {
    const epochs = await options.epochs();
    const finalEpoch = epochs.finalEpoch ?? -1n;
    await watch.follow(epochs.firstEpoch, epochs.lastEpoch);
    refill.beginTurn();
    let isListedNow = false;
    const steps = [
      () => watch.compareRecent(finalEpoch),
      async () => (isListedNow = await watch.compareAll(finalEpoch)),
      () => watch.readSome(),
      () => pruneDue(finalEpoch),
      () => archiveDue(finalEpoch),
      () => repairLost(finalEpoch),
      async () => {
        const count = isListedNow ? await refill.fetchAuditFiles() : 0;
        if (count > 0) log.warn(`fetched ${counted(count, "missing file")} of identities or methodologies from peers`);
      },
    ];
    // A step that fails does not keep the others from running. On a full disk, for example, only pruning helps.
    const errors: unknown[] = [];
    for (const step of steps) {
      await step().catch((error: unknown) => errors.push(error));
      await ledger.saveStatus(db, clock.now(), { isShared: watch.isShared() });
      if (stopping.signal.aborted || codeOf(errors.at(-1)) === "Archive_Away") break;
    }
    if (errors.length > 0) throw errors[0];
    await ledger.saveStatus(db, clock.now(), { checkedAt: Number(clock.now()) });
  };

  let timer: NodeJS.Timeout | undefined;
  let turning: Promise<void> | undefined;
  const warn = (error: unknown) => {
    const cause = error instanceof Error && typeof error.cause === "string" ? ` (${error.cause})` : "";
    if (!stopping.signal.aborted) log.warn(`cannot check or write the archive: ${messageOf(error)}${cause}`);
  };
  const start = (pauseSec: number, firstPauseSec = pauseSec) => {
    if (pauseSec === 0 || stopping.signal.aborted) return;
    const again = () => start(pauseSec);
    timer = setTimeout(() => void (turning = turn().catch(warn).then(again)), 1000 * firstPauseSec).unref();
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
