import { Refusal } from "../protocol/refusal.ts";
import { readDiskRoom } from "../base/disk.ts";
import { inSlices } from "../base/inSlices.ts";
import { RetryLater } from "../base/retryLater.ts";
import type { Db } from "../store/db.ts";
import type { Files } from "../store/files.ts";

// What holds for all files that operators upload: how many at once, and how much of the disk stays free.

export interface DiskOptions {
  /** No file is accepted if the disk has less free space than this. */
  readonly minFreeBytes?: number;
  /** With less free space than this, only the files of attested lots and short lists are accepted. */
  readonly reservedBytes?: number;
}

export interface UploadOptions extends DiskOptions {
  readonly db: Db;
  readonly files: Files;
}

/** Limits how many uploads run at once. */
export interface Uploads {
  /** Runs the work of an upload from an address. Throws `RetryLater` if too many run already. */
  run(from: string, work: () => Promise<void>): Promise<void>;
}

const MIN_FREE_BYTES = 1 << 30;
/** How many uploads may run with an address's first one, and with its second. So a few addresses cannot take all. */
const AT_ONCE = [32, 8];

export function openUploads(): Uploads {
  const taking: string[] = []; // the address of each upload under way
  return {
    async run(from, work) {
      const ownCount = taking.filter((other) => other === from).length;
      if (taking.length >= (AT_ONCE[ownCount] ?? 0))
        throw new RetryLater(
          "Files_TooManyAtOnce",
          "too many files are being uploaded at the moment; try again later",
          ownCount > 0,
          2000,
        );
      taking.push(from);
      try {
        await work();
      } finally {
        taking.splice(taking.indexOf(from), 1);
      }
    },
  };
}

/** Throws `RetryLater` if the disk of a folder is almost full. Returns whether only its reserve is left. */
export async function requireSpace(folder: string, options: DiskOptions): Promise<boolean> {
  const { freeBytes, reservedBytes } = await readDiskRoom(folder);
  if (freeBytes < (options.minFreeBytes ?? MIN_FREE_BYTES))
    throw new RetryLater(
      "Files_DiskLow",
      "the server's disk is almost full, so it takes no files now; try again later",
      false,
      60_000,
    );
  return freeBytes < (options.reservedBytes ?? reservedBytes);
}

export function refuseReserved(): never {
  throw new RetryLater(
    "Files_DiskReserved",
    "the server keeps the rest of its disk, at most 4 GiB, for attested lots and for lists of up to 1,024 GPUs; have the lot attested at level 1, or ask the oracle's operator for more space",
    false,
    3_600_000,
  );
}

/** Turns an upload that the client broke off into a refusal, so that it is not taken for an error of the disk. */
export async function* whole(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void, undefined> {
  try {
    yield* inSlices(pieces);
  } catch {
    throw new Refusal("Identities_CutOff", {});
  }
}
