import { DAY_SEC, YEAR_SEC } from "../protocol/seconds.ts";
import { BPS, WAD } from "../protocol/units.ts";
import { fullBonusWad } from "./liquidation.ts";

// The stress by which a tranche is judged as collateral (docs/rules/capital.md): the price index falls by 47 %, all
// lessees stop paying, and 90 days pass until their defaults are declared and the loans are liquidated. Amounts are base
// units of the facility's token as floats.

export const INDEX_FALL_BPS = 4_700;
export const STRESS_SEC = 90 * DAY_SEC;
/** Fixed fees count for the stress, and then for the 270 days that a value reserves for a sale. */
export const STRESS_FEES_SEC = STRESS_SEC + 270 * DAY_SEC;

export interface StressedFacility {
  /** The reserve and the principal account. */
  readonly capital: number;
  /** The exit value of the lots without their leases at the end of the stress, at today's index. */
  readonly hardware: number;
  /** The fixed senior fees of the payment dates within `STRESS_FEES_SEC`. */
  readonly fixedFees: number;
}

/** What is left for the tranches. */
export function stressedValue({ capital, hardware, fixedFees }: StressedFacility): number {
  return Math.max(0, capital + hardware * (1 - INDEX_FALL_BPS / 10_000) - fixedFees);
}

/** What a tranche gets as a part of its claim, which grows by its coupon during the stress. */
export function stressedCoverBps(value: number, claim: number, couponE7: bigint): number {
  const grownClaim = claim * (1 + ((Number(couponE7) / 1e7) * STRESS_SEC) / YEAR_SEC);
  return Math.floor(10_000 * Math.min(1, value / grownClaim));
}

/** The cover that repays the largest loan of a market, and the liquidator's full bonus. */
export function safeCoverBps(lltvWad: bigint): number {
  return Number((BPS * lltvWad * (WAD + fullBonusWad(lltvWad))) / WAD / WAD);
}
