import { HOUR_SEC } from "../seconds.ts";
import type { DeviceHour, DeviceHourJson } from "./reading.ts";

// A monitor signs why a GPU was not available. The contracts fix the fields and flags of a reading, so that goes into
// the GPU's `droppedCount`, which no meter adds up. The reading's `drops` still count the dropped values.
//
// Bits 0 to 11 have the unknown seconds, and bits 12 to 23 the broken ones. No real count comes near bit 30.

const SEC_BITS = 12;
const SEC_MASK = (1 << SEC_BITS) - 1;
const REMAP_FAILED = 1 << 24;
const FROZEN = 1 << 25;
const NEW = 1 << 26;
const IMPORTED = 1 << 27;
const LATE = 1 << 28;
const ENERGY_PARTIAL = 1 << 29;
const EXPLAINED = 1 << 30;
const REMAP_READ = 1 << 31;

/** How a GPU spent an hour. The five times add up to the hour. */
export interface GpuTime {
  readonly workingSec: number;
  /** Prometheus asked the GPU's exporter, and the GPU did not answer. */
  readonly downSec: number;
  /** The GPU answered, but its row remapping had failed, or it drew no power. */
  readonly brokenSec: number;
  /** Prometheus did not ask the GPU's exporter, or all its values stood still. This is neither uptime nor downtime. */
  readonly unknownSec: number;
  /** The time before a new GPU's first sample, in which it was not yet in service. */
  readonly beforeServiceSec: number;
  /** Whether the broken time is due to failed remapping. Otherwise the GPU drew no power. */
  readonly isRemapFailed: boolean;
  /** Whether unknown time is due to values that stood still. */
  readonly isFrozen: boolean;
  /** Whether the hour ended before the monitor first started. All GPUs that have a row in the hour agree on this. */
  readonly isImported: boolean;
  /** Whether any other hour was signed more than an hour late, which the time of a monitor's chain does not show. */
  readonly isLate?: boolean;
  /** Whether the GPU worked for a part of the hour without a usable reading of its energy or power. */
  readonly isEnergyPartial?: boolean;
  /** Whether the exporter said if row remapping had failed. Hours of version 0.6.0 do not record that. */
  readonly isRemapRead?: boolean;
}

/**
 * Reads a GPU's row of an observed hour. A GPU without a row was down, and so was one whose row explains nothing for as
 * long as it was not available. Use this only on a monitor's record, since an agent could excuse its own downtime.
 */
export function gpuTimeOf(row?: Pick<DeviceHour | DeviceHourJson, "availableSec" | "droppedCount">): GpuTime {
  const bits = row !== undefined && (row.droppedCount & EXPLAINED) !== 0 ? row.droppedCount : 0;
  const workingSec = Number(row?.availableSec ?? 0);
  const brokenSec = Math.min((bits >> SEC_BITS) & SEC_MASK, HOUR_SEC - workingSec);
  const excusedSec = Math.min(bits & SEC_MASK, HOUR_SEC - workingSec - brokenSec);
  const beforeServiceSec = (bits & NEW) === 0 ? 0 : excusedSec;
  return {
    workingSec,
    downSec: HOUR_SEC - workingSec - brokenSec - excusedSec,
    brokenSec,
    unknownSec: excusedSec - beforeServiceSec,
    beforeServiceSec,
    isRemapFailed: (bits & REMAP_FAILED) !== 0,
    isFrozen: (bits & FROZEN) !== 0,
    isImported: (bits & IMPORTED) !== 0,
    isLate: (bits & LATE) !== 0,
    isEnergyPartial: (bits & ENERGY_PARTIAL) !== 0,
    isRemapRead: (bits & REMAP_READ) !== 0,
  };
}

/** The `droppedCount` that explains an hour. Unknown time and time before service share a field; the longer names it. */
export function gpuTimeBits(time: Omit<GpuTime, "workingSec" | "downSec">): number {
  const bits =
    EXPLAINED |
    (time.unknownSec + time.beforeServiceSec) |
    (time.brokenSec << SEC_BITS) |
    (time.isRemapFailed ? REMAP_FAILED : 0) |
    (time.isFrozen ? FROZEN : 0) |
    (time.beforeServiceSec > time.unknownSec ? NEW : 0) |
    (time.isImported ? IMPORTED : 0) |
    (time.isLate === true ? LATE : 0) |
    (time.isEnergyPartial === true ? ENERGY_PARTIAL : 0) |
    (time.isRemapRead === true ? REMAP_READ : 0);
  return bits >>> 0;
}
