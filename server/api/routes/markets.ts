import { FacilityParamsSchema, NoQuerySchema, pageOf as pageSchemaOf } from "../../schemas/api.ts";
import {
  AccountPositionSchema,
  LiquidationSchema,
  MarketOutlookSchema,
  MarketParamsSchema,
  MarketPointSchema,
  MarketSchema,
  MarketsQuerySchema,
  PositionSchema,
  PositionsQuerySchema,
} from "../../schemas/markets.ts";
import { EventsQuerySchema } from "../../schemas/access.ts";
import type { Hex } from "../../protocol/bytes.ts";
import type { Api } from "../http.ts";
import { answers } from "../openapi.ts";
import { unknown } from "../problems.ts";
import type { Sources } from "../../readmodel/readmodel.ts";
import { demandViewer, maySee } from "../viewer.ts";
import { addressOf, beforeOf, flagOf, givenNumber, offsetPage, pageOf } from "./parameters.ts";

/** Lending markets and what accounts have in them. */
export function marketRoutes(app: Api, sources: Sources): void {
  const known = <T>(found: T | undefined, id: string): T => {
    if (found === undefined) throw unknown("Market", { id });
    return found;
  };

  app.get(
    "/v1/markets",
    {
      schema: {
        operationId: "listMarkets",
        summary: "Lending markets by id, with interest up to the current block",
        tags: ["markets"],
        querystring: MarketsQuerySchema,
        response: answers({ 200: pageSchemaOf(MarketSchema) }),
      },
    },
    ({ query }) => {
      const { after, collateralToken } = query;
      const token = collateralToken === undefined ? undefined : addressOf(collateralToken, "collateralToken");
      return pageOf(
        query.limit,
        (limit) => sources.markets({ limit, after: after as Hex | undefined }, token, flagOf(query.inDeployment)),
        ({ id }) => id,
      );
    },
  );

  app.get(
    "/v1/markets/:id",
    {
      schema: {
        operationId: "getMarket",
        summary: "One market",
        tags: ["markets"],
        params: MarketParamsSchema,
        querystring: NoQuerySchema,
        response: answers({ 200: MarketSchema }, 404),
      },
    },
    async ({ params }) => known(await sources.market(params.id as Hex), params.id),
  );

  app.get(
    "/v1/markets/:id/outlook",
    {
      schema: {
        operationId: "getMarketOutlook",
        summary: "When a market's loans are expected to be repaid, and what its depositors lose in two scenarios",
        tags: ["markets"],
        params: MarketParamsSchema,
        querystring: NoQuerySchema,
        response: answers({ 200: MarketOutlookSchema }, 404),
      },
    },
    async ({ params }) => known(await sources.marketOutlook(params.id as Hex), params.id),
  );

  app.get(
    "/v1/markets/:id/positions",
    {
      config: { isPrivate: true, isKeptWithoutViewer: true },
      schema: {
        operationId: "listMarketPositions",
        summary: "Positions in a market, oldest first; only the account itself and auditors see whose they are",
        tags: ["markets"],
        params: MarketParamsSchema,
        querystring: PositionsQuerySchema,
        response: answers({ 200: pageSchemaOf(PositionSchema) }, 404),
      },
    },
    async ({ params, query, viewer }) => {
      const after = givenNumber(query.after, "after");
      const page = await pageOf(
        query.limit,
        async (limit) => known(await sources.positions(params.id as Hex, { limit, after }), params.id),
        ({ positionIndex }) => String(positionIndex),
      );
      const masked = page.items.map((position) => {
        const { account } = position;
        return account !== null && maySee(viewer, { accounts: [account] }) ? position : { ...position, account: null };
      });
      return { ...page, items: masked };
    },
  );

  app.get(
    "/v1/accounts/:address/positions",
    {
      config: { isPrivate: true },
      schema: {
        operationId: "listAccountPositions",
        summary: "An account's positions in all markets, with their expected repayments; only for itself and auditors",
        tags: ["markets"],
        params: FacilityParamsSchema,
        querystring: PositionsQuerySchema,
        response: answers({ 200: pageSchemaOf(AccountPositionSchema) }, 401, 403, 404),
      },
    },
    async (request) => {
      const { params, query } = request;
      const address = addressOf(params.address, "address");
      demandViewer(request, { accounts: [address] });
      return offsetPage(query, await sources.accountPositions(address));
    },
  );

  app.get(
    "/v1/markets/:id/history",
    {
      schema: {
        operationId: "listMarketHistory",
        summary: "History of a market's interest rate and totals, newest first",
        tags: ["markets"],
        params: MarketParamsSchema,
        querystring: EventsQuerySchema,
        response: answers({ 200: pageSchemaOf(MarketPointSchema) }, 404),
      },
    },
    ({ params, query }) =>
      pageOf(
        query.limit,
        async (limit) => known(await sources.marketHistory(params.id as Hex, { limit, ...beforeOf(query) }), params.id),
        ({ eventId }) => eventId,
      ),
  );

  app.get(
    "/v1/markets/:id/liquidations",
    {
      config: { isPrivate: true, isKeptWithoutViewer: true },
      schema: {
        operationId: "listLiquidations",
        summary:
          "Liquidations in a market of 0.10.0 or earlier, newest first; only the borrower and auditors see whose they are",
        tags: ["markets"],
        params: MarketParamsSchema,
        querystring: EventsQuerySchema,
        response: answers({ 200: pageSchemaOf(LiquidationSchema) }, 404),
      },
    },
    async ({ params, query, viewer }) => {
      const page = await pageOf(
        query.limit,
        async (limit) => known(await sources.liquidations(params.id as Hex, { limit, ...beforeOf(query) }), params.id),
        ({ eventId }) => eventId,
      );
      const masked = page.items.map((done) => {
        const { borrower } = done;
        return borrower !== null && maySee(viewer, { accounts: [borrower] }) ? done : { ...done, borrower: null };
      });
      return { ...page, items: masked };
    },
  );
}
