import { randomUUID } from "node:crypto";

import type { Clock } from "../base/clock.ts";
import { codeOf, messageOf } from "../base/failure.ts";
import { SETTINGS } from "../base/settings.ts";
import { filedPages, filedReports } from "../chain/telemetryHead.ts";
import { DAY_SEC } from "../protocol/units.ts";
import { findTop, storesOf, type ArchivePlace } from "../store/archive/archive.ts";
import { damageOf, hoursText, listedSets, readHour } from "../store/archive/checking.ts";
import * as ledger from "../store/archive/ledger.ts";
import type { LedgerHour } from "../store/archive/ledger.ts";
import { unlessDamaged } from "../store/archive/objects.ts";
import type { Db } from "../store/db.ts";
import { filesIn } from "../store/files.ts";

// Finds the hours that an oracle has lost, and marks them in its ledger. The chain says which hours must exist.

export interface WatchOptions {
  readonly db: Db;
  readonly place: ArchivePlace;
  readonly oracleIds: readonly number[];
  readonly clock: Pick<Clock, "now">;
  readonly log: Record<"info" | "warn", (line: string) => void>;
}

/** The archive is listed once in so many turns, which is hourly by default. */
const LISTING_TURNS = 12;
/** A turn stops reading at this many intact hours or bytes. It goes on through damaged ones, which often come together. */
const [READ_COUNT, READ_BYTES, DAMAGED_COUNT] = [6, 16 << 20, 100];
const OWNER_KEY = "owner";

export function openArchiveWatch({ db, place, oracleIds, clock, log }: WatchOptions, signal: AbortSignal) {
  const [stores, files] = [storesOf(place), filesIn(place.filesFolder)];
  const [{ name }] = stores;
  const filedAt = async (epoch: bigint) => (await filedReports(db, epoch, epoch)).at(0);
  let [turnsToListing, hasListed] = [0, false];
  /** The objects that were read since the last listing. Hours share their pages of ids. */
  const known = new Set<string>();
  const ownerId = Buffer.from(randomUUID());
  let [isClaimed, sharedUntilAt] = [false, 0n];

  /** The report of an hour; undefined if it was skipped or has just been replaced. */
  const reportOf = async ({ epoch, reportHash }: LedgerHour) => {
    signal.throwIfAborted();
    const filed = await filedAt(epoch);
    return filed?.reportHash === reportHash ? filed.report : undefined;
  };

  const markMissing = async (hours: readonly LedgerHour[]) => {
    if (hours.length === 0) return;
    await ledger.updateHours(db, hours, { state: "missing", checkedAt: 0n });
    log.warn(`the archive ${name} lacks ${hoursText(hours)}; if it has moved, correct ${SETTINGS.archive.env}`);
  };

  const markDamaged = async (hour: LedgerHour, reason: string) => {
    await ledger.updateHours(db, [hour], { state: "damaged", checkedAt: 0n });
    log.warn(`the copy of epoch ${hour.epoch} is damaged: ${reason}`);
  };

  /** Writes this run's id to the archive, which also creates a missing bucket. Only another oracle would replace it. */
  const claim = async () => {
    const found = await stores[0].get(OWNER_KEY).catch(unlessDamaged);
    if (found?.equals(ownerId) === true) return;
    if (isClaimed && found !== undefined) {
      sharedUntilAt = clock.now() + DAY_SEC;
      log.warn(`another oracle also writes to the archive ${name}; give each its own ${SETTINGS.archive.env}`);
    }
    await stores[0].put(OWNER_KEY, ownerId);
    isClaimed = true;
  };

  /** A store that is full or forbids overwriting must still be listed. */
  const unlessAway = (error: unknown) => {
    if (codeOf(error) === "Archive_Away") throw error;
    log.warn(`cannot tell whether the archive is shared: ${messageOf(error)}`);
  };

  return {
    hasListed: () => hasListed,
    reportOf,
    markMissing,
    markDamaged,
    isShared: () => clock.now() < sharedUntilAt,

    /** Enters new epochs. Each report commits to all before it, so only the newest ones can have been replaced. */
    async follow(firstEpoch: bigint, lastEpoch: bigint): Promise<void> {
      // A restore may have emptied the ledger while the last turn was adding to it.
      let newest = (await ledger.hasHour(db, firstEpoch)) ? await ledger.newestHour(db, lastEpoch) : undefined;
      while (newest && (await reportOf(newest)) === undefined) newest = await ledger.newestHour(db, newest.epoch - 1n);
      const fromEpoch = newest === undefined ? firstEpoch : newest.epoch + 1n;
      await ledger.forgetHours(db, fromEpoch);
      for await (const { from, to, filed } of filedPages(db, fromEpoch, lastEpoch)) {
        signal.throwIfAborted();
        const reports = filed.map(({ report, reportHash }) => ({ ...report, reportHash }));
        await ledger.enterHours(db, from, to, reports);
        if (newest === undefined && reports.length > 0) turnsToListing = 0;
      }
    },

    /** Looks for the sets of hours that are not Final yet, which a challenge needs. */
    async compareRecent(finalEpoch: bigint): Promise<void> {
      const lost: LedgerHour[] = [];
      for (const hour of await ledger.heldHoursAfter(db, oracleIds, finalEpoch))
        if (!(await files.has("readings", hour.dataHash))) lost.push(hour);
      await markMissing(lost);
    },

    /** Compares a listing with all Final reports, if that is due or the newest hour is gone. Returns whether it did. */
    async compareAll(finalEpoch: bigint): Promise<boolean> {
      const newest = await ledger.newestHour(db, finalEpoch, "archived");
      if (newest && !(await findTop(stores, newest.dataHash).catch(unlessDamaged))) turnsToListing = 0;
      if (--turnsToListing > 0) return false;
      if (place.elsewhere !== undefined) await claim().catch(unlessAway);
      const listed = await listedSets(stores);
      const [found, lost]: [LedgerHour[], LedgerHour[]] = [[], []];
      for (const hour of await ledger.reportedHours(db)) {
        const { epoch, state, dataHash } = hour;
        if (epoch > finalEpoch || state === "damaged") continue;
        if (listed.has(dataHash)) {
          if (state !== "archived") found.push(hour);
        } else if (state === "archived" || (state !== "missing" && !(await files.has("readings", dataHash))))
          lost.push(hour);
        // The cause may have been a lack of memory or a bug, so each run tries such an hour again.
        else if (state === "unfit" && !hasListed) await ledger.updateHours(db, [hour], { state: "waiting" });
      }
      // The age of a copy that turns up is not known, so its retention begins now.
      await ledger.updateHours(db, found, { state: "archived", copiedAt: clock.now(), checkedAt: 0n });
      await markMissing(lost);
      known.clear();
      [turnsToListing, hasListed] = [LISTING_TURNS, true];
      return true;
    },

    /** Reads the hours that have gone longest without being read, each at most once a day. */
    async readSome(): Promise<void> {
      let [count, byteCount] = [0, 0];
      for (const hour of await ledger.uncheckedHours(db, ["archived"], clock.now() - DAY_SEC, DAMAGED_COUNT)) {
        if (count >= READ_COUNT || byteCount >= READ_BYTES) return;
        const report = await reportOf(hour);
        if (report === undefined) continue;
        const read = await readHour(stores, report, known).catch(damageOf);
        if (read === undefined) await markMissing([hour]);
        else if (typeof read === "string") await markDamaged(hour, read);
        else {
          count++;
          for (const [key, { length }] of read.parts) {
            if (key.startsWith("ids/")) known.add(key);
            byteCount += length;
          }
          await ledger.updateHours(db, [hour], { checkedAt: clock.now() });
        }
      }
    },
  };
}
