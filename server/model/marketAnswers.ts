import type { Market, MarketOutlook } from "../schemas/markets.ts";
import type { Payment } from "./loanCourse.ts";
import type { LendersLoss, Outlook, TrancheForecast } from "./marketOutlook.ts";

// The API's answers about a market, as the numbers that the model takes.

type Shown = NonNullable<MarketOutlook["outlook"]>;

/** What `projectLoan` needs of a market. For a preview, replace the rate by the one after the loan. */
export function parseLoanSetting({ borrowRateBps, isWindingUp, sharePriceScaled }: Market, nowAt: bigint) {
  return { nowAt, borrowRateBps, isWindingUp, sharePrice: sharePriceScaled === null ? null : BigInt(sharePriceScaled) };
}

export function parseForecast({ forecast }: Pick<MarketOutlook, "forecast">): TrancheForecast | null {
  if (forecast === null) return null;
  const parse = (dates: Shown["dates"]) => ({ shares: BigInt(forecast.trancheShares), dates: dates.map(parsePayment) });
  return { Base: parse(forecast.Base), Default: parse(forecast.Default), Downturn: parse(forecast.Downturn) };
}

/** The outlook of a market, or of an account's position. */
export function parseOutlook({ outlook }: Pick<MarketOutlook, "outlook">): Outlook | null {
  if (outlook === null) return null;
  const { dates, expectedAssets, repaidAt, losses } = outlook;
  return {
    dates: dates.map(parsePayment),
    expectedAssets: BigInt(expectedAssets),
    repaidAt: repaidAt === null ? null : BigInt(repaidAt),
    losses: { Default: parseLoss(losses.Default), Downturn: parseLoss(losses.Downturn) },
  };
}

function parsePayment({ dueAt, assets }: Shown["dates"][number]): Payment {
  return { dueAt: BigInt(dueAt), assets: BigInt(assets) };
}

function parseLoss(loss: Shown["losses"]["Default"]): LendersLoss {
  return { ...loss, lostAssets: BigInt(loss.lostAssets) };
}
