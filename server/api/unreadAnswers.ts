import { ReadStream } from "node:fs";
import { Readable } from "node:stream";

import type { FastifyReply } from "fastify";

import { RetryLater } from "../base/retryLater.ts";
import { clientOf, type Api } from "./http.ts";
import { isReading } from "./nodeBudget.ts";

// One budget of memory for the answers that clients have not read yet, as `bodyBudget` is for their requests.

/** What one address has not read. */
interface Share {
  bytes: number;
  /** What ends each answer, the oldest first. */
  readonly drops: Set<() => void>;
}

const MIB = 1 << 20;
/** An address gets a further answer while it holds less than this, so no answer is too large for it. */
const SHARE_BYTES = 64 * MIB;
const ALL_BYTES = 256 * MIB;
/** A connection's buffers take so much at once. Pages are smaller, so they pass whatever their address downloads. */
const SMALL_BYTES = 64 << 10;
/** The buffers of a file on its way, with those of its compression. */
const FILE_STREAM_BYTES = MIB / 2;
/** Another stream also holds a window of zstd, or the first part of a proof. */
const MADE_STREAM_BYTES = 2 * MIB;
/** These describe the answer, and must not stay on its refusal. */
const ANSWER_HEADERS = ["cache-control", "content-disposition", "content-encoding", "etag", "link"];
const RETRY_MS = 5_000;

const refuse = () =>
  new RetryLater(
    "Answer_TooManyUnread",
    "this address has more answers that it has not read yet than the server holds for it, which is at most 64 MiB; finish or close its other downloads, and ask again",
    true,
    RETRY_MS,
  );

/** The memory that an answer takes until it is read. */
function countBytes(payload: unknown, reply: FastifyReply): number {
  if (typeof payload === "string" || payload instanceof Uint8Array) return Buffer.byteLength(payload);
  if (!(payload instanceof Readable)) return 0;
  const length = Number(reply.getHeader("content-length") ?? Infinity);
  return Math.min(length, payload instanceof ReadStream ? FILE_STREAM_BYTES : MADE_STREAM_BYTES);
}

/**
 * Bounds the unread answers of all routes. When the budget is used up, the address that holds the most loses its
 * newest answers, so that clients which never read cannot shut out those that do.
 */
export function limitUnread(app: Api): void {
  const shares = new Map<string, Share>();
  let allBytes = 0;

  /** Whether there is room for an answer of this address, after others have lost theirs. */
  const makeRoom = (own: Share): boolean => {
    if (own.bytes >= SHARE_BYTES) return false;
    while (allBytes >= ALL_BYTES) {
      const largest = [...shares.values()].reduce((one, other) => (other.bytes > one.bytes ? other : one), own);
      if (largest === own) return false;
      [...largest.drops].at(-1)!();
    }
    return true;
  };

  app.addHook("onSend", (request, reply, payload, done) => {
    const { raw } = reply;
    const bytes = request.method === "HEAD" ? 0 : countBytes(payload, reply);
    // The answer to a pipelined request has no connection yet, and waits in memory however small it is.
    if (reply.statusCode >= 400 || bytes <= (raw.socket === null ? 0 : SMALL_BYTES)) {
      done(null, payload);
      return;
    }
    const discard = () => payload instanceof Readable && payload.on("error", () => undefined).destroy();
    const client = clientOf(request);
    const share = shares.get(client) ?? { bytes: 0, drops: new Set<() => void>() };
    if (raw.destroyed || request.socket.destroyed || !makeRoom(share)) {
      discard();
      for (const name of ANSWER_HEADERS) reply.removeHeader(name);
      // A refusal would say that a request which has taken effect may be sent again.
      if (!isReading(request)) request.socket.destroy();
      done(refuse());
      return;
    }
    const forget = () => {
      if (!share.drops.delete(drop)) return;
      share.bytes -= bytes;
      allBytes -= bytes;
      if (share.drops.size === 0) shares.delete(client);
    };
    const drop = () => {
      request.socket.destroy();
      forget();
    };
    shares.set(client, share);
    share.drops.add(drop);
    share.bytes += bytes;
    allBytes += bytes;
    raw.once("close", () => {
      forget();
      discard();
    });
    done(null, payload);
  });
}
