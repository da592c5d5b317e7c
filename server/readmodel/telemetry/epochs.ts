import { getAddress } from "ethers";

import type { Epoch, EpochDetail } from "../../schemas/api.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { metersOfWords } from "../../protocol/telemetry/report.ts";
import type { PageBefore } from "../pages.ts";
import { type EventArgs, eventSql } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";

// Reported and skipped epochs, from events; signatures from what the oracles store.

type Report = NonNullable<EpochDetail["report"]>;

/** A report as in its event. */
export type ReportArgs = EventArgs<"telemetry", "Submitted">["report"];

interface EpochRow {
  epoch: bigint;
  name: "Submitted" | "Skipped";
  transactionHash: Hex;
  args: EventArgs<"telemetry", "Submitted"> | EventArgs<"telemetry", "Skipped">;
  /** From the newest report up to this epoch, because a skipped epoch has no number of devices. */
  registeredCount: string | null;
}

/** Names reports and skips in an SQL query. */
export function filedSql(row: string) {
  return eventSql("telemetry", ["Submitted", "Skipped"], row);
}

const resolved = eventSql("telemetry", "Resolved", "r");
const halted = eventSql("telemetry", "Halted", "h");
const opened = eventSql("telemetry", "Opened", "o");
const submitted = eventSql("telemetry", "Submitted", "p");
const filed = filedSql("e");
const epochOfFiled = `${filed.text("epoch")}::int8`;

/** The condition that no rollback removed the report or skip of this event. */
export function isStanding(event: string): string {
  const epoch = filedSql(event).text("epoch");
  return `not exists (select 1 from events r where ${resolved.is}
    and ${resolved.text("rolledBack")}::boolean and ${resolved.text("epoch")}::int8 <= ${epoch}::int8
    and (r.block, r.log_index) > (${event}.block, ${event}.log_index))`;
}

const EPOCH = `select ${epochOfFiled} epoch, e.name, e.tx_hash "transactionHash", e.args,
    (select ${submitted.text("report.devicesRegisteredCount")} from events p where ${submitted.is}
       and ${submitted.text("epoch")}::int8 <= ${epochOfFiled} and ${isStanding("p")}
     order by ${submitted.text("epoch")}::int8 desc limit 1) "registeredCount"
  from events e where ${filed.is} and ${isStanding("e")}`;

const CHALLENGE_SEC = `(select ${opened.text("challengeSec")}::int8 from events o where ${opened.is})`;

/** The first epoch that is halted; null if telemetry is not halted. A halt can only move to earlier epochs. */
const HALTED_FROM = `(select min(${halted.text("epoch")}::int8) from events h where ${halted.is}
  and not exists (select 1 from events r where ${resolved.is}
    and (r.block, r.log_index) > (h.block, h.log_index)))`;

/** An epoch that was reported or skipped on-chain. */
interface Filed {
  readonly epoch: bigint;
  readonly submittedAt: bigint;
}

/**
 * Returns a function that says whether a report is Final at the head: its challenge window is over and no halt covers
 * it.
 */
export async function finality({ db, head }: View): Promise<(filed: Filed) => boolean> {
  const { rows } = await db.query<{ challengeSec: bigint | null; haltedFromEpoch: bigint | null }>(
    `select ${CHALLENGE_SEC} "challengeSec", ${HALTED_FROM} "haltedFromEpoch"`,
  );
  const { challengeSec, haltedFromEpoch } = { challengeSec: 0n, haltedFromEpoch: null, ...rows[0] };
  return ({ epoch, submittedAt }) =>
    submittedAt + (challengeSec ?? 0n) <= head.time && (haltedFromEpoch === null || epoch < haltedFromEpoch);
}

/** The first epoch that is halted, and since when; undefined if telemetry is not halted. */
export async function haltOf({ db }: View): Promise<{ fromEpoch: bigint; sinceAt: bigint } | undefined> {
  const newest = eventSql("telemetry", "Halted", "e");
  const { rows } = await db.query<{ fromEpoch: bigint; sinceAt: bigint }>(
    `select ${newest.text("epoch")}::int8 "fromEpoch", b.time "sinceAt"
     from events e join blocks b on b.number = e.block
     where ${newest.is} and ${newest.text("epoch")}::int8 = ${HALTED_FROM}
     order by e.block desc, e.log_index desc limit 1`,
  );
  return rows[0];
}

/** Epochs that were reported or skipped, the newest first. */
export async function epochsBefore(view: View, { limit, before }: PageBefore<bigint>): Promise<Epoch[]> {
  const { rows } = await view.db.query<EpochRow>(
    `${EPOCH} and ($1::int8 is null or ${epochOfFiled} < $1)
     order by ${epochOfFiled} desc limit $2`,
    [before ?? null, limit],
  );
  const isFinal = await finality(view);
  return rows.map((row) => epochOf(row, isFinal));
}

/** The report of an epoch; undefined if the epoch was skipped. */
function reportOf(args: EpochRow["args"]): ReportArgs | undefined {
  return "report" in args ? args.report : undefined;
}

function epochOf(row: EpochRow, isFinal: (filed: Filed) => boolean): Epoch {
  const { args } = row;
  const { submittedAt } = args;
  const report = reportOf(args);
  const state = isFinal({ epoch: row.epoch, submittedAt: BigInt(submittedAt) }) ? "Final" : "Submitted";
  return {
    epoch: String(row.epoch),
    state: report === undefined ? "Skipped" : state,
    reportHash: "skipHash" in args ? args.skipHash : args.reportHash,
    submittedAt,
    transactionHash: row.transactionHash,
    devicesRegisteredCount: row.registeredCount ?? "0",
    devicesReportingCount: report?.devicesReportingCount ?? "0",
  };
}

/** An epoch with its report and the signatures stored here, and the report as in its event. */
export async function epochAt(
  view: View,
  epoch: bigint,
): Promise<{ detail: Omit<EpochDetail, "readings">; args: ReportArgs | undefined } | undefined> {
  const { rows } = await view.db.query<EpochRow>(`${EPOCH} and ${epochOfFiled} = $1`, [epoch]);
  const [row] = rows;
  if (row === undefined) return undefined;
  const shown = epochOf(row, await finality(view));
  const report = reportOf(row.args);
  const signatures = await signaturesOver(view, epoch, shown.reportHash);
  return {
    detail: {
      ...shown,
      report: report === undefined ? null : shownReport(report),
      signatures,
      // Nothing is filed without signatures, but only an oracle that voted stores them.
      ...(signatures.length === 0 && { unknownFields: ["signatures" as const] }),
    },
    args: report,
  };
}

function shownReport({ meterWords, ...rest }: ReportArgs): Report {
  const meters = metersOfWords(meterWords).map((meter) => ({
    ...meter,
    lotId: String(meter.lotId),
    tdpW: Number(meter.tdpW),
  }));
  return { ...rest, meters };
}

/**
 * All oracles' signatures over a report that are stored here, by signer. The transaction's data has only those of the
 * quorum.
 */
async function signaturesOver({ db }: View, epoch: bigint, reportHash: string): Promise<EpochDetail["signatures"]> {
  const { rows } = await db.query<{ signer: Hex; signature: Hex }>(
    `select distinct on (signer) signer, signature from signatures where epoch = $1 and report_hash = $2
     order by signer, oracle_id`,
    [epoch, `\\x${reportHash.slice(2)}`],
  );
  return rows.map(({ signer, signature }) => ({ signer: getAddress(signer), signature }));
}

/** A reported or skipped hour. It is observed if its report has a reading of any GPU. */
export interface FiledHour extends Filed {
  readonly reportHash: Hex;
  readonly dataHash: Hex | null;
  readonly reportingCount: number;
  readonly isObserved: boolean;
}

/** The filed hours of a range with both its ends, the oldest first. */
export async function filedHours(
  { db }: View,
  fromEpoch: bigint,
  toEpoch: bigint,
  { isObserved, lastCount }: { readonly isObserved?: boolean; readonly lastCount?: number } = {},
): Promise<FiledHour[]> {
  const [report, skip] = [eventSql("telemetry", "Submitted", "e"), eventSql("telemetry", "Skipped", "e")];
  const count = `coalesce(${report.text("report.devicesReportingCount")}::float8, 0)`;
  const { rows } = await db.query<FiledHour>(
    `select ${epochOfFiled} epoch, ${filed.text("submittedAt")}::int8 "submittedAt",
       coalesce(${report.text("reportHash")}, ${skip.text("skipHash")}) "reportHash",
       ${report.text("report.dataHash")} "dataHash", ${count} "reportingCount", ${count} > 0 "isObserved"
     from events e where ${filed.is} and ${isStanding("e")} and ${epochOfFiled} between $1 and $2
       and ($3::bool is null or $3 = (${count} > 0))
     order by ${epochOfFiled} desc limit $4`,
    [fromEpoch, toEpoch, isObserved ?? null, lastCount ?? null],
  );
  return rows.reverse();
}

/** The hash of the newest report's reading set. */
export async function newestDataHash({ db }: View): Promise<Hex | undefined> {
  const { rows } = await db.query<{ dataHash: Hex }>(
    `select ${submitted.text("report.dataHash")} "dataHash" from events p where ${submitted.is} and ${isStanding("p")}
     order by ${submitted.text("epoch")}::int8 desc limit 1`,
  );
  return rows[0]?.dataHash;
}

/** The last report up to an epoch, or the newest one, with the hash of its reading set and that of the newest set. */
export async function dataHashesUpTo({ db }: View, toEpoch?: bigint) {
  const epoch = `${submitted.text("epoch")}::int8`;
  const dataHash = submitted.text("report.dataHash");
  const reports = `from events p where ${submitted.is} and ${isStanding("p")}`;
  const { rows } = await db.query<{ epoch: bigint; dataHash: Hex; newestHash: Hex }>(
    `select ${epoch} epoch, ${dataHash} "dataHash",
       (select ${dataHash} ${reports} order by ${epoch} desc limit 1) "newestHash"
     ${reports} and ${epoch} <= coalesce($1::int8, 9223372036854775807) order by ${epoch} desc limit 1`,
    [toEpoch ?? null],
  );
  return rows[0];
}

/** The skipped epochs of a range with both its ends. */
export async function skippedEpochs({ db }: View, fromEpoch: bigint, toEpoch: bigint): Promise<bigint[]> {
  const { rows } = await db.query<{ epoch: bigint }>(
    `select ${epochOfFiled} epoch from events e
     where ${filed.is} and e.name = 'Skipped' and ${epochOfFiled} between $1 and $2 and ${isStanding("e")}`,
    [fromEpoch, toEpoch],
  );
  return rows.map(({ epoch }) => epoch);
}

/** The newest epoch on-chain, and the newest that is Final. */
export async function newestEpochs({
  db,
  head,
}: View): Promise<{ lastEpoch: bigint | null; finalEpoch: bigint | null }> {
  const { rows } = await db.query<{ lastEpoch: bigint | null; finalEpoch: bigint | null }>(
    `select
       (select ${epochOfFiled} from events e where ${filed.is} and ${isStanding("e")}
        order by ${epochOfFiled} desc limit 1) "lastEpoch",
       (select ${epochOfFiled} from events e where ${filed.is} and ${isStanding("e")}
          and ${filed.text("submittedAt")}::int8 + ${CHALLENGE_SEC} <= $1
          and ${epochOfFiled} < coalesce(${HALTED_FROM}, 9223372036854775807)
        order by ${epochOfFiled} desc limit 1) "finalEpoch"`,
    [head.time],
  );
  return rows[0] ?? { lastEpoch: null, finalEpoch: null };
}
