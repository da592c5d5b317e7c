import { findDepositClaim } from "../../model/depositWorth.ts";
import { effectOf, findDepositCash, utilizationWad, type MarketAmount, type MarketEffect } from "../../model/market.ts";
import { projectDeposit } from "../../model/marketOutlook.ts";
import { demand } from "../../protocol/refusal.ts";
import { demandNewBusiness } from "../../protocol/released.ts";
import { stepOf, type ActionContext, type Plan } from "../action.ts";
import { amount } from "../figures.ts";
import { demandOpenLending } from "../modules.ts";
import { inAsset } from "../planAsset.ts";
import { folded, leading } from "../ranks.ts";
import { approvalSteps, demandHeld, holdingOf, walletEffect, type Holding } from "../stablecoin/wallet.ts";
import { describeRepayment, lossEffects, readOutlook } from "./lendersLoss.ts";
import { planPrice } from "./lendingPrice.ts";
import { lendingWarnings } from "./lendingRisks.ts";
import { compareUtilization, previewRate, warnOfEarlyExit } from "./marketFigures.ts";
import { marketNow, type MarketNow, type MarketPlace } from "./marketNow.ts";
import { demandKnownMarket, MARKETS_NAME } from "./markets.ts";
import { sentencesOf } from "./marketSentences.ts";
import { demandBackedLoans, demandNoTrouble } from "./trouble.ts";
import { planCollection, planLastSweeps } from "./windUp.ts";

// A depositor's plans in a lending market.

const WORDS = {
  lent: { en: "Lent", ja: "貸出額" },
  cash: { en: "You could withdraw now", ja: "現在の引出可能額" },
  back: { en: "Today's loans are expected back by", ja: "現在の貸付の回収見込み" },
  noLoans: { en: "no loans yet", ja: "貸付なし" },
  term: {
    en: "This is a term investment. Borrowers can take all of the market's cash, and it comes back only as their shares are paid, which can take the tranche's whole term. No share is ever sold, so if the shares pay less than a loan, all lenders share the loss.",
    ja: "これは期間のある投資です。借り手は市場の現金をすべて借り入れることができ、資金は持分への分配に応じてのみ戻るため、トランシェの満期までかかることがあります。持分は売却されないため、分配が貸付額に満たない場合、損失はすべての貸し手が分担します。",
  },
};

export async function planDeposit(context: ActionContext, market: MarketPlace, assets: bigint): Promise<Plan> {
  demandNewBusiness(context.deployment);
  await demandOpenLending(context);
  demandKnownMarket(context, market);
  const { before, cash } = await readDeposit(context, market);
  demand(!before.state.isWindingUp, "Market_WindingUp", { id: market.id });
  await demandNoTrouble(context, market, before);
  const hasLoans = before.totals.totalBorrowShares > 0n;
  const priced = hasLoans ? await planPrice(context, market) : undefined;
  if (priced !== undefined) await demandBackedLoans(context, market, before.totals, priced.price);
  const state = { ...before.state, price: priced?.price ?? null };
  const after = modelMove("supply", { assets }, { ...before, state }, cash);
  demandHeld(cash, assets);

  const [rate, { outlook }, exits, insiders] = await Promise.all([
    previewRate(context, market, before, after.totals, "lentBps"),
    readOutlook(context.api, market.id),
    warnOfEarlyExit(context, market, cash),
    lendingWarnings(context, market),
  ]);
  const { label, done, ...notes } = sentencesOf({ verb: "supply", units: assets, unit: cash, isAll: false });
  const call = await stepOf(
    label,
    context.contracts.markets.supply.populateTransaction(market.params, assets, 0n, context.account, "0x"),
  );
  const cashAssets = findDepositCash(after.totals, after.position, state);
  return {
    heading: label,
    done,
    steps: [
      ...(priced?.steps ?? []),
      ...(await approvalSteps(context, cash, assets, call.to, MARKETS_NAME)),
      { ...call, ...notes },
    ],
    effects: [
      { ...walletEffect(cash, -assets), moved: undefined },
      rate.effect,
      leading({ label: WORDS.cash, after: amount(cashAssets, cash) }),
      leading({ label: WORDS.back, after: hasLoans ? describeRepayment(outlook) : WORDS.noLoans }),
      ...lossEffects(outlook && projectDeposit(outlook, after.totals, after.position, state)),
      ...compareDeposits(before, after, cash),
    ],
    warnings: [WORDS.term, ...exits, ...insiders],
    preview: { ...previewMove("supply", market, after), cashAssets },
  };
}

/** Withdraws a deposit. In a wind-up it collects instead, unless the shares' income ends all debt and so the wind-up. */
export async function planWithdrawal(
  context: ActionContext,
  market: MarketPlace,
  asked: bigint | "all",
): Promise<Plan> {
  const { before, cash } = await readDeposit(context, market);
  const swept = before.state.isWindingUp ? await planLastSweeps(context, market, before) : { ...before, steps: [] };
  if (swept === undefined) return await planCollection(context, market, before, cash, asked);
  // All is withdrawn by shares, so that nothing is left.
  const [assets, shares] = asked === "all" ? [0n, before.position.supplyShares] : [asked, 0n];
  const after = modelMove("withdraw", asked === "all" ? { shares } : { assets }, swept, cash);
  const told = { verb: "withdraw", units: after.movedAssets, unit: cash, isAll: asked === "all" } as const;
  const { label, done, ...notes } = sentencesOf(told);
  const { contracts, account } = context;
  const call = contracts.markets.withdraw.populateTransaction(market.params, assets, shares, account, account);
  return {
    heading: label,
    // Interest and losses decide what all of a deposit is.
    ...(!told.isAll && { done }),
    steps: [...swept.steps, { ...(await stepOf(label, call)), ...notes }],
    effects: [
      { ...walletEffect(cash, after.movedAssets), ...(!told.isAll && { moved: undefined }) },
      ...compareDeposits(before, after, cash),
    ],
    preview: previewMove("withdraw", market, after),
  };
}

async function readDeposit(context: ActionContext, market: MarketPlace) {
  const [before, cash] = await Promise.all([
    marketNow(context, market, context.account),
    holdingOf(context, market.params.loanToken),
  ]);
  demand(before.isCreated, "Market_Unknown", { id: market.id });
  return { before, cash };
}

function modelMove(verb: "supply" | "withdraw", moved: MarketAmount, from: MarketNow, cash: Holding): MarketEffect {
  try {
    return effectOf(verb, moved, from.totals, from.position, from.state);
  } catch (error) {
    throw inAsset(error, cash);
  }
}

function compareDeposits(before: MarketNow, after: MarketEffect, cash: Holding) {
  const show = ({ totals, position }: MarketNow | MarketEffect) => amount(findDepositClaim(totals, position), cash);
  return folded(
    { label: WORDS.lent, before: show(before), after: show(after) },
    compareUtilization(before.totals, after.totals),
  );
}

function previewMove(verb: "supply" | "withdraw", { id }: MarketPlace, { movedAssets, totals }: MarketEffect) {
  return { verb, market: id, movedAssets, utilizationAfterWad: utilizationWad(totals) };
}
