import { eventSql } from "../chain/eventFields.ts";
import type { Hex } from "../protocol/bytes.ts";
import { forgetBallots } from "../store/ballots.ts";
import type { Db } from "../store/db.ts";
import { removeFile } from "../store/files.ts";

/**
 * Deletes what an oracle kept of the votes before an epoch, with the reading sets of proposals that lost. A set stays if
 * it was ever decided or filed, because a fault proof may need it.
 */
export async function forgetVotes(db: Db, filesFolder: string, oracleId: number, beforeEpoch: bigint): Promise<void> {
  const filed = eventSql("telemetry", "Submitted", "e");
  const { rows } = await db.query<{ dataHash: Hex }>(
    `with past as (select epoch, report_hash, report ->> 'dataHash' as data_hash from drafts
       where oracle_id = $1 and epoch < $2)
     select data_hash "dataHash" from past
     except select data_hash from past join decisions d on d.epoch = past.epoch and d.value_hash = past.report_hash
     except select ${filed.text("report.dataHash")} from events e
       where ${filed.is} and ${filed.text("epoch")}::int8 in (select epoch from past)`,
    [oracleId, beforeEpoch],
  );
  for (const { dataHash } of rows) await removeFile(filesFolder, "readings", dataHash);
  await forgetBallots(db, oracleId, beforeEpoch);
}
