import {
  AfterQuerySchema,
  FacilityParamsSchema,
  LotParamsSchema,
  pageOf as pageSchemaOf,
} from "../../../schemas/api.ts";
import { IncomeMonthSchema } from "../../../schemas/compute/income.ts";
import type { ComputeSources } from "../../../readmodel/compute/sources.ts";
import type { Api } from "../../http.ts";
import { answers } from "../../openapi.ts";
import { unknown } from "../../problems.ts";
import { addressOf, numberOf, offsetPage } from "../parameters.ts";

/** What lots and facilities have earned, by category. */
export function incomeRoutes(app: Api, sources: ComputeSources): void {
  app.get(
    "/v1/lots/:lotId/income",
    {
      schema: {
        operationId: "listLotIncome",
        summary: "A lot's income by month and category, newest first, whoever got it",
        tags: ["lots"],
        params: LotParamsSchema,
        querystring: AfterQuerySchema,
        response: answers({ 200: pageSchemaOf(IncomeMonthSchema) }, 404),
      },
    },
    async ({ params, query }) => {
      const months = await sources.lotIncome(numberOf(params.lotId, "lotId"));
      if (months === undefined) throw unknown("Lot", params);
      return offsetPage(query, months);
    },
  );

  app.get(
    "/v1/facilities/:address/income",
    {
      schema: {
        operationId: "listFacilityIncome",
        summary: "A facility's income by month and category, newest first",
        tags: ["facilities"],
        params: FacilityParamsSchema,
        querystring: AfterQuerySchema,
        response: answers({ 200: pageSchemaOf(IncomeMonthSchema) }, 404),
      },
    },
    async ({ params, query }) => {
      const months = await sources.facilityIncome(addressOf(params.address, "address"));
      if (months === undefined) throw unknown("Facility", params);
      return offsetPage(query, months);
    },
  );
}
