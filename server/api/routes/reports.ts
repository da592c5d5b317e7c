import type { FastifyReply, FastifyRequest } from "fastify";
import { LRUCache } from "lru-cache";
import type { Config } from "../../base/config.ts";
import { FacilityParamsSchema, NoQuerySchema, pageOf as pageSchemaOf } from "../../schemas/api.ts";
import {
  MonthlyReportSchema,
  ReportListSchema,
  ReportParamsSchema,
  type MonthlyReport,
} from "../../schemas/reports.ts";
import { tagOf } from "../answering.ts";
import { clientOf, type Api } from "../http.ts";
import { answers, document } from "../openapi.ts";
import { openDocumentTurns, type Documents } from "../papers/documentTurns.ts";
import { unknown } from "../problems.ts";
import { reportCsv } from "../reportTable.ts";
import { workbookHeaders } from "../tables/table.ts";
import { WORKBOOK_TYPE } from "../tables/workbook.ts";
import type { Sources } from "../../readmodel/readmodel.ts";
import { addressOf } from "./parameters.ts";

/** The number of files that are cached. The report of a month that is over never changes. */
const KEPT_COUNT = 64;

const TYPES = { csv: "text/csv; charset=utf-8; header=present", pdf: "application/pdf", xlsx: WORKBOOK_TYPE };

/** A report as a file of one kind. */
interface Paper<Content> {
  readonly ending: keyof typeof TYPES;
  readonly report: MonthlyReport;
  /** All that the file depends on, if that is more than the report. */
  readonly input?: unknown;
  readonly make: () => Content | Promise<Content>;
}

/** Monthly reports for a facility's investors. */
export function reportRoutes(
  app: Api,
  sources: Sources,
  documents: Documents,
  { publicUrl }: Pick<Config, "publicUrl">,
): void {
  const inTurn = openDocumentTurns();
  const monthAt = async <Name extends "report" | "reportFacts">(
    name: Name,
    params: { address: string; month: string },
  ) => {
    const address = addressOf(params.address, "address");
    const found = await sources[name](address, params.month);
    if (found === undefined) throw unknown("Report", { address, month: params.month });
    return found as NonNullable<Awaited<ReturnType<Sources[Name]>>>;
  };
  const headersOf = ({ facility, name, month }: MonthlyReport, ending: string): Record<string, string> => {
    if (ending === "xlsx") return workbookHeaders(name, `report ${month}`);
    const file = `rackbond-${facility.slice(2, 10).toLowerCase()}-${month}.${ending}`;
    return { "content-disposition": `attachment; filename="${file}"` };
  };

  // Files by the digest of their report, which includes its block. So the files of a past month outlast new blocks.
  const kept = new LRUCache<string, Promise<unknown>>({ max: KEPT_COUNT });
  const fileOf = async <Content>(
    { ending, report, input = report, make }: Paper<Content>,
    request: FastifyRequest,
    reply: FastifyReply,
  ): Promise<Content> => {
    const text = JSON.stringify(input, (_, value: unknown) => (typeof value === "bigint" ? String(value) : value));
    const etag = tagOf(`${ending} ${text}`);
    let content = kept.get(etag) as Promise<Content> | undefined;
    if (content === undefined) {
      content = inTurn(clientOf(request), async () => await make());
      kept.set(etag, content);
      content.catch(() => kept.delete(etag)); // those who wait for it get the error
    }
    const file = await content;
    reply.type(TYPES[ending]).headers({ ...headersOf(report, ending), etag, "x-block-number": report.block });
    return file;
  };

  app.get(
    "/v1/facilities/:address/reports",
    {
      schema: {
        operationId: "listReports",
        summary: "Months for which a facility has a report, newest first",
        tags: ["facilities"],
        params: FacilityParamsSchema,
        querystring: NoQuerySchema,
        response: answers({ 200: pageSchemaOf(ReportListSchema) }, 404),
      },
    },
    async ({ params }) => {
      const address = addressOf(params.address, "address");
      const items = await sources.reports(address);
      if (items === undefined) throw unknown("Facility", { address });
      return { items, next: null };
    },
  );

  for (const ending of ["", ".json"] as const)
    app.get(
      `/v1/facilities/:address/reports/:month${ending}`,
      {
        config: { readsDocuments: true }, // the energy budget comes from the prospectus
        schema: {
          operationId: ending === "" ? "getReport" : "getReportFile",
          summary: "A facility's monthly report for its investors",
          tags: ["facilities"],
          params: ReportParamsSchema,
          querystring: NoQuerySchema,
          response: answers({ 200: MonthlyReportSchema }, 404),
        },
      },
      ({ params }) => monthAt("report", params),
    );

  app.get(
    "/v1/facilities/:address/reports/:month.csv",
    {
      config: { isPaper: true, readsDocuments: true },
      schema: {
        operationId: "getReportCsv",
        summary: "The monthly report as a table (CSV)",
        tags: ["facilities"],
        params: ReportParamsSchema,
        querystring: NoQuerySchema,
        response: answers({ 200: document<string>("text/csv", "One line per figure, with its section and unit") }, 404),
      },
    },
    async (request, reply) => {
      const report = await monthAt("report", request.params);
      return await fileOf({ ending: "csv", report, make: () => reportCsv(report) }, request, reply);
    },
  );

  app.get(
    "/v1/facilities/:address/reports/:month.xlsx",
    {
      config: { isPaper: true, readsDocuments: true },
      schema: {
        operationId: "getReportWorkbook",
        summary: "The monthly report as an Excel workbook",
        tags: ["facilities"],
        params: ReportParamsSchema,
        querystring: NoQuerySchema,
        response: answers(
          { 200: document<Buffer>(WORKBOOK_TYPE, "One line per figure, with its section and unit") },
          404,
        ),
      },
    },
    async (request, reply) => {
      const report = await monthAt("report", request.params);
      const make = async () => Buffer.from(await documents.run("reportWorkbook", report));
      return await fileOf({ ending: "xlsx", report, make }, request, reply);
    },
  );

  app.get(
    "/v1/facilities/:address/reports/:month.pdf",
    {
      config: { isPaper: true, readsDocuments: true },
      schema: {
        operationId: "getReportPdf",
        summary: "The monthly report as a printable document (PDF)",
        tags: ["facilities"],
        params: ReportParamsSchema,
        querystring: NoQuerySchema,
        response: answers({ 200: document<Buffer>("application/pdf", "A4 pages") }, 404),
      },
    },
    async (request, reply) => {
      const facts = await monthAt("reportFacts", request.params);
      const portalUrl = (publicUrl ?? `${request.protocol}://${request.host}`).replace(/\/$/, "");
      const make = async () => Buffer.from(await documents.run("reportPdf", facts, portalUrl));
      return await fileOf({ ending: "pdf", report: facts.report, input: [facts, portalUrl], make }, request, reply);
    },
  );
}
