import {
  LotMeterSchema,
  LotParamsSchema,
  LotSchema,
  MetersQuerySchema,
  NoQuerySchema,
  pageOf as pageSchemaOf,
} from "../../schemas/api.ts";
import { LotsQuerySchema } from "../../schemas/registry.ts";
import type { Hex } from "../../protocol/bytes.ts";
import type { Api } from "../http.ts";
import { answers } from "../openapi.ts";
import { unknown } from "../problems.ts";
import type { Sources } from "../../readmodel/readmodel.ts";
import { flagOf, givenAddress, givenNumber, numberOf, pageOf, rangeOf } from "./parameters.ts";

/** Lots and their meters. */
export function lotRoutes(app: Api, sources: Sources): void {
  app.get(
    "/v1/lots",
    {
      schema: {
        operationId: "listLots",
        summary: "Lots by id; can be limited to an operator, site, model, facility or evidence class",
        tags: ["lots"],
        querystring: LotsQuerySchema,
        response: answers({ 200: pageSchemaOf(LotSchema) }),
      },
    },
    ({ query }) => {
      const filter = {
        siteId: givenNumber(query.siteId, "siteId"),
        operator: givenAddress(query.operator, "operator"),
        modelId: query.modelId as Hex | undefined,
        facility: givenAddress(query.facility, "facility"),
        offeredTo: givenAddress(query.offeredTo, "offeredTo"),
        isFrozen: flagOf(query.isFrozen),
        isRetired: flagOf(query.isRetired),
        isCounted: flagOf(query.isCounted),
        evidenceClass: query.evidenceClass === undefined ? undefined : Number(query.evidenceClass),
      };
      return pageOf(
        query.limit,
        (limit) => sources.lots({ limit, after: givenNumber(query.after, "after") }, filter),
        (lot) => lot.lotId,
      );
    },
  );

  app.get(
    "/v1/lots/:lotId",
    {
      schema: {
        operationId: "getLot",
        summary: "One lot",
        tags: ["lots"],
        params: LotParamsSchema,
        querystring: NoQuerySchema,
        response: answers({ 200: LotSchema }, 404),
      },
    },
    async ({ params }) => {
      const lotId = numberOf(params.lotId, "lotId");
      const lot = await sources.lot(lotId);
      if (lot === undefined) throw unknown("Lot", { lotId });
      return lot;
    },
  );

  app.get(
    "/v1/lots/:lotId/meters",
    {
      schema: {
        operationId: "listMeters",
        summary: "Cumulative meter and figures of a lot by hour or day, for a range of epochs that includes both ends",
        description:
          "With `step=day`, an item is a UTC day or the part of it in the range, and `epoch` is its last hour. For the next page, pass `next` as `from`.",
        tags: ["lots"],
        params: LotParamsSchema,
        querystring: MetersQuerySchema,
        response: answers({ 200: pageSchemaOf(LotMeterSchema) }, 404),
      },
    },
    async ({ params, query }) => {
      const lotId = numberOf(params.lotId, "lotId");
      const { fromEpoch, toEpoch } = rangeOf(query);
      return await pageOf(
        query.limit,
        async (limit) => {
          const meters = await sources.meters(lotId, { fromEpoch, toEpoch, limit }, query.step);
          if (meters === undefined) throw unknown("Lot", { lotId });
          return meters;
        },
        (record) => String(BigInt(record.epoch) + 1n), // the first epoch that is not on this page
      );
    },
  );
}
