import { Type } from "typebox";
import { Compile } from "typebox/compile";
import { Words, bytesOf, type Hex } from "../bytes.ts";
import { firstFault } from "../files/firstFault.ts";
import { DROP_REASONS, type Drops } from "./drops.ts";
import {
  Bytes32,
  Decimal,
  jsonOf,
  membersOf,
  offsetsOf,
  parserOf,
  schemasOf,
  writerOf,
  type Field,
  type ValuesOf,
} from "./fields.ts";
import { keccak256, keccakHex, keccakText } from "../keccak.ts";
import { Refusal, demand } from "../refusal.ts";
import { parseU64 } from "../units.ts";
import { domainSeparator } from "../typed.ts";

// A reading is JSON. Unknown fields are refused: what a node signed is exactly what it sent.

/** Energy was integrated from power readings, since the board has no energy counter. */
export const FLAG_ENERGY_INTEGRATED = 1;
/** SM-active time was measured as graphics-engine-active time. */
export const FLAG_SM_FROM_ENGINE = 2;
/** SM-active time was not measured; it counts as 0. */
export const FLAG_SM_UNKNOWN = 4;
/** The board's energy counter restarted during the epoch. */
export const FLAG_COUNTER_RESET = 8;
/** All flags of an open reading together. */
export const FLAGS_MASK = 15;
/** The hour is from a sealed reading. Its allocated time, activity, energy and work are hidden, and written as 0. */
export const FLAG_SEALED = 16;
/** The flags that a sealed reading shows. How activity is measured says nothing about the load. */
export const SEALED_FLAGS_MASK = FLAG_SEALED | FLAG_SM_FROM_ENGINE | FLAG_SM_UNKNOWN;
/** The most devices that one node can report. */
export const MAX_DEVICES = 256;

const strict = { additionalProperties: false };

/** One device's hour, in the order in which the fields are signed. */
export const DEVICE_FIELDS = [
  { name: "deviceIndex", type: "uint32" }, // in the lot's identity tree
  { name: "deviceId", type: "bytes32" }, // identity anchor
  { name: "energyStartMJ", type: "uint64" }, // the energy counter at the start and at the end
  { name: "energyEndMJ", type: "uint64" },
  { name: "availableSec", type: "uint64" },
  { name: "allocatedSec", type: "uint64" },
  { name: "smActiveMilliSec", type: "uint64" },
  { name: "curtailedSec", type: "uint64" },
  { name: "workUnits", type: "uint64" },
  { name: "flagsBitmap", type: "uint32", most: FLAGS_MASK | FLAG_SEALED },
  { name: "droppedCount", type: "uint32" },
] as const satisfies readonly Field[];

/** The first fields of a reading, in the order in which they are signed. Energy, drops and devices follow. */
const READING_FIELDS = [
  { name: "nodeId", type: "uint64" },
  { name: "lotId", type: "uint64" },
  { name: "epoch", type: "uint64" },
  { name: "sequenceIndex", type: "uint64" },
  { name: "prevReadingHash", type: "bytes32" },
  { name: "periodStartAt", type: "uint64" },
  { name: "periodEndAt", type: "uint64" },
] as const satisfies readonly Field[];

const DROP_FIELDS = DROP_REASONS.map((name) => ({ name, type: "uint32" }) as const);

/** One device's hour: energy counter at the start and the end, seconds, work done. */
export const DeviceHourSchema = Type.Object(schemasOf(DEVICE_FIELDS), strict);

const Bytes64 = Type.String({ pattern: "^0x[0-9a-f]{128}$" });
const SealSchema = Type.Object(
  { nonce: Bytes32, commitment: Bytes64, ciphertext: Type.String({ maxLength: 1 << 16, pattern: "^0x[0-9a-f]*$" }) },
  { ...strict, description: "only in a sealed reading, whose hidden figures are written as 0" },
);

/**
 * One node's reading for one epoch. IT energy comes from the node's own power meter; both values are null if it has
 * none.
 */
export const ReadingSchema = Type.Object(
  {
    version: Type.Literal(1),
    ...schemasOf(READING_FIELDS),
    itEnergyStartMJ: Type.Union([Decimal, Type.Null()]),
    itEnergyEndMJ: Type.Union([Decimal, Type.Null()]),
    drops: Type.Object(schemasOf(DROP_FIELDS), strict),
    devices: Type.Array(DeviceHourSchema, { minItems: 1, maxItems: MAX_DEVICES }),
    seal: Type.Optional(SealSchema),
  },
  strict,
);

/** A reading and its node's P-256 signature, 64 bytes. */
export const SignedReadingSchema = Type.Object({ reading: ReadingSchema, signature: Bytes64 }, strict);

/** A signed reading as an agent sends it to an oracle: a sealed one has its key beside it. */
export const SentReadingSchema = Type.Object(
  { ...SignedReadingSchema.properties, key: Type.Optional(Bytes32) },
  strict,
);

export type ReadingJson = Type.Static<typeof ReadingSchema>;
export type DeviceHourJson = Type.Static<typeof DeviceHourSchema>;
export type SignedReadingJson = Type.Static<typeof SentReadingSchema>;

/** One device's hour, with its numbers parsed. */
export type DeviceHour = ValuesOf<typeof DEVICE_FIELDS>;

/** One node's reading for one epoch, with its numbers parsed. */
export interface Reading extends ValuesOf<typeof READING_FIELDS> {
  readonly itEnergy: { readonly startMJ: bigint; readonly endMJ: bigint } | null;
  readonly drops: Drops;
  readonly devices: readonly DeviceHour[];
  readonly seal?: Seal | undefined;
}

/** What a sealed reading has in place of its hidden figures (server/protocol/sealed). */
export interface Seal {
  readonly nonce: Hex;
  readonly commitment: Hex;
  /** The whole reading, packed and encrypted. */
  readonly ciphertext: Hex;
  /** The reading's key, if it is at hand. It is neither signed nor part of the reading's JSON. */
  readonly key?: Hex | undefined;
}

/** Whether a device's hour has zeros in place of hidden figures. */
export function isSealed({ flagsBitmap }: Pick<DeviceHour, "flagsBitmap">): boolean {
  return (flagsBitmap & FLAG_SEALED) !== 0;
}

/** Refuses flags that do not fit the kind of the reading. Returns the reading. */
export function requireFlags(reading: Reading): Reading {
  const kind = reading.seal === undefined ? 0 : FLAG_SEALED;
  const isFitting = reading.devices.every(({ flagsBitmap }) => (flagsBitmap & ~FLAGS_MASK) === kind);
  demand(isFitting, "Reading_Malformed", { at: "/devices", rule: "must have only known flags, and 16 only if sealed" });
  return reading;
}

/** A copy of a reading without its seal. A packed reading cannot be copied by spreading it. */
export function fieldsOf(reading: Reading): Reading {
  const names = [...READING_FIELDS.map(({ name }) => name), "itEnergy", "drops", "devices"] as const;
  return Object.fromEntries(names.map((name) => [name, reading[name]])) as unknown as Reading;
}

/** A sealed reading with a key, which is not checked here. */
export function keyedReading(reading: Reading, key: unknown): Reading {
  const { seal } = reading;
  const isKey = seal !== undefined && typeof key === "string" && /^0x(?!0+$)[0-9a-f]{64}$/.test(key);
  demand(isKey, "Reading_Malformed", { at: "/key", rule: "must be 32 bytes beside a sealed reading" });
  return { ...fieldsOf(reading), seal: { ...seal, key: key as Hex } };
}

const readingValidator = Compile(ReadingSchema);

// Ids, epochs and sequence indices are stored in signed 64-bit columns.
const I63_MAX = (1n << 63n) - 1n;

const PLACES = ["nodeId", "lotId", "epoch", "sequenceIndex"] as const;

const parseDeviceFields = parserOf(DEVICE_FIELDS);
const parseReadingFields = parserOf(READING_FIELDS);

/** Reads a device's hour from JSON that was already checked against the schema. */
export function parseDevice(json: DeviceHourJson): DeviceHour {
  const { deviceIndex, droppedCount, flagsBitmap } = json;
  if (Object.is(deviceIndex, -0) || Object.is(droppedCount, -0) || Object.is(flagsBitmap, -0))
    throw new Refusal("Reading_NegativeZero", { deviceIndex });
  return parseDeviceFields(json);
}

/** Reads a reading from JSON. Refuses anything that the schema does not allow, and numbers that are too large. */
export function parseReading(json: unknown): Reading {
  if (!readingValidator.Check(json)) throw new Refusal("Reading_Malformed", firstFault(readingValidator, json));
  const { itEnergyStartMJ: startMJ, itEnergyEndMJ: endMJ } = json;
  demand((startMJ === null) === (endMJ === null), "Reading_HalfItEnergy", { nodeId: json.nodeId });
  const fields = parseReadingFields(json);
  for (const name of PLACES) demand(fields[name] <= I63_MAX, "Reading_PlaceTooLarge", { name, value: fields[name] });
  return requireFlags({
    ...fields,
    itEnergy:
      startMJ === null || endMJ === null
        ? null
        : { startMJ: parseU64(startMJ, "itEnergyStartMJ"), endMJ: parseU64(endMJ, "itEnergyEndMJ") },
    drops: json.drops,
    devices: json.devices.map(parseDevice),
    ...(json.seal && { seal: json.seal as Seal }),
  });
}

/** Reads the reading that an agent sent, with its key if it has one. */
export function parseSent({ reading, key }: Partial<SignedReadingJson>): Reading {
  return key === undefined ? parseReading(reading) : keyedReading(parseReading(reading), key);
}

// The fields are written out in the order of DEVICE_FIELDS, because a loop over their names is slower.
function deviceJson(device: DeviceHour): DeviceHourJson {
  return {
    deviceIndex: device.deviceIndex,
    deviceId: device.deviceId,
    energyStartMJ: String(device.energyStartMJ),
    energyEndMJ: String(device.energyEndMJ),
    availableSec: String(device.availableSec),
    allocatedSec: String(device.allocatedSec),
    smActiveMilliSec: String(device.smActiveMilliSec),
    curtailedSec: String(device.curtailedSec),
    workUnits: String(device.workUnits),
    flagsBitmap: device.flagsBitmap,
    droppedCount: device.droppedCount,
  };
}

/** The JSON form of a reading: the inverse of `parseReading`. */
export function readingJson(reading: Reading): ReadingJson {
  const { itEnergy, drops, devices, seal } = reading;
  return {
    version: 1,
    ...jsonOf(READING_FIELDS, reading),
    itEnergyStartMJ: itEnergy === null ? null : String(itEnergy.startMJ),
    itEnergyEndMJ: itEnergy === null ? null : String(itEnergy.endMJ),
    drops: { ...drops },
    devices: devices.map(deviceJson),
    ...(seal && { seal: { nonce: seal.nonce, commitment: seal.commitment, ciphertext: seal.ciphertext } }),
  };
}

/** A signed reading with its key, if it is sealed. It is for oracles only. */
export function sentJson(reading: Reading, signature: Hex): SignedReadingJson {
  const key = reading.seal?.key;
  return { reading: readingJson(reading), signature, ...(key && { key }) };
}

// A node does not sign the JSON but the EIP-712 hash of these types, so that a contract can recompute it.
const DEVICE_TYPE = `DeviceHour(${membersOf(DEVICE_FIELDS)})`;
const DROPS_TYPE = `Drops(${membersOf(DROP_FIELDS)})`;
const OWN_TYPE =
  `Reading(${membersOf(READING_FIELDS)},bool isItMetered,uint64 itEnergyStartMJ,uint64 itEnergyEndMJ,Drops drops,` +
  "DeviceHour[] devices)";
/** The EIP-712 encodeType string of a reading. */
export const READING_TYPE = `${OWN_TYPE}${DEVICE_TYPE}${DROPS_TYPE}`;
/** The same for a sealed reading: its public part, and its seal. */
export const SEALED_READING_TYPE =
  "SealedReading(Reading reading,bytes32 nonce,bytes commitment,bytes ciphertext)" +
  `${DEVICE_TYPE}${DROPS_TYPE}${OWN_TYPE}`;

const DEVICE_TYPEHASH = keccakText(DEVICE_TYPE);
const DROPS_TYPEHASH = keccakText(DROPS_TYPE);
const READING_TYPEHASH = keccakText(READING_TYPE);

const deviceWords = new Words(1 + DEVICE_FIELDS.length);
const dropsWords = new Words(1 + DROP_FIELDS.length);
const IT_WORD = 1 + READING_FIELDS.length;
const readingWords = new Words(IT_WORD + 5);
const sealedWords = new Words(5);
const digestBytes = new Uint8Array(66);
let deviceHashes = new Uint8Array(0);
let writtenDomain: Hex | undefined;

// Each buffer is used for one type only. So the type hash is written once, here, and for a number only the lower part
// of its word is written later.
deviceWords.putBytes32(0, DEVICE_TYPEHASH);
dropsWords.putBytes32(0, DROPS_TYPEHASH);
readingWords.putBytes32(0, READING_TYPEHASH);
sealedWords.putBytes32(0, keccakText(SEALED_READING_TYPE));

const at = offsetsOf(DEVICE_FIELDS);
const writeDrops = writerOf(dropsWords, DROP_FIELDS);
const writeReading = writerOf(readingWords, READING_FIELDS);

// The fields are written out, because ingest hashes every device, and a loop over their names is slower.
function deviceHash(device: DeviceHour): Uint8Array {
  deviceWords.putU32(at.deviceIndex, device.deviceIndex);
  deviceWords.putBytes32(at.deviceId / 32, device.deviceId);
  deviceWords.putU64(at.energyStartMJ, device.energyStartMJ);
  deviceWords.putU64(at.energyEndMJ, device.energyEndMJ);
  deviceWords.putU64(at.availableSec, device.availableSec);
  deviceWords.putU64(at.allocatedSec, device.allocatedSec);
  deviceWords.putU64(at.smActiveMilliSec, device.smActiveMilliSec);
  deviceWords.putU64(at.curtailedSec, device.curtailedSec);
  deviceWords.putU64(at.workUnits, device.workUnits);
  deviceWords.putU32(at.flagsBitmap, device.flagsBitmap);
  deviceWords.putU32(at.droppedCount, device.droppedCount);
  return keccak256(deviceWords.bytes);
}

function dropsHash(drops: Drops): Uint8Array {
  writeDrops(drops);
  return keccak256(dropsWords.bytes);
}

function devicesHash(devices: readonly DeviceHour[]): Uint8Array {
  if (deviceHashes.length !== 32 * devices.length) deviceHashes = new Uint8Array(32 * devices.length);
  for (let i = 0; i < devices.length; i++) deviceHashes.set(deviceHash(devices[i]!), 32 * i);
  return keccak256(deviceHashes);
}

function sealedHash(publicHash: Uint8Array, { nonce, commitment, ciphertext }: Seal): Uint8Array {
  sealedWords.putRaw(1, publicHash);
  sealedWords.putBytes32(2, nonce);
  sealedWords.putRaw(3, keccak256(bytesOf(commitment)));
  sealedWords.putRaw(4, keccak256(bytesOf(ciphertext)));
  return keccak256(sealedWords.bytes);
}

/** The EIP-712 domain that readings are signed in: one chain, one telemetry contract. */
export function readingDomain(chainId: bigint, telemetry: string): Hex {
  return domainSeparator({ name: "Rackbond Reading", version: "1", chainId, verifyingContract: telemetry });
}

/** A reading's hash: its EIP-712 digest. The node signs these 32 bytes, and its next reading refers to them. */
export function readingHash(domain: Hex, reading: Reading): Hex {
  writeReading(reading);
  readingWords.putWord(IT_WORD, reading.itEnergy === null ? 0n : 1n);
  readingWords.putWord(IT_WORD + 1, reading.itEnergy?.startMJ ?? 0n);
  readingWords.putWord(IT_WORD + 2, reading.itEnergy?.endMJ ?? 0n);
  readingWords.putRaw(IT_WORD + 3, dropsHash(reading.drops));
  readingWords.putRaw(IT_WORD + 4, devicesHash(reading.devices));
  if (domain !== writtenDomain) digestBytes.set([0x19, 0x01, ...bytesOf(domain)]);
  writtenDomain = domain;
  const [hash, seal] = [keccak256(readingWords.bytes), reading.seal];
  digestBytes.set(seal === undefined ? hash : sealedHash(hash, seal), 34);
  return keccakHex(digestBytes);
}
