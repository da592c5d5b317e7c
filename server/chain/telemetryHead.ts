import { ZERO_BYTES32, type Hex } from "../protocol/bytes.ts";
import { reportFrom, type Filing, type Report } from "../protocol/telemetry/report.ts";
import { headBlock, type BlockRow } from "./events.ts";
import type { Db } from "../store/db.ts";
import { Failure } from "../base/failure.ts";
import { EPOCH_SEC } from "../protocol/units.ts";
import { eventSql, type EventArgs, type EventName } from "./eventFields.ts";

// The newest state of the telemetry contract, from the stored events. Events that a re-org removed are deleted there.

/** A set of oracles that sign reports. */
export interface OracleConfig {
  readonly configDigest: Hex;
  readonly configCount: bigint;
  /** Ascending, as in the contract. */
  readonly signers: readonly string[];
  readonly faultyCount: number;
  /** No report is accepted under this configuration from then on; 0 if it does not expire. */
  readonly expiresAt: bigint;
}

/** A report as it is on-chain. */
export interface FiledReport {
  readonly report: Report;
  readonly reportHash: Hex;
  readonly submittedAt: bigint;
  readonly signerBitmap: bigint;
  readonly transactionHash: Hex;
}

export interface TelemetryHead {
  /** The newest block that was followed. */
  readonly block: BlockRow;
  readonly lastEpoch: bigint;
  readonly firstEpoch: bigint;
  /** Undefined until the first one is set, and after a rollback until the next one is set. */
  readonly config: OracleConfig | undefined;
  /** The signers that were set last, also if a rollback has ended their configuration. */
  readonly lastSigners: readonly string[];
  readonly prior: Filing;
  /** The newest report that was not rolled back; undefined before the first. */
  readonly newest: FiledReport | undefined;
  readonly isHalted: boolean;
  /** A report of the next epoch is accepted until then. */
  readonly deadlineAt: bigint;
}

interface EventRow<Name extends EventName<"telemetry">> {
  block: bigint;
  logIndex: number;
  time: bigint;
  name: Name;
  txHash: Hex;
  args: EventArgs<"telemetry", Name>;
}

const COLUMNS = `e.block, e.log_index "logIndex", b.time, e.name, e.tx_hash "txHash", e.args`;
/** The head is computed from the newest event of each of these names, and from the newest rollback. */
const NAMES = ["Opened", "ConfigSet", "Submitted", "Skipped", "Halted", "Resolved"] as const;
type HeadName = (typeof NAMES)[number];
type HeadRow =
  { [Name in HeadName]: EventRow<Name> & { label: Name } }[HeadName] | (EventRow<"Resolved"> & { label: "RolledBack" });
type Labelled<Label extends HeadRow["label"]> = Extract<HeadRow, { label: Label }>;

/** A report, or the notice that an epoch has none. */
type FilingRow = EventRow<"Submitted"> | EventRow<"Skipped">;

/** Reads the head; throws if the telemetry's events have not been followed yet; try again later. */
export async function telemetryHead(db: Db): Promise<TelemetryHead> {
  const block = await headBlock(db);
  const resolved = eventSql("telemetry", "Resolved", "n");
  const { rows } = await db.query<HeadRow>(
    `select ${COLUMNS}, label from (select name as label, name, false as undone from unnest($1::text[]) name
       union all select 'RolledBack', 'Resolved', true) wanted
     cross join lateral (select * from events n where n.contract = 'telemetry' and n.name = wanted.name
       and (not wanted.undone or ${resolved.text("rolledBack")}::boolean)
       order by n.block desc, n.log_index desc limit 1) e
     join blocks b on b.number = e.block`,
    [NAMES],
  );
  const newestOf = <Label extends HeadRow["label"]>(...labels: Label[]) =>
    rows
      .filter((row): row is Labelled<Label> => labels.some((label) => label === row.label))
      .reduce<Labelled<Label> | undefined>(later, undefined);
  const opened = newestOf("Opened");
  if (block === undefined || opened === undefined) {
    throw new Failure("Head_Empty", "the telemetry's events have not been followed yet; try again later");
  }
  const firstEpoch = BigInt(opened.args.epoch);
  const last = newestOf("Submitted", "Skipped", "RolledBack");
  const lastEpoch =
    last === undefined ? firstEpoch - 1n : BigInt(last.args.epoch) - (last.label === "RolledBack" ? 1n : 0n);
  const filed = last?.label === "RolledBack" ? await filingUpTo(db, lastEpoch, ["Submitted", "Skipped"]) : last;
  const reported = filed?.name === "Submitted" ? filed : await filingUpTo(db, lastEpoch, ["Submitted"]);
  const newest = reported === undefined ? undefined : filedReport(reported);
  const filedHash = filed?.name === "Submitted" ? filed.args.reportHash : filed?.args.skipHash;
  const halting = newestOf("Halted", "Resolved");
  const config = newestOf("ConfigSet", "RolledBack");
  const resolvedAt = halting?.name === "Resolved" ? halting.time : 0n;
  const periodEndAt = (lastEpoch + 2n) * EPOCH_SEC;
  return {
    block,
    lastEpoch,
    firstEpoch,
    newest,
    config: config?.name === "ConfigSet" ? configOf(config.args) : undefined,
    lastSigners: newestOf("ConfigSet")?.args.signers ?? [],
    prior: {
      reportHash: (filedHash ?? ZERO_BYTES32) as Hex,
      submittedAt: BigInt(filed?.args.submittedAt ?? 0),
      meters: newest?.report.meters ?? [],
    },
    isHalted: halting?.name === "Halted",
    deadlineAt: (resolvedAt > periodEndAt ? resolvedAt : periodEndAt) + BigInt(opened.args.maxDelaySec),
  };
}

function later<Row extends Pick<HeadRow, "block" | "logIndex">>(a: Row | undefined, b: Row): Row {
  return a !== undefined && (a.block > b.block || (a.block === b.block && a.logIndex > b.logIndex)) ? a : b;
}

/** Reports and notices have their epoch in the same field. */
const FILED_EPOCH = `${eventSql("telemetry", "Submitted", "e").text("epoch")}::int8`;

/** The newest filing of this epoch or an earlier one that was not rolled back. */
async function filingUpTo<Name extends FilingRow["name"]>(
  db: Db,
  epoch: bigint,
  names: readonly Name[],
): Promise<Extract<FilingRow, { name: Name }> | undefined> {
  const resolved = eventSql("telemetry", "Resolved", "r");
  const { rows } = await db.query<Extract<FilingRow, { name: Name }>>(
    `select ${COLUMNS} from events e join blocks b on b.number = e.block
     where e.contract = 'telemetry' and e.name = any ($1::text[]) and ${FILED_EPOCH} <= $2
       and not exists (select 1 from events r where ${resolved.is} and ${resolved.text("rolledBack")}::boolean
         and ${resolved.text("epoch")}::int8 <= ${FILED_EPOCH} and (r.block, r.log_index) > (e.block, e.log_index))
     order by ${FILED_EPOCH} desc, e.block desc, e.log_index desc limit 1`,
    [names, epoch],
  );
  return rows[0];
}

/** The reports of a range of epochs, in order. Of an epoch that was filed again, only the newest filing counts. */
export async function filedReports(db: Db, fromEpoch: bigint, toEpoch: bigint): Promise<FiledReport[]> {
  // The condition on the names is that of the index `events_by_epoch`.
  const { rows } = await db.query<FilingRow>(
    `select distinct on (${FILED_EPOCH}) e.block, e.log_index "logIndex", 0::int8 "time", e.name,
       e.tx_hash "txHash", e.args from events e where e.contract = 'telemetry' and e.name in ('Submitted', 'Skipped')
       and ${FILED_EPOCH} between $1 and $2
     order by ${FILED_EPOCH}, e.block desc, e.log_index desc`,
    [fromEpoch, toEpoch],
  );
  return rows.filter((row) => row.name === "Submitted").map(filedReport);
}

/** The same for a long range, a few days at a time, because each report has the meters of all lots. */
export async function* filedPages(db: Db, fromEpoch: bigint, toEpoch: bigint) {
  for (let from = fromEpoch; from <= toEpoch; from += 100n) {
    const to = from + 99n < toEpoch ? from + 99n : toEpoch;
    yield { from, to, filed: await filedReports(db, from, to) };
  }
}

function filedReport({ args, txHash }: EventRow<"Submitted">): FiledReport {
  return {
    report: reportFrom(args.report),
    reportHash: args.reportHash as Hex,
    submittedAt: BigInt(args.submittedAt),
    signerBitmap: BigInt(args.signerBitmap),
    transactionHash: txHash,
  };
}

type ConfigArgs = EventArgs<"telemetry", "ConfigSet">;

/** The event of an older deployment has no `expiresAt`. */
function configOf(args: Omit<ConfigArgs, "expiresAt"> & Partial<ConfigArgs>): OracleConfig {
  return {
    configDigest: args.configDigest as Hex,
    configCount: BigInt(args.configCount),
    signers: args.signers,
    faultyCount: Number(args.faultyCount),
    expiresAt: BigInt(args.expiresAt ?? 0),
  };
}
