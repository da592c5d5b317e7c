import { existsSync } from "node:fs";
import { join } from "node:path";

import { replaceFileSync } from "../server/base/disk.ts";
import { readJsonFile } from "../server/base/jsonFile.ts";
import { addMonths } from "../server/protocol/calendar.ts";
import { DAY_SEC, HOUR_SEC } from "../server/protocol/seconds.ts";

/** The dates of a world. */
export interface Timeline {
  /** Deployment and raise take place in the two days before the leases. */
  readonly genesisAt: number;
  /** The start of the leases, at midnight. */
  readonly startAt: number;
  /** A payment date is two days after the month it pays for, since the last hour's report has to be Final. */
  readonly firstPaymentAt: number;
}

/** The start of a world that does not follow the wall clock. */
const FIXED_START_AT = Date.UTC(2026, 0, 1) / 1000;
/** With a later day, the payment date would be one that some months lack. */
const LAST_START_DAY = 26;

export function timelineFrom(startAt: number): Timeline {
  return { genesisAt: startAt - 2 * DAY_SEC, startAt, firstPaymentAt: monthStartAt(startAt, 1) + 2 * DAY_SEC };
}

/** The start of a month of the leases; the first is month 0. */
export function monthStartAt(startAt: number, monthIndex: number): number {
  return Number(addMonths(BigInt(startAt), monthIndex));
}

/** The time of a payment date; the first has index 0. */
export function paymentAt({ firstPaymentAt }: Timeline, paymentIndex: number): number {
  return monthStartAt(firstPaymentAt, paymentIndex);
}

/** The shortest history in which so many payment dates have been run at a time. */
export function timelineUntil(nowAt: number, monthCount = 1): Timeline {
  for (let startAt = nowAt - (nowAt % DAY_SEC); startAt > FIXED_START_AT; startAt -= DAY_SEC) {
    const timeline = timelineFrom(startAt);
    const isPaid = paymentAt(timeline, monthCount - 1) + HOUR_SEC <= nowAt;
    if (isPaid && new Date(startAt * 1000).getUTCDate() <= LAST_START_DAY) return timeline;
  }
  return timelineFrom(FIXED_START_AT);
}

/** The dates of a folder's world. A new world has so many payment dates, the last shortly before `nowAt`, if that is given. */
export function takeTimeline(folder: string, nowAt: number | undefined, monthCount = 1): Timeline {
  const file = join(folder, "timeline.json");
  if (existsSync(file)) return timelineFrom((readJsonFile(file) as { startAt: number }).startAt);
  const isOlder = existsSync(join(folder, "world.json"));
  if (nowAt === undefined || isOlder) return timelineFrom(FIXED_START_AT);
  const timeline = timelineUntil(nowAt, monthCount);
  replaceFileSync(file, JSON.stringify({ startAt: timeline.startAt }), 0o644);
  return timeline;
}
