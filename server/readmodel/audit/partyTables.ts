import { eventSql } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import type { Statement } from "../../schemas/access.ts";
import { epochStartAt } from "../../protocol/units.ts";
import type { Created } from "../facility/deals.ts";
import { ALL } from "../pages.ts";
import { profilesAfter } from "../registry/profiles.ts";
import { columnsOf, type PaperTable } from "./paperTable.ts";

// The tables of working papers about people: the parties of a facility, and what auditors stated about it. Holders are
// private, so they are not among the parties.

export interface Party {
  readonly role: string;
  readonly account: string;
  /** What the account says of itself; empty if it says nothing. */
  readonly name: string;
  readonly website: string;
}

/** The parties of a facility and of its lots until a time, with the names that they give themselves now. */
export async function partiesOf(
  view: View,
  { address, settings }: Created,
  untilAt: bigint,
  statements: readonly Statement[],
): Promise<Party[]> {
  const taken = eventSql("registry", "LienTaken", "t");
  const registered = eventSql("registry", "LotRegistered", "e");
  const passed = eventSql("registry", "LotPassed", "e");
  const attested = eventSql("registry", "Attested", "e");
  const opened = eventSql("leases", "Opened", "e");
  const lotId = registered.text("lotId");
  const { rows: ofLots } = await view.db.query<{ role: string; account: string; lotIds: string }>(
    `select role, account, string_agg("lotId"::text, ', ' order by "lotId") "lotIds" from (
       select distinct ${lotId}::int8 "lotId",
         case when ${opened.is} then 'Lessee' when ${attested.is} then 'Auditor' else 'Operator' end role,
         case when ${opened.is} then ${opened.text("lessee")} when ${attested.is} then ${attested.text("auditor")}
           else ${registered.text("operator")} end account
       from events e join blocks b on b.number = e.block
       where (${registered.is} or ${passed.is} or ${attested.is} or ${opened.is}) and b.time < $2
         and ${lotId} in (select ${taken.text("lotId")} from events t join blocks c on c.number = t.block
           where ${taken.is} and ${taken.text("holder")} = $1 and c.time < $2)) parties
     group by role, account order by role desc, min("lotId"), account`,
    [address, untilAt],
  );
  const parties = [
    { role: "Sponsor", account: settings.sponsor },
    ...settings.fees.map(({ payee }, index) => ({ role: `Payee of fee ${index + 1}`, account: payee })),
    ...ofLots.map(({ role, account, lotIds }) => ({ role: `${role} of lot ${lotIds}`, account })),
    ...[...new Set(statements.map(({ auditor }) => auditor))].map((account) => ({
      role: "Author of a statement",
      account,
    })),
  ];
  const profiles = await profilesAfter(
    view,
    { limit: ALL },
    parties.map(({ account }) => account),
  );
  return parties.map((party) => {
    const profile = profiles.find(({ account }) => account === party.account);
    return { ...party, name: profile?.name ?? "", website: profile?.website ?? "" };
  });
}

export function partiesTable(parties: readonly Party[]): PaperTable {
  return {
    name: "parties",
    title: "Parties",
    lead: "A name is self-declared on the chain; nobody has verified it. Holders are private and are not listed.",
    columns: columnsOf({ Role: 3, Name: 3, Address: 4, Website: 3 }),
    rows: parties.map(({ role, name, account, website }) => ({ cells: [role, name, account, website] })),
  };
}

/** Statements with their texts. Each text is also added to `attachments` as it was signed, to the byte. */
export function statementsTable(
  statements: readonly Statement[],
  nameOf: (account: string) => string,
  attachments: Map<string, string>,
): PaperTable {
  const rows = statements.map((statement) => {
    const { auditor, opinion, fromEpoch, toEpoch, signedAt, findings, findingsHash, withdrawnAt, isHeadOnChain } =
      statement;
    if (findings !== null) attachments.set(`statements/${findingsHash}.txt`, findings);
    const state =
      withdrawnAt !== null ? "withdrawn" : isHeadOnChain ? "valid" : "about a report that the chain does not have";
    const hours = [fromEpoch, toEpoch].map((epoch) => ({ timeAt: epochStartAt(BigInt(epoch)) }));
    const text = findings ?? "The text was not handed to this server.";
    const about = statement.subjectName === "telemetry" ? "Telemetry" : "Facility";
    return {
      cells: [
        nameOf(auditor),
        about,
        ...hours,
        opinion,
        state,
        text,
        { timeAt: BigInt(signedAt) },
        findingsHash,
        statement.statementHash,
        statement.transactionHash,
      ],
    };
  });
  return {
    name: "statements",
    title: "Statements of auditors",
    lead:
      "Statements about the facility or the telemetry whose hours touch the period. The folder statements has each text " +
      "exactly as it was signed; its keccak256 is the file's name and is recorded on the chain.",
    columns: columnsOf({
      Auditor: 2.6,
      About: 1.3,
      "First hour (UTC)": 2.2,
      "Last hour (UTC)": 2.2,
      Opinion: 1.5,
      State: 1.4,
      Findings: 9,
      "Signed (UTC)": 0,
      "Hash of the findings": 0,
      Statement: 0,
      Transaction: 0,
    }),
    rows,
  };
}
