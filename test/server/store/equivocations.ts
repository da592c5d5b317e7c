import { bytesOf, type Hex } from "../../../server/protocol/bytes.ts";
import type { Db } from "../../../server/store/db.ts";
import type { ReadingRow } from "../../../server/store/queries.ts";

type Row = Omit<ReadingRow, "lotId" | "sequence" | "body"> & { body: Hex };

/** The conflicting readings that an oracle keeps as evidence for an epoch, by node. */
export async function equivocationsOf(db: Db, oracleId: number, epoch: bigint) {
  const { rows } = await db.query<Row>(
    `select epoch, node_id "nodeId", reading_hash "readingHash", body, signature, received_at "receivedAt"
     from equivocations where oracle_id = $1 and epoch = $2 order by node_id`,
    [oracleId, epoch],
  );
  return rows.map((row) => ({ ...row, body: bytesOf(row.body) }));
}
