import { Readable } from "node:stream";
import type { FastifyRequest } from "fastify";
import { Type } from "typebox";

import type { Files } from "../../store/files.ts";
import type { Api } from "../http.ts";
import { KEYS_AT_ONCE, READINGS_AT_ONCE, type HeldReading, type Peer } from "../../oracle/peers.ts";
import { unknown } from "../problems.ts";
import type { InTurn } from "../turns.ts";
import { bundleJson, parseBundle } from "../../protocol/telemetry/ballot.ts";
import type { Hex } from "../../protocol/bytes.ts";
import type { KeyRequest } from "../../protocol/sealed/handover.ts";
import { FILE_KINDS, type FileKind } from "../../protocol/telemetry/publication.ts";
import { parseU64 } from "../../protocol/units.ts";

/** The sources for the requests of other oracles. */
export interface PeerSources {
  readonly peer: Peer;
  readonly files: Files;
}

/** Applies on the public port only. */
export const PEER_LIMITS = { rateLimit: { max: 6_000, timeWindow: 60_000 } };
export const MESSAGE_LIMIT_BYTES = 1 << 22;
const strict = { additionalProperties: false };
const Epoch = Type.String({ pattern: "^(0|[1-9][0-9]{0,18})$" });
const Hash = Type.String({ pattern: "^0x[0-9a-f]{64}$" });
const KeyRequestSchema = Type.Object(
  {
    epoch: Epoch,
    replyKey: Hash,
    signature: Type.String({ maxLength: 132 }),
    hashes: Type.Array(Hash, { maxItems: KEYS_AT_ONCE }),
  },
  strict,
);

/** The routes of the peer listener. `laneOf` gives the queue in which the work of a request waits. */
export function peerRoutes(app: Api, { peer, files }: PeerSources, laneOf: (request: FastifyRequest) => InTurn): void {
  app.post("/peer/v1/messages", { bodyLimit: MESSAGE_LIMIT_BYTES, schema: { hide: true } }, async (request, reply) => {
    const answer = await laneOf(request)(() => peer.exchange(parseBundle(request.body)));
    if (answer === undefined) return await reply.code(204).send();
    return await reply.send(bundleJson(answer));
  });

  app.get(
    "/peer/v1/inventory/:epoch",
    { schema: { hide: true, params: Type.Object({ epoch: Epoch }, strict) } },
    async (request, reply) => {
      const held = await laneOf(request)(() => peer.inventory(parseU64(request.params.epoch, "epoch")));
      return await reply.type("text/plain").send(Readable.from(heldLines(held)));
    },
  );

  app.post(
    "/peer/v1/readings",
    {
      schema: {
        hide: true,
        body: Type.Object({ epoch: Epoch, hashes: Type.Array(Hash, { maxItems: READINGS_AT_ONCE }) }, strict),
      },
    },
    async (request) => {
      const { epoch, hashes } = request.body;
      return await laneOf(request)(() => peer.readings(parseU64(epoch, "epoch"), hashes as Hex[]));
    },
  );

  app.post(
    "/peer/v1/keys",
    { bodyLimit: MESSAGE_LIMIT_BYTES, schema: { hide: true, body: KeyRequestSchema } },
    async (request) => {
      const asked = { ...request.body, epoch: parseU64(request.body.epoch, "epoch") } as KeyRequest;
      return await laneOf(request)(async () => await peer.keys(asked));
    },
  );

  peerFileRoute(app, files);
}

export function peerFileRoute(app: Api, files: Files): void {
  app.get(
    "/peer/v1/files/:kind/:hash",
    {
      config: PEER_LIMITS,
      schema: {
        hide: true,
        params: Type.Object({ kind: Type.Union(FILE_KINDS.map((kind) => Type.Literal(kind))), hash: Hash }, strict),
      },
    },
    async ({ params }, reply) => {
      const { kind, hash } = params as { kind: FileKind; hash: Hex };
      const file = await files.find(kind, hash);
      if (file === undefined) throw unknown("File", { kind, hash });
      return await reply.type("application/zstd").send(file.stored());
    },
  );
}

/** An inventory as lines of text, a thousand at a time, because it may have a hundred thousand. */
function* heldLines(held: readonly HeldReading[]): Generator<string> {
  for (let from = 0; from < held.length; from += 1000) {
    const lines = held.slice(from, from + 1000).map(({ nodeId, readingHash }) => `${nodeId} ${readingHash}\n`);
    yield lines.join("");
  }
}
