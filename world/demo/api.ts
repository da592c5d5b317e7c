import type { Wallet } from "ethers";

import { apiAt, type ApiClient } from "../../server/base/apiClient.ts";
import { timedFetch } from "../../server/protocol/timedFetch.ts";

/** The API, as the simulated parties use it: by the same routes as everybody. */
export interface PartiesApi {
  /** A client that is signed in as a party. */
  as(wallet: Wallet): Promise<ApiClient>;
  hasIdentities(identityRoot: string): Promise<boolean>;
  putIdentities(identityRoot: string, lines: Iterable<string>): Promise<void>;
}

/** A session lasts longer than this. */
const SESSION_MS = 3_600_000;

export function openPartiesApi(urlOf: () => string): PartiesApi {
  const sessions = new Map<string, { client: ApiClient; untilMs: number }>();
  const identitiesUrl = (identityRoot: string) => `${urlOf()}/v1/files/identities/${identityRoot}`;
  return {
    async as(wallet) {
      const kept = sessions.get(wallet.address);
      if (kept !== undefined && Date.now() < kept.untilMs) return kept.client;
      const client = apiAt(urlOf());
      await client.signIn(wallet);
      sessions.set(wallet.address, { client, untilMs: Date.now() + SESSION_MS });
      return client;
    },
    hasIdentities: async (identityRoot) => (await timedFetch(identitiesUrl(identityRoot), { method: "HEAD" })).ok,
    async putIdentities(identityRoot, lines) {
      const headers = { "content-type": "application/x-ndjson" };
      const body = `${[...lines].join("\n")}\n`;
      const answer = await timedFetch(identitiesUrl(identityRoot), { method: "PUT", headers, body });
      const text = await answer.text();
      if (!answer.ok) throw new Error(`the API refuses the identities ${identityRoot}: ${text}`);
    },
  };
}
