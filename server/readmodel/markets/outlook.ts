import { projectLoan, type LoanCourse, type LoanSetting } from "../../model/loanCourse.ts";
import { parseForecast, parseOutlook } from "../../model/marketAnswers.ts";
import { projectDeposit, projectMarket, type LendersLoss, type Outlook } from "../../model/marketOutlook.ts";
import type { AccountPosition, MarketOutlook } from "../../schemas/markets.ts";
import type { EquityOutcomes } from "../../schemas/outcomes.ts";
import type { PositionBook } from "./books.ts";
import { describeLoan, shownPosition, yearlyBps, type MarketNow } from "./markets.ts";

// What the loans and the deposits of a market can expect, from the outcomes of its facility.

export function findForecast(outcomes: EquityOutcomes | undefined, shares: bigint): MarketOutlook["forecast"] {
  return outcomes?.seniorPayments === undefined ? null : { trancheShares: String(shares), ...outcomes.seniorPayments };
}

export function describeOutlook(now: MarketNow, forecast: MarketOutlook["forecast"]): MarketOutlook {
  const { book, totals, loans, state, collectedAssets } = now;
  const setting = { ...state, ...findSetting(now), feeBps: book.feeBps, collectedAssets };
  const outlook = book.isOlder ? null : projectMarket(totals, loans, setting, parseForecast({ forecast }));
  return { marketId: book.id, asOfAt: String(state.nowAt), forecast, outlook: outlook && formatOutlook(outlook) };
}

export async function describeOwnPosition(
  now: MarketNow,
  position: PositionBook,
  market: Pick<MarketOutlook, "forecast" | "outlook">,
): Promise<AccountPosition> {
  const { book, totals, state, perShareRay } = now;
  const loan = position.borrowShares === 0n || book.isOlder ? null : describeLoan(position, totals, perShareRay);
  const course = loan && projectLoan(loan, findSetting(now), parseForecast(market)?.Base ?? null);
  const all = position.supplyShares === 0n ? null : parseOutlook(market);
  return {
    ...(await shownPosition(now, position)),
    course: course && formatCourse(course),
    outlook: all && formatOutlook(projectDeposit(all, totals, position, state)),
  };
}

function findSetting({ state: { nowAt, isWindingUp }, ratePerSecondWad, sharePrice }: MarketNow): LoanSetting {
  return { nowAt, isWindingUp, sharePrice, borrowRateBps: yearlyBps(ratePerSecondWad) };
}

function formatCourse({ dates, repaidAt, interestAssets, leftAssets }: LoanCourse): AccountPosition["course"] {
  return {
    repaidAt: repaidAt === null ? null : String(repaidAt),
    interestAssets: String(interestAssets),
    leftAssets: String(leftAssets),
    dates: dates.map((date) => ({
      dueAt: String(date.dueAt),
      paidAssets: String(date.paidAssets),
      interestAssets: String(date.interestAssets),
      repaidAssets: String(date.repaidAssets),
      owedAssets: String(date.owedAssets),
    })),
  };
}

function formatOutlook({ dates, expectedAssets, repaidAt, losses }: Outlook): MarketOutlook["outlook"] {
  const formatLoss = (loss: LendersLoss) => ({ ...loss, lostAssets: String(loss.lostAssets) });
  return {
    dates: dates.map(({ dueAt, assets }) => ({ dueAt: String(dueAt), assets: String(assets) })),
    expectedAssets: String(expectedAssets),
    repaidAt: repaidAt === null ? null : String(repaidAt),
    losses: { Default: formatLoss(losses.Default), Downturn: formatLoss(losses.Downturn) },
  };
}
