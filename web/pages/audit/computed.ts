import { useQuery, type UseQueryResult } from "@tanstack/react-query";
import { useSearchParams } from "wouter";
import type { LotDetail } from "../../../server/schemas/api.ts";
import { allItems } from "../../../server/audit/servedLots.ts";
import { API_KEY, fetchAnswer, problemOf, type Answer } from "../../api/api.tsx";
import { found, readPath } from "./evidence.ts";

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

/** Options of queries that need no network, or only the wallet: they also run while the browser is offline. */
export const LOCAL = { networkMode: "always", retry: false, gcTime: 0, structuralSharing: false } as const;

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

export const MAX_UNATTESTED_COUNT = 200;

/**
 * The lots that are not retired, by id. Anyone can register thousands, so of those that were never attested it has only
 * the first page, and the one that the page's address names as `lot`.
 */
export function useLiveLots(): Answer<LotDetail[]> {
  const [search] = useSearchParams();
  const lotId = /^\d{1,18}$/.exec(search.get("lot") ?? "")?.[0];
  return useComputed([API_KEY, "live lots", lotId], async () => {
    const [counted, waiting, asked] = await Promise.all([
      allItems<LotDetail>(readPath, "/v1/lots?isRetired=false&isCounted=true"),
      fetchAnswer("/v1/lots", { query: { isRetired: "false", isCounted: "false", limit: MAX_UNATTESTED_COUNT } }),
      lotId === undefined ? undefined : found(fetchAnswer("/v1/lots/:lotId", { params: { lotId } })),
    ]);
    const lots = [...counted, ...waiting.items, ...(asked?.isRetired === false ? [asked] : [])];
    return [...new Map(lots.map((lot) => [lot.lotId, lot])).values()].sort((a, b) => Number(a.lotId) - Number(b.lotId));
  });
}

/** All lots that are not retired, however many. */
export function useAllLiveLots(): Answer<LotDetail[]> {
  return useComputed([API_KEY, "all live lots"], () => allItems<LotDetail>(readPath, "/v1/lots?isRetired=false"));
}
