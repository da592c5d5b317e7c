import { LotParamsSchema, NoQuerySchema, pageOf as pageSchemaOf } from "../../schemas/api.ts";
import { FleetLotSchema, FleetLotsQuerySchema, FleetQuerySchema, FleetSchema } from "../../schemas/fleet.ts";
import { LeaseParamsSchema } from "../../schemas/leases.ts";
import {
  ComparisonQuerySchema,
  ComparisonSchema,
  FinancingSchema,
  HostsQuerySchema,
  HostsSchema,
  MaintenanceSchema,
  PayeeParamsSchema,
  WaitingRentQuerySchema,
  WaitingRentSchema,
} from "../../schemas/operators.ts";
import { LotPriceSchema, PriceParamsSchema, PriceQuerySchema } from "../../schemas/price.ts";
import type { Sources } from "../../readmodel/readmodel.ts";
import type { Api } from "../http.ts";
import { answers } from "../openapi.ts";
import { unknown } from "../problems.ts";
import { demandViewer } from "../viewer.ts";
import { addressOf, givenAddress, givenNumber, numberOf, pageOf } from "./parameters.ts";

/** A price is a forecast of the whole facility. */
const PRICE_LIMITS = { madePerMinute: 120 };

/** What an operator asks: its fleet, financing, waiting rent, maintenance, comparisons, and the names of its hosts. */
export function operatorRoutes(app: Api, sources: Sources): void {
  app.get(
    "/v1/fleet",
    {
      schema: {
        operationId: "getFleet",
        summary: "Rent, liens, and 30 days of uptime and efficiency of an operator's lots together, or of all lots",
        tags: ["lots"],
        querystring: FleetQuerySchema,
        response: answers({ 200: FleetSchema }),
      },
    },
    ({ query }) => sources.fleet(givenAddress(query.operator, "operator")),
  );

  app.get(
    "/v1/fleet/lots",
    {
      schema: {
        operationId: "listFleetLots",
        summary: "Lots with their stage, rent, and 30 days of uptime and efficiency; those in trouble come first",
        tags: ["lots"],
        querystring: FleetLotsQuerySchema,
        response: answers({ 200: pageSchemaOf(FleetLotSchema) }),
      },
    },
    ({ query }) => {
      const from = Number(givenNumber(query.after, "after") ?? 0n);
      return pageOf(
        query.limit,
        (limit) => sources.fleetLots(givenAddress(query.operator, "operator"), from, limit),
        () => String(from + Number(query.limit)),
      );
    },
  );

  app.get(
    "/v1/lots/:lotId/financing",
    {
      schema: {
        operationId: "getFinancing",
        summary: "What facilities would advance on a lot and what is in the way; its offers, draws and releases",
        tags: ["lots"],
        params: LotParamsSchema,
        querystring: NoQuerySchema,
        response: answers({ 200: FinancingSchema }, 404),
      },
    },
    async ({ params }) => {
      const lotId = numberOf(params.lotId, "lotId");
      const financing = await sources.financing(lotId);
      if (financing === undefined) throw unknown("Lot", { lotId });
      return financing;
    },
  );

  app.get(
    "/v1/lots/:lotId/financing/:address",
    {
      config: { ...PRICE_LIMITS, budgeted: true },
      schema: {
        operationId: "getFinancingPrice",
        summary: "What pledging a lot to a facility would cost its operator, and what becomes of its rent on each date",
        tags: ["lots"],
        params: PriceParamsSchema,
        querystring: PriceQuerySchema,
        response: answers({ 200: LotPriceSchema }, 404),
      },
    },
    async ({ params, query }) => {
      const [lotId, facility] = [numberOf(params.lotId, "lotId"), addressOf(params.address, "address")];
      const [drawAssets, rentAssets] = [query.drawAssets, query.rentAssets].map((text) =>
        text === undefined ? undefined : BigInt(text),
      );
      const price = await sources.lotPrice(facility, { lotId, drawAssets, rentAssets });
      if (price !== undefined) return price;
      throw (await sources.lot(lotId)) === undefined
        ? unknown("Lot", { lotId })
        : unknown("Facility", { address: facility });
    },
  );

  app.get(
    "/v1/lots/:lotId/comparison",
    {
      schema: {
        operationId: "getComparison",
        summary: "Availability, utilization, efficiency and earnings of all lots with the same GPU model as a lot",
        tags: ["lots"],
        params: LotParamsSchema,
        querystring: ComparisonQuerySchema,
        response: answers({ 200: ComparisonSchema }, 404),
      },
    },
    async ({ params, query }) => {
      const lotId = numberOf(params.lotId, "lotId");
      const comparison = await sources.comparison(lotId, BigInt(query.dayCount));
      if (comparison === undefined) throw unknown("Lot", { lotId });
      return comparison;
    },
  );

  app.get(
    "/v1/payees/:address/rent",
    {
      config: { budgeted: true },
      schema: {
        operationId: "getWaitingRent",
        summary: "Rent and other income that wait in the lease contract until their payee collects them",
        tags: ["leases"],
        params: PayeeParamsSchema,
        querystring: WaitingRentQuerySchema,
        response: answers({ 200: WaitingRentSchema }),
      },
    },
    ({ params, query }) =>
      sources.waitingRent(addressOf(params.address, "address"), givenAddress(query.asset, "asset")),
  );

  app.get(
    "/v1/leases/:leaseId/maintenance",
    {
      schema: {
        operationId: "getMaintenance",
        summary: "Hours of maintenance that the lessee agreed to, the announced windows, and what invoices excused",
        tags: ["leases"],
        params: LeaseParamsSchema,
        querystring: NoQuerySchema,
        response: answers({ 200: MaintenanceSchema }, 404),
      },
    },
    async ({ params }) => {
      const leaseId = numberOf(params.leaseId, "leaseId");
      const maintenance = await sources.maintenance(leaseId);
      if (maintenance === undefined) throw unknown("Lease", { leaseId });
      return maintenance;
    },
  );

  app.get(
    "/v1/hosts",
    {
      config: { isPrivate: true },
      schema: {
        operationId: "getHosts",
        summary: "The host names that the signed-in operator gave to some of its nodes",
        tags: ["registry"],
        querystring: HostsQuerySchema,
        response: answers({ 200: HostsSchema }, 401),
      },
    },
    async (request) => {
      const { address } = demandViewer(request);
      return { hosts: await sources.hosts(address, request.query.nodeIds.split(",").map(BigInt)) };
    },
  );

  app.post(
    "/v1/hosts",
    {
      config: { isPrivate: true },
      schema: {
        operationId: "nameHosts",
        summary: "Stores the host names of the signed-in operator's nodes; nobody else can read them",
        tags: ["registry"],
        querystring: NoQuerySchema,
        body: HostsSchema,
        response: answers({ 200: HostsSchema }, 401, 413, 415, 422),
      },
    },
    async (request) => {
      await sources.putHosts(demandViewer(request).address, request.body.hosts);
      return request.body;
    },
  );
}
