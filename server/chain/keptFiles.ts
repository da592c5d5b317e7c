import { createHash, randomUUID } from "node:crypto";
import { access, constants, mkdir, readFile, readdir, rename, rm, writeFile } from "node:fs/promises";
import { basename, dirname, join } from "node:path";

import { codeOf } from "../base/failure.ts";

// Files that only save requests to a node. Each begins with a checksum of its name and content, so a power cut, an edit or a
// copy from another deployment shows. Several programs may write one at the same time: the last one wins.

/** These faults of a read say nothing about the file. */
const PASSING: readonly unknown[] = ["EMFILE", "ENFILE", "ENOMEM"];

/** Whether files can be kept in a folder. It is made if it is missing. */
export async function canKeepIn(folder: string): Promise<boolean> {
  try {
    await mkdir(folder, { recursive: true, mode: 0o700 });
    await access(folder, constants.R_OK | constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

/** What `writeKept` has written; undefined if there is no such file. */
export async function readKept<Value extends object>(file: string): Promise<Value | "damaged" | undefined> {
  try {
    const text = await readFile(file, "utf8");
    const lineEnd = text.indexOf("\n");
    const body = text.slice(lineEnd + 1);
    return text.slice(0, lineEnd) === checksumOf(file, body) ? (JSON.parse(body) as Value) : "damaged";
  } catch (error) {
    if (PASSING.includes(codeOf(error))) throw error;
    return codeOf(error) === "ENOENT" ? undefined : "damaged";
  }
}

/** Replaces a file as a whole. */
export async function writeKept(file: string, value: object): Promise<void> {
  const [fresh, body] = [`${file}.${randomUUID()}`, JSON.stringify(value)];
  try {
    await writeFile(fresh, `${checksumOf(file, body)}\n${body}`, { mode: 0o600, flush: true });
    await rename(fresh, file);
  } finally {
    await rm(fresh, { force: true });
  }
}

/** Removes all files whose path begins with a stem, or only those whose name goes on with at least this number. */
export async function removeKept(stem: string, least?: number): Promise<void> {
  const isChosen = (rest: string) => least === undefined || Number(rest) >= least;
  const start = basename(stem);
  const names = (await readdir(dirname(stem))).filter(
    (name) => name.startsWith(start) && isChosen(name.slice(start.length)),
  );
  await Promise.all(names.map((name) => rm(join(dirname(stem), name), { force: true })));
}

function checksumOf(file: string, body: string): string {
  return createHash("sha256").update(basename(file)).update(body).digest("hex");
}
