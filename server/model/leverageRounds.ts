import { min } from "../protocol/bigints.ts";
import { BPS } from "../protocol/units.ts";
import type { LossScenario } from "./marketOutlook.ts";

// Leverage in rounds: borrow against the shares, buy more of them with the money, and post those too. Shares are bought
// at their claim. The figures hold right after a round: they leave out the wait for the money, and the income that then
// repays the loan, and so lowers the leverage again.

export interface RoundTerms {
  readonly ownAssets: bigint;
  /** The part of a purchase that can be borrowed against it. */
  readonly loanBps: number;
  readonly trancheYieldBps: number;
  readonly borrowRateBps: number;
  /** The tranche's own loss. */
  readonly lossBps: Readonly<Record<LossScenario, number>>;
}

export interface Round {
  /** What this round borrows, and all debt and shares after it. */
  readonly borrowedAssets: bigint;
  readonly owedAssets: bigint;
  readonly exposureAssets: bigint;
  /** The yearly yield and the losses, as parts of the own money. Depositors bear what exceeds it. */
  readonly yieldBps: number;
  readonly lossBps: Readonly<Record<LossScenario, number>>;
}

/** The position without a loan, and after each of `roundCount` rounds. */
export function projectRounds(terms: RoundTerms, roundCount: number): Round[] {
  const { ownAssets, loanBps, trancheYieldBps, borrowRateBps, lossBps } = terms;
  const rounds: Round[] = [];
  let [borrowedAssets, owedAssets] = [0n, 0n];
  while (rounds.length <= roundCount) {
    const exposureAssets = ownAssets + owedAssets;
    const lose = (bps: number) => Number(min(BPS, (exposureAssets * BigInt(bps) + ownAssets - 1n) / ownAssets));
    rounds.push({
      borrowedAssets,
      owedAssets,
      exposureAssets,
      yieldBps: Number((exposureAssets * BigInt(trancheYieldBps) - owedAssets * BigInt(borrowRateBps)) / ownAssets),
      lossBps: { Default: lose(lossBps.Default), Downturn: lose(lossBps.Downturn) },
    });
    borrowedAssets = (exposureAssets * BigInt(loanBps)) / BPS - owedAssets;
    owedAssets += borrowedAssets;
  }
  return rounds;
}
