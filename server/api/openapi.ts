import swagger from "@fastify/swagger";
import swaggerUi from "@fastify/swagger-ui";
import type { FastifySchema, RouteOptions } from "fastify";
import { Type, type TSchema } from "typebox";
import { NoQuerySchema, ProblemSchema } from "../schemas/api.ts";
import type { Api } from "./http.ts";
import { PROBLEM_TYPE } from "./problems.ts";
import { WORKBOOK_TYPE } from "./tables/workbook.ts";

// OpenAPI 3.1, made from the schemas the routes check with.

/** The responses of a route: its own, and the problems that it can answer with (400, 429, 500 and 503 always). */
export function answers<const T extends Record<number, TSchema>>(given: T, ...statuses: number[]) {
  const problem = { content: { [PROBLEM_TYPE]: { schema: { $ref: "Problem#" } } } };
  const problems = [...new Set([400, 429, 500, 503, ...statuses])].map((status) => [
    status,
    { description: PROBLEMS[status] ?? "", ...problem },
  ]);
  return { ...Object.fromEntries(problems), ...given } as T;
}

/** The type of a file, which is not serialised by a schema. */
export function document<T>(type: string, description: string) {
  return Type.Unsafe<T>({ description, content: { [type]: { schema: Type.String({ description }) } } });
}

/** The security of a route that answers without a session, and uses one if it is there. */
export const OPTIONAL_SESSION: FastifySchema["security"] = [{}, { session: [] }];

/** A private route needs a session, unless it never answers with 401, or has an answer for everybody. */
function securityOf({ config = {}, schema }: RouteOptions): FastifySchema["security"] {
  if (config.isPrivate !== true) return [];
  const isNeeded = 401 in Object(schema?.response) && config.isKeptWithoutViewer !== true;
  return isNeeded ? [{ session: [] }] : OPTIONAL_SESSION;
}

const PROBLEMS: Record<number, string> = {
  400: "The request does not match its schema",
  401: "Not signed in, or the signature is not valid",
  403: "This account or node may not do this",
  404: "Not found",
  409: "Another reading of this node and epoch is already stored",
  413: "The body is too large",
  415: "The body must be application/json without compression",
  422: "The request breaks a rule; the code names it",
  425: "The reading's hour is not over yet",
  429: "Too many requests from this address; try again later",
  500: "The server failed; its log has the cause",
  503: "The server is overloaded or not ready; try again later",
};

/** Serves the description at /openapi.json and a page to read it at /docs. Call it before the routes are added. */
export async function openapi(app: Api, version: string): Promise<void> {
  app.addSchema({ ...ProblemSchema, $id: "Problem" });
  await app.register(swagger, {
    refResolver: {
      buildLocalReference: (schema, _base, _fragment, place) => {
        const id = schema["$id"];
        return typeof id === "string" ? id : `schema${place}`;
      },
    },
    transform: ({ schema, url, route }) => ({ url, schema: { security: securityOf(route), ...schema } }),
    transformObject: (made) =>
      "openapiObject" in made ? described(made.openapiObject as Description) : made.swaggerObject,
    openapi: {
      openapi: "3.1.0",
      info: {
        title: "Rackbond",
        version,
        description:
          "GPU telemetry, leases, and the money they earn. Ids, epochs, times, amounts and counters are decimal strings.",
        license: { name: "MIT", identifier: "MIT" },
      },
      servers: [{ url: "/" }],
      components: {
        securitySchemes: {
          session: { type: "apiKey", in: "cookie", name: "rackbond_session", description: "set by POST /v1/session" },
        },
      },
      tags: [
        { name: "service", description: "State of the server, and totals" },
        { name: "session", description: "Signing in with an Ethereum account, to see private data" },
        { name: "facilities", description: "Facilities, their classes and payment dates" },
        { name: "lots", description: "Pledged GPUs and their meters" },
        { name: "leases", description: "Leases and their invoices" },
        { name: "compute", description: "GPU-hours that no lease has: series, matching, prices, rights" },
        {
          name: "accounts",
          description: "Positions and payments of an account; only the account itself and auditors can see them",
        },
        { name: "markets", description: "Borrowing against class shares, and lending to it" },
        { name: "exchange", description: "Orders, trades, prices and compute rates" },
        { name: "registry", description: "Sites, nodes, GPU models, identities, and alerts" },
        { name: "power", description: "Demand response, energy sales, and mining with idle power" },
        { name: "bonds", description: "Bonds of operators and oracles, and disputes" },
        { name: "access", description: "Permissions in the contracts, and auditors' statements" },
        { name: "telemetry", description: "Signed readings, reports and proofs" },
      ],
    },
  });
  await app.register(swaggerUi, { routePrefix: "/docs", staticCSP: true, logLevel: "silent" });
  let text: string | undefined; // it does not change while the program runs
  app.get(
    "/openapi.json",
    {
      schema: {
        operationId: "getOpenApi",
        summary: "This description",
        tags: ["service"],
        querystring: NoQuerySchema,
        response: answers({ 200: Type.Object({}, { additionalProperties: true, description: "OpenAPI 3.1" }) }),
      },
    },
    async (_request, reply) => {
      text ??= JSON.stringify(app.swagger());
      return await reply.type("application/json; charset=utf-8").send(text as never);
    },
  );
}

interface Answer {
  content?: Record<string, unknown>;
  headers?: Record<string, unknown>;
}

interface Operation {
  readonly parameters?: readonly { readonly name: string; readonly schema: object; required: boolean }[];
  readonly responses: Record<string, Answer | { readonly $ref: string }>;
}

interface Description {
  readonly paths?: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  readonly components?: { responses?: Record<string, unknown>; headers?: Record<string, unknown> };
}

/**
 * Adds what all routes share: the headers with the block and the entity tag, and the other forms of lists. Each problem is
 * described only once. A parameter with a default is optional, although its schema has it as required for the handler.
 */
function described(description: Description): Description {
  const problems: Record<string, unknown> = {};
  for (const [path, methods] of Object.entries(description.paths ?? {})) {
    for (const [method, { parameters, responses }] of Object.entries(methods)) {
      for (const parameter of parameters ?? []) if ("default" in parameter.schema) parameter.required = false;
      for (const [status, answer] of Object.entries(responses)) {
        if (Number(status) < 400) continue;
        problems[`Problem${status}`] = answer;
        responses[status] = { $ref: `#/components/responses/Problem${status}` };
      }
      const answer = responses["200"] as Answer | undefined;
      if (method !== "get" || !path.startsWith("/v1/") || answer?.content?.["application/json"] === undefined) continue;
      answer.headers = AROUND;
      if (parameters?.some(({ name }) => name === "format") !== true) continue;
      answer.content["text/csv"] = { schema: CSV };
      answer.content[WORKBOOK_TYPE] = { schema: WORKBOOK };
    }
  }
  return { ...description, components: { ...description.components, responses: problems, headers: HEADERS } };
}

const CSV = { type: "string", description: "a header line, then one line per item" };
const WORKBOOK = { type: "string", description: "Excel workbook" };

const HEADERS = {
  "x-block-number": { description: "the block at which the answer is true", schema: { type: "string" } },
  "x-behind": {
    description:
      "true if the server has not read the block that the request names in x-min-block (a number, or latest)",
    schema: { type: "string" },
  },
  etag: {
    description: "identifies the answer; it changes with the block. Only public answers have it",
    schema: { type: "string" },
  },
};

const AROUND = Object.fromEntries(Object.keys(HEADERS).map((name) => [name, { $ref: `#/components/headers/${name}` }]));
