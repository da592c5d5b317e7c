import { NoQuerySchema, pageOf as pageSchemaOf } from "../../schemas/api.ts";
import {
  AlertSchema,
  AlertsQuerySchema,
  AnchorParamsSchema,
  BondSchema,
  BondsQuerySchema,
  DisputeSchema,
  DisputesQuerySchema,
  IdentitySearchSchema,
  ModelSchema,
  ModelsQuerySchema,
  NodeSchema,
  NodesQuerySchema,
  SiteSchema,
  SitesQuerySchema,
} from "../../schemas/registry.ts";
import type { Hex } from "../../protocol/bytes.ts";
import type { Api } from "../http.ts";
import { answers } from "../openapi.ts";
import type { Sources } from "../../readmodel/readmodel.ts";
import { beforeOf, flagOf, givenAddress, givenNumber, offsetPage, pageOf } from "./parameters.ts";

/** Sites, nodes, models, identities, bonds, disputes and alerts. */
export function registryRoutes(app: Api, sources: Sources): void {
  app.get(
    "/v1/sites",
    {
      schema: {
        operationId: "listSites",
        summary: "Sites, by id",
        tags: ["registry"],
        querystring: SitesQuerySchema,
        response: answers({ 200: pageSchemaOf(SiteSchema) }),
      },
    },
    ({ query }) => {
      const operator = givenAddress(query.operator, "operator");
      return pageOf(
        query.limit,
        (limit) =>
          sources.sites({ limit, after: givenNumber(query.after, "after") }, operator, flagOf(query.isCounted)),
        ({ siteId }) => siteId,
      );
    },
  );

  app.get(
    "/v1/nodes",
    {
      config: { isLive: true },
      schema: {
        operationId: "listNodes",
        summary: "Nodes by id, with the newest reading of each that this server knows",
        tags: ["registry"],
        querystring: NodesQuerySchema,
        response: answers({ 200: pageSchemaOf(NodeSchema) }),
      },
    },
    ({ query }) => {
      const filter = {
        operator: givenAddress(query.operator, "operator"),
        siteId: givenNumber(query.siteId, "siteId"),
        lotId: givenNumber(query.lotId, "lotId"),
        isMissing: flagOf(query.isMissing),
        isSilent: flagOf(query.isSilent),
        isUnknown: flagOf(query.isUnknown),
        isCounted: flagOf(query.isCounted),
      };
      return pageOf(
        query.limit,
        (limit) => sources.nodes({ limit, after: givenNumber(query.after, "after") }, filter),
        ({ nodeId }) => nodeId,
      );
    },
  );

  app.get(
    "/v1/models",
    {
      schema: {
        operationId: "listModels",
        summary: "GPU models by id, with the newest rate for an hour of one GPU",
        tags: ["registry"],
        querystring: ModelsQuerySchema,
        response: answers({ 200: pageSchemaOf(ModelSchema) }),
      },
    },
    ({ query }) =>
      pageOf(
        query.limit,
        (limit) => sources.models({ limit, after: query.after as Hex | undefined }),
        ({ modelId }) => modelId,
      ),
  );

  app.get(
    "/v1/search/identity/:anchor",
    {
      config: { isLive: true },
      schema: {
        operationId: "searchIdentity",
        summary:
          "Lots in which a device is or was registered, under all its published names, proofs against it, and liens on these lots; by the anchor of one name",
        tags: ["registry"],
        params: AnchorParamsSchema,
        querystring: NoQuerySchema,
        response: answers({ 200: IdentitySearchSchema }, 404),
      },
    },
    ({ params }) => sources.identity(params.anchor as Hex),
  );

  app.get(
    "/v1/bonds",
    {
      schema: {
        operationId: "listBonds",
        summary: "Bonds and covers of each lot's operator, then of each oracle",
        tags: ["bonds"],
        querystring: BondsQuerySchema,
        response: answers({ 200: pageSchemaOf(BondSchema) }),
      },
    },
    ({ query }) => {
      const filter = {
        operator: givenAddress(query.operator, "operator"),
        lotId: givenNumber(query.lotId, "lotId"),
        kind: query.kind,
        isMet: flagOf(query.isMet),
        isCounted: flagOf(query.isCounted),
        facility: givenAddress(query.facility, "facility"),
      };
      return pageOf(
        query.limit,
        (limit) => sources.bonds({ limit, after: query.after as Hex | undefined }, filter),
        ({ bondId }) => bondId,
      );
    },
  );

  app.get(
    "/v1/disputes",
    {
      schema: {
        operationId: "listDisputes",
        summary: "Disputes about an hour of a lot, newest first; with state=open only undecided ones",
        tags: ["bonds"],
        querystring: DisputesQuerySchema,
        response: answers({ 200: pageSchemaOf(DisputeSchema) }),
      },
    },
    ({ query }) => {
      const filter = {
        lotId: givenNumber(query.lotId, "lotId"),
        operator: givenAddress(query.operator, "operator"),
        isOpen: query.state === "open",
      };
      return pageOf(
        query.limit,
        (limit) => sources.disputes({ limit, ...beforeOf(query) }, filter),
        ({ disputeId }) => disputeId,
      );
    },
  );

  app.get(
    "/v1/alerts",
    {
      config: { isLive: true },
      schema: {
        operationId: "listAlerts",
        summary: "Alerts: frozen lots, disputes, missing nodes, bonds that are too small, expiring evidence",
        tags: ["registry"],
        querystring: AlertsQuerySchema,
        response: answers({ 200: pageSchemaOf(AlertSchema) }),
      },
    },
    async ({ query }) => {
      const { kind } = query;
      return offsetPage(query, await sources.alerts({ kind, operator: givenAddress(query.operator, "operator") }));
    },
  );
}
