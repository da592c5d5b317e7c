import { utilizationWad, yearlyRatesOf, type MarketTotals } from "../../model/market.ts";
import { BPS, WAD } from "../../protocol/units.ts";
import type { ActionContext, Effect } from "../action.ts";
import { earlyExitWarnings } from "../earlyExit.ts";
import { percent, type Text } from "../figures.ts";
import { leading } from "../ranks.ts";
import { signingMarginAssets } from "../signingDelay.ts";
import type { Holding } from "../stablecoin/wallet.ts";
import { rateAfterWad, type MarketNow, type MarketPlace } from "./marketNow.ts";

// What the plans of borrowers and of depositors have in common.

const RATE = { en: "Variable rate, a year", ja: "年利（変動）" };
const UTILIZATION = { en: "Utilization", ja: "利用率" };

/** A debt grows until the block that repays it. So an approval is higher by one part in so many. */
const MARGIN_PARTS = 1000n;

/** The most by which a debt grows until the plan is carried out. */
export function findMarginAssets(context: ActionContext, debtAssets: bigint): bigint {
  return debtAssets / MARGIN_PARTS + signingMarginAssets(context, debtAssets, MARGIN_PARTS) + 1n;
}

/** The yearly rate of one side after a plan that leaves these totals, and its row. */
export async function previewRate(
  context: ActionContext,
  market: MarketPlace,
  before: MarketNow,
  totals: MarketTotals,
  side: "lentBps" | "borrowedBps",
): Promise<{ bps: number; effect: Effect }> {
  const { feeWad } = before.stored;
  const wasBps = yearlyRatesOf(before.rateWad, before.totals, feeWad)[side];
  const bps = yearlyRatesOf(await rateAfterWad(context, market, before, totals), totals, feeWad)[side];
  return { bps, effect: leading({ label: RATE, before: percent(BigInt(wasBps)), after: percent(BigInt(bps)) }) };
}

export function compareUtilization(before: MarketTotals, after: MarketTotals): Effect {
  const show = (totals: MarketTotals) => percent((utilizationWad(totals) * BPS) / WAD, 1);
  return { label: UTILIZATION, before: show(before), after: show(after), rank: "folded" };
}

/** Only a portal knows whether a lessee may leave before the tranche is repaid. */
export async function warnOfEarlyExit(
  { api, deployment }: ActionContext,
  { params }: MarketPlace,
  cash: Holding,
): Promise<Text[]> {
  const place = deployment.facilities.find(({ classTokens }) => classTokens.includes(params.collateralToken));
  return api && place ? await earlyExitWarnings(api, place.address, cash) : [];
}
