import type { TrancheResult } from "../../../../server/model/buying.ts";
import { gradedLesseesOf } from "../../../../server/model/deal/defaultRates.ts";
import { PREMISES } from "../../../../server/model/premises.ts";
import type { Facility } from "../../../../server/schemas/api.ts";
import type { FacilityClass } from "../../../../server/schemas/facilities.ts";
import type { Defaulter } from "../../../../server/schemas/outcomes.ts";

export type Scenario = TrancheResult["scenario"];
type Standing = Pick<Facility, "state" | "ownership" | "unwoundAt">;

export function hasEnded({ state, unwoundAt }: Standing): boolean {
  return state === "Closed" || state === "Refunding" || unwoundAt !== null;
}

/** Why a tranche has no yield and loss; undefined if it has them. */
export function whyNotOffered(
  facility: Standing,
  of: Pick<FacilityClass, "kind" | "owedAssets" | "outstandingAssets">,
) {
  if (facility.state === "Refunding") return "refunded";
  if (of.kind !== "Senior")
    return facility.ownership === "loan" ? "ownStake" : hasEnded(facility) ? "ended" : undefined;
  if (facility.state !== "Raising" && of.owedAssets === "0" && of.outstandingAssets === "0") return "repaid";
  return facility.state === "Closed" && of.outstandingAssets !== "0"
    ? "unpaid"
    : hasEnded(facility)
      ? "ended"
      : undefined;
}

/** What becomes of the GPUs in a scenario, and the part of their book value that a sale brings. */
export function saleIn(scenario: Scenario, { ownership, state }: Standing, optionCount: number) {
  const { stopping, resale, bid } = PREMISES[scenario === "Leaving" ? "Default" : scenario];
  const isCalm = stopping === "none" && state !== "Enforcement";
  const kind =
    isCalm && ownership !== "purchase" ? "returned" : optionCount > 0 && stopping !== "all" ? "option" : "sale";
  return { kind, bps: Math.round(resale * bid * 10_000) } as const;
}

/** A lessee's grade, who set it, and its yearly chance of default. As in the valuation, the worse grade counts. */
export function chanceOf({ lessee, leaseBucket, ratedBucket, isRated }: Defaulter) {
  const stated = Math.max(leaseBucket, ratedBucket ?? 0);
  const { bucket, bps } = gradedLesseesOf([{ lessee, bucket: stated, unrated: !isRated }])[0]!;
  return { bucket, bps, setBy: bucket > stated ? "nobody" : stated === ratedBucket ? "rater" : "lease" } as const;
}
