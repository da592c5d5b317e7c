import type { Sources } from "../../readmodel/readmodel.ts";
import { LotParamsSchema, NoQuerySchema } from "../../schemas/api.ts";
import { keepMonths, RecordQuerySchema, RecordRowsSchema, RecordSchema } from "../../schemas/record.ts";
import { formOf } from "../answering.ts";
import type { Api } from "../http.ts";
import { answers } from "../openapi.ts";
import { unknown } from "../problems.ts";
import { numberOf } from "./parameters.ts";

/** A lot's service record. Days are added in the background, so its answers can change within a block. */
export function recordRoutes(app: Api, sources: Pick<Sources, "record" | "recordRows">): void {
  app.get(
    "/v1/lots/:lotId/record",
    {
      config: { isLive: true },
      schema: {
        operationId: "getLotRecord",
        summary: "A lot's service record in its Final days: totals, unknown hours and the hosts with the most downtime",
        tags: ["lots"],
        params: LotParamsSchema,
        querystring: NoQuerySchema,
        response: answers({ 200: RecordSchema }, 404),
      },
    },
    async ({ params }) => {
      const lotId = numberOf(params.lotId, "lotId");
      const record = await sources.record(lotId);
      if (record === undefined) throw unknown("Lot", { lotId });
      return record;
    },
  );

  app.get(
    "/v1/lots/:lotId/record/gpus",
    {
      config: { isLive: true },
      schema: {
        operationId: "listRecordRows",
        summary: "The service record of each GPU of a lot, the most downtime first",
        description:
          "`sort` puts the largest figure first, or the lowest index, and `isReversed` turns that round. With `hasMonths=true`, a GPU's months follow its row, and a page can have fewer GPUs than `limit`. A CSV file or workbook then has only the months, so that its columns add up; the CSV is the file of `rackbond audit --record`.",
        tags: ["lots"],
        params: LotParamsSchema,
        querystring: RecordQuerySchema,
        response: answers({ 200: RecordRowsSchema }, 404),
      },
    },
    async (request) => {
      const { params, query } = request;
      const lotId = numberOf(params.lotId, "lotId");
      const rows = await sources.recordRows(lotId, query);
      if (rows === undefined) throw unknown("Lot", { lotId });
      return query.hasMonths === "true" && formOf(request) !== "json"
        ? { ...rows, items: keepMonths(rows.items) }
        : rows;
    },
  );
}
