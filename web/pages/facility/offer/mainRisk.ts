import type { FacilityMarket } from "../../../../server/model/buying.ts";
import { BPS } from "../../../../server/protocol/units.ts";

const MOSTLY_RELATED_BPS = 5_000;

export type MainRisk =
  "enforced" | "behind" | "amortising" | "unknownLots" | "listed" | "underWater" | "noLease" | "related" | "lessees";

/** The first risk that applies, from those that have happened to those that only can. */
export function mainRiskOf({ facility, value }: Omit<FacilityMarket, "calendar">, lesseeCount: number): MainRisk {
  const { state, arrears, listedLotIds, relatedPartyBps } = facility;
  if (state === "Enforcement") return "enforced";
  if (arrears !== null) return "behind";
  if (state === "EarlyAmortisation") return "amortising";
  if (state === "Raising" || state === "Funding") return listedLotIds.length === 0 ? "unknownLots" : "listed";
  if (value.computedAt !== null && BigInt(value.ltvBps ?? 0) > BPS) return "underWater";
  if (lesseeCount === 0) return "noLease";
  return relatedPartyBps >= MOSTLY_RELATED_BPS ? "related" : "lessees";
}
