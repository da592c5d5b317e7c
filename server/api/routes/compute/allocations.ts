import { BeforeQuerySchema, NoQuerySchema, pageOf as pageSchemaOf } from "../../../schemas/api.ts";
import {
  AllocationDetailSchema,
  AllocationHourParamsSchema,
  AllocationHourSchema,
  AllocationParamsSchema,
  HourProofSchema,
} from "../../../schemas/compute/allocation.ts";
import { AllocationSchema, type Allocation } from "../../../schemas/compute/holdings.ts";
import { SeriesParamsSchema } from "../../../schemas/compute/series.ts";
import type { ComputeSources } from "../../../readmodel/compute/sources.ts";
import type { Api } from "../../http.ts";
import { answers } from "../../openapi.ts";
import { unknown } from "../../problems.ts";
import { maySee } from "../../viewer.ts";
import { beforeOf, numberOf, pageOf } from "../parameters.ts";

/** An allocation without its user and key, unless the viewer is the user, one of its hosts or an auditor. */
function masked<T extends Allocation>(one: T, viewer: Parameters<typeof maySee>[0], hosts: readonly string[]): T {
  return maySee(viewer, { accounts: [...hosts, one.user ?? ""] }) ? one : { ...one, user: null, accessKey: null };
}

/** The allocations of the compute market, and what their devices did. */
export function allocationRoutes(app: Api, sources: ComputeSources): void {
  app.get(
    "/v1/compute/series/:seriesId/allocations",
    {
      config: { isPrivate: true },
      schema: {
        operationId: "listSeriesAllocations",
        summary: "Allocations of a series, newest first; only the user, the operator and auditors see user and key",
        tags: ["compute"],
        params: SeriesParamsSchema,
        querystring: BeforeQuerySchema,
        response: answers({ 200: pageSchemaOf(AllocationSchema) }, 404),
      },
    },
    async ({ params, query, viewer }) => {
      const hosts = await sources.hostsOf(params.seriesId);
      if (hosts === undefined) throw unknown("Series", params);
      const page = await pageOf(
        query.limit,
        (limit) => sources.allocations(params, { limit, ...beforeOf(query) }),
        ({ eventId }) => eventId,
      );
      return { ...page, items: page.items.map((one) => masked(one, viewer, hosts)) };
    },
  );

  app.get(
    "/v1/compute/allocations/:allocationId",
    {
      config: { isPrivate: true },
      schema: {
        operationId: "getAllocation",
        summary: "One allocation with its bastion and the cost of a stop; user and key are shown as in the list",
        tags: ["compute"],
        params: AllocationParamsSchema,
        querystring: NoQuerySchema,
        response: answers({ 200: AllocationDetailSchema }, 404),
      },
    },
    async ({ params, viewer }) => {
      const found = await sources.allocation(params.allocationId);
      if (found === undefined) throw unknown("Allocation", params);
      return masked(found, viewer, (await sources.hostsOf(found.series.seriesId)) ?? []);
    },
  );

  app.get(
    "/v1/compute/allocations/:allocationId/hours",
    {
      schema: {
        operationId: "listAllocationHours",
        summary: "What the devices of an allocation did in each of its hours that has begun, newest first",
        tags: ["compute"],
        params: AllocationParamsSchema,
        querystring: BeforeQuerySchema,
        response: answers({ 200: pageSchemaOf(AllocationHourSchema) }, 404),
      },
    },
    ({ params, query }) =>
      pageOf(
        query.limit,
        async (limit) => {
          const hours = await sources.allocationHours(params.allocationId, { limit, ...beforeOf(query) });
          if (hours === undefined) throw unknown("Allocation", params);
          return hours;
        },
        ({ hourAt }) => hourAt,
      ),
  );

  app.get(
    "/v1/compute/allocations/:allocationId/hours/:hourAt/proof",
    {
      schema: {
        operationId: "getHourProof",
        summary: "The report's header and the leaves that show an allocation's missing time, for ComputeMarket.prove",
        tags: ["compute"],
        params: AllocationHourParamsSchema,
        querystring: NoQuerySchema,
        response: answers({ 200: HourProofSchema }, 404),
      },
    },
    async ({ params }) => {
      const proof = await sources.hourProof(params.allocationId, numberOf(params.hourAt, "hourAt"));
      if (proof === undefined) throw unknown("Epoch", params);
      return proof;
    },
  );
}
