import { bytesOf, type Hex } from "../protocol/bytes.ts";
import { byteaArray, int8Array } from "./arrays.ts";
import type { Db } from "./db.ts";
import { bytes } from "./queries.ts";

// Queries on reports and the signatures under them.

export interface ReportRow {
  epoch: bigint;
  reportHash: Hex;
  body: string;
  /** The meters that the report writes on-chain; plain JSON, integers as decimal strings. */
  meters: unknown;
  /** The state after the report. The aggregation of the next epoch starts from it. */
  carry: unknown;
}

const REPORT = `epoch, report_hash "reportHash", body, meters, carry`;

/** Stores an oracle's copy of an epoch's report on-chain. After a rollback another report replaces it. */
export async function saveReport(db: Db, oracleId: number, report: ReportRow): Promise<void> {
  const { epoch, reportHash, body } = report;
  await db.query(
    `insert into reports (oracle_id, epoch, report_hash, body, meters, carry, status)
     values ($1, $2, $3, $4, $5, $6, 'submitted')
     on conflict (oracle_id, epoch) do update set report_hash = excluded.report_hash, body = excluded.body,
       meters = excluded.meters, carry = excluded.carry, status = excluded.status`,
    [oracleId, epoch, bytes(reportHash), body, JSON.stringify(report.meters), JSON.stringify(report.carry)],
  );
}

export async function reportOf(db: Db, oracleId: number, epoch: bigint): Promise<ReportRow | undefined> {
  const { rows } = await db.query<ReportRow>(`select ${REPORT} from reports where oracle_id = $1 and epoch = $2`, [
    oracleId,
    epoch,
  ]);
  return rows[0];
}

// Signatures

export interface SignatureRow {
  signer: Hex;
  signature: Hex;
}

/** Stores a signature. A signer's first signature over a report is not replaced. */
export async function saveSignature(
  db: Db,
  oracleId: number,
  epoch: bigint,
  reportHash: Hex,
  row: SignatureRow,
): Promise<void> {
  await db.query(
    `insert into signatures (oracle_id, epoch, report_hash, signer, signature) values ($1, $2, $3, $4, $5)
     on conflict do nothing`,
    [oracleId, epoch, bytes(reportHash), bytes(row.signer), bytes(row.signature)],
  );
}

/** Stores signatures over many reports with one query. */
export async function saveSignatures(
  db: Db,
  oracleId: number,
  rows: readonly (SignatureRow & Pick<ReportRow, "epoch" | "reportHash">)[],
): Promise<void> {
  const column = (name: "reportHash" | "signer" | "signature") => byteaArray(rows.map((row) => bytesOf(row[name])));
  await db.query(
    `insert into signatures (oracle_id, epoch, report_hash, signer, signature)
     select $1, * from unnest($2::int8[], $3::bytea[], $4::bytea[], $5::bytea[]) on conflict do nothing`,
    [oracleId, int8Array(rows.map(({ epoch }) => epoch)), column("reportHash"), column("signer"), column("signature")],
  );
}

/** The signatures over a report that an oracle has seen, by signer. */
export async function signaturesOf(db: Db, oracleId: number, epoch: bigint, reportHash: Hex): Promise<SignatureRow[]> {
  const { rows } = await db.query<SignatureRow>(
    `select signer, signature from signatures
     where oracle_id = $1 and epoch = $2 and report_hash = $3 order by signer`,
    [oracleId, epoch, bytes(reportHash)],
  );
  return rows;
}
