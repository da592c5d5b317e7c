import type { TransactionReceipt } from "ethers";

import { owedAssets } from "../../model/market.ts";
import { min } from "../../protocol/bigints.ts";
import { demand } from "../../protocol/refusal.ts";
import { defineAction, stepOf, type ActionContext } from "../action.ts";
import { change, figureText, type Text } from "../figures.ts";
import { folded, leading } from "../ranks.ts";
import { listEvents } from "../receipts.ts";
import { holdingOf, unitOf, walletEffect } from "../stablecoin/wallet.ts";
import { LOAN_WORDS } from "./loanPreview.ts";
import { marketNow, type MarketPlace } from "./marketNow.ts";
import { MARKET_FIELDS, MARKET_TITLES } from "./markets.ts";

// What a borrower does with the income of its posted shares.

const NOTHING_SWEPT = {
  en: "This repaid nothing, because no payments or no debt were left.",
  ja: "分配金または債務が残っていなかったため、返済は行われませんでした。",
};

/** How much of the payments of the account's shares these receipts took for each loan. The keeper may have come first. */
export async function describeSweeps(context: ActionContext, receipts: readonly TransactionReceipt[]): Promise<Text> {
  const sweeps = listEvents(context, receipts, "markets")
    .flatMap((event) => (event.name === "TakeIncome" ? [event.args] : []))
    .filter(({ onBehalf, assets }) => BigInt(onBehalf) === BigInt(context.account) && assets > 0n)
    .filter(({ receiver }) => BigInt(receiver) === BigInt(context.deployment.addresses.markets));
  if (sweeps.length === 0) return NOTHING_SWEPT;
  const amounts = await Promise.all(
    sweeps.map(async ({ id, assets }) => {
      const { loanToken } = await context.contracts.markets.idToMarketParams(id);
      return figureText(change(0n, assets, await unitOf(context, loanToken)).after);
    }),
  );
  return {
    en: `Your shares' payments repaid ${amounts.join(" and ")}.`,
    ja: `分配金から${amounts.join("と")}を返済しました。`,
  };
}

async function readIncome(context: ActionContext, market: MarketPlace) {
  const { contracts, account } = context;
  const [{ totals, position, state, isCreated }, cash] = await Promise.all([
    marketNow(context, market, account),
    holdingOf(context, market.params.loanToken),
  ]);
  demand(isCreated, "Market_Unknown", { id: market.id });
  const incomeAssets = await contracts.markets.claimableIncome(market.params, account);
  demand(incomeAssets > 0n, "Invest_NoIncome", { account });
  return { incomeAssets, debtAssets: owedAssets(totals, position.borrowShares), cash, isOlder: state.isOlder };
}

export const claimIncome = defineAction({
  group: "invest",
  name: "claim-income",
  title: MARKET_TITLES.claimIncome,
  about: "pay out the income of collateral that secures no debt",
  fields: MARKET_FIELDS,
  isRepeatable: true,
  async plan(context, { market }) {
    const { contracts, account } = context;
    const { incomeAssets: gotAssets, debtAssets, cash, isOlder } = await readIncome(context, market);
    demand(isOlder || debtAssets === 0n, "Market_InDebt", { id: market.id, borrower: account });
    const call = contracts.markets.claimIncome.populateTransaction(market.params, account, account);
    return {
      steps: [await stepOf(MARKET_TITLES.claimIncome, call)],
      effects: [
        ...folded({ label: LOAN_WORDS.income, ...change(gotAssets, -gotAssets, cash) }),
        walletEffect(cash, gotAssets),
      ],
      warnings: debtAssets > 0n ? [LOAN_WORDS.older] : [],
      preview: { gotAssets },
    };
  },
});

export const repayFromIncome = defineAction({
  group: "invest",
  name: "repay-from-income",
  title: MARKET_TITLES.repayFromIncome,
  about: "repay your loan with the income of your collateral, without waiting for the keeper",
  fields: MARKET_FIELDS,
  isRepeatable: true,
  async plan(context, { market }) {
    const { contracts, account } = context;
    const { incomeAssets, debtAssets, cash } = await readIncome(context, market);
    demand(debtAssets > 0n, "Market_NotOneAmount", { assets: 0n, shares: 0n });
    const repaidAssets = min(incomeAssets, debtAssets);
    const call = contracts.markets.repayFromIncome.populateTransaction(market.params, account);
    return {
      steps: [await stepOf(MARKET_TITLES.repayFromIncome, call)],
      done: (receipts) => describeSweeps(context, receipts),
      effects: [
        { label: LOAN_WORDS.income, ...change(incomeAssets, -repaidAssets, cash) },
        leading({ label: LOAN_WORDS.debt, ...change(debtAssets, -repaidAssets, cash) }),
      ],
      preview: { repaidAssets, owedAfterAssets: debtAssets - repaidAssets },
    };
  },
});
