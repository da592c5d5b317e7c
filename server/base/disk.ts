import { closeSync, fsyncSync, openSync, renameSync, writeFileSync } from "node:fs";
import { open, rename, rm, statfs, writeFile } from "node:fs/promises";
import { dirname } from "node:path";

// Writes files that survive a power cut: a file is written, synced and renamed, then its folder is synced.

/**
 * Replaces a small file as a whole: after a crash, either the old one or the new one is there. Only its owner can read
 * it, unless `mode` says otherwise.
 */
export function replaceFileSync(file: string, text: string, mode = 0o600): void {
  const fresh = `${file}.new`;
  const handle = openSync(fresh, "w", mode);
  try {
    writeFileSync(handle, text);
    fsyncSync(handle);
  } finally {
    closeSync(handle);
  }
  renameSync(fresh, file);
  syncFolderSync(dirname(file));
}

/** The asynchronous form of `replaceFileSync`, which also takes a large file in chunks. */
export async function replaceFile(file: string, text: string | AsyncIterable<Uint8Array>, mode = 0o600): Promise<void> {
  const fresh = `${file}.fresh`;
  try {
    const handle = await open(fresh, "w", mode);
    try {
      await writeFile(handle, text);
      await handle.sync();
    } finally {
      await handle.close();
    }
    await rename(fresh, file);
  } catch (error) {
    await rm(fresh, { force: true }).catch(() => undefined);
    throw error;
  }
  await syncFolder(dirname(file));
}

/** Writes a file and waits until the disk has it. */
export async function writeDurably(file: string, chunks: Iterable<string>): Promise<void> {
  const handle = await open(file, "w", 0o600);
  try {
    for (const chunk of chunks) await handle.write(chunk);
    await handle.sync();
  } finally {
    await handle.close();
  }
}

/** Makes new names in a folder survive a power cut. Windows cannot sync folders. */
export async function syncFolder(folder: string): Promise<void> {
  if (process.platform === "win32") return;
  const handle = await open(folder, "r");
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}

/** The synchronous form of `syncFolder`. */
export function syncFolderSync(folder: string): void {
  if (process.platform === "win32") return;
  const handle = openSync(folder, "r");
  try {
    fsyncSync(handle);
  } finally {
    closeSync(handle);
  }
}

/**
 * The free bytes of a folder's disk, and its reserve: the last 4 GiB, or a quarter of a smaller disk. What anybody can
 * send is not stored in the reserve.
 */
export async function readDiskRoom(folder: string): Promise<{ freeBytes: number; reservedBytes: number }> {
  const { bavail, blocks, bsize } = await statfs(folder);
  return { freeBytes: bavail * bsize, reservedBytes: Math.min(4 * 2 ** 30, (blocks * bsize) / 4) };
}
