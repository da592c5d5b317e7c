import { findInterest, projectLoan } from "../../model/loanCourse.ts";
import {
  HOLD_SEC,
  loanToValueBpsOf,
  measureLoan,
  owedAssets,
  type LoanLimit,
  type MarketEffect,
  type MarketPrice,
} from "../../model/market.ts";
import { convertedAssets, rateRayOf } from "../../protocol/currencies.ts";
import { roundedUpBps } from "../../wording/ratios.ts";
import { upToCents } from "../../wording/shownAmounts.ts";
import type { ActionContext, Effect } from "../action.ts";
import { DUST_PARTS } from "../due/call.ts";
import { findHourlyAssets, findProofEndAt } from "../due/life.ts";
import { amount, change, percent, sentence, time, type Figure } from "../figures.ts";
import { folded, leading } from "../ranks.ts";
import type { Holding } from "../stablecoin/wallet.ts";
import { describeRepayment, readOutlook } from "./lendersLoss.ts";
import { previewRate, warnOfEarlyExit } from "./marketFigures.ts";
import type { MarketNow, MarketPlace } from "./marketNow.ts";

// What a borrower reads before it agrees.

export const LOAN_WORDS = {
  debt: { en: "Debt", ja: "債務" },
  income: { en: "Income of the collateral", ja: "担保の分配金" },
  held: { en: "Held money", ja: "留保中の借入金" },
  older: {
    en: "This market is of version 0.10.0 or earlier, where anybody can liquidate a loan that is above its limit.",
    ja: "この市場はバージョン0.10.0以前のもので、上限を超えた借入は誰でも清算できます。",
  },
};

const WORDS = {
  collateral: { en: "Collateral", ja: "担保" },
  limit: { en: "Debt limit", ja: "借入上限" },
  loanToValue: { en: "Loan to value", ja: "LTV（借入比率）" },
  noDebt: { en: "no debt", ja: "債務なし" },
  noPrice: { en: "no price", ja: "価格なし" },
  paidOut: { en: "Paid out, at the earliest", ja: "払出（最短）" },
  waitInterest: { en: "Interest until then", ja: "払出までの利息" },
  repaid: { en: "The shares' income repays it by", ja: "分配金による完済の見込み" },
  held: (untilAt: bigint) =>
    sentence(
      "The money is held until final meters show that the GPUs worked after this loan, and bears interest from now. If it is not paid out by {0}, it repays the debt instead, and you owe only the interest.",
      "借入金は、この借入の後にGPUが稼働したことを確定済みの計測値で確認できるまで留保され、利息は本日から発生します。{0}までに払い出されない場合は債務の返済に充てられ、利息だけが残ります。",
      time(untilAt),
    ),
  waitsAnew: (held: Figure) =>
    sentence(
      "This loan restarts the wait for the {0} that are held already. To get those first, borrow after they are paid out.",
      "この借入により、留保中の{0}もあらためて払出を待つことになります。先に受け取るには、その払出の後に借り入れてください。",
      held,
    ),
  shares: {
    en: "All payments of your posted shares repay the loan, and no share is ever sold. To get shares back sooner, repay the same part of the debt (invest withdraw-collateral).",
    ja: "担保の持分の分配金はすべて返済に充てられ、持分が売却されることはありません。完済前に持分を引き出すには、債務の同じ割合を返済してください。",
  },
};

type Standing = Pick<MarketEffect, "totals" | "position">;

/** The rows of a position that a plan changes. `shares` is given if it moves some. */
export function compareLoans(
  before: Standing,
  after: Standing,
  price: MarketPrice,
  { cash, shares }: { readonly cash: Holding; readonly shares: Holding | undefined },
): Effect[] {
  const [was, is] = [before, after].map(({ totals, position }) => measureLoan(totals, position, price)) as [
    LoanLimit,
    LoanLimit,
  ];
  const row = (label: Effect["label"], show: (loan: LoanLimit) => Figure) => ({
    label,
    before: show(was),
    after: show(is),
  });
  const debt = row(LOAN_WORDS.debt, (loan) => amount(loan.owedAssets, cash));
  const { heldAssets, collateralShares } = before.position;
  const addedAssets = after.position.heldAssets - heldAssets;
  const addedShares = after.position.collateralShares - collateralShares;
  return [
    ...(addedAssets === 0n ? [] : [leading({ label: LOAN_WORDS.held, ...change(heldAssets, addedAssets, cash) })]),
    ...(was.owedAssets > 0n ? [leading(debt)] : folded(debt)),
    ...folded(
      ...(shares ? [{ label: WORDS.collateral, ...change(collateralShares, addedShares, shares) }] : []),
      row(WORDS.limit, ({ maxAssets }) => (maxAssets === null ? WORDS.noPrice : amount(maxAssets, cash))),
      row(WORDS.loanToValue, describeLoanToValue),
    ),
  ];
}

function describeLoanToValue(loan: LoanLimit): Figure {
  if (loan.owedAssets === 0n) return WORDS.noDebt;
  const bps = loanToValueBpsOf(loan);
  return bps === null ? WORDS.noPrice : percent(roundedUpBps(bps, 1), 1);
}

/**
 * When the keeper can first pay out this much held money of a loan that is made now. Reports that come late, and GPUs
 * that are down, delay it.
 */
export async function findPayOutAt(
  { contracts, asset }: Pick<ActionContext, "contracts" | "asset">,
  { params }: MarketPlace,
  heldAssets: bigint,
  nowAt: bigint,
): Promise<bigint> {
  const [challengeSec, lotCount, rateRay] = await Promise.all([
    contracts.telemetry.challengeSec(),
    contracts
      .classPrice(params.oracle)
      .facility()
      .then((address) => contracts.facility(address).lotCount()),
    rateRayOf(contracts, params.loanToken),
  ]);
  const dustAssets = convertedAssets(10n ** BigInt(asset.decimalCount) / DUST_PARTS, rateRay);
  // The loan is in a later block than the one that gives `nowAt`.
  return findProofEndAt(nowAt + 1n, heldAssets >= findHourlyAssets(dustAssets, lotCount)) + challengeSec;
}

/** When the money of a new loan comes, what it costs until then, and when the shares' income will have repaid it. */
export async function previewLoan(
  context: ActionContext,
  market: MarketPlace,
  before: MarketNow,
  { totals, position }: Standing,
  cash: Holding,
) {
  const { nowAt, price } = before.state;
  const [payOutAt, rate, incomeAssets, { forecast }, exits] = await Promise.all([
    findPayOutAt(context, market, position.heldAssets, nowAt),
    previewRate(context, market, before, totals, "borrowedBps"),
    context.contracts.markets.claimableIncome(market.params, context.account),
    readOutlook(context.api, market.id),
    warnOfEarlyExit(context, market, cash),
  ]);
  const waitInterestAssets = findInterest(position.heldAssets, rate.bps, payOutAt - nowAt);
  const course = projectLoan(
    { ...position, owedAssets: owedAssets(totals, position.borrowShares), incomeAssets },
    { nowAt, borrowRateBps: rate.bps, isWindingUp: false, sharePrice: price },
    forecast?.Base ?? null,
  );
  const [takeBackAt, earlierAssets] = [nowAt + HOLD_SEC, before.position.heldAssets];
  return {
    effects: [
      leading({ label: WORDS.paidOut, after: time(payOutAt) }),
      leading({ label: WORDS.waitInterest, after: amount(upToCents(waitInterestAssets, cash.decimalCount), cash) }),
      rate.effect,
      leading({ label: WORDS.repaid, after: describeRepayment(course) }),
    ],
    warnings: [
      ...(earlierAssets > 0n ? [WORDS.waitsAnew(amount(earlierAssets, cash))] : []),
      WORDS.held(takeBackAt),
      WORDS.shares,
      ...exits,
    ],
    // `repaidAt` is left out if it is not known, and is null if the income never repays the loan.
    preview: { payOutAt, waitInterestAssets, takeBackAt, ...(course && { repaidAt: course.repaidAt }) },
  };
}
