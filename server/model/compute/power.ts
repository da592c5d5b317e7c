import { max, min, minus } from "../../protocol/bigints.ts";
import type { Meter } from "../../protocol/telemetry/meter.ts";
import { BPS, DAY_SEC, HOUR_SEC } from "../../protocol/units.ts";
import { ceilDiv } from "../schedule.ts";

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
  /** The time between two full hours that the oracles skipped; none if this is not given. */
  readonly skippedSec?: (fromAt: bigint, untilAt: bigint) => bigint;
}

/** The facts that decide which earlier days are comparable with an event's ("like days"). */
export interface Calendar {
  readonly utcOffsetSec: bigint;
  /** The start of the lot's first reported hour; undefined if it has none. */
  readonly firstAt: bigint | undefined;
}

/** The hours of a curtailment, and the energy in them that its payer has paid for. */
export interface Paid extends Hours {
  readonly paidWh: bigint;
}

/** An event's hours on an earlier day. */
export type LikeDay = Hours & Partial<Paid>;

export interface Measurement {
  readonly sameDayWh: bigint;
  readonly likeDaysWh: bigint;
  readonly likeDayCount: bigint;
  readonly usedWh: bigint;
  readonly deliveredWh: bigint;
  readonly isFlagged: boolean;
}

export const LIKE_DAY_COUNT = 10;
const BACK_COUNT = 45n;
const WH_PER_MWH = 1_000_000n;

/** The same hours on the days of an event's kind among the 45 on which they were over by a time, the newest first. */
export function comparableDays({ fromAt, untilAt }: Hours, { utcOffsetSec, firstAt }: Calendar, byAt: bigint): Hours[] {
  const isWeekend = (at: bigint) => [0, 6].includes(new Date(Number(at + utcOffsetSec) * 1000).getUTCDay());
  const newest = ceilDiv(untilAt - byAt, DAY_SEC);
  const days: Hours[] = [];
  for (let back = newest; back < newest + BACK_COUNT; back++) {
    const day = { fromAt: fromAt - back * DAY_SEC, untilAt: untilAt - back * DAY_SEC };
    if (firstAt === undefined || day.fromAt < firstAt) break;
    if (isWeekend(day.fromAt) === isWeekend(fromAt)) days.push(day);
  }
  return days;
}

/** The like days before a time, with what the event's payer has paid for in their hours. */
export function likeDays(event: Hours, calendar: Calendar, paid: readonly Paid[] = [], byAt = event.fromAt): Paid[] {
  const paidWhIn = (day: Hours, { fromAt, untilAt, paidWh }: Paid) =>
    ((paidWh * HOUR_SEC) / (untilAt - fromAt)) * (minus(min(untilAt, day.untilAt), max(fromAt, day.fromAt)) / HOUR_SEC);
  return comparableDays(event, calendar, byAt)
    .slice(0, LIKE_DAY_COUNT)
    .map((day) => ({ ...day, paidWh: paid.reduce((sum, one) => sum + paidWhIn(day, one), 0n) }));
}

/**
 * Demand response and energy sales: the lowest of three baselines, less what was used. `days` lie before the event,
 * `earlierDays` before its announcement.
 */
export function curtailment(
  lot: Committed,
  days: readonly LikeDay[],
  toleranceBps: bigint,
  earlierDays = days,
): Measurement {
  const { fromAt, untilAt } = lot;
  const energyWh = (start: bigint, end: bigint) =>
    lot.meterAt(end).facilityEnergyWh - lot.meterAt(start).facilityEnergyWh;
  const baselineWh = (spans: readonly LikeDay[]) => {
    const sumWh = spans.reduce((sum, span) => sum + energyWh(span.fromAt, span.untilAt) + (span.paidWh ?? 0n), 0n);
    const sumSec = spans.reduce((sum, span) => sum + countedSec(lot, span), 0n);
    return sumSec === 0n ? 0n : (sumWh * countedSec(lot, lot)) / sumSec;
  };
  const sameDayWh = baselineWh([
    { fromAt: fromAt - 4n * HOUR_SEC, untilAt: fromAt - HOUR_SEC },
    { fromAt: untilAt + HOUR_SEC, untilAt: untilAt + 3n * HOUR_SEC },
  ]);
  const lowerDays = baselineWh(earlierDays) < baselineWh(days) ? earlierDays : days;
  const [likeDaysWh, likeDayCount] = [baselineWh(lowerDays), BigInt(lowerDays.length)];

  const [from, to] = [lot.meterAt(fromAt), lot.meterAt(untilAt)];
  const reportedGpuSec = to.availableGpuSec + to.curtailedGpuSec - from.availableGpuSec - from.curtailedGpuSec;
  const unreportedGpuSec = minus(lot.gpuCount * countedSec(lot, lot), reportedGpuSec);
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
  const idleGpuSec = min(freeGpuCount * countedSec(lot, lot), unusedGpuSec);
  const usedWh = to.facilityEnergyWh - from.facilityEnergyWh;
  const deliveredWh = min(readyWh(idleGpuSec), minus(readyWh(availableGpuSec), usedWh));
  return { sameDayWh: 0n, likeDaysWh: 0n, likeDayCount: 0n, usedWh, deliveredWh, isFlagged: false };
}

/** The lot is paid for the lower of what it delivered and what it offered. */
export function powerIncome({ deliveredWh }: Measurement, offeredWh: bigint, assetsPerMWh: bigint) {
  const paidWh = min(deliveredWh, offeredWh);
  return { paidWh, assets: (paidWh * assetsPerMWh) / WH_PER_MWH };
}

function countedSec({ skippedSec }: Committed, { fromAt, untilAt }: Hours): bigint {
  return untilAt - fromAt - (skippedSec?.(fromAt, untilAt) ?? 0n);
}
