import { has } from "../chain/contracts.ts";
import { kind, one } from "../move.ts";
import { DAY } from "../stage.ts";

// Ordinary trouble, as the markets meet it. What it does to a whole deal is played in lives/moves.ts.

export const TROUBLE_MOVES = {
  /** The honest tenant pays no rent for some days, and then all that it owes. */
  "tenant falls behind": kind(1, [one(20, 45, 75)], ({ books, stage }, dayCount) => {
    books.record.tenantPaysAt = stage.clock.now() + dayCount * DAY;
    return Promise.resolve();
  }),
  /** The security agent is a friend of the group. */
  standstill: kind(2, [one(0, 1), one(0, 3, 30, 180)], async (game, deal, dayCount) => {
    const { facility } = game.stage.deals[deal]!;
    if (!has(facility, "standstill")) return false;
    await game.compare(() => facility.standstill(dayCount * DAY));
    game.books.record.facilities[deal]!.standstillUntilAt = game.stage.clock.now() + dayCount * DAY;
    return true;
  }),
};
