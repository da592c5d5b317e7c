import { useQuery, type UseQueryResult } from "@tanstack/react-query";
import type { LotDetail } from "../../../server/schemas/api.ts";
import { allItems } from "../../../server/audit/servedLots.ts";
import { API_KEY, problemOf, type Answer } from "../../api/api.tsx";
import { readPath } from "./evidence.ts";

/**
 * What the browser computes from several answers, in the form of one. If the key begins with `API_KEY`, it is computed
 * again whenever a block arrives.
 */
export function useComputed<T>(queryKey: readonly unknown[], compute: () => Promise<T>, isEnabled = true): Answer<T> {
  return answerOf(useQuery({ queryKey, queryFn: compute, enabled: isEnabled, structuralSharing: false }));
}

/** The same for something of the past, which is computed once while its page is shown. */
export function useSettled<T>(queryKey: readonly unknown[], compute: () => Promise<T>, isEnabled = true): Answer<T> {
  const once = { staleTime: Infinity, gcTime: 0, retry: 1, structuralSharing: false };
  return answerOf(useQuery({ queryKey, queryFn: compute, enabled: isEnabled, ...once }));
}

function answerOf<T>(query: UseQueryResult<T>): Answer<T> {
  const { data, error } = query;
  const problem = problemOf(error);
  return {
    data,
    problem,
    blockNumber: undefined,
    isLoading: query.isPending && query.fetchStatus !== "idle",
    isStale: data !== undefined && problem !== undefined,
    retry: () => void query.refetch(),
  };
}

/** All lots that are not retired. */
export function useLiveLots(): Answer<LotDetail[]> {
  return useComputed([API_KEY, "live lots"], () => allItems<LotDetail>(readPath, "/v1/lots?isRetired=false"));
}
