import type { Meter } from "../../protocol/telemetry/meter.ts";
import { BPS, DAY_SEC, HOUR_SEC } from "../../protocol/units.ts";
import { ceilDiv } from "../schedule.ts";
import { max, min, minus } from "../waterfall.ts";

// Measures the power that a lot gave up in an event, and prices it (docs/rules/power.md). Every rounding is against the
// lot.

export interface Hours {
  readonly fromAt: bigint;
  readonly untilAt: bigint;
}

/** A lot in the hours of an event. */
export interface Committed extends Hours {
  readonly gpuCount: bigint;
  readonly tdpW: bigint;
  meterAt(at: bigint): Pick<Meter, "availableGpuSec" | "allocatedGpuSec" | "curtailedGpuSec" | "facilityEnergyWh">;
}

/** The facts that decide which earlier days are comparable with an event's ("like days"). */
export interface Calendar {
  readonly utcOffsetSec: bigint;
  /** The start of the lot's first reported hour; undefined if it has none. */
  readonly firstAt: bigint | undefined;
  /** The events of the same payer to which the lot was committed. */
  readonly taken: readonly Hours[];
}

export interface Measurement {
  readonly sameDayWh: bigint;
  readonly likeDaysWh: bigint;
  readonly likeDayCount: bigint;
  readonly usedWh: bigint;
  readonly deliveredWh: bigint;
  readonly isFlagged: boolean;
}

const [LIKE_COUNT, BACK_COUNT] = [10, 45n];
const WH_PER_MWH = 1_000_000n;

/** The same hours on the like days of an event, the newest first. */
export function likeDays({ fromAt, untilAt }: Hours, { utcOffsetSec, firstAt, taken }: Calendar): Hours[] {
  const isWeekend = (at: bigint) => [0, 6].includes(new Date(Number(at + utcOffsetSec) * 1000).getUTCDay());
  const days: Hours[] = [];
  for (let backSec = DAY_SEC; backSec <= BACK_COUNT * DAY_SEC; backSec += DAY_SEC) {
    const day = { fromAt: fromAt - backSec, untilAt: untilAt - backSec };
    if (firstAt === undefined || day.fromAt < firstAt) break;
    const isTaken = taken.some((other) => other.fromAt < day.untilAt && day.fromAt < other.untilAt);
    if (isWeekend(day.fromAt) === isWeekend(fromAt) && !isTaken) days.push(day);
  }
  return days.slice(0, LIKE_COUNT);
}

/** Demand response and energy sales: the lower of two baselines, less what was used. */
export function curtailment(lot: Committed, days: readonly Hours[], toleranceBps: bigint): Measurement {
  const { fromAt, untilAt } = lot;
  const energyWh = (start: bigint, end: bigint) =>
    lot.meterAt(end).facilityEnergyWh - lot.meterAt(start).facilityEnergyWh;
  const beforeWh = energyWh(fromAt - 4n * HOUR_SEC, fromAt - HOUR_SEC);
  const afterWh = energyWh(untilAt + HOUR_SEC, untilAt + 3n * HOUR_SEC);
  const sameDayWh = ((beforeWh + afterWh) * (untilAt - fromAt)) / (5n * HOUR_SEC);
  const likeDayCount = BigInt(days.length);
  const likeDaysWh = days.reduce((sum, day) => sum + energyWh(day.fromAt, day.untilAt), 0n) / max(likeDayCount, 1n);

  const [from, to] = [lot.meterAt(fromAt), lot.meterAt(untilAt)];
  const reportedGpuSec = to.availableGpuSec + to.curtailedGpuSec - from.availableGpuSec - from.curtailedGpuSec;
  const unreportedGpuSec = minus(lot.gpuCount * (untilAt - fromAt), reportedGpuSec);
  const usedWh = energyWh(fromAt, untilAt) + ceilDiv(unreportedGpuSec * 3n * lot.tdpW, HOUR_SEC);
  const [lowerWh, higherWh] = [min(sameDayWh, likeDaysWh), max(sameDayWh, likeDaysWh)];
  const isFlagged = (higherWh - lowerWh) * BPS > toleranceBps * higherWh;
  return { sameDayWh, likeDaysWh, likeDayCount, usedWh, deliveredWh: minus(lowerWh, usedWh), isFlagged };
}

/** Mining: the power that the site reserves for unsold GPUs that stood idle. */
export function idlePower(lot: Committed, freeGpuCount: bigint): Measurement {
  const [from, to] = [lot.meterAt(lot.fromAt), lot.meterAt(lot.untilAt)];
  const readyWh = (gpuSec: bigint) => (gpuSec * 3n * lot.tdpW) / (2n * HOUR_SEC);
  const availableGpuSec = to.availableGpuSec - from.availableGpuSec;
  const unusedGpuSec = minus(availableGpuSec, to.allocatedGpuSec - from.allocatedGpuSec);
  const idleGpuSec = min(freeGpuCount * (lot.untilAt - lot.fromAt), unusedGpuSec);
  const usedWh = to.facilityEnergyWh - from.facilityEnergyWh;
  const deliveredWh = min(readyWh(idleGpuSec), minus(readyWh(availableGpuSec), usedWh));
  return { sameDayWh: 0n, likeDaysWh: 0n, likeDayCount: 0n, usedWh, deliveredWh, isFlagged: false };
}

/** The lot is paid for the lower of what it delivered and what it offered. */
export function powerIncome({ deliveredWh }: Measurement, offeredWh: bigint, assetsPerMWh: bigint) {
  const paidWh = min(deliveredWh, offeredWh);
  return { paidWh, assets: (paidWh * assetsPerMWh) / WH_PER_MWH };
}
