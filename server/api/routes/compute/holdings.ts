import type { FastifyRequest } from "fastify";
import type { Static, TSchema } from "typebox";
import { BeforeQuerySchema, FacilityParamsSchema, pageOf as pageSchemaOf } from "../../../schemas/api.ts";
import {
  AllocationSchema,
  HeldRightSchema,
  HoursPaymentSchema,
  OwnBidSchema,
  PaidRefundSchema,
  StandingOrderSchema,
} from "../../../schemas/compute/holdings.ts";
import type { ComputeSources } from "../../../readmodel/compute/sources.ts";
import type { PageBefore } from "../../../readmodel/pages.ts";
import type { Api } from "../../http.ts";
import { answers } from "../../openapi.ts";
import { demandViewer } from "../../viewer.ts";
import { addressOf, beforeOf, pageOf } from "../parameters.ts";

interface OwnList<Item extends TSchema> {
  readonly name: string;
  readonly operationId: string;
  readonly subject: string;
  readonly item: Item;
  readonly read: (address: string, page: PageBefore<bigint>) => Promise<Static<Item>[]>;
  readonly keyOf: (item: Static<Item>) => string;
}

type OwnRequest = FastifyRequest<{
  Params: Static<typeof FacilityParamsSchema>;
  Querystring: Static<typeof BeforeQuerySchema>;
}>;

/** What an account has in the compute market. */
export function holdingRoutes(app: Api, sources: ComputeSources): void {
  const add = <Item extends TSchema>({ name, operationId, subject, item, read, keyOf }: OwnList<Item>) =>
    app.get(
      `/v1/compute/accounts/:address/${name}`,
      {
        config: { isPrivate: true },
        schema: {
          operationId,
          summary: `An account's ${subject}, newest first; only for itself and auditors`,
          tags: ["compute"],
          params: FacilityParamsSchema,
          querystring: BeforeQuerySchema,
          response: answers({ 200: pageSchemaOf<TSchema>(item) }, 401, 403),
        },
      },
      (request: OwnRequest) => {
        const { params, query } = request;
        const address = addressOf(params.address, "address");
        demandViewer(request, { accounts: [address] });
        return pageOf(query.limit, (limit) => read(address, { limit, ...beforeOf(query) }), keyOf);
      },
    );
  const byEvent = ({ eventId }: { eventId: string }) => eventId;

  add({
    name: "rights",
    operationId: "listAccountRights",
    subject: "rights to GPU-hours, with their delivery and refund",
    item: HeldRightSchema,
    read: sources.rights,
    keyOf: ({ receiptId }) => receiptId,
  });
  add({
    name: "allocations",
    operationId: "listAccountAllocations",
    subject: "allocations, with their named devices, delivery and refund",
    item: AllocationSchema,
    read: (user, page) => sources.allocations({ user }, page),
    keyOf: byEvent,
  });
  add({
    name: "orders",
    operationId: "listAccountStandingOrders",
    subject: "standing orders for GPU-hours",
    item: StandingOrderSchema,
    read: sources.orders,
    keyOf: byEvent,
  });
  add({
    name: "bids",
    operationId: "listAccountBids",
    subject: "bids in auctions of GPU-hours",
    item: OwnBidSchema,
    read: sources.bids,
    keyOf: byEvent,
  });
  add({
    name: "refunds",
    operationId: "listAccountRefunds",
    subject: "paid refunds for GPU-hours",
    item: PaidRefundSchema,
    read: sources.refunds,
    keyOf: byEvent,
  });
  add({
    name: "payments",
    operationId: "listAccountHoursPayments",
    subject: "payments for GPU-hours: purchases, resales, orders, bids, refunds and bonds",
    item: HoursPaymentSchema,
    read: sources.payments,
    keyOf: byEvent,
  });
}
