import { Type, type Static } from "typebox";
import { Compile } from "typebox/compile";

import { explainCertificate } from "../base/certificates.ts";
import { Failure, messageOf } from "../base/failure.ts";
import { sendOutbound, outboundUrl } from "../base/outbound.ts";
import { printable } from "../protocol/printable.ts";
import type { ExporterAccess } from "./source.ts";

// The query API that Prometheus, VictoriaMetrics, Thanos and Mimir share.

/** A server's address, with any path prefix, and what it asks for. */
export interface PrometheusAccess extends Pick<ExporterAccess, "authorization" | "authorities"> {
  readonly url: string;
  /** The value of Mimir's `X-Scope-OrgID` and of `THANOS-TENANT`. */
  readonly tenant?: string | undefined;
}

const Row = Type.Object({
  metric: Type.Record(Type.String(), Type.String()),
  values: Type.Optional(Type.Array(Type.Tuple([Type.Number(), Type.String()]))),
});
const ANSWER = Compile(
  Type.Object({
    status: Type.Literal("success"),
    data: Type.Object({ result: Type.Array(Row) }),
    warnings: Type.Optional(Type.Union([Type.Array(Type.String()), Type.Null()])),
    isPartial: Type.Optional(Type.Boolean()),
  }),
);

/** The labels of a series. For a range, also its samples, each with its time in seconds. */
export type Row = Static<typeof Row>;

/** One moment, or every `step` seconds of a range. */
export type QueryTime = { time: number } | { start: number; end: number; step: number };

/** Returns the whole result of a query, or throws. */
export type Query = (query: string, when: QueryTime) => Promise<Row[]>;

/** Some metrics, as a regular expression and by their exact names. */
export interface Metrics {
  readonly pattern: string;
  readonly names: readonly string[];
}

/** Above the two minutes after which Prometheus itself gives up, so that its own reason arrives. */
const TIMEOUT_MS = 130_000;
const LIMIT_BYTES = 64 * 1024 * 1024;
// Thanos and a VictoriaMetrics cluster leave out a store that is down, unless they are told not to. VictoriaMetrics also
// shifts the times of a query to suit its cache. Each server ignores the parameters of the others.
const WHOLE = { partial_response: "false", deny_partial_response: "1", nocache: "1" };
/** How the managed services of Google and Azure refuse a pattern for a metric's name. */
const NO_PATTERNS = /unsupported matchtype|only supports? equality|with status 501/i;
/** Azure answers in lower case. These labels are read in one spelling only. */
const SPELLINGS = new Map(
  ["modelName", "GPU_I_ID", "GPU_CI_ID", "GPU_I_PROFILE"].map((label) => [label.toLowerCase(), label]),
);

/** Runs a query about several metrics: at once, or for each name in turn after the server has refused a pattern. */
export function openSelect(query: Query) {
  let takesPatterns = true;
  return async (metrics: Metrics, queryOf: (selector: string) => string, when: QueryTime, matcher = "") => {
    try {
      if (takesPatterns)
        return await query(queryOf(`{__name__=~${JSON.stringify(metrics.pattern)}${matcher && ","}${matcher}}`), when);
    } catch (error) {
      if (!NO_PATTERNS.test(messageOf(error))) throw error;
      takesPatterns = false;
    }
    const rows: Row[] = [];
    for (const name of new Set(metrics.names)) {
      for (const row of await query(queryOf(`${name}{${matcher}}`), when)) {
        const labels = Object.entries(row.metric).map(
          ([label, text]) => [SPELLINGS.get(label) ?? label, text] as const,
        );
        rows.push({ ...row, metric: { ...Object.fromEntries(labels), __name__: name } });
      }
    }
    return rows;
  };
}

/** Refuses an address that must not be asked. Plain http may reach a private network, but not with credentials. */
export function openQuery({ url, authorization, authorities, tenant }: PrometheusAccess): Query {
  const isPrivateHttpAllowed = authorization === undefined;
  const base = outboundUrl(url, "the address of Prometheus", isPrivateHttpAllowed);
  // People copy the address from the browser, or from a query.
  const prefix = base.pathname.replace(/(?:\/(?:graph|query|vmui|api\/v1(?:\/query)?))?\/?$/, "");
  const place = base.origin + prefix;
  if (tenant !== undefined && !/^[!-~]+$/.test(tenant))
    throw new Failure("Config_Invalid", "the tenant of Prometheus must be ASCII text without spaces");

  let whole: Partial<typeof WHOLE> = WHOLE;
  return async function run(query, when): Promise<Row[]> {
    const sent = whole;
    const times = Object.fromEntries(Object.entries(when).map(([name, sec]) => [name, String(sec)]));
    const { status, body } = await sendOutbound(
      new URL(`${place}/api/v1/${"step" in when ? "query_range" : "query"}${base.search}`),
      {
        method: "POST",
        body: new URLSearchParams({ query, ...times, ...sent }).toString(),
        headers: {
          "content-type": "application/x-www-form-urlencoded",
          ...(authorization === undefined ? {} : { authorization: authorization() }),
          ...(tenant === undefined ? {} : { "x-scope-orgid": tenant, "thanos-tenant": tenant }),
        },
        timeoutMs: TIMEOUT_MS,
        limitBytes: LIMIT_BYTES,
        isPrivateAllowed: true,
        isProxyAllowed: true,
        isPrivateHttpAllowed,
        ...(authorities === undefined ? {} : { tls: { ca: authorities() } }),
      },
    ).catch((error: unknown) => {
      if (!(error instanceof Failure) || error.code !== "Url_NoAnswer") throw error;
      if (explainCertificate(error.cause) !== undefined) throw new Failure("Prometheus_NoAnswer", error.message);
      throw new Failure("Prometheus_NoAnswer", `${error.message}; check the address, and that Prometheus is running`);
    });
    const text = body.toString("utf8");
    // Google's service refuses parameters that it does not know.
    if (status !== 400 || sent !== WHOLE || !text.includes("Cannot bind query parameter"))
      return rowsOf(place, status, text);
    whole = {};
    return await run(query, when);
  };
}

function rowsOf(place: string, status: number, text: string): Row[] {
  const answer = jsonOf(text);
  const answered = () => `${place} answered with status ${status}${reasonIn(answer ?? text)}`;
  if (status === 403 && /\/\/aps-workspaces|Missing Authentication Token|Credential' parameter/.test(place + text))
    throw new Failure(
      "Prometheus_Refused",
      `${answered()}; Amazon's service takes only requests signed with SigV4, so run aws-sigv4-proxy and give its address`,
    );
  if (status === 401 || status === 403)
    throw new Failure("Prometheus_Refused", `${answered()}; check the token, or the user and password, and the tenant`);
  if (status === 429 || status > 500)
    throw new Failure("Prometheus_NoAnswer", `${answered()}; check that Prometheus is ready`);
  if (typeof answer === "object" && answer !== null && "error" in answer)
    throw new Failure("Prometheus_QueryFailed", `${answered()}; check the server's log and its limits`);
  if (status !== 200 || !ANSWER.Check(answer))
    throw new Failure(
      "Prometheus_BadAnswer",
      `${answered()}, but not with the result of a query; check the address and its path prefix, such as /prometheus`,
    );
  // Remarks on the query itself begin with "PromQL". Any other warning can mean that a store did not answer.
  const warning = answer.warnings?.find((one) => !one.startsWith("PromQL "));
  if (answer.isPartial === true || warning !== undefined)
    throw new Failure(
      "Prometheus_Partial",
      `${place} gave a partial answer: ${shortened(warning ?? "a storage node is missing")}; check that all its stores are running`,
    );
  return answer.data.result;
}

/** The server's own words in brackets: a message in JSON, the title of a page, or plain text. */
function reasonIn(answer: unknown): string {
  if (typeof answer === "object" && answer !== null) {
    const { error, message } = answer as Record<string, unknown>;
    return reasonIn(error ?? message ?? JSON.stringify(answer));
  }
  const text = /<title>([^<]+)/i.exec(String(answer))?.[1] ?? String(answer);
  return text.trim() === "" ? "" : ` (${shortened(text.replace(/\s+/g, " ").trim())})`;
}

function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** The end of a server's message, which has the cause. Its start often repeats the query. */
const shortened = (message: string) => printable(message.slice(-300));
