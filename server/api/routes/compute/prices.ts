import { pageOf as pageSchemaOf } from "../../../schemas/api.ts";
import {
  CurvePointSchema,
  CurvesQuerySchema,
  ForwardPointSchema,
  ForwardsQuerySchema,
  SpotPriceSchema,
  SpotPricesQuerySchema,
} from "../../../schemas/compute/curves.ts";
import { MatchQuerySchema, MatchSchema } from "../../../schemas/compute/match.ts";
import { DAY_SEC, HOUR_SEC } from "../../../protocol/units.ts";
import type { ComputeSources } from "../../../readmodel/compute/sources.ts";
import type { Api } from "../../http.ts";
import { answers } from "../../openapi.ts";
import { unknown } from "../../problems.ts";
import { beforeOf, flagOf, givenAddress, givenNumber, offsetPage } from "../parameters.ts";

/** What the hours of a GPU model cost: for a request, in the past, now and ahead. */
export function priceRoutes(app: Api, sources: ComputeSources): void {
  const known = <T>(found: T | undefined, { model }: { model: string }): T => {
    if (found === undefined) throw unknown("Model", { name: model });
    return found;
  };

  app.get(
    "/v1/compute/match",
    {
      config: { budgeted: true },
      schema: {
        operationId: "matchHours",
        summary: "The cheapest purchases that meet a request for GPU-hours, for ComputeMarket.buy; nothing is reserved",
        tags: ["compute"],
        querystring: MatchQuerySchema,
        response: answers({ 200: MatchSchema }, 404, 422),
      },
    },
    async ({ query }) => {
      const found = await sources.match({
        model: query.model,
        gpuCount: Number(query.gpuCount),
        hourCount: Number(query.hourCount),
        fromAt: givenNumber(query.fromAt, "fromAt"),
        countries: query.countries?.split(","),
        minInterconnect: query.minInterconnect,
        minEvidenceClass: Number(query.minEvidenceClass ?? 0),
        maxPriceAssets: query.maxPriceAssets === undefined ? undefined : BigInt(query.maxPriceAssets),
        minGpuHoursPerMWh: givenNumber(query.minGpuHoursPerMWh, "minGpuHoursPerMWh"),
        isOneSite: flagOf(query.isOneSite),
        isUnbroken: flagOf(query.isUnbroken),
        allowsSilent: flagOf(query.allowsSilent),
        minAvailabilityBps: Number(query.minAvailabilityBps ?? 0),
        isHosted: flagOf(query.isHosted),
        buyer: givenAddress(query.buyer, "buyer"),
      });
      return known(found, query);
    },
  );

  app.get(
    "/v1/compute/prices",
    {
      schema: {
        operationId: "listSpotPrices",
        summary: "What was paid on the spot for a GPU model, by hour or day, newest first; a page spans `limit` steps",
        tags: ["compute"],
        querystring: SpotPricesQuerySchema,
        response: answers({ 200: pageSchemaOf(SpotPriceSchema) }, 404),
      },
    },
    async ({ query }) => {
      const page = { limit: Number(query.limit), ...beforeOf(query) };
      return known(await sources.spotPrices(query.model, query.step === "day" ? DAY_SEC : HOUR_SEC, page), query);
    },
  );

  app.get(
    "/v1/compute/curves",
    {
      config: { budgeted: { with: "hourAt" } },
      schema: {
        operationId: "listSupplyAndDemand",
        summary: "Supply and demand of a GPU model by price, in one hour; by default the next",
        tags: ["compute"],
        querystring: CurvesQuerySchema,
        response: answers({ 200: pageSchemaOf(CurvePointSchema) }, 404, 422),
      },
    },
    async ({ query }) =>
      offsetPage(query, known(await sources.curves(query.model, givenNumber(query.hourAt, "hourAt")), query)),
  );

  app.get(
    "/v1/compute/forwards",
    {
      schema: {
        operationId: "listForwardPrices",
        summary: "The forward curve of a GPU model: its auctions by window, earliest first",
        tags: ["compute"],
        querystring: ForwardsQuerySchema,
        response: answers({ 200: pageSchemaOf(ForwardPointSchema) }, 404),
      },
    },
    async ({ query }) => offsetPage(query, known(await sources.forwards(query.model), query)),
  );
}
