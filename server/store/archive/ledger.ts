import { bytesOf, type Hex } from "../../protocol/bytes.ts";
import { DAY_SEC } from "../../protocol/units.ts";
import { byteaArray, int8Array } from "../arrays.ts";
import type { Db } from "../db.ts";
import { markOf, setMark } from "../queries.ts";

// The table `archived_hours`, in which an oracle keeps track of its copy of each epoch on the chain.

/**
 * `waiting`: the set is still to be archived. `unfit`: the set is intact but does not give its report's root of devices,
 * so it stays among the published files, as evidence against that report.
 */
export type HourState = "skipped" | "waiting" | "archived" | "unfit" | "missing" | "damaged";

export interface LedgerHour {
  readonly epoch: bigint;
  /** Both hashes are null for a skipped epoch. */
  readonly reportHash: Hex;
  readonly dataHash: Hex;
  readonly state: HourState;
  /** Which of the hour's readings have left the database. */
  readonly pruned: "nothing" | "reported" | "all";
}

/** The figures that metrics and notices show. */
export interface ArchiveStatus {
  /** No epoch up to this one waits to be archived. */
  readonly archivedEpoch: string | null;
  readonly missingCount: number;
  readonly damagedCount: number;
  /** The hours that were repaired within the last day. */
  readonly repairedCount: number;
  /** The hours that were found unfit within the last day. They may stay so for good, and an alert must be able to end. */
  readonly unfitCount: number;
  /** When a turn last ended without an error; before that, when the first one began. */
  readonly checkedAt: number;
  /** Whether another oracle writes to the same place. */
  readonly isShared: boolean;
}

const STATUS_MARK = "archiveStatus";

async function hoursWhere(db: Db, rest: string, values: unknown[] = []): Promise<LedgerHour[]> {
  const columns = `epoch, report_hash "reportHash", data_hash "dataHash", state, pruned`;
  return (await db.query<LedgerHour>(`select ${columns} from archived_hours h where ${rest}`, values)).rows;
}

export async function hasHour(db: Db, epoch: bigint): Promise<boolean> {
  return (await hoursWhere(db, "epoch = $1", [epoch])).length > 0;
}

export function reportedHours(db: Db): Promise<LedgerHour[]> {
  return hoursWhere(db, "state <> 'skipped' order by epoch");
}

/** The newest hour with a report, up to an epoch and in a state if these are given. */
export async function newestHour(db: Db, toEpoch?: bigint, state?: HourState): Promise<LedgerHour | undefined> {
  const rest = "state <> 'skipped' and epoch <= coalesce($1, epoch) and state = coalesce($2, state)";
  return (await hoursWhere(db, `${rest} order by epoch desc limit 1`, [toEpoch ?? null, state ?? null])).at(0);
}

export function waitingHours(db: Db, toEpoch: bigint, count: number): Promise<LedgerHour[]> {
  return hoursWhere(db, "state = 'waiting' and epoch <= $1 order by epoch limit $2", [toEpoch, count]);
}

/** The hours after an epoch whose sets an oracle has had. The vote is still fetching the others. */
export function heldHoursAfter(db: Db, oracleIds: readonly number[], epoch: bigint): Promise<LedgerHour[]> {
  const isNoted = `exists (select 1 from reports r
    where r.oracle_id = any ($2::int4[]) and r.epoch = h.epoch and r.report_hash = h.report_hash)`;
  return hoursWhere(db, `state = 'waiting' and epoch > $1 and ${isNoted} order by epoch`, [epoch, oracleIds]);
}

/** The hours in these states that have gone longest without a check, and have had none after a time. */
export function uncheckedHours(db: Db, states: HourState[], afterAt: bigint, count: number): Promise<LedgerHour[]> {
  const rest = "state = any ($1::text[]) and checked_at <= $2 order by checked_at, epoch limit $3";
  return hoursWhere(db, rest, [states, afterAt, count]);
}

/** The hours up to an epoch that have something to prune, and whose copy has existed since a time. */
export function prunableHours(db: Db, toEpoch: bigint, sinceAt: bigint): Promise<LedgerHour[]> {
  const rest = "state in ('skipped', 'archived', 'unfit') and pruned <> 'all' and epoch <= $1 and copied_at <= $2";
  return hoursWhere(db, `${rest} order by epoch`, [toEpoch, sinceAt]);
}

export async function methodologyHashes(db: Db): Promise<Hex[]> {
  const sql = "select distinct methodology_hash hash from archived_hours where state <> 'skipped'";
  return (await db.query<{ hash: Hex }>(sql)).rows.map(({ hash }) => hash);
}

type Entered = Pick<LedgerHour, "epoch" | "reportHash" | "dataHash"> & { readonly methodologyHash: Hex };

/** Enters a range of epochs. Those that have no report were skipped. */
export async function enterHours(db: Db, from: bigint, to: bigint, reports: readonly Entered[]): Promise<void> {
  const hashes = (["reportHash", "dataHash", "methodologyHash"] as const).map((name) =>
    byteaArray(reports.map((one) => bytesOf(one[name]))),
  );
  await db.query(
    `insert into archived_hours (epoch, report_hash, data_hash, methodology_hash, state)
     select epoch, report, data, methodology, case when report is null then 'skipped' else 'waiting' end
     from generate_series($1::int8, $2::int8) epoch
     left join unnest($3::int8[], $4::bytea[], $5::bytea[], $6::bytea[]) r (epoch, report, data, methodology) using (epoch)`,
    [from, to, int8Array(reports.map(({ epoch }) => epoch)), ...hashes],
  );
}

/** Forgets the epochs from this one on. That is always safe, because they are entered and checked again. */
export async function forgetHours(db: Db, fromEpoch = 0n): Promise<void> {
  await db.query("delete from archived_hours where epoch >= $1", [fromEpoch]);
}

type Change = Partial<Pick<LedgerHour, "state" | "pruned"> & Record<"copiedAt" | "checkedAt" | "repairedAt", bigint>>;

export async function updateHours(db: Db, hours: readonly { epoch: bigint }[], change: Change): Promise<void> {
  if (hours.length === 0) return;
  const values = [change.state, change.pruned, change.copiedAt, change.checkedAt, change.repairedAt];
  await db.query(
    `update archived_hours set state = coalesce($2, state), pruned = coalesce($3, pruned),
       copied_at = coalesce($4, copied_at), checked_at = coalesce($5, checked_at), repaired_at = coalesce($6, repaired_at)
     where epoch = any ($1::int8[])`,
    [int8Array(hours.map(({ epoch }) => epoch)), ...values.map((value) => value ?? null)],
  );
}

/** Counts the hours, and stores the result so that a scrape need not count them. */
export async function saveStatus(db: Db, nowAt: bigint, facts: Partial<ArchiveStatus> = {}): Promise<void> {
  const { rows } = await db.query<Partial<ArchiveStatus>>(
    `select coalesce(min(epoch) filter (where state = 'waiting') - 1, max(epoch))::text "archivedEpoch",
       count(*) filter (where state = 'missing')::int4 "missingCount",
       count(*) filter (where state = 'damaged')::int4 "damagedCount",
       count(*) filter (where state = 'unfit' and checked_at > $1)::int4 "unfitCount",
       count(*) filter (where repaired_at > $1)::int4 "repairedCount" from archived_hours`,
    [nowAt - DAY_SEC],
  );
  const before = (await archiveStatusOf(db)) ?? { checkedAt: Number(nowAt), isShared: false };
  await setMark(db, STATUS_MARK, JSON.stringify({ ...before, ...rows[0], ...facts }));
}

/** Undefined if no oracle archives from this database. */
export async function archiveStatusOf(db: Db): Promise<ArchiveStatus | undefined> {
  const text = await markOf(db, STATUS_MARK);
  return text === undefined ? undefined : (JSON.parse(text) as ArchiveStatus);
}
