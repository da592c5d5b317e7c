import { addMonths } from "../calendar.ts";
import { DAY_SEC, EPOCH_SEC } from "../units.ts";
import { counted } from "../plural.ts";

// Announced maintenance of a leased lot (contracts/lease/Maintenance.sol).

/** In the order of the enums in Maintenance.sol and, for the GPU-hours of a series, in IComputeMarket.sol. */
export const MAINTENANCE_REASONS = ["Firmware", "Hardware", "Network", "Power", "Cooling", "Other"] as const;
export type MaintenanceReason = (typeof MAINTENANCE_REASONS)[number];

export const MAINTENANCE_REASON_WORDS = {
  Firmware: { en: "firmware", ja: "ファームウェア" },
  Hardware: { en: "hardware", ja: "ハードウェア" },
  Network: { en: "network", ja: "ネットワーク" },
  Power: { en: "power", ja: "電力" },
  Cooling: { en: "cooling", ja: "冷却" },
  Other: { en: "other", ja: "その他" },
};

const MAINTENANCE_NOTICE_SEC = 2n * DAY_SEC;
export const MAX_MAINTENANCE_HOUR_COUNT = 720;
const YEAR_PERIOD_COUNT = 12;

/** A window as `Maintenance.announce` takes it. */
export interface MaintenanceWindow {
  readonly periodIndex: number;
  readonly fromAt: bigint;
  readonly untilAt: bigint;
}

/** Why a window cannot be announced, with the time or the hours that would be right. */
export type WindowFault =
  | { readonly code: "NotWhole" }
  | { readonly code: "TooSoon"; readonly at: bigint }
  | { readonly code: "AfterLease"; readonly at: bigint }
  | { readonly code: "OverPeriod"; readonly at: bigint }
  | { readonly code: "NotAgreed"; readonly leftHourCount: number };

/** A lease, as far as it decides about windows. */
export interface MaintainedLease {
  readonly startAt: bigint;
  readonly endCount: number;
  readonly agreedHourCount: number;
  readonly windows: readonly MaintenanceWindow[];
}

/** The period of a lease that has a time; 0 before the lease starts. */
export function periodIndexAt(startAt: bigint, at: bigint, endCount: number): number {
  let periodIndex = 0;
  while (periodIndex + 1 < endCount && addMonths(startAt, periodIndex + 1) <= at) periodIndex++;
  return periodIndex;
}

/** The hours that can still be announced in the lease's year that has a period. */
export function leftHourCount({ agreedHourCount, windows }: MaintainedLease, periodIndex: number): number {
  const yearOf = (index: number) => Math.floor(index / YEAR_PERIOD_COUNT);
  return windows
    .filter((window) => yearOf(window.periodIndex) === yearOf(periodIndex))
    .reduce((left, { fromAt, untilAt }) => left - Number((untilAt - fromAt) / EPOCH_SEC), agreedHourCount);
}

/** The first hour at which a window can begin that is announced now. */
export function earliestWindowAt(startAt: bigint, nowAt: bigint): bigint {
  const noticedAt = ((nowAt + MAINTENANCE_NOTICE_SEC) / EPOCH_SEC + 1n) * EPOCH_SEC;
  return noticedAt > startAt ? noticedAt : startAt;
}

/** The window of so many hours from a time, or why the contract would refuse it. */
export function windowFrom(
  lease: MaintainedLease,
  fromAt: bigint,
  hourCount: number,
  nowAt: bigint,
): MaintenanceWindow | WindowFault {
  if (fromAt % EPOCH_SEC !== 0n || !Number.isSafeInteger(hourCount) || hourCount < 1) return { code: "NotWhole" };
  const earliestAt = earliestWindowAt(lease.startAt, nowAt);
  if (fromAt < earliestAt) return { code: "TooSoon", at: earliestAt };
  const untilAt = fromAt + BigInt(hourCount) * EPOCH_SEC;
  const endAt = addMonths(lease.startAt, lease.endCount);
  if (untilAt > endAt) return { code: "AfterLease", at: endAt };
  const periodIndex = periodIndexAt(lease.startAt, fromAt, lease.endCount);
  const periodEndAt = addMonths(lease.startAt, periodIndex + 1);
  if (untilAt > periodEndAt) return { code: "OverPeriod", at: periodEndAt };
  const left = leftHourCount(lease, periodIndex);
  return hourCount > left ? { code: "NotAgreed", leftHourCount: left } : { periodIndex, fromAt, untilAt };
}

/** The GPU-seconds of an invoice in which the lot was down and nothing excused it. */
export function downGpuSecOf(invoice: {
  readonly gpuCount: number;
  readonly periodSec: string;
  readonly availableGpuSec: string;
  /** With the time that announced maintenance excused. */
  readonly curtailedGpuSec: string;
}): bigint {
  const wholeGpuSec = BigInt(invoice.gpuCount) * BigInt(invoice.periodSec);
  const downGpuSec = wholeGpuSec - BigInt(invoice.availableGpuSec) - BigInt(invoice.curtailedGpuSec);
  return downGpuSec > 0n ? downGpuSec : 0n;
}

type WindowFaultWords = Record<WindowFault["code"], (figure: string) => string>;

/** Why a window cannot be announced. */
export const WINDOW_FAULT_WORDS: Record<"en" | "ja", WindowFaultWords> = {
  en: {
    NotWhole: () => "A window begins at a full hour and lasts whole hours.",
    TooSoon: (at) => `The earliest start is ${at}: a window needs two days of notice and lies within the lease.`,
    AfterLease: (at) => `The lease ends ${at}. The window has to end by then.`,
    OverPeriod: (at) => `A new month of the lease begins ${at}. Announce one window up to then, and one from then.`,
    NotAgreed: (hours) =>
      `Only ${counted(hours, "agreed hour is", "agreed hours are")} left in that year of the lease. Ask the lessee to agree to more.`,
  },
  ja: {
    NotWhole: () => "開始は正時、長さは1時間単位で指定してください。",
    TooSoon: (at) => `最も早い開始は${at}です。2日前までの予告と、リース期間内であることが必要です。`,
    AfterLease: (at) => `リースは${at}に終了します。それまでに終わるようにしてください。`,
    OverPeriod: (at) => `${at}にリースの新しい月が始まります。その前後で2つに分けて予告してください。`,
    NotAgreed: (hours) => `その年度に残っている時間は${hours}時間です。リース先に追加の同意を依頼してください。`,
  },
};

/** A fault as a sentence. */
export function windowFaultText(fault: WindowFault, words: WindowFaultWords, time: (at: bigint) => string) {
  return words[fault.code](
    "at" in fault ? time(fault.at) : "leftHourCount" in fault ? String(fault.leftHourCount) : "",
  );
}
