import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";

import { Counter, Gauge, Registry } from "prom-client";

import { Failure, codeOf } from "../base/failure.ts";
import { isForwarded } from "../base/forwarded.ts";
import { DROP_REASONS, type Drops } from "../protocol/telemetry/drops.ts";
import type { SenderEvent } from "./sender.ts";

/** The result of a scrape: `taken`, or the reason why it was not. */
export type ScrapeResult = "taken" | "failed" | "malformed" | "clock" | "refused";

/** The agent's own metrics. */
export interface AgentMetrics {
  /** All metrics in the Prometheus text format. */
  readonly text: () => Promise<string>;
  scraped(result: ScrapeResult, atMs: number): void;
  dropped(drops: Drops): void;
  closed(epoch: bigint, readingCount: number): void;
  sent(event: SenderEvent): void;
}

/** Values that are measured when the metrics are requested. */
export interface Measured {
  readonly measuredBoards: number;
  readonly journalBytes: number;
  readonly cutBytes: number;
  readonly orphanRecords: number;
  readonly rejectedReadings: number;
  /** When the newest evidence of the GPUs was collected, in unix seconds. */
  readonly evidenceAt?: number | undefined;
  readonly oracles: readonly {
    readonly oracle: string;
    readonly unsentCount: number;
    readonly isUp: boolean | undefined;
    readonly skewSec: number | undefined;
  }[];
}

/** A registry of metrics whose names begin with a prefix. */
export function openFamilies(prefix: string) {
  const registry = new Registry();
  const registers = [registry];
  return {
    registry,
    counter: <T extends string>(name: string, help: string, ...labelNames: T[]) =>
      new Counter({ name: `${prefix}_${name}`, help, labelNames, registers }),
    gauge: <T extends string>(name: string, help: string, ...labelNames: T[]) =>
      new Gauge({ name: `${prefix}_${name}`, help, labelNames, registers }),
  };
}

export function startMetrics(measure: () => Promise<Measured>, isSealing = false): AgentMetrics {
  const { registry, counter, gauge } = openFamilies("rackbond_agent");

  const scrapes = counter("scrapes_total", "scrapes, by result", "result");
  for (const result of ["taken", "failed", "malformed", "clock", "refused"]) scrapes.inc({ result }, 0);
  const samples = counter("dropped_samples_total", "samples in scrapes that were not counted, by reason", "reason");
  const shownReasons = isSealing ? [] : DROP_REASONS; // a sealed reading hides its dropped samples
  for (const reason of shownReasons) samples.inc({ reason }, 0);
  const lastScrape = gauge("last_scrape_timestamp_seconds", "time of the newest successful scrape");
  const lastEpoch = gauge("last_closed_epoch", "newest epoch that has a signed reading");
  const readings = counter("readings_total", "readings signed");
  const delivered = counter("delivered_readings_total", "readings that the oracle accepted", "oracle");
  const failures = counter(
    "delivery_failures_total",
    "messages that the oracle did not answer or asked to send later",
    "oracle",
  );
  const rejections = counter("rejections_total", "readings that the oracle refused permanently", "oracle", "code");
  const measuredBoards = gauge("measured_boards", "boards of this host that the exporter measures now");
  const journalBytes = gauge("journal_bytes", "size of the scrapes on the disk that are not yet part of a reading");
  const cutBytes = gauge("journal_cut_bytes", "bytes of a half-written record that were cut off at the start");
  const orphans = gauge("orphan_records", "records dropped because their host no longer belongs to this agent");
  const rejectedFiles = gauge("rejected_readings", "refused readings that are kept on the disk");
  const evidence = gauge(
    "last_evidence_timestamp_seconds",
    "time of the newest evidence of the GPUs; 0 if there is none",
  );
  const unsent = gauge("unsent_readings", "readings that the oracle has not yet accepted or refused", "oracle");
  const up = gauge("oracle_up", "1 if the oracle answered the last message, otherwise 0", "oracle");
  const skew = gauge("oracle_clock_skew_seconds", "the oracle's clock minus this host's clock", "oracle");

  const text = async () => {
    const measured = await measure();
    measuredBoards.set(measured.measuredBoards);
    journalBytes.set(measured.journalBytes);
    cutBytes.set(measured.cutBytes);
    orphans.set(measured.orphanRecords);
    rejectedFiles.set(measured.rejectedReadings);
    evidence.set(measured.evidenceAt ?? 0);
    for (const { oracle, unsentCount, isUp, skewSec } of measured.oracles) {
      unsent.set({ oracle }, unsentCount);
      up.set({ oracle }, isUp === true ? 1 : 0);
      if (skewSec !== undefined) skew.set({ oracle }, skewSec);
    }
    return await registry.metrics();
  };

  return {
    text,
    scraped(result, atMs) {
      scrapes.inc({ result });
      if (result === "taken") lastScrape.set(atMs / 1000);
    },
    dropped(drops) {
      for (const reason of shownReasons) if (drops[reason] > 0) samples.inc({ reason }, drops[reason]);
    },
    closed(epoch, readingCount) {
      readings.inc(readingCount);
      if (readingCount > 0) lastEpoch.set(Number(epoch));
    },
    sent(event) {
      const { oracle } = event;
      if (event.kind === "delivered") delivered.inc({ oracle }, event.count);
      else if (event.kind === "failed") failures.inc({ oracle });
      else rejections.inc({ oracle, code: event.code });
    },
  };
}

/** Whether the agent works, and if not, why. */
export interface Health {
  readonly isWell: boolean;
  readonly why: string;
}

export interface StatusServer {
  readonly url: string;
  close(): Promise<void>;
}

/** Serves GET /metrics and GET /healthz, and nothing else. */
export async function serveStatus(
  place: { readonly host: string; readonly port: number },
  text: () => Promise<string>,
  health: () => Health,
): Promise<StatusServer> {
  const answer = async (request: IncomingMessage, response: ServerResponse) => {
    const path = (request.url ?? "").split("?")[0];
    if (request.method !== "GET") response.writeHead(405, { allow: "GET" }).end();
    else if (path === "/metrics" && isForwarded(request.headers))
      response
        .writeHead(403)
        .end("ask the agent's own port, or let a proxy with a login leave out the client's address\n");
    else if (path === "/metrics") {
      const body = await text();
      response.writeHead(200, { "content-type": Registry.PROMETHEUS_CONTENT_TYPE }).end(body);
    } else if (path === "/healthz") {
      const { isWell, why } = health();
      const body = JSON.stringify({ status: isWell ? "ok" : "unwell", why });
      response.writeHead(isWell ? 200 : 503, { "content-type": "application/json" }).end(body);
    } else response.writeHead(404).end();
  };
  const server = createServer({ requestTimeout: 10_000, headersTimeout: 5_000 }, (request, response) => {
    answer(request, response).catch(() => {
      if (!response.headersSent) response.writeHead(500);
      response.end();
    });
  });
  server.maxConnections = 64;
  await new Promise<void>((resolve, reject) => {
    server.once("error", (error) => {
      const taken = codeOf(error) === "EADDRINUSE";
      const why = taken ? `port ${place.port} of ${place.host} is in use; choose another port` : error.message;
      reject(new Failure("Config_MetricsPort", `cannot serve the metrics: ${why}`, { cause: error }));
    });
    server.listen(place.port, place.host, resolve);
  });
  const { address, family, port } = server.address() as AddressInfo;
  return {
    url: `http://${family === "IPv6" ? `[${address}]` : address}:${port}`,
    async close() {
      server.closeAllConnections();
      await new Promise<void>((resolve) => server.close(() => resolve()));
    },
  };
}
