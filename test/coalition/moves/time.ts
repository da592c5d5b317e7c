import { HOUR } from "../../contracts/capitalStage.ts";
import { distribute, fixIndex, keepDay, settle } from "../actors/keeper.ts";
import { elapse } from "../actors/watching.ts";
import { appraise } from "../appraising.ts";
import { ALL_LOTS } from "../lots.ts";
import { first, kind, one } from "../move.ts";
import { checkClosed } from "../promises.ts";
import { DAY } from "../stage.ts";

// Moves in which time passes or the index changes, and upkeep that anyone may do.

const WAITS = { "a second": 1, "an hour": HOUR, "a day": DAY, "a week": 7 * DAY, "a month": 31 * DAY };

export const TIME_MOVES = {
  /** The keeper works every day. */
  keep: kind(10, [one(1, 1, 2, 3, 5)], async (game, days) => {
    for (let day = 0; day < days; ++day) await keepDay(game);
  }),
  /** Time passes without the keeper. */
  wait: kind(8, [one("a second", "an hour", "an hour", "a day", "a day", "a week", "a month")], (game, time) =>
    elapse(game, WAITS[time]),
  ),
  /** The market price of hardware changes. Nobody is at fault, so losses are not checked. */
  "index moves": kind(2, [one(-12, -12, -8, -4, 4, 8)], async (game, percent) => {
    game.cents = Math.max(40, Math.min(300, Math.round((game.cents * (100 + percent)) / 100)));
    await keepDay(game);
  }),
  settle: kind(3, [], (game) => first(ALL_LOTS, async (lotId) => (await settle(game, lotId)) > 0)),
  distribute: kind(3, [], (game) => first([0, 1], async (index) => (await distribute(game, index)) > 0)),
  /** The group can make a value usable without the keeper. */
  appraise: kind(3, [], async (game) => {
    await fixIndex(game);
    await appraise(game.stage);
  }),
  collect: kind(1, [one(0, 1)], async (game, deal) => {
    await checkClosed(game, deal);
    return game.compare(() => game.stage.deals[deal]!.facility.collect());
  }),
};
