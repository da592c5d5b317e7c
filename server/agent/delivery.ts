import { Failure, messageOf } from "../base/failure.ts";
import { sendOutbound, type OutboundAnswer } from "../base/outbound.ts";
import { retryAfterOf } from "../base/retryAfter.ts";
import { SPREAD_HEADER } from "../base/hourPace.ts";
import { printable } from "../protocol/printable.ts";
import { PACKED_TYPE, packSigned } from "../protocol/telemetry/packed.ts";
import type { SignedReadingJson } from "../protocol/telemetry/reading.ts";

/** An oracle's answer for one reading: it has the reading, will never accept it, or cannot accept it now. */
export type Verdict =
  | { readonly kind: "taken" }
  | { readonly kind: "rejected"; readonly code: string; readonly detail: string }
  | { readonly kind: "later"; readonly reason: string; readonly retryAfterMs: number | undefined };

/** What any answer says about time: the oracle's clock minus ours, and the spread that it asks for. */
export interface Timing {
  readonly skewSec?: number | undefined;
  readonly spreadSec?: number | undefined;
}

/**
 * The result of one message: a verdict on each reading, or none because the message must be sent in another form or
 * later.
 */
export type Delivery = Timing & { readonly takesPacked?: boolean } & (
    | { readonly kind: "judged"; readonly verdicts: readonly Verdict[] }
    | { readonly kind: "noBatch" }
    | { readonly kind: "tooLarge" }
    | { readonly kind: "failed"; readonly reason: string; readonly retryAfterMs: number | undefined }
  );

interface PostOptions {
  readonly timeoutMs: number;
  readonly isPrivateAllowed: boolean;
  readonly isBatch: boolean;
  /** Whether the oracle's last answer said that it takes packed batches. */
  readonly takesPacked?: boolean;
  readonly nowMs: number;
}

const ANSWER_LIMIT_BYTES = 4 * 1024 * 1024;
const DETAIL_CHARS = 500;
// Refusals that are temporary, by status: too slow, too early, too many.
const PASSING = new Set([408, 425, 429]);
// Refusals that are temporary, by code: those that are due to the oracle or the address and not to the reading; an
// epoch that is not over by the oracle's clock; too many readings at once.
const PASSING_CODES =
  /^(?:Route_|Server_|Ingest_|Request_(?:TooSlow|TooMany)|Reading_(?:TooEarly|Future|TooOften|TooManyFailures)$)/;

/** Sends readings to an oracle once. */
export async function post(base: URL, readings: readonly SignedReadingJson[], options: PostOptions): Promise<Delivery> {
  const { timeoutMs, isPrivateAllowed, isBatch } = options;
  const url = new URL(isBatch ? "v1/readings/batch" : "v1/readings", base);
  const [type, body] = bodyOf(readings, options);
  let answer: OutboundAnswer;
  try {
    answer = await sendOutbound(url, {
      method: "POST",
      headers: { "content-type": type },
      body,
      timeoutMs,
      limitBytes: ANSWER_LIMIT_BYTES,
      isPrivateAllowed,
    });
  } catch (error) {
    return { kind: "failed", reason: messageOf(error), retryAfterMs: undefined };
  }
  const takesPacked = answer.headers["accept-post"]?.includes(PACKED_TYPE) === true;
  return { takesPacked, ...timingOf(answer, options.nowMs), ...judge(answer, readings.length, isBatch) };
}

/** Why an oracle takes no sealed readings; undefined if it takes them. Throws if it says neither. */
export async function sealingRefusal(
  base: URL,
  { timeoutMs, isPrivateAllowed }: Pick<PostOptions, "timeoutMs" | "isPrivateAllowed">,
): Promise<string | undefined> {
  const url = new URL("v1/sealing", base);
  const answer = await sendOutbound(url, { timeoutMs, isPrivateAllowed, limitBytes: ANSWER_LIMIT_BYTES });
  if (answer.status === 404) return "its version does not know sealed readings";
  const { isAccepted, reason } = jsonOf(answer);
  if (answer.status !== 200 || typeof isAccepted !== "boolean")
    throw new Failure(
      "Url_NoAnswer",
      `${url.href} answered neither yes nor no (status ${answer.status}); check that this is an oracle's address`,
    );
  if (isAccepted) return undefined;
  return typeof reason === "string" ? printable(reason.slice(0, DETAIL_CHARS)) : "it takes no sealed readings";
}

function bodyOf(readings: readonly SignedReadingJson[], options: PostOptions): [type: string, body: string | Buffer] {
  if (!options.isBatch) return ["application/json", JSON.stringify(readings[0])];
  try {
    if (options.takesPacked === true) return [PACKED_TYPE, Buffer.concat(readings.flatMap(packSigned))];
  } catch {
    // What cannot be packed goes as JSON, so that the oracle names the fault and takes the other readings.
  }
  return ["application/x-ndjson", readings.map((one) => `${JSON.stringify(one)}\n`).join("")];
}

function judge(answer: OutboundAnswer, count: number, isBatch: boolean): Delivery {
  const { status } = answer;
  const json = jsonOf(answer);
  const retryAfterMs = retryAfterOf(answer);
  if (isBatch) {
    if (status === 404 || status === 405) return { kind: "noBatch" };
    if (status === 413 && count > 1) return { kind: "tooLarge" };
    const results = status === 200 ? json["results"] : undefined;
    if (!Array.isArray(results) || results.length !== count) return failed(status, json, retryAfterMs);
    return { kind: "judged", verdicts: results.map((one) => verdictOf(fieldsOf(one), retryAfterMs)) };
  }
  const verdict = verdictOf({ ...json, status }, retryAfterMs);
  return verdict.kind === "later" ? failed(status, json, retryAfterMs) : { kind: "judged", verdicts: [verdict] };
}

function verdictOf(result: Record<string, unknown>, retryAfterMs: number | undefined): Verdict {
  const { status } = result;
  // For a second reading of an epoch, the answer to a batch has only an outcome and no code.
  const named = result["outcome"] === "equivocation" ? "Reading_Equivocation" : result["code"];
  const code = typeof named === "string" ? named.slice(0, 80) : "";
  const detail = typeof result["detail"] === "string" ? result["detail"].slice(0, DETAIL_CHARS) : "";
  if (status === 200 || status === 202) return { kind: "taken" };
  const isRefusal = typeof status === "number" && status >= 400 && status < 500 && !PASSING.has(status);
  // A refusal without one of our codes comes from a proxy or another program. The reading may be accepted once that is
  // repaired.
  if (isRefusal && /^[A-Z]\w+_\w+$/.test(code) && !PASSING_CODES.test(code)) return { kind: "rejected", code, detail };
  return { kind: "later", reason: printable(`status ${String(status)} ${code}`).trim(), retryAfterMs };
}

function failed(status: number, json: Record<string, unknown>, retryAfterMs: number | undefined): Delivery {
  const code = typeof json["code"] === "string" ? json["code"].slice(0, 80) : "";
  return { kind: "failed", reason: printable(`status ${status} ${code}`).trim(), retryAfterMs };
}

function jsonOf({ body }: OutboundAnswer): Record<string, unknown> {
  try {
    return fieldsOf(JSON.parse(body.toString("utf8")));
  } catch {
    return {};
  }
}

function fieldsOf(value: unknown): Record<string, unknown> {
  return typeof value === "object" && value !== null ? (value as Record<string, unknown>) : {};
}

/** How far an oracle's clock is ahead of ours, in seconds; undefined if the oracle does not answer. */
export async function skewNow(...args: Parameters<typeof timingNow>): Promise<number | undefined> {
  return (await timingNow(...args)).skewSec;
}

/** Asks an oracle for its timing; empty if it does not answer. */
export async function timingNow(
  url: URL,
  { timeoutMs, isPrivateAllowed, nowMs }: { timeoutMs: number; isPrivateAllowed: boolean; nowMs: () => number },
): Promise<Timing> {
  try {
    return timingOf(await sendOutbound(url, { timeoutMs, limitBytes: ANSWER_LIMIT_BYTES, isPrivateAllowed }), nowMs());
  } catch {
    return {}; // the next message to this oracle reports the error
  }
}

function timingOf({ headers }: OutboundAnswer, nowMs: number): Timing {
  const dateMs = Date.parse(headers.date ?? "");
  const spreadSec = Number(headers[SPREAD_HEADER]);
  return {
    skewSec: Number.isNaN(dateMs) ? undefined : Math.round((dateMs - nowMs) / 1000),
    ...(spreadSec >= 0 && { spreadSec }),
  };
}
