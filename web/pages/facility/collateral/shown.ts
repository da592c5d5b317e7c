import type { Backing, CoverPoint, LeaseAhead, stakeOf } from "../../../../server/model/backing.ts";
import type { Returns } from "../../../../server/model/buying.ts";
import type { FacilityClass } from "../../../../server/schemas/facilities.ts";
import type { EquityOutcomes } from "../../../../server/schemas/outcomes.ts";
import { amountShort, amountText, dateText, percentText, signedText, splitShortAmount } from "../../../format.ts";
import type { Facts } from "../../../parts/tranche/explained.ts";
import { trancheWords } from "../../../parts/tranche/trancheWords.ts";
import { backingWords } from "./backingWords.ts";

/** What the upper parts of the Collateral tab show for one tranche. */
export interface Shown {
  facts: Facts;
  of: FacilityClass;
  /** The name of the debt down to that tranche. */
  debtName: string;
  backing: Backing;
  leases: LeaseAhead[];
  cover: CoverPoint[];
  outcomes: EquityOutcomes | undefined;
}

/** That tranche's losses, those of an equity below it, and what the visitor has at stake. */
export interface Losses {
  results: Returns["results"];
  equity: Returns["results"] | undefined;
  heldShares: bigint;
  stake: ReturnType<typeof stakeOf>;
}

/**
 * The tab's texts, and its ways to write figures.
 * The token is named once in each card, so amounts have at most a sign. Only a short amount in Japanese repeats it.
 */
export function textsOf({ facility, language, signs }: Facts) {
  const { unknown } = trancheWords[language];
  const { sign = "", isShared = true } = signs.get(facility.assetSymbol) ?? {};
  const { assetDecimalCount } = facility;
  const coin = { decimalCount: assetDecimalCount, unit: facility.assetSymbol };
  const heading = (assets: bigint | null) =>
    assets === null ? unknown : splitShortAmount(assets, coin, language, signs)[0];
  return {
    words: backingWords[language],
    unknown,
    sign,
    /** Empty if the sign tells it. */
    token: isShared ? facility.assetSymbol : "",
    /** A short amount that `token` must follow. */
    heading,
    short: (assets: bigint | null) =>
      assets !== null && language === "ja" ? amountShort(assets, coin, language, signs) : heading(assets),
    whole: (assets: bigint | null, digitCount = 0) =>
      assets === null ? unknown : signedText(amountText(assets, assetDecimalCount, language, digitCount), sign),
    shares: (shares: bigint) => amountText(shares, facility.assetDecimalCount, language).replace(/\.00$/, ""),
    month: (at: bigint | string) => dateText(at, language, "month"),
    day: (at: bigint | string) => dateText(at, language),
    percent: (bps: bigint | number) => percentText(bps, language, 0),
  };
}
