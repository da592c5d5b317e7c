import type { TypeBoxTypeProvider } from "@fastify/type-provider-typebox";
import Fastify, { type FastifyRequest } from "fastify";

import { closesInTime } from "../base/closing.ts";
import type { Config } from "../base/config.ts";
import { RetryLater } from "../base/retryLater.ts";
import { TOKEN_HEADER, type TokenCheck } from "../oracle/peerToken.ts";
import { limitConnections } from "./connections.ts";
import type { Api } from "./http.ts";
import { loggerOf } from "./logger.ts";
import { RELAY_HEADER } from "./peerRelay.ts";
import { HttpProblem, onClientError, sendProblem } from "./problems.ts";
import { peerRoutes, type PeerSources } from "./routes/peers.ts";
import { openTurns, type InTurn } from "./turns.ts";

// The only server of the voting process. A caller proves who it is before its body is read, and then has one lane for
// votes and one for readings and files. So whatever it asks, it waits only for itself.

export interface PeerListenerOptions extends PeerSources {
  readonly config: Pick<Config, "logLevel" | "requestTimeoutMs" | "maxConnections">;
  readonly tokens: TokenCheck;
  /** With this secret the public process vouches for older oracles, which have no token. */
  readonly relaySecret?: string | undefined;
}

interface Lane {
  readonly inTurn: InTurn;
  /** Requests whose answer is not read to its end, or whose work goes on although the caller has left. */
  openCount: number;
}

export const MAX_OPEN_COUNT = 16;

const tooMany = () =>
  new RetryLater("Request_TooMany", "this caller has too many requests open; wait for their answers", true, 1000);

export async function buildPeerListener(options: PeerListenerOptions): Promise<Api> {
  const { config, tokens, relaySecret } = options;
  const app = Fastify({
    ajv: { customOptions: { coerceTypes: false, removeAdditional: false } },
    exposeHeadRoutes: false,
    requestTimeout: config.requestTimeoutMs,
    connectionTimeout: config.requestTimeoutMs * 2,
    clientErrorHandler: (error, socket) => onClientError(error, socket),
    logger: loggerOf(config),
  }).withTypeProvider<TypeBoxTypeProvider>();
  limitConnections(app, config.maxConnections);
  closesInTime(app);
  app.setErrorHandler((error, request, reply) => sendProblem(error, request, reply));
  app.get("/health", () => ({ status: "ok" }));
  app.get("/peer/v1/challenge", () => ({ challenge: tokens.challenge() }));

  const callerOf = ({ headers }: FastifyRequest): string | undefined => {
    if (TOKEN_HEADER in headers) return tokens.callerOf(String(headers[TOKEN_HEADER]));
    const [secret, address] = String(headers[RELAY_HEADER]).split(" ");
    return secret === relaySecret ? `relayed ${address}` : undefined;
  };

  const lanes = new Map<string, Lane>();
  const turns = new WeakMap<FastifyRequest, InTurn>();
  app.addHook("onRequest", (request, reply, next) => {
    const { url } = request.routeOptions;
    if (url === "/health" || url === "/peer/v1/challenge") {
      next();
      return;
    }
    const caller = callerOf(request);
    if (caller === undefined)
      throw new HttpProblem(
        401,
        "Peer_NoToken",
        "this port answers only the signers on-chain; use the oracle's public port",
      );
    const name = `${caller} ${url === "/peer/v1/messages" ? "votes" : "files"}`;
    const lane = lanes.get(name) ?? { inTurn: openTurns(MAX_OPEN_COUNT, tooMany), openCount: 0 };
    if (lane.openCount >= MAX_OPEN_COUNT) throw tooMany();
    lanes.set(name, lane);
    lane.openCount++;
    let working: Promise<unknown> = Promise.resolve();
    turns.set(request, (work) => (working = lane.inTurn(work)));
    const leave = () => --lane.openCount === 0 && lanes.delete(name);
    reply.raw.once("close", () => void working.then(leave, leave));
    next();
  });
  peerRoutes(app, options, (request) => turns.get(request)!);
  await app.ready();
  return app;
}
