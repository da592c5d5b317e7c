import { availabilityBpsOf, owedGpuSecOf } from "../../protocol/telemetry/availability.ts";
import type { LotRecord } from "../../schemas/compute/series.ts";
import { unpackMeter, type Meter } from "../../protocol/telemetry/meter.ts";
import { metersOfWords } from "../../protocol/telemetry/report.ts";
import { EPOCH_SEC } from "../../protocol/units.ts";
import { eventSql } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import { isStanding, newestEpochs } from "../telemetry/epochs.ts";
import { firstReported, reportsUpTo } from "../telemetry/telemetry.ts";
import { issued } from "./issued.ts";
import { largest } from "./marketNow.ts";

// How lots have delivered: what their meters show, and what their buyers said. Meters never fall, so three reports give
// both spans.

const WEEK_HOUR_COUNT = 168n;

type Measured = Pick<LotRecord, "isSilent" | "week" | "fourWeeks">;

const NO_HOURS = { hourCount: 0, availabilityBps: null };

/** The records of some lots, by id. */
export async function recordsOf(view: View, lotIds: readonly string[]): Promise<Map<string, LotRecord>> {
  if (lotIds.length === 0) return new Map();
  const measuredOf = await measuring(view, lotIds);
  const complaints = await complaintsOf(view, lotIds);
  return new Map(
    lotIds.map((lotId) => {
      const { complaintCount = 0, burnedAssets = "0" } = complaints.get(lotId) ?? {};
      return [lotId, { ...measuredOf(lotId), complaintCount, burnedAssets }];
    }),
  );
}

/** The stop of an allocation with its extensions is one complaint. */
async function complaintsOf({ db }: View, lotIds: readonly string[]) {
  const stopped = eventSql("compute", "Stopped", "s");
  const { rows } = await db.query<{ lotId: string } & Pick<LotRecord, "complaintCount" | "burnedAssets">>(
    `select ${issued.text("lotId")} "lotId", count(distinct s.tx_hash)::int4 "complaintCount",
       sum(${stopped.text("feeAssets")}::numeric)::text "burnedAssets"
     from events s join events e on ${issued.is} and ${issued.text("seriesId")} = ${stopped.text("seriesId")}
     where ${stopped.is} and ${stopped.text("isComplaint")}::bool and ${issued.text("lotId")} = any($1) group by 1`,
    [lotIds],
  );
  return new Map(rows.map((row) => [row.lotId, row]));
}

async function measuring(view: View, lotIds: readonly string[]): Promise<(lotId: string) => Measured> {
  const { lastEpoch } = await newestEpochs(view);
  const firstEpoch = await firstReported(view);
  if (lastEpoch === null || firstEpoch === null)
    return () => ({ isSilent: false, week: NO_HOURS, fourWeeks: NO_HOURS });
  const marks = [lastEpoch - 4n * WEEK_HOUR_COUNT, lastEpoch - WEEK_HOUR_COUNT, lastEpoch] as const;
  const [fourWeeksAgo, weekAgo, newest] = (await reportsUpTo(view, marks)).map(
    ({ words }) => new Map(metersOfWords(words ?? []).map((meter) => [String(meter.lotId), meter])),
  );
  const skipped = await skippedAfter(view, marks[0]);
  const attested = await attestedEpochs(view, lotIds);
  return (lotId) => {
    const meterIn = (report: typeof newest): Meter | undefined => {
      const packed = report!.get(lotId);
      return packed && unpackMeter(packed);
    };
    const meter = meterIn(newest);
    const since = (mark: bigint, before: Meter | undefined) => {
      const fromEpoch = largest(mark + 1n, firstEpoch, attested.get(lotId) ?? 0n);
      const hourCount = Number(lastEpoch + 1n - fromEpoch) - skipped.filter((epoch) => epoch >= fromEpoch).length;
      if (meter === undefined || hourCount <= 0) return NO_HOURS;
      const availableGpuSec = meter.availableGpuSec - (before?.availableGpuSec ?? 0n);
      // A buyer of hours cannot use a curtailed GPU, so curtailed time stays owed here.
      const owedGpuSec = owedGpuSecOf({ gpuCount: meter.gpuCount, curtailedGpuSec: 0n }, hourCount);
      return { hourCount, availabilityBps: availabilityBpsOf({ availableGpuSec, owedGpuSec }) };
    };
    return {
      isSilent: (meter?.reportingCount ?? 0n) === 0n,
      week: since(marks[1], meterIn(weekAgo)),
      fourWeeks: since(marks[0], meterIn(fourWeeksAgo)),
    };
  };
}

/** The later epochs that the oracles skipped. They say nothing about a lot. */
async function skippedAfter({ db }: View, epoch: bigint): Promise<bigint[]> {
  const skipped = eventSql("telemetry", "Skipped", "e");
  const { rows } = await db.query<{ epoch: bigint }>(
    `select ${skipped.text("epoch")}::int8 epoch from events e
     where ${skipped.is} and ${skipped.text("epoch")}::int8 > $1 and ${isStanding("e")}`,
    [epoch],
  );
  return rows.map((row) => row.epoch);
}

/** The epoch in which each lot was first attested. Reports name it from then on. */
async function attestedEpochs({ db }: View, lotIds: readonly string[]): Promise<Map<string, bigint>> {
  const attested = eventSql("registry", "Attested", "e");
  const { rows } = await db.query<{ lotId: string; epoch: bigint }>(
    `select ${attested.text("lotId")} "lotId", (min(b.time) - 1) / ${EPOCH_SEC} epoch
     from events e join blocks b on b.number = e.block
     where ${attested.is} and ${attested.text("lotId")} = any($1) group by 1`,
    [lotIds],
  );
  return new Map(rows.map(({ lotId, epoch }) => [lotId, epoch]));
}
