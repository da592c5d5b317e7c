import {
  effectOf,
  HOLD_SEC,
  owedAssets,
  repayAndWithdraw,
  repayUpTo,
  type MarketEffect,
  type MarketState,
} from "../../model/market.ts";
import { trial } from "../../protocol/contracts.ts";
import { demand, Refusal } from "../../protocol/refusal.ts";
import { centOf } from "../../wording/shownAmounts.ts";
import { stepOf, type ActionContext, type CallStep } from "../action.ts";
import { amount, figureText, time } from "../figures.ts";
import { inAsset } from "../planAsset.ts";
import { demandHeld, type Holding } from "../stablecoin/wallet.ts";
import { findMarginAssets } from "./marketFigures.ts";
import type { MarketNow, MarketPlace } from "./marketNow.ts";
import { sentencesOf, SWEEP, TAKE_BACK, type Told } from "./marketSentences.ts";

// One move of a borrower: its call, and the totals and the position that it leaves.

/** A verb with its amount. */
export interface Move {
  readonly verb: "supplyCollateral" | "borrow" | "repay" | "withdrawCollateral";
  readonly asked: bigint | "all";
}

export interface Standing extends Pick<MarketEffect, "totals" | "position"> {
  /** The debt shares that the chain may still have. A sweep that the model counts can fall short by some interest. */
  readonly openShares: bigint;
}

export interface Made extends MarketEffect, Standing, Told {
  readonly step: CallStep;
  /** What the wallet pays, and the most that it may by the time of the call. */
  readonly paidAssets: bigint;
  readonly mostAssets: bigint;
}

interface Setting {
  readonly context: ActionContext;
  readonly market: MarketPlace;
  readonly state: MarketState;
  readonly cash: Holding;
  readonly shares: Holding | undefined;
}

/** Debts are shown in cents. So an amount within a cent of the debt repays all of it, if the wallet has enough. */
export function isWholeRepayment(
  { verb, asked }: Move,
  { totals, position }: Omit<Standing, "openShares">,
  cash: Holding,
) {
  if (verb !== "repay" || asked === "all") return verb === "repay";
  const [debtAssets, cent] = [owedAssets(totals, position.borrowShares), centOf(cash.decimalCount)];
  return asked >= cent && asked > debtAssets - cent && asked < debtAssets + cent && cash.units > debtAssets;
}

/** Repays with the shares' income; undefined if there is none, or if the facility cannot pay it now. */
export async function planSweep(context: ActionContext, { params }: MarketPlace, { totals, position }: MarketNow) {
  const { contracts, account } = context;
  const { repayFromIncome, claimableIncome } = contracts.markets;
  const incomeAssets = await claimableIncome(params, account);
  if (incomeAssets === 0n) return undefined;
  const answer = await trial(repayFromIncome.staticCall(params, account));
  if (answer instanceof Refusal || answer.assets === 0n) return undefined;
  const swept = repayUpTo(totals, position, answer.assets);
  const isRepaid =
    swept.position.borrowShares === 0n &&
    incomeAssets >= swept.movedAssets + findMarginAssets(context, swept.movedAssets);
  const step = { ...(await stepOf(SWEEP.label, repayFromIncome.populateTransaction(params, account))), ...SWEEP };
  return { ...swept, openShares: isRepaid ? 0n : position.borrowShares, incomeAssets, step };
}

export async function makeMove(setting: Setting, move: Move, from: Standing): Promise<Made> {
  const { context, market, cash, shares } = setting;
  const { verb, asked } = move;
  const { call, marginAssets = 0n, isWithDebt = false, ...effect } = modelMove(setting, move, from);
  const isOfShares = verb === "supplyCollateral" || verb === "withdrawCollateral";
  if (verb === "supplyCollateral") demandHeld(shares!, effect.movedShares);
  const [units, unit] = isOfShares ? [effect.movedShares, shares!] : [effect.movedAssets, cash];
  const told = { verb, units, unit, isAll: asked === "all", isWithDebt };
  const { label, done: _, ...notes } = sentencesOf(told);
  const { account, contracts } = context;
  const undo =
    verb === "supplyCollateral" &&
    from.openShares === 0n &&
    (await stepOf(
      TAKE_BACK,
      contracts.markets.withdrawCollateral.populateTransaction(market.params, units, account, account),
    ));
  const paidAssets = verb === "borrow" ? 0n : effect.movedAssets;
  return {
    ...effect,
    ...told,
    openShares: verb === "repay" && asked === "all" ? 0n : effect.position.borrowShares,
    step: { ...(await stepOf(label, call)), ...notes, ...(undo && { undo }) },
    paidAssets,
    mostAssets: paidAssets + marginAssets,
  };
}

type Modelled = MarketEffect & {
  readonly call: Parameters<typeof stepOf>[1];
  readonly marginAssets?: bigint;
  readonly isWithDebt?: boolean;
};

function modelMove(
  { context, market: { params }, state, cash }: Setting,
  { verb, asked }: Move,
  from: Standing,
): Modelled {
  const { account } = context;
  const { markets } = context.contracts;
  const { totals, position, openShares } = from;
  const findMargin = () => findMarginAssets(context, owedAssets(totals, openShares));
  try {
    if (verb === "repay" && asked === "all") {
      // By shares, so that nothing is left. The contract cuts them to the debt.
      const effect = effectOf(verb, { shares: openShares }, totals, position, state);
      const call = markets.repay.populateTransaction(params, 0n, openShares, account, "0x");
      return { ...effect, call, marginAssets: findMargin() };
    }
    const units = asked !== "all" ? asked : position.collateralShares;
    if (verb === "withdrawCollateral" && openShares > 0n && !state.isOlder) {
      const effect = repayAndWithdraw(totals, position, units);
      const call = markets.repayAndWithdraw.populateTransaction(params, units, account, account);
      const marginAssets = (findMargin() * units) / position.collateralShares + 1n;
      return { ...effect, call, marginAssets, isWithDebt: true };
    }
    const effect = effectOf(
      verb,
      verb.endsWith("Collateral") ? { shares: units } : { assets: units },
      totals,
      position,
      state,
    );
    const calls = {
      supplyCollateral: () => markets.supplyCollateral.populateTransaction(params, units, account, "0x"),
      withdrawCollateral: () => markets.withdrawCollateral.populateTransaction(params, units, account, account),
      borrow: () => markets.borrow.populateTransaction(params, units, 0n, account, account),
      repay: () => markets.repay.populateTransaction(params, units, 0n, account, "0x"),
    };
    return { ...effect, call: calls[verb]() };
  } catch (error) {
    throw inAsset(error, cash);
  }
}

/** Refuses a payment that the wallet cannot make. Whoever counts on held money for it is told that it is not cash. */
export function demandCash(cash: Holding, paidAssets: bigint, { position }: MarketNow): void {
  const { heldAssets, borrowedAt } = position;
  if (heldAssets === 0n || cash.onShortfall !== undefined) {
    demandHeld(cash, paidAssets);
    return;
  }
  const [held, until] = [amount(heldAssets, cash), time(borrowedAt + HOLD_SEC)].map(figureText);
  demand(paidAssets <= cash.units, "Invest_MoneyHeld", {
    en: `Your wallet has too little for this repayment, and ${held} of the loan are still held. Add money, or wait for the keeper or run "rackbond exit claim". They are paid out until ${until}, and repay the debt after that.`,
    ja: `ウォレットの残高が返済額に足りず、借入金${held}は留保中です。入金するか、キーパーの処理をお待ちください。${until}を過ぎると、借入金は債務の返済に充てられます。`,
  });
}
