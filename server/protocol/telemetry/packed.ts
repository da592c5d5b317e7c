import { ZERO_BYTES32, bytes32At, bytesOf, hexOf, putHex, type Hex } from "../bytes.ts";
import { DROP_REASONS, noDrops, type Drops } from "./drops.ts";
import type { Field } from "./fields.ts";
import {
  DEVICE_FIELDS,
  MAX_DEVICES,
  parseReading,
  parseSent,
  requireFlags,
  type Seal,
  type DeviceHour,
  type Reading,
  type SignedReadingJson,
} from "./reading.ts";
import { Refusal, demand } from "../refusal.ts";
import { epochEndAt, epochStartAt } from "../units.ts";

// A reading packed into bytes, as the store keeps it: about a quarter of the size of its JSON. Only readings that
// passed `checkReading` are packed: their period is their epoch, and their seconds fit 32 bits. All numbers are
// big-endian:
// form u8 | isItMetered u8 | deviceCount u16 | nodeId, lotId, epoch, sequenceIndex u64 | prevReadingHash |
// itEnergyStartMJ, itEnergyEndMJ u64 | drops u32 each |
// for each device: the fields below
// A sealed reading has form 2, and goes on: nonce | commitment | ciphertext | its key, or zeros.

const FORM = 1;
export const SEALED_FORM = 2;
const [NONCE_BYTES, COMMITMENT_BYTES, TAG_BYTES, KEY_BYTES] = [32, 64, 16, 32];
const HEADER_BYTES = 4 + 4 * 8 + 32 + 2 * 8 + 4 * DROP_REASONS.length;
/**
 * The bytes that each field of a device takes, in the order in which they are packed. Stored readings depend on both.
 * Seconds and work, which are signed as 64 bits, take 32.
 */
const DEVICE_SIZES = {
  deviceIndex: 4,
  deviceId: 32,
  energyStartMJ: 8,
  energyEndMJ: 8,
  availableSec: 4,
  allocatedSec: 4,
  curtailedSec: 4,
  smActiveMilliSec: 4,
  workUnits: 4,
  flagsBitmap: 4,
  droppedCount: 4,
} as const satisfies Record<keyof DeviceHour, number>;

interface PackedField {
  readonly name: keyof DeviceHour;
  readonly type: Field["type"];
  readonly size: number;
  /** From the device's first byte. */
  readonly offset: number;
}

let deviceBytes = 0;
const PACKED_FIELDS = Object.entries(DEVICE_SIZES).map(([name, size]): PackedField => {
  const { type } = DEVICE_FIELDS.find((field) => field.name === name)!;
  deviceBytes += size;
  return { name: name as keyof DeviceHour, type, size, offset: deviceBytes - size };
});
const DEVICE_BYTES = deviceBytes;
const AT = Object.fromEntries(PACKED_FIELDS.map(({ name, offset }) => [name, offset])) as Record<
  keyof DeviceHour,
  number
>;
const DROPS_AT = HEADER_BYTES - 4 * DROP_REASONS.length;
const BRACE = 0x7b;

function devicesEnd(deviceCount: number): number {
  return HEADER_BYTES + deviceCount * DEVICE_BYTES;
}

/** The length of a sealed reading's ciphertext. It depends on nothing that is hidden. */
export function ciphertextBytes(deviceCount: number): number {
  return devicesEnd(deviceCount) + TAG_BYTES;
}

/** The length of a packed reading; infinite for an unknown form. */
function packedBytes(form: number | undefined, deviceCount: number): number {
  const sealBytes = NONCE_BYTES + COMMITMENT_BYTES + ciphertextBytes(deviceCount) + KEY_BYTES;
  return devicesEnd(deviceCount) + (form === FORM ? 0 : form === SEALED_FORM ? sealBytes : Infinity);
}

/** Refuses a sealed reading whose ciphertext cannot be that of a reading of its devices. */
export function requireSealSize({ nodeId, epoch, devices }: Reading, { ciphertext }: Seal): void {
  demand(ciphertext.length === 2 + 2 * ciphertextBytes(devices.length), "Seal_WrongSize", { nodeId, epoch });
}

/** The offset of a device's id in a packed reading. */
export function packedIdAt(place: number): number {
  return HEADER_BYTES + place * DEVICE_BYTES + AT.deviceId;
}

/** Packs a checked reading. Refuses one whose numbers would be changed by packing. */
export function packReading(reading: Reading): Uint8Array {
  if (reading instanceof PackedReading) return reading.copyOfBytes();
  const { nodeId, epoch, itEnergy, drops, devices, seal } = reading;
  const isWhole = reading.periodStartAt === epochStartAt(epoch) && reading.periodEndAt === epochEndAt(epoch);
  demand(isWhole, "Packed_OtherPeriod", { nodeId, epoch });
  const form = seal === undefined ? FORM : SEALED_FORM;
  const bytes = new Uint8Array(packedBytes(form, devices.length));
  const view = new DataView(bytes.buffer);
  view.setUint8(0, form);
  view.setUint8(1, itEnergy === null ? 0 : 1);
  view.setUint16(2, devices.length);
  view.setBigUint64(4, nodeId);
  view.setBigUint64(12, reading.lotId);
  view.setBigUint64(20, epoch);
  view.setBigUint64(28, reading.sequenceIndex);
  putHex(bytes, 36, reading.prevReadingHash);
  view.setBigUint64(68, itEnergy?.startMJ ?? 0n);
  view.setBigUint64(76, itEnergy?.endMJ ?? 0n);
  for (let i = 0; i < DROP_REASONS.length; i++) view.setUint32(DROPS_AT + 4 * i, drops[DROP_REASONS[i]!]);
  for (let place = 0; place < devices.length; place++) {
    const device = devices[place]!;
    const at = HEADER_BYTES + place * DEVICE_BYTES;
    for (const { name, size, offset } of PACKED_FIELDS) {
      const value = device[name];
      if (typeof value === "string") putHex(bytes, at + offset, value);
      else if (size === 8) view.setBigUint64(at + offset, value as bigint);
      else view.setUint32(at + offset, typeof value === "bigint" ? narrow(value, name) : value);
    }
  }
  if (seal !== undefined) {
    requireSealSize(reading, seal);
    const parts = [seal.nonce, seal.commitment, seal.ciphertext, seal.key ?? ZERO_BYTES32];
    bytes.set(bytesOf(`0x${parts.map((part) => part.slice(2)).join("")}`), devicesEnd(devices.length));
  }
  return bytes;
}

function narrow(value: bigint, name: string): number {
  if (value > 0xffff_ffffn) throw new Refusal("Packed_TooWide", { name, value });
  return Number(value);
}

/** A device's hour that is read from the packed bytes when needed. */
class PackedDevice {
  readonly view: DataView;
  readonly at: number;

  constructor(view: DataView, at: number) {
    this.view = view;
    this.at = at;
  }
}

for (const { name, type, size, offset } of PACKED_FIELDS)
  Object.defineProperty(PackedDevice.prototype, name, { get: getterOf(type, size, offset) });

function getterOf(type: Field["type"], size: number, offset: number): (this: PackedDevice) => Hex | bigint | number {
  if (type === "bytes32")
    return function () {
      return hexOf(new Uint8Array(this.view.buffer, this.view.byteOffset + this.at + offset, size));
    };
  if (type === "uint32")
    return function () {
      return this.view.getUint32(this.at + offset);
    };
  if (size === 4)
    return function () {
      return BigInt(this.view.getUint32(this.at + offset));
    };
  return function () {
    return this.view.getBigUint64(this.at + offset);
  };
}

/**
 * A reading that stays packed; each field is decoded when it is read. An epoch of 125,000 nodes takes 150 MB this way,
 * and ten times as much when all numbers are decoded.
 */
class PackedReading implements Reading {
  readonly #view: DataView;

  constructor(bytes: Uint8Array) {
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    const count = bytes.length < HEADER_BYTES ? 0 : this.#view.getUint16(2);
    const isWhole = count > 0 && bytes.length === packedBytes(bytes[0], count);
    demand(isWhole, "Packed_Malformed", { length: bytes.length, count });
  }

  copyOfBytes(): Uint8Array {
    return new Uint8Array(this.#view.buffer, this.#view.byteOffset, this.#view.byteLength).slice();
  }

  get nodeId(): bigint {
    return this.#view.getBigUint64(4);
  }
  get lotId(): bigint {
    return this.#view.getBigUint64(12);
  }
  get epoch(): bigint {
    return this.#view.getBigUint64(20);
  }
  get sequenceIndex(): bigint {
    return this.#view.getBigUint64(28);
  }
  get prevReadingHash(): Hex {
    return hexOf(new Uint8Array(this.#view.buffer, this.#view.byteOffset + 36, 32));
  }
  get periodStartAt(): bigint {
    return epochStartAt(this.epoch);
  }
  get periodEndAt(): bigint {
    return epochEndAt(this.epoch);
  }
  get itEnergy(): Reading["itEnergy"] {
    if (this.#view.getUint8(1) === 0) return null;
    return { startMJ: this.#view.getBigUint64(68), endMJ: this.#view.getBigUint64(76) };
  }
  get drops(): Drops {
    const drops = noDrops();
    for (let i = 0; i < DROP_REASONS.length; i++) {
      const count = this.#view.getUint32(DROPS_AT + 4 * i);
      if (count > 0) drops[DROP_REASONS[i]!] = count;
    }
    return drops;
  }
  get devices(): readonly DeviceHour[] {
    const devices: DeviceHour[] = [];
    const end = devicesEnd(this.#view.getUint16(2));
    for (let at = HEADER_BYTES; at < end; at += DEVICE_BYTES)
      devices.push(new PackedDevice(this.#view, at) as unknown as DeviceHour);
    return devices;
  }
  get seal(): Seal | undefined {
    if (this.#view.getUint8(0) === FORM) return undefined;
    const { buffer, byteOffset, byteLength } = this.#view;
    const bytes = new Uint8Array(buffer, byteOffset, byteLength).subarray(devicesEnd(this.#view.getUint16(2)));
    const key = hexOf(bytes.subarray(-KEY_BYTES));
    return {
      nonce: hexOf(bytes.subarray(0, NONCE_BYTES)),
      commitment: hexOf(bytes.subarray(NONCE_BYTES, NONCE_BYTES + COMMITMENT_BYTES)),
      get ciphertext() {
        return hexOf(bytes.subarray(NONCE_BYTES + COMMITMENT_BYTES, -KEY_BYTES));
      },
      key: key === ZERO_BYTES32 ? undefined : key,
    };
  }
}

/** Reads a packed reading: the inverse of `packReading`. Each field is decoded when it is read. */
export function unpackReading(bytes: Uint8Array): Reading {
  return new PackedReading(bytes);
}

/** The same reading in less memory. Refuses one that cannot be packed, such as one with a padded ciphertext. */
export function compactReading(reading: Reading): Reading {
  return unpackReading(packReading(reading));
}

/** The first fields of a packed reading. */
export interface PackedHead {
  readonly nodeId: bigint;
  readonly lotId: bigint;
  readonly epoch: bigint;
  readonly sequenceIndex: bigint;
}

/** Reads only the first fields of a packed reading. */
export function packedHead(bytes: Uint8Array): PackedHead {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  return {
    nodeId: view.getBigUint64(4),
    lotId: view.getBigUint64(12),
    epoch: view.getBigUint64(20),
    sequenceIndex: view.getBigUint64(28),
  };
}

/**
 * A quick check that a packed reading follows `before`, the last one of its node. If it returns true, `checkFollows` is
 * not needed. It also returns false for correct readings, if boards were added, removed or moved, or one is sealed.
 */
export function isPlainNext(bytes: Uint8Array, before: Uint8Array, beforeHash: Uint8Array): boolean {
  if (bytes[0] !== FORM || before[0] !== FORM) return false;
  if (bytes.length !== before.length || bytes[1] !== before[1]) return false;
  const [next, last] = [bytes, before].map((one) => new DataView(one.buffer, one.byteOffset, one.byteLength));
  if (next!.getBigUint64(4) !== last!.getBigUint64(4) || next!.getBigUint64(20) <= last!.getBigUint64(20)) return false;
  if (next!.getBigUint64(28) !== last!.getBigUint64(28) + 1n || !isSame(bytes, 36, beforeHash, 0)) return false;
  if (next!.getBigUint64(68) < last!.getBigUint64(76)) return false;
  for (let at = HEADER_BYTES; at < bytes.length; at += DEVICE_BYTES) {
    if (!isSame(bytes, at + AT.deviceId, before, at + AT.deviceId)) return false;
    if (next!.getBigUint64(at + AT.energyStartMJ) < last!.getBigUint64(at + AT.energyEndMJ)) return false;
  }
  return true;
}

function isSame(a: Uint8Array, aAt: number, b: Uint8Array, bAt: number): boolean {
  for (let i = 0; i < 32; i++) if (a[aAt + i] !== b[bAt + i]) return false;
  return true;
}

/** Reads a stored reading: packed, or the JSON text of an earlier version of the program. */
export function readingOfBody(body: Uint8Array): Reading {
  return body[0] === BRACE ? parseReading(JSON.parse(new TextDecoder().decode(body))) : unpackReading(body);
}

/** A stored reading in its packed form, whichever form it was stored in. */
export function packedBody(body: Uint8Array): Uint8Array {
  return body[0] === BRACE ? packReading(readingOfBody(body)) : body;
}

/** The media type of a batch in which each packed reading is followed by its signature. */
export const PACKED_TYPE = "application/vnd.rackbond.readings";
export const SIGNATURE_BYTES = 64;

/** The bytes of a reading and of its signature in a packed batch. */
export function packSigned({ signature, ...sent }: SignedReadingJson): Uint8Array[] {
  demand(signature.length === 2 + 2 * SIGNATURE_BYTES, "Signature_Malformed", { text: signature.slice(0, 140) });
  return [packReading(parseSent(sent)), bytesOf(signature)];
}

/** The end of the signed reading that begins at `from` in a packed batch. */
export function packedEnd(batch: Uint8Array, from: number): number {
  const count = 256 * (batch[from + 2] ?? 0) + (batch[from + 3] ?? 0);
  const end = from + packedBytes(batch[from], count) + SIGNATURE_BYTES;
  demand(end <= batch.length, "Batch_NotPacked", { byteIndex: from });
  return end;
}

/**
 * Decodes a packed reading from outside, all at once. Refuses what JSON could not carry, and bytes that the signature
 * does not cover.
 */
export function parsePacked(bytes: Uint8Array): Reading {
  const { nodeId, lotId, epoch, sequenceIndex, periodStartAt, periodEndAt, itEnergy, drops, seal } =
    unpackReading(bytes);
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const check = (isMet: boolean, at: string, rule: string) => demand(isMet, "Reading_Malformed", { at, rule });
  const isUnmetered = bytes[1] === 0 && (view.getBigUint64(68) | view.getBigUint64(76)) === 0n;
  check(bytes[1] === 1 || isUnmetered, "/isItMetered", "must be 1, or 0 with counters of 0");
  check((nodeId | lotId | epoch | sequenceIndex) >> 63n === 0n, "", "ids, epoch and sequence must fit 63 bits");
  check(view.getUint16(2) <= MAX_DEVICES, "/devices", `must not have more than ${MAX_DEVICES} items`);
  const devices: DeviceHour[] = [];
  for (let at = HEADER_BYTES; at < devicesEnd(view.getUint16(2)); at += DEVICE_BYTES)
    devices.push({
      deviceIndex: view.getUint32(at + AT.deviceIndex),
      deviceId: bytes32At(bytes, at + AT.deviceId),
      energyStartMJ: view.getBigUint64(at + AT.energyStartMJ),
      energyEndMJ: view.getBigUint64(at + AT.energyEndMJ),
      availableSec: BigInt(view.getUint32(at + AT.availableSec)),
      allocatedSec: BigInt(view.getUint32(at + AT.allocatedSec)),
      smActiveMilliSec: BigInt(view.getUint32(at + AT.smActiveMilliSec)),
      curtailedSec: BigInt(view.getUint32(at + AT.curtailedSec)),
      workUnits: BigInt(view.getUint32(at + AT.workUnits)),
      flagsBitmap: view.getUint32(at + AT.flagsBitmap),
      droppedCount: view.getUint32(at + AT.droppedCount),
    });
  return requireFlags({
    nodeId,
    lotId,
    epoch,
    sequenceIndex,
    prevReadingHash: bytes32At(bytes, 36),
    periodStartAt,
    periodEndAt,
    itEnergy,
    drops,
    devices,
    ...(seal && { seal: { ...seal } }),
  });
}
