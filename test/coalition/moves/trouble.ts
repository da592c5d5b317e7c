import { kind, one } from "../move.ts";
import { DAY } from "../stage.ts";

// Ordinary trouble, as the markets meet it. What it does to a whole deal is played in lives/moves.ts.

export const TROUBLE_MOVES = {
  /** The honest tenant pays no rent for some days, and then all that it owes. */
  "tenant falls behind": kind(1, [one(20, 45, 75)], ({ books, stage }, dayCount) => {
    books.record.tenantPaysAt = stage.clock.now() + dayCount * DAY;
    return Promise.resolve();
  }),
  /** The security agent gives time, or takes it back, with no regard for the holders. */
  standstill: kind(2, [one(0, 1), one(0, 3, 30, 180)], async (game, deal, dayCount) => {
    const { facility } = game.stage.deals[deal]!;
    await game.compare(() => facility.connect(game.stage.agent).standstill(dayCount * DAY));
    game.books.record.facilities[deal]!.standstillUntilAt = game.stage.clock.now() + dayCount * DAY;
    return true;
  }),
  "agent keeps a stock": kind(0.5, [one(0, 1), one(4, 12)], (game, deal, weekCount) =>
    game.agents[deal]!.stockUp(weekCount),
  ),
  "administrator watches": kind(0.5, [one(0, 1), one(1, 60)], (game, deal, dayCount) =>
    game.agents[deal]!.supervise(dayCount * DAY),
  ),
};
