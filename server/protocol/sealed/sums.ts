import { demand } from "../refusal.ts";
import type { Lot } from "../telemetry/lot.ts";
import type { Reading } from "../telemetry/reading.ts";
import { energyBoundMJ } from "../telemetry/rules.ts";
import { E4, EPOCH_SEC } from "../units.ts";

// The sums that a meter needs of the figures that sealed readings hide. Open readings are added up in the same way.

/** The sums in a commitment. Each name is part of the text that its generator is made from. */
export const SUM_NAMES = [
  "allocatedSec",
  "smActiveMilliSec",
  "gpuMJ",
  "meteredItMJ",
  "unmeteredGpuMJ", // of nodes without a wall meter
  "workUnits",
] as const;

export type Sums = Record<(typeof SUM_NAMES)[number], bigint>;

/** The sums of several nodes. */
export interface LotSums extends Sums {
  /**
   * The IT energy that does not count because single nodes were above their bound, in mJ·1e-4. No commitment covers it,
   * since a node does not know its site's overhead.
   */
  cappedE4MJ: bigint;
}

/** What is published about the sealed readings of a lot in one epoch: their sums, and the sum of their blindings. */
export type SealedTotals = Readonly<LotSums & { blinding: bigint }>;

export const TOTAL_NAMES = [...SUM_NAMES, "cappedE4MJ", "blinding"] as const;

const NO_SUMS = Object.fromEntries(SUM_NAMES.map((name) => [name, 0n])) as Sums;

/** The sums over the devices of a reading. They are 0 for a reading that is still sealed. */
export function sumsOf({ devices, itEnergy }: Reading): Sums {
  const sums = { ...NO_SUMS };
  for (const device of devices) {
    sums.allocatedSec += device.allocatedSec;
    sums.smActiveMilliSec += device.smActiveMilliSec;
    sums.gpuMJ += device.energyEndMJ - device.energyStartMJ;
    sums.workUnits += device.workUnits;
  }
  if (itEnergy === null) sums.unmeteredGpuMJ = sums.gpuMJ;
  else sums.meteredItMJ = itEnergy.endMJ - itEnergy.startMJ;
  return sums;
}

/**
 * The IT energy that counts: the wall meters', and an estimate from the boards where there is none. It is in mJ·1e-4,
 * because the roundings of many nodes could add up to more than the lot's bound.
 */
export function itE4MJOf(sums: Sums & Partial<LotSums>, { site }: Lot): bigint {
  return sums.meteredItMJ * E4 + sums.unmeteredGpuMJ * site.overheadE4 - (sums.cappedE4MJ ?? 0n);
}

/** Adds readings of a lot to `start`. A node's IT energy counts up to the bound of its boards. */
export function lotSumsOf(lot: Lot, readings: readonly Reading[], start?: LotSums): LotSums {
  const total = { ...NO_SUMS, cappedE4MJ: 0n, ...start };
  for (const reading of readings) {
    const sums = sumsOf(reading);
    for (const name of SUM_NAMES) total[name] += sums[name];
    const aboveE4MJ = itE4MJOf(sums, lot) - energyBoundMJ(lot.tdpW, BigInt(reading.devices.length), EPOCH_SEC) * E4;
    if (aboveE4MJ > 0n) total.cappedE4MJ += aboveE4MJ;
  }
  return total;
}

/** Reads a published total. It may exceed 64 bits, because nothing bounds what a wall meter says. */
export function parseTotal(text: string, name: string): bigint {
  demand(/^(0|[1-9][0-9]{0,76})$/.test(text), "Seal_TotalMalformed", { name });
  return BigInt(text);
}
