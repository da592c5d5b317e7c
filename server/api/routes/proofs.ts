import { once } from "node:events";
import { Readable } from "node:stream";
import { setImmediate } from "node:timers/promises";
import { Type } from "typebox";

import {
  DeviceParamsSchema,
  FileParamsSchema,
  LotDeviceParamsSchema,
  LotEpochParamsSchema,
  LotHourSchema,
  NoQuerySchema,
} from "../../schemas/api.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { AbsenceProofSchema, DeviceProofSchema } from "../../protocol/telemetry/proof.ts";
import { acceptsCoding, namesTag } from "../answering.ts";
import type { Api } from "../http.ts";
import { answers } from "../openapi.ts";
import { unknown } from "../problems.ts";
import type { Sources } from "../../readmodel/readmodel.ts";
import { piecesOf } from "../../store/files.ts";
import { numberOf } from "./parameters.ts";

const LINES_TYPE = "application/x-ndjson";
// The type of a stream, which is not serialised by a schema.
const lines = (description: string) =>
  Type.Unsafe<Readable | Buffer>({
    description,
    content: { [LINES_TYPE]: { schema: Type.String({ description: "one JSON object per line" }) } },
  });

/** A longer proof is streamed and not cached, so that no request holds more than this in memory. */
const MAX_WHOLE_BYTES = 2 << 20;

const NotModified = Type.Null({ description: "Not changed; the client already has this file" });

/** Published files, and what they prove or say about an hour. */
export function proofRoutes(app: Api, sources: Sources): void {
  app.get(
    "/v1/files/:kind/:hash",
    {
      compress: false, // it is stored compressed
      schema: {
        operationId: "getFile",
        summary:
          "A published file by its hash: readings, identities, a methodology, or all names of a lot's boards by its identity root",
        tags: ["telemetry"],
        params: FileParamsSchema,
        querystring: NoQuerySchema,
        response: answers(
          { 200: lines("The file, compressed with zstd if the client accepts it"), 304: NotModified },
          404,
        ),
      },
    },
    async ({ params, headers }, reply) => {
      const { kind, hash } = params;
      const file = await sources.file(kind, hash as Hex);
      if (file === undefined) throw unknown("File", { kind, hash });
      const etag = `"${hash}"`;
      const caching =
        kind === "boards"
          ? { "cache-control": "no-cache" } // the operator can replace them
          : { etag, "cache-control": "public, max-age=31536000, immutable" };
      reply.header("vary", "accept-encoding");
      if (kind !== "boards" && namesTag(headers["if-none-match"], etag))
        return await reply.code(304).headers(caching).send(null);
      const isZstd = acceptsCoding(headers["accept-encoding"], "zstd");
      const body = isZstd ? file.stored() : file.plain();
      // An archive that fails at once must give a plain error, which no cache keeps for a year.
      if (file.isRebuilt === true) await once(body, "readable");
      else if (isZstd) reply.header("content-length", file.storedByteCount);
      if (isZstd) reply.header("content-encoding", "zstd");
      return await reply.type(LINES_TYPE).headers(caching).send(body);
    },
  );

  app.get(
    "/v1/epochs/:epoch/devices/:deviceId/proof",
    {
      schema: {
        operationId: "getDeviceProof",
        summary:
          "What one device did in an epoch, with its node's signed reading and the proof against the report on the chain",
        tags: ["telemetry"],
        params: DeviceParamsSchema,
        querystring: NoQuerySchema,
        response: answers({ 200: DeviceProofSchema }, 404),
      },
    },
    async ({ params }) => {
      const epoch = numberOf(params.epoch, "epoch");
      const proof = await sources.deviceProof(epoch, params.deviceId as Hex);
      if (proof === undefined) throw unknown("Device", { epoch, deviceId: params.deviceId });
      return proof;
    },
  );

  app.get(
    "/v1/epochs/:epoch/lots/:lotId/devices/:deviceIndex/proof",
    {
      schema: {
        operationId: "getPlaceProof",
        summary: "The proof of a device's hour, by the device's index in its lot",
        tags: ["telemetry"],
        params: LotDeviceParamsSchema,
        querystring: NoQuerySchema,
        response: answers({ 200: DeviceProofSchema }, 404),
      },
    },
    async ({ params }) => {
      const epoch = numberOf(params.epoch, "epoch");
      const lotId = numberOf(params.lotId, "lotId");
      const proof = await sources.placeProof(epoch, lotId, Number(params.deviceIndex));
      if (proof === undefined) throw unknown("Device", { epoch, lotId, deviceIndex: params.deviceIndex });
      return proof;
    },
  );

  app.get(
    "/v1/epochs/:epoch/lots/:lotId/devices/:deviceIndex/absence",
    {
      schema: {
        operationId: "getAbsenceProof",
        summary: "Proof that a device of a lot is not in an epoch's report: the two leaves between which it would be",
        tags: ["telemetry"],
        params: LotDeviceParamsSchema,
        querystring: NoQuerySchema,
        response: answers({ 200: AbsenceProofSchema }, 404),
      },
    },
    async ({ params }) => {
      const epoch = numberOf(params.epoch, "epoch");
      const lotId = numberOf(params.lotId, "lotId");
      const proof = await sources.absenceProof(epoch, lotId, Number(params.deviceIndex));
      if (proof === undefined) throw unknown("Absence", { epoch, lotId, deviceIndex: params.deviceIndex });
      return proof;
    },
  );

  app.get(
    "/v1/epochs/:epoch/lots/:lotId",
    {
      schema: {
        operationId: "getLotHour",
        summary: "A lot's SM-active time in an epoch, and the part of it that is engine-busy time",
        tags: ["telemetry"],
        params: LotEpochParamsSchema,
        querystring: NoQuerySchema,
        response: answers({ 200: LotHourSchema }, 404),
      },
    },
    async ({ params }) => {
      const epoch = numberOf(params.epoch, "epoch");
      const hour = await sources.lotHour(epoch, numberOf(params.lotId, "lotId"));
      if (hour === undefined) throw unknown("Epoch", { epoch });
      return hour;
    },
  );

  app.get(
    "/v1/epochs/:epoch/lots/:lotId/proof",
    {
      config: { isPaper: true },
      compress: { customTypes: /ndjson/, encodings: ["gzip"] },
      schema: {
        operationId: "getLotProof",
        summary:
          "Everything a lot did in an epoch: all its leaves, with proof that none is missing. Their sum is the growth of the lot's meter",
        tags: ["telemetry"],
        params: LotEpochParamsSchema,
        querystring: NoQuerySchema,
        response: answers({ 200: lines("A line with the proof, then one line per leaf") }, 404),
      },
    },
    async ({ params }, reply) => {
      const epoch = numberOf(params.epoch, "epoch");
      const lotId = numberOf(params.lotId, "lotId");
      const proof = await sources.lotProof(epoch, lotId);
      if (proof === undefined) throw unknown("Epoch", { epoch });
      reply.type(LINES_TYPE);
      return await wholeOrStream(piecesOf(proof));
    },
  );
}

/** The pieces as one buffer, or as a stream if they are too long for that. Other requests are served between them. */
async function wholeOrStream(pieces: AsyncGenerator<Buffer, void>): Promise<Buffer | Readable> {
  const first: Buffer[] = [];
  for (let byteCount = 0; byteCount <= MAX_WHOLE_BYTES;) {
    const piece = await pieces.next();
    if (piece.done === true) return Buffer.concat(first);
    first.push(await setImmediate(piece.value));
    byteCount += piece.value.length;
  }
  return Readable.from(
    (async function* () {
      yield* first.splice(0);
      for await (const piece of pieces) yield await setImmediate(piece);
    })(),
  );
}
