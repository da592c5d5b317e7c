import { HOUR } from "../../contracts/capitalStage.ts";
import { elapse } from "../actors/watching.ts";
import { buy, buyer, marketOf, openAt, operatorOf, withSeries } from "../compute/offers.ts";
import { forbid, hold } from "../compute/rules.ts";
import { send } from "../compute/sending.ts";
import { nextHourAt } from "../compute/series.ts";
import { forbidProof, missingCount, provableHours, prove, runningUses, stop } from "../compute/uses.ts";
import { demand } from "../demand.ts";
import { first, kind, one } from "../move.ts";

// Buyers log in, stay longer, leave, and prove what they have missed or pretend to.

export const USE_MOVES = {
  /** Buys from the next hour on, and allocates at once. */
  rent: kind(10, [buyer, one(2, 11, 30), one(2, 2, 4)], (game, who, hourCount, gpuCount) =>
    withSeries(game, async (series) => {
      if (!(await buy(game, who, series, [openAt(game, series), hourCount], BigInt(gpuCount)))) return false;
      const { rightId } = game.books.ledger.holdings.at(-1)!;
      return send(game, () => marketOf(game, who).allocate(rightId, gpuCount, "a key"));
    }),
  ),
  /** Whether the user was locked out or only says so, the chain sees the same. */
  stop: kind(6, [one("quietly", "with a complaint")], (game, how) =>
    first(runningUses(game), (use) => demand("stop an allocation", () => stop(game, use, how === "with a complaint"))),
  ),
  /** Only the lot's operator can waive a fee, and it cannot stop the allocation. */
  waive: kind(3, [], (game) =>
    first(runningUses(game), async ({ id, who, series }) => {
      const operator = await operatorOf(game, series.lotId);
      if (operator === undefined || operator === who) return false;
      await forbid(marketOf(game, who).waive(id), "a user waived its own fee");
      await forbid(marketOf(game, operator).stop(id, false), "a seller stopped an allocation");
      return send(game, () => marketOf(game, operator).waive(id));
    }),
  ),
  extend: kind(5, [one(1, 12)], (game, hourCount) =>
    first(runningUses(game), async (use) => {
      const { id, who, series, untilAt, gpuCount } = use;
      if (use.devices.length === 0 || use.next !== undefined) return false;
      if (!(await buy(game, who, series, [untilAt, hourCount], gpuCount))) return false;
      const { rightId } = game.books.ledger.holdings.at(-1)!;
      await send(game, () => marketOf(game, who).extend(id, rightId, "a key"));
      hold(runningUses(game)[0]!.devices.join() === use.devices.join(), "an extension got other devices");
      return true;
    }),
  ),
  /** An hour of an allocation passes, if none has. Its user proves what was off, and then tries to get more. */
  prove: kind(6, [], (game) =>
    first([...game.books.ledger.uses.values()].reverse(), async (use) => {
      const now = game.stage.clock.now();
      const isRunning = runningUses(game).includes(use) && (use.assignedAt ?? Infinity) <= nextHourAt(now);
      if (isRunning && provableHours(game, use).length === 0) await elapse(game, nextHourAt(now) + HOUR - now);
      const hours = provableHours(game, use);
      const missedAt = hours.find((hourAt) => missingCount(game, use, hourAt) > 0);
      if (missedAt !== undefined) await prove(game, use, [missedAt]);
      return hours.length > 0 && forbidProof(game, use, missedAt ?? hours[0]!);
    }),
  ),
};
