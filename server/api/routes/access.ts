import { pageOf as pageSchemaOf } from "../../schemas/api.ts";
import {
  AccessQuerySchema,
  AccessSchema,
  OperationSchema,
  OperationsQuerySchema,
  RoleSchema,
  RolesQuerySchema,
  StatementSchema,
  StatementsQuerySchema,
} from "../../schemas/access.ts";
import type { Api } from "../http.ts";
import { answers } from "../openapi.ts";
import type { Sources } from "../../readmodel/readmodel.ts";
import { beforeOf, flagOf, givenAddress, offsetPage, pageOf } from "./parameters.ts";

/** Routes for access rights (who may call which function, after which delay) and for auditors' statements. */
export function accessRoutes(app: Api, sources: Sources): void {
  app.get(
    "/v1/access",
    {
      schema: {
        operationId: "listAccess",
        summary: "All restricted functions of the contracts, with their role, its members and their delays",
        description: "For the next page, pass `next` as `after`.",
        tags: ["access"],
        querystring: AccessQuerySchema,
        response: answers({ 200: pageSchemaOf(AccessSchema) }),
      },
    },
    async ({ query }) => {
      const filter = {
        target: givenAddress(query.target, "target"),
        account: givenAddress(query.account, "account"),
        role: query.role,
      };
      return offsetPage(query, await sources.access(filter));
    },
  );

  app.get(
    "/v1/access/roles",
    {
      schema: {
        operationId: "listRoles",
        summary: "Roles of the access manager by id, with their members",
        description: "For the next page, pass `next` as `after`.",
        tags: ["access"],
        querystring: RolesQuerySchema,
        response: answers({ 200: pageSchemaOf(RoleSchema) }),
      },
    },
    async ({ query }) => offsetPage(query, await sources.roles()),
  );

  app.get(
    "/v1/access/operations",
    {
      schema: {
        operationId: "listOperations",
        summary: "Scheduled calls and their state, newest first",
        tags: ["access"],
        querystring: OperationsQuerySchema,
        response: answers({ 200: pageSchemaOf(OperationSchema) }),
      },
    },
    ({ query }) =>
      pageOf(
        query.limit,
        (limit) => sources.operations({ limit, ...beforeOf(query) }, flagOf(query.isOfAgent)),
        ({ eventId }) => eventId,
      ),
  );

  app.get(
    "/v1/statements",
    {
      config: { readsDocuments: true }, // a text can be handed in within a block
      schema: {
        operationId: "listStatements",
        summary: "Statements of auditors, newest first, including withdrawn ones",
        tags: ["access"],
        querystring: StatementsQuerySchema,
        response: answers({ 200: pageSchemaOf(StatementSchema) }),
      },
    },
    ({ query }) => {
      const filter = {
        auditor: givenAddress(query.auditor, "auditor"),
        subject: givenAddress(query.subject, "subject"),
      };
      return pageOf(
        query.limit,
        (limit) => sources.statements({ limit, ...beforeOf(query) }, filter),
        ({ eventId }) => eventId,
      );
    },
  );
}
