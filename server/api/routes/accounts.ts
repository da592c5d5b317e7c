import { Type } from "typebox";
import { FacilityParamsSchema, pageOf as pageSchemaOf } from "../../protocol/api/api.ts";
import { HolderSchema, HoldersQuerySchema } from "../../protocol/api/facilities.ts";
import {
  AccountParamsSchema,
  FlowSchema,
  FlowsQuerySchema,
  PortfolioQuerySchema,
  PortfolioSchema,
  TaxFileQuerySchema,
  TaxParamsSchema,
  TaxQuerySchema,
  TaxYearSchema,
} from "../../protocol/api/money.ts";
import { ProfileSchema, ProfilesQuerySchema } from "../../protocol/api/profiles.ts";
import type { Api } from "../http.ts";
import { answers } from "../openapi.ts";
import { unknown } from "../problems.ts";
import type { Sources } from "../../readmodel/readmodel.ts";
import { taxFileOf } from "../tables/taxFile.ts";
import { WORKBOOK_TYPE } from "../tables/workbook.ts";
import { demandViewer } from "../viewer.ts";
import { addressOf, pageOf } from "./parameters.ts";

/** The names of accounts, and the private routes: holders, and an account's portfolio, flows and taxable sums. */
export function accountRoutes(app: Api, sources: Sources): void {
  app.get(
    "/v1/profiles",
    {
      schema: {
        operationId: "listProfiles",
        summary: "Names that accounts gave themselves, by account",
        tags: ["accounts"],
        querystring: ProfilesQuerySchema,
        response: answers({ 200: pageSchemaOf(ProfileSchema) }),
      },
    },
    ({ query }) =>
      pageOf(
        query.limit,
        (limit) => sources.profiles({ limit, after: query.after }, query.accounts?.split(",")),
        ({ account }) => account,
      ),
  );

  app.get(
    "/v1/facilities/:address/holders",
    {
      config: { isPrivate: true },
      schema: {
        operationId: "listHolders",
        summary: "Holders of a facility's classes; only for its sponsor, auditors and compliance",
        tags: ["facilities"],
        params: FacilityParamsSchema,
        querystring: HoldersQuerySchema,
        response: answers({ 200: pageSchemaOf(HolderSchema) }, 401, 403, 404),
      },
    },
    async (request) => {
      const { params, query } = request;
      const address = addressOf(params.address, "address");
      const facility = await sources.facility(address);
      if (facility === undefined) throw unknown("Facility", { address });
      demandViewer(request, { accounts: [facility.sponsor], roles: ["compliance"] });
      const classIndex = query.class === undefined ? undefined : Number(query.class);
      return await pageOf(
        query.limit,
        async (limit) => (await sources.holders(address, { limit, after: query.after }, classIndex)) ?? [],
        ({ key }) => key,
      );
    },
  );

  app.get(
    "/v1/accounts/:address/portfolio",
    {
      config: { isPrivate: true },
      schema: {
        operationId: "getPortfolio",
        summary:
          "An account's classes, vault shares and loans, with value and return; only for the account itself and auditors",
        tags: ["accounts"],
        params: AccountParamsSchema,
        querystring: PortfolioQuerySchema,
        response: answers({ 200: PortfolioSchema }, 401, 403),
      },
    },
    async (request) => {
      const address = addressOf(request.params.address, "address");
      demandViewer(request, { accounts: [address] });
      return await sources.portfolio(address, request.query.method);
    },
  );

  app.get(
    "/v1/accounts/:address/flows",
    {
      config: { isPrivate: true },
      schema: {
        operationId: "listFlows",
        summary: "Everything that changed an account's shares, oldest first, with cost and gain",
        description: "Only classes. `…/tax/{year}/file` has the vault and the markets too, in forms for a tax return.",
        tags: ["accounts"],
        params: AccountParamsSchema,
        querystring: FlowsQuerySchema,
        response: answers({ 200: pageSchemaOf(FlowSchema) }, 401, 403),
      },
    },
    async (request) => {
      const { params, query } = request;
      const address = addressOf(params.address, "address");
      demandViewer(request, { accounts: [address] });
      const filter = {
        year: query.year === undefined ? undefined : Number(query.year),
        token: query.token === undefined ? undefined : addressOf(query.token, "token"),
        method: query.method,
      };
      return await pageOf(
        query.limit,
        (limit) => sources.flows(address, { limit, after: query.after }, filter),
        ({ key }) => key,
      );
    },
  );

  app.get(
    "/v1/accounts/:address/tax/:year",
    {
      config: { isPrivate: true },
      schema: {
        operationId: "getTaxYear",
        summary: "An account's taxable totals of one year, by settlement token",
        tags: ["accounts"],
        params: TaxParamsSchema,
        querystring: TaxQuerySchema,
        response: answers({ 200: TaxYearSchema }, 401, 403),
      },
    },
    async (request) => {
      const address = addressOf(request.params.address, "address");
      demandViewer(request, { accounts: [address] });
      return await sources.taxYear(address, Number(request.params.year), request.query.method);
    },
  );

  const text = { schema: Type.String() };
  const file = Type.Unsafe<Buffer>({
    description: "One row per event",
    content: { [WORKBOOK_TYPE]: text, "text/csv": text },
  });
  app.get(
    "/v1/accounts/:address/tax/:year/file",
    {
      config: { isPrivate: true },
      schema: {
        operationId: "getTaxFile",
        summary: "All that an account did in a year, in classes, vault and markets, for an adviser or a tax program",
        tags: ["accounts"],
        params: TaxParamsSchema,
        querystring: TaxFileQuerySchema,
        response: answers({ 200: file }, 401, 403),
      },
    },
    async (request, reply) => {
      const { params, query } = request;
      const address = addressOf(params.address, "address");
      demandViewer(request, { accounts: [address] });
      const books = await sources.taxBooks(address, Number(params.year), query.method);
      const { body, type, headers } = taxFileOf(books, query.form);
      return await reply.type(type).headers(headers).header("cache-control", "private, no-store").send(body);
    },
  );
}
