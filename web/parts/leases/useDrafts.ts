import type { LeaseDraft } from "../../../server/protocol/leasing/drafts.ts";
import { useList, useWholeList, type ListAnswer } from "../../api/api.tsx";

/** The signed-in account's drafts, the newest first. Those that any stranger can send come a page at a time. */
export function useDrafts(): ListAnswer<LeaseDraft> {
  const counted = useWholeList("/v1/lease-drafts", "before", { query: { isCounted: "true" } });
  const others = useList("/v1/lease-drafts", "before", { query: { isCounted: "false" } });
  // A draft that was just signed can be in both answers.
  const both = counted.data && others.data && [...others.data, ...counted.data];
  const drafts = both && [...new Map(both.map((draft) => [draft.draftId, draft])).values()];
  return {
    ...others,
    data: drafts?.sort((one, other) => Number(other.draftedAt) - Number(one.draftedAt)),
    problem: counted.problem ?? others.problem,
    isLoading: counted.isLoading || others.isLoading,
    isStale: counted.isStale || others.isStale,
    retry() {
      counted.retry();
      others.retry();
    },
  };
}
