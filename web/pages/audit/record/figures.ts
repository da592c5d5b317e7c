import { monthOf } from "../../../../server/protocol/calendar.ts";
import { DAY_SEC, HOUR_SEC } from "../../../../server/protocol/seconds.ts";
import { availabilityBpsOf } from "../../../../server/protocol/telemetry/availability.ts";
import type { LotRecord, RecordRow } from "../../../../server/schemas/record.ts";
import { dateText, numberText, type Spoken } from "../../../format.ts";

// The figures that the service record's page derives from the API's. One that nobody knows is null, never 0.

type Sec = number | string;
export type Figures = LotRecord["total"];
export type Outage = NonNullable<NonNullable<Figures["service"]>["longestOutage"]>;

const TENTH_SEC = HOUR_SEC / 10;

/** Time in service in hours, rounded down to a tenth. With the downtime, it adds up to the hours that were owed. */
export function formatService(sec: Sec, language: Spoken): string {
  return numberText(Math.floor(Number(sec) / TENTH_SEC) / 10, language, 1);
}

/** Downtime in hours, rounded up to a tenth, so that any downtime shows. */
export function formatDown(sec: Sec, language: Spoken): string {
  return numberText(Math.ceil(Number(sec) / TENTH_SEC) / 10, language, 1);
}

/** The same for a sentence or a small cell: whole hours have no decimal, and from 100 on it is rounded up to them. */
export function formatDownBriefly(sec: Sec, language: Spoken): string {
  const text = formatDown(sec, language).replace(/\.0$/, "");
  return Number(sec) < 100 * HOUR_SEC ? text : numberText(Math.ceil(Number(sec) / HOUR_SEC), language, 0);
}

/** The nearest whole hours. */
export function formatHours(sec: Sec, language: Spoken): string {
  return numberText(Number(sec) / HOUR_SEC, language, 0);
}

export interface Period {
  readonly fromAt: number;
  /** The first second after it. */
  readonly untilAt: number;
}

/** The time from the first to the last of these hours; undefined if there are none. */
export function spanEpochs({ fromEpoch, toEpoch }: Pick<LotRecord, "fromEpoch" | "toEpoch">): Period | undefined {
  if (fromEpoch === null || toEpoch === null) return undefined;
  return { fromAt: Number(fromEpoch) * HOUR_SEC, untilAt: (Number(toEpoch) + 1) * HOUR_SEC };
}

/** The start of the first and the end of the last of these hours, each with its day and time. */
export function formatEnds(hours: Record<"fromEpoch" | "toEpoch", string>, language: Spoken): [string, string] {
  const { fromAt, untilAt } = spanEpochs(hours)!;
  const format = (at: number) => `${dateText(at, language)} ${dateText(at, language, "clock")}`;
  return [format(fromAt), format(untilAt)];
}

/** A lot's life in whole days. What is unknown is rounded up, so that it never reads as nothing. */
export function splitLife(commissionedAt: string, { fromAt, untilAt }: Period, gaps: LotRecord["gaps"]) {
  const gapHourCount = gaps.reduce((count, gap) => count + Number(gap.toEpoch) - Number(gap.fromEpoch) + 1, 0);
  const firstDay = Math.floor(fromAt / DAY_SEC);
  const beforeCount = Math.max(0, firstDay - Math.floor(Number(commissionedAt) / DAY_SEC));
  const spannedCount = Math.ceil(untilAt / DAY_SEC) - firstDay;
  const unknownCount = Math.ceil(gapHourCount / 24);
  return { beforeCount, knownCount: spannedCount - unknownCount, unknownCount, allCount: beforeCount + spannedCount };
}

/** The days of a month in which the record has a GPU; undefined if these are all of them. */
export function countPartialDays(
  month: string,
  gpu: Pick<RecordRow, "fromAt" | "untilAt" | "absences">,
  period: Period,
) {
  const whole = monthOf(month);
  const fromAt = Math.max(Number(whole.fromAt), period.fromAt, Number(gpu.fromAt));
  const untilAt = Math.min(Number(whole.untilAt), period.untilAt, Number(gpu.untilAt ?? Infinity));
  const [firstDay, endDay] = [Math.floor(fromAt / DAY_SEC), Math.ceil(untilAt / DAY_SEC)];
  const absentCount = (gpu.absences ?? []).reduce((count, hours) => {
    const away = spanEpochs(hours)!;
    const [from, end] = [Math.ceil(away.fromAt / DAY_SEC), Math.floor(away.untilAt / DAY_SEC)];
    return count + Math.max(0, Math.min(end, endDay) - Math.max(from, firstDay));
  }, 0);
  const dayCount = Math.max(1, endDay - firstDay - absentCount);
  return dayCount * DAY_SEC < Number(whole.untilAt - whole.fromAt) ? dayCount : undefined;
}

/** Downtime without the waits for an auditor. Hosts and the worst GPUs are judged by it. */
export function countFaultSec({ service, waitingSec }: Pick<Figures, "service" | "waitingSec">): number {
  return Number(service?.downSec ?? 0) - Number(waitingSec ?? 0);
}

/** The lot's service in all hours that were read, with those that are unknown of its single GPUs. */
export function addUnassigned({ total, unassigned }: Pick<LotRecord, "total" | "unassigned">) {
  const add = (name: "owedSec" | "availableSec" | "downSec") =>
    BigInt(total.service?.[name] ?? 0) + BigInt(unassigned?.[name] ?? 0);
  const availabilityBps = availabilityBpsOf({ owedGpuSec: add("owedSec"), availableGpuSec: add("availableSec") });
  return { downSec: add("downSec"), availabilityBps };
}

/** Whether a GPU is among those with an outage and more than twice the lot's average downtime. */
export function isAmongWorst(gpu: Figures, { worst }: LotRecord["downtime"]): boolean {
  if (!gpu.service?.longestOutage || worst.leastDownSec === null) return false;
  return countFaultSec(gpu) >= Number(worst.leastDownSec);
}

/** What a lot's totals leave for the GPUs that are not shown. It is unknown if a figure that is shown is. */
export function subtractShown(total: Figures, shown: readonly Figures[]) {
  const known = shown.filter(({ service }) => service !== null);
  const rest = (pick: (figures: Figures) => string | null | undefined) => {
    const [whole, ...parts] = [total, ...known].map((figures) => Number(pick(figures) ?? Number.NaN));
    const left = parts.reduce((sum, part) => sum - part, whole!);
    return Number.isNaN(left) ? null : Math.max(0, left);
  };
  return {
    availableSec: rest(({ service }) => service?.availableSec),
    downSec: rest(({ service }) => service?.downSec),
    activeSec: rest(({ load }) => load?.activeSec),
    energyWh: rest(({ load }) => load?.energyWh),
  };
}

/** The page that proves the first hour of an outage: the GPU's reading, or that the report has none. */
export function linkToOutage(lotId: string, deviceId: string, { fromEpoch, deviceIndex, hasReading }: Outage): string {
  return `/audit?lot=${lotId}&epoch=${fromEpoch}&${hasReading ? `device=${deviceId}` : `absent=${deviceIndex}`}`;
}

/** The key of the text for GPUs without an outage. They were "never down" only if that is known of every second. */
export function nameSpared(mostDownSec: string | null, gaps: LotRecord["gaps"], waitingSec?: string) {
  const hasWaits = waitingSec !== undefined;
  if (Number(mostDownSec) > 0) return hasWaits ? "noOutageButWaits" : "noOutage";
  if (gaps.length > 0) return hasWaits ? "noOutageButWaits" : "notDownSoFar";
  return hasWaits ? "onlyWaits" : "neverDown";
}
