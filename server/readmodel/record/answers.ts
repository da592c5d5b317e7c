import { eventSql } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { HOUR_SEC } from "../../protocol/seconds.ts";
import { emptyMeter } from "../../protocol/telemetry/meter.ts";
import { RECORD_SORTS, type LotRecord, type RecordQuery, type RecordRows } from "../../schemas/record.ts";
import { bytes } from "../../store/queries.ts";
import { lotAt } from "../registry/lots.ts";
import { decodeSums, findContinuedEpoch, readLots, readMonthSums, type StoredLot } from "./stored.ts";
import type { GpuSums, Hours } from "./sums.ts";
import {
  describeAbsences,
  describeFigures,
  describeHours,
  describeRecord,
  listRows,
  splitByMonth,
  summarise,
  type MonthSums,
  type RecordedGpu,
} from "./table.ts";

// Answers from the stored service record. No reading is opened for a request.

/** A page with months has fewer GPUs than its limit if it would exceed this many rows. */
const MAX_ROW_COUNT = 1_300;

/** Undefined if there is no such lot. */
export async function readRecord(view: View, lotId: bigint): Promise<LotRecord | undefined> {
  const [lot] = await readLots(view.db, lotId);
  if (lot === undefined && (await lotAt(view, lotId)) === undefined) return undefined;
  const { span, gaps } = lot === undefined ? { span: undefined, gaps: [] } : surveyMonths(lot);
  const months = lot?.months ?? {};
  const record = describeRecord(
    lotId,
    span,
    gaps,
    lot?.summary ?? summarise([], emptyMeter(0n), 0),
    Object.values(months),
  );
  const olderMonths = Object.keys(months)
    .filter((month) => months[month]!.isDetailed !== true)
    .sort();
  return {
    ...record,
    continuedFromEpoch: String(findContinuedEpoch(months)),
    ...(lot?.isFull === true && { isFull: true }),
    ...(olderMonths.length > 0 && { olderMonths }),
  };
}

export async function readRecordRows(view: View, lotId: bigint, query: RecordQuery): Promise<RecordRows | undefined> {
  const { db } = view;
  const [lot] = await readLots(db, lotId);
  if (lot === undefined) return (await lotAt(view, lotId)) && { items: [], next: null, earlierLots: [] };
  const { span, gaps } = surveyMonths(lot);
  const months = query.hasMonths === "true" && span !== undefined ? splitByMonth(span) : [];
  const limit = Math.min(Number(query.limit), Math.ceil(MAX_ROW_COUNT / (months.length + 1)));
  const offset = Number(query.after ?? 0);
  const { rows } = await db.query<{ deviceId: Hex; untilAt: bigint | null; isReplacement: boolean; sums: string }>(
    `select device_id "deviceId", until_at "untilAt", sums,
       from_at > (select min(from_at) from gpu_records where lot_id = $1) "isReplacement"
     from gpu_records where lot_id = $1 and ($2::bytea is null or device_id = $2)
     order by sort_keys[$3] * $4 desc nulls last, device_index, device_id offset $5 limit $6`,
    [
      lotId,
      query.deviceId === undefined ? null : bytes(query.deviceId),
      RECORD_SORTS.indexOf(query.sort ?? "down") + 1,
      query.isReversed === "true" ? -1 : 1,
      offset,
      limit + 1,
    ],
  );
  const gpus = rows.slice(0, limit).map((row) => ({ ...row, sums: decodeSums(row.sums) }));
  const deviceIds = gpus.map(({ deviceId }) => deviceId);
  const read: MonthSums[] = [];
  for (const one of months) read.push({ ...one, gpus: await readMonthSums(db, lotId, one.month, deviceIds) });
  return {
    items: gpus.flatMap((gpu) => listRows(gpu, gaps, read)),
    next: rows.length > limit ? String(offset + limit) : null,
    ...(await readOtherLots(view, lot, gpus)),
  };
}

/** The hours of a lot's record, and those of them that are unknown. */
function surveyMonths({ fromEpoch, toEpoch, months }: StoredLot) {
  const all = splitByMonth({ fromEpoch, toEpoch });
  const gaps = all.flatMap(({ month, ...hours }) => {
    const stored = months[month];
    const missing = (stored?.gaps ?? []).map((gap) => ({ month, ...gap, isPending: false }));
    const rest = { ...hours, fromEpoch: stored === undefined ? hours.fromEpoch : stored.toEpoch + 1 };
    return rest.fromEpoch > rest.toEpoch ? missing : [...missing, { month, ...rest, isPending: true }];
  });
  const firstEpoch = months[all[0]?.month ?? ""]?.fromEpoch ?? fromEpoch;
  return { span: all.length === 0 ? undefined : { fromEpoch: firstEpoch, toEpoch }, gaps };
}

/** A GPU's first and last hour in a lot. For a month of 0.9.0, they follow from the times of the lists. */
function findHours({ stay, fromAt }: GpuSums, untilAt: bigint | null, lot: Hours): Hours {
  const findEpoch = (at: number) => Math.ceil(at / HOUR_SEC) - 1;
  return {
    fromEpoch: stay.fromEpoch ?? Math.max(lot.fromEpoch, findEpoch(fromAt)),
    toEpoch: stay.toEpoch ?? Math.min(lot.toEpoch, untilAt === null ? Infinity : findEpoch(Number(untilAt)) - 1),
  };
}

/** The other lots whose records have these GPUs, the newest stay first. */
async function readOtherLots(
  { db }: View,
  lot: StoredLot,
  gpus: readonly RecordedGpu[],
): Promise<Pick<RecordRows, "earlierLots" | "otherLots">> {
  const retired = eventSql("registry", "LotRetired", "e");
  const { rows } = await db.query<Hours & { deviceId: Hex; lotId: string; untilAt: bigint | null; sums: string }>(
    `select g.device_id "deviceId", lot_id::text "lotId", g.sums, l.from_epoch::int4 "fromEpoch", l.to_epoch::int4 "toEpoch",
       coalesce(g.until_at, (select b.time from events e join blocks b on b.number = e.block
         where ${retired.is} and ${retired.text("lotId")} = g.lot_id::text)) "untilAt"
     from gpu_records g join lot_records l using (lot_id)
     where lot_id <> $1 and g.device_id = any($2::bytea[]) order by g.device_id, g.lot_id`,
    [lot.lotId, gpus.map(({ deviceId }) => bytes(deviceId))],
  );
  const lastEpochs = new Map(gpus.map((gpu) => [gpu.deviceId, findHours(gpu.sums, gpu.untilAt, lot).toEpoch]));
  const others = rows
    .map(({ deviceId, lotId, untilAt, ...row }) => {
      const sums = decodeSums(row.sums);
      const place = { deviceId, lotId, untilAt: untilAt === null ? null : String(untilAt) };
      return { place, sums, hours: findHours(sums, untilAt, row) };
    })
    .sort((a, b) => b.hours.fromEpoch - a.hours.fromEpoch);
  const otherLots = others.map(({ place, sums, hours }) => {
    const { service, waitingSec } = describeFigures(sums);
    const waits = waitingSec !== undefined && { waitingSec };
    return { ...place, ...describeHours(hours), service, ...waits, ...describeAbsences(sums.stay, []) };
  });
  const earlier = others.filter(({ place, hours }) => hours.fromEpoch <= lastEpochs.get(place.deviceId)!);
  return { earlierLots: earlier.map(({ place }) => place), ...(otherLots.length > 0 && { otherLots }) };
}
