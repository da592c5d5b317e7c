import { Registry } from "prom-client";
import { Type } from "typebox";
import type { Config } from "../../base/config.ts";
import { NoQuerySchema } from "../../schemas/api.ts";
import { Address, strict } from "../../protocol/schemaTypes.ts";
import type { Api } from "../http.ts";
import { guardMetrics } from "../metricsGuard.ts";
import { answers } from "../openapi.ts";
import { givenAddress } from "./parameters.ts";

const text = Type.String({ description: "Prometheus text format, version 0.0.4" });
const MEASURES = { 200: { content: { "text/plain": { schema: text } }, description: "Measures" } as never };

/** The metrics for Prometheus. */
export function metricsRoutes(app: Api, config: Config, read: () => Promise<{ type: string; text: string }>): void {
  app.get(
    "/metrics",
    {
      config: { pressureHandler: () => undefined },
      onRequest: guardMetrics(config),
      schema: {
        operationId: "getMetrics",
        summary: "Metrics of the API, the read model and the process, for Prometheus",
        tags: ["service"],
        querystring: NoQuerySchema,
        response: answers(MEASURES, 403),
      },
    },
    async (_request, reply) => {
      const measured = await read();
      return await reply.type(measured.type).send(measured.text);
    },
  );
}

/** The metrics of lots and nodes. */
export function fleetMetricsRoutes(app: Api, read: (operator: string | undefined) => Promise<string>): void {
  app.get(
    "/metrics/fleet",
    {
      schema: {
        operationId: "getFleetMetrics",
        summary: "Metrics of lots and missing nodes, for Prometheus: those of one operator, or of all attested lots",
        tags: ["service"],
        querystring: Type.Object({ operator: Type.Optional(Address) }, strict),
        response: answers(MEASURES),
      },
    },
    async ({ query }, reply) => {
      const measured = await read(givenAddress(query.operator, "operator"));
      return await reply.type(Registry.PROMETHEUS_CONTENT_TYPE).send(measured);
    },
  );
}

/** The metrics of facilities. */
export function dealMetricsRoutes(app: Api, read: () => Promise<string>): void {
  app.get(
    "/metrics/deals",
    {
      schema: {
        operationId: "getDealMetrics",
        summary: "Metrics of facilities in trouble and of lots for sale, for Prometheus",
        tags: ["service"],
        querystring: NoQuerySchema,
        response: answers(MEASURES),
      },
    },
    async (_request, reply) => {
      const measured = await read();
      return await reply.type(Registry.PROMETHEUS_CONTENT_TYPE).send(measured);
    },
  );
}
