import type { Db } from "../store/db.ts";
import { eventSql } from "./eventFields.ts";

const registered = eventSql("registry", "LotRegistered", "l");
const attested = eventSql("registry", "Attested", "a");

/** The number of GPUs of each lot that an auditor has ever attested. No stranger can add to these. */
export async function listAttestedSizes(db: Db): Promise<Map<bigint, number>> {
  const { rows } = await db.query<{ lotId: string; gpuCount: string }>(
    `select ${registered.text("lotId")} "lotId", ${registered.text("lot.gpuCount")} "gpuCount" from events l
     where ${registered.is}
       and ${registered.text("lotId")} in (select ${attested.text("lotId")} from events a where ${attested.is})`,
  );
  return new Map(rows.map(({ lotId, gpuCount }) => [BigInt(lotId), Number(gpuCount)]));
}
