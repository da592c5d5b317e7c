import { copyFile, mkdir, open, readFile, readdir, rm, stat } from "node:fs/promises";
import { join } from "node:path";

import { replaceFile } from "../base/disk.ts";
import { codeOf } from "../base/failure.ts";
import { RetryLater } from "../base/retryLater.ts";
import type { SignedEvidence } from "../audit/nodeEvidence.ts";
import type { EvidenceFile } from "./sinks.ts";

// The files of the nodes' evidence, one for each node. Anyone can register a node. So nodes that no auditor has seen
// share a small room of their own, and cannot take that of the others.

const UNATTESTED_BYTES = 256 << 20;
/** A file counts for at least this much, which bounds the number of files too. */
const LEAST_FILE_BYTES = 128 << 10;
/** An agent renews its evidence daily. */
const UNATTESTED_KEPT_MS = 7 * 86_400_000;

const orNone = (error: unknown): undefined => {
  if (codeOf(error) !== "ENOENT") throw error;
  return undefined;
};

export interface EvidenceRoomOptions {
  readonly folder: string;
  /** Where older releases kept the evidence. Its files are moved. */
  readonly formerFolder?: string;
  readonly unattestedBytes?: number;
}

export async function openEvidenceRoom(options: EvidenceRoomOptions) {
  const { folder, formerFolder, unattestedBytes = UNATTESTED_BYTES } = options;
  const unattested = join(folder, "unattested");
  await mkdir(unattested, { recursive: true });
  if (formerFolder !== undefined && formerFolder !== folder) await moveFiles(formerFolder, folder);
  const filesOf = (nodeId: bigint) => [join(folder, `${nodeId}.json`), join(unattested, `${nodeId}.json`)] as const;

  /** Removes what has expired from the small room, and returns the bytes that the other nodes have in it. */
  const takenBytes = async (own: string) => {
    let bytes = 0;
    for (const file of (await readdir(unattested)).map((name) => join(unattested, name))) {
      const { size, mtimeMs } = await stat(file);
      if (mtimeMs < Date.now() - UNATTESTED_KEPT_MS) await rm(file);
      else if (file !== own) bytes += Math.max(size, LEAST_FILE_BYTES);
    }
    return bytes;
  };

  return {
    async find(nodeId: bigint): Promise<SignedEvidence | undefined> {
      for (const file of filesOf(nodeId)) {
        const text = await readFile(file, "utf8").catch(orNone);
        if (text !== undefined) return JSON.parse(text) as SignedEvidence;
      }
      return undefined;
    },

    async open(nodeId: bigint): Promise<EvidenceFile | undefined> {
      for (const file of filesOf(nodeId)) {
        const handle = await open(file).catch(orNone);
        if (handle === undefined) continue;
        try {
          const { size, mtimeMs } = await handle.stat();
          return { json: handle.createReadStream(), byteCount: size, stamp: `${mtimeMs} ${size}` };
        } catch (error) {
          await handle.close();
          throw error;
        }
      }
      return undefined;
    },

    /** Stores a node's evidence in place of its earlier one. Calls must not overlap. */
    async keep(nodeId: bigint, signed: SignedEvidence, isAttested: boolean): Promise<void> {
      const [large, small] = filesOf(nodeId);
      const text = JSON.stringify(signed);
      if (!isAttested && (await takenBytes(small)) + Buffer.byteLength(text) > unattestedBytes)
        throw new RetryLater(
          "Evidence_NoRoom",
          "the room for evidence of sites without an attested lot is full; have a lot of the site attested at level 1",
          false,
          3_600_000,
        );
      await replaceFile(isAttested ? large : small, text, 0o644);
      await rm(isAttested ? small : large, { force: true });
    },

    async forget(nodeId: bigint): Promise<void> {
      for (const file of filesOf(nodeId)) await rm(file, { force: true });
    },
  };
}

/** The folders may be on two volumes. A move that was interrupted is finished by the next one. */
async function moveFiles(from: string, to: string): Promise<void> {
  for (const name of (await readdir(from).catch(orNone)) ?? []) {
    if (!/^\d+\.json$/.test(name)) continue;
    await copyFile(join(from, name), join(to, name));
    await rm(join(from, name));
  }
}
