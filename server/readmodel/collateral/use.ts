import { isActiveUnallocated } from "../../protocol/telemetry/basis.ts";
import type { Meter } from "../../protocol/telemetry/meter.ts";
import {
  FLAG_SEALED,
  FLAG_SM_UNKNOWN,
  isSealed,
  type DeviceHour,
  type DeviceHourJson,
} from "../../protocol/telemetry/reading.ts";
import { DAY_SEC, MJ_PER_WH, epochStartAt } from "../../protocol/units.ts";

// Sums of GPU time and energy.

export type Row = DeviceHour | DeviceHourJson;

export const NO_USE = {
  /** The GPU-seconds of the observed hours, without unknown time. */
  owedSec: 0,
  availableSec: 0,
  brokenSec: 0,
  unknownSec: 0,
  beforeServiceSec: 0,
  curtailedSec: 0,
  allocatedSec: 0,
  /** The available time of the hours in which a GPU was more active than its allocation explains. */
  unlabelledSec: 0,
  /** The available time in which activity was measured. */
  profiledSec: 0,
  /** In a monitor's record, the available time with complete energy, and that with the metric of row remapping. */
  meteredSec: 0,
  remapReadSec: 0,
  activeMilliSec: 0,
  energyMJ: 0n,
  /** The flags that any reading had. */
  flagsBitmap: 0,
};
export type Use = typeof NO_USE;

export const downSecOf = (use: Use) => use.owedSec - use.availableSec - use.curtailedSec - use.brokenSec;

export function dayOf(epoch: bigint): bigint {
  return (epochStartAt(epoch) / DAY_SEC) * DAY_SEC;
}

export function useIn(uses: Map<bigint, Use>, key: bigint): Use {
  if (!uses.has(key)) uses.set(key, { ...NO_USE });
  return uses.get(key)!;
}

/** One blank sample marks the activity of the whole hour as unknown. */
export function isProfiled({ smActiveMilliSec, flagsBitmap }: Row): boolean {
  return Number(smActiveMilliSec) > 0 || (flagsBitmap & (FLAG_SM_UNKNOWN | FLAG_SEALED)) === 0;
}

export function hasServed({ availableSec, curtailedSec }: Row): boolean {
  return Number(availableSec) + Number(curtailedSec) > 0;
}

export function addRow(uses: readonly Use[], row: Row): void {
  const availableSec = Number(row.availableSec);
  const profiledSec = isProfiled(row) ? availableSec : 0;
  const unlabelledSec = isActiveUnallocated(row) ? availableSec : 0;
  const energyMJ = BigInt(row.energyEndMJ) - BigInt(row.energyStartMJ);
  for (const use of uses) {
    use.availableSec += availableSec;
    use.curtailedSec += Number(row.curtailedSec);
    use.allocatedSec += Number(row.allocatedSec);
    use.unlabelledSec += unlabelledSec;
    use.profiledSec += profiledSec;
    use.activeMilliSec += Number(row.smActiveMilliSec);
    use.energyMJ += energyMJ;
    use.flagsBitmap |= row.flagsBitmap;
  }
}

const TIMES = Object.keys(NO_USE).filter((name) => name.endsWith("Sec")) as Extract<keyof Use, `${string}Sec`>[];

export function addUse(one: Use, other: Use): Use {
  const sum = { ...one, energyMJ: one.energyMJ + other.energyMJ, flagsBitmap: one.flagsBitmap | other.flagsBitmap };
  for (const name of TIMES) sum[name] += other[name];
  return sum;
}

/**
 * Whether readings add up to what their hours added to a meter. A meter carries parts of a Wh or second to the next hour,
 * so each unbroken run of hours can be off by one.
 */
export function isSameAsGrowth(use: Use, growth: Meter, runCount: number): boolean {
  const isCarried = (rest: bigint) => Math.abs(Number(rest)) <= runCount;
  const isSameLoad =
    BigInt(use.allocatedSec) === growth.allocatedGpuSec &&
    isCarried(BigInt(use.activeMilliSec) / 1000n - growth.smActiveGpuSec) &&
    isCarried(use.energyMJ / MJ_PER_WH - growth.gpuEnergyWh);
  return BigInt(use.availableSec) === growth.availableGpuSec && (isSealed(use) || isSameLoad);
}
