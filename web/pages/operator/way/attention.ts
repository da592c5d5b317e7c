import type { LotDetail } from "../../../../server/schemas/api.ts";
import type { Alert, Bond, NodeRecord } from "../../../../server/schemas/registry.ts";

/** A step of a lot that is not done. */
export interface OpenStep {
  readonly kind: "NotAttested" | "BondShort" | "SilentNodes";
  readonly lotId: string;
}

/** The rows of the fleet's tables. */
export interface FleetRows {
  readonly lots: readonly Pick<LotDetail, "lotId" | "evidenceClass" | "isRetired" | "isFrozen">[];
  readonly bonds: readonly Pick<Bond, "lotId" | "isMet">[];
  readonly nodes: readonly Pick<NodeRecord, "nodeId" | "lotId" | "isSilent">[];
}

/**
 * What the rows mark as not in order, unless an alert says it already. The server raises alerts only for what others
 * rely on, such as the bond of a pledged lot.
 */
export function openSteps(
  { lots, bonds, nodes }: FleetRows,
  alerts: readonly Pick<Alert, "kind" | "lotId" | "nodeId">[] = [],
): OpenStep[] {
  const told = new Set(alerts.map(({ kind, lotId, nodeId }) => `${kind} ${nodeId ?? lotId}`));
  const byLot = (kind: OpenStep["kind"], rows: readonly { lotId: string | null }[]) =>
    [...new Set(rows.flatMap(({ lotId }) => lotId ?? []))].map((lotId) => ({ kind, lotId }));
  const unattested = lots.filter((lot) => lot.evidenceClass === 0 && !lot.isRetired && !lot.isFrozen);
  const short = bonds.filter(({ isMet, lotId }) => !isMet && !told.has(`BondShort ${lotId}`));
  const silent = nodes.filter(({ isSilent, nodeId }) => isSilent && !told.has(`MissingNode ${nodeId}`));
  return [...byLot("NotAttested", unattested), ...byLot("BondShort", short), ...byLot("SilentNodes", silent)];
}
