import { HOUR } from "../../contracts/capitalStage.ts";
import { elapse } from "../actors/watching.ts";
import { clear, refund, settleHours } from "../compute/keeper.ts";
import type { Holding } from "../compute/ledger.ts";
import { buy, buyer, marketOf, openAt, withSeries } from "../compute/offers.ts";
import { forbid, hold } from "../compute/rules.ts";
import { send } from "../compute/sending.ts";
import { nextHourAt } from "../compute/series.ts";
import type { Game } from "../game.ts";
import { first, kind, one } from "../move.ts";
import { refused } from "../refusal.ts";
import { UNIT } from "../stage.ts";

// The customer and the operator's friends buy hours in every way, pass them on and use them; anyone settles them, early
// or late.

const LIMITS = { low: 2n * UNIT, fair: 7n * UNIT, high: 10n * UNIT };
const limit = one("low", "fair", "high", "high");

/** Tries `act` on each right that still has future hours, newest first, and passes it the span of those hours. */
function withRight(game: Game, act: (holding: Holding, fromAt: number, untilAt: number) => Promise<unknown>) {
  return first(game.books.ledger.holdings.toReversed(), async (holding) => {
    const { series, rightId, allocationId } = holding;
    const [fromAt, untilAt] = series.spanOf(rightId);
    const left = [Math.max(fromAt, openAt(game, series)), Math.min(untilAt, series.endAt)] as const;
    return allocationId === undefined && left[0] < left[1] && act(holding, ...left);
  });
}

export const HOUR_MOVES = {
  /** The move also tries two purchases that must fail: an hour that has begun, and one GPU more than is free. */
  "buy hours": kind(
    16,
    [buyer, one(0, 0, 2, 17), one(1, 4, 30), one<number | "all">(1, 2, 3, "all")],
    (game, who, skipped, hours, gpus) =>
      withSeries(game, async (series) => {
        const fromAt = openAt(game, series) + skipped * HOUR;
        await buy(game, who, series, [nextHourAt(game.stage.clock.now()) - HOUR, 1], 1n).catch(refused);
        const isBought = await buy(game, who, series, [fromAt, hours], gpus === "all" ? undefined : BigInt(gpus));
        if (isBought && gpus === "all") await buy(game, who, series, [fromAt, hours], 1n).catch(refused);
        return isBought;
      }),
  ),
  "order hours": kind(3, [buyer, limit, one(2, 4), one("all or none", "any")], (game, who, limit, gpuCount, part) =>
    withSeries(game, ({ id: seriesId, endAt: expiresAt }) => {
      const isAllOrNone = part === "all or none";
      const terms = { seriesId, gpuCount, hourCount: 6, maxPriceAssets: LIMITS[limit], expiresAt, isAllOrNone };
      return send(game, () => marketOf(game, who).placeOrder(terms, "a key"));
    }),
  ),
  "fill an order": kind(5, [], (game) =>
    first([...game.books.ledger.orders], async ([orderId, { series, priceAssets }]) => {
      if (openAt(game, series) >= series.endAt) return false;
      await send(game, () => marketOf(game, "operator").fillOrder(orderId));
      hold(game.books.ledger.holdings.at(-1)!.priceAssets <= priceAssets, "an order was filled above its limit");
      return true;
    }),
  ),
  "close an order": kind(2, [], (game) =>
    first([...game.books.ledger.orders], ([orderId, { who }]) =>
      send(game, () => marketOf(game, who).closeOrder(orderId)),
    ),
  ),
  "bid for hours": kind(14, [buyer, limit, one(1, 2, 5)], (game, who, limit, gpuCount) =>
    withSeries(game, async ({ id: seriesId, isAuctionOpen }) => {
      return isAuctionOpen && send(game, () => marketOf(game, who).bid(seriesId, gpuCount, LIMITS[limit]));
    }),
  ),
  /** Time passes until the auction closes. */
  clear: kind(3, [], (game) =>
    first(game.books.ledger.series, async (series) => {
      const leftSec = Number(series.terms.forward.closesAt) - game.stage.clock.now();
      if (series.isAuctionOpen && leftSec > 0) await elapse(game, leftSec);
      return clear(game, series);
    }),
  ),
  split: kind(5, [one(1, 3)], (game, hourCount) =>
    withRight(game, async ({ who, rightId, gpuCount }, fromAt, untilAt) => {
      const splitAt = fromAt + hourCount * HOUR;
      return splitAt < untilAt && send(game, () => marketOf(game, who).split(rightId, gpuCount, splitAt));
    }),
  ),
  /** An accomplice lists a right, at a percentage of its first price or at the index, and somebody buys it. */
  resell: kind(6, [buyer, one<number | "the index">(50, 100, 150, "the index")], (game, to, percent) =>
    withRight(game, async ({ who, series, rightId, gpuCount }) => {
      if (who === "customer" || who === to) return false;
      const priceAssets = percent === "the index" ? 2n * UNIT : (series.firstAssets(rightId) * BigInt(percent)) / 100n;
      const listingId = await marketOf(game, who).list.staticCall(rightId, gpuCount, priceAssets);
      await send(game, () => marketOf(game, who).list(rightId, gpuCount, priceAssets));
      return send(game, () => marketOf(game, to).buyListed(listingId, gpuCount, priceAssets));
    }),
  ),
  "settle a premium": kind(2, [], (game) =>
    first([...game.books.ledger.premiums.keys()], async (premiumId) => {
      await send(game, () => game.stage.compute.settlePremium(premiumId));
      await forbid(game.stage.compute.settlePremium(premiumId), "a premium was paid twice");
    }),
  ),
  /** A holder lists its GPUs, and then needs them after all. */
  "list and use": kind(2, [], (game) =>
    withRight(game, async ({ who, rightId }, fromAt, untilAt) => {
      const market = marketOf(game, who);
      const gpuCount = (await market.balanceOf(game.person(who), rightId)) / BigInt((untilAt - fromAt) / HOUR);
      const listingId = await market.list.staticCall(rightId, gpuCount, 1);
      await send(game, () => market.list(rightId, gpuCount, 1));
      await send(game, () => market.allocate(rightId, gpuCount, "a key"));
      hold((await market.listingOf(listingId)).gpuCount === 0n, "a listing outlived its GPUs");
    }),
  ),
  /** After allocating, the holder tries to use the same GPUs again. */
  allocate: kind(7, [], (game) =>
    withRight(game, async ({ who, rightId, gpuCount }) => {
      await send(game, () => marketOf(game, who).allocate(rightId, gpuCount, "a key"));
      const leftCount = game.books.ledger.holdings
        .filter((other) => other.who === who && other.rightId === rightId && other.allocationId === undefined)
        .reduce((sum, other) => sum + other.gpuCount, 0n);
      await forbid(marketOf(game, who).allocate(rightId, leftCount + 1n, ""), "a right was used twice");
    }),
  ),
  /** Time passes until the hour before an allocation starts. */
  assign: kind(4, [], (game) =>
    first(game.books.ledger.holdings, async ({ series, rightId, allocationId }) => {
      const { compute, clock } = game.stage;
      const [fromAt] = series.spanOf(rightId);
      if (allocationId === undefined || fromAt <= nextHourAt(clock.now()) || fromAt >= series.endAt) return false;
      const { assignedAt, stoppedAt } = game.books.ledger.uses.get(allocationId)!;
      if (assignedAt !== undefined || stoppedAt !== undefined) return false;
      await elapse(game, fromAt - HOUR - clock.now());
      await send(game, () => compute.assign(allocationId));
      return forbid(compute.assign(allocationId), "an allocation got devices twice");
    }),
  ),
  /** Settles the days that the keeper has left unsettled, however late. */
  "settle hours": kind(8, [one(1, 31)], (game, dayCount) =>
    first(game.books.ledger.series, (series) => settleHours(game, series, dayCount)),
  ),
  refund: kind(8, [], (game) =>
    first(game.books.ledger.holdings, async (holding) => {
      const { endAt, settledUntilAt } = holding.series;
      const isOver = game.books.ledger.hoursOf(holding).every((hourAt) => hourAt < settledUntilAt || hourAt >= endAt);
      return isOver && refund(game, holding);
    }),
  ),
};
