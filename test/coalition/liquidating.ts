import type { MarketPlace } from "../contracts/capital-places.ts";
import type { Game } from "./game.ts";
import { refused } from "./refusal.ts";
import { GROUP, UNIT, type Accomplice, type Person } from "./stage.ts";

// Anyone may buy the collateral of an unhealthy loan. An honest buyer checks every hour and buys it at a fair price,
// before it becomes a bargain for the group.

/** Below this percentage of the shares' worth, the honest buyer is assumed to buy first. A lender may lose the rest. */
const BARGAIN_PERCENT = 90n;

/**
 * Liquidates up to `shares` of a loan's collateral. If the price is a bargain, the honest buyer takes the place of
 * `to`.
 */
export async function sell(
  game: Game,
  { params }: MarketPlace,
  borrower: Accomplice,
  shares: bigint,
  to: Person,
): Promise<boolean> {
  const { markets, tokens } = game.stage;
  const owner = game.person(borrower);
  const asker = markets.connect(game.person(to));
  const offer = await game.withValue(() => asker.liquidate.staticCall(params, owner, shares, 0, "0x"));
  await game.read();
  const place = tokens.findIndex(({ target }) => target === params.collateralToken);
  const worth = game.books.sharesWorth(place, offer[0]);
  if (to === "buyer" && offer[1] > worth) return false;
  const by = offer[1] * 100n < worth * BARGAIN_PERCENT ? "buyer" : to;
  await game.compare(() => {
    game.mayLose("lender", worth - (worth * BARGAIN_PERCENT) / 100n);
    game.mayLose("buyer", UNIT);
    return markets.connect(game.person(by)).liquidate(params, owner, shares, 0, "0x");
  });
  return true;
}

/** Flags every unhealthy loan, which starts its price falling, and sells the collateral that is now worth its price. */
export async function liquidate(game: Game): Promise<{ soldCount: number; offeredCount: number }> {
  const { markets, places } = game.stage;
  const counts = { soldCount: 0, offeredCount: 0 };
  for (const place of places) {
    for (const who of GROUP) {
      const { borrowShares, collateralShares } = await markets.position(place.id, game.person(who));
      if (borrowShares === 0n) continue;
      await markets.flag(place.params, game.person(who)).catch(refused);
      const isSold = await sell(game, place, who, collateralShares, "buyer").catch(refused);
      if (isSold === true) ++counts.soldCount;
      if (isSold === false) ++counts.offeredCount;
    }
  }
  return counts;
}
