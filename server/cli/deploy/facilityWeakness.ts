import { GUARDED_LLTV_WAD } from "../../deploy/parameters.ts";
import type { Deal } from "../../model/dealFile.ts";
import { INDEX_FALL_BPS, safeCoverBps } from "../../model/lendingStress.ts";
import { leastCoverBps, leastPunctualBps } from "../../model/risk/leastCover.ts";
import { BPS, WAD } from "../../protocol/units.ts";

// How good the most senior tranche of a deal is as collateral over its whole life, by the independent model.

const LLTV_BPS = Number((GUARDED_LLTV_WAD * BPS) / WAD);

export interface Weakness {
  readonly sentence: string;
  /** A guarded deployment then gives the tranche no market by default. */
  readonly isGrave: boolean;
}

const percentOf = (bps: number) => `${Math.floor(bps / 10) / 10} %`;

/** The weaknesses for any market, and with `isGuarded` also those for loans at that deployment's LLTV. */
export function weaknessesOf(deal: Deal, isGuarded: boolean): Weakness[] {
  const name = deal.classes[0]?.name;
  if (name === undefined) return [];
  const [punctualBps, coverBps, safeBps] = [
    leastPunctualBps(deal),
    leastCoverBps(deal),
    safeCoverBps(GUARDED_LLTV_WAD),
  ];
  return [
    punctualBps < BPS && {
      sentence: `Before a payment date, tranche ${name} can fall to about ${percentOf(punctualBps)} of par although all rent is paid, which liquidates sound loans.`,
      isGrave: true,
    },
    isGuarded &&
      coverBps < safeBps && {
        sentence: `If GPU prices fell by ${percentOf(INDEX_FALL_BPS)} and all lessees defaulted in the deal's weakest month, tranche ${name} would keep about ${percentOf(coverBps)} of its claim as appraised, before any sale. The credit report gives the loss after a sale. The largest loan is ${percentOf(LLTV_BPS)} of that claim, and ${percentOf(safeBps)} with the liquidator's bonus.`,
        isGrave: coverBps < LLTV_BPS,
      },
  ].filter((weakness) => weakness !== false);
}
