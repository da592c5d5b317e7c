import { Readable, pipeline } from "node:stream";
import { stat } from "node:fs/promises";
import { createZstdDecompress } from "node:zlib";

import { Failure, messageOf } from "../base/failure.ts";
import { outboundUrl } from "../base/outbound.ts";
import { askPatiently } from "../base/retryAfter.ts";
import type { Hex } from "../protocol/bytes.ts";
import { linesOf } from "../protocol/lines.ts";
import { FILE_LIMITS, type FileKind } from "../protocol/telemetry/publication.ts";
import { Refusal } from "../protocol/refusal.ts";
import { openArchive, withArchive } from "./archive/archive.ts";
import { filesIn } from "./files.ts";

// Published files from sources that are not trusted: oracles by their address, or folders. A file is accepted only if
// its check passes. Otherwise the next source is asked.

export interface FileSources {
  /**
   * The result for the first file that passes its check. If none does, throws a refusal with what each source answered.
   */
  file<T>(kind: FileKind, hash: Hex, check: (lines: AsyncIterable<string>) => Promise<T>): Promise<T>;
  readonly byteCount: () => number;
}

export interface FileSourcesOptions {
  /** Addresses (https://…, or http://… of this machine) or folders, in the order they are asked. */
  readonly sources: readonly string[];
  readonly isPrivateAllowed: boolean;
  readonly timeoutMs?: number;
}

const TIMEOUT_MS = 300_000;
const DOWNLOAD_BYTES = 1 << 29;

type Open = (kind: FileKind, hash: Hex) => Promise<AsyncIterable<string> | undefined>;

export async function fileSources(options: FileSourcesOptions): Promise<FileSources> {
  const { isPrivateAllowed, timeoutMs = TIMEOUT_MS } = options;
  let byteCount = 0;
  const stillBusy = new Set<string>();

  const fromUrl = (source: string): Open => {
    const base = outboundUrl(source.endsWith("/") ? source : `${source}/`, "a source of files");
    return async (kind, hash) => {
      const limitBytes = Math.min(FILE_LIMITS[kind].maxBytes, DOWNLOAD_BYTES);
      const headers = { accept: "application/x-ndjson", "accept-encoding": "zstd" };
      const outbound = { headers, timeoutMs, limitBytes, isPrivateAllowed };
      const answer = await askPatiently(new URL(`v1/files/${kind}/${hash}`, base), outbound, stillBusy);
      byteCount += answer.body.length;
      if (answer.status === 404) return undefined;
      if (answer.status !== 200)
        throw new Failure("Audit_BadAnswer", `${base.host} answers ${answer.status}; try another source`);
      const coding = answer.headers["content-encoding"] ?? "identity";
      const body = Readable.from([answer.body]);
      if (coding === "identity") return linesOf(body, FILE_LIMITS[kind]);
      if (coding !== "zstd")
        throw new Failure("Audit_BadAnswer", `${base.host} answers in ${coding.slice(0, 40)}; try another source`);
      return linesOf(
        pipeline(body, createZstdDecompress(), () => undefined),
        FILE_LIMITS[kind],
      );
    };
  };

  const fromFolder = async (folder: string): Promise<Open> => {
    const isFolder = await stat(folder).then(
      (found) => found.isDirectory(),
      () => false,
    );
    if (!isFolder) throw new Failure("Config_NoFolder", `${folder} is neither an address nor a folder; check --files`);
    const files = withArchive(filesIn(folder), openArchive({ filesFolder: folder }));
    return async (kind, hash) => {
      const file = await files.find(kind, hash);
      byteCount += file?.storedByteCount ?? 0;
      return (await files.has(kind, hash)) ? files.open(kind, hash) : undefined;
    };
  };

  const sources: { name: string; open: Open }[] = [];
  for (const name of options.sources) {
    sources.push({ name, open: /^[a-z]+:\/\//i.test(name) ? fromUrl(name) : await fromFolder(name) });
  }

  return {
    byteCount: () => byteCount,

    async file(kind, hash, check) {
      const found: string[] = [];
      for (const { name, open } of sources) {
        try {
          const lines = await open(kind, hash);
          if (lines !== undefined) return await check(lines);
          found.push(`${name}: no such file`);
        } catch (error) {
          found.push(`${name}: ${messageOf(error).slice(0, 300)}`);
        }
      }
      throw new Refusal("Audit_NoFile", { kind, hash, found: found.join("; ") });
    },
  };
}
