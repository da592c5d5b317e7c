import { Readable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";

import { HandedSchema, IdentityParamsSchema, NoQuerySchema } from "../../schemas/api.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { clientOf, type Api } from "../http.ts";
import { answers } from "../openapi.ts";
import { HttpProblem, unknown } from "../problems.ts";
import type { FileSink, Sinks } from "../../ingest/sinks.ts";
import type { Sources } from "../../readmodel/readmodel.ts";

const LINES_TYPE = "application/x-ndjson";
const HASH = /^0x[0-9a-f]{64}$/;
const LIMITS = { rateLimit: { max: 120, timeWindow: 60_000 } };
/** An upload waits so long for its index, so that its sender can search it at once. */
const INDEX_WAIT_MS = 10_000;

/** Accepts the identities of registered lots, and all names of their boards. */
export async function identityRoutes(app: Api, sinks: Sinks & Pick<Sources, "indexer">): Promise<void> {
  const index = async (handed: Awaited<ReturnType<typeof taken>>) => {
    const indexed = sinks.indexer?.add(handed.identityRoot as Hex).catch(() => undefined); // a search reports the error
    await Promise.race([indexed, sleep(INDEX_WAIT_MS, undefined, { ref: false })]);
    return handed;
  };

  await app.register((scope: Api, _options, done) => {
    scope.removeAllContentTypeParsers();
    scope.addContentTypeParser(LINES_TYPE, (_request, payload, parsed) => parsed(null, payload));

    const schemaOf = (operationId: string, summary: string, description: string) => ({
      operationId,
      summary,
      tags: ["telemetry"],
      params: IdentityParamsSchema,
      querystring: NoQuerySchema,
      body: { content: { [LINES_TYPE]: { schema: { type: "string", description } } } } as never,
      response: answers({ 200: HandedSchema }, 404, 413, 415, 422),
    });
    // The body is a stream; `taken` checks the root.
    const unchecked = {
      config: { ...LIMITS, isStreamed: true, place: "never" as const },
      validatorCompiler: () => () => true,
    };

    scope.put(
      "/v1/files/identities/:identityRoot",
      {
        ...unchecked,
        schema: schemaOf(
          "putIdentities",
          "Stores the identities of a registered lot, if they match the lot's identity root",
          "one device per line",
        ),
      },
      ({ params, body, ip }) => taken(sinks.identities, params.identityRoot, body, clientOf({ ip })).then(index),
    );

    scope.put(
      "/v1/files/boards/:identityRoot",
      {
        ...unchecked,
        schema: schemaOf(
          "putBoards",
          "Stores all names of a registered lot's boards, if the lot's operator signed them",
          "the operator's signature, then one board per line",
        ),
      },
      ({ params, body, ip }) => taken(sinks.names, params.identityRoot, body, clientOf({ ip })).then(index),
    );
    done();
  });
}

/** Passes an uploaded file to its sink. */
async function taken(sink: FileSink | undefined, identityRoot: string, body: unknown, from: string) {
  if (sink === undefined)
    throw new HttpProblem(404, "Route_Unknown", "this server stores no files; send them to an oracle");
  if (!HASH.test(identityRoot))
    throw new HttpProblem(
      400,
      "Request_Invalid",
      "params/identityRoot must be 0x and 64 lower-case hexadecimal digits",
    );
  if (!(body instanceof Readable))
    throw new HttpProblem(400, "Request_Malformed", "the body is missing; send the file as the body");
  // If the file is refused before its end, the socket has to stay open, because the answer is sent over it.
  const pieces = body.iterator({ destroyOnReturn: false }) as AsyncIterable<Uint8Array>;
  try {
    const outcome = await sink.take(identityRoot as Hex, pieces, from);
    if (outcome === undefined) throw unknown("Lot", { identityRoot });
    return { identityRoot, outcome };
  } finally {
    body.resume();
  }
}
