import { MaxUint256 } from "ethers";
import { EARLY_AMORTISATION, ENFORCEMENT, LTV, PERFORMING } from "../../contracts/facilityWorld.ts";
import { buyLot, putUp } from "../actors/bidder.ts";
import { isDateDue } from "../actors/keeper.ts";
import { pledgedLots } from "../appraising.ts";
import { hold } from "../compute/rules.ts";
import type { Deal } from "../deals.ts";
import type { Game } from "../game.ts";
import { anyone, first, kind, one } from "../move.ts";
import { arrearsOf, bring, checkClosed } from "../promises.ts";
import { refused } from "../refusal.ts";
import { GROUP, HOLDINGS, UNIT } from "../stage.ts";
import { allowFees, holdersMayLose } from "../trusted.ts";
import { money } from "../violation.ts";

// Moves against the facilities: claims, donations, defaults, auctions and closing.

const GIFTS = { "a unit": 1n, "the interest": 8_000n * UNIT, "a month": 50_000n * UNIT, "all debt": 1_100_000n * UNIT };

/** Tries `act` on each pledged lot until it succeeds. */
async function withLot(
  game: Game,
  act: (facility: Deal["facility"], lotId: number, deal: number) => Promise<unknown>,
): Promise<boolean> {
  return first(game.stage.deals.entries(), async ([deal, { facility }]) =>
    first(await pledgedLots(game.stage, deal), (lotId) => act(facility, lotId, deal)),
  );
}

/** Tries `act` on each facility that performs and is not enforced, until it succeeds. */
function withPerforming(game: Game, act: (deal: Deal, index: number) => Promise<unknown>): Promise<boolean> {
  return first(game.stage.deals.entries(), async ([index, deal]) => {
    const state = await deal.facility.state();
    return state >= PERFORMING && state < ENFORCEMENT && act(deal, index);
  });
}

const deal = one(0, 1);

export const FACILITY_MOVES = {
  /** An accomplice or the honest residual holder takes its income. */
  claim: kind(2, [], (game) =>
    first([...GROUP, "residualHolder"] as const, (who) =>
      first(HOLDINGS[who]!, async (place) => {
        const [token, person] = [game.stage.tokens[place]!, game.person(who)];
        return (await token.claimableAssets(person)) > 0n && game.compare(() => token.connect(person).claim(person));
      }),
    ),
  ),
  "take the draw": kind(1, [], (game) =>
    first(game.stage.deals, ({ facility }) =>
      game.compare(() => facility.connect(game.person("operator")).withdraw(game.person("operator"))),
    ),
  ),
  donate: kind(
    3,
    [anyone, deal, one("a unit", "the interest", "a month", "a month", "all debt")],
    async (game, who, index, gift) => {
      const { facility } = game.stage.deals[index]!;
      await game.compare(() =>
        bring(game, "capitalAssets", async () => {
          await game.stage.asset.connect(game.person(who)).transfer(facility, GIFTS[gift]);
          await facility.sync().catch(refused);
        }),
      );
      await checkClosed(game, index);
    },
  ),
  "show the ltv": kind(1, [], (game) =>
    withPerforming(game, async ({ facility }) => {
      await game.compare(() => facility.declareLtv());
      if ((await facility.state()) === EARLY_AMORTISATION) game.note("LTV shown in early amortisation");
    }),
  ),
  "cure the ltv": kind(1, [], (game) =>
    withPerforming(
      game,
      async ({ facility }) => (await facility.breachCount()) > 0n && game.compare(() => facility.cureLtv()),
    ),
  ),
  "amortise for the ltv": kind(2, [], (game) =>
    withPerforming(
      game,
      async ({ facility }) =>
        (await facility.breachCount()) > 0n && game.compare(() => facility.declareAmortisation(LTV, 0)),
    ),
  ),
  "show a missed interest": kind(4, [], (game) =>
    withPerforming(game, ({ facility }) =>
      first(
        [0, 1],
        async (classIndex) =>
          (await facility.missedAt(classIndex)) > 0n && game.compare(() => facility.declareInterestDefault(classIndex)),
      ),
    ),
  ),
  /** The holders of a class, the residual class among them, enforce because their principal does not come. */
  "show a missed principal": kind(2, [], (game) =>
    withPerforming(game, async ({ facility, tokens }, index) => {
      const declare = (classIndex: number) => game.compare(() => facility.declareMaturityDefault(classIndex));
      const isStayed = game.stage.clock.now() < game.books.record.facilities[index]!.standstillUntilAt;
      const arrearsAssets = isStayed || (await isDateDue(game, index)) ? 0n : await arrearsOf(game, index);
      if (arrearsAssets <= 0n || (await facility.missedAt(0)) > 0n) return first(tokens.keys(), declare);
      const isDeclared = (await declare(0).catch(refused)) !== undefined;
      hold(isDeclared, `the seniors cannot enforce, though ${money(arrearsAssets)} of principal are half a year late`);
      return true;
    }),
  ),
  "put up": kind(5, [], (game) => withLot(game, (_, lotId, index) => putUp(game, index, lotId))),
  /** An accomplice buys a lot, if need be in the block in which it starts the auction. */
  bid: kind(5, [anyone, one("empty", "empty", "let")], (game, who, as = "empty") =>
    withLot(game, async (_, lotId, index) => {
      await putUp(game, index, lotId).catch(refused);
      return buyLot(game, index, lotId, who, as === "let");
    }),
  ),
  /** The sponsor pays a loan off in enforcement. No facility here is callable before. */
  "redeem the lots": kind(1, [], (game) =>
    first(game.stage.deals.entries(), async ([index, { facility }]) => {
      if ((await facility.state()) !== ENFORCEMENT) return false;
      const lotIds = await pledgedLots(game.stage, index);
      await game.compare(() => {
        // The income of unsettled days goes back with a lot.
        for (const lotId of lotIds) holdersMayLose(game, game.books.ledger.earnedAssets(lotId));
        return bring(game, "capitalAssets", () => facility.connect(game.person("operator")).payOff(MaxUint256));
      });
      game.note("payoff in enforcement");
      return true;
    }),
  ),
  release: kind(3, [], (game) => withLot(game, (facility, lotId) => game.compare(() => facility.release(lotId)))),
  "complete purchase": kind(4, [], (game) =>
    withLot(game, async (facility, lotId) => {
      await game.read();
      if ((game.books.lettingOf(lotId)?.cells.purchaser() ?? 0n) === 0n) return false;
      return game.compare(() => {
        // The income of unsettled days goes to the lot's buyer.
        holdersMayLose(game, game.books.ledger.earnedAssets(lotId));
        return facility.completePurchase(lotId);
      });
    }),
  ),
  /** Closing pays the fees for the days since the last payment date. */
  close: kind(2, [], (game) =>
    first(game.stage.deals, async ({ facility }) => {
      if ((await facility.lotCount()) > 0n) return false;
      return game.compare(() => {
        allowFees(game);
        return facility.close();
      });
    }),
  ),
};
