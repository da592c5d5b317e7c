import type { PortalApi } from "../../server/actions/action.ts";
import { readAt, sharedAnswer, sendApiRequest } from "../api/api.tsx";
import { patiently } from "../wallet/relayedRead.ts";

const PAGE_COUNT = "200";

function apiOf(read: (path: string) => Promise<unknown>): PortalApi {
  const request = async <T>(method: Parameters<PortalApi["request"]>[0], path: string, body?: object) =>
    (await (method === "GET" ? patiently(() => read(`/${path}`)) : sendApiRequest(method, `/${path}`, body))) as T;
  return {
    request,
    async list<T>(path: string, cursor: "before" | "after", query: Record<string, string> = {}) {
      const search = new URLSearchParams({ ...query, limit: PAGE_COUNT });
      const items: T[] = [];
      for (;;) {
        const page = await request<{ items: T[]; next: string | null }>("GET", `${path}?${search.toString()}`);
        items.push(...page.items);
        if (page.next === null) return items;
        search.set(cursor, page.next);
      }
    },
  };
}

/** This portal's API, for the plans of server/actions. */
export const portalApi = apiOf((path) => sendApiRequest("GET", path));

/** The same for a page's queries, which take the answers that the page has. */
export const pageApi = apiOf((path) => sharedAnswer(path.replace(/\?$/, "")));

/** The same for a preview. Its reads ask the API to include the block at which the preview reads the chain. */
export const previewApi = (blockNumber: number) => apiOf((path) => readAt(blockNumber, path));
