import { STATUS_CODES } from "node:http";
import type { Socket } from "node:net";
import type { FastifyError, FastifyReply, FastifyRequest, FastifySchemaValidationError } from "fastify";
import { RetryLater } from "../base/retryLater.ts";
import { codeOf, messageOf } from "../base/failure.ts";
import type { Api } from "./http.ts";
import type { PageServer } from "./portal.ts";
import type { Problem } from "../schemas/api.ts";
import { Refusal, type RefusalFacts } from "../protocol/refusal.ts";
import { explained, unknownText } from "../wording/refusals/explain.ts";

// Every error is sent as application/problem+json (RFC 9457) with a stable code. Clients learn what they can correct.
// Internal errors are logged under the request's id.

export const PROBLEM_TYPE = "application/problem+json";

/** An error that a route answers with. */
export class HttpProblem extends Error {
  readonly status: number;
  readonly code: string;
  readonly facts: RefusalFacts;

  constructor(status: number, code: string, detail: string, facts: RefusalFacts = {}) {
    super(detail);
    this.status = status;
    this.code = code;
    this.facts = facts;
  }
}

/** The problem for something that does not exist. */
export function unknown(subject: string, facts: RefusalFacts): HttpProblem {
  const named = Object.entries(facts).map(([name, value]) => `${name} ${String(value)}`);
  return new HttpProblem(404, `${subject}_Unknown`, unknownText(subject, named.join(", ")), facts);
}

// The refusals whose status is not 422: those about permission, those about the size or form of a body, and those of
// requests that may be repeated later.
const REFUSAL_STATUS: Record<string, number> = {
  Reading_BadSignature: 401,
  Session_BadSignature: 401,
  Evidence_BadSignature: 401,
  Viewer_Unknown: 401,
  Viewer_NotAllowed: 403,
  Draft_NotOperator: 403,
  Reading_UnknownNode: 403,
  Reading_NotJson: 400,
  Reading_TooLarge: 413,
  Reading_TooEarly: 425,
  Reading_TooOften: 429,
  Reading_TooManyFailures: 429,
  Batch_Empty: 400,
  Batch_NotArray: 400,
  Batch_NotPacked: 400,
  Batch_TooDeep: 400,
  Batch_TooMany: 413,
  Ingest_Behind: 503,
  Ingest_SealingOff: 503,
  Lines_TooLong: 413,
  Identities_TooMany: 413,
};

/** The HTTP status of a refusal. */
export function refusalStatus({ code }: Refusal): number {
  return REFUSAL_STATUS[code] ?? 422;
}

// Fastify's own errors, by their code.
const FRAMEWORK: Record<string, [number, string, string]> = {
  FST_ERR_CTP_BODY_TOO_LARGE: [
    413,
    "Request_TooLarge",
    "the body is larger than this server accepts; send less in each request",
  ],
  FST_ERR_CTP_INVALID_MEDIA_TYPE: [
    415,
    "Request_UnsupportedType",
    "the body must be application/json without compression",
  ],
  FST_ERR_CTP_EMPTY_TYPE: [415, "Request_UnsupportedType", "the body must be application/json without compression"],
  FST_ERR_CTP_INVALID_CONTENT_LENGTH: [
    400,
    "Request_Malformed",
    "the length of the body differs from the content-length header; send the request again, whole",
  ],
  FST_ERR_BAD_URL: [400, "Request_Malformed", "the address cannot be decoded; check its percent-encoding"],
  FST_ERR_MAX_PARAM_LENGTH: [414, "Request_TooLong", "a part of the address is too long; check the ids in it"],
  FST_UNDER_PRESSURE: [503, "Server_Busy", "the server is overloaded; try again later"],
};

// Errors that mean that the server itself waits for its first block or for the database. They are recognised by
// PostgreSQL's and Node's codes. Errors of the pool and of the client have no code, only a message.
const NOT_FOLLOWED = /^(ReadModel|Head)_Empty$/;
const NO_DATABASE = /^(08...|53[0-3]00|57014|57P0[1-5]|ECONNREFUSED|ECONNRESET|EPIPE|ETIMEDOUT|Store_Unreachable)$/;
const NO_ANSWER = /^(timeout exceeded when trying to connect|Query read timeout|Connection terminated.*)$/;
const RETRY_SEC = 5;

function waitingFor(error: unknown): [code: string, detail: string] | undefined {
  const code = codeOf(error) ?? "";
  if (NOT_FOLLOWED.test(code)) return [code, messageOf(error)];
  if (!NO_DATABASE.test(code) && (code !== "" || !NO_ANSWER.test(messageOf(error)))) return undefined;
  return ["Store_NoAnswer", "the database does not answer in time; try again later"];
}

function problemOf(error: unknown, requestId: string): Problem {
  const problem = (status: number, code: string, detail: string, facts: RefusalFacts = {}): Problem => ({
    type: `urn:rackbond:problem:${code}`,
    title: STATUS_CODES[status] ?? "Error",
    status,
    detail,
    code,
    requestId,
    ...(Object.keys(facts).length > 0 && {
      facts: Object.fromEntries(Object.entries(facts).map(([name, value]) => [name, String(value)])),
    }),
  });
  if (error instanceof HttpProblem) return problem(error.status, error.code, error.message, error.facts);
  if (error instanceof RetryLater) return problem(error.isOwnFault ? 429 : 503, error.code, error.message);
  if (error instanceof Refusal) return problem(refusalStatus(error), error.code, explained(error), error.facts);
  const waiting = waitingFor(error);
  if (waiting !== undefined) return problem(503, ...waiting);
  const code = codeOf(error);
  const known = code === undefined ? undefined : FRAMEWORK[code];
  if (known !== undefined) return problem(...known);
  const { validation, validationContext, statusCode } = error as Partial<FastifyError>;
  if (validation !== undefined) {
    const faults = validation.map((fault) => faultOf(fault, validationContext));
    const first = faults[0];
    return { ...problem(400, "Request_Invalid", `${first?.at} ${first?.rule}`), faults };
  }
  if (statusCode === 400)
    return problem(400, "Request_Malformed", "the body is not valid JSON; check its syntax and encoding");
  // From the file server: the path is a folder, or one that it does not serve.
  if (statusCode === 403 || statusCode === 404)
    return problem(404, "Route_Unknown", "there is nothing at this address; see /docs for the routes");
  return problem(
    500,
    "Server_Failed",
    "the server failed; its log has the cause under this requestId; try again, or report that id to the platform",
  );
}

function faultOf(fault: FastifySchemaValidationError, context = ""): { at: string; rule: string } {
  const extra = fault.params["additionalProperty"];
  const name = typeof extra === "string" ? ` (${extra.slice(0, 80)})` : "";
  return { at: `${context}${fault.instancePath}`, rule: `${fault.message ?? fault.keyword}${name}` };
}

/** The refusal of an address that has used up a rate limit. `span` is the limit's time in words. */
export function tooMany(max: number, span: string, seconds: number): HttpProblem {
  const detail = `more than ${max} requests in ${span} from this address; try again in ${seconds} s`;
  return new HttpProblem(429, "Request_TooMany", detail, { maxCount: max, retrySec: seconds });
}

const READING_SCHEME = 'Rackbond-Reading realm="readings"';
const TOKEN_SCHEMES: Record<string, string> = {
  Peer_NoToken: 'Rackbond-Token realm="peers"',
  Monitor_NoToken: 'Bearer realm="monitor"',
};

/** Whether a refusal may be wrong, because the server has not read the block that the request names by its number. */
function mayBeFalse({ status }: Problem, { minBlock }: FastifyRequest): boolean {
  return minBlock?.isBehind === true && !minBlock.isLatest && [403, 404, 409, 422].includes(status);
}

function serverBehind(block: bigint): RetryLater {
  return new RetryLater(
    "Server_Behind",
    `the server has not read block ${block} yet, so it cannot answer this; try again in a minute, and if this lasts, check that it serves your chain and tell its platform`,
    false,
    RETRY_SEC * 1000,
  );
}

/** Answers an error. */
export function sendProblem(error: unknown, request: FastifyRequest, reply: FastifyReply): void {
  let problem = problemOf(error, request.id);
  if (mayBeFalse(problem, request)) problem = problemOf((error = serverBehind(request.minBlock!.number)), request.id);
  const isWaiting = problem.status === 503 && waitingFor(error) !== undefined;
  if (problem.code === "Server_Failed" || problem.code === "Store_NoAnswer")
    request.log.error({ err: error }, problem.code);
  else request.log.info({ code: problem.code, detail: problem.detail }, "refused");
  void reply.header("x-request-id", request.id); // the hook that sets it may not have run
  if (isWaiting) void reply.header("retry-after", String(RETRY_SEC));
  if (error instanceof RetryLater) void reply.header("retry-after", String(error.retrySec));
  if (problem.status === 401) {
    const scheme = /^(Session|Viewer)_/.test(problem.code) ? 'Rackbond-Session realm="viewer"' : READING_SCHEME;
    void reply.header("www-authenticate", TOKEN_SCHEMES[problem.code] ?? scheme);
  }
  void reply.code(problem.status).type(PROBLEM_TYPE).serializer(JSON.stringify).send(problem);
}

/** Turns every error of the application into a problem. An unknown path may be a page of the portal. */
export function problems(app: Api, pages?: PageServer): void {
  app.setErrorHandler((error, request, reply) => sendProblem(error, request, reply));
  app.setNotFoundHandler({ preHandler: app.rateLimit() }, (request, reply) => {
    if (pages?.(request, reply) === true) return;
    const route = `${request.method} ${request.url.slice(0, 200)}`;
    sendProblem(
      new HttpProblem(404, "Route_Unknown", `there is no ${route}; see /docs for the routes`),
      request,
      reply,
    );
  });
}

/** Answers bytes that are not an HTTP request. No route ever sees them. */
export function onClientError(error: Error & { code?: string }, socket: Socket): void {
  if (error.code === "ECONNRESET" || !socket.writable) {
    socket.destroy();
    return;
  }
  const slow = error.code === "ERR_HTTP_REQUEST_TIMEOUT";
  const status = slow ? 408 : error.code === "HPE_HEADER_OVERFLOW" ? 431 : 400;
  const code = slow ? "Request_TooSlow" : status === 431 ? "Request_TooLong" : "Request_Malformed";
  const problem: Problem = {
    type: `urn:rackbond:problem:${code}`,
    title: STATUS_CODES[status] ?? "Error",
    status,
    detail: slow
      ? "the request took too long to arrive; send it again"
      : "this is not a valid HTTP request, or its headers are too long; check the client and its cookies",
    code,
    requestId: "",
  };
  const body = JSON.stringify(problem);
  socket.end(
    `HTTP/1.1 ${status} ${problem.title}\r\ncontent-type: ${PROBLEM_TYPE}\r\n` +
      `content-length: ${Buffer.byteLength(body)}\r\nconnection: close\r\n\r\n${body}`,
  );
}
