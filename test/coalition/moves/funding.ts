import { FUNDING } from "../../contracts/facilityWorld.ts";
import { draw, roomOf, startPerforming } from "../actors/sponsor.ts";
import type { Game } from "../game.ts";
import { ALL_LOTS, OLD_LOT } from "../lots.ts";
import { amount, amountOf, first, kind, one } from "../move.ts";

// The sponsor's moves while a facility is in Funding. It may offer any of its lots, whatever it had planned.

const isFunding = async ({ stage }: Game, deal: number) => (await stage.deals[deal]!.facility.state()) === FUNDING;

export const FUNDING_MOVES = {
  draw: kind(12, [one(0, 1), one(1, 2, 2, 3, OLD_LOT, ...ALL_LOTS), amount], (game, deal, lotId, part) =>
    first([deal, 1 - deal], async (index) => {
      if (!(await isFunding(game, index))) return false;
      const holder = await game.stage.registry.lienHolder(lotId);
      if (BigInt(holder) !== 0n && holder !== game.stage.deals[index]!.facility.target) return false;
      return draw(game, index, lotId, amountOf(part, await roomOf(game, index, lotId)));
    }),
  ),
  "start performing": kind(
    3,
    [one(0, 1)],
    async (game, deal) => (await isFunding(game, deal)) && startPerforming(game, deal),
  ),
};
