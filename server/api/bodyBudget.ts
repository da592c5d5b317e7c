import { Transform, type Readable } from "node:stream";

import { RetryLater } from "../base/retryLater.ts";
import { clientOf, type Api } from "./http.ts";

// One budget of memory for the bodies of all requests, from their first byte to the end of their answer. Only bytes
// that arrived count, whatever a request announced.

declare module "fastify" {
  interface FastifyContextConfig {
    /** The route reads its body as a stream, so the body is never held. */
    isStreamed?: boolean;
  }
}

/** A body on its way to the parser. Fastify compares `receivedEncodedLength` with the announced length. */
type Body = Transform & { receivedEncodedLength: number };

/** What one address holds. */
interface Share {
  bytes: number;
  /** Each body, and what ends its request. */
  readonly bodies: Map<Readable, () => void>;
}

/** The memory that a chunk takes, however short it is. */
const CHUNK_BYTES = 256;

const full = () =>
  new RetryLater("Ingest_Full", "the server is holding as many requests as it can; try again later", false, 1000);

/**
 * Bounds the bodies of all routes that are added afterwards. One address gets at most half. When the budget is used
 * up, the address that holds the most loses its requests. So slow strangers cannot shut out agents and oracles.
 */
export function bodyBudget(app: Api, limitBytes: number): void {
  const shares = new Map<string, Share>();
  let allBytes = 0;

  const dropLargest = (own: Share) => {
    const largest = [...shares.values()].reduce((one, other) => (other.bytes > one.bytes ? other : one), own);
    if (largest !== own) for (const drop of largest.bodies.values()) drop();
  };

  app.addHook("preParsing", (request, reply, payload, next) => {
    const { method, routeOptions } = request;
    if (method === "GET" || method === "HEAD" || routeOptions.config.isStreamed === true) {
      next(null, payload);
      return;
    }
    const ip = clientOf(request);
    const share = shares.get(ip) ?? { bytes: 0, bodies: new Map<Readable, () => void>() };
    let [heldBytes, chunkCount] = [0, 0];
    const hold = (bytes: number) => {
      share.bytes += bytes - heldBytes;
      allBytes += bytes - heldBytes;
      heldBytes = bytes;
    };
    const forget = (held: Readable) => {
      if (!share.bodies.delete(held)) return false;
      hold(0);
      if (share.bodies.size === 0) shares.delete(ip);
      return true;
    };
    shares.set(ip, share);

    // Most bodies arrive whole with their headers. While there is room, they need no stream that counts them.
    const wholeBytes = Math.max(payload.readableLength, CHUNK_BYTES);
    const isWhole = payload.readableLength === Number(request.headers["content-length"]);
    if (isWhole && allBytes + wholeBytes <= limitBytes / 2) {
      hold(wholeBytes);
      share.bodies.set(payload, () => {
        request.socket.destroy();
        forget(payload);
      });
      reply.raw.once("close", () => forget(payload));
      next(null, payload);
      return;
    }

    const counting = new Transform({
      transform(chunk: Buffer, _encoding, done) {
        body.receivedEncodedLength += chunk.length;
        hold(Math.max(body.receivedEncodedLength, ++chunkCount * CHUNK_BYTES));
        const isTooLarge = share.bytes > limitBytes / 2;
        if (!isTooLarge && allBytes > limitBytes) dropLargest(share);
        done(isTooLarge || allBytes > limitBytes ? full() : null, chunk);
      },
    });
    const body: Body = Object.assign(counting, { receivedEncodedLength: 0 });
    const release = () => {
      if (!forget(body)) return;
      // The rest of a refused body is thrown away, so that the connection can carry the next request.
      payload.unpipe(body);
      payload.resume();
      body.destroy();
    };
    share.bodies.set(body, () => {
      // Only the parser can still answer for a body.
      if (body.writableEnded) request.socket.destroy();
      else body.destroy(full());
      release();
    });
    reply.raw.once("close", release);
    // The parser answers the body's errors. A request that is refused before it is parsed has no parser.
    body.on("error", () => undefined);
    payload.on("error", (error) => body.destroy(error));
    next(null, payload.pipe(body));
  });
}
