import { useList, useWholeList, type Answer } from "../../../api/api.tsx";
import type { FleetRows } from "./attention.ts";

/** The lists behind both the fleet's tables and their summaries. `rows` has no data until all of them are read. */
export function useFleet(operator: string | undefined) {
  const query = { operator, limit: 200 };
  const lots = useWholeList("/v1/lots", "after", { query });
  const bonds = useWholeList("/v1/bonds", "after", { query: { ...query, kind: "lot" } });
  const silent = useList("/v1/nodes", "after", { query: { ...query, isSilent: "true" } });
  const isRead = !lots.hasMore && !bonds.hasMore;
  const rows: Answer<FleetRows> = {
    ...([bonds, silent].find(({ problem }) => problem !== undefined) ?? lots),
    data:
      isRead && lots.data && bonds.data && silent.data
        ? { lots: lots.data, bonds: bonds.data, nodes: silent.data }
        : undefined,
  };
  return { lots, bonds, silent, rows };
}
