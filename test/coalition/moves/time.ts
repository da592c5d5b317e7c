import { appraise } from "../appraising.ts";
import { distribute, keepDay, settle } from "../keeper.ts";
import { liquidate } from "../liquidating.ts";
import { first, kind, one } from "../move.ts";
import { DAY, LOTS } from "../stage.ts";

// Moves in which time passes or the index changes, and upkeep that anyone may do.

export const TIME_MOVES = {
  /** The keeper works every day. */
  keep: kind(10, [one(1, 1, 2, 3, 5)], async (game, days) => {
    for (let day = 0; day < days; ++day) await keepDay(game);
  }),
  /** Time passes without the keeper. */
  wait: kind(9, [one("a second", "an hour", "a day", "a week", "a month", "a month")], (game, time) =>
    game.pass({ "a second": 1, "an hour": 3_600, "a day": DAY, "a week": 7 * DAY, "a month": 31 * DAY }[time]),
  ),
  /** The market price of hardware changes. Nobody is at fault, so losses are not checked. */
  "index moves": kind(1, [one(-12, -8, -4, 4, 8)], async (game, percent) => {
    game.cents = Math.max(40, Math.min(300, Math.round((game.cents * (100 + percent)) / 100)));
    await keepDay(game);
  }),
  settle: kind(3, [], (game) => first(LOTS, async (lotId) => (await settle(game, lotId)) > 0)),
  distribute: kind(3, [], (game) => first([0, 1], async (index) => (await distribute(game, index)) > 0)),
  appraise: kind(3, [], (game) => appraise(game.stage)),
  liquidate: kind(2, [], async (game) => (await liquidate(game)).soldCount > 0),
  collect: kind(1, [], (game) => first(game.stage.deals, ({ facility }) => game.compare(() => facility.collect()))),
};
