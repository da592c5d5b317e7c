import type { Backing, CoverPoint, LeaseAhead, stakeOf } from "../../../../server/model/backing.ts";
import type { Returns } from "../../../../server/model/buying.ts";
import type { FacilityClass } from "../../../../server/schemas/facilities.ts";
import type { EquityOutcomes } from "../../../../server/schemas/outcomes.ts";
import { amountShort, amountText, dateText, percentText, signedText } from "../../../format.ts";
import type { Facts } from "../minute/explained.ts";
import { trancheWords } from "../offer/trancheWords.ts";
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

/** The tab's texts, and its ways to write figures. The token is named once in each card, so amounts have at most a sign. */
export function textsOf({ facility, language, signs }: Facts) {
  const { unknown } = trancheWords[language];
  const written = (write: (assets: bigint) => string) => (assets: bigint | string | null) =>
    assets === null ? unknown : signedText(write(BigInt(assets)), signs.get(facility.assetSymbol)?.sign ?? "");
  return {
    words: backingWords[language],
    unknown,
    short: written((assets) => amountShort(assets, facility.assetDecimalCount, language)),
    whole: written((assets) => amountText(assets, facility.assetDecimalCount, language, 0)),
    shares: (shares: bigint) => amountText(shares, facility.assetDecimalCount, language).replace(/\.00$/, ""),
    month: (at: bigint | string) => dateText(at, language, "month"),
    day: (at: bigint | string) => dateText(at, language),
    percent: (bps: bigint | number) => percentText(bps, language, 0),
  };
}
