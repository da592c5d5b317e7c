import { int8Array } from "../arrays.ts";
import type { Db } from "../db.ts";

// The queries of the retention.

export async function hasReadings(db: Db, oracleIds: readonly number[], epoch: bigint): Promise<boolean> {
  const sql = "select 1 from readings where oracle_id = any ($1::int4[]) and epoch = $2 limit 1";
  return (await db.query(sql, [oracleIds, epoch])).rows.length > 0;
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
