import { Counter, Gauge, Histogram, Registry, collectDefaultMetrics } from "prom-client";
import { sharedRead } from "../base/sharedRead.ts";
import type { PlatformSources, Standing } from "../readmodel/platformSources.ts";
import type { PeerStatus } from "../schemas/status.ts";
import type { AnswerCounts } from "./keptAnswers.ts";
import type { Api } from "./http.ts";
import { gasMetrics, peerMetrics, type GasFigures } from "./statusMetrics.ts";
import type { Streams } from "./stream.ts";

// The metrics for Prometheus (docs/monitoring/server.json shows them). Routes are named by their pattern, never by the
// requested path, so that nobody can create series with requests.

const BUCKETS_SEC = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 10];

const ARCHIVE_GAUGES = [
  ["rackbond_archive_missing_epochs", "missingCount", "reported epochs whose readings this oracle lacks"],
  ["rackbond_archive_damaged_epochs", "damagedCount", "reported epochs whose copy was found damaged"],
  ["rackbond_archive_repaired_epochs", "repairedCount", "missing or damaged epochs that were repaired within a day"],
  ["rackbond_archive_unfit_epochs", "unfitCount", "Final epochs whose intact set could not be archived, within a day"],
  ["rackbond_archive_checked_time_seconds", "checkedAt", "time of the archive's last check; 0 if none is made here"],
  ["rackbond_archive_shared", "isShared", "1 if another oracle writes to the same archive, otherwise 0"],
] as const;

/** The figures of an oracle's voting process. The usual metrics of a process are those of the public one. */
export interface VoterFigures {
  /** The failed requests to each oracle, in the order of the signers. */
  readonly peerFailures: readonly number[];
  readonly cpuSec: number;
  readonly residentBytes: number;
  readonly gas?: GasFigures | undefined;
  readonly peers?: readonly PeerStatus[];
}

export interface MetricsOptions {
  readonly sources: Pick<PlatformSources, "standing" | "chainRequests">;
  readonly answers: () => AnswerCounts;
  readonly streams: Pick<Streams, "count" | "broadcastCount">;
  readonly voter?: (() => VoterFigures) | undefined;
  readonly version: string;
}

let ofProcess: Registry | undefined;

/**
 * Memory, processor time, event loop and garbage collection of this process, measured once for all its applications.
 */
function processRegistry(): Registry {
  if (ofProcess === undefined) {
    ofProcess = new Registry();
    collectDefaultMetrics({ register: ofProcess });
  }
  return ofProcess;
}

/** Measures requests and the process, which every server has. Returns the function that makes the text of `own`. */
export function requestMetrics(app: Api, version: string, own = new Registry()) {
  const registers = [own];
  new Gauge({ name: "rackbond_info", help: "version of the program", labelNames: ["version"], registers }).set(
    { version },
    1,
  );
  const duration = new Histogram({
    name: "rackbond_http_request_duration_seconds",
    help: "time from the arrival of a request to the end of the answer, by route",
    labelNames: ["method", "route", "status"],
    buckets: BUCKETS_SEC,
    registers,
  });
  const sent = new Counter({
    name: "rackbond_http_response_bytes_total",
    help: "bytes of answers sent, by their content-length",
    registers,
    labelNames: ["route"],
  });
  const refused = new Counter({
    name: "rackbond_http_refusals_total",
    help: "answers with a status of 400 or above",
    registers,
    labelNames: ["route", "status"],
  });
  // It has no labels, so it is there from the start: Prometheus does not see the rise with which a series begins.
  const failed = new Counter({
    name: "rackbond_http_server_errors_total",
    help: "answers with a status of 500 or above, other than 503",
    registers,
  });
  const open = new Gauge({
    name: "rackbond_http_requests_open",
    help: "requests that are being answered now",
    registers,
  });

  app.addHook("onRequest", (_request, reply, done) => {
    open.inc();
    // `onResponse` is not called for a client that went away.
    reply.raw.once("close", () => open.dec());
    done();
  });
  app.addHook("onResponse", (request, reply, done) => {
    const route = request.routeOptions.url ?? "none";
    const status = String(reply.statusCode);
    duration.observe({ method: request.method, route, status }, reply.elapsedTime / 1000);
    const length = Number(reply.getHeader("content-length") ?? 0);
    if (length > 0) sent.inc({ route }, length);
    if (reply.statusCode >= 400) refused.inc({ route, status });
    if (reply.statusCode >= 500 && reply.statusCode !== 503) failed.inc();
    done();
  });

  return async () => ({ type: own.contentType, text: `${await own.metrics()}${await processRegistry().metrics()}` });
}

/** Measures an application from now on. Returns the function that makes the text for Prometheus. */
export function metrics(app: Api, options: MetricsOptions): () => Promise<{ type: string; text: string }> {
  const { sources, answers, streams } = options;
  const own = new Registry();
  const registers = [own];
  const read = requestMetrics(app, options.version, own);
  const gauge = (name: string, help: string, collect: () => number) =>
    new Gauge({
      name,
      help,
      registers,
      collect() {
        this.set(collect());
      },
    });
  const total = (name: string, help: string, collect: () => number) =>
    new Counter({
      name,
      help,
      registers,
      collect() {
        this.reset();
        this.inc(collect());
      },
    });

  total("rackbond_answers_kept_hits_total", "public answers that were served from memory", () => answers().hits);
  total("rackbond_answers_made_total", "public answers that were computed", () => answers().misses);
  gauge("rackbond_answers_kept_bytes", "memory used by stored answers", () => answers().bytes);
  gauge("rackbond_answers_kept", "number of stored answers", () => answers().entries);
  gauge("rackbond_streams_open", "clients connected to /v1/stream", () => streams.count());
  total("rackbond_streams_told_total", "messages that were sent to all clients of /v1/stream", () =>
    streams.broadcastCount(),
  );

  new Counter({
    name: "rackbond_chain_requests_total",
    help: "requests that were sent to nodes of the chain",
    labelNames: ["method"],
    registers,
    collect() {
      this.reset();
      for (const [method, count] of sources.chainRequests()) this.inc({ method }, count);
    },
  });

  const { voter } = options;
  if (voter !== undefined) {
    gasMetrics(own, () => voter().gas);
    peerMetrics(own, () => voter().peers ?? []);
    total("rackbond_voter_cpu_seconds_total", "processor time of the voting process", () => voter().cpuSec);
    gauge("rackbond_voter_resident_memory_bytes", "memory of the voting process", () => voter().residentBytes);
    new Counter({
      name: "rackbond_peer_failures_total",
      help: "requests to an oracle that failed or timed out, by its index among the signers",
      labelNames: ["peer"],
      registers,
      collect() {
        this.reset();
        for (const [peer, count] of voter().peerFailures.entries()) this.inc({ peer }, count);
      },
    });
  }

  const standing = {
    up: new Gauge({
      name: "rackbond_ready",
      help: "1 if database and chain answer and the newest block was processed, otherwise 0",
      registers,
    }),
    gap: new Gauge({
      name: "rackbond_events_missing",
      help: "1 while the chain shows that events are missing in the database, otherwise 0",
      registers,
    }),
    block: new Gauge({ name: "rackbond_head_block", help: "newest block that was processed", registers }),
    time: new Gauge({
      name: "rackbond_head_time_seconds",
      help: "time of the newest block that was processed, in Unix seconds",
      registers,
    }),
    last: new Gauge({ name: "rackbond_epoch_last", help: "newest epoch on the chain, in Unix hours", registers }),
    final: new Gauge({ name: "rackbond_epoch_final", help: "newest final epoch, in Unix hours", registers }),
    unarchived: new Gauge({
      name: "rackbond_unarchived_epochs",
      help: "final epochs after the newest archived one",
      registers,
    }),
    events: new Gauge({ name: "rackbond_events", help: "events that were processed", registers }),
    rollbacks: new Gauge({
      name: "rackbond_epoch_rollbacks",
      help: "times that reported epochs were withdrawn after a halt",
      registers,
    }),
  };
  const archiveGauges = ARCHIVE_GAUGES.map(
    ([name, field, help]) => [field, new Gauge({ name, help, registers })] as const,
  );
  /** Without an archive's status the gauges have no value, except that an oracle says that it makes no check. */
  const showArchive = (archive?: Standing["archive"], finalEpoch: bigint | null = null) => {
    for (const [field, one] of archiveGauges) {
      if (archive !== undefined || (field === "checkedAt" && voter !== undefined))
        one.set(Number(archive?.[field] ?? 0));
      else one.remove();
    }
    if (archive === undefined) standing.unarchived.remove();
    else standing.unarchived.set(Math.max(0, Number(finalEpoch) - Number(archive.archivedEpoch ?? finalEpoch)));
  };
  showArchive();
  const stand = async () => {
    try {
      const now = await sources.standing();
      standing.up.set(now.isCurrent ? 1 : 0);
      standing.gap.set(now.hasGap === true ? 1 : 0);
      standing.block.set(Number(now.headBlock));
      standing.time.set(Number(now.headAt));
      if (now.lastEpoch !== null) standing.last.set(Number(now.lastEpoch));
      if (now.finalEpoch !== null) standing.final.set(Number(now.finalEpoch));
      showArchive(now.archive, now.finalEpoch);
      standing.events.set(Number(now.eventCount));
      standing.rollbacks.set(now.rollbackCount);
    } catch {
      standing.up.set(0); // the other gauges keep their values
    }
  };

  // The metrics take no place of their address, so their callers share one connection to the database.
  const standShared = sharedRead(stand);
  return async () => {
    await standShared();
    return await read();
  };
}
