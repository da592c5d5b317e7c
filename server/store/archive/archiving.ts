import { codeOf, messageOf } from "../../base/failure.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { Refusal, demand } from "../../protocol/refusal.ts";
import { dataTreeOf } from "../../protocol/telemetry/aggregate.ts";
import { deviceLeafHash } from "../../protocol/telemetry/leaf.ts";
import { checkReadingSet } from "../../protocol/telemetry/publication.ts";
import { readingHash, type Reading } from "../../protocol/telemetry/reading.ts";
import { buildTree, rootOf } from "../../protocol/telemetry/tree.ts";
import { filesIn } from "../files.ts";
import { storesOf, type ArchivePlace } from "./archive.ts";
import { archivedSetOf, readingLeafHashIn, type ArchivedSet } from "./archivedSet.ts";
import { readHour, type ReportedSet } from "./checking.ts";
import { HINT_BYTES, idsIn, idsKey, rollIn, tableKey, topIn, topKey, zipped, type Top } from "./layout.ts";
import { damaged, putChecked, sha256Of, unlessDamaged, type ObjectSource, type Objects } from "./objects.ts";
import { tabulate } from "./tabulate.ts";
import { levelOf } from "./treeTop.ts";

// Writes an hour to the archive, and checks one that is there. Both take seconds, so they run in a thread.

export interface ArchiveJob {
  readonly place: ArchivePlace;
  readonly domain: Hex;
  readonly report: ReportedSet;
  /** The folder of files that has the set, if that is not the published one. */
  readonly setFolder?: string;
  /** An archived hour whose pages of ids are used again. */
  readonly formerHash?: Hex | undefined;
}

/** A proof hashes up to twice so many leaves. Each top then takes about an eighth of a byte for a device. */
const [SUBTREE_DEVICES, SUBTREE_READINGS] = [256, 32];

/**
 * Archives the published set of a report. Returns the reason if that is impossible: the set is missing or damaged, or
 * the report is false. Throws if a disk or the store fails.
 */
export async function archiveSet(job: ArchiveJob): Promise<string | undefined> {
  const [objects] = storesOf(job.place);
  const former = await formerIds(objects, job.formerHash);
  let made: Map<string, Buffer>;
  try {
    made = await objectsOf(job, former.pages);
  } catch (error) {
    return reasonOf(error);
  }
  for (const [key, bytes] of made) if (!former.keys.has(key)) await putChecked(objects, key, bytes);
  return undefined;
}

/** Why a set is not the one that its report names; undefined if it is. */
export async function faultOfSet({ place, domain, report, setFolder }: ArchiveJob): Promise<string | undefined> {
  const lines = filesIn(setFolder ?? place.filesFolder).open("readings", report.dataHash);
  const withoutDevices = (reading: Reading) => ({ ...reading, devices: [] });
  const checking = checkReadingSet(
    domain,
    report.dataHash,
    lines,
    Number(report.devicesReportingCount),
    withoutDevices,
  );
  return await checking.then(() => undefined, reasonOf);
}

/** The message of an error that a set's content has caused. Throws any other. */
function reasonOf(error: unknown): string {
  const isOfContent =
    error instanceof Refusal || /^(Files_|ERR_OUT_OF_RANGE|ERR_INVALID_ARG|EIO|$)/.test(codeOf(error) ?? "");
  if (!isOfContent) throw error;
  return messageOf(error);
}

/** Reads all of an archived hour into memory. Throws if any part is missing or damaged. */
async function wholeSet({ place, report }: ArchiveJob): Promise<ArchivedSet> {
  const stores = storesOf(place);
  const read = await readHour(stores, report);
  if (read === undefined) throw damaged(stores[0], topKey(report.dataHash));
  return archivedSetOf(inMemory(read.parts), read.top);
}

/** The hashes of an archived hour's readings. Throws if any part of the hour is missing or damaged. */
export async function archivedHashes(job: ArchiveJob): Promise<Hex[]> {
  const set = await wholeSet(job);
  const hashes: Hex[] = [];
  while (hashes.length < set.top.readings.rowCount)
    hashes.push(readingHash(job.domain, (await set.signedAt(hashes.length)).reading));
  return hashes;
}

/** Computes both roots from an archived hour's tables. Returns why they are not the report's; undefined if they are. */
export async function recomputeHour(job: ArchiveJob): Promise<string | undefined> {
  return await levelsOf(await wholeSet(job), job).then(() => undefined, reasonOf);
}

/** The pages of an archived hour, and the keys of its objects of ids, as far as they are whole. */
async function formerIds(objects: Objects, dataHash: Hex | undefined) {
  const [pages, keys] = [new Map<string, Buffer>(), new Set<string>()];
  const top = dataHash && (await topIn(objects, dataHash).catch(unlessDamaged));
  const roll = top && (await rollIn(objects, top).catch(unlessDamaged));
  if (top && roll) keys.add(idsKey(top.rollSha256));
  for (const [name, { sha256 }] of Object.entries(roll ?? {})) {
    const page = await idsIn(objects, sha256).catch(unlessDamaged);
    if (page === undefined) continue;
    pages.set(name, page);
    keys.add(idsKey(sha256));
  }
  return { pages, keys };
}

/** The objects of an hour, the top last. Both roots are computed from them and must be the report's. */
async function objectsOf(job: ArchiveJob, formerPages: ReadonlyMap<string, Buffer>) {
  const { place, report, setFolder } = job;
  const { epoch, dataHash } = report;
  const files = filesIn(setFolder ?? place.filesFolder);
  const deviceCount = Number(report.devicesReportingCount);
  const tables = await tabulate(files.open("readings", dataHash), deviceCount, formerPages);
  const name = { epoch: String(epoch), dataHash };
  const made = new Map<string, Buffer>();
  const addIds = (bytes: Buffer) => {
    const sha256 = sha256Of(bytes);
    made.set(idsKey(sha256), bytes);
    return sha256;
  };
  const addTable = (table: "devices" | "readings", rowCount: number) => {
    made.set(tableKey(table, name), tables[table]);
    return { rowCount, byteCount: tables[table].length, sha256: sha256Of(tables[table]) };
  };
  const roll = [...tables.pages].map(([page, ids]) => [page, { sha256: addIds(ids), hints: hintsOf(ids) }]);
  const top: Top = {
    version: tables.hasSeals ? 2 : 1,
    ...name,
    stateLine: tables.stateLine,
    storedByteCount: (await files.find("readings", dataHash))?.storedByteCount ?? 0,
    devices: addTable("devices", deviceCount),
    readings: addTable("readings", tables.readingCount),
    rollSha256: addIds(zipped(JSON.stringify(Object.fromEntries(roll)))),
    lotEnds: tables.lotEnds,
    tree: "",
    dataTree: "",
  };

  const levels = await levelsOf(archivedSetOf(inMemory(made), top), job);
  return made.set(topKey(dataHash), zipped(JSON.stringify({ ...top, ...levels })));
}

/** One level of each of a set's trees. Throws unless their roots are the report's. */
async function levelsOf(set: ArchivedSet, { domain, report }: ArchiveJob) {
  const [{ top }, { epoch, dataHash }] = [set, report];
  const readingHashes = await hashesOf(top.readings.rowCount, (row) => readingLeafHashIn(set, domain, row));
  const dataTree = dataTreeOf(epoch, readingHashes, top.stateLine);
  demand(rootOf(dataTree) === dataHash, "ReadingSet_WrongHash", { epoch, dataHash, found: rootOf(dataTree) });
  const tree = buildTree(await hashesOf(top.devices.rowCount, async (row) => deviceLeafHash(await set.leafAt(row))));
  demand(rootOf(tree) === report.readingsRoot, "Archive_OtherRoot", { epoch, found: rootOf(tree) });
  return { tree: levelOf(tree, SUBTREE_DEVICES), dataTree: levelOf(dataTree, SUBTREE_READINGS) };
}

function hintsOf(ids: Buffer): string {
  const hints = Buffer.alloc((HINT_BYTES * ids.length) / 32);
  for (let at = 0; at < hints.length; at++) hints[at] = ids[32 * Math.floor(at / HINT_BYTES) + (at % HINT_BYTES)]!;
  return hints.toString("base64");
}

async function hashesOf(count: number, hashAt: (row: number) => Promise<Uint8Array>): Promise<Uint8Array> {
  const hashes = new Uint8Array(32 * count);
  for (let row = 0; row < count; row++) hashes.set(await hashAt(row), 32 * row);
  return hashes;
}

function inMemory(objects: ReadonlyMap<string, Buffer>): ObjectSource {
  return {
    name: "in memory",
    get: (key, range) => Promise.resolve(objects.get(key)?.subarray(range?.[0], range?.[1])),
  };
}
