import { createHmac, randomBytes, timingSafeEqual } from "node:crypto";
import cookie from "@fastify/cookie";
import { hashMessage } from "ethers";
import type { FastifyReply, FastifyRequest } from "fastify";
import { LRUCache } from "lru-cache";
import { SiweMessage } from "siwe";
import { spend } from "../base/allowance.ts";
import type { Config } from "../base/config.ts";
import type { Challenge } from "../schemas/session.ts";
import type { Hex } from "../protocol/bytes.ts";
import { isLocalChain } from "../protocol/localChain.ts";
import { demand, Refusal } from "../protocol/refusal.ts";
import { signerOf } from "../protocol/telemetry/signature.ts";
import type { PlatformSources } from "../readmodel/platformSources.ts";
import type { Viewer } from "./viewer.ts";
import type { Api } from "./http.ts";
import { isReading, type AllowanceOf } from "./nodeBudget.ts";

// Signing in with Ethereum (ERC-4361). The nonce of a challenge has its time and a seal over the account and the site
// that it is for. The session is a sealed cookie. The account's roles are read from the chain at each request. The
// database stores used nonces and sessions that were signed out, until they would have expired. So all processes with
// the same secret and database act as one.
//
// The seal also covers a secret of the client, if it sent one. Safe's message service shows a message and its signatures
// to everybody, so these alone must not be enough to sign in.

const COOKIE = "rackbond_session";
const SESSION_SEC = 12 * 3600;
const CHALLENGE_SEC = 600;
/** The signers of a multisig or a custodian need days. */
const SLOW_CHALLENGE_SEC = 7 * 86_400;
/** A Safe's session ends earlier if its owners or its threshold change. */
const SAFE_SESSION_SEC = 30 * 86_400;
/** Reading a Safe's owners and threshold takes two node requests. */
const OWNERS_REQUEST_COUNT = 2;
/** How long a public chain's answer holds: for a change, for a page, and for a page whose budget is spent. */
const OWNERS_SEC = { change: 60, page: 600, spent: 3600 };
const STATEMENT = "Sign in to Rackbond. This sends no transaction and costs nothing.";
// A nonce has the time at which it was made, eight random bytes, and the seal.
const TIME_LENGTH = 10;
const HEAD_LENGTH = TIME_LENGTH + 16;
const HEAD = /^00[0-9a-f]{24}$/;
/** The content of the cookie: the account, the session's end, its unique id, and for a Safe the hash of its owners. */
const SESSION = /^(0x[0-9a-fA-F]{40})\.(\d{1,12})\.([0-9a-f]{32})(?:\.([0-9a-f]{32}))?$/;
const LOOPBACK = /^(localhost|127\.0\.0\.1|\[::1\])(:\d{1,5})?$/i;

/** The site that the browser is on. Wallets show it, and the signature is bound to it. */
interface Place {
  readonly domain: string;
  readonly uri: string;
}

/** A session that was sealed with this program's secret and has not expired. */
interface Sealed {
  readonly address: string;
  readonly endsAt: number;
  readonly sessionId: string;
  readonly ownersHash: string | undefined;
}

export interface SessionOptions {
  readonly config: Pick<Config, "publicUrl" | "host">;
  readonly sources: PlatformSources;
  /** Seals challenges and the cookies of sessions. */
  readonly secret: Buffer;
  readonly allowanceOf?: AllowanceOf;
  readonly now?: () => number;
}

export interface Sessions {
  challenge(request: FastifyRequest, address: string, isSlow?: boolean, clientSecret?: string): Promise<Challenge>;
  /** Verifies a signed challenge and opens a session. Returns the account. */
  open(
    request: FastifyRequest,
    reply: FastifyReply,
    message: string,
    signature: string,
    clientSecret?: string,
  ): Promise<Viewer>;
  /** Ends the session of the request's cookie, also for copies of the cookie, and deletes the cookie. */
  close(request: FastifyRequest, reply: FastifyReply): Promise<void>;
}

/** Adds the viewer to requests, on routes whose answers depend on it. */
export async function sessions(app: Api, options: SessionOptions): Promise<Sessions> {
  const { config, sources, secret, allowanceOf } = options;
  const nowSec = () => Math.floor((options.now ?? Date.now)() / 1000);
  await app.register(cookie, { secret });
  app.decorateRequest("viewer", undefined);
  const isSecure = config.publicUrl?.startsWith("https:") === true;
  const attributes = { path: "/", httpOnly: true, sameSite: "strict", secure: isSecure, signed: true } as const;

  const challengeKey = createHmac("sha256", secret).update("challenges").digest();
  const sealOf = (text: string) => createHmac("sha256", challengeKey).update(text).digest("hex").slice(0, 32);

  const placeOf = ({ headers, protocol }: FastifyRequest): Place => {
    if (config.publicUrl !== undefined) return { domain: new URL(config.publicUrl).host, uri: config.publicUrl };
    const domain = headers.host ?? "";
    // Another site could forward requests to this one. It would get signatures made for itself, and could use the
    // sessions.
    const isOwn = LOOPBACK.test(domain) || domain.replace(/:\d+$/, "") === config.host;
    demand(isOwn, "Session_OtherHost", {
      host: domain.slice(0, 80),
      remedy: "set RACKBOND_PUBLIC_URL to the address that people use in the browser",
    });
    return { domain, uri: `${protocol}://${domain}` };
  };

  /** The text of a challenge. `head` is the nonce without its seal: the time and the random bytes. */
  const challengeText = (
    head: string,
    address: string,
    { domain, uri }: Place,
    lifeSec: number,
    clientSecret?: string,
  ): string => {
    const mark = lifeSec === CHALLENGE_SEC ? "" : " slow";
    const binding = clientSecret === undefined ? "" : ` ${clientSecret}`;
    const issuedAt = issuedAtOf(head);
    return new SiweMessage({
      domain,
      uri,
      address,
      statement: STATEMENT,
      version: "1",
      chainId: sources.chainId(),
      nonce: head + sealOf(`${head} ${address} ${domain}${mark}${binding}`),
      issuedAt: isoOf(issuedAt),
      expirationTime: isoOf(issuedAt + lifeSec),
    }).prepareMessage();
  };

  const viewerOf = async (address: string, expiresAt: number): Promise<Viewer> => {
    return { address, roles: await sources.rolesOf(address), expiresAt: BigInt(expiresAt) };
  };

  const sealedIn = (request: FastifyRequest): Sealed | undefined => {
    const given = request.cookies[COOKIE];
    if (given === undefined || given.length > 256) return undefined;
    const { valid, value } = request.unsignCookie(given);
    const [, address, endsAt, sessionId, ownersHash] = SESSION.exec((valid && value) || "") ?? [];
    if (address === undefined || sessionId === undefined || Number(endsAt) <= nowSec()) return undefined;
    return { address, endsAt: Number(endsAt), sessionId, ownersHash };
  };

  const trySpend = (count: number, ...whose: Parameters<AllowanceOf>): boolean => {
    try {
      spend(count, allowanceOf?.(...whose));
      return true;
    } catch {
      return false;
    }
  };

  const owners = new LRUCache<string, { hash: Promise<string | undefined>; readAt: number; askedFor: string }>({
    max: 10_000,
  });
  const hasSameOwners = async (request: FastifyRequest, { address, ownersHash, endsAt }: Sealed): Promise<boolean> => {
    if (ownersHash === undefined) return true;
    const known = owners.get(address);
    // A session that began after the reading may be one of new owners.
    const applies = known !== undefined && (known.askedFor === ownersHash || known.readAt > endsAt - SAFE_SESSION_SEC);
    const holds = (sec: number) => applies && nowSec() - known.readAt < sec;
    const isPage = isReading(request);
    if (holds(isPage ? OWNERS_SEC.page : OWNERS_SEC.change)) return ownersHash === (await known?.hash);
    if (!isPage || !trySpend(OWNERS_REQUEST_COUNT, request, "pages")) {
      if (isPage && holds(OWNERS_SEC.spent)) return ownersHash === (await known?.hash);
      spend(OWNERS_REQUEST_COUNT, allowanceOf?.(request, "actions"));
    }
    const hash = sources.ownersHashOf(address);
    if (!isLocalChain(sources.chainId())) owners.set(address, { hash, readAt: nowSec(), askedFor: ownersHash });
    hash.catch(() => owners.delete(address));
    return ownersHash === (await hash);
  };

  // Keys can sign in without the node.
  const isContract = async (request: FastifyRequest, address: string): Promise<boolean> =>
    trySpend(1, request, "actions") && (await sources.isContract(address));

  app.addHook("preHandler", async (request) => {
    if (request.routeOptions.config.isPrivate !== true) return;
    const session = sealedIn(request);
    if (session === undefined || (await sources.isSessionEnded(session.sessionId))) return;
    if (!(await hasSameOwners(request, session))) return;
    request.viewer = await viewerOf(session.address, session.endsAt);
  });

  return {
    async challenge(request, address, isSlow = false, clientSecret) {
      const lifeSec = isSlow || (await isContract(request, address)) ? SLOW_CHALLENGE_SEC : CHALLENGE_SEC;
      const head = nowSec().toString(16).padStart(TIME_LENGTH, "0") + randomBytes(8).toString("hex");
      return {
        message: challengeText(head, address, placeOf(request), lifeSec, clientSecret),
        expiresAt: String(issuedAtOf(head) + lifeSec),
      };
    },

    async open(request, reply, text, signature, clientSecret) {
      const place = placeOf(request);
      const { domain, nonce, address } = parsed(text);
      demand(domain === place.domain, "Session_OtherHost", { domain, host: place.domain });
      const head = nonce.slice(0, HEAD_LENGTH);
      // The whole text must be ours, including the words that people read before they sign.
      const lifeSec = [CHALLENGE_SEC, SLOW_CHALLENGE_SEC].find(
        (sec) => HEAD.test(head) && isEqual(text, challengeText(head, address, place, sec, clientSecret)),
      );
      demand(lifeSec !== undefined, "Session_UnknownChallenge", { nonce });
      const expiresAt = issuedAtOf(head) + lifeSec;
      demand(nowSec() < expiresAt, "Session_ChallengeExpired", { expiresAt });
      const digest = hashMessage(text) as Hex;
      let ownersHash: string | undefined;
      if (signerOf(digest, signature) !== address) {
        spend(OWNERS_REQUEST_COUNT + 1, allowanceOf?.(request, "actions"));
        // Read before the signature is checked, so that leaving owners get no session of their successors.
        ownersHash = await sources.ownersHashOf(address).catch(() => undefined);
        const isTaken = await sources.takesSignIn(address, digest, signature as Hex);
        demand(isTaken, "Session_BadSignature", { address });
      }
      // The nonce is kept beyond its end, because the clock of another process may be behind.
      const isFirst = await sources.useNonce(nonce, BigInt(expiresAt + SESSION_SEC), BigInt(nowSec()));
      demand(isFirst, "Session_ChallengeUsed", { nonce });
      const maxAge = ownersHash === undefined ? SESSION_SEC : SAFE_SESSION_SEC;
      const endsAt = nowSec() + maxAge;
      const sessionId = randomBytes(16).toString("hex");
      const content = [address, endsAt, sessionId, ownersHash ?? []].flat().join(".");
      reply.setCookie(COOKIE, content, { ...attributes, maxAge });
      return await viewerOf(address, endsAt);
    },

    async close(request, reply) {
      const session = sealedIn(request);
      if (session !== undefined) await sources.endSession(session.sessionId, BigInt(session.endsAt), BigInt(nowSec()));
      reply.clearCookie(COOKIE, attributes);
    },
  };
}

function parsed(text: string): SiweMessage {
  try {
    return new SiweMessage(text);
  } catch {
    throw new Refusal("Session_NoMessage", {
      remedy: "sign the message from POST /v1/session/challenge without changing it",
    });
  }
}

function issuedAtOf(head: string): number {
  return parseInt(head.slice(0, TIME_LENGTH), 16);
}

function isEqual(a: string, b: string): boolean {
  const [left, right] = [Buffer.from(a), Buffer.from(b)];
  return left.length === right.length && timingSafeEqual(left, right);
}

function isoOf(atSec: number): string {
  return new Date(atSec * 1000).toISOString();
}
