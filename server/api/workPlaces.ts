import { AsyncLocalStorage } from "node:async_hooks";

import type { FastifyReply, FastifyRequest, RouteHandlerMethod } from "fastify";

import type { Config } from "../base/config.ts";
import { RetryLater } from "../base/retryLater.ts";
import { clientOf, type Api } from "./http.ts";

// The one limit on work that all routes pass. An address has a few places, and its other requests wait in a line of its
// own, where they hold no rows and no connection to the database. So however large a stranger makes an answer, its
// requests delay another address by a few answers at most.

declare module "fastify" {
  interface FastifyContextConfig {
    /** `never`: the route has a limit of its own, or is a probe. `late`: it calls `takePlace` if it has work to do. */
    place?: "never" | "late";
  }
}

/** A request's claim on a place of its address. */
interface Claim {
  take(): Promise<void> | undefined;
  leave(): void;
}

interface Line {
  takenCount: number;
  readonly waiting: Set<() => void>;
}

/** Half of the connections that an oracle's public process has to its database. */
const MIN_PLACE_COUNT = 4;
/** An operator who allows an address more requests, because many users share it, also gives it more places. */
const REQUESTS_PER_PLACE = 300;
const RETRY_MS = 5_000;
const LIMITED = /^\/(v1|metrics)\//;

const claims = new AsyncLocalStorage<Claim>();

/** Takes a place for the request that is being answered, unless it has one. Undefined if it need not wait. */
export function takePlace(): Promise<void> | undefined {
  return claims.getStore()?.take();
}

/** Frees the place of the request that is being answered, because it waits in a queue with a limit of its own. */
export function leavePlace(): void {
  claims.getStore()?.leave();
}

/** Limits the routes below /v1 and /metrics that are added afterwards. */
export function limitWork(app: Api, config: Pick<Config, "requestsPerMinute" | "requestTimeoutMs">): void {
  const placeCount = Math.max(MIN_PLACE_COUNT, Math.ceil(config.requestsPerMinute / REQUESTS_PER_PLACE));
  const lines = new Map<string, Line>();
  const open = new WeakMap<FastifyRequest, Claim>();

  const refuse = () =>
    new RetryLater(
      "Request_TooManyAtOnce",
      `the server works on ${placeCount} requests of one address at a time, and this one waited too long; send fewer at once, or ask the platform to raise RACKBOND_REQUESTS_PER_MINUTE`,
      true,
      RETRY_MS,
    );

  const openClaim = (client: string, reply: FastifyReply): Claim => {
    let hasPlace = false;
    const wait = ({ waiting }: Line) =>
      new Promise<void>((resolve, reject) => {
        const end = () => {
          waiting.delete(begin);
          clearTimeout(timer);
          reply.raw.off("close", giveUp);
        };
        const begin = () => {
          end();
          hasPlace = true;
          resolve();
        };
        const giveUp = () => {
          end();
          reject(refuse());
        };
        const timer = setTimeout(giveUp, config.requestTimeoutMs);
        reply.raw.once("close", giveUp);
        waiting.add(begin);
      });
    return {
      take() {
        if (hasPlace) return undefined;
        const line = lines.get(client) ?? { takenCount: 0, waiting: new Set() };
        if (line.takenCount === placeCount) return wait(line);
        lines.set(client, line);
        line.takenCount++;
        hasPlace = true;
        return undefined;
      },
      leave() {
        if (!hasPlace) return;
        hasPlace = false;
        const line = lines.get(client)!;
        const [next] = line.waiting;
        if (next !== undefined) next();
        else if (--line.takenCount === 0) lines.delete(client);
      },
    };
  };

  app.addHook("onRoute", (route) => {
    const { place } = route.config ?? {};
    if (place === "never" || !LIMITED.test(route.url)) return;
    const inner = route.handler;
    // A client that leaves does not end the work, so the place is not freed when the connection closes.
    const outer: RouteHandlerMethod = (request, reply) => {
      const claim = openClaim(clientOf(request), reply);
      open.set(request, claim);
      return claims.run(claim, async () => {
        try {
          if (place !== "late") await claim.take();
          return await inner.call(app, request, reply);
        } finally {
          claim.leave();
        }
      });
    };
    route.handler = outer;
  });

  // A handler that sends its answer ends only when the client has read it. `limitUnread` bounds that part.
  app.addHook("onSend", (request, _reply, payload, done) => {
    open.get(request)?.leave();
    done(null, payload);
  });
}
