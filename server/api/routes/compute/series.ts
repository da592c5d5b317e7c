import { BeforeQuerySchema, NoQuerySchema, pageOf as pageSchemaOf } from "../../../schemas/api.ts";
import { ListingSchema, ListingsQuerySchema } from "../../../schemas/compute/holdings.ts";
import {
  ProviderCheckSchema,
  SeriesDaySchema,
  SeriesHourSchema,
  SeriesHoursQuerySchema,
  SeriesParamsSchema,
  SeriesQuerySchema,
  SeriesSchema,
} from "../../../schemas/compute/series.ts";
import type { ComputeSources } from "../../../readmodel/compute/sources.ts";
import type { Api } from "../../http.ts";
import { answers } from "../../openapi.ts";
import { unknown } from "../../problems.ts";
import { beforeOf, flagOf, givenAddress, givenNumber, offsetPage, pageOf } from "../parameters.ts";

/** The series of the compute market, and the rights that are listed for resale. */
export function seriesRoutes(app: Api, sources: ComputeSources): void {
  const known = <T>(found: T | undefined, { seriesId }: { seriesId: string }): T => {
    if (found === undefined) throw unknown("Series", { seriesId });
    return found;
  };

  app.get(
    "/v1/compute/series",
    {
      schema: {
        operationId: "listSeries",
        summary: "Series of GPU-hours, newest first; an open one has hours that are not over",
        tags: ["compute"],
        querystring: SeriesQuerySchema,
        response: answers({ 200: pageSchemaOf(SeriesSchema) }),
      },
    },
    ({ query }) => {
      const filter = {
        model: query.model,
        lotId: givenNumber(query.lotId, "lotId"),
        seller: givenAddress(query.seller, "seller"),
        isOpen: flagOf(query.isOpen),
      };
      return pageOf(
        query.limit,
        (limit) => sources.seriesList({ limit, ...beforeOf(query) }, filter),
        ({ eventId }) => eventId,
      );
    },
  );

  app.get(
    "/v1/compute/series/:seriesId",
    {
      schema: {
        operationId: "getSeries",
        summary: "One series: terms, supply, funds, price, floor, auction and maintenance",
        tags: ["compute"],
        params: SeriesParamsSchema,
        querystring: NoQuerySchema,
        response: answers({ 200: SeriesSchema }, 404),
      },
    },
    async ({ params }) => known(await sources.series(params.seriesId), params),
  );

  app.get(
    "/v1/compute/series/:seriesId/provider",
    {
      config: { isLive: true },
      schema: {
        operationId: "getSeriesProvider",
        summary: "Whether the provider of a series, which lets buyers in, is running",
        tags: ["compute"],
        params: SeriesParamsSchema,
        querystring: NoQuerySchema,
        response: answers({ 200: ProviderCheckSchema }, 404),
      },
    },
    async ({ params }) => known(await sources.provider(params.seriesId), params),
  );

  app.get(
    "/v1/compute/series/:seriesId/hours",
    {
      schema: {
        operationId: "listSeriesHours",
        summary: "The GPUs that are sold, used and free in each hour of a series, and its posted prices",
        tags: ["compute"],
        params: SeriesParamsSchema,
        querystring: SeriesHoursQuerySchema,
        response: answers({ 200: pageSchemaOf(SeriesHourSchema) }, 404),
      },
    },
    async ({ params, query }) => offsetPage(query, known(await sources.hours(params.seriesId), params)),
  );

  app.get(
    "/v1/compute/series/:seriesId/days",
    {
      schema: {
        operationId: "listSeriesDays",
        summary: "The settled days of a series, newest first: income, refunds and missing time",
        tags: ["compute"],
        params: SeriesParamsSchema,
        querystring: BeforeQuerySchema,
        response: answers({ 200: pageSchemaOf(SeriesDaySchema) }, 404),
      },
    },
    ({ params, query }) =>
      pageOf(
        query.limit,
        async (limit) => known(await sources.days(params.seriesId, { limit, ...beforeOf(query) }), params),
        ({ dayAt }) => dayAt,
      ),
  );

  app.get(
    "/v1/compute/listings",
    {
      schema: {
        operationId: "listListings",
        summary: "Rights that can be bought from their holders, newest first; a page may be shorter than its limit",
        tags: ["compute"],
        querystring: ListingsQuerySchema,
        response: answers({ 200: pageSchemaOf(ListingSchema) }),
      },
    },
    async ({ query }) => {
      const filter = { seriesId: query.seriesId, seller: givenAddress(query.seller, "seller") };
      const page = await pageOf(
        query.limit,
        (limit) => sources.listings({ limit, ...beforeOf(query) }, filter),
        ({ eventId }) => eventId,
      );
      // A seller must also see the listings that it cannot serve now: they revive if it gets the right again.
      return filter.seller === undefined ? { ...page, items: page.items.filter(({ gpuCount }) => gpuCount > 0) } : page;
    },
  );
}
