import { findUnbackedDebt } from "../../model/depositWorth.ts";
import { owedAssets } from "../../model/market.ts";
import type { ActionContext } from "../action.ts";
import { amount, sentence, type Figure, type Text } from "../figures.ts";
import { holdingOf } from "../stablecoin/wallet.ts";
import type { MarketNow, MarketPlace } from "./marketNow.ts";
import { readMarketPrices } from "./marketPrices.ts";

// A debt has no recourse beyond its posted shares. So whatever a borrower adds to a loan that owes more is a gift.

const WORDS = {
  short: (unbacked: Figure) =>
    sentence(
      "The loan owes {0} more than its shares and their income are worth. Nobody can claim that from you, so money or shares that you add can be lost to the depositors.",
      "借入の債務は、担保の持分とその分配金の価値を{0}上回っています。この超過分が請求されることはないため、追加した資金や持分は貸し手に渡り、戻らないおそれがあります。",
      unbacked,
    ),
  unknown: {
    en: "The shares have no current value, so it is not known whether they are still worth their debt. Nobody can claim more than the shares from you, so money or shares that you add can be lost to the depositors.",
    ja: "担保の持分に現在の評価額がなく、債務を賄う価値があるかは不明です。担保を超えて請求されることはないため、追加した資金や持分は貸し手に渡り、戻らないおそれがあります。",
  },
};

/**
 * Why whoever adds to an account's loan could lose that. A fire makes a value unknown long before it makes it low, so an
 * unknown value counts too. An older loan can be liquidated once it has one again, so there it counts only in enforcement.
 */
export async function findAddingLoss(
  context: ActionContext,
  { params }: MarketPlace,
  { totals, position, state }: MarketNow,
  account = context.account,
): Promise<Text | undefined> {
  if (position.borrowShares === 0n) return undefined;
  const { contracts } = context;
  const [{ sharePrice, isEnforced }, incomeAssets] = await Promise.all([
    readMarketPrices(contracts, params),
    contracts.markets.claimableIncome(params, account),
  ]);
  const loan = { ...position, owedAssets: owedAssets(totals, position.borrowShares), incomeAssets };
  const unbackedAssets = findUnbackedDebt([loan], sharePrice);
  if (unbackedAssets === null) return state.isOlder && !isEnforced ? undefined : WORDS.unknown;
  return unbackedAssets === 0n
    ? undefined
    : WORDS.short(amount(unbackedAssets, await holdingOf(context, params.loanToken)));
}
