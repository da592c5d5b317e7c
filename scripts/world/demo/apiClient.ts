import type { Wallet } from "ethers";

/** The API, as the simulated parties use it: by the same routes as everybody. */
export interface ApiClient {
  /** The JSON answer of a route; undefined if the thing does not exist. `by` signs in first. */
  ask<T>(
    method: "GET" | "POST" | "PUT",
    path: string,
    options?: { by?: Wallet; body?: unknown },
  ): Promise<T | undefined>;
  hasIdentities(identityRoot: string): Promise<boolean>;
  putIdentities(identityRoot: string, lines: Iterable<string>): Promise<void>;
}

/** A session lasts longer than this. */
const SESSION_MS = 3_600_000;

export function openApiClient(urlOf: () => string): ApiClient {
  const sessions = new Map<string, { cookie: string; untilMs: number }>();

  const request = async (method: string, path: string, headers: Record<string, string>, body?: string) => {
    const response = await fetch(urlOf() + path, { method, headers, body: body ?? null });
    const text = await response.text();
    if (!response.ok && response.status !== 404) throw new Error(`${method} ${path}: ${response.status} ${text}`);
    return { isFound: response.ok, text, headers: response.headers };
  };
  const requestJson = (method: string, path: string, body: unknown, cookie = "") =>
    body === undefined
      ? request(method, path, { cookie })
      : request(method, path, { cookie, "content-type": "application/json" }, JSON.stringify(body));

  const cookieOf = async (wallet: Wallet): Promise<string> => {
    const kept = sessions.get(wallet.address);
    if (kept !== undefined && Date.now() < kept.untilMs) return kept.cookie;
    const challenge = await requestJson("POST", "/v1/session/challenge", { address: wallet.address });
    const { message } = JSON.parse(challenge.text) as { message: string };
    const { headers } = await requestJson("POST", "/v1/session", {
      message,
      signature: await wallet.signMessage(message),
    });
    const [cookie = ""] = (headers.get("set-cookie") ?? "").split(";");
    sessions.set(wallet.address, { cookie, untilMs: Date.now() + SESSION_MS });
    return cookie;
  };

  return {
    async ask<T>(method: string, path: string, { by, body }: { by?: Wallet; body?: unknown } = {}) {
      const { isFound, text } = await requestJson(method, path, body, by && (await cookieOf(by)));
      return isFound ? (JSON.parse(text) as T) : undefined;
    },
    hasIdentities: async (root) => (await request("HEAD", `/v1/files/identities/${root}`, {})).isFound,
    async putIdentities(root, lines) {
      const headers = { "content-type": "application/x-ndjson" };
      await request("PUT", `/v1/files/identities/${root}`, headers, `${[...lines].join("\n")}\n`);
    },
  };
}
