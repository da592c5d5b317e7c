import type { FastifyReply } from "fastify";

import { NoQuerySchema } from "../../schemas/api.ts";
import {
  EvidenceBlockQuerySchema,
  EvidenceBlockSchema,
  EvidenceParamsSchema,
  KeptEvidenceSchema,
  MAX_EVIDENCE_CHARS,
  SignedEvidenceSchema,
} from "../../audit/nodeEvidence.ts";
import { parseU64 } from "../../protocol/units.ts";
import type { EvidenceSink, Sinks } from "../../ingest/sinks.ts";
import type { Sources } from "../../readmodel/readmodel.ts";
import { namesTag, tagOf } from "../answering.ts";
import type { Api } from "../http.ts";
import { answers } from "../openapi.ts";
import { HttpProblem, unknown } from "../problems.ts";

const LIMITS = { rateLimit: { max: 120, timeWindow: 60_000 } };
/** The text is JSON within JSON, where every quotation mark takes two bytes. */
const BODY_LIMIT_BYTES = 2 * MAX_EVIDENCE_CHARS;

/** Takes the evidence of nodes' GPUs from their agents, and gives it to auditors. */
export function evidenceRoutes(app: Api, sinks: Sinks & Pick<Sources, "head">): void {
  const sink = (): EvidenceSink => {
    if (sinks.evidence !== undefined) return sinks.evidence;
    throw new HttpProblem(404, "Route_Unknown", "this server stores no evidence; ask an oracle");
  };

  app.get(
    "/v1/evidence/block",
    {
      config: { isLive: true },
      schema: {
        operationId: "getEvidenceBlock",
        summary: "A recent block, whose hash the nonce of new GPU evidence is computed from",
        tags: ["telemetry"],
        description: "With `blockNumber`, the oracle confirms a recent block that another oracle named.",
        querystring: EvidenceBlockQuerySchema,
        response: answers({ 200: EvidenceBlockSchema }, 404),
      },
    },
    async ({ query: { blockNumber } }) => {
      const block = await sink().block(blockNumber === undefined ? undefined : parseU64(blockNumber, "blockNumber"));
      if (block === undefined && blockNumber !== undefined) throw unknown("Block", { blockNumber });
      if (block === undefined)
        throw new HttpProblem(503, "Server_NotReady", "the server has read no block yet; try again later");
      return { blockNumber: String(block.number), blockHash: block.hash, blockAt: String(block.time) };
    },
  );

  app.get(
    "/v1/nodes/:nodeId/evidence",
    {
      config: { isLive: true },
      schema: {
        operationId: "getNodeEvidence",
        summary: "The newest evidence of a node's GPUs, as the node signed it",
        tags: ["telemetry"],
        params: EvidenceParamsSchema,
        querystring: NoQuerySchema,
        response: answers({ 200: SignedEvidenceSchema }, 404),
      },
    },
    // Any node can store 4 MiB, so the file is streamed. It is the JSON of the answer already.
    async ({ params: { nodeId }, headers }, reply) => {
      const head = await sinks.head();
      const file = await sink().open(parseU64(nodeId, "nodeId"));
      if (file === undefined) throw unknown("Evidence", { nodeId });
      const etag = tagOf(file.stamp);
      reply.headers({ etag, "cache-control": "no-cache", ...(head && { "x-block-number": String(head.number) }) });
      if (namesTag(headers["if-none-match"], etag)) {
        file.json.destroy();
        return await (reply as FastifyReply).code(304).send();
      }
      reply.type("application/json; charset=utf-8").header("content-length", file.byteCount);
      return await (reply as FastifyReply).send(file.json);
    },
  );

  app.put(
    "/v1/nodes/:nodeId/evidence",
    {
      config: LIMITS,
      bodyLimit: BODY_LIMIT_BYTES,
      schema: {
        operationId: "putNodeEvidence",
        summary: "Stores the evidence of a node's GPUs in place of the earlier one, if the node signed it",
        tags: ["telemetry"],
        params: EvidenceParamsSchema,
        querystring: NoQuerySchema,
        body: SignedEvidenceSchema,
        response: answers({ 200: KeptEvidenceSchema }, 401, 404, 413, 415, 422),
      },
    },
    async ({ params: { nodeId }, body }) => {
      const outcome = await sink().take(parseU64(nodeId, "nodeId"), body);
      if (outcome === undefined) throw unknown("Node", { nodeId });
      return { nodeId, outcome };
    },
  );
}
