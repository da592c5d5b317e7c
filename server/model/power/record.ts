import { Type, type Static } from "typebox";
import { Value } from "typebox/value";

import { FileFault } from "../../protocol/files/text.ts";
import { HOUR_SEC } from "../../protocol/seconds.ts";
import { MODES, type Advice, type Mode, type PricedHour } from "./dispatch.ts";

// The dispatch helper's record of its advice, and the comparison of it with what a lot did.

/** The record keeps the newest two years. */
const MAX_HOUR_COUNT = 2 * 8784;

const strict = { additionalProperties: false };
const RecordedHourSchema = Type.Object(
  {
    epoch: Type.Integer({ minimum: 0, maximum: 10_000_000 }),
    mode: Type.Enum(MODES),
    expectedUsd: Type.Number(),
    allocatedGpuCount: Type.Integer({ minimum: 0 }),
    /** The hour had begun when it was first advised, so nobody could follow the advice. */
    isLate: Type.Boolean(),
  },
  strict,
);
const RecordSchema = Type.Object(
  { version: Type.Literal(1), hours: Type.Array(RecordedHourSchema, { maxItems: MAX_HOUR_COUNT }) },
  strict,
);
export type RecordedHour = Static<typeof RecordedHourSchema>;

/** The hours in the JSON of a record. */
export function parseRecord(json: unknown): RecordedHour[] {
  if (Value.Check(RecordSchema, json)) return json.hours;
  throw new FileFault("this is not a record of rackbond power dispatch; name another file with --record");
}

/** The text of a record, an hour in each line. */
export function recordText(hours: readonly RecordedHour[]): string {
  return `{"version":1,"hours":[\n${hours.map((hour) => JSON.stringify(hour)).join(",\n")}\n]}\n`;
}

/** The final advice, by epoch. Advice is final once its hour has begun; that for later hours may still change. */
export function standingAdvice(record: readonly RecordedHour[], nowAt: number): Map<number, RecordedHour> {
  return new Map(record.filter(({ epoch }) => epoch * HOUR_SEC <= nowAt).map((hour) => [hour.epoch, hour]));
}

/** Adds the advice for these hours to the record. Final advice is never rewritten. */
export function withAdvice(
  record: readonly RecordedHour[],
  hours: readonly PricedHour[],
  advice: readonly Advice[],
  nowAt: number,
): RecordedHour[] {
  const standing = standingAdvice(record, nowAt);
  const all = new Map(record.map((hour) => [hour.epoch, hour]));
  for (const [index, { epoch, mode, expectedUsd }] of advice.entries()) {
    if (standing.has(epoch)) continue;
    const { allocatedGpuCount } = hours[index]!;
    all.set(epoch, { epoch, mode, expectedUsd, allocatedGpuCount, isLate: epoch * HOUR_SEC <= nowAt });
  }
  return [...all.values()].sort((a, b) => a.epoch - b.epoch).slice(-MAX_HOUR_COUNT);
}

/** What the chain shows of a lot's hour. */
export interface HourOnChain {
  /** The kind of the programme to which the lot was committed. */
  readonly committedTo: Mode | undefined;
  /** Undefined if the hour has no meter yet. */
  readonly allocatedGpuSec: number | undefined;
}

/**
 * What the idle power did: what the lot was committed to, or else compute if the meter has at least half a GPU-hour
 * more than was allocated already. Undefined if the chain does not show it yet.
 */
export function modeDone(advised: RecordedHour, { committedTo, allocatedGpuSec }: HourOnChain): Mode | undefined {
  if (committedTo !== undefined || allocatedGpuSec === undefined) return committedTo;
  return allocatedGpuSec / HOUR_SEC >= advised.allocatedGpuCount + 0.5 ? "compute" : "off";
}
