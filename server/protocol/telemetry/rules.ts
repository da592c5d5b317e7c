import type { Hex } from "../bytes.ts";
import type { Lot } from "./lot.ts";
import { requireSealSize } from "./packed.ts";
import {
  SEALED_FLAGS_MASK,
  isSealed,
  parseSent,
  type DeviceHour,
  type Reading,
  type SignedReadingJson,
} from "./reading.ts";
import { Refusal, demand, type RefusalFacts } from "../refusal.ts";
import { MILLI, epochEndAt, epochStartAt } from "../units.ts";

/**
 * The most work units that a device can have in one hour. A higher count is a mistake, and a few of them could bring a
 * lot's 64-bit counter to its end. At this bound, the counter of a lot of 1,000,000 devices lasts 120 years.
 */
export const MAX_WORK_UNITS = 1n << 24n;

/**
 * How far back every oracle knows the readings of a node, also a new one: the last report, and 72 epochs before it. It must
 * not be less, because a Faults up to 0.9.0 slashes for a counter that fell within as many epochs.
 */
export const KNOWN_EPOCHS = 73n;

// The bound that Telemetry.sol puts on a lot's IT energy: 1.6 × design power.
const POWER_BOUND_TENTHS = 16n;

/**
 * The time in which an oracle accepts readings of an epoch: from its end until `maxDelaySec` after it, give or take
 * `skewSec`, by which its clock may be off.
 */
export interface Window {
  readonly maxDelaySec: bigint;
  readonly skewSec: bigint;
}

/** The first and the last second in which readings of an epoch are accepted, and whether a time is outside of them. */
export function timingOf(epoch: bigint, { maxDelaySec, skewSec }: Window, nowAt: bigint) {
  const [opensAt, closesAt] = [epochEndAt(epoch) - skewSec, epochEndAt(epoch) + maxDelaySec + skewSec];
  return { opensAt, closesAt, isEarly: nowAt < opensAt, isLate: nowAt > closesAt };
}

/** Reads a reading and its signature from JSON. Refuses a malformed or missing one; the signature is not verified. */
export function parseSigned(json: Partial<SignedReadingJson>): { reading: Reading; signature: Hex } {
  const reading = parseSent(json);
  const { nodeId, epoch } = reading;
  demand(typeof json.signature === "string", "Reading_Unsigned", { nodeId, epoch });
  return { reading, signature: json.signature as Hex };
}

/** The most energy that `deviceCount` devices of a lot can use in a period, in mJ. */
export function energyBoundMJ(tdpW: bigint, deviceCount: bigint, periodSec: bigint): bigint {
  return (tdpW * deviceCount * periodSec * MILLI * POWER_BOUND_TENTHS) / 10n;
}

/** Energy of the devices of a reading, in mJ. */
export function gpuEnergyMJ(reading: Reading): bigint {
  return reading.devices.reduce((sum, device) => sum + device.energyEndMJ - device.energyStartMJ, 0n);
}

/** Whether a device's hour shows nothing that a seal hides. */
function isBlank(device: DeviceHour): boolean {
  const { energyStartMJ, energyEndMJ, allocatedSec, smActiveMilliSec, workUnits, droppedCount, flagsBitmap } = device;
  const hidden = energyStartMJ | energyEndMJ | allocatedSec | smActiveMilliSec | workUnits;
  return hidden === 0n && droppedCount === 0 && (flagsBitmap & ~SEALED_FLAGS_MASK) === 0;
}

/** Refuses a device's hour with impossible figures, given the lot's number of boards and their design power. */
export function checkDevice(
  { nodeId, epoch }: Pick<Reading, "nodeId" | "epoch">,
  device: DeviceHour,
  { gpuCount, tdpW }: Pick<Lot, "gpuCount" | "tdpW">,
  periodSec: bigint,
): void {
  const { deviceIndex, energyStartMJ, energyEndMJ, availableSec, allocatedSec, curtailedSec } = device;
  const { smActiveMilliSec, workUnits } = device;
  const refusal = (code: string, facts: RefusalFacts) => new Refusal(code, { nodeId, epoch, deviceIndex, ...facts });
  if (BigInt(deviceIndex) >= gpuCount) throw refusal("Reading_IndexBeyondLot", { gpuCount });
  if (isSealed(device) && !isBlank(device)) throw refusal("Seal_NotBlank", {});
  if (energyEndMJ < energyStartMJ) throw refusal("Reading_CounterFell", { energyStartMJ, energyEndMJ });
  if (availableSec + curtailedSec > periodSec)
    throw refusal("Reading_TimeBeyondPeriod", { availableSec, curtailedSec, periodSec });
  if (allocatedSec > availableSec) throw refusal("Reading_AllocatedBeyondAvailable", { allocatedSec, availableSec });
  if (smActiveMilliSec > availableSec * MILLI)
    throw refusal("Reading_ActiveBeyondAvailable", { smActiveMilliSec, availableSec });
  if (workUnits > MAX_WORK_UNITS) throw refusal("Reading_WorkImplausible", { workUnits, boundUnits: MAX_WORK_UNITS });
  const energyMJ = energyEndMJ - energyStartMJ;
  const boundMJ = energyBoundMJ(tdpW, 1n, periodSec);
  if (energyMJ > boundMJ) throw refusal("Reading_EnergyImplausible", { energyMJ, boundMJ, tdpW });
}

/** IT energy above the bound is no reason to refuse the boards' hours: it is capped when readings are added up. */
function checkItEnergy(reading: Reading): void {
  const { nodeId, epoch, itEnergy } = reading;
  if (itEnergy === null) return;
  const { startMJ, endMJ } = itEnergy;
  const gpuMJ = gpuEnergyMJ(reading);
  demand(endMJ >= startMJ, "Reading_ItCounterFell", { nodeId, epoch, startMJ, endMJ });
  demand(endMJ - startMJ >= gpuMJ, "Reading_ItBelowGpu", { nodeId, epoch, itMJ: endMJ - startMJ, gpuMJ });
}

/** Refuses a reading that is for another epoch or lot, or that has impossible figures. */
export function checkReading(reading: Reading, epoch: bigint, lot: Lot): void {
  const { nodeId, periodStartAt, periodEndAt } = reading;
  demand(reading.epoch === epoch, "Reading_WrongEpoch", { nodeId, epoch: reading.epoch, expectedEpoch: epoch });
  demand(reading.lotId === lot.lotId, "Reading_WrongLot", { nodeId, lotId: reading.lotId, expectedLotId: lot.lotId });
  const isWholeEpoch = periodStartAt === epochStartAt(epoch) && periodEndAt === epochEndAt(epoch);
  demand(isWholeEpoch, "Reading_WrongPeriod", { nodeId, epoch, periodStartAt, periodEndAt });
  let lastIndex = -1;
  const deviceIds = new Set<Hex>();
  for (const device of reading.devices) {
    const { deviceIndex, deviceId } = device;
    demand(deviceIndex !== lastIndex, "Reading_DuplicateIndex", { nodeId, epoch, deviceIndex });
    demand(deviceIndex > lastIndex, "Reading_IndexOutOfOrder", { nodeId, epoch, deviceIndex, lastIndex });
    demand(!deviceIds.has(deviceId), "Reading_DuplicateDevice", { nodeId, epoch, deviceId });
    lastIndex = deviceIndex;
    deviceIds.add(deviceId);
    checkDevice(reading, device, lot, periodEndAt - periodStartAt);
  }
  checkItEnergy(reading);
  const { seal } = reading;
  if (seal === undefined) return;
  const hasDrops = Object.values(reading.drops).some((count) => count > 0);
  demand(reading.itEnergy === null && !hasDrops, "Seal_NotBlank", { nodeId, epoch });
  requireSealSize(reading, seal);
}

/**
 * Refuses a reading that does not follow the node's last one: in its sequence index, the hash of the last reading, its
 * epoch and its counters.
 */
export function checkFollows(reading: Reading, before: Reading, beforeHash: Hex): void {
  const { nodeId, sequenceIndex, prevReadingHash } = reading;
  demand(nodeId === before.nodeId, "Reading_OtherNode", { nodeId, beforeNodeId: before.nodeId });
  const expectedIndex = before.sequenceIndex + 1n;
  demand(sequenceIndex === expectedIndex, "Reading_WrongSequence", { nodeId, sequenceIndex, expectedIndex });
  demand(prevReadingHash === beforeHash, "Reading_WrongPrevHash", { nodeId, prevReadingHash, beforeHash });
  demand(reading.epoch > before.epoch, "Reading_NotLater", { nodeId, epoch: reading.epoch, before: before.epoch });
  checkGrowth(reading, before);
}

/**
 * Refuses a reading with a counter below its value at the end of an earlier reading. Other readings may be between the
 * two. The counters of a sealed reading are for `checkHiddenGrowth`.
 */
export function checkGrowth(reading: Reading, before: Reading): void {
  if (reading.seal !== undefined) return;
  const { nodeId } = reading;
  const ends = new Map(before.devices.map((device) => [device.deviceId, device.energyEndMJ]));
  for (const { deviceId, energyStartMJ } of reading.devices) {
    const beforeEndMJ = ends.get(deviceId) ?? 0n;
    demand(energyStartMJ >= beforeEndMJ, "Reading_CounterFell", { nodeId, deviceId, energyStartMJ, beforeEndMJ });
  }
  if (reading.itEnergy !== null && before.itEnergy !== null) {
    const { startMJ } = reading.itEnergy;
    const beforeEndMJ = before.itEnergy.endMJ;
    demand(startMJ >= beforeEndMJ, "Reading_ItCounterFell", { nodeId, startMJ, beforeEndMJ });
  }
}

/** Checks a reading against an earlier one of its node. If readings between them are missing, only the counters count. */
export function checkAfter(reading: Reading, before: Reading, beforeHash: Hex): void {
  if (reading.epoch - before.epoch > KNOWN_EPOCHS) return; // only some oracles would know it
  if (reading.sequenceIndex > before.sequenceIndex + 1n) checkGrowth(reading, before);
  else checkFollows(reading, before, beforeHash);
}
