import type { WatchedMarket } from "../actions/due/call.ts";
import { isWindUpDue, settleLoans, sweepLoans } from "../actions/due/loans.ts";
import { findBorrowers } from "../actions/lending/borrowers.ts";
import type { MarketPlace } from "../actions/lending/marketNow.ts";
import { lotsOf } from "../actions/pledged.ts";
import { messageOf } from "../base/failure.ts";
import { HOLD_SEC } from "../model/market.ts";
import { missingHistoryIn } from "../protocol/history.ts";
import { readInPages } from "../protocol/pages.ts";
import { waitText, type Wait } from "../protocol/waits.ts";
import { callerOf, timeOf, type Exit } from "./steps.ts";
import { appraise } from "./upkeep.ts";

// The keeper's work in a lending market, as far as it serves the account. An older deployment has none.

/** Has the account's held money paid out, after showing that the GPUs worked. After seven days it repays the debt. */
export async function settleOwnLoan(exit: Exit, place: MarketPlace): Promise<void> {
  const { contracts, account } = exit;
  if (contracts.released !== undefined) return;
  const { assets, borrowedAt } = await contracts.markets.heldLoan(place.id, account);
  if (assets === 0n) return;
  const market = await watchMarket(exit, place);
  const hasDebt = (await contracts.markets.position(place.id, account)).borrowShares > 0n;
  if (hasDebt && (await timeOf(exit)) <= borrowedAt + HOLD_SEC) await appraise(exit, market.facility);
  noteWaits(exit, await settleLoans(await callerOf(exit), market, [account]));
}

/** Renews the value of a market's shares, if a payment date has voided it or it is old. */
export async function appraiseShares(exit: Exit, place: MarketPlace): Promise<void> {
  if (exit.contracts.released === undefined) await appraise(exit, (await watchMarket(exit, place)).facility);
}

/**
 * Repays every loan with its shares' income, and with held money whose seven days are over. Returns whether that has
 * lowered the market's debt, and whether a wind-up has debt left that no money on its way will end.
 */
export async function sweepMarket(exit: Exit, place: MarketPlace) {
  const { markets, released } = exit.contracts;
  const readDebt = async () => (await markets.market(place.id)).totalBorrowShares;
  const debtShares = await readDebt();
  if (released !== undefined || debtShares === 0n) return { isLowered: false, isLasting: false };
  const borrowers = await findBorrowers(exit, place.id).catch((error: unknown) => {
    // Neither a withdrawal nor a collection needs them.
    const reason = missingHistoryIn(error) ?? messageOf(error);
    exit.note(`Cannot find the borrowers of ${nameMarket(place)}, because ${reason}`);
    return [];
  });
  const [caller, market] = [await callerOf(exit), await watchMarket(exit, place)];
  noteWaits(exit, await sweepLoans(caller, market, borrowers));
  const held = await readInPages(borrowers, (borrower) => markets.heldLoan(place.id, borrower));
  const expired = borrowers.filter((_, index) => caller.nowAt > held[index]!.borrowedAt + HOLD_SEC);
  noteWaits(exit, await settleLoans(caller, market, expired));
  return { isLowered: (await readDebt()) < debtShares, isLasting: await isWindUpDue(caller, market, borrowers) };
}

export function nameMarket({ id }: MarketPlace): string {
  return `market ${id.slice(0, 10)}`;
}

async function watchMarket(exit: Exit, place: MarketPlace): Promise<WatchedMarket> {
  const facility = await exit.contracts.classToken(place.params.collateralToken).facility();
  return { ...place, facility, lotIds: () => lotsOf(exit, facility) };
}

function noteWaits(exit: Exit, waits: readonly Wait[]): void {
  for (const wait of waits) exit.note(`The ${waitText(wait)}`);
}
