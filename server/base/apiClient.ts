import { randomBytes } from "node:crypto";

import { printable } from "../protocol/printable.ts";
import { BEHIND_HEADER, MIN_BLOCK_HEADER, untilRead } from "../protocol/serverLag.ts";
import { isSignInMessage } from "../protocol/signIn.ts";
import { codeOf, Failure } from "./failure.ts";
import { sendOutbound, outboundUrl, type Outbound, type OutboundAnswer } from "./outbound.ts";
import { askPatiently, isRefusedAsBehind } from "./retryAfter.ts";
import type { Problem } from "../schemas/api.ts";
import type { Challenge, Session } from "../schemas/session.ts";

// The portal's REST API for a command. The person who runs the command names its address, so that may be a private one.

type Method = NonNullable<Outbound["method"]>;

interface KeptSignIn {
  readonly cookie?: string;
  /** The challenge that waits for its signature. */
  readonly challenge?: Challenge;
  /** The secret that binds the challenge to this client. */
  readonly secret?: string;
}

/** Where an account whose signers need days keeps its sign-ins between commands, by the portal's address. */
export interface KeptSignIns {
  get(portal: string): KeptSignIn;
  set(portal: string, kept: KeptSignIn): void;
}

export interface ApiClient {
  /** Sends a request and returns the answer as it is. If the server refuses, throws a `Failure` with its code and words. */
  answer(method: Method, path: string, body?: unknown): Promise<OutboundAnswer>;
  /** Like `answer`, and parses the answer as JSON. */
  request<T>(method: Method, path: string, body?: unknown): Promise<T>;
  /** All items of a list whose pages follow each other by `after` or `before`. */
  list<T>(path: string, pages: "after" | "before", query?: Record<string, string>): Promise<T[]>;
  /** Signs in with a key (ERC-4361). Later requests are the account's own. */
  signIn(signer: {
    readonly address: string;
    readonly signIns?: KeptSignIns;
    signMessage(message: string): Promise<string>;
  }): Promise<void>;
  /** Ends the session of a cookie that was kept. */
  signOut(kept: string): Promise<void>;
}

interface Limits extends Pick<Outbound, "timeoutMs" | "limitBytes"> {
  /** Whether a request fails at once when the server asks for a short wait. */
  readonly isSingleTry?: boolean;
  /** The block that answers should include. Without it, the first request asks for the newest one. */
  readonly minBlock?: () => Promise<MinBlock>;
  /** How long the server is given to read that block. */
  readonly patienceMs?: number;
}

export interface MinBlock {
  readonly number: number;
  /** Whether it has a transaction of this command. An answer without it is then waited out, and not only marked. */
  readonly isOwn: boolean;
}

export const LIMITS: Limits = { timeoutMs: 60_000, limitBytes: 8 << 20 };
/** For a service, which tries again in its next turn, and whose other work a wait would hold up. */
export const SINGLE_TRY: Limits = { ...LIMITS, isSingleTry: true };
const PAGE_COUNT = "200";
const MAX_PAGE_COUNT = 500;

/** The link to a monitor's portal. Browsers and `apiAt` both take it. */
export function linkWithToken(address: string, token: string): string {
  return `${address}/?${new URLSearchParams({ token }).toString()}`;
}

/** `what` names the flag or setting that has the address. `cookie` continues an earlier session. */
export function apiAt(address: string, limits = LIMITS, what = "--api", cookie?: string): ApiClient {
  const base = outboundUrl(address.replace(/\/?(\?|$)/, "/$1"), what);
  const token = base.searchParams.get("token");
  const send = limits.isSingleTry === true ? sendOutbound : askPatiently;

  const jsonIn = ({ body, status }: OutboundAnswer): object => {
    try {
      const json: unknown = JSON.parse(body.toString("utf8"));
      if (typeof json === "object" && json !== null) return json;
    } catch {
      // refused below
    }
    throw new Failure("Api_NotJson", `${base.host} does not answer like a Rackbond server (${status}); check ${what}`);
  };

  // A service reads again in its next turn, so it does not make the server hurry.
  let isFirst = limits.isSingleTry !== true;
  const told = new Set<string>();
  const tellOnce = (news: string) => {
    if (!told.has(news)) process.stderr.write(`rackbond: ${base.host} ${news}\n`);
    told.add(news);
  };

  const answer: ApiClient["answer"] = async (method, path, body) => {
    const block = await limits.minBlock?.();
    const headers: Record<string, string> = {};
    if (block !== undefined || isFirst) headers[MIN_BLOCK_HEADER] = String(block?.number ?? "latest");
    isFirst = false;
    if (token !== null) headers["authorization"] = `Bearer ${token}`;
    if (cookie !== undefined) headers["cookie"] = cookie;
    if (body !== undefined) headers["content-type"] = "application/json";
    const url = new URL(path.replace(/^\/+/, ""), base);
    const text = body === undefined ? undefined : JSON.stringify(body);
    const isEarly = (given: OutboundAnswer) =>
      isRefusedAsBehind(given) || (isBehind(given) && block?.isOwn === true && method === "GET" && given.status < 300);
    const askOnce = async () => {
      const given = await send(url, { ...limits, method, headers, body: text, isPrivateAllowed: true });
      if (isEarly(given)) tellOnce(`has not read block ${block?.number} yet; waiting for it`);
      return given;
    };
    const answered = await untilRead(askOnce, { answer: isEarly }, limits.patienceMs);
    if (isEarly(answered) && answered.status < 300)
      throw new Failure(
        "Server_Behind",
        `${base.host} has not read block ${block?.number} yet, so it may lack your transaction; ask it again later, and if this lasts, tell its platform`,
      );
    if (isBehind(answered) && !isEarly(answered) && block?.isOwn !== true)
      tellOnce("may be behind the chain, so its answers can lack the newest transactions");
    cookie = answered.headers["set-cookie"]?.[0]?.split(";")[0] ?? cookie;
    if (answered.status < 300) return answered;
    const { code = "Api_Failed", detail = `status ${answered.status}` } = jsonIn(answered) as Partial<Problem>;
    throw new Failure(code, `${base.host}: ${printable(detail)}`);
  };
  const request = async <T>(method: Method, path: string, body?: unknown) =>
    jsonIn(await answer(method, path, body)) as T;

  const newChallenge = async (asked: object): Promise<{ challenge: Challenge; secret: string }> => {
    const secret = randomBytes(32).toString("hex");
    return { challenge: await request<Challenge>("POST", "v1/session/challenge", { ...asked, secret }), secret };
  };

  return {
    answer,
    request,

    async list<T>(path: string, pages: "after" | "before", query: Record<string, string> = {}) {
      const search = new URLSearchParams({ ...query, limit: PAGE_COUNT });
      const items: T[] = [];
      for (let count = 0; count < MAX_PAGE_COUNT; count++) {
        const page = await request<{ items: T[]; next: string | null }>("GET", `${path}?${search.toString()}`);
        items.push(...page.items);
        if (page.next === null) return items;
        search.set(pages, page.next);
      }
      throw new Failure(
        "Api_TooLong",
        `${base.host}: the list ${path} has more than ${items.length} items; ask for a part of it`,
      );
    },

    async signIn(signer) {
      const { address: account, signIns } = signer;
      const kept = signIns?.get(base.href) ?? {};
      if (kept.cookie !== undefined) {
        cookie = kept.cookie;
        if ((await request<Session>("GET", "v1/session")).viewer?.address === account) return;
      }
      const asked = { address: account, ...(signIns && { isSlow: true }) };
      const waiting = Number(kept.challenge?.expiresAt) * 1000 > Date.now() ? kept.challenge : undefined;
      const { challenge, secret } = waiting === undefined ? await newChallenge(asked) : { ...kept, challenge: waiting };
      const { message } = challenge;
      if (!isSignInMessage(message, base.host, account))
        throw new Failure(
          "Api_OtherChallenge",
          `${base.host} asks to sign in under another name; give ${what} the portal's public address`,
        );
      if (waiting === undefined) signIns?.set(base.href, { challenge, secret });
      const signature = await signer.signMessage(message);
      await request("POST", "v1/session", { message, signature, secret }).catch((error: unknown) => {
        // After any other failure, the signatures that were collected can still be used.
        if (codeOf(error)?.includes("Challenge") === true) signIns?.set(base.href, {});
        throw error;
      });
      signIns?.set(base.href, { cookie: cookie! });
    },

    async signOut(kept) {
      cookie = kept;
      await request("DELETE", "v1/session");
    },
  };
}

function isBehind({ headers }: OutboundAnswer): boolean {
  return headers[BEHIND_HEADER] === "true";
}

export { printable };
