import { MaxUint256 } from "ethers";
import type { Game } from "../game.ts";
import { isDebtorSafe } from "../promises.ts";
import { reasonOf, refused } from "../refusal.ts";
import { GROUP, UNIT, type Person } from "../stage.ts";
import { allowLiquidation, SHARE_BID_PERCENT } from "../trusted.ts";

// Anyone may buy the collateral of an unhealthy loan. The honest buyer does so as soon as the price is fair, but it
// cannot get into the group's block.

/** A position with debt. `market` is an index of `stage.places`. */
export interface Loan {
  readonly market: number;
  readonly borrower: Person;
  readonly collateralShares: bigint;
}

export async function loansOf({ stage }: Game): Promise<Loan[]> {
  const loans = [];
  for (const [market, { id }] of stage.places.entries())
    for (const borrower of market === 0 ? ([...GROUP, "debtor"] as const) : GROUP) {
      const { borrowShares, collateralShares } = await stage.markets.position(id, stage.people[borrower]);
      if (borrowShares > 0n) loans.push({ market, borrower, collateralShares });
    }
  return loans;
}

/** A liquidation at whatever price is asked, to send or to ask for. */
export function liquidation(game: Game, { market, borrower }: Loan, to: Person, shares: bigint, debtShares = 0n) {
  const by = game.stage.markets.connect(game.person(to));
  const args = [game.stage.places[market]!.params, game.person(borrower), shares, debtShares] as const;
  return {
    ask: () => by.bid.staticCall(...args, MaxUint256, MaxUint256),
    send: () => by.bid(...args, MaxUint256, MaxUint256),
  };
}

/** Sells up to `shares` of a loan's collateral. Returns false if `to` is the honest buyer and finds them too dear. */
export async function sell(game: Game, loan: Loan, shares: bigint, to: Person): Promise<boolean> {
  const { market, borrower } = loan;
  const { ask, send } = liquidation(game, loan, to, shares);
  const [seizedShares, priceAssets] = await game.withValue(ask);
  const { high } = await game.read();
  const worth = high.sharesAssets(game.books.cells.places[market]!.place, seizedShares);
  // The buyer also pays the last unit for shares that are worth nothing, so that their debt is written off.
  if (to === "buyer" && priceAssets > (worth * SHARE_BID_PERCENT) / 100n + UNIT / 1_000n) return false;
  // The books take the debtor's interest from the price of a share of debt, which the last repayment resets.
  if (borrower === "debtor") await game.stage.markets.accrueInterest(game.stage.places[market]!.params);
  await game.compare((before) => {
    allowLiquidation(game, before, market, seizedShares, "lender");
    if (!isDebtorSafe(game, borrower)) allowLiquidation(game, before, market, seizedShares, borrower);
    return send();
  });
  game.books.record.steppedAt = game.stage.clock.now();
  return true;
}

/** Flags a loan, or lowers its price by a step. */
export async function flag(game: Game, { market, borrower }: Loan): Promise<void> {
  const { markets, places, clock } = game.stage;
  await game.withValue(() => markets.flag(places[market]!.params, game.person(borrower)));
  game.books.record.steppedAt = clock.now();
}

/**
 * The honest buyer looks at loans, and buys what is worth its price. Returns the number of sales, and the loans whose
 * collateral is still too dear.
 * @param isKept whether the keeper is there too: it flags and steps unhealthy loans, and clears the flags of others
 * @param known the loans that were too dear an hour ago, if only these are to be looked at
 */
export async function liquidate(game: Game, isKept: boolean, known?: readonly Loan[]) {
  const { markets, places } = game.stage;
  const found = { soldCount: 0, offered: [] as Loan[] };
  for (const loan of known ?? (await loansOf(game))) {
    const { id, params } = places[loan.market]!;
    const owner = game.person(loan.borrower);
    const buy = () => sell(game, loan, loan.collateralShares, "buyer");
    const step = () => flag(game, loan).catch(refused);
    try {
      if (isKept && known !== undefined) await step();
      if (await buy()) ++found.soldCount;
      else found.offered.push(loan);
      if (isKept && known === undefined && found.offered.includes(loan)) await step();
    } catch (error) {
      refused(error);
      const isStale = isKept && reasonOf(error) === "Market_Healthy" && (await markets.flaggedAt(id, owner)) > 0n;
      if (isStale) await markets.unflag(params, owner).catch(refused);
    }
  }
  return found;
}
