import { Failure } from "../../base/failure.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { COUNTERS, addMeter, emptyMeter, type Meter } from "../../protocol/telemetry/meter.ts";
import { RECORD_SORTS } from "../../schemas/record.ts";
import type { Db } from "../../store/db.ts";
import { bytes } from "../../store/queries.ts";
import { NO_USE, downSecOf } from "../collateral/use.ts";
import type { RootRow } from "../registry/boardSearch.ts";
import {
  NONE_UNASSIGNED,
  addHours,
  addLater,
  addUnassigned,
  type GpuSums,
  type HostSums,
  type Hours,
  type LotSums,
  type Outage,
  type Stay,
  type Unassigned,
  type UnlistedHours,
} from "./sums.ts";
import { placeGpus, rankGpu, splitByMonth, summarise, type Summary } from "./table.ts";

// The tables of the service record. One transaction changes a lot's month, its GPUs' totals and its summary.

const BATCH_COUNT = 5_000;

export interface StoredMonth {
  /** The lot's first hour in the month, if a report has named it. */
  readonly fromEpoch: number | undefined;
  /** The last hour that was added, and what the chain said up to then. */
  readonly toEpoch: number;
  readonly mark: string;
  readonly gaps: readonly Hours[];
  readonly unassigned?: Unassigned;
  readonly unlisted?: readonly UnlistedHours[];
  /** False or missing if 0.9.0 added some of its hours. That version knew no waits, former hosts or absences. */
  readonly isDetailed?: boolean;
  /** Whether a wait continues an outage in it. A month that 0.10.0 began keeps the rule of that version. */
  readonly isContinued?: boolean;
  /** An hour that it has, but whose files were missing when it was to be made again. */
  readonly lostEpoch?: number | undefined;
  /** The growth of the meter's `COUNTERS`. */
  readonly growth: readonly string[];
}

export interface StoredLot extends Hours {
  readonly lotId: bigint;
  readonly version: bigint;
  /** It has had too many GPUs, so further hours are added only from its meter. */
  readonly isFull: boolean;
  readonly months: Readonly<Record<string, StoredMonth>>;
}

/** A change of one month: more hours, or without them the removal of all that it has. */
export interface MonthChange {
  readonly month: string;
  readonly added?: LotSums & Pick<StoredMonth, "toEpoch" | "mark">;
  /** The added hours take the place of all that it has. */
  readonly isAnew?: boolean;
}

/** Anyone who had a lot attested once can swap its list every hour, so the rows of a lot are limited. */
export function limitRows(gpuCount: bigint): number {
  return Math.min(250_000, 1_000 + 4 * Number(gpuCount));
}

/** The hour from which a wait continues an outage: the first one after the last month that 0.10.0 began. */
export function findContinuedEpoch(months: StoredLot["months"]): number {
  const ends = Object.values(months)
    .filter(({ isDetailed, isContinued }) => isDetailed === true && isContinued !== true)
    .map(({ toEpoch }) => splitByMonth({ fromEpoch: toEpoch, toEpoch: toEpoch + 31 * 24 })[0]!.toEpoch + 1);
  return Math.max(0, ...ends);
}

export async function readLots(db: Db, lotId?: bigint): Promise<(StoredLot & { summary: Summary | null })[]> {
  const { rows } = await db.query<StoredLot & { summary: Summary | null }>(
    `select lot_id "lotId", from_epoch::int4 "fromEpoch", to_epoch::int4 "toEpoch", version, is_full "isFull",
       months::json, case when $1::numeric is not null then summary::json end summary
     from lot_records where $1::numeric is null or lot_id = $1::numeric`,
    [lotId ?? null],
  );
  return rows;
}

/** Notes which hours each lot's record should have, and removes the records of all other lots. */
export async function writeSpans(tx: Db, lots: readonly (Hours & { readonly lotId: bigint })[]): Promise<void> {
  const lotIds = lots.map(({ lotId }) => lotId);
  await tx.query(
    `insert into lot_records as r (lot_id, from_epoch, to_epoch) select * from unnest($1::int8[], $2::int8[], $3::int8[])
     on conflict (lot_id) do update set from_epoch = excluded.from_epoch, to_epoch = excluded.to_epoch
       where (r.from_epoch, r.to_epoch) <> (excluded.from_epoch, excluded.to_epoch)`,
    [lotIds, lots.map(({ fromEpoch }) => fromEpoch), lots.map(({ toEpoch }) => toEpoch)],
  );
  const gone = await tx.query<{ id: bigint }>("delete from lot_records where lot_id <> all($1) returning lot_id id", [
    lotIds,
  ]);
  for (const { id } of gone.rows)
    for (const table of ["gpu_months", "gpu_records"]) await tx.query(`delete from ${table} where lot_id = $1`, [id]);
}

export async function markFull(db: Db, lotId: bigint): Promise<void> {
  await db.query("update lot_records set is_full = true where lot_id = $1", [lotId]);
}

/** Refuses a change if another process has changed the lot since `lot` was read, so that no hour is added twice. */
async function claimLot(tx: Db, { lotId, version }: StoredLot): Promise<void> {
  const claim = "update lot_records set version = version + 1 where lot_id = $1 and version = $2";
  if ((await tx.query(claim, [lotId, version])).rowCount !== 1)
    throw new Failure("Record_Changed", "another server has added these hours; wait for the next attempt");
}

/** Changes what is noted of some months, and no GPU's row. */
export async function amendMonths(tx: Db, lot: StoredLot, amended: StoredLot["months"]): Promise<void> {
  await claimLot(tx, lot);
  const months = { ...lot.months, ...amended };
  await tx.query("update lot_records set months = $2 where lot_id = $1", [lot.lotId, JSON.stringify(months)]);
}

export async function writeMonth(
  tx: Db,
  lot: StoredLot & { readonly roots: readonly RootRow[]; readonly gpuCount: bigint },
  { month, added, isAnew = false }: MonthChange,
): Promise<void> {
  const { lotId } = lot;
  await claimLot(tx, lot);

  const { [month]: before, ...others } = lot.months;
  const extended = added && {
    ...extendMonth(isAnew ? undefined : before, added),
    isContinued: added.toEpoch >= findContinuedEpoch(lot.months),
  };
  const months = extended === undefined ? others : { ...others, [month]: extended };
  const isAppended = added !== undefined && !isAnew && Object.keys(others).every((other) => other < month);
  const gpus = isAppended ? await readSums(tx, "gpu_records where lot_id = $1", [lotId]) : new Map<Hex, GpuSums>();
  const readMonth = (name: string) => readSums(tx, "gpu_months where lot_id = $1 and month = $2", [lotId, name]);
  const own = added === undefined || isAnew ? new Map<Hex, GpuSums>() : await readMonth(month);
  if (added !== undefined) addLater(own, added.gpus);
  if (isAppended) addLater(gpus, added.gpus);
  else for (const name of Object.keys(months).sort()) addLater(gpus, name === month ? own : await readMonth(name));
  if (added !== undefined && !lot.isFull && gpus.size > limitRows(lot.gpuCount)) {
    await markFull(tx, lotId);
    return;
  }

  const placed = placeGpus(gpus, lot.roots);
  await tx.query("delete from gpu_months where lot_id = $1 and month = $2", [lotId, month]);
  await insert(tx, "gpu_months", own, ([deviceId, sums]) => ({
    lot_id: String(lotId),
    month,
    device_id: bytes(deviceId),
    sums: encodeSums(sums),
  }));
  await tx.query("delete from gpu_records where lot_id = $1", [lotId]);
  await insert(tx, "gpu_records", placed, ({ deviceId, sums, untilAt }) => {
    const keys = rankGpu(sums);
    return {
      lot_id: String(lotId),
      device_id: bytes(deviceId),
      device_index: sums.deviceIndex,
      from_at: sums.fromAt,
      until_at: untilAt === null ? null : String(untilAt),
      sort_keys: RECORD_SORTS.map((sort) => keys[sort]),
      sums: encodeSums(sums),
    };
  });
  const all = Object.values(months);
  const growth = all.reduce((sum, one) => addMeter(sum, decodeGrowth(one)), emptyMeter(0n));
  const runCount = all.reduce((count, { gaps }) => count + 1 + gaps.length, 0);
  await tx.query("update lot_records set months = $2, summary = $3 where lot_id = $1", [
    lotId,
    JSON.stringify(months),
    JSON.stringify(summarise(placed, growth, runCount)),
  ]);
}

function extendMonth(before: StoredMonth | undefined, added: NonNullable<MonthChange["added"]>): StoredMonth {
  const gaps = [...(before?.gaps ?? [])];
  for (const gap of added.gaps) addHours(gaps, gap);
  const unlisted = [...(before?.unlisted ?? [])];
  for (const hours of added.unlisted) addHours(unlisted, hours);
  const unassigned = addUnassigned(before?.unassigned ?? NONE_UNASSIGNED, added.unassigned);
  const growth = before === undefined ? added.growth : addMeter(decodeGrowth(before), added.growth);
  const { toEpoch, mark } = added;
  const fromEpoch = before?.fromEpoch ?? added.fromEpoch;
  const state = { isDetailed: before === undefined || before.isDetailed === true, lostEpoch: before?.lostEpoch };
  return {
    fromEpoch,
    toEpoch,
    mark,
    gaps,
    unassigned,
    unlisted,
    ...state,
    growth: COUNTERS.map((name) => String(growth[name])),
  };
}

function decodeGrowth({ growth }: StoredMonth): Meter {
  return { ...emptyMeter(0n), ...Object.fromEntries(COUNTERS.map((name, at) => [name, BigInt(growth[at]!)])) };
}

async function insert<T>(tx: Db, table: string, items: Iterable<T>, describe: (item: T) => object): Promise<void> {
  const all = [...items];
  for (let first = 0; first < all.length; first += BATCH_COUNT) {
    const rows = JSON.stringify(all.slice(first, first + BATCH_COUNT).map(describe));
    await tx.query(`insert into ${table} select * from json_populate_recordset(null::${table}, $1)`, [rows]);
  }
}

async function readSums(db: Db, source: string, values: unknown[]): Promise<Map<Hex, GpuSums>> {
  const { rows } = await db.query<{ id: Hex; sums: string }>(`select device_id id, sums from ${source}`, values);
  return new Map(rows.map(({ id, sums }) => [id, decodeSums(sums)]));
}

/** The sums of some GPUs in one month. */
export function readMonthSums(db: Db, lotId: bigint, month: string, deviceIds: readonly Hex[]) {
  const source = "gpu_months where lot_id = $1 and month = $2 and device_id = any($3::bytea[])";
  return readSums(db, source, [lotId, month, deviceIds.map(bytes)]);
}

/** The fields of a use that a record needs. Stored rows have them in this order. */
const TIMES = [
  "owedSec",
  "availableSec",
  "curtailedSec",
  "allocatedSec",
  "profiledSec",
  "activeMilliSec",
  "flagsBitmap",
] as const;
type Outages = NonNullable<GpuSums["outages"]> | null;
type Details = [
  waitingSec: number,
  hosts: [nodeId: string, deviceIndex: number, downSec: number, outages: Outages][],
  stay: [fromEpoch: number | null, priorEpoch: number | null, toEpoch: number | null, Stay["absences"], number],
  firstWait?: Outage,
];
/** A row of 0.9.0 has no details. */
type Encoded = [string, number, string, number, number, number[], string, string, Outages, Details?];

function encodeSums(sums: GpuSums): string {
  const { name, deviceIndex, nodeId, fromAt, listedAt, use, siteMJ, outages, waitingSec, hosts, stay } = sums;
  const figures = [TIMES.map((field) => use[field]), String(use.energyMJ), String(siteMJ), outages];
  const details: Details = [
    waitingSec,
    hosts.map((host) => [host.nodeId, host.deviceIndex, host.downSec, host.outages ?? null]),
    [stay.fromEpoch, stay.priorEpoch, stay.toEpoch, stay.absences, stay.absentHourCount],
  ];
  if (sums.firstWait !== undefined) details[3] = sums.firstWait;
  return JSON.stringify([name, deviceIndex, nodeId, fromAt, listedAt, ...figures, details]);
}

export function decodeSums(text: string): GpuSums {
  const [name, deviceIndex, nodeId, fromAt, listedAt, times, energyMJ, siteMJ, outages, details] = JSON.parse(
    text,
  ) as Encoded;
  const use = { ...NO_USE, energyMJ: BigInt(energyMJ) };
  for (const [at, field] of TIMES.entries()) use[field] = times[at]!;
  const downSec = downSecOf(use);
  const [waitingSec, hosts, [fromEpoch, priorEpoch, toEpoch, absences, absentHourCount], firstWait]: Details =
    details ?? [0, downSec === 0 ? [] : [[nodeId, deviceIndex, downSec, outages]], [null, null, null, [], 0]];
  return {
    name,
    deviceIndex,
    nodeId,
    fromAt,
    listedAt,
    use,
    siteMJ: BigInt(siteMJ),
    outages: outages ?? undefined,
    waitingSec,
    firstWait,
    hosts: hosts.map(decodeHost),
    stay: { fromEpoch, priorEpoch, toEpoch, absences, absentHourCount },
  };
}

function decodeHost([nodeId, deviceIndex, downSec, outages]: Details[1][number]): HostSums {
  return { nodeId, deviceIndex, downSec, outages: outages ?? undefined };
}
