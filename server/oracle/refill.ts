import { statfs } from "node:fs/promises";
import { join } from "node:path";
import { finished } from "node:stream/promises";

import { checkMethodology } from "../audit/audit.ts";
import { Failure } from "../base/failure.ts";
import { workMsOf } from "../base/hourPace.ts";
import type { Hex } from "../protocol/bytes.ts";
import type { FileKind } from "../protocol/telemetry/publication.ts";
import { methodologyHashes } from "../store/archive/ledger.ts";
import type { Db } from "../store/db.ts";
import { filesIn, openFiles, removeFile } from "../store/files.ts";
import { hasRoot, keyHashesOf, registryEvents } from "./auditFiles.ts";
import type { Peer } from "./peers.ts";

// Fetches lost files from the peers. An answer goes to a folder that is not served, and is checked there.

export interface RefillOptions {
  readonly db: Db;
  readonly filesFolder: string;
  readonly peers: () => readonly Pick<Peer, "file">[];
  readonly signal: AbortSignal;
}

/** A refill leaves this much of the disk free. After a wrong setting, it could otherwise fill the disk and stop the vote. */
const MIN_FREE_BYTES = 2 ** 31;
/** A peer that has taken this long without sending a valid file is left out until the next turn. */
const WASTED_MS = 60_000;

export function openRefill({ db, filesFolder, peers, signal }: RefillOptions) {
  const folder = join(filesFolder, "fetched");
  const [published, fetched] = [filesIn(filesFolder), filesIn(folder)];
  /** The longest that each peer has taken. The quickest is asked first, so a slow one delays a refill only once. */
  const slowestMs = new Map<number, number>();
  const unpacked = new Set<Hex>();
  const wastedMs = new Map<number, number>();

  /** A stop must not wait for a peer's time limit, which is many minutes for a large set. */
  const unlessStopped = <T>(work: Promise<T>) =>
    new Promise<T>((resolve, reject) => {
      const stop = () => reject(signal.reason as Error);
      signal.addEventListener("abort", stop);
      void work.then(resolve, reject).finally(() => signal.removeEventListener("abort", stop));
    });

  /** Asks one peer after the other until `accept` takes the file that lies in `folder`. False if it took none. */
  const fetch = async (kind: FileKind, hash: Hex, deviceCount: number, accept: () => Promise<boolean>) => {
    const staging = await openFiles(folder);
    const { bavail, bsize } = await statfs(folder);
    if (bavail * bsize < MIN_FREE_BYTES)
      throw new Failure("Files_DiskLow", `lost files are not fetched; free 2 GiB on the disk of ${filesFolder}`);
    const download = async (peer: Pick<Peer, "file">) => {
      const lines = await peer.file(kind, hash, workMsOf(deviceCount));
      if (lines !== undefined) await staging.put(kind, hash, lines);
      return lines !== undefined;
    };
    const slownessOf = (index: number) => slowestMs.get(index) ?? 0;
    for (const [index, peer] of [...peers().entries()].sort(([a], [b]) => slownessOf(a) - slownessOf(b))) {
      signal.throwIfAborted();
      if ((wastedMs.get(index) ?? 0) > WASTED_MS) continue;
      const startMs = performance.now();
      const hasArrived = await unlessStopped(download(peer).catch(() => false)); // the client logs why
      const slowest = Math.max(slownessOf(index), performance.now() - startMs);
      slowestMs.set(index, Number.MAX_VALUE); // this stays if its answer makes the check throw
      const isAccepted = hasArrived && (await accept().finally(() => removeFile(folder, kind, hash)));
      slowestMs.set(index, slowest);
      if (isAccepted) return true;
      wastedMs.set(index, (wastedMs.get(index) ?? 0) + performance.now() - startMs);
    }
    return false;
  };

  /** Whether a file is there. It is unpacked once in a run, which checks its checksum. */
  const isPublished = async (kind: FileKind, hash: Hex) => {
    const file = await published.find(kind, hash);
    if (file === undefined) return false;
    if (!unpacked.has(hash))
      await finished(file.plain().resume()).then(
        () => unpacked.add(hash),
        () => undefined,
      );
    return unpacked.has(hash);
  };

  /** Copies a fetched file to the published ones. */
  const publish = async (kind: FileKind, hash: Hex) =>
    await (await openFiles(filesFolder)).put(kind, hash, fetched.open(kind, hash));

  /**
   * Fetches the methodologies and device lists that an audit of past hours needs, and returns their number. A list that
   * no peer has is not counted as lost, because its operator may never have published it.
   */
  const fetchAuditFiles = async (): Promise<number> => {
    let count = 0;
    const restore = async (kind: FileKind, hash: Hex, check: (lines: AsyncIterable<string>) => Promise<unknown>) => {
      const accept = async () => {
        const isValid = await check(fetched.open(kind, hash)).then(Boolean, () => false);
        if (isValid) await publish(kind, hash);
        return isValid;
      };
      if (!(await isPublished(kind, hash)) && (await fetch(kind, hash, 0, accept))) count++;
    };
    for (const hash of await methodologyHashes(db))
      await restore("methodologies", hash, (lines) => checkMethodology(hash, lines));
    let keyHashes: Map<bigint, Hex> | undefined;
    for (const [root, gpuCount] of await rootsOfAttestedLots(db))
      await restore("identities", root, async (lines) => {
        keyHashes ??= keyHashesOf(await registryEvents(db, "NodeRegistered"));
        return await hasRoot(lines, root, keyHashes, gpuCount);
      });
    return count;
  };

  return { folder, fetch, publish, fetchAuditFiles, beginTurn: () => wastedMs.clear() };
}

/** Every identity root that a lot has had since it was first attested, with the lot's size. */
async function rootsOfAttestedLots(db: Db): Promise<Map<Hex, number>> {
  const lots = new Map<string, { root: string; gpuCount: number; isAttested?: true }>();
  const roots = new Map<Hex, number>();
  for (const { name, args } of await registryEvents(db, "LotRegistered", "DevicesSwapped", "Attested")) {
    if (name === "LotRegistered")
      lots.set(args.lotId, { root: args.lot.identityRoot, gpuCount: Number(args.lot.gpuCount) });
    const lot = lots.get(args.lotId)!;
    if (name === "DevicesSwapped") lot.root = args.identityRoot;
    if (name === "Attested") lot.isAttested = true;
    if (lot.isAttested) roots.set(lot.root as Hex, Math.max(lot.gpuCount, roots.get(lot.root as Hex) ?? 0));
  }
  return roots;
}
