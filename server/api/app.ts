import { randomBytes, randomUUID } from "node:crypto";
import { Readable } from "node:stream";
import { fileURLToPath } from "node:url";
import compress from "@fastify/compress";
import cors from "@fastify/cors";
import rateLimit from "@fastify/rate-limit";
import type { TypeBoxTypeProvider } from "@fastify/type-provider-typebox";
import underPressure from "@fastify/under-pressure";
import Fastify, { type FastifyRequest } from "fastify";
import helmet from "helmet";
import { closesInTime } from "../base/closing.ts";
import type { Config } from "../base/config.ts";
import { SETTINGS } from "../base/settings.ts";
import { Failure } from "../base/failure.ts";
import { sharedRead } from "../base/sharedRead.ts";
import { VERSION } from "../base/version.ts";
import { readOpeningSecret } from "../keys/secrets.ts";
import { answering } from "./answering.ts";
import { bodyBudget } from "./bodyBudget.ts";
import { limitConnections } from "./connections.ts";
import { dealMetrics } from "./dealMetrics.ts";
import { fleetMetrics } from "./fleetMetrics.ts";
import { clientOf, type Api } from "./http.ts";
import { indexLists } from "./listIndexing.ts";
import { loggerOf } from "./logger.ts";
import { metrics, requestMetrics, type VoterFigures } from "./metrics.ts";
import { minBlock, type Following } from "./minBlock.ts";
import { nodeBudget } from "./nodeBudget.ts";
import { openapi } from "./openapi.ts";
import { openDocuments } from "./papers/documentTurns.ts";
import { publicPeerRoutes, type PublicPeerSources } from "./peerRelay.ts";
import { portal } from "./portal.ts";
import { HttpProblem, onClientError, problems, sendProblem, tooMany } from "./problems.ts";
import { lateSerializers } from "./serializers.ts";
import { openStreams } from "./stream.ts";
import { sessions } from "./session.ts";
import { demandToken } from "./tokenGate.ts";
import { limitUnread } from "./unreadAnswers.ts";
import { limitWork } from "./workPlaces.ts";
import { accessRoutes } from "./routes/access.ts";
import { accountRoutes } from "./routes/accounts.ts";
import { chainReadRoutes } from "./routes/chainReads.ts";
import { computeRoutes } from "./routes/compute/market.ts";
import { applicationRoutes } from "./routes/applications.ts";
import { collateralRoutes } from "./routes/collateral.ts";
import { credentialRoutes } from "./routes/credentials.ts";
import { deadlineRoutes } from "./routes/deadlines.ts";
import { demoRoutes } from "./routes/demo.ts";
import { draftRoutes } from "./routes/drafts.ts";
import { evidenceRoutes } from "./routes/evidence.ts";
import { exchangeRoutes } from "./routes/exchange.ts";
import { facilityRoutes } from "./routes/facilities.ts";
import { historyRoutes } from "./routes/history.ts";
import { identityRoutes } from "./routes/identities.ts";
import { invoiceRoutes } from "./routes/invoices.ts";
import { leaseRoutes } from "./routes/leases.ts";
import { lotRoutes } from "./routes/lots.ts";
import { marketRoutes } from "./routes/markets.ts";
import { dealMetricsRoutes, fleetMetricsRoutes, metricsRoutes } from "./routes/metrics.ts";
import { monitorRoutes, type LoanSources } from "./routes/monitor.ts";
import { operatorRoutes } from "./routes/operators.ts";
import { oracleListRoutes } from "./routes/oracleList.ts";
import { paperRoutes } from "./routes/papers.ts";
import { powerRoutes } from "./routes/power/programmes.ts";
import { proofRoutes } from "./routes/proofs.ts";
import { prospectusRoutes } from "./routes/prospectuses.ts";
import { readingRoutes } from "./routes/readings.ts";
import { recordRoutes } from "./routes/record.ts";
import { registryRoutes } from "./routes/registry.ts";
import { reportRoutes } from "./routes/reports.ts";
import { serviceRoutes } from "./routes/service.ts";
import { sessionRoutes } from "./routes/session.ts";
import { statusRoutes, type OwnStatus } from "./routes/status.ts";
import { streamRoutes } from "./routes/stream.ts";
import { telemetryRoutes } from "./routes/telemetry.ts";
import type { ReadingSink, Sinks } from "../ingest/sinks.ts";
import { BEHIND_HEADER } from "../protocol/serverLag.ts";
import { PACKED_TYPE } from "../protocol/telemetry/packed.ts";
import type { DemoContext } from "../schemas/demo.ts";
import type { MonitorFacts } from "../schemas/walletChain.ts";
import { SPREAD_HEADER } from "../base/hourPace.ts";
import type { Sources } from "../readmodel/readmodel.ts";

const PORTAL = fileURLToPath(new URL("../../web/dist", import.meta.url));

/** The security policy of the portal's pages: they load nothing from other sites. Only styles may be inline. */
const POLICY = {
  defaultSrc: ["'self'"],
  baseUri: ["'self'"],
  connectSrc: ["'self'"],
  fontSrc: ["'self'"],
  formAction: ["'self'"],
  frameAncestors: ["'none'"],
  imgSrc: ["'self'", "data:"],
  objectSrc: ["'none'"],
  // The trees' hash function is WebAssembly, which browsers treat like a script that is generated.
  scriptSrc: ["'self'", "'wasm-unsafe-eval'"],
  scriptSrcAttr: ["'none'"],
  styleSrc: ["'self'", "'unsafe-inline'"],
  workerSrc: ["'self'", "blob:"],
};
/** How long clients should wait if the server is busy. */
const RETRY_SEC = 5;
const HTTPS_ONLY = { upgradeInsecureRequests: [] };

export interface AppOptions {
  readonly config: Config;
  readonly sources: Sources & Sinks;
  /** What an oracle's public port answers below /peer/v1. */
  readonly peers?: PublicPeerSources;
  readonly voter?: (() => VoterFigures) | undefined;
  /** What an oracle says about itself. */
  readonly ownStatus?: OwnStatus | undefined;
  /** An oracle has no routes for orders, drafts and the like: what it stored would reach nobody who uses the portal. */
  readonly isOracle?: boolean;
  /** With it, the server reads a block that a request names. An oracle has none, so that nobody can hurry it. */
  readonly following?: Following | undefined;
  /** The demo, which only the main job has. */
  readonly demo?: DemoContext | undefined;
  /** Set by `rackbond monitor`. The portal then shows only the fleet, and names the lenders. */
  readonly monitor?: MonitorFacts | undefined;
  readonly loans?: LoanSources | undefined;
  /** With it, only the probes answer a request without this token. */
  readonly token?: string | undefined;
  /** Where log lines go; standard error by default, since standard output carries results. */
  readonly logTo?: { write(line: string): void };
}

function newApp(options: Pick<AppOptions, "config" | "logTo"> & { readonly sources: Sinks }): Api {
  const { config, sources } = options;
  const app = Fastify({
    // No value is converted, dropped or added, except for the defaults that a schema has. Input that does not match is
    // refused.
    ajv: { customOptions: { coerceTypes: false, removeAdditional: false } },
    schemaController: { compilersFactory: { buildSerializer: lateSerializers } },
    bodyLimit: config.bodyLimitBytes,
    requestTimeout: config.requestTimeoutMs,
    connectionTimeout: config.requestTimeoutMs * 2,
    trustProxy: config.proxyCount > 0 && ((_address, hop) => hop < config.proxyCount),
    routerOptions: { maxParamLength: 128 },
    genReqId: ({ headers }) => requestIdOf(headers["x-request-id"]),
    clientErrorHandler: (error, socket) => onClientError(error, socket),
    frameworkErrors: (error, request, reply) => sendProblem(error, request, reply),
    logger: loggerOf(config, options.logTo),
  }).withTypeProvider<TypeBoxTypeProvider>();
  limitConnections(app, config.maxConnections);
  closesInTime(app);
  app.removeContentTypeParser("text/plain");

  // oxlint-disable-next-line typescript/require-await -- a hook without a callback must return a promise
  app.addHook("onRequest", async (request, reply) => {
    reply.header("x-request-id", request.id);
    const spreadSec = sources.readings?.spreadSec?.();
    if (spreadSec !== undefined) reply.header(SPREAD_HEADER, spreadSec);
    const encoding = request.headers["content-encoding"];
    if (encoding !== undefined && encoding !== "identity")
      throw new HttpProblem(415, "Request_UnsupportedType", "the body must be application/json without compression");
  });
  // For HEAD, Fastify would read a stream to its end after the answer, where no limit counts the work.
  app.addHook("onSend", ({ method }, _reply, payload, done) => {
    const isUnread = method === "HEAD" && payload instanceof Readable;
    if (isUnread) payload.on("error", () => undefined).destroy();
    done(null, isUnread ? Readable.from([]) : payload);
  });
  return app;
}

async function limitLoad(app: Api, config: Config): Promise<void> {
  await app.register(underPressure, {
    maxEventLoopDelay: config.maxEventLoopDelayMs,
    pressureHandler(_request, reply, _type, value) {
      if (value === Infinity) return; // no sample was taken, so the delay is unknown
      void reply.header("retry-after", String(RETRY_SEC));
      throw new HttpProblem(503, "Server_Busy", "the server is overloaded; try again later");
    },
  });
  await app.register(rateLimit, {
    max: config.requestsPerMinute,
    timeWindow: 60_000,
    keyGenerator: clientOf,
    errorResponseBuilder: (request, { max, ttl }) => tooMany(max, windowOf(request), Math.ceil(ttl / 1000)),
  });
  bodyBudget(app, config.ingestBytes);
  limitUnread(app);
}

/** The time over which a route counts requests, in words. */
function windowOf({ routeOptions }: FastifyRequest): string {
  const own = routeOptions.config.rateLimit;
  const windowMs = typeof own === "object" && typeof own.timeWindow === "number" ? own.timeWindow : 60_000;
  return { 60_000: "a minute", 3_600_000: "an hour" }[windowMs] ?? `${windowMs / 1000} s`;
}

/** Builds a server for readings alone. It lacks what only browsers need, so a request costs less. */
export async function buildIntakeApp(
  config: Config,
  readings: ReadingSink,
  checkReady: () => Promise<unknown>,
): Promise<Api> {
  const app = newApp({ config, sources: { readings } });
  await limitLoad(app, config);
  problems(app);
  await openapi(app, VERSION);
  metricsRoutes(app, config, requestMetrics(app, VERSION));
  const probe = (operationId: string, summary: string) => ({
    config: { rateLimit: false, pressureHandler: () => undefined } as const,
    schema: { operationId, summary, tags: ["service"] },
  });
  app.get("/health", probe("getHealth", "Whether the process is running"), () => ({ status: "ok" }));
  const checkShared = sharedRead(checkReady);
  app.get("/ready", probe("getReady", "Whether the database is available"), async () => {
    await checkShared().catch(() => {
      throw new HttpProblem(503, "Server_NotReady", "the database is not available; try again later");
    });
    return { status: "ready" };
  });
  await readingRoutes(app, { readings }, config);
  await app.ready();
  return app;
}

/** Builds the API, ready to listen or to take injected requests. */
export async function buildApp(options: AppOptions): Promise<Api> {
  const { config, voter } = options;
  const sources = options.monitor === undefined ? options.sources : withoutBondAlerts(options.sources);
  const app = newApp(options);
  const isSecure = config.publicUrl?.startsWith("https:") === true;
  // Fastify's plugin for helmet would build the headers again for each request.
  const secure = helmet({
    contentSecurityPolicy: { useDefaults: false, directives: { ...POLICY, ...(isSecure && HTTPS_ONLY) } },
    hsts: isSecure,
  });
  app.addHook("onRequest", (request, reply, done) => {
    // A browser never shows the answer to packed readings as a page: no link or form can send that type.
    if (request.method === "POST" && request.headers["content-type"] === PACKED_TYPE) done();
    else secure(request.raw, reply.raw, () => done());
  });
  if (options.token !== undefined) demandToken(app, options.token);
  await app.register(cors, {
    origin: config.corsOrigins === "*" ? "*" : (config.corsOrigins?.split(",") ?? false),
    methods: ["GET", "HEAD"], // private answers and changes are for this site only
    exposedHeaders: ["etag", "link", "x-block-number", BEHIND_HEADER, "x-request-id", "retry-after"],
    maxAge: 600,
  });
  await app.register(compress, { threshold: 1_400, encodings: ["gzip"], globalDecompression: false });
  await limitLoad(app, config);
  const pages = await portal(app, config.portalDir ?? PORTAL, options.monitor !== undefined);
  problems(app, pages);
  await openapi(app, VERSION);
  const kept = answering(app, sources, config);
  limitWork(app, config);
  const documents = openDocuments(app);
  const streams = openStreams(app, {
    sources,
    maxCount: config.maxStreams,
    maxPerClient: Math.ceil(config.maxStreams / 10),
  });
  metricsRoutes(app, config, metrics(app, { sources, answers: kept, streams, voter, version: VERSION }));
  streamRoutes(app, streams);
  const allowanceOf = nodeBudget(app, sources, config);
  if (options.following !== undefined || options.isOracle === true)
    minBlock(app, sources, allowanceOf, options.following);
  sessionRoutes(app, await sessions(app, { config, sources, allowanceOf, secret: sessionSecret(config) }));
  serviceRoutes(app, sources, config, options.demo !== undefined, options.monitor);
  oracleListRoutes(app, sources, config);
  statusRoutes(app, sources, config, options.ownStatus);
  if (options.demo !== undefined) demoRoutes(app, options.demo);
  facilityRoutes(app, sources);
  historyRoutes(app, sources);
  lotRoutes(app, sources);
  marketRoutes(app, sources);
  registryRoutes(app, sources);
  indexLists(app, sources);
  accessRoutes(app, sources);
  if (options.isOracle !== true) {
    fleetMetricsRoutes(app, fleetMetrics(sources));
    dealMetricsRoutes(app, dealMetrics(sources));
    chainReadRoutes(app, sources, config, allowanceOf);
    deadlineRoutes(app, sources, config);
    exchangeRoutes(app, sources);
    collateralRoutes(app, sources, options.loans);
    if (options.loans !== undefined) monitorRoutes(app, options.loans);
    // A monitor's readings tell unknown time from downtime, which the service record does not.
    if (options.monitor === undefined) recordRoutes(app, sources);
    credentialRoutes(app, sources);
    draftRoutes(app, sources);
    invoiceRoutes(app, sources, documents, config);
    operatorRoutes(app, sources);
    prospectusRoutes(app, sources);
    applicationRoutes(app, sources);
  }
  leaseRoutes(app, sources);
  powerRoutes(app, sources);
  computeRoutes(app, sources.compute);
  accountRoutes(app, sources, documents);
  reportRoutes(app, sources, documents, config);
  paperRoutes(app, sources);
  telemetryRoutes(app, sources);
  if (options.peers !== undefined) await publicPeerRoutes(app, options.peers);
  proofRoutes(app, sources);
  evidenceRoutes(app, sources);
  await identityRoutes(app, sources);
  await readingRoutes(app, sources, config);
  await app.ready();
  return app;
}

/** A monitor has no money, so no performance deposit is short. Elsewhere a deposit protects any holder of a lien. */
function withoutBondAlerts(sources: Sources & Sinks): Sources & Sinks {
  return {
    ...sources,
    alerts: async (filter) => (await sources.alerts(filter)).filter(({ kind }) => kind !== "BondShort"),
  };
}

/** The secret that seals sessions: from its file, so that sessions outlive the program, or a new one. */
function sessionSecret({ sessionKeyFile }: Config): Buffer {
  if (sessionKeyFile === undefined) return randomBytes(32);
  const secret = readOpeningSecret(sessionKeyFile, SETTINGS.sessionKeyFile.env);
  if (secret.length < 32)
    throw new Failure(
      "Session_ShortKey",
      `the secret in ${sessionKeyFile} has fewer than 32 characters; make a new one with: openssl rand -hex 32`,
    );
  return Buffer.from(secret);
}

/** A client's own request id if it is harmless, or a new one. */
function requestIdOf(given: string | string[] | undefined): string {
  return typeof given === "string" && /^[0-9A-Za-z_-]{1,64}$/.test(given) ? given : randomUUID();
}
