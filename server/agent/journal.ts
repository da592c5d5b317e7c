import {
  closeSync,
  mkdirSync,
  openSync,
  readFileSync,
  readSync,
  readdirSync,
  rmSync,
  statSync,
  truncateSync,
} from "node:fs";
import { open, type FileHandle } from "node:fs/promises";
import { join } from "node:path";

import { Failure, codeOf, messageOf } from "../base/failure.ts";
import { openQueue } from "../base/queue.ts";
import { syncFolderSync } from "../base/disk.ts";
import { epochUntil } from "./hours.ts";
import {
  MAX_RECORD_BYTES,
  SEGMENT_MAGIC,
  decodeRecord,
  encodeRecord,
  type JournalRecord,
  type RecordPlace,
} from "./segment.ts";

/** A file of the journal: some of the records of one epoch. */
export interface Segment {
  readonly name: string;
  readonly epoch: bigint;
}

export interface JournalOptions {
  readonly folder: string;
  /** The most bytes that the journal may hold. Further records are refused. */
  readonly maxBytes: number;
  /** Files that were dropped before. Their names are not used again. */
  readonly dropped?: readonly string[];
}

/**
 * Stores records on the disk before they count as accepted. The journal is a folder of append-only files; an epoch can
 * have several. Writes are batched: what arrives while the disk is busy is written and synced together.
 */
export interface Journal {
  /**
   * Resolves when the record is on the disk. Rejects if the disk or the journal is full, and then stores nothing of the
   * record.
   */
  append(record: JournalRecord): Promise<void>;
  /** Closes the files up to an epoch for writing, and returns them. Later records of these epochs go to new files. */
  seal(epoch: bigint): Promise<Segment[]>;
  /** The files of later epochs, which may still grow. */
  after(epoch: bigint): Segment[];
  /** The complete records of a file, with their positions in it. */
  read(segment: Segment): IterableIterator<JournalRecord & RecordPlace>;
  /** Reads one record by its position. */
  load(segment: Segment, place: RecordPlace): JournalRecord;
  /** Deletes files whose records are in readings. Unknown names are ignored. */
  drop(names: readonly string[]): void;
  readonly status: JournalStatus;
  /** Writes the records that wait, then closes. */
  close(): Promise<void>;
}

/** The size of the journal. */
export interface JournalStatus {
  readonly byteCount: number;
  /** Bytes of half-written records that were cut off when the journal was opened. Their senders never got an answer. */
  readonly cutByteCount: number;
}

interface OpenSegment extends Segment {
  readonly file: FileHandle;
  byteCount: number; // of complete records on the disk
}

interface Waiting {
  readonly epoch: bigint;
  readonly bytes: Buffer;
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
}

const NAME = /^([0-9]{1,19})-([0-9]{6,12})\.journal$/;
// The most bytes that may wait for the disk. Beyond that, further records are refused.
const MAX_WAITING_BYTES = 64 * 1024 * 1024;
// The most files that are open at once. If clocks are right, records of at most two hours arrive at a time.
const MAX_OPEN_SEGMENTS = 16;
// A file larger than this gets no more records, because files are read as a whole.
const MAX_SEGMENT_BYTES = 64 * 1024 * 1024;

export function openJournal({ folder, maxBytes, dropped = [] }: JournalOptions): Journal {
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  const names = new Set(readdirSync(folder).filter((name) => NAME.test(name)));
  let byteCount = 0;
  let cutByteCount = 0;
  for (const name of names) {
    const kept = cutTail(join(folder, name));
    cutByteCount += kept.cutByteCount;
    byteCount += kept.byteCount;
  }
  let nextSegment = 1 + Math.max(0, ...[...names, ...dropped].map((name) => Number(NAME.exec(name)?.[2] ?? 0)));
  const writing = new Map<bigint, OpenSegment>();
  let waiting: Waiting[] = [];
  let waitingByteCount = 0;
  let isClosed = false;

  const segmentOf = async (epoch: bigint): Promise<OpenSegment> => {
    const known = writing.get(epoch);
    if (known !== undefined) return known;
    const [oldest] = writing.values();
    if (oldest !== undefined && writing.size >= MAX_OPEN_SEGMENTS) await retire(oldest);
    const name = `${epoch}-${String(nextSegment++).padStart(6, "0")}.journal`;
    const file = await open(join(folder, name), "ax", 0o600);
    const segment = { name, epoch, file, byteCount: 0 };
    try {
      await file.appendFile(SEGMENT_MAGIC);
      syncFolderSync(folder);
    } catch (error) {
      await file.close().catch(() => undefined);
      rmSync(join(folder, name), { force: true });
      throw error;
    }
    segment.byteCount = SEGMENT_MAGIC.length;
    byteCount += segment.byteCount;
    names.add(name);
    writing.set(epoch, segment);
    return segment;
  };

  const retire = async (segment: OpenSegment) => {
    writing.delete(segment.epoch);
    await segment.file.close().catch(() => undefined);
  };

  const writeBatch = async (epoch: bigint, batch: readonly Waiting[]) => {
    let segment: OpenSegment | undefined;
    try {
      segment = await segmentOf(epoch);
      const bytes = Buffer.concat(batch.map((one) => one.bytes));
      await segment.file.appendFile(bytes);
      await segment.file.datasync();
      segment.byteCount += bytes.length;
      byteCount += bytes.length;
      if (segment.byteCount > MAX_SEGMENT_BYTES) await retire(segment);
      for (const { resolve } of batch) resolve();
    } catch (error) {
      // A half-written record is cut off again, and nothing more is written to this file.
      if (segment !== undefined) {
        await segment.file.truncate(segment.byteCount).catch(() => undefined);
        await retire(segment);
      }
      const isFull = ["ENOSPC", "EDQUOT", "EFBIG"].includes(codeOf(error) ?? "");
      const code = isFull ? "Journal_DiskFull" : "Journal_Failed";
      const failure = new Failure(
        code,
        `cannot write to the journal: ${messageOf(error)}; check the disk's free space and the folder's permissions`,
        { cause: error },
      );
      for (const { reject } of batch) reject(failure);
    }
  };

  // One task at a time uses the files. Records that arrive meanwhile are the next batch.
  const queue = openQueue();
  const flush = async () => {
    const batch = waiting;
    waiting = [];
    for (const [epoch, records] of Map.groupBy(batch, (one) => one.epoch)) await writeBatch(epoch, records);
    waitingByteCount -= batch.reduce((sum, { bytes }) => sum + bytes.length, 0);
  };

  const segments = (): Segment[] =>
    [...names]
      .map((name) => ({ name, epoch: BigInt(NAME.exec(name)?.[1] ?? 0) }))
      .sort((a, b) => (a.epoch === b.epoch ? (a.name < b.name ? -1 : 1) : a.epoch < b.epoch ? -1 : 1));

  return {
    append(record) {
      const bytes = encodeRecord(record);
      const refused = (code: string, why: string) => Promise.reject(new Failure(code, `the journal ${why}`));
      if (isClosed) return refused("Journal_Closed", "is closed because the agent is stopping; no action is needed");
      if (bytes.length > MAX_RECORD_BYTES)
        return refused(
          "Journal_RecordTooLarge",
          `cannot store a scrape of ${bytes.length} bytes; the limit is ${MAX_RECORD_BYTES}; export fewer metrics`,
        );
      if (waitingByteCount + bytes.length > MAX_WAITING_BYTES)
        return refused(
          "Journal_Busy",
          "is waiting for a slow disk; the next scrape tries again; if this repeats, move --data to a faster disk",
        );
      if (byteCount + waitingByteCount + bytes.length > maxBytes)
        return refused(
          "Journal_Full",
          `is full (${byteCount} of at most ${maxBytes} bytes); it shrinks when an epoch is closed, so look for an error about that, or raise the limit`,
        );
      waitingByteCount += bytes.length;
      return new Promise((resolve, reject) => {
        waiting.push({ epoch: epochUntil(record.atMilliSec), bytes, resolve, reject });
        if (waiting.length === 1) void queue.run(flush);
      });
    },

    seal: (epoch) =>
      queue.run(async () => {
        for (const segment of [...writing.values()]) if (segment.epoch <= epoch) await retire(segment);
        return segments().filter((segment) => segment.epoch <= epoch);
      }),

    after: (epoch) => segments().filter((segment) => segment.epoch > epoch),

    *read({ name }) {
      const bytes = readFileSync(join(folder, name));
      let offset = SEGMENT_MAGIC.length;
      for (let record = decodeRecord(bytes, offset); record !== undefined; record = decodeRecord(bytes, offset)) {
        yield record;
        // oxlint-disable-next-line no-useless-assignment -- the next round reads it
        offset = record.offset + record.length;
      }
    },

    load({ name }, { offset, length }) {
      const bytes = Buffer.alloc(length);
      const handle = openSync(join(folder, name), "r");
      try {
        readSync(handle, bytes, 0, length, offset);
      } finally {
        closeSync(handle);
      }
      const record = decodeRecord(bytes, 0);
      if (record === undefined)
        throw new Failure(
          "Journal_Damaged",
          `the journal file ${name} is damaged, or was changed while it was read, at byte ${offset}; check the disk, and that nothing else writes to the folder`,
        );
      return record;
    },

    drop(gone) {
      for (const name of gone) {
        if (!names.delete(name)) continue;
        const file = join(folder, name);
        byteCount -= statSync(file).size;
        rmSync(file);
      }
      syncFolderSync(folder);
    },

    get status() {
      return { byteCount, cutByteCount };
    },

    async close() {
      isClosed = true;
      await queue.run(async () => {
        for (const segment of [...writing.values()]) await retire(segment);
      });
    },
  };
}

/** Cuts off the bytes after the last complete record of a file. They are left by a crash during a write. */
function cutTail(file: string): { byteCount: number; cutByteCount: number } {
  const bytes = readFileSync(file);
  let end = bytes.subarray(0, SEGMENT_MAGIC.length).equals(SEGMENT_MAGIC) ? SEGMENT_MAGIC.length : 0;
  if (end > 0) {
    for (let record = decodeRecord(bytes, end); record !== undefined; record = decodeRecord(bytes, end)) {
      end = record.offset + record.length;
    }
  }
  if (end < bytes.length) truncateSync(file, end);
  return { byteCount: end, cutByteCount: bytes.length - end };
}
