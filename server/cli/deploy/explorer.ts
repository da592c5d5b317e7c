import { setTimeout as sleep } from "node:timers/promises";

import { Failure, codeOf, messageOf } from "../../base/failure.ts";
import type { Source } from "../../deploy/sources.ts";
import { sendOutbound } from "../../base/outbound.ts";
import { visible } from "../printer.ts";

// Asks a block explorer to verify a contract's source. Blockscout offers the same three actions as Etherscan, but words
// some answers differently. Both report most errors with HTTP status 200.

export interface Explorer {
  /** The address of its API. */
  readonly url: URL;
  readonly chainId: number;
  readonly apiKey: string | undefined;
  /** The pause before a question is asked again. */
  readonly pollMs?: number;
}

export interface Verdict {
  readonly status: "verified" | "already verified" | "failed";
  readonly reason?: string;
}

/** An explorer's HTTP answer. `json` is undefined if its body is no JSON. */
export interface Reply {
  readonly status: number;
  readonly json: Readonly<Record<string, unknown>> | undefined;
}

/** The result of a question, or why it must be asked again. */
export type Progress<Result> = { readonly result: Result } | { readonly waitsFor: string };

interface Answer {
  readonly isOk: boolean;
  readonly result: unknown;
  /** What the explorer said, without the API key. */
  readonly text: string;
}

const POLL_MS = 5_000;
/** How often a contract that is not indexed, or waits in the queue, is asked for: ten minutes. */
const MAX_POLLS = 120;
/** How often a request is sent to an explorer that is busy or away. */
const MAX_TRIES = 7;
const MAX_PAUSE_MS = 120_000;
const LIMITS = { timeoutMs: 120_000, limitBytes: 32 * 1024 * 1024, isPrivateAllowed: true };

const ALREADY = /already verified/i;
const NOT_INDEXED = /unable to locate contractcode|not a smart.contract|contract not found/i;
const PENDING = /pending in queue|in progress/i;
const BUSY = /rate limit|too many requests|too busy|try again later/i;

/** Throws if the explorer cannot be used at all. */
export async function verifyOn(explorer: Explorer, source: Source): Promise<Verdict> {
  const known = await request(explorer, { action: "getsourcecode", address: source.address });
  if (!known.isOk && !NOT_INDEXED.test(known.text) && !/not verified/i.test(known.text))
    throw new Failure(
      "Explorer_Refused",
      `${explorer.url.host} refuses: ${known.text}. Check the API key, and that it serves chain ${explorer.chainId}`,
    );
  // A source in that answer proves nothing: it may be that of another contract with the same code.
  let text = "";
  for (const input of source.inputs) {
    text = await submit(explorer, source, input);
    if (ALREADY.test(text)) return { status: "already verified" };
    if (text.startsWith("Pass")) return { status: "verified" };
    if (!text.startsWith("Fail")) break;
  }
  return { status: "failed", reason: text };
}

/** Submits one compiler input, and returns the explorer's final verdict on it. */
async function submit(explorer: Explorer, source: Source, input: object): Promise<string> {
  const form = {
    codeformat: "solidity-standard-json-input",
    contractaddress: source.address,
    contractname: source.qualifiedName,
    compilerversion: source.compilerVersion,
    sourceCode: JSON.stringify(input),
    constructorArguments: source.constructorArguments,
    // Older versions of both interfaces know only this spelling.
    constructorArguements: source.constructorArguments,
  };
  let guid: string | undefined;
  return await untilDone<string>(explorer, source, async () => {
    const { isOk, result, text } = await (guid === undefined
      ? request(explorer, { action: "verifysourcecode" }, form)
      : request(explorer, { action: "checkverifystatus", guid }));
    if (NOT_INDEXED.test(text)) guid = undefined;
    else if (guid === undefined && isOk && !ALREADY.test(text)) guid = String(result);
    else if (!PENDING.test(text)) return { result: text };
    return { waitsFor: text };
  });
}

/** Polls an explorer until it is done with a contract. */
export async function untilDone<Result>(
  explorer: Explorer,
  source: Source,
  poll: () => Promise<Progress<Result>>,
): Promise<Result> {
  let text = "";
  for (let pollCount = 0; pollCount < MAX_POLLS; pollCount++) {
    const progress = await poll();
    if ("result" in progress) return progress.result;
    text = progress.waitsFor;
    await sleep(explorer.pollMs ?? POLL_MS);
  }
  throw new Failure(
    "Explorer_Late",
    `${explorer.url.host} is not done with ${source.address} (${text}); run the command again later`,
  );
}

async function request(
  explorer: Explorer,
  query: Record<string, string>,
  form?: Record<string, string>,
): Promise<Answer> {
  const { chainId, apiKey } = explorer;
  const url = new URL(explorer.url);
  for (const [name, value] of Object.entries({ module: "contract", chainid: String(chainId), ...query }))
    url.searchParams.set(name, value);
  if (apiKey !== undefined) url.searchParams.set("apikey", apiKey);
  const posted = form && { type: "application/x-www-form-urlencoded", body: String(new URLSearchParams(form)) };
  return await askExplorer<Answer>(explorer, url, posted, (reply) => {
    if (reply.status === 429 || reply.status >= 500) return { waitsFor: `HTTP ${reply.status}` };
    const answer = answerOf(url, reply);
    return !answer.isOk && BUSY.test(answer.text) ? { waitsFor: answer.text } : { result: answer };
  });
}

/** Repeats a request while the explorer is away, or while `read` finds that it is busy. */
export async function askExplorer<Result>(
  { pollMs = POLL_MS }: Explorer,
  url: URL,
  posted: { readonly type: string; readonly body: string } | undefined,
  read: (reply: Reply) => Progress<Result>,
): Promise<Result> {
  for (let tryCount = 1; ; tryCount++) {
    let progress: Progress<Result>;
    let waitMs = 0;
    try {
      const response = await sendOutbound(url, {
        ...LIMITS,
        ...(posted && { method: "POST", headers: { "content-type": posted.type }, body: posted.body }),
      });
      waitMs = 1_000 * Number(response.headers["retry-after"]) || 0;
      progress = read({ status: response.status, json: jsonIn(response.body) });
    } catch (error) {
      if (codeOf(error) !== "Url_NoAnswer") throw error;
      progress = { waitsFor: messageOf(error) };
    }
    if ("result" in progress) return progress.result;
    const text = progress.waitsFor;
    if (tryCount === MAX_TRIES)
      throw new Failure("Explorer_Busy", `${url.host} takes no requests (${text}); run the command again later`);
    await sleep(Math.min(MAX_PAUSE_MS, Math.max(waitMs, (pollMs / 8) * 2 ** tryCount)));
  }
}

function jsonIn(body: Buffer): Reply["json"] {
  try {
    return Object(JSON.parse(body.toString())) as Record<string, unknown>;
  } catch {
    return undefined;
  }
}

function answerOf(url: URL, { status: httpStatus, json }: Reply): Answer {
  if (json === undefined)
    throw new Failure(
      "Explorer_NoApi",
      `${url.host}${url.pathname} answers with HTTP ${httpStatus} and no JSON; name the address of the explorer's API, which ends in /api`,
    );
  const { status, result, message, error } = json;
  const said = [result, message, error].find((one) => typeof one === "string") ?? `HTTP ${httpStatus}`;
  const apiKey = url.searchParams.get("apikey");
  const text = apiKey ? said.replaceAll(apiKey, "***").replaceAll(encodeURIComponent(apiKey), "***") : said;
  return { isOk: Number(status) === 1, result, text: visible(text.slice(0, 500)) };
}
