import { keepDay } from "../actors/keeper.ts";
import { kind, one } from "../move.ts";
import { INDEX_ID } from "../rates.ts";

// Moves of the rates from outside. They are idle unless the facilities are in euros.

export const RATE_MOVES = {
  /** Nobody is at fault, so losses are not checked. The keeper does not come: the group may act before it. */
  "exchange rate moves": kind(0, [one(-20, -5, -1, 1, 5, 20)], async ({ stage, books: { hardware } }, percent) => {
    if (stage.rates === undefined) return false;
    hardware.euroCents = Math.max(60, Math.min(160, Math.round((hardware.euroCents * (100 + percent)) / 100)));
    return stage.rates.feed.set(hardware.euroCents);
  }),
  /** The feed is silent until the keeper's next day. */
  "feed fails": kind(0, [], async (game) => {
    if (game.stage.rates === undefined) return false;
    await keepDay(game);
    return game.stage.rates.feed.fail();
  }),
  /** A new rate is for later periods, so it changes nobody's worth. */
  "interest rate moves": kind(0, [one(-1, 0, 3, 90)], async (game, percent) => {
    const { rates } = game.stage;
    return rates !== undefined && game.compare(() => rates.referenceRates.publish(INDEX_ID, percent * 100_000));
  }),
};
