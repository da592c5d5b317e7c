import { zstdCompressSync, zstdDecompressSync } from "node:zlib";

import { Failure } from "../../base/failure.ts";
import { dataTreeOf, stateLine, type AggregateState } from "../../protocol/telemetry/aggregate.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { deviceLeafBytes, placedLeafHash, readingLeafHash } from "../../protocol/telemetry/leaf.ts";
import { parseReadingSet, readingLine } from "../../protocol/telemetry/publication.ts";
import {
  FLAG_SM_FROM_ENGINE,
  isSealed,
  readingHash,
  type DeviceHour,
  type SignedReadingJson,
} from "../../protocol/telemetry/reading.ts";
import type { DeviceLeafJson } from "../../protocol/telemetry/proof.ts";
import { buildTree, rootOf, type Tree } from "../../protocol/telemetry/tree.ts";

/**
 * A published reading set, prepared for proofs: its two trees, the source of each leaf, and the compressed readings.
 * Everything is bytes, so that a thread can build it and its size can be counted: about 150 bytes a device.
 */
export interface ProofIndex {
  readonly epoch: bigint;
  readonly tree: Tree;
  readonly dataTree: Tree;
  /** By leafIndex: the lot, the device's index in the lot, its anchor, and the index of its reading. */
  readonly lotIds: BigUint64Array;
  readonly deviceIndexes: Uint32Array;
  readonly anchors: Uint8Array;
  readonly readingOf: Uint32Array;
  /** SM activity by lot. */
  readonly activities: ReadonlyMap<bigint, LotActivity>;
  /** Compressed lines of readings; the first one is the reading `firstReading`. */
  readonly chunks: readonly { readonly firstReading: number; readonly zipped: Uint8Array }[];
}

/** The SM-active time of a lot's boards in an epoch, and the part of it that is engine-busy time. */
export interface LotActivity {
  readonly reportingCount: number;
  readonly smActiveMilliSec: bigint;
  readonly engineBusyCount: number;
  readonly engineBusyMilliSec: bigint;
  /** Sealed boards, and those of them with engine-busy time. That time is not in `engineBusyMilliSec`. */
  readonly sealedCount: number;
  readonly sealedEngineBusyCount: number;
}

export const NO_ACTIVITY: LotActivity = {
  reportingCount: 0,
  smActiveMilliSec: 0n,
  engineBusyCount: 0,
  engineBusyMilliSec: 0n,
  sealedCount: 0,
  sealedEngineBusyCount: 0,
};

/** What the sums of lots with sealed hosts begin with: the published total, since their leaves have no activity. */
export function sealedActivities({ lots }: AggregateState): Map<bigint, LotActivity> {
  return new Map(
    lots.flatMap(({ lotId, sealed }) =>
      sealed ? [[lotId, { ...NO_ACTIVITY, smActiveMilliSec: sealed.smActiveMilliSec }]] : [],
    ),
  );
}

const CHUNK_LENGTH = 1 << 18;
const LEAF_BYTES = 128;

/** Reads a reading set and builds its trees; throws `Files_Corrupt` if its hash is not `dataHash`. */
export async function buildProofIndex(domain: Hex, dataHash: Hex, lines: AsyncIterable<string>): Promise<ProofIndex> {
  const { epoch, state, readings } = await parseReadingSet(lines);
  const leaves = growing(LEAF_BYTES);
  const readingHashes = growing(32);
  const readingOf: number[] = [];
  const activities = sealedActivities(state);
  const chunks: { firstReading: number; zipped: Uint8Array }[] = [];
  let text = "";
  let firstReading = 0;
  let readingCount = 0;
  const closeChunk = () => {
    if (text !== "") chunks.push({ firstReading, zipped: new Uint8Array(zstdCompressSync(text)) });
    text = "";
    firstReading = readingCount;
  };
  for await (const signed of readings) {
    const { reading, signature } = signed;
    const { nodeId, lotId, sequenceIndex } = reading;
    const hash = readingHash(domain, reading);
    const leaf = { leafIndex: readingCount, epoch, lotId, nodeId, readingHash: hash, signature };
    readingHashes.push(readingLeafHash(leaf));
    for (const device of reading.devices) {
      leaves.push(deviceLeafBytes({ leafIndex: 0, epoch, lotId, nodeId, sequenceIndex, device }));
      readingOf.push(readingCount);
    }
    activities.set(lotId, reading.devices.reduce(withDevice, activities.get(lotId) ?? NO_ACTIVITY));
    text += `${readingLine(signed)}\n`;
    readingCount++;
    if (text.length >= CHUNK_LENGTH) closeChunk();
  }
  closeChunk();
  const dataTree = dataTreeOf(epoch, readingHashes.bytes(), stateLine(state));
  if (rootOf(dataTree) !== dataHash) {
    throw new Failure(
      "Files_Corrupt",
      `the reading set stored as ${dataHash} is damaged: its hash is ${rootOf(dataTree)}; restore it from another oracle or the archive`,
    );
  }
  return { epoch, dataTree, chunks, activities, ...placed(leaves.bytes(), readingOf) };
}

export function withDevice(sum: LotActivity, { smActiveMilliSec, flagsBitmap }: DeviceHour): LotActivity {
  const isFromEngine = (flagsBitmap & FLAG_SM_FROM_ENGINE) !== 0;
  const sealedCount = isSealed({ flagsBitmap }) ? 1 : 0;
  return {
    reportingCount: sum.reportingCount + 1,
    smActiveMilliSec: sum.smActiveMilliSec + smActiveMilliSec,
    engineBusyCount: sum.engineBusyCount + (isFromEngine ? 1 : 0),
    engineBusyMilliSec: sum.engineBusyMilliSec + (isFromEngine ? smActiveMilliSec : 0n),
    sealedCount: sum.sealedCount + sealedCount,
    sealedEngineBusyCount: sum.sealedEngineBusyCount + (isFromEngine ? sealedCount : 0),
  };
}

/** Puts the leaves into the order of the tree: by lot, then by device index. */
function placed(bytes: Uint8Array, sources: readonly number[]) {
  const count = sources.length;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const lots = BigUint64Array.from({ length: count }, (_, i) => view.getBigUint64(LEAF_BYTES * i + 16));
  const indexes = Uint32Array.from({ length: count }, (_, i) => view.getUint32(LEAF_BYTES * i + 88));
  const order = Uint32Array.from({ length: count }, (_, i) => i);
  order.sort((a, b) => (lots[a]! < lots[b]! ? -1 : lots[a]! > lots[b]! ? 1 : indexes[a]! - indexes[b]!));
  const hashes = new Uint8Array(32 * count);
  const anchors = new Uint8Array(32 * count);
  order.forEach((source, leafIndex) => {
    const leaf = bytes.subarray(LEAF_BYTES * source, LEAF_BYTES * (source + 1));
    anchors.set(leaf.subarray(32, 64), 32 * leafIndex);
    hashes.set(placedLeafHash(leaf, leafIndex), 32 * leafIndex);
  });
  return {
    tree: buildTree(hashes),
    anchors,
    lotIds: BigUint64Array.from(order, (source) => lots[source]!),
    deviceIndexes: order.map((source) => indexes[source]!),
    readingOf: order.map((source) => sources[source]!),
  };
}

/** Collects items of one length in a buffer that doubles when it is full. */
function growing(itemLength: number): { push(item: Uint8Array): void; bytes(): Uint8Array } {
  let buffer = new Uint8Array(64 * itemLength);
  let length = 0;
  return {
    push(item) {
      if (length + itemLength > buffer.length) {
        const wider = new Uint8Array(2 * buffer.length);
        wider.set(buffer);
        buffer = wider;
      }
      buffer.set(item, length);
      length += itemLength;
    },
    bytes: () => buffer.subarray(0, length),
  };
}

/** Bytes of memory that an index takes. */
export function sizeOf({ tree, dataTree, lotIds, deviceIndexes, anchors, readingOf, chunks }: ProofIndex): number {
  const arrays = [tree.nodes, dataTree.nodes, lotIds, deviceIndexes, anchors, readingOf];
  const packed = chunks.reduce((sum, { zipped }) => sum + zipped.byteLength, 0);
  return arrays.reduce((sum, { byteLength }) => sum + byteLength, packed);
}

/** The leafIndex of a device by its anchor. */
export function leafOfAnchor({ anchors }: ProofIndex, deviceId: Hex): number | undefined {
  const bytes = Buffer.from(anchors.buffer, anchors.byteOffset, anchors.byteLength);
  const wanted = Buffer.from(deviceId.slice(2), "hex");
  for (let at = bytes.indexOf(wanted); at !== -1; at = bytes.indexOf(wanted, at + 1)) {
    if (at % 32 === 0) return at / 32;
  }
  return undefined;
}

/** How many leaves come before a device of a lot. This is the device's leafIndex if it is in the tree. */
export function leavesBefore({ lotIds, deviceIndexes }: ProofIndex, lotId: bigint, deviceIndex: number): number {
  let low = 0;
  let high = lotIds.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    const isBefore = lotIds[middle]! < lotId || (lotIds[middle] === lotId && deviceIndexes[middle]! < deviceIndex);
    if (isBefore) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Reads readings and leaves from an index. Only one chunk is unpacked at a time. */
export function readerOf(index: ProofIndex) {
  let open: { firstReading: number; lines: string[] } | undefined;

  const signedAt = (place: number): SignedReadingJson => {
    const isOpen = open !== undefined && place >= open.firstReading && place < open.firstReading + open.lines.length;
    if (!isOpen) {
      const chunk = index.chunks.findLast(({ firstReading }) => firstReading <= place)!;
      const lines = zstdDecompressSync(chunk.zipped).toString().trimEnd().split("\n");
      open = { firstReading: chunk.firstReading, lines };
    }
    return JSON.parse(open!.lines[place - open!.firstReading]!) as SignedReadingJson;
  };

  let last: { place: number; signed: SignedReadingJson } | undefined;
  return {
    signedAt,
    leafAt(leafIndex: number): DeviceLeafJson {
      const place = index.readingOf[leafIndex]!;
      if (last?.place !== place) last = { place, signed: signedAt(place) };
      const { epoch, lotId, nodeId, sequenceIndex, devices } = last.signed.reading;
      const device = devices.find(({ deviceIndex }) => deviceIndex === index.deviceIndexes[leafIndex])!;
      return { leafIndex, epoch, lotId, nodeId, sequenceIndex, device };
    },
  };
}
