import {
  BeforeQuerySchema,
  EpochDetailSchema,
  EpochParamsSchema,
  EpochSchema,
  NoQuerySchema,
  pageOf as pageSchemaOf,
} from "../../schemas/api.ts";
import { LastHourQuerySchema, LastHourSchema } from "../../schemas/lastHour.ts";
import type { Api } from "../http.ts";
import { answers } from "../openapi.ts";
import { unknown } from "../problems.ts";
import type { Sources } from "../../readmodel/readmodel.ts";
import { givenAddress, givenNumber, numberOf, pageOf } from "./parameters.ts";

/** The reports, epoch by epoch. */
export function telemetryRoutes(app: Api, sources: Sources): void {
  app.get(
    "/v1/epochs",
    {
      schema: {
        operationId: "listEpochs",
        summary: "Reported epochs, newest first",
        tags: ["telemetry"],
        querystring: BeforeQuerySchema,
        response: answers({ 200: pageSchemaOf(EpochSchema) }),
      },
    },
    ({ query }) => {
      const before = query.before === undefined ? undefined : numberOf(query.before, "before");
      return pageOf(
        query.limit,
        (limit) => sources.epochs({ limit, before }),
        (epoch) => epoch.epoch,
      );
    },
  );

  app.get(
    "/v1/epochs/:epoch",
    {
      schema: {
        operationId: "getEpoch",
        summary: "An epoch's report with its signatures and the path of its readings",
        tags: ["telemetry"],
        params: EpochParamsSchema,
        querystring: NoQuerySchema,
        response: answers({ 200: EpochDetailSchema }, 404),
      },
    },
    async ({ params }) => {
      const epoch = numberOf(params.epoch, "epoch");
      const detail = await sources.epoch(epoch);
      if (detail === undefined) throw unknown("Epoch", { epoch });
      return detail;
    },
  );

  app.get(
    "/v1/last-hour",
    {
      schema: {
        operationId: "getLastHour",
        summary:
          "Use and energy in the newest report, in total and by lot; can be limited to a facility or an operator",
        tags: ["telemetry"],
        querystring: LastHourQuerySchema,
        response: answers({ 200: LastHourSchema }),
      },
    },
    ({ query }) =>
      sources.lastHour(
        {
          facility: givenAddress(query.facility, "facility"),
          operator: givenAddress(query.operator, "operator"),
          isRunning: query.isRunning !== undefined,
        },
        Number(givenNumber(query.pageIndex, "pageIndex") ?? 0n),
      ),
  );
}
