import type { AddressInfo } from "node:net";

import Fastify, { type FastifyReply, type FastifyRequest } from "fastify";
import { Registry } from "prom-client";

import { RetryLater } from "../base/retryLater.ts";
import { closesInTime } from "../base/closing.ts";
import { codeOf, messageOf } from "../base/failure.ts";
import { isForwarded } from "../base/forwarded.ts";
import { isToken } from "../base/tokens.ts";
import { MAX_EXPOSITION_CHARS } from "../protocol/telemetry/exposition.ts";
import { Refusal, demand } from "../protocol/refusal.ts";
import type { AgentHost } from "./host.ts";
import { readWrite, type IsOpen, type WriteCounts, type WriteLabels, type WriteMessage } from "./remoteWrite.ts";
import { uncompress } from "./snappy.ts";
import { explained } from "../wording/refusals/explain.ts";

export interface ReceiverOptions {
  readonly host: string;
  readonly port: number;
  readonly agent: Pick<AgentHost, "take">;
  readonly hostnames: readonly string[];
  readonly labels: WriteLabels;
  /** The token that senders must show, and whoever asks for the metrics through a proxy. */
  readonly token: string;
  /** Whether only GET requests are served, because the samples come another way. */
  readonly isReadOnly?: boolean;
  readonly nowMs: () => number;
  /** Called for each message that shows the token, before it is read. */
  readonly onMessage?: () => void;
  /** Whether a sample can still be part of a reading. Others are counted as late, and not accepted. */
  readonly isOpen?: IsOpen;
  /** The program's own metrics in the Prometheus text format, for GET /metrics. */
  readonly metrics?: () => Promise<string>;
  /** Why the program is unwell, for GET /healthz. Undefined if it is well. */
  readonly fault?: () => string | undefined;
  readonly log: (line: string) => void;
}

/** Counts of what was received so far. */
export interface ReceiverCounts extends WriteCounts {
  requests: number;
  refusedRequests: number;
  /** Samples of scrapes that were refused as a whole, for example because their time is in the future. */
  refusedSamples: number;
  refusedScrapes: number;
  /** Messages that were accepted in part. */
  partialWrites: number;
  busy: number;
}

export interface Receiver {
  readonly url: string;
  counts(): Readonly<ReceiverCounts>;
  /** The time of each host's newest sample, in milliseconds. */
  newest(): ReadonlyMap<string, bigint>;
  /** How many hosts were named in samples and are not in the settings. */
  unknownHostCount(): number;
  close(): Promise<void>;
}

const MAX_COMPRESSED_BYTES = 4 * 1024 * 1024;
const MAX_PLAIN_BYTES = 16 * 1024 * 1024;
const MAX_AT_ONCE = 16;
const MAX_CONNECTIONS = 256;
const RETRY_SEC = 5;
// A sample that is further in the future than this is refused, because clocks do not differ by so much.
const MAX_AHEAD_MS = 600_000;
// Names beyond this number are neither logged nor counted as hosts, because they come from the sender.
const MAX_UNKNOWN_HOSTS = 1_000;
const PROTOBUF = "application/x-protobuf";

/**
 * Receives remote writes of Prometheus, and texts that are pushed. Status 204 means that all samples that count are on
 * the disk. Status 400 means that some can never be accepted; the others are on the disk then, too.
 */
export async function startReceiver(options: ReceiverOptions): Promise<Receiver> {
  const { agent, labels, log, nowMs } = options;
  const hostnames = new Set(options.hostnames);
  const newest = new Map<string, bigint>();
  const isOpen = options.isOpen ?? (() => true);
  const unknownHosts = new Set<string>();
  const counts: ReceiverCounts = {
    taken: 0,
    unknownMetric: 0,
    unknownHost: 0,
    stale: 0,
    badTime: 0,
    late: 0,
    invalid: 0,
    requests: 0,
    refusedRequests: 0,
    refusedSamples: 0,
    refusedScrapes: 0,
    partialWrites: 0,
    busy: 0,
  };
  let atOnce = 0;
  let hasLoggedToken = false;
  const hasToken = ({ headers }: FastifyRequest) => isToken(headers.authorization, `Bearer ${options.token}`);

  const app = Fastify({ bodyLimit: MAX_COMPRESSED_BYTES, requestTimeout: 15_000, connectionTimeout: 60_000 });
  app.server.maxConnections = MAX_CONNECTIONS;
  closesInTime(app);
  app.removeAllContentTypeParsers();
  app.addContentTypeParser([PROTOBUF, "text/plain"], { parseAs: "buffer" }, (_request, body, done) => done(null, body));
  app.addHook("onRequest", (request, reply, next) => {
    if (request.method === "GET") {
      if (!isForwarded(request.headers) || hasToken(request)) next();
      else void reply.code(403).send("a request through a proxy must show the gateway's bearer token\n");
      return;
    }
    counts.requests++;
    if (options.isReadOnly === true) {
      counts.refusedRequests++;
      void reply.code(405).header("allow", "GET").send("this gateway pulls its samples, and accepts none\n");
      return;
    }
    if (!hasToken(request)) {
      counts.refusedRequests++;
      if (!hasLoggedToken)
        log("a write with a missing or wrong token was refused; give Prometheus the gateway's token");
      hasLoggedToken = true;
      void reply.code(401).header("www-authenticate", "Bearer").send("the bearer token is missing or wrong\n");
      return;
    }
    options.onMessage?.();
    // Prometheus drops the samples after a 429, unless it is configured otherwise. After a 503, every version tries
    // again.
    next(
      atOnce < MAX_AT_ONCE
        ? undefined
        : new RetryLater("Gateway_Busy", "too many messages at the same time; try again later", false, 1000),
    );
  });
  app.setErrorHandler((error, _request, reply) => answerError(error, reply));

  const take = async (hostname: string, atMilliSec: bigint, text: string) => {
    try {
      demand(atMilliSec <= BigInt(nowMs() + MAX_AHEAD_MS), "Gateway_TimeAhead", { hostname, atMilliSec });
      await agent.take(hostname, atMilliSec, text);
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      // Trying again would not help, and the other hosts of the message should not have to wait.
      counts.refusedScrapes++;
      log(error.message);
      return error;
    }
    if (atMilliSec > (newest.get(hostname) ?? 0n)) newest.set(hostname, atMilliSec);
    return undefined;
  };

  const logUnknown = (hostname: string) => {
    if (unknownHosts.has(hostname) || unknownHosts.size >= MAX_UNKNOWN_HOSTS) return;
    unknownHosts.add(hostname);
    const whose = hostname === "" ? "without a label for the host" : `of the unknown host ${JSON.stringify(hostname)}`;
    log(`samples ${whose} are not used; add the host to the settings file, or do not send its metrics`);
  };

  const counted = async <T>(work: () => Promise<T>): Promise<T> => {
    atOnce++;
    try {
      return await work();
    } finally {
      atOnce--;
    }
  };

  app.post("/api/v1/write", (request, reply) =>
    counted(async () => {
      const message = messageOfType(request);
      const plain = uncompress(request.body as Buffer, MAX_PLAIN_BYTES);
      const written = readWrite(plain, hostnames, labels, isOpen, message);
      const refusals = await Promise.all(
        written.scrapes.map(async ({ hostname, atMilliSec, text, sampleCount }) => {
          const refusal = await take(hostname, atMilliSec, text);
          return refusal === undefined ? [] : [{ refusal, sampleCount }];
        }),
      );
      const refused = refusals.flat();
      const refusedCount = refused.reduce((sum, { sampleCount }) => sum + sampleCount, 0);
      for (const name of Object.keys(written.counts) as (keyof WriteCounts)[]) counts[name] += written.counts[name];
      counts.taken -= refusedCount;
      counts.refusedSamples += refusedCount;
      written.unknownHosts.forEach(logUnknown);

      // Samples that the gateway does not need are accepted. A 2.0 sender would otherwise take a message without any GPU
      // metric for a failure.
      const { taken, unknownMetric, unknownHost, stale, late, badTime, invalid } = written.counts;
      void reply.headers({
        "x-prometheus-remote-write-samples-written": taken - refusedCount + unknownMetric + unknownHost + stale,
        "x-prometheus-remote-write-histograms-written": written.histogramCount,
        "x-prometheus-remote-write-exemplars-written": written.exemplarCount,
      });
      const reasons = [
        [late, "of hours that are closed already"],
        [badTime, "without a valid time"],
        [invalid, "of series that are not valid"],
        [refusedCount, `refused: ${refused[0]?.refusal.message ?? ""}`],
      ] as const;
      const rejections = reasons.flatMap(([count, reason]) => (count > 0 ? [`${count} ${reason}`] : []));
      if (rejections.length === 0) return reply.code(204).send();
      counts.partialWrites++;
      return reply.code(400).send(`all other samples are stored; not accepted: ${rejections.join("; ")}\n`);
    }),
  );

  app.post<{ Params: { hostname: string }; Querystring: { at?: string } }>(
    "/api/v1/exposition/:hostname",
    (request, reply) =>
      counted(async () => {
        const type = request.headers["content-type"] ?? "";
        const isText = typeOf(type).essence === "text/plain" && request.headers["content-encoding"] === undefined;
        demand(isText, UNSUPPORTED, { type: type.slice(0, 80), expected: "text/plain" });
        const { hostname } = request.params;
        demand(hostnames.has(hostname), "Gateway_UnknownHost", { hostname: hostname.slice(0, 80) });
        const at = request.query.at ?? String(nowMs());
        demand(/^[1-9][0-9]{0,14}$/.test(at), "Gateway_BadTime", { at: at.slice(0, 40) });
        demand(isOpen(hostname, BigInt(at)), "Gateway_TimeBehind", { hostname, at });
        const body = request.body as Buffer;
        demand(body.length <= MAX_EXPOSITION_CHARS, "Exposition_TooLong", { length: body.length });
        const refusal = await take(hostname, BigInt(at), body.toString("utf8"));
        if (refusal !== undefined) throw refusal;
        return reply.code(204).send();
      }),
  );

  if (options.metrics !== undefined) {
    const text = options.metrics;
    app.get("/metrics", async (_request, reply) => reply.type(Registry.PROMETHEUS_CONTENT_TYPE).send(await text()));
  }

  app.get("/healthz", (_request, reply) => {
    const why = options.fault?.();
    return reply
      .code(why === undefined ? 200 : 503)
      .send({ status: why === undefined ? "ok" : "unwell", why: why ?? "" });
  });

  function answerError(error: unknown, reply: FastifyReply): void {
    const status = (error as { statusCode?: number }).statusCode;
    const isRefused = error instanceof Refusal || (status !== undefined && status >= 400 && status < 500);
    if (isRefused) {
      counts.refusedRequests++;
      const isOther = error instanceof Refusal && OTHER_CONTENT.has(error.code);
      const text = error instanceof Refusal ? explained(error) : messageOf(error);
      void reply.code(isOther ? 415 : error instanceof Refusal ? 400 : (status ?? 400)).send(`${text}\n`);
      return;
    }
    counts.busy++;
    if (!(error instanceof RetryLater))
      log(`cannot store samples, the sender will try again: ${codeOf(error) ?? ""} ${messageOf(error)}`);
    void reply
      .code(503)
      .header("retry-after", String(RETRY_SEC))
      .send("the samples cannot be stored now; try again later\n");
  }

  await app.listen({ host: options.host, port: options.port });
  const { address, port } = app.server.address() as AddressInfo;
  return {
    url: `http://${address.includes(":") ? `[${address}]` : address}:${port}`,
    counts: () => ({ ...counts }),
    newest: () => new Map(newest),
    unknownHostCount: () => unknownHosts.size,
    close: () => app.close(),
  };
}

const UNSUPPORTED = "Gateway_UnsupportedType";
/** Refusals of content that the gateway does not read. Prometheus may then send the same samples in another form. */
const OTHER_CONTENT: ReadonlySet<string> = new Set([UNSUPPORTED, "RemoteWrite_OtherMessage"]);

/** The message that a request says it holds. Refuses other types and encodings. */
function messageOfType({ headers }: FastifyRequest): WriteMessage {
  const type = headers["content-type"] ?? "";
  const { essence, proto = "prometheus.WriteRequest" } = typeOf(type);
  const isKnown = proto === "prometheus.WriteRequest" || proto === "io.prometheus.write.v2.Request";
  const encoding = headers["content-encoding"] ?? "";
  if (essence === PROTOBUF && isKnown && encoding.toLowerCase() === "snappy") return proto;
  const facts = { type: type.slice(0, 120), encoding: encoding.slice(0, 80), expected: `${PROTOBUF}, snappy` };
  throw new Refusal(UNSUPPORTED, facts);
}

/** A content type without its parameters, and its parameter `proto`. */
function typeOf(text: string): { essence: string; proto?: string } {
  const [essence = "", ...parameters] = text.split(";").map((part) => part.trim());
  const proto = parameters.flatMap((one) => /^proto="?([^"]*)"?$/i.exec(one)?.[1] ?? [])[0];
  return { essence: essence.toLowerCase(), ...(proto === undefined ? {} : { proto }) };
}
