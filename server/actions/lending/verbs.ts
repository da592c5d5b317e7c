import type { MarketVerb } from "../../model/market.ts";
import { defineAction } from "../action.ts";
import { amountField, orAll } from "../fields.ts";
import { AMOUNT, SHARES } from "../shares/classes.ts";
import { planDeposit, planWithdrawal } from "./deposits.ts";
import { claimIncome, repayFromIncome } from "./income.ts";
import { movesPlan } from "./loans.ts";
import type { MarketPlace } from "./marketNow.ts";
import { MARKET_FIELDS, MARKET_TITLES } from "./markets.ts";

// The verbs of `invest` in a lending market.

type Earlier = { market: MarketPlace };

const assets = amountField(AMOUNT, "amount in the settlement asset", ({ market }: Earlier) => market.params.loanToken);
const shares = amountField(
  SHARES,
  "number of shares, with decimals",
  ({ market }: Earlier) => market.params.collateralToken,
);

const describeVerb = (verb: MarketVerb, name: string, about: string) =>
  ({
    group: "invest",
    name,
    about,
    title: MARKET_TITLES[verb],
    isRepeatable: (texts: Readonly<Record<string, string>>) => (texts["amount"] ?? texts["shares"]) === "all",
  }) as const;

export const MARKET_ACTIONS = [
  defineAction({
    ...describeVerb("supply", "supply", "lend to a market, until its loans are repaid"),
    aliases: ["lend"],
    api: "optional",
    fields: { ...MARKET_FIELDS, amount: assets },
    plan: (context, { market, amount }) => planDeposit(context, market, amount),
  }),
  defineAction({
    ...describeVerb(
      "withdraw",
      "withdraw",
      "withdraw what you lent, or in a wind-up collect; --amount all for everything",
    ),
    fields: { ...MARKET_FIELDS, amount: orAll(assets) },
    plan: (context, { market, amount }) => planWithdrawal(context, market, amount),
  }),
  defineAction({
    ...describeVerb("supplyCollateral", "supply-collateral", "post shares as collateral for loans"),
    aliases: ["post-collateral"],
    losses: ["unbackedLoan"],
    fields: { ...MARKET_FIELDS, shares },
    plan: (context, input) => movesPlan(context, input.market, [{ verb: "supplyCollateral", asked: input.shares }]),
  }),
  defineAction({
    ...describeVerb(
      "withdrawCollateral",
      "withdraw-collateral",
      "take shares back, and repay the same part of the debt; --shares all for everything",
    ),
    losses: ["unbackedLoan"],
    fields: { ...MARKET_FIELDS, shares: orAll(shares) },
    plan: (context, input) => movesPlan(context, input.market, [{ verb: "withdrawCollateral", asked: input.shares }]),
  }),
  defineAction({
    ...describeVerb(
      "borrow",
      "borrow",
      "borrow against your collateral; the money is paid out one to three days later",
    ),
    api: "optional",
    fields: { ...MARKET_FIELDS, amount: assets },
    plan: (context, { market, amount }) => movesPlan(context, market, [{ verb: "borrow", asked: amount }]),
  }),
  defineAction({
    ...describeVerb("repay", "repay", "repay a loan; --amount all for everything"),
    losses: ["unbackedLoan"],
    fields: { ...MARKET_FIELDS, amount: orAll(assets) },
    plan: (context, { market, amount }) => movesPlan(context, market, [{ verb: "repay", asked: amount }]),
  }),
  claimIncome,
  repayFromIncome,
];
