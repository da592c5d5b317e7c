import { FacilityParamsSchema, NoQuerySchema, pageOf as pageSchemaOf } from "../../schemas/api.ts";
import { HistoryEventSchema, HistoryQuerySchema, ReserveSchema, ReservesQuerySchema } from "../../schemas/history.ts";
import { CurrencySchema } from "../../schemas/money.ts";
import { reserveKey } from "../../readmodel/facility/reserves.ts";
import type { Api } from "../http.ts";
import { answers } from "../openapi.ts";
import { HttpProblem, unknown } from "../problems.ts";
import type { Sources } from "../../readmodel/readmodel.ts";
import { addressOf, numberOf, pageOf } from "./parameters.ts";

/** The data with which anyone can check the payments: a facility's events, the tokens, and the reserves of all contracts. */
export function historyRoutes(app: Api, sources: Sources): void {
  app.get(
    "/v1/facilities/:address/events",
    {
      schema: {
        operationId: "listFacilityEvents",
        summary: "The events of a facility and its classes, oldest first; its payments can be recomputed from them",
        tags: ["facilities"],
        params: FacilityParamsSchema,
        querystring: HistoryQuerySchema,
        response: answers({ 200: pageSchemaOf(HistoryEventSchema) }, 404),
      },
    },
    ({ params, query }) => {
      const address = addressOf(params.address, "address");
      const after = query.after === undefined ? undefined : numberOf(query.after, "after");
      return pageOf(
        query.limit,
        async (limit) => {
          const events = await sources.history(address, { limit, after });
          if (events === undefined) throw unknown("Facility", { address });
          return events;
        },
        ({ eventId }) => eventId,
      );
    },
  );

  app.get(
    "/v1/currencies",
    {
      schema: {
        operationId: "listCurrencies",
        summary: "The tokens that facilities may use, with their exchange rates; the settlement token is first",
        tags: ["facilities"],
        querystring: NoQuerySchema,
        response: answers({ 200: pageSchemaOf(CurrencySchema) }),
      },
    },
    async () => ({ items: await sources.currencies(), next: null }),
  );

  app.get(
    "/v1/reserves",
    {
      config: { budgeted: true },
      schema: {
        operationId: "listReserves",
        summary: "What each contract owes by its own books, compared with the tokens it holds; by address",
        tags: ["facilities"],
        querystring: ReservesQuerySchema,
        response: answers({ 200: pageSchemaOf(ReserveSchema) }),
      },
    },
    ({ query }) => {
      const after = query.after
        ?.split("-")
        .map((part) => addressOf(part, "after"))
        .join("-");
      return pageOf(
        query.limit,
        async (limit) => {
          const reserves = await sources.reserves({ limit, after });
          if (reserves !== undefined) return reserves;
          throw new HttpProblem(
            400,
            "Request_Invalid",
            `after ${after} is not a contract in this list; give the value of next from the page before`,
            {
              after: String(after),
            },
          );
        },
        (reserve) => reserveKey(reserve, sources.deployment().addresses),
      );
    },
  );
}
