import type { TypeBoxTypeProvider } from "@fastify/type-provider-typebox";
import Fastify from "fastify";
import { Counter, Gauge, Registry } from "prom-client";

import { closesInTime } from "../base/closing.ts";
import type { Config } from "../base/config.ts";
import type { KeeperProbe } from "../schemas/status.ts";
import { limitConnections } from "./connections.ts";
import type { Api } from "./http.ts";
import { requestMetrics } from "./metrics.ts";
import { guardMetrics } from "./metricsGuard.ts";
import { gasMetrics, type GasFigures } from "./statusMetrics.ts";

// The keeper's port. It answers from memory, so no request reaches the node.

/** What the keeper has done since its start. */
export interface KeeperFigures {
  /** When the last turn ended without an error, in Unix seconds; 0 before the first. */
  readonly turnAt: number;
  readonly actionCount: number;
  readonly failureCount: number;
  /** The waits of the last turn that need a person. */
  readonly alertCount: number;
  /** 1 if the last turn left duties out because the chain's events are still searched, otherwise 0. */
  readonly searchCount: number;
  readonly chainRequestCount: number;
}

export interface KeeperListenerOptions {
  readonly config: Pick<Config, "requestTimeoutMs" | "maxConnections" | "forwardedMetrics">;
  readonly probe: () => KeeperProbe;
  readonly figures: () => KeeperFigures;
  readonly gas: () => GasFigures | undefined;
}

const GAUGES = [
  ["rackbond_keeper_turn_time_seconds", "turnAt", "end of the last turn without an error; 0 before the first"],
  ["rackbond_keeper_alerts", "alertCount", "waits of the last turn that need a person"],
  ["rackbond_keeper_searching", "searchCount", "1 while duties wait for the search of the chain's events, otherwise 0"],
] as const;
const COUNTERS = [
  ["rackbond_keeper_actions_total", "actionCount", "calls that were sent in finished turns"],
  ["rackbond_keeper_failures_total", "failureCount", "calls and turns that failed"],
  ["rackbond_keeper_chain_requests_total", "chainRequestCount", "requests that were sent to nodes of the chain"],
] as const;

export function buildKeeperListener({ config, probe, figures, gas }: KeeperListenerOptions): Api {
  const app = Fastify({
    requestTimeout: config.requestTimeoutMs,
    connectionTimeout: config.requestTimeoutMs * 2,
  }).withTypeProvider<TypeBoxTypeProvider>();
  limitConnections(app, config.maxConnections);
  closesInTime(app);

  const own = new Registry();
  const registers = [own];
  const read = requestMetrics(app, probe().version, own);
  gasMetrics(own, gas);
  const ready = new Gauge({ name: "rackbond_keeper_ready", help: "1 if /ready succeeds, otherwise 0", registers });
  const gauges = GAUGES.map(([name, field, help]) => ({ field, gauge: new Gauge({ name, help, registers }) }));
  const counters = COUNTERS.map(([name, field, help]) => ({ field, counter: new Counter({ name, help, registers }) }));

  app.get("/health", () => ({ status: "ok" }));
  app.get("/ready", (_request, reply) => {
    const answer = probe();
    return reply.code(answer.obstacle === null ? 200 : 503).send(answer);
  });
  app.get("/metrics", { onRequest: guardMetrics(config) }, async (_request, reply) => {
    const now = figures();
    ready.set(Number(probe().obstacle === null));
    for (const { field, gauge } of gauges) gauge.set(now[field]);
    for (const { field, counter } of counters) {
      counter.reset();
      counter.inc(now[field]);
    }
    const { type, text } = await read();
    return await reply.type(type).send(text);
  });
  return app;
}
