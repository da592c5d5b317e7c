import { useList, type ListAnswer } from "../../../api/api.tsx";
import type { Alert } from "../../../../server/schemas/registry.ts";
import { openSteps, type OpenStep } from "./attention.ts";

/** A fleet can have thousands of lots, so its lists are read so many rows at a time. */
export const ROW_COUNT = 12;

/** The open steps of a whole fleet. Only rows that are not in order are requested. */
export function useFleet(operator: string | undefined, alerts?: readonly Alert[]): ListAnswer<OpenStep> {
  const query = { operator, limit: ROW_COUNT };
  const unattested = { evidenceClass: 0, isRetired: "false", isFrozen: "false" };
  const lots = useList("/v1/lots", "after", { query: { ...query, ...unattested } });
  const bonds = useList("/v1/bonds", "after", { query: { ...query, kind: "lot", isMet: "false" } });
  const silent = useList("/v1/nodes", "after", { query: { ...query, isSilent: "true" } });
  const lists = [lots, bonds, silent];
  const rows = lots.data && bonds.data && silent.data && { lots: lots.data, bonds: bonds.data, nodes: silent.data };
  return {
    ...(lists.find(({ problem }) => problem !== undefined) ?? lists.find(({ hasMore }) => hasMore) ?? lots),
    data: rows && openSteps(rows, alerts),
  };
}
