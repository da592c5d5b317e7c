import { createHash, randomUUID } from "node:crypto";
import { createReadStream } from "node:fs";
import { mkdir, readdir, rename, rm, writeFile } from "node:fs/promises";
import { dirname, join, relative, resolve, sep } from "node:path";

import { syncFolder } from "../../base/disk.ts";
import { Failure, codeOf, messageOf } from "../../base/failure.ts";

/** Bytes by key, in a folder or a bucket. An object is there completely or not at all. */
export interface Objects {
  /** The place, for messages. */
  readonly name: string;
  /** An object, or its bytes from `start` to before `end`; undefined if it is not there. */
  get(key: string, range?: readonly [start: number, end: number]): Promise<Buffer | undefined>;
  /** Stores or replaces an object; it can be read when the promise resolves. Some stores flush it only later. */
  put(key: string, bytes: Uint8Array): Promise<void>;
  /** The keys of the objects anywhere below a folder. */
  keysIn(folder: string): Promise<string[]>;
}

export type ObjectSource = Pick<Objects, "name" | "get">;

export function sha256Of(bytes: Uint8Array): string {
  return createHash("sha256").update(bytes).digest("hex");
}

export function damaged({ name }: Pick<Objects, "name">, key: string, cause?: unknown): Failure {
  const message = `${key} is missing or damaged in the archive ${name}; let the oracle fetch it from its peers, or run \`rackbond backup restore\``;
  return new Failure("Files_Corrupt", message, { cause });
}

/** An object that must be there and have this checksum. */
export async function getChecked(objects: ObjectSource, key: string, sha256: string): Promise<Buffer> {
  const bytes = await objects.get(key);
  if (bytes === undefined || sha256Of(bytes) !== sha256) throw damaged(objects, key);
  return bytes;
}

/** Stores an object, and reads it back. */
export async function putChecked(objects: Objects, key: string, bytes: Uint8Array): Promise<void> {
  await objects.put(key, bytes);
  if ((await objects.get(key))?.equals(bytes) !== true)
    throw new Failure(
      "Files_NotWritten",
      `the archive ${objects.name} accepted ${key}, but does not return it; check that its key may read objects`,
    );
}

/** The files below a folder, which is created by the first `put`. */
export function objectsIn(folder: string): Objects {
  const unlessMissing = (error: unknown) => {
    if (codeOf(error) !== "ENOENT") throw error;
    return undefined;
  };
  return {
    name: folder,

    async get(key, [start, end] = [0, Infinity]) {
      const file = createReadStream(join(folder, key), { start, end: end - 1 });
      const pieces = (await file
        .toArray()
        .catch(unlessMissing)
        .catch((error: unknown) => {
          throw codeOf(error) === "EIO" ? damaged({ name: folder }, key, error) : error;
        })) as Buffer[] | undefined;
      return pieces && Buffer.concat(pieces);
    },

    async put(key, bytes) {
      const path = resolve(folder, key);
      const temporary = join(dirname(path), `.${randomUUID()}`);
      try {
        const firstNew = (await mkdir(dirname(path), { recursive: true })) ?? path;
        await writeFile(temporary, bytes, { flush: true });
        await rename(temporary, path);
        for (let made = path; made.startsWith(firstNew); made = dirname(made)) await syncFolder(dirname(made));
      } catch (error) {
        await rm(temporary, { force: true }).catch(() => undefined);
        const message = `${key} could not be written below ${folder} (${messageOf(error)}); check the disk's space and permissions`;
        throw new Failure("Files_NotWritten", message, { cause: error });
      }
    },

    async keysIn(inner) {
      const entries = await readdir(join(folder, inner), { recursive: true, withFileTypes: true }).catch(unlessMissing);
      return (entries ?? [])
        .filter((entry) => !entry.isDirectory() && !entry.name.startsWith("."))
        .map(({ parentPath, name }) => `${relative(folder, parentPath).replaceAll(sep, "/")}/${name}`);
    },
  };
}

/** For `catch`: treats what is damaged or offline as missing. */
export function unlessDamaged(error: unknown): undefined {
  if (codeOf(error) !== "Files_Corrupt" && codeOf(error) !== "Archive_Offline") throw error;
  return undefined;
}
