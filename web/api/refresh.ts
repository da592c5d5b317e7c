import type { Query, QueryClient, QueryKey } from "@tanstack/react-query";
import { isDue } from "./pace.ts";

/** Repeats the queries below a key that a new block is due to repeat. A hidden tab asks when it is shown again. */
export async function refresh(
  client: QueryClient,
  queryKey: QueryKey,
  isNews: boolean,
  isHidden: boolean,
): Promise<void> {
  const repeat = (predicate: (query: Query) => boolean) =>
    client.invalidateQueries(
      { queryKey, predicate, refetchType: isHidden ? "none" : "active" },
      { cancelRefetch: false },
    );
  const underWay = client.getQueryCache().findAll({ queryKey, fetchStatus: "fetching" });
  await repeat((query) => underWay.includes(query) || isDue(query, isNews));
  // These began before the block and were only waited for. No later block may come that would repeat them.
  await repeat((query) => underWay.includes(query) && isDue(query, isNews));
}
