import type { FastifyRequest } from "fastify";
import { Type } from "typebox";
import type { Config } from "../../base/config.ts";
import { NoQuerySchema, ReceiptSchema } from "../../schemas/api.ts";
import { SentReadingSchema } from "../../protocol/telemetry/reading.ts";
import { PACKED_TYPE } from "../../protocol/telemetry/packed.ts";
import { BatchResultsSchema, SealingSchema, type BatchResult } from "../../schemas/readings.ts";
import { clientOf, type Api } from "../http.ts";
import { answers } from "../openapi.ts";
import { HttpProblem, refusalStatus } from "../problems.ts";
import type { BatchForm, ReadingSink, Sinks, Taken } from "../../ingest/sinks.ts";
import { explained } from "../../wording/refusals/explain.ts";

const FORMS: Readonly<Record<string, BatchForm>> = {
  "application/x-ndjson": "lines",
  "application/json": "array",
  [PACKED_TYPE]: "packed",
};
const BATCH_TYPES = Object.keys(FORMS).join(", ");
const NO_ORACLE = "this server accepts no readings; send them to an oracle";

/** Each node whose last new reading came from an address adds this many requests a minute to its limit. */
const REQUESTS_PER_NODE = 4;

/** Accepts signed readings, one or many at a time. All of them go through the same intake. */
export async function readingRoutes(app: Api, sinks: Sinks, config: Config): Promise<void> {
  const rateLimit = {
    max: (request: FastifyRequest) =>
      config.requestsPerMinute + REQUESTS_PER_NODE * (sinks.readings?.trustedCount?.(clientOf(request)) ?? 0),
    timeWindow: 60_000,
  };
  app.get(
    "/v1/sealing",
    {
      config: { rateLimit, place: "never" },
      schema: {
        operationId: "getSealing",
        summary: "Says whether this oracle and its contracts take sealed readings",
        tags: ["telemetry"],
        querystring: NoQuerySchema,
        response: answers({ 200: SealingSchema }),
      },
    },
    () => {
      if (sinks.readings === undefined) return { isAccepted: false, reason: NO_ORACLE, hasOracle: false };
      const reason = (sinks.readings.sealingObstacle ?? (() => NO_ORACLE))();
      return { isAccepted: reason === null, reason };
    },
  );
  await app.register((scope: Api, _options, done) => {
    const sink = (): ReadingSink => {
      if (sinks.readings !== undefined) return sinks.readings;
      throw new HttpProblem(404, "Route_Unknown", NO_ORACLE);
    };
    scope.removeAllContentTypeParsers();
    scope.addContentTypeParser(Object.keys(FORMS), { parseAs: "buffer" }, (_request, body, parsed) =>
      parsed(null, body),
    );
    scope.addHook("preParsing", (request, _reply, payload, next) => {
      sink().admit(clientOf(request), Number(request.headers["content-length"] ?? config.batchLimitBytes));
      next(null, payload);
    });

    scope.post(
      "/v1/readings",
      {
        config: { rateLimit, place: "never" },
        bodyLimit: config.bodyLimitBytes,
        validatorCompiler: () => () => true, // the intake checks the bytes
        schema: {
          operationId: "submitReading",
          summary: "Accepts a signed reading of a node; answers 202 when it is stored on the disk",
          tags: ["telemetry"],
          querystring: NoQuerySchema,
          body: SentReadingSchema,
          response: answers({ 200: ReceiptSchema, 202: ReceiptSchema }, 401, 403, 409, 413, 415, 422, 425),
        },
      },
      async (request, reply) => {
        if (formOf(request) !== "array")
          throw new HttpProblem(415, "Request_UnsupportedType", "a single reading must be sent as application/json");
        const taken = (await sink().take(request.body as unknown as Buffer, "single", clientOf(request)))[0]!;
        if (taken.outcome === "refused") throw taken.refusal;
        const { outcome, epoch, nodeId, readingHash } = taken;
        if (outcome === "equivocation")
          throw new HttpProblem(
            409,
            "Reading_Equivocation",
            "another reading of this node and epoch is already stored; run only one agent with each key",
            {
              nodeId,
              epoch,
              readingHash,
            },
          );
        const receipt = { outcome, epoch: String(epoch), nodeId: String(nodeId), readingHash };
        return reply.code(outcome === "inserted" ? 202 : 200).send(receipt);
      },
    );

    scope.post(
      "/v1/readings/batch",
      {
        config: { rateLimit, place: "never" },
        bodyLimit: config.batchLimitBytes,
        validatorCompiler: () => () => true, // the intake checks the bytes
        schema: {
          operationId: "submitReadings",
          summary:
            "Accepts many signed readings, one per line or in an array; answers for each when it is stored on the disk",
          tags: ["telemetry"],
          querystring: NoQuerySchema,
          body: {
            content: {
              "application/x-ndjson": { schema: { type: "string", description: "one SignedReading per line" } },
              "application/json": { schema: Type.Array(SentReadingSchema, { minItems: 1 }) },
              [PACKED_TYPE]: {
                schema: { type: "string", description: "bytes: each packed reading, then its signature" },
              },
            },
          } as never,
          response: answers({ 200: BatchResultsSchema }, 413, 415),
        },
      },
      async (request, reply) => {
        void reply.header("accept-post", BATCH_TYPES);
        const taken = await sink().take(request.body as Buffer, formOf(request), clientOf(request));
        return { results: taken.map(resultOf) };
      },
    );
    done();
  });
}

function formOf({ headers }: FastifyRequest): BatchForm {
  return FORMS[(headers["content-type"] ?? "").split(";")[0]!.trim().toLowerCase()] ?? "lines";
}

const STATUS = { inserted: 202, duplicate: 200, equivocation: 409 } as const;

function resultOf(taken: Taken): BatchResult {
  if (taken.outcome === "refused") {
    const { refusal } = taken;
    return { status: refusalStatus(refusal), outcome: "refused", code: refusal.code, detail: explained(refusal) };
  }
  const { outcome, nodeId, epoch, readingHash } = taken;
  const code = outcome === "equivocation" ? { code: "Reading_Equivocation" } : {};
  return { status: STATUS[outcome], outcome, nodeId: String(nodeId), epoch: String(epoch), readingHash, ...code };
}
