import type { FacilityMarket } from "../../../../server/model/buying.ts";
import { BPS } from "../../../../server/protocol/units.ts";
import type { FacilityPool } from "../../../../server/schemas/pool.ts";

const MOSTLY_RELATED_BPS = 5_000;

/** The first risk that applies, from those that have happened to those that only can. */
export function mainRiskOf(
  { facility, value }: Omit<FacilityMarket, "calendar">,
  pool: Pick<FacilityPool, "lesseeCount" | "earlyExit">,
) {
  const { state, arrears, listedLotIds, relatedPartyBps } = facility;
  if (state === "Enforcement") return "enforced";
  if (arrears !== null) return "behind";
  if (state === "EarlyAmortisation") return "amortising";
  const isStarted = state !== "Raising" && state !== "Funding";
  if (isStarted && value.computedAt !== null && BigInt(value.ltvBps ?? 0) > BPS) return "underWater";
  if (pool.earlyExit !== undefined) return "exit";
  if (!isStarted) return listedLotIds.length === 0 ? "unknownLots" : "listed";
  if (pool.lesseeCount === 0) return "noLease";
  return relatedPartyBps >= MOSTLY_RELATED_BPS ? "related" : "lessees";
}
