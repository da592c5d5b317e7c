import { AbiCoder } from "ethers";

import { eventSql } from "../../chain/eventFields.ts";
import { checkApplication, dealIn, rulesOf } from "../../model/deal/application.ts";
import { symbolOf } from "../../model/dealFile.ts";
import {
  DEAL_RULES,
  type Application,
  type ApplicationHead,
  type ApplicationsQuery,
  type NewApplication,
} from "../../schemas/applications.ts";
import { demandPlainText } from "../../wording/papers/plainText.ts";
import { demand } from "../../protocol/refusal.ts";
import { demandNewBusiness } from "../../protocol/released.ts";
import { operationsBefore } from "../access/access.ts";
import { ALL, type PageBefore } from "../pages.ts";
import { lotAt } from "../registry/lots.ts";
import type { FactsOptions } from "../registrySources.ts";
import { viewsOf } from "../views.ts";

/** An application's id is the number in its class symbols. `rackbond facility` counts from 1, so the two do not meet. */
const FIRST_ID = 1001;
const MAX_OPEN_COUNT = 20;

const created = eventSql("facilities", "FacilityCreated", "e");
const FACILITY = `(select ${created.text("facility")} from events e
  where ${created.is} and ${created.text("settings.sponsor")} = a.sponsor
    and ${created.json("settings.classes")} -> 0 ->> 'symbol' = a.symbol
  order by e.block, e.log_index limit 1)`;
const HEAD = `a.application_id::text "applicationId", a.title, a.sponsor, a.operator,
  a.submitted_at::text "submittedAt", a.lot_ids "lotIds", a.closing, ${FACILITY} facility`;
const IS_OPEN = `a.closing is null and ${FACILITY} is null`;

const SPONSORS = `select ${created.text("settings.sponsor")} from events e where ${created.is}`;
const HAS_STATE = {
  Open: IS_OPEN,
  Closed: `a.closing is not null and ${FACILITY} is null`,
  Created: `a.sponsor in (${SPONSORS}) and ${FACILITY} is not null`,
};

/** The application that a facility was created for, if there is one. */
export async function findApplicationOf(
  db: FactsOptions["store"]["db"],
  { address, sponsor }: { readonly address: string; readonly sponsor: string },
): Promise<Pick<Application, "deal" | "dealRules"> | undefined> {
  const { rows } = await db.query<{ content: Application }>(
    `select a.content from applications a where a.sponsor = $1 and ${FACILITY} = $2`,
    [sponsor, address],
  );
  return rows[0]?.content;
}

/** Sponsors' applications. The deal and its parties never change: another deal is another application. */
export function applicationSources({ store, deployment }: Pick<FactsOptions, "store" | "deployment">) {
  const view = viewsOf(store);

  const application = async (applicationId: bigint): Promise<Application | undefined> => {
    const { rows } = await store.db.query<ApplicationHead & { content: NewApplication }>(
      `select ${HEAD}, a.content from applications a where a.application_id = $1`,
      [applicationId],
    );
    return rows.map(({ content, ...head }) => ({ ...content, ...head }))[0];
  };

  const change = async ({ applicationId }: Application, column: "lot_ids" | "closing", value: object) => {
    const { rowCount } = await store.db.query(
      `update applications a set ${column} = $2 where a.application_id = $1 and ${IS_OPEN}`,
      [applicationId, JSON.stringify(value)],
    );
    demand(rowCount === 1, "Application_NotOpen", { applicationId, remedy: "submit the deal again" });
    return (await application(BigInt(applicationId)))!;
  };

  /** An issuer's open proposal to create the application's facility. Its call has the first class's symbol. */
  const proposalOf = async (known: Application) => {
    const symbol = symbolOf(dealIn(known.deal, rulesOf(known)), 0, Number(known.applicationId));
    const lengthAndText = AbiCoder.defaultAbiCoder()
      .encode(["string"], [symbol])
      .slice(2 + 64);
    const operations = await view((now) => operationsBefore(now, deployment, { limit: ALL }, false));
    return operations.find(
      ({ state, target, callData }) =>
        (state === "Waiting" || state === "Ready") &&
        target === deployment.addresses.facilities &&
        callData.includes(lengthAndText),
    );
  };

  return {
    application,

    /** The newest first; with a party, only those that it sponsors or operates. */
    async applications(
      { limit, before }: PageBefore<bigint>,
      party: string | undefined,
      { state, lotId, sponsorHasFacility, isReversed }: ApplicationsQuery = {},
    ): Promise<ApplicationHead[]> {
      const [beyond, order] = isReversed === "true" ? [">", "asc"] : ["<", "desc"];
      const { rows } = await store.db.query<ApplicationHead>(
        `select ${HEAD} from applications a
         where ($1::int8 is null or a.application_id ${beyond} $1) and ($2::text is null or $2 in (a.sponsor, a.operator))
           and ($4::text is null or a.lot_ids ? $4) and ($5::bool is null or (a.sponsor in (${SPONSORS})) = $5)
           and ${state === undefined ? "true" : HAS_STATE[state]}
         order by a.application_id ${order} limit $3`,
        [before ?? null, party ?? null, limit, lotId ?? null, sponsorHasFacility ?? null],
      );
      return rows;
    },

    /** Stores an application. If the same one is open already, that is returned. */
    async putApplication(sponsor: string, given: NewApplication): Promise<Application> {
      demandNewBusiness(deployment);
      const { time } = await view(({ head }) => Promise.resolve(head));
      const deal = checkApplication(given, time);
      const content = JSON.stringify({ ...given, deal: given.deal.toWellFormed(), dealRules: DEAL_RULES });
      const applicationId = await store.transaction(async (tx) => {
        await tx.query("select pg_advisory_xact_lock(hashtextextended('applications', 0))");
        const open = await tx.query<{ id: bigint; isSame: boolean }>(
          `select a.application_id id, a.content = $2::jsonb "isSame" from applications a
           where a.sponsor = $1 and ${IS_OPEN}`,
          [sponsor, content],
        );
        const same = open.rows.find(({ isSame }) => isSame);
        if (same !== undefined) return same.id;
        demand(open.rows.length < MAX_OPEN_COUNT, "Application_TooMany", {
          maxCount: MAX_OPEN_COUNT,
          remedy: "withdraw an open application first",
        });
        // The chain's symbols count too, so that a server which lost its rows gives no number twice.
        const next = await tx.query<{ id: bigint }>(
          `select greatest($1::int8, (select max(application_id) + 1 from applications),
             (select max(substring(${created.json("settings.classes")} -> 0 ->> 'symbol' from '^RB([0-9]{1,9})-')::int8) + 1
              from events e where ${created.is})) id`,
          [FIRST_ID],
        );
        const { id } = next.rows[0]!;
        await tx.query(
          `insert into applications (application_id, sponsor, operator, title, symbol, content, submitted_at)
           values ($1, $2, $3, $4, $5, $6, $7)`,
          [id, sponsor, given.operator, deal.title, symbolOf(deal, 0, Number(id)), content, time],
        );
        return id;
      });
      return (await application(applicationId))!;
    },

    async nameLots(known: Application, lotIds: readonly bigint[]): Promise<Application> {
      demandNewBusiness(deployment);
      const lotCount = dealIn(known.deal, rulesOf(known)).lots.length;
      const facts = { lotCount, remedy: "name one of the operator's live lots for each lot of the deal, in its order" };
      demand(lotIds.length === lotCount, "Application_BadLots", facts);
      for (const lotId of lotIds) {
        const lot = await view((now) => lotAt(now, lotId));
        demand(lot?.operator === known.operator && !lot.isRetired, "Application_BadLots", { lotId, ...facts });
      }
      const proposal = lotIds.join() === known.lotIds.join() ? undefined : await proposalOf(known);
      demand(proposal === undefined, "Application_Proposed", {
        en: `The issuer has proposed the facility with the lots named so far. To name others, ask it to cancel proposal ${proposal?.operationId}.`,
        ja: `発行者は、指定済みのロットで案件を提案しています。変更するには、提案${proposal?.operationId}の取り消しを依頼してください。`,
      });
      return await change(known, "lot_ids", lotIds.map(String));
    },

    async closeApplication(known: Application, by: string, reason: string): Promise<Application> {
      demandPlainText(reason, "reason");
      return await change(known, "closing", { by, reason });
    },
  };
}
