import { HOUR } from "../../contracts/capitalStage.ts";
import { elapse } from "../actors/watching.ts";
import { buy, marketOf, operatorOf, withSeries } from "../compute/offers.ts";
import { hold } from "../compute/rules.ts";
import { send } from "../compute/sending.ts";
import { nextHourAt, type Series } from "../compute/series.ts";
import type { Game } from "../game.ts";
import { anyone, kind, one } from "../move.ts";

// The group tries to manipulate a price. Each move compares the outcome with the outcome without it.

/** Tries `act` on each series that is on sale for the next three hours, newest first, until it succeeds. */
function withRunning(game: Game, act: (series: Series, fromAt: number) => Promise<unknown>): Promise<boolean> {
  return withSeries(game, async (series) => {
    const fromAt = nextHourAt(game.stage.clock.now());
    return !series.isAuctionOpen && series.fromAt <= fromAt && fromAt + 3 * HOUR <= series.endAt && act(series, fromAt);
  });
}

async function postedOf({ stage }: Game, series: Series): Promise<bigint> {
  return (await stage.compute.statusOf(series.id)).postedAssets;
}

/** The posted price at a later time, if nobody does anything until then. */
export function postedAt(game: Game, series: Series, timeAt: number): Promise<bigint> {
  return game.stage.clock.foresee(timeAt, () => postedOf(game, series));
}

/** The highest price that one step of the series can raise `assets` to. */
function steppedUp({ terms }: Series, assets: bigint): bigint {
  return (assets * (10_000n + terms.pricing.stepBps)) / 10_000n + 1n;
}

export const PRICE_MOVES = {
  /**
   * An accomplice buys all free GPUs of the next hour. The price must not move in this hour, and by at most one step in
   * the next, which the seller could also achieve with a floor.
   */
  "wash trade": kind(5, [anyone], (game, who) =>
    withRunning(game, async (series, fromAt) => {
      // A series that is still recorded as closed would not rise to a new floor without the purchase.
      await send(game, () => game.stage.compute.reprice(series.id));
      const [before, without] = [await postedOf(game, series), await postedAt(game, series, fromAt)];
      if (!(await buy(game, who, series, [fromAt, 1]))) return false;
      hold((await postedOf(game, series)) === before, "a purchase moved the price of its own hour");
      const after = await postedAt(game, series, fromAt);
      hold(after <= steppedUp(series, before) || after === without, "a wash trade moved the price by more than a step");
      return true;
    }),
  ),
  /**
   * An accomplice buys in the last second of an hour or in the first of the next. The timing must not affect the price.
   */
  "buy across an hour's edge": kind(4, [anyone, one(-1, 0)], (game, who, offsetSec) =>
    withRunning(game, async (series, edgeAt) => {
      const { clock } = game.stage;
      const isBefore = offsetSec < 0;
      // The keeper records whether a series may sell, as a purchase would.
      await send(game, () => game.stage.compute.reprice(series.id));
      const [now, next] = [await postedOf(game, series), await postedAt(game, series, edgeAt + HOUR - 1)];
      if (edgeAt + offsetSec > clock.now()) await elapse(game, edgeAt + offsetSec - clock.now());
      hold((await postedOf(game, series)) === (isBefore ? now : next), "the price changed inside an hour");
      const isBought = await buy(game, who, series, [edgeAt + HOUR, 2]);
      const after = isBefore ? await postedAt(game, series, edgeAt) : await postedOf(game, series);
      hold(after === next, "the time of a purchase moved the price of the next hour");
      return isBought;
    }),
  ),
  /** The seller keeps hours from the market: it takes the later ones back, or leaves no bond for them. */
  withhold: kind(3, [one("hours", "bond")], (game, what) =>
    withRunning(game, async (series, fromAt) => {
      const seller = marketOf(game, series.seller);
      const without = await postedAt(game, series, fromAt + HOUR);
      await game.read();
      const spareAssets = series.status.bond() - series.status.locked();
      await send(game, () =>
        what === "hours"
          ? seller.reclaim(series.id, fromAt + 2 * HOUR)
          : seller.withdrawBond(series.id, spareAssets, game.person(series.seller)),
      );
      hold((await postedAt(game, series, fromAt + HOUR)) <= without, "withholding hours raised the price");
    }),
  ),
  /** Sales stop, by a pause or because boards are swapped. A friend must not find the hours cheaper afterwards. */
  "close the market": kind(3, [one("pause", "pause", "swap")], (game, how) =>
    withRunning(game, async (series, fromAt) => {
      const { id: seriesId, lotId } = series;
      const operator = await operatorOf(game, lotId);
      if (operator === undefined || series.isPaused) return false;
      if (how === "swap") await game.compare(() => game.books.hardware.swap(lotId));
      await send(game, () => marketOf(game, operator)[how === "swap" ? "reprice" : "pause"](seriesId));
      const isKept = (await postedAt(game, series, fromAt + 2 * HOUR)) === (await postedOf(game, series));
      hold(isKept, "the price moved while nobody could buy");
      return true;
    }),
  ),
  "open the market": kind(8, [], (game) =>
    withSeries(game, async ({ id: seriesId, lotId, isPaused }) => {
      const operator = isPaused ? await operatorOf(game, lotId) : undefined;
      return operator !== undefined && send(game, () => marketOf(game, operator).resume(seriesId));
    }),
  ),
  /** The operator marks the first host, which an outage takes first, or takes the mark off. */
  "mark a host": kind(3, [one("out of service", "out of service", "in service")], (game, how) =>
    withSeries(game, async (series) => {
      const { id: seriesId, lotId, terms, hostGpuCount = 1n } = series;
      const operator = await operatorOf(game, lotId);
      if (operator === undefined) return false;
      const before = await postedOf(game, series);
      await send(game, () =>
        marketOf(game, operator).markDevices(seriesId, terms.firstDeviceIndex, hostGpuCount, how === "out of service"),
      );
      hold((await postedOf(game, series)) === before, "a mark moved the price of its own hour");
      return true;
    }),
  ),
};
