import { setImmediate } from "node:timers/promises";

import { LRUCache } from "lru-cache";

import { openQueue } from "../../base/queue.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { DROP_REASONS, type Drops } from "../../protocol/telemetry/drops.ts";
import { readingLeafHash, type DeviceLeaf } from "../../protocol/telemetry/leaf.ts";
import { readingLine, type SignedReading } from "../../protocol/telemetry/publication.ts";
import { MAX_DEVICES, readingHash, type DeviceHour, type Seal } from "../../protocol/telemetry/reading.ts";
import {
  DEVICES,
  HINT_BYTES,
  PAGE_COUNT,
  READINGS,
  SEALED_READINGS,
  idsIn,
  pageNameOf,
  rollIn,
  tableKey,
  type Top,
} from "./layout.ts";
import { damaged, type ObjectSource } from "./objects.ts";
import { groupsOf, type Columns } from "./parquet.ts";

/** A reading set in the archive. Only the row groups and pages that a question needs are read. */
export interface ArchivedSet {
  readonly top: Top;
  leafAt(leafIndex: number): Promise<DeviceLeaf & { readonly readingIndex: number }>;
  signedAt(readingIndex: number): Promise<SignedReading>;
  /** How many leaves come before a device of a lot. This is the device's leafIndex if it is in the tree. */
  leavesBefore(lotId: bigint, deviceIndex: number): Promise<number>;
  leafOfAnchor(deviceId: Hex): Promise<number | undefined>;
  /** The lines of the published file. */
  lines(): AsyncGenerator<string, void, undefined>;
}

/** Row groups, rolls and pages that were read, by their checksums. */
export type Pieces = LRUCache<string, Promise<unknown>>;

/** There is room for all pieces of an hour of a million devices. */
export function keptPieces(): Pieces {
  return new LRUCache({ maxSize: 192 << 20 });
}

/** The memory that a row group of either table takes at most, without seals. */
const GROUP_BYTES = 768 << 10;
/** Other requests get their turn after so many devices were read, however many sets are being read. */
const TURN_COUNT = 1_024;
const turns = openQueue();

export function archivedSetOf(objects: ObjectSource, top: Top, pieces = keptPieces()): ArchivedSet {
  const epoch = BigInt(top.epoch);
  const lotEnds = top.lotEnds.map(([lotId, endIndex]) => ({ lotId: BigInt(lotId), endIndex }));

  const kept = <T>(name: string, size: number, read: () => Promise<T>): Promise<T> => {
    const found = pieces.get(name) as Promise<T> | undefined;
    if (found !== undefined) return found;
    const reading = read();
    pieces.set(name, reading, { size });
    reading.catch(() => pieces.delete(name));
    return reading;
  };

  const readDevices = groupsOf(DEVICES, objects, tableKey("devices", top), top.devices);
  const hasSeals = top.version === 2;
  const sealBytes = hasSeals
    ? Math.ceil(top.readings.byteCount / Math.ceil(top.readings.rowCount / READINGS.groupCount))
    : 0;
  const readReadings: (at: number) => Promise<Columns<typeof READINGS> & { seal?: Uint8Array[] }> = groupsOf(
    hasSeals ? SEALED_READINGS : READINGS,
    objects,
    tableKey("readings", top),
    top.readings,
  );
  const deviceGroup = withLast((at: number) => kept(`${top.devices.sha256} ${at}`, GROUP_BYTES, () => readDevices(at)));
  const readingGroup = withLast((at: number) =>
    kept(`${top.readings.sha256} ${at}`, GROUP_BYTES + sealBytes, () => readReadings(at)),
  );
  const devicesAround = (row: number) => deviceGroup(Math.floor(row / DEVICES.groupCount));
  const readingsAround = (row: number) => readingGroup(Math.floor(row / READINGS.groupCount));
  const roll = () => kept(top.rollSha256, 4 * (top.devices.rowCount + PAGE_COUNT), () => rollIn(objects, top));
  const page = withLast(async (name: string) => {
    const { sha256 = "" } = (await roll())[name] ?? {};
    return await kept(sha256, 32 * PAGE_COUNT, () => idsIn(objects, sha256));
  });

  let readCount = 0;
  const deviceIn = async (group: Columns<typeof DEVICES>, at: number): Promise<DeviceHour> => {
    if (++readCount % TURN_COUNT === 0) await turns.run(setImmediate);
    const deviceIndex = group.deviceIndex[at]!;
    const energyStartMJ = group.energyStartMJ[at]!;
    return {
      deviceIndex,
      deviceId: idIn(await page(pageNameOf(group.lotId[at]!, deviceIndex)), deviceIndex),
      energyStartMJ,
      energyEndMJ: BigInt.asUintN(64, energyStartMJ + group.energyMJ[at]!),
      availableSec: BigInt(group.availableSec[at]!),
      allocatedSec: BigInt(group.allocatedSec[at]!),
      smActiveMilliSec: BigInt(group.smActiveMilliSec[at]!),
      curtailedSec: BigInt(group.curtailedSec[at]!),
      workUnits: group.workUnits[at]!,
      flagsBitmap: group.flagsBitmap[at]!,
      droppedCount: group.droppedCount[at]!,
    };
  };

  const leafAt: ArchivedSet["leafAt"] = async (leafIndex) => {
    const group = await devicesAround(leafIndex);
    const at = leafIndex % DEVICES.groupCount;
    const readingIndex = group.readingRow[at]!;
    const sequenceIndex = (await readingsAround(readingIndex)).sequenceIndex[readingIndex % READINGS.groupCount]!;
    const device = await deviceIn(group, at);
    return {
      leafIndex,
      epoch,
      lotId: group.lotId[at]!,
      nodeId: group.nodeId[at]!,
      sequenceIndex,
      device,
      readingIndex,
    };
  };

  const devicesFrom = async (firstRow: number): Promise<DeviceHour[]> => {
    const devices: DeviceHour[] = [];
    for (let row = firstRow; devices.length < MAX_DEVICES;) {
      const group = await devicesAround(row);
      const at = row % DEVICES.groupCount;
      devices.push(await deviceIn(group, at));
      if (group.nextRowStep[at] === 0) return devices;
      row += group.nextRowStep[at]!;
    }
    throw damaged(objects, tableKey("devices", top));
  };

  const signedAt = async (readingIndex: number): Promise<SignedReading> => {
    const group = await readingsAround(readingIndex);
    const at = readingIndex % READINGS.groupCount;
    const startMJ = group.itEnergyStartMJ[at]!;
    const drops = {} as Drops;
    for (const name of DROP_REASONS) drops[name] = group[name][at]!;
    const reading = {
      nodeId: group.nodeId[at]!,
      lotId: group.lotId[at]!,
      epoch,
      sequenceIndex: group.sequenceIndex[at]!,
      prevReadingHash: hexIn(group.prevReadingHash[at]!),
      periodStartAt: group.periodStartAt[at]!,
      periodEndAt: group.periodEndAt[at]!,
      itEnergy: group.isItMetered[at] ? { startMJ, endMJ: BigInt.asUintN(64, startMJ + group.itEnergyMJ[at]!) } : null,
      drops,
      devices: await devicesFrom(group.firstDeviceRow[at]!),
      ...sealIn(group.seal?.[at]),
    };
    return { reading, signature: hexIn(group.signature[at]!) };
  };

  const leavesBefore = async (lotId: bigint, deviceIndex: number): Promise<number> => {
    let low = lotEnds.findLast((lot) => lot.lotId < lotId)?.endIndex ?? 0;
    let high = Math.min(lotEnds.find((lot) => lot.lotId === lotId)?.endIndex ?? low, low + deviceIndex);
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((await devicesAround(middle)).deviceIndex[middle % DEVICES.groupCount]! < deviceIndex) low = middle + 1;
      else high = middle;
    }
    return low;
  };

  /** The places that have this id in a page. A page also has devices that did not report in this hour. */
  async function* placesOf(deviceId: Hex): AsyncGenerator<[lotId: bigint, deviceIndex: number]> {
    const hint = Buffer.from(deviceId.slice(2, 2 + 2 * HINT_BYTES), "hex");
    for (const [name, listed] of Object.entries(await roll())) {
      const hints = Buffer.from(listed.hints, "base64");
      const [lotId = "", firstIndex] = name.split("/");
      for (let at = hints.indexOf(hint); at !== -1; at = hints.indexOf(hint, at + 1)) {
        const deviceIndex = Number(firstIndex) + at / HINT_BYTES;
        if (at % HINT_BYTES === 0 && idIn(await page(name), deviceIndex) === deviceId)
          yield [BigInt(lotId), deviceIndex];
      }
    }
  }

  return {
    top,
    leafAt,
    signedAt,
    leavesBefore,

    async leafOfAnchor(deviceId) {
      for await (const place of placesOf(deviceId)) {
        const next = await leavesBefore(...place);
        if (next < top.devices.rowCount && (await leafAt(next)).device.deviceId === deviceId) return next;
      }
      return undefined;
    },

    async *lines() {
      yield top.stateLine;
      for (let row = 0; row < top.readings.rowCount; row++) yield readingLine(await signedAt(row));
    },
  };
}

/** The hash of a reading's leaf in the tree whose root is `dataHash`. */
export async function readingLeafHashIn(set: ArchivedSet, domain: Hex, leafIndex: number): Promise<Uint8Array> {
  const { reading, signature } = await set.signedAt(leafIndex);
  const { epoch, lotId, nodeId } = reading;
  return readingLeafHash({ leafIndex, epoch, lotId, nodeId, readingHash: readingHash(domain, reading), signature });
}

/** Remembers the last result, because neighbouring rows need the same piece. */
function withLast<Key, T>(read: (key: Key) => Promise<T>): (key: Key) => Promise<T> {
  let last: { key: Key; value: Promise<T> } | undefined;
  return (key) => {
    if (last !== undefined && last.key === key) return last.value;
    last = { key, value: read(key) };
    last.value.catch(() => (last = undefined));
    return last.value;
  };
}

function idIn(page: Buffer, deviceIndex: number): Hex {
  const at = 32 * (deviceIndex % PAGE_COUNT);
  return `0x${page.toString("hex", at, at + 32)}`;
}

function sealIn(bytes: Uint8Array | undefined): { seal?: Seal } {
  if (bytes === undefined || bytes.length === 0) return {};
  const part = (start: number, end?: number) => hexIn(bytes.subarray(start, end));
  return { seal: { nonce: part(0, 32), commitment: part(32, 96), ciphertext: part(96) } };
}

function hexIn(bytes: Uint8Array): Hex {
  return `0x${Buffer.from(bytes).toString("hex")}`;
}
