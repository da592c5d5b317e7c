import type { LeaseDraft } from "../protocol/leasing/drafts.ts";
import type { ApplicationHead, ApplicationsQuery } from "../schemas/applications.ts";
import type { ActionContext } from "./action.ts";

// The portal's lists that anybody can make long. The server filters them, so that no reader needs all of one.

type Portal = NonNullable<ActionContext["api"]>;

export const MAX_DRAFT_COUNT = 1_000;
const PAGE_COUNT = 200;

async function listFirst<T>(api: Portal, path: string, query: Record<string, string>, maxCount: number): Promise<T[]> {
  const search = new URLSearchParams({ ...query, limit: String(Math.min(maxCount, PAGE_COUNT)) });
  const items: T[] = [];
  for (let count = 0; count < maxCount; count += PAGE_COUNT) {
    const page = await api.request<{ items: T[]; next: string | null }>("GET", `${path}?${search.toString()}`);
    items.push(...page.items);
    if (page.next === null) break;
    search.set("before", page.next);
  }
  return items.slice(0, maxCount);
}

/** The applications that match, or the first `maxCount` of them. Needs an account that is signed in. */
export async function listApplications(
  api: Portal,
  query: ApplicationsQuery,
  maxCount?: number,
): Promise<ApplicationHead[]> {
  const path = "v1/applications";
  return await (maxCount === undefined
    ? api.list<ApplicationHead>(path, "before", query)
    : listFirst<ApplicationHead>(api, path, query, maxCount));
}

/** The newest `MAX_DRAFT_COUNT` drafts of the account that is signed in, and all that no stranger can have sent. */
export async function listDrafts(api: Portal): Promise<{ drafts: LeaseDraft[]; isWhole: boolean }> {
  const path = "v1/lease-drafts";
  const newest = await listFirst<LeaseDraft>(api, path, {}, MAX_DRAFT_COUNT + 1);
  const before = newest[MAX_DRAFT_COUNT - 1]?.draftId;
  if (before === undefined || newest.length === MAX_DRAFT_COUNT) return { drafts: newest, isWhole: true };
  const counted = await api.list<LeaseDraft>(path, "before", { before, isCounted: "true" });
  const others = await listFirst<LeaseDraft>(api, path, { before, isCounted: "false" }, 1);
  return { drafts: [...newest.slice(0, MAX_DRAFT_COUNT), ...counted], isWhole: others.length === 0 };
}
