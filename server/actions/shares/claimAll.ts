import { sum } from "../../protocol/bigints.ts";
import { Refusal } from "../../protocol/refusal.ts";
import type { Portfolio } from "../../schemas/money.ts";
import type { ActionContext, Plan } from "../action.ts";
import { amount, type Text } from "../figures.ts";
import type { MarketPlace } from "../lending/marketNow.ts";
import { claimIncome, describeSweeps, repayFromIncome } from "../lending/income.ts";
import { claim } from "./shares.ts";
import { tryPlan } from "../trial.ts";
import { holdingOf, walletEffect } from "../stablecoin/wallet.ts";

// One plan for all money that is ready: from shares in the wallet, and from shares posted as collateral.

const WORDS = {
  held: (symbol: string) => ({ en: `Payments of ${symbol}`, ja: `${symbol}の分配金` }),
  posted: (symbol: string) => ({
    en: `Payments of ${symbol} in collateral`,
    ja: `担保に差し入れた${symbol}の分配金`,
  }),
  repaid: (symbol: string) => ({ en: `Repay with the payments of ${symbol}`, ja: `${symbol}の分配金で返済` }),
  of: ({ en, ja }: Text, symbol: string) => ({ en: `${en} (${symbol})`, ja: `${ja}（${symbol}）` }),
  refused: (source: Text) => ({
    en: `${source.en}: this cannot be claimed now, and stays yours. Claim again afterwards to see the reason.`,
    ja: `${source.ja}は現在受け取れませんが、受け取る権利は失われません。完了後に再度お手続きいただくと、理由が表示されます。`,
  }),
};

/** The income of shares that secure a debt is not ready either: it repays that debt. */
const NOTHING_READY = ["Invest_NothingToClaim", "Invest_NoIncome", "Market_InDebt"];
const NOTHING_TO_REPAY = ["Invest_NoIncome", "Market_NotOneAmount"];

/** The parts of a portfolio to claim from. */
export type Claimable = Partial<Pick<Portfolio, "positions" | "loans">>;

interface Source {
  readonly label: Text;
  readonly asset: string;
  readonly plan: () => Promise<Plan>;
}

async function marketOf({ contracts }: ActionContext, id: string): Promise<MarketPlace> {
  const { loanToken, collateralToken, oracle, irm, lltv } = await contracts.markets.idToMarketParams(id);
  return { id, params: { loanToken, collateralToken, oracle, irm, lltv } };
}

function sourcesOf(context: ActionContext, { positions = [], loans = [] }: Claimable): Source[] {
  const isReady = ({ claimableAssets }: { claimableAssets: string }) => claimableAssets !== "0";
  return [
    ...positions.filter(isReady).map((position) => ({
      label: WORDS.held(position.symbol),
      asset: position.asset,
      plan: () => claim.plan(context, { class: { ...position, classIndex: BigInt(position.classIndex) } }),
    })),
    ...loans
      .filter(({ incomeAssets }) => incomeAssets !== "0")
      .map(({ marketId: id, symbol, asset }) => ({
        label: WORDS.posted(symbol),
        asset,
        plan: async () => await claimIncome.plan(context, { market: await marketOf(context, id) }),
      })),
  ];
}

/**
 * Claims all that is ready. The amounts come from the chain, so an interrupted plan goes on with what is left. A source
 * that refuses, such as the collateral of a frozen account, does not hold up the others.
 */
export async function claimAllPlan(context: ActionContext, claimable: Claimable): Promise<Plan> {
  const ready: (Source & Plan & { gotAssets: bigint })[] = [];
  const refused: { label: Text; refusal: Refusal }[] = [];
  for (const source of sourcesOf(context, claimable)) {
    try {
      const plan = await source.plan();
      await tryPlan(context, plan);
      ready.push({ ...source, ...plan, gotAssets: (plan.preview as { gotAssets: bigint }).gotAssets });
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      if (!NOTHING_READY.includes(error.code)) refused.push({ label: source.label, refusal: error });
    }
  }
  if (ready.length === 0)
    throw refused[0]?.refusal ?? new Refusal("Invest_NothingToClaim", { account: context.account });
  const effects = [...Map.groupBy(ready, ({ asset }) => asset)].map(async ([asset, own]) => {
    const cash = await holdingOf(context, asset);
    return [
      ...own.map(({ label, gotAssets }) => ({ label, after: amount(gotAssets, cash) })),
      walletEffect(cash, sum(own.map(({ gotAssets }) => gotAssets))),
    ];
  });
  return {
    steps: ready.flatMap(({ label, steps }) => steps.map((step) => ({ ...step, label }))),
    effects: (await Promise.all(effects)).flat(),
    warnings: [...ready.flatMap(({ warnings = [] }) => warnings), ...refused.map(({ label }) => WORDS.refused(label))],
    trials: [],
  };
}

/** The loans whose collateral has payments that can repay them. */
export function repayableLoans(loans: Portfolio["loans"]): Portfolio["loans"] {
  return loans.filter(({ borrowAssets, incomeAssets }) => borrowAssets !== "0" && incomeAssets !== "0");
}

/** Repays each of these loans with the payments of its collateral. What exceeds a debt stays ready to claim. */
export async function repayAllPlan(context: ActionContext, loans: Portfolio["loans"]): Promise<Plan> {
  const ready: (Plan & { label: Text })[] = [];
  for (const { marketId, symbol } of repayableLoans(loans)) {
    try {
      const plan = await repayFromIncome.plan(context, { market: await marketOf(context, marketId) });
      const effects = plan.effects.map(({ label, ...effect }) => ({ ...effect, label: WORDS.of(label, symbol) }));
      ready.push({ ...plan, effects, label: WORDS.repaid(symbol) });
    } catch (error) {
      // An interrupted plan has already used this loan's payments.
      if (!(error instanceof Refusal) || !NOTHING_TO_REPAY.includes(error.code)) throw error;
    }
  }
  if (ready.length === 0) throw new Refusal("Invest_NoIncome", { account: context.account });
  const steps = ready.flatMap((plan) => plan.steps.map((step) => ({ ...step, label: plan.label })));
  return {
    steps,
    effects: ready.flatMap(({ effects }) => effects),
    done: (receipts) => describeSweeps(context, receipts),
  };
}
