import { constants, zstdCompressSync, zstdDecompressSync } from "node:zlib";

import { bytes32, type Hex } from "../../protocol/bytes.ts";
import { DROP_REASONS, type DropReason } from "../../protocol/telemetry/drops.ts";
import { epochStartAt } from "../../protocol/units.ts";
import { damaged, getChecked, type ObjectSource } from "./objects.ts";

// The objects of the archive (docs/guide/running/archive.md). An hour has two tables and a top. Device ids would take
// more room than all else, so hours share them: a roll lists pages of ids, and both are named by their SHA-256.

/** The type of a column: unsigned integers, integers of 32 bits that rise in small steps, so many bytes, or any. */
export type ColumnType = "u32" | "u64" | "rising" | 32 | 64 | "bytes";

export interface Table {
  /** The rows of a row group, which is the least that is read. */
  readonly groupCount: number;
  readonly columns: Readonly<Record<string, ColumnType>>;
}

/** A row for each device, in the order of the leaves. */
export const DEVICES = {
  groupCount: 8_192,
  columns: {
    epoch: "u32",
    lotId: "u64",
    deviceIndex: "rising",
    nodeId: "u64",
    energyStartMJ: "u64",
    energyMJ: "u64",
    availableSec: "u32",
    allocatedSec: "u32",
    smActiveMilliSec: "u32",
    curtailedSec: "u32",
    workUnits: "u64",
    flagsBitmap: "u32",
    droppedCount: "u32",
    readingRow: "rising",
    nextRowStep: "rising", // from this row to the reading's next device; 0 for its last
  },
} as const satisfies Table;

/** A row for each reading, by nodeId. */
export const READINGS = {
  groupCount: 2_048,
  columns: {
    epoch: "u32",
    lotId: "u64",
    nodeId: "u64",
    sequenceIndex: "u64",
    prevReadingHash: 32,
    periodStartAt: "u64",
    periodEndAt: "u64",
    isItMetered: "u32",
    itEnergyStartMJ: "u64",
    itEnergyMJ: "u64",
    ...(Object.fromEntries(DROP_REASONS.map((name) => [name, "u32"])) as Record<DropReason, "u32">),
    signature: 64,
    firstDeviceRow: "rising",
  },
} as const satisfies Table;

/** The readings of a set that has a sealed one. `seal` is nonce, commitment and ciphertext, or empty. */
export const SEALED_READINGS = {
  ...READINGS,
  columns: { ...READINGS.columns, seal: "bytes" },
} as const satisfies Table;

export interface TableFile {
  readonly rowCount: number;
  readonly byteCount: number;
  readonly sha256: string;
}

/** What is kept beside an hour's tables. It is written last: an hour is archived once it has a top. */
export interface Top {
  /** 2 if the table of readings is `SEALED_READINGS`. Older programs must not read it, since they would drop the seals. */
  readonly version: 1 | 2;
  readonly epoch: string;
  readonly dataHash: Hex;
  readonly stateLine: string;
  /** The size of the set as compressed lines. */
  readonly storedByteCount: number;
  readonly devices: TableFile;
  readonly readings: TableFile;
  readonly rollSha256: string;
  /** Each lot that has leaves, with the index after its last one. */
  readonly lotEnds: readonly (readonly [lotId: string, endIndex: number])[];
  /** One level of each tree, in base64. */
  readonly tree: string;
  readonly dataTree: string;
}

/** The devices of a page. It has 32 bytes for each, up to the last that ever reported. */
export const PAGE_COUNT = 1_024;
/** A roll has so many bytes of each id as a hint, so that a search reads only a few pages. */
export const HINT_BYTES = 2;

/** The pages of an hour, by `pageNameOf`, in the order of the leaves. Hints are in base64. */
export type Roll = Readonly<Record<string, { readonly sha256: string; readonly hints: string }>>;

export function pageNameOf(lotId: bigint, deviceIndex: number): string {
  return `${lotId}/${deviceIndex - (deviceIndex % PAGE_COUNT)}`;
}

export const topKey = (dataHash: Hex) => `tops/${bytes32(dataHash, "hash")}.json.zst`;
export const idsKey = (sha256: string) => `ids/${bytes32(`0x${sha256}`, "sha256").slice(2)}`;

export function tableKey(table: "devices" | "readings", { epoch, dataHash }: Pick<Top, "epoch" | "dataHash">): string {
  const time = new Date(Number(epochStartAt(BigInt(epoch))) * 1000).toISOString();
  return `${table}/${time.slice(0, 10)}/${time.slice(11, 13)}-${dataHash}.parquet`;
}

/** Compresses with a checksum, so that damage is noticed also when only a part of a file is read. */
export function zipped(bytes: Uint8Array | string): Buffer {
  return zstdCompressSync(bytes, { params: { [constants.ZSTD_c_checksumFlag]: 1 } });
}

export function unzipped(bytes: Uint8Array): Buffer {
  return zstdDecompressSync(bytes, { maxOutputLength: 1 << 27 });
}

export async function topIn(objects: ObjectSource, dataHash: Hex): Promise<Top | undefined> {
  const bytes = await objects.get(topKey(dataHash));
  if (bytes === undefined) return undefined;
  let top: Partial<Top> | null;
  try {
    top = JSON.parse(unzipped(bytes).toString()) as typeof top;
  } catch (error) {
    throw damaged(objects, topKey(dataHash), error);
  }
  if ((top?.version !== 1 && top?.version !== 2) || top.dataHash !== dataHash) throw damaged(objects, topKey(dataHash));
  return top as Top;
}

export function idsIn(objects: ObjectSource, sha256: string): Promise<Buffer> {
  return getChecked(objects, idsKey(sha256), sha256);
}

export async function rollIn(objects: ObjectSource, { rollSha256 }: Top): Promise<Roll> {
  return JSON.parse(unzipped(await idsIn(objects, rollSha256)).toString()) as Roll;
}

/** All objects that an hour needs beside its top. */
export async function partsOf(objects: ObjectSource, top: Top): Promise<{ key: string; sha256: string }[]> {
  const shared = [...Object.values(await rollIn(objects, top)).map(({ sha256 }) => sha256), top.rollSha256];
  return [
    ...shared.map((sha256) => ({ key: idsKey(sha256), sha256 })),
    ...(["devices", "readings"] as const).map((table) => ({ key: tableKey(table, top), sha256: top[table].sha256 })),
  ];
}
