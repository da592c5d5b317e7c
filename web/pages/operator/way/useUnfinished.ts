import { useList } from "../../../api/api.tsx";

/** A fleet can have thousands of lots, so its lists are read so many rows at a time. */
export const ROW_COUNT = 12;

/** The first lots of an operator that lack an attestation, their performance deposit or the reading of a host. */
export function useUnfinished(operator: string): string[] {
  const query = { operator, limit: ROW_COUNT };
  const lots = useList("/v1/lots", "after", {
    query: { ...query, isRetired: "false", isFrozen: "false", isCounted: "true" },
  }).data;
  const bonds = useList("/v1/bonds", "after", {
    query: { ...query, kind: "lot", isMet: "false", isCounted: "true" },
  }).data;
  const silent = useList("/v1/nodes", "after", { query: { ...query, isSilent: "true" } }).data;
  const unknown = useList("/v1/nodes", "after", { query: { ...query, isUnknown: "true" } }).data;
  const unseen = unknown?.filter(({ lastEpoch }) => lastEpoch === null);
  const unattested = lots?.filter(({ evidenceClass }) => evidenceClass === 0);
  return [
    ...new Set([unattested, bonds, silent, unseen].flatMap((rows = []) => rows.flatMap(({ lotId }) => lotId ?? []))),
  ];
}
