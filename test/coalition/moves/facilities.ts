import { id } from "ethers";
import type { Game } from "../game.ts";
import { MOST_FEES } from "../keeper.ts";
import { anyone, first, kind, one } from "../move.ts";
import { refused } from "../refusal.ts";
import { GROUP, HOLDERS, LOTS, UNIT } from "../stage.ts";

// The group's moves against the facilities: claims, donations, defaults, auctions and closing.

/** Below this percentage of the hardware's worth, the honest buyer is assumed to buy a lot first. */
const BARGAIN_PERCENT = 90n;

type Facility = Game["stage"]["deals"][0]["facility"];

/** Tries `act` on each pledged lot until it succeeds. */
async function withLot(game: Game, act: (facility: Facility, lotId: number) => Promise<unknown>): Promise<boolean> {
  return first(LOTS, async (lotId) => {
    for (const { facility } of game.stage.deals) if (await facility.isPledged(lotId)) return act(facility, lotId);
    return false;
  });
}

const deal = one(0, 1);

export const FACILITY_MOVES = {
  claim: kind(2, [], (game) =>
    first(GROUP, (who) =>
      first(game.stage.tokens, (token) => game.compare(() => token.connect(game.person(who)).claim(game.person(who)))),
    ),
  ),
  "take the draw": kind(1, [], (game) =>
    first(game.stage.deals, ({ facility }) =>
      game.compare(() => facility.connect(game.person("operator")).withdraw(game.person("operator"))),
    ),
  ),
  donate: kind(3, [anyone, deal, one("a unit", "a month", "all debt")], async (game, who, index, gift) => {
    const { asset, deals } = game.stage;
    const assets = { "a unit": 1n, "a month": 50_000n * UNIT, "all debt": 1_100_000n * UNIT }[gift];
    await game.compare(async () => {
      await asset.connect(game.person(who)).transfer(deals[index]!.facility, assets);
      return deals[index]!.facility.sync();
    });
  }),
  "show the ltv": kind(1, [], (game) =>
    first(game.stage.deals, ({ facility }) => game.compare(() => facility.declareLtv())),
  ),
  "show a missed interest": kind(5, [], (game) =>
    first(game.stage.deals, ({ facility }) =>
      first([0, 1], (classIndex) => game.compare(() => facility.declareInterestDefault(classIndex))),
    ),
  ),
  "put up": kind(5, [], (game) => withLot(game, (facility, lotId) => game.compare(() => facility.startAuction(lotId)))),
  bid: kind(5, [anyone], (game, who) =>
    withLot(game, async (facility, lotId) => {
      await facility.startAuction(lotId).catch(refused);
      const price = await facility.auctionPriceAssets(lotId);
      const worth = game.books.lotWorth(lotId);
      const isBargain = price * 100n < worth * BARGAIN_PERCENT;
      const by = game.person(isBargain ? "buyer" : who);
      return game.compare(() => {
        const given = isBargain ? worth : worth - (worth * BARGAIN_PERCENT) / 100n;
        for (const holder of HOLDERS) game.mayLose(holder, given + game.books.ledger.earnedAssets(lotId));
        return facility.connect(by).buy(lotId, 2n ** 100n);
      });
    }),
  ),
  release: kind(3, [], (game) => withLot(game, (facility, lotId) => game.compare(() => facility.release(lotId)))),
  "complete purchase": kind(4, [], (game) =>
    withLot(game, (facility, lotId) =>
      game.compare(() => {
        // The income of unsettled days goes to the lot's buyer.
        for (const who of HOLDERS) game.mayLose(who, game.books.ledger.earnedAssets(lotId));
        return facility.completePurchase(lotId);
      }),
    ),
  ),
  /** Closing pays the fees for the days since the last payment date. */
  close: kind(2, [], (game) =>
    first(game.stage.deals, ({ facility }) =>
      game.compare(() => {
        for (const who of HOLDERS) game.mayLose(who, MOST_FEES);
        return facility.close();
      }),
    ),
  ),
  "swap boards": kind(1, [one(...LOTS), one("others", "more")], (game, lotId, boards) =>
    game.compare(() => game.stage.registry.connect(game.person("operator")).swapDevices(lotId, id(boards))),
  ),
};
