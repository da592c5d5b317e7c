import type { Statement } from "../../schemas/access.ts";
import { OPINIONS } from "../../protocol/auditStatement.ts";
import type { Hex } from "../../protocol/bytes.ts";
import type { Deployment } from "../../protocol/deployment.ts";
import type { PageBefore } from "../pages.ts";
import { eventSql, type EventArgs } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import { kindsOf } from "./access.ts";
import { findingsText } from "../audit/findings.ts";
import { EVENT_ID } from "../eventIds.ts";
import { filedSql, isStanding } from "../telemetry/epochs.ts";

interface StatementRow {
  eventId: bigint;
  at: bigint;
  transactionHash: Hex;
  hash: Hex;
  statement: EventArgs<"statements", "Recorded">["statement"];
  isHeadOnChain: boolean;
  findingsHex: string | null;
  withdrawal: { at: string; reasonHash: Hex } | null;
}

/** Which statements to return. A field that is not given does not restrict them. */
export interface StatementFilter {
  readonly auditor?: string | undefined;
  readonly subject?: string | undefined;
}

/** Auditors' statements, the newest first, by eventId. */
export async function statementsBefore(
  view: View,
  deployment: Pick<Deployment, "addresses">,
  { limit, before }: PageBefore<bigint>,
  { auditor, subject }: StatementFilter,
): Promise<Statement[]> {
  const kinds = await kindsOf(view, deployment);
  const recorded = eventSql("statements", "Recorded", "e");
  const withdrawn = eventSql("statements", "Withdrawn", "w");
  const filed = filedSql("t");
  const reportHash = eventSql("telemetry", "Submitted", "t").text("reportHash");
  const skipHash = eventSql("telemetry", "Skipped", "t").text("skipHash");
  const { rows } = await view.db.query<StatementRow>(
    `select ${EVENT_ID} "eventId", b.time at, e.tx_hash "transactionHash", ${recorded.text("statementHash")} hash,
       ${recorded.json("statement")} statement,
       exists (select 1 from events t where ${filed.is}
         and ${filed.text("epoch")}::int8 = ${recorded.text("statement.toEpoch")}::int8
         and coalesce(${reportHash}, ${skipHash}) = ${recorded.text("statement.headHash")}
         and ${isStanding("t")}) "isHeadOnChain",
       (select encode(f.text, 'hex') from findings f
         where f.findings_hash = decode(substr(${recorded.text("statement.findingsHash")}, 3), 'hex')) "findingsHex",
       (select jsonb_build_object('at', v.time::text, 'reasonHash', ${withdrawn.text("reasonHash")}) from events w
         join blocks v on v.number = w.block where ${withdrawn.is}
         and ${withdrawn.text("statementHash")} = ${recorded.text("statementHash")}) withdrawal
     from events e join blocks b on b.number = e.block where ${recorded.is}
       and ($1::int8 is null or ${EVENT_ID} < $1) and ($2::text is null or ${recorded.text("auditor")} = $2)
       and ($3::text is null or ${recorded.text("subject")} = $3) order by ${EVENT_ID} desc limit $4`,
    [before ?? null, auditor ?? null, subject ?? null, limit],
  );
  return rows.map(({ eventId, at, transactionHash, hash, statement, isHeadOnChain, findingsHex, withdrawal }) => ({
    eventId: String(eventId),
    statementHash: hash,
    auditor: statement.auditor,
    subject: statement.subject,
    subjectName: kinds.get(statement.subject) ?? null,
    fromEpoch: statement.fromEpoch,
    toEpoch: statement.toEpoch,
    headHash: statement.headHash,
    isHeadOnChain,
    findingsHash: statement.findingsHash,
    opinion: OPINIONS[Number(statement.opinion)] ?? "disclaimer",
    signedAt: statement.signedAt,
    recordedAt: String(at),
    transactionHash,
    withdrawnAt: withdrawal?.at ?? null,
    reasonHash: withdrawal?.reasonHash ?? null,
    findings: findingsHex === null ? null : findingsText(findingsHex),
  }));
}
