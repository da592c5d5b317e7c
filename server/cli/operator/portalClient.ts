import { Failure } from "../../failure.ts";
import type { GasSigner } from "../../keys/gasSigner.ts";
import { ask, outboundUrl, type Outbound } from "../../outbound.ts";
import type { Problem } from "../../protocol/api/api.ts";
import type { Challenge } from "../../protocol/api/session.ts";
import { printable } from "./verb.ts";

// The portal's REST API for a command. It has what is not on the chain: drafts of leases, and the names of hosts.

export interface PortalClient {
  /** Sends a request. Throws the server's problem, with its code. */
  request<T>(method: NonNullable<Outbound["method"]>, path: string, body?: unknown): Promise<T>;
  /** All items of a list whose pages follow each other by `after` or `before`. */
  list<T>(path: string, pages: "after" | "before", query?: Record<string, string>): Promise<T[]>;
  /** Signs in with a key (ERC-4361). Later requests are the account's own. */
  signIn(signer: GasSigner): Promise<void>;
}

const TIMEOUT_MS = 60_000;
const ANSWER_BYTES = 8 << 20;
const PAGE_COUNT = "200";
const MAX_PAGE_COUNT = 500;

export function portalAt(address: string): PortalClient {
  const base = outboundUrl(address.endsWith("/") ? address : `${address}/`, "--api");
  let cookie: string | undefined;

  const request = async <T>(method: NonNullable<Outbound["method"]>, path: string, body?: unknown): Promise<T> => {
    const headers: Record<string, string> = { accept: "application/json" };
    if (cookie !== undefined) headers["cookie"] = cookie;
    if (body !== undefined) headers["content-type"] = "application/json";
    const answer = await ask(new URL(path, base), {
      method,
      headers,
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
      timeoutMs: TIMEOUT_MS,
      limitBytes: ANSWER_BYTES,
      isPrivateAllowed: true, // the person at the keyboard named it
    });
    cookie = answer.headers["set-cookie"]?.[0]?.split(";")[0] ?? cookie;
    const json = jsonOf(answer.body, base);
    if (answer.status < 300) return json as T;
    const { code = "Api_Failed", detail = `status ${answer.status}` } = json as Partial<Problem>;
    throw new Failure(code, `${base.host}: ${printable(detail)}`);
  };

  return {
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
      throw new Failure("Api_TooLong", `${base.host}: the list ${path} has more than ${items.length} items`);
    },

    async signIn(signer) {
      const { address: account } = signer;
      const { message } = await request<Challenge>("POST", "v1/session/challenge", { address: account });
      // Otherwise a server could have the key sign anything, for example its way into another server.
      const firstLines = `${base.host} wants you to sign in with your Ethereum account:\n${account}\n`;
      if (!message.replace(/^https?:\/\//, "").startsWith(firstLines))
        throw new Failure(
          "Api_OtherChallenge",
          `${base.host} asks to sign in under another name; give --api the portal's public address`,
        );
      await request("POST", "v1/session", { message, signature: await signer.signMessage(message) });
    },
  };
}

function jsonOf(body: Buffer, base: URL): object {
  try {
    const json: unknown = JSON.parse(body.toString("utf8"));
    if (typeof json === "object" && json !== null) return json;
  } catch {
    // refused below
  }
  throw new Failure("Api_NotJson", `${base.host} does not answer like a Rackbond server; check --api`);
}
