import type { PortalApi } from "../../server/actions/action.ts";
import { tell } from "../api/api.tsx";
import { patiently } from "../wallet/relayedRead.ts";

const PAGE_COUNT = "200";

/** This portal's API, for the plans of server/actions. */
export const portalApi: PortalApi = {
  async request<T>(method: Parameters<PortalApi["request"]>[0], path: string, body?: object) {
    const send = () => tell(method, `/${path}`, body);
    return (await (method === "GET" ? patiently(send) : send())) as T;
  },
  async list<T>(path: string, cursor: "before" | "after", query: Record<string, string> = {}) {
    const search = new URLSearchParams({ ...query, limit: PAGE_COUNT });
    const items: T[] = [];
    for (;;) {
      const page = await portalApi.request<{ items: T[]; next: string | null }>("GET", `${path}?${search.toString()}`);
      items.push(...page.items);
      if (page.next === null) return items;
      search.set(cursor, page.next);
    }
  },
};
