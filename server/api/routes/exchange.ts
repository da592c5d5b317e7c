import { NoQuerySchema, pageOf as pageSchemaOf } from "../../schemas/api.ts";
import {
  FillSchema,
  FillsQuerySchema,
  IndexDaySchema,
  IndexParamsSchema,
  OrderParamsSchema,
  OrderSchema,
  OrdersQuerySchema,
  PriceSchema,
  PricesQuerySchema,
  SignedOrderSchema,
} from "../../schemas/exchange.ts";
import { EventsQuerySchema } from "../../schemas/access.ts";

import type { Hex } from "../../protocol/bytes.ts";
import type { Api } from "../http.ts";
import { answers } from "../openapi.ts";
import { unknown } from "../problems.ts";
import type { Sources } from "../../readmodel/readmodel.ts";
import { demandViewer } from "../viewer.ts";
import { addressOf, beforeOf, givenAddress, pageOf } from "./parameters.ts";

const LIMITS = { rateLimit: { max: 60, timeWindow: 60_000 } };

/** Orders, trades, and the prices of classes and compute. */
export function exchangeRoutes(app: Api, sources: Sources): void {
  app.get(
    "/v1/orders",
    {
      config: { isLive: true },
      schema: {
        operationId: "listOrders",
        summary: "Orders, newest first: only those that can be filled, or all with status=all",
        tags: ["exchange"],
        querystring: OrdersQuerySchema,
        response: answers({ 200: pageSchemaOf(OrderSchema) }),
      },
    },
    ({ query }) => {
      const { side, status } = query;
      const filter = {
        shareToken: givenAddress(query.shareToken, "shareToken"),
        maker: givenAddress(query.maker, "maker"),
        isSell: side === undefined ? undefined : side === "sell",
        isOpen: status !== "all",
      };
      return sources.orders({ limit: Number(query.limit), ...beforeOf(query) }, filter);
    },
  );

  app.get(
    "/v1/orders/:orderHash",
    {
      config: { isLive: true },
      schema: {
        operationId: "getOrder",
        summary: "One order, with its state on the exchange",
        tags: ["exchange"],
        params: OrderParamsSchema,
        querystring: NoQuerySchema,
        response: answers({ 200: OrderSchema }, 404),
      },
    },
    async ({ params }) => {
      const order = await sources.order(params.orderHash as Hex);
      if (order === undefined) throw unknown("Order", { orderHash: params.orderHash });
      return order;
    },
  );

  app.post(
    "/v1/orders",
    {
      config: { ...LIMITS, budgeted: true },
      schema: {
        operationId: "submitOrder",
        summary: "Offers a signed order that can be filled now; 201 if it is new, 200 if it was offered before",
        tags: ["exchange"],
        querystring: NoQuerySchema,
        body: SignedOrderSchema,
        response: answers({ 200: OrderSchema, 201: OrderSchema }, 413, 415, 422),
      },
    },
    async ({ body }, reply) => {
      const { order } = body;
      const canonical = {
        ...order,
        maker: addressOf(order.maker, "order.maker"),
        taker: addressOf(order.taker, "order.taker"),
        shareToken: addressOf(order.shareToken, "order.shareToken"),
        asset: addressOf(order.asset, "order.asset"),
      };
      const kept = await sources.putOrder({ order: canonical, signature: body.signature.toLowerCase() });
      return reply.code(kept.isNew ? 201 : 200).send(kept.order);
    },
  );

  app.get(
    "/v1/fills",
    {
      config: { isPrivate: true, isKeptWithoutViewer: true },
      schema: {
        operationId: "listFills",
        summary:
          "Trades, newest first; with `account`, that account's trades and their parties, only for itself and auditors",
        tags: ["exchange"],
        querystring: FillsQuerySchema,
        response: answers({ 200: pageSchemaOf(FillSchema) }, 401, 403),
      },
    },
    async (request) => {
      const { query } = request;
      const account = givenAddress(query.account, "account");
      if (account !== undefined) demandViewer(request, { accounts: [account] });
      else if (query.orderHash !== undefined) demandViewer(request, {}); // an order reveals its maker
      const filter = {
        account,
        shareToken: givenAddress(query.shareToken, "shareToken"),
        orderHash: query.orderHash as Hex | undefined,
      };
      const page = await pageOf(
        query.limit,
        (limit) => sources.fills({ limit, ...beforeOf(query) }, filter),
        ({ eventId }) => eventId,
      );
      if (account !== undefined) return page;
      return { ...page, items: page.items.map((fill) => ({ ...fill, orderHashes: [], seller: null, buyer: null })) };
    },
  );

  app.get(
    "/v1/prices",
    {
      schema: {
        operationId: "listPrices",
        summary: "Both prices of each class and the compute rate of each GPU model, and whether contracts may use them",
        tags: ["exchange"],
        querystring: PricesQuerySchema,
        response: answers({ 200: pageSchemaOf(PriceSchema) }),
      },
    },
    ({ query }) => {
      const after = query.after?.length === 42 ? addressOf(query.after, "after") : query.after;
      const filter = { kind: query.kind, facility: givenAddress(query.facility, "facility") };
      return pageOf(
        query.limit,
        (limit) => sources.prices({ limit, after }, filter),
        ({ priceId }) => priceId,
      );
    },
  );

  app.get(
    "/v1/indexes/:model/history",
    {
      schema: {
        operationId: "listIndexDays",
        summary: "A GPU model's compute rate by day, newest first",
        tags: ["exchange"],
        params: IndexParamsSchema,
        querystring: EventsQuerySchema,
        response: answers({ 200: pageSchemaOf(IndexDaySchema) }, 404),
      },
    },
    ({ params, query }) =>
      pageOf(
        query.limit,
        async (limit) => {
          const days = await sources.indexDays(params.model, { limit, ...beforeOf(query) });
          if (days === undefined) throw unknown("Index", { model: params.model });
          return days;
        },
        ({ dayAt }) => dayAt,
      ),
  );
}
