import { planWithdrawal } from "../actions/lending/deposits.ts";
import { marketNow, type MarketPlace } from "../actions/lending/marketNow.ts";
import { findDepositClaim } from "../model/depositWorth.ts";
import { findDepositCash } from "../model/market.ts";
import { nameMarket, sweepMarket } from "./lending.ts";
import { attemptPlan, type Exit } from "./steps.ts";

/** Repays the market's loans with their income, and takes as much of the account's deposit as there is cash for. */
export async function withdraw(exit: Exit, place: MarketPlace): Promise<void> {
  if ((await exit.contracts.markets.position(place.id, exit.account)).supplyShares === 0n) return;
  const { state } = await marketNow(exit, place, exit.account);
  if (state.isWindingUp) {
    await sweepMarket(exit, place);
    await takeCash(exit, place);
  } else {
    // The search for borrowers can take long, and others could take the idle cash meanwhile.
    const isAll = await takeCash(exit, place);
    if (!isAll && (await sweepMarket(exit, place)).isLowered) await takeCash(exit, place);
  }
  const { claimAssets, cashAssets } = await readDeposit(exit, place);
  const lent = exit.amount(claimAssets - cashAssets, place.params.loanToken);
  if (claimAssets > cashAssets)
    exit.note(
      state.isWindingUp
        ? `In the wind-up of ${nameMarket(place)}, you get more only as far as the posted shares still pay`
        : `${lent} stay in ${nameMarket(place)} until borrowers repay`,
    );
}

/** Does what is due for a deposit that stays: the sweeps, and in a wind-up the collection. */
export async function keepDeposit(exit: Exit, place: MarketPlace): Promise<void> {
  const { markets, released } = exit.contracts;
  if (released !== undefined || (await markets.position(place.id, exit.account)).supplyShares === 0n) return;
  const { isLasting } = await sweepMarket(exit, place);
  const { totals, position, state } = await marketNow(exit, place, exit.account);
  // The first collection makes a wind-up permanent. One without debt is so already.
  const isPermanent = position.collectedAssets > 0n || totals.totalBorrowShares === 0n;
  if (state.isWindingUp && (isLasting || isPermanent)) await takeCash(exit, place);
}

async function readDeposit(exit: Exit, place: MarketPlace) {
  const { totals, position, state } = await marketNow(exit, place, exit.account);
  const [claimAssets, cashAssets] = [findDepositClaim(totals, position), findDepositCash(totals, position, state)];
  return { claimAssets, cashAssets, isWindingUp: state.isWindingUp };
}

/** Returns whether the market has cash for the whole deposit. */
async function takeCash(exit: Exit, place: MarketPlace): Promise<boolean> {
  const { claimAssets, cashAssets, isWindingUp } = await readDeposit(exit, place);
  const isAll = cashAssets >= claimAssets;
  if (cashAssets === 0n) return isAll;
  const money = exit.amount(cashAssets, place.params.loanToken);
  const text = `${isWindingUp ? "collect" : "withdraw"} ${money} that you lent in ${nameMarket(place)}`;
  await attemptPlan(exit, text, () => planWithdrawal(exit, place, isAll || isWindingUp ? "all" : cashAssets));
  return isAll;
}
