import { eventSql } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { emptyMeter } from "../../protocol/telemetry/meter.ts";
import { RECORD_SORTS, type LotRecord, type RecordQuery, type RecordRows } from "../../schemas/record.ts";
import { bytes } from "../../store/queries.ts";
import { lotAt } from "../registry/lots.ts";
import { decodeSums, readLots, readMonthSums, type StoredLot } from "./stored.ts";
import { describeRecord, listRows, splitByMonth, summarise, type MonthSums } from "./table.ts";

// Answers from the stored service record. No reading is opened for a request.

/** A page with months has fewer GPUs than its limit if it would exceed this many rows. */
const MAX_ROW_COUNT = 1_300;

/** Undefined if there is no such lot. */
export async function readRecord(view: View, lotId: bigint): Promise<LotRecord | undefined> {
  const [lot] = await readLots(view.db, lotId);
  if (lot === undefined && (await lotAt(view, lotId)) === undefined) return undefined;
  const { span, gaps } = lot === undefined ? { span: undefined, gaps: [] } : surveyMonths(lot);
  return describeRecord(lotId, span, gaps, lot?.summary ?? summarise([], emptyMeter(0n), 0));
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
    earlierLots: await readEarlierLots(view, lotId, deviceIds),
  };
}

/** The hours of a lot's record, and those of them that are unknown. */
function surveyMonths({ fromEpoch, toEpoch, months, isFull }: StoredLot) {
  const all = splitByMonth({ fromEpoch, toEpoch });
  const gaps = all.flatMap(({ month, ...hours }) => {
    const stored = months[month];
    const missing = (stored?.gaps ?? []).map((gap) => ({ month, ...gap, isPending: false }));
    const rest = { ...hours, fromEpoch: stored === undefined ? hours.fromEpoch : stored.toEpoch + 1 };
    return rest.fromEpoch > rest.toEpoch ? missing : [...missing, { month, ...rest, isPending: !isFull }];
  });
  const firstEpoch = months[all[0]?.month ?? ""]?.fromEpoch ?? fromEpoch;
  return { span: all.length === 0 ? undefined : { fromEpoch: firstEpoch, toEpoch }, gaps };
}

async function readEarlierLots({ db }: View, lotId: bigint, deviceIds: readonly Hex[]) {
  const retired = eventSql("registry", "LotRetired", "e");
  const { rows } = await db.query<RecordRows["earlierLots"][number]>(
    `select own.device_id "deviceId", other.lot_id::text "lotId",
       coalesce(other.until_at, (select b.time from events e join blocks b on b.number = e.block
         where ${retired.is} and ${retired.text("lotId")} = other.lot_id::text))::text "untilAt"
     from gpu_records own join gpu_records other on other.device_id = own.device_id and other.from_at < own.from_at
     where own.lot_id = $1 and own.device_id = any($2::bytea[]) order by other.from_at desc, own.device_id`,
    [lotId, deviceIds.map(bytes)],
  );
  return rows;
}
