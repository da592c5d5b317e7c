import type { Hex } from "../../protocol/bytes.ts";
import { int8Array } from "../arrays.ts";
import type { Db } from "../db.ts";
import { markOf, setMark } from "../queries.ts";

// The queries of the retention.

export interface Progress {
  /** The newest report that was archived or passed over, and the newest set that is in the archive. */
  readonly archived?: { readonly epoch: string; readonly reportHash: Hex; readonly formerHash: Hex | undefined };
  /** The newest hour whose readings have left the database. */
  readonly prunedEpoch?: string;
}

const MARK = "archive";

export async function progressOf(db: Db): Promise<Progress> {
  return JSON.parse((await markOf(db, MARK)) ?? "{}") as Progress;
}

/** The epoch up to which the archive is done; undefined if no oracle archives from this database. */
export async function archivedEpochOf(db: Db): Promise<string | undefined> {
  const { archived, prunedEpoch } = await progressOf(db);
  return archived?.epoch ?? prunedEpoch;
}

/** Stores the progress. After `{}`, all hours are looked at again, which is always safe. */
export async function setProgress(db: Db, progress: Progress): Promise<void> {
  await setMark(db, MARK, JSON.stringify(progress));
}

/** Deletes an oracle's readings of these nodes. One with an equivocation stays: it is half of that proof. */
export async function deleteReadings(
  db: Db,
  oracleId: number,
  epoch: bigint,
  nodeIds: readonly bigint[],
): Promise<number> {
  const { rowCount } = await db.query(
    `delete from readings where oracle_id = $1 and epoch = $2 and node_id = any ($3::int8[])
       and node_id not in (select node_id from equivocations where oracle_id = $1 and epoch = $2)`,
    [oracleId, epoch, int8Array(nodeIds)],
  );
  return rowCount ?? 0;
}

/** Deletes the oracles' copies of a report and of the state after it. The chain has the one, the set has the other. */
export async function deleteReports(db: Db, oracleIds: readonly number[], epoch: bigint): Promise<void> {
  await db.query("delete from reports where oracle_id = any ($1::int4[]) and epoch = $2", [oracleIds, epoch]);
}
