import { setTimeout as sleep } from "node:timers/promises";

import type { FastifyRequest } from "fastify";

import { openQueue, type Queue } from "../base/queue.ts";
import { RetryLater } from "../base/retryLater.ts";
import { clientOf, type Api } from "./http.ts";

// A rate limit counts requests, whatever they cost. An oracle must also have time left for votes and readings.

declare module "fastify" {
  interface FastifyContextConfig {
    /** Each host of a site calls the route, and it takes little of the main thread. */
    isUnpaced?: boolean;
  }
}

const LONGEST_TURN_MS = 1_000;
/** A peer may ask for the identities of all lots at once. */
const MAX_WAITING_COUNT = 4_096;
const MAX_OPEN_COUNT = 64;

interface Line {
  readonly queue: Queue;
  waitingCount: number;
  /** Requests that have begun, and whose answers are not read to their end. */
  openCount: number;
}

const tooMany = () =>
  new RetryLater("Request_TooMany", "this address has too many requests open; wait for their answers", true, 1000);

/**
 * Begins the requests of another machine one at a time. After each, the address rests as long as its request took. Work
 * and rest each hold up its next request for a second at most.
 */
export function paceAddresses(app: Api): void {
  const lines = new Map<string, Line>();
  const answering = new WeakMap<FastifyRequest, () => void>();

  const turnOf = async (request: FastifyRequest, begin: () => void) => {
    const startMs = performance.now();
    const answered = new Promise<void>((resolve) => answering.set(request, resolve));
    const over = sleep(LONGEST_TURN_MS, undefined, { ref: false });
    begin();
    await Promise.race([over, answered]);
    await sleep(Math.min(performance.now() - startMs, LONGEST_TURN_MS), undefined, { ref: false });
  };

  app.addHook("preParsing", (request, reply, _payload, next) => {
    if (request.routeOptions.config.isUnpaced === true || request.ip === request.socket.localAddress) {
      next();
      return;
    }
    const address = clientOf(request);
    const line = lines.get(address) ?? { queue: openQueue(), waitingCount: 0, openCount: 0 };
    if (line.waitingCount >= MAX_WAITING_COUNT) throw tooMany();
    const leave = (what: "waitingCount" | "openCount") => {
      line[what]--;
      if (line.waitingCount + line.openCount === 0) lines.delete(address);
    };
    lines.set(address, line);
    line.waitingCount++;
    void line.queue.run(async () => {
      if (request.socket.destroyed || line.openCount >= MAX_OPEN_COUNT) next(tooMany());
      else {
        line.openCount++;
        reply.raw.once("close", () => leave("openCount"));
        await turnOf(request, next);
      }
      leave("waitingCount");
    });
  });

  app.addHook("onSend", (request, _reply, _payload, next) => {
    answering.get(request)?.();
    next();
  });
}
