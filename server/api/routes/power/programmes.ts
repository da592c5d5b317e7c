import { pageOf as pageSchemaOf } from "../../../schemas/api.ts";
import {
  AllowanceSchema,
  AllowancesQuerySchema,
  CommitmentSchema,
  CommitmentsQuerySchema,
  PowerEventSchema,
  PowerEventsQuerySchema,
  ProgrammeSchema,
  ProgrammesQuerySchema,
} from "../../../schemas/power.ts";
import type { PowerSources } from "../../../readmodel/power/sources.ts";
import type { Api } from "../../http.ts";
import { answers } from "../../openapi.ts";
import { beforeOf, flagOf, givenAddress, pageOf } from "../parameters.ts";

/** Power programmes, their events, the lots that are committed to them, and what lessees allow. */
export function powerRoutes(app: Api, sources: PowerSources): void {
  const siteOf = (query: { site?: string; operator?: string }) => ({
    siteId: query.site,
    operator: givenAddress(query.operator, "operator"),
  });

  app.get(
    "/v1/power/programmes",
    {
      schema: {
        operationId: "listPowerProgrammes",
        summary: "Programmes that payers offer to sites, the newest first",
        tags: ["power"],
        querystring: ProgrammesQuerySchema,
        response: answers({ 200: pageSchemaOf(ProgrammeSchema) }),
      },
    },
    ({ query }) => {
      const filter = { ...siteOf(query), payer: givenAddress(query.payer, "payer"), isJoined: flagOf(query.isJoined) };
      return pageOf(
        query.limit,
        (limit) => sources.powerProgrammes({ limit, ...beforeOf(query) }, filter),
        ({ programmeId }) => programmeId,
      );
    },
  );

  app.get(
    "/v1/power/events",
    {
      schema: {
        operationId: "listPowerEvents",
        summary: "Hours for which payers buy power, with their escrow, the newest first",
        tags: ["power"],
        querystring: PowerEventsQuerySchema,
        response: answers({ 200: pageSchemaOf(PowerEventSchema) }),
      },
    },
    ({ query }) => {
      const filter = { ...siteOf(query), programmeId: query.programme, state: query.state };
      return pageOf(
        query.limit,
        (limit) => sources.powerEvents({ limit, ...beforeOf(query) }, filter),
        ({ eventId }) => eventId,
      );
    },
  );

  app.get(
    "/v1/power/commitments",
    {
      schema: {
        operationId: "listPowerCommitments",
        summary: "Lots in events, with both baselines and the payment once they are settled, the newest first",
        tags: ["power"],
        querystring: CommitmentsQuerySchema,
        response: answers({ 200: pageSchemaOf(CommitmentSchema) }),
      },
    },
    ({ query }) => {
      const { event: eventId, lot: lotId, state } = query;
      const filter = { ...siteOf(query), eventId, lotId, state, isFlagged: flagOf(query.isFlagged) };
      return pageOf(
        query.limit,
        (limit) => sources.powerCommitments({ limit, ...beforeOf(query) }, filter),
        ({ commitmentId }) => commitmentId,
      );
    },
  );

  app.get(
    "/v1/power/allowances",
    {
      schema: {
        operationId: "listPowerAllowances",
        summary: "Hours for which lessees still let their lots be committed; a lease that is not listed has none",
        tags: ["power"],
        querystring: AllowancesQuerySchema,
        response: answers({ 200: pageSchemaOf(AllowanceSchema) }),
      },
    },
    ({ query }) =>
      pageOf(
        query.limit,
        (limit) => sources.powerAllowances({ limit, ...beforeOf(query) }, { leaseId: query.lease }),
        ({ leaseId }) => leaseId,
      ),
  );
}
