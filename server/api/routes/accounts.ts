import type { FastifyReply, FastifyRequest } from "fastify";
import { HistoryQuerySchema, HistoryRowSchema } from "../../schemas/accountHistory.ts";
import { FacilityParamsSchema, pageOf as pageSchemaOf } from "../../schemas/api.ts";
import { HolderSchema, HoldersQuerySchema } from "../../schemas/facilities.ts";
import {
  AccountParamsSchema,
  FlowSchema,
  FlowsQuerySchema,
  PortfolioQuerySchema,
  PortfolioSchema,
  TaxCsvQuerySchema,
  TaxParamsSchema,
  TaxPdfQuerySchema,
  TaxQuerySchema,
  TaxYearSchema,
  type BasisMethod,
} from "../../schemas/money.ts";
import { ProfileSchema, ProfilesQuerySchema } from "../../schemas/profiles.ts";
import type { TaxForm } from "../../schemas/taxForms.ts";
import { clientOf, type Api } from "../http.ts";
import { answers, document } from "../openapi.ts";
import { openDocumentTurns, type Documents } from "../papers/documentTurns.ts";
import { unknown } from "../problems.ts";
import type { Sources } from "../../readmodel/readmodel.ts";
import { taxFileHeaders, taxFileOf } from "../tables/taxFile.ts";
import { WORKBOOK_TYPE } from "../tables/workbook.ts";
import { demandViewer } from "../viewer.ts";
import { addressOf, pageOf } from "./parameters.ts";

/** The names of accounts, and the private routes: holders, and an account's portfolio, flows and taxable sums. */
export function accountRoutes(app: Api, sources: Sources, documents: Documents): void {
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
      const facility = await sources.facility(address, { hasHolders: false });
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
      config: { isPrivate: true, isKeptForViewer: true },
      schema: {
        operationId: "getPortfolio",
        summary: "An account's classes and loans, with value and return; only for the account itself and auditors",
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
        description: "Only classes. `…/history` has the markets and an older deployment's vaults too.",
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
    "/v1/accounts/:address/history",
    {
      config: { isPrivate: true },
      schema: {
        operationId: "listAccountHistory",
        summary: "All that an account did in classes and markets, oldest first; only for itself and auditors",
        tags: ["accounts"],
        params: AccountParamsSchema,
        querystring: HistoryQuerySchema,
        response: answers({ 200: pageSchemaOf(HistoryRowSchema) }, 401, 403),
      },
    },
    async (request) => {
      const { params, query } = request;
      const address = addressOf(params.address, "address");
      demandViewer(request, { accounts: [address] });
      return await pageOf(
        query.limit,
        (limit) => sources.accountHistory(address, { limit, after: query.after }, query.method),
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

  const giveTaxFile = async (request: TaxRequest, reply: FastifyReply, form: TaxForm) => {
    const { params, query } = request;
    const address = addressOf(params.address, "address");
    demandViewer(request, { accounts: [address] });
    const { body, type, headers } = taxFileOf(await sources.taxBooks(address, Number(params.year), query.method), form);
    return await reply.type(type).headers(headers).header("cache-control", "private, no-store").send(body);
  };

  app.get(
    "/v1/accounts/:address/tax/:year.xlsx",
    {
      config: { isPrivate: true },
      schema: {
        operationId: "getTaxWorkbook",
        summary: "All that an account did in a year, in classes and markets, as a workbook for a tax adviser",
        tags: ["accounts"],
        params: TaxParamsSchema,
        querystring: TaxQuerySchema,
        response: answers({ 200: document<Buffer>(WORKBOOK_TYPE, "One row per event, and the totals") }, 401, 403),
      },
    },
    (request, reply) => giveTaxFile(request, reply, "excel"),
  );

  app.get(
    "/v1/accounts/:address/tax/:year.csv",
    {
      config: { isPrivate: true },
      schema: {
        operationId: "getTaxCsv",
        summary: "The same year as CSV: for a spreadsheet, or for the import of Koinly or CoinTracking",
        tags: ["accounts"],
        params: TaxParamsSchema,
        querystring: TaxCsvQuerySchema,
        response: answers({ 200: document<Buffer>("text/csv", "Dates in UTC, amounts in whole tokens") }, 401, 403),
      },
    },
    (request, reply) => giveTaxFile(request, reply, request.query.form),
  );

  const inTurn = openDocumentTurns();
  app.get(
    "/v1/accounts/:address/tax/:year.pdf",
    {
      config: { isPrivate: true },
      schema: {
        operationId: "getTaxPdf",
        summary: "The same year as a printable statement (PDF), in English or Japanese",
        tags: ["accounts"],
        params: TaxParamsSchema,
        querystring: TaxPdfQuerySchema,
        response: answers({ 200: document<Buffer>("application/pdf", "A4 pages") }, 401, 403),
      },
    },
    async (request, reply) => {
      const { params, query } = request;
      const address = addressOf(params.address, "address");
      demandViewer(request, { accounts: [address] });
      const year = await sources.taxBooks(address, Number(params.year), query.method);
      const books = { ...year, ...(await sources.closingOf(year.sums)) };
      const pdf = await inTurn(clientOf(request), () => documents.run("statementPdf", books, query.language ?? "en"));
      reply.type("application/pdf").headers(taxFileHeaders(books.sums, ".pdf"));
      return await reply.header("cache-control", "private, no-store").send(Buffer.from(pdf));
    },
  );
}

type TaxRequest = FastifyRequest & { params: { address: string; year: string }; query: { method: BasisMethod } };
