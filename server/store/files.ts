import { randomUUID } from "node:crypto";
import { createReadStream, createWriteStream, type Stats } from "node:fs";
import { mkdir, readdir, rename, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import { Readable, pipeline as connect } from "node:stream";
import { pipeline } from "node:stream/promises";
import { constants, createZstdCompress, createZstdDecompress } from "node:zlib";

import { syncFolder } from "../base/disk.ts";
import { Failure, codeOf, messageOf } from "../base/failure.ts";
import { inSlices } from "../base/inSlices.ts";
import { bytes32, type Hex } from "../protocol/bytes.ts";
import { linesOf } from "../protocol/lines.ts";
import { FILE_KINDS, FILE_LIMITS, type FileKind } from "../protocol/telemetry/publication.ts";
import { Refusal, demand } from "../protocol/refusal.ts";

/** A published file: lines of text, stored compressed (zstd). It never changes. */
export interface PublishedFile {
  readonly storedByteCount: number;
  /** The file is made from the archive on request, so `stored` may have another length than it once had. */
  readonly isRebuilt?: boolean;
  /** The compressed bytes. */
  stored(): Readable;
  plain(): Readable;
}

/**
 * Published files, addressed by the hash that the chain has. A file is there completely or not at all. Its reader has
 * to check that the content has this hash.
 */
export interface Files {
  readonly folder: string;
  /** Stores a file; it is durable when the promise resolves. Replaces a file of the same name. */
  put(kind: FileKind, hash: Hex, lines: AsyncIterable<string> | Iterable<string>): Promise<void>;
  has(kind: FileKind, hash: Hex): Promise<boolean>;
  find(kind: FileKind, hash: Hex): Promise<PublishedFile | undefined>;
  /** A text that changes when the file is replaced; undefined if it is not there. */
  stampOf(kind: FileKind, hash: Hex): Promise<string | undefined>;
  /** The lines of a file; throws `Files_Missing` if it is not there. */
  open(kind: FileKind, hash: Hex): AsyncGenerator<string, void, undefined>;
}

// A file that a killed process left half-written is removed after this time, when nobody can be writing it any more.
const ABANDONED_MILLI_SEC = 3_600_000;
const PIECE_LENGTH = 1 << 16;
// Level 3 is zstd's default. It shrinks a reading set to a sixth or less.
const COMPRESSION = { params: { [constants.ZSTD_c_compressionLevel]: 3, [constants.ZSTD_c_checksumFlag]: 1 } };

/**
 * Reads the files below a folder, and changes nothing there. `has`, `open` and `stampOf` also know the uncompressed file
 * with all names of a lot's boards that its operator hands out.
 */
export function filesIn(folder: string): Omit<Files, "put"> {
  const find = async (kind: FileKind, hash: Hex): Promise<PublishedFile | undefined> => {
    const path = pathOf(folder, kind, hash);
    const { size } = (await statOf(path)) ?? {};
    if (size === undefined) return undefined;
    const stored = () => createReadStream(path);
    return { storedByteCount: size, stored, plain: () => decompressed(stored()) };
  };

  const stampOf = async (kind: FileKind, hash: Hex): Promise<string | undefined> => {
    const path = pathOf(folder, kind, hash);
    for (const one of kind === "boards" ? [path, uncompressed(path)] : [path]) {
      const { mtimeMs, size } = (await statOf(one)) ?? {};
      if (size !== undefined) return `${one} ${mtimeMs} ${size}`;
    }
    return undefined;
  };

  return {
    folder,

    find,

    stampOf,

    has: async (kind, hash) => (await stampOf(kind, hash)) !== undefined,

    async *open(kind, hash) {
      const file = await find(kind, hash);
      if (file === undefined && !(await stampOf(kind, hash)))
        throw new Failure(
          "Files_Missing",
          `${kind} ${hash} is not below ${folder}; copy it from another oracle or the archive`,
        );
      try {
        const plain = file?.plain() ?? createReadStream(uncompressed(pathOf(folder, kind, hash)));
        yield* linesOf(inSlices(plain), FILE_LIMITS[kind]);
      } catch (error) {
        if (!/^Z(STD)?_/.test(codeOf(error) ?? "")) throw error;
        throw new Failure(
          "Files_Corrupt",
          `${kind} ${hash} below ${folder} is damaged; restore it from another oracle or the archive`,
          { cause: error },
        );
      }
    },
  };
}

/** The files below a folder, which is created if it does not exist. */
export async function openFiles(folder: string): Promise<Files> {
  const unfinished = join(folder, "unfinished");
  try {
    for (const name of [...FILE_KINDS, "unfinished"]) await mkdir(join(folder, name), { recursive: true });
    for (const name of await readdir(unfinished)) await removeAbandoned(join(unfinished, name));
  } catch (error) {
    // An API mounts an oracle's files read-only. A program that has to write learns of it from `put`.
    if (codeOf(error) !== "EROFS") throw error;
  }

  return {
    ...filesIn(folder),

    async put(kind, hash, lines) {
      const path = pathOf(folder, kind, hash);
      const temporary = join(unfinished, `${process.pid}-${randomUUID()}`);
      try {
        const file = createWriteStream(temporary, { flags: "wx", flush: true });
        await pipeline(Readable.from(piecesOf(lines)), createZstdCompress(COMPRESSION), file);
        await rename(temporary, path);
        await syncFolder(join(folder, kind));
      } catch (error) {
        await rm(temporary, { force: true });
        if (error instanceof Refusal || error instanceof Failure) throw error;
        const remedy = codeOf(error) === "ENOSPC" ? ": free space on that disk" : "";
        const message = `${kind} ${hash} could not be written below ${folder} (${messageOf(error)})${remedy}`;
        throw new Failure("Files_NotWritten", message, { cause: error });
      }
    },
  };
}

/** A file that is made from its lines whenever it is read. */
export function rebuiltFile(lines: () => AsyncIterable<string>, storedByteCount: number): PublishedFile {
  const plain = () => Readable.from(piecesOf(lines()), { objectMode: false });
  const stored = () => connect(plain(), createZstdCompress(COMPRESSION), () => undefined);
  return { storedByteCount, isRebuilt: true, plain, stored };
}

export async function removeFile(folder: string, kind: FileKind, hash: Hex): Promise<void> {
  await rm(pathOf(folder, kind, hash), { force: true });
}

function pathOf(folder: string, kind: FileKind, hash: Hex): string {
  demand(FILE_KINDS.includes(kind), "Files_UnknownKind", { kind: kind.slice(0, 40) });
  return join(folder, kind, `${bytes32(hash, "hash")}.ndjson.zst`);
}

function uncompressed(path: string): string {
  return path.slice(0, -".zst".length);
}

async function statOf(path: string): Promise<Stats | undefined> {
  try {
    // An error for each missing file would double the cost of a search. Earlier versions of Node 24 still throw it.
    return await stat(path, { throwIfNoEntry: false });
  } catch (error) {
    if (codeOf(error) === "ENOENT") return undefined;
    throw error;
  }
}

async function removeAbandoned(path: string): Promise<void> {
  try {
    const { mtimeMs } = await stat(path);
    if (mtimeMs + ABANDONED_MILLI_SEC < Date.now()) await rm(path, { force: true });
  } catch (error) {
    if (codeOf(error) !== "ENOENT") throw error; // its writer finished it meanwhile
  }
}

/** Joins lines to pieces that are large enough for one write. */
export async function* piecesOf(
  lines: AsyncIterable<string> | Iterable<string>,
): AsyncGenerator<Buffer, void, undefined> {
  let text = "";
  for await (const line of lines) {
    demand(!line.includes("\n"), "Files_NoLine", { line: line.slice(0, 200) });
    text += `${line}\n`;
    if (text.length < PIECE_LENGTH) continue;
    yield Buffer.from(text);
    text = "";
  }
  if (text !== "") yield Buffer.from(text);
}

/** Decompresses a stream. If the data ends too early, that is an error, and both streams are closed. */
function decompressed(stored: Readable): Readable {
  return connect(stored, createZstdDecompress({ chunkSize: 4 * PIECE_LENGTH }), () => undefined);
}
