import { HOUR } from "../../contracts/capitalStage.ts";
import { demand } from "../demand.ts";
import { DUST, type Game } from "../game.ts";
import { refused } from "../refusal.ts";
import { DAY } from "../stage.ts";
import { BURN_WH, GPU_COUNT, GPU_HOUR_WH, hoursOf, type Gpus } from "./gpus.ts";
import { watchRent } from "./income.ts";
import type { Call, Holding } from "./ledger.ts";
import { forbid, hold } from "./rules.ts";
import { send } from "./sending.ts";
import type { Series } from "./series.ts";
import { watchHours } from "./uses.ts";

// The keeper's work in the compute market and the power programmes, and the checks of both at the end of a history.

/** The power that a site reserves for one hour of a 700 W GPU. */
const READY_WH = 1_050;
/** The contracts wait this long for a day's index and for the clearing of an auction. */
const PATIENCE_SEC = 3 * DAY;
const LAPSE_SEC = 60 * DAY;

/** Clears auctions, settles days and settles power events, as far as they are due. */
export async function keepCompute(game: Game): Promise<void> {
  const { series: all, calls } = game.books.ledger;
  for (const series of all) {
    await clear(game, series).catch(refused);
    await settleHours(game, series).catch(refused);
  }
  // Whatever has become of a lot, the power that it gave up is paid.
  for (const call of calls.toSorted((one, other) => one.fromAt - other.fromAt))
    await demand("settle a power event", () => settlePower(game, call));
}

/** Clears an auction that has closed, and checks that the customer won no hours above its bid. */
export async function clear(game: Game, series: Series): Promise<boolean> {
  const { ledger } = game.books;
  if (!series.isAuctionOpen || game.stage.clock.now() < series.terms.forward.closesAt) return false;
  const bids = ledger.bids.filter((bid) => bid.series === series && bid.who === "customer");
  await send(game, () => game.stage.compute.clear(series.id));
  const willing = bids.filter(({ priceAssets }) => priceAssets >= series.forwardAssets);
  const willingCount = willing.reduce((sum, { gpuCount }) => sum + gpuCount, 0n);
  hold((series.wonCounts.get("customer") ?? 0n) <= willingCount, "the customer won hours above its bid");
  return true;
}

/** Records the meters of the days that are over, and settles up to `mostDays` of them. */
export async function settleHours(game: Game, series: Series, mostDays = Infinity): Promise<boolean> {
  const now = game.stage.clock.now();
  const fromAt = series.settledUntilAt - (series.settledUntilAt % DAY);
  const dayCount = Math.min(mostDays, Math.floor((now - fromAt) / DAY), Math.ceil((series.endAt - fromAt) / DAY));
  if (dayCount <= 0 || series.settledUntilAt >= series.endAt) return false;
  const untilAt = fromAt + dayCount * DAY;
  await watchHours(game, series);
  const isSold = hoursOf(fromAt, untilAt).some((hourAt) => series.soldAt(hourAt) > 0);
  const { gpus } = game.books.ledger;
  for (let dayAt = fromAt; dayAt < untilAt; dayAt += DAY) await recordDay(gpus, series, dayAt);
  const deliveredOf = (hourAt: number) =>
    hourAt < series.endAt ? Math.min(gpus.upCount(series.lotId, hourAt), series.soldCounts.get(hourAt) ?? 0) : 0;
  const earnings = Array.from({ length: isSold ? dayCount : 0 }, (_, day) => fromAt + day * DAY).map((timeAt) => ({
    timeAt,
    gpuHourCount: hoursOf(timeAt, timeAt + DAY).reduce((sum, hourAt) => sum + deliveredOf(hourAt), 0),
  }));
  const check = await watchRent(game, series.lotId, earnings);
  await send(game, () => game.stage.compute.settle(series.id, dayCount));
  await check();
  return true;
}

/** Records the meters at the midnights of a day with sales, and around each sold hour if any GPU was off. */
async function recordDay(gpus: Gpus, series: Series, dayAt: number): Promise<void> {
  const hours = hoursOf(dayAt, dayAt + DAY);
  const sold = hours.filter((hourAt) => series.soldAt(hourAt) > 0);
  if (sold.length === 0) return;
  const isWhole = hours.every((hourAt) => gpus.upCount(series.lotId, hourAt) === GPU_COUNT);
  const inner = isWhole ? [] : sold.flatMap((hourAt) => [hourAt, hourAt + HOUR]);
  for (const timeAt of [dayAt, ...inner, dayAt + DAY]) await gpus.record(series.lotId, timeAt);
}

/**
 * Pays a holding's refund and checks that it cannot be paid twice. The holder may lose the price of the delivered
 * hours. A second-hand buyer gets its premium back separately, which the ledger checks. The seller
 * may lose damages for the missing hours of an auction's right.
 */
export async function refund(game: Game, holding: Holding): Promise<void> {
  const { who, series, rightId, allocationId } = holding;
  const { compute } = game.stage;
  const { ledger } = game.books;
  const parts = ledger.holdings.filter(
    (one) => one.who === who && one.rightId === rightId && one.allocationId === allocationId,
  );
  const { refundCapBps, penaltyBps } = series.terms.service;
  let damagesAssets = 0n;
  for (const part of series.isForward(rightId) ? parts : []) {
    const bought = { ...part, priceAssets: series.forwardAssets };
    const missedAssets = ledger.paidAssets(bought) - ledger.deliveredAssets(bought);
    damagesAssets += (missedAssets * (refundCapBps - 10_000n + penaltyBps)) / 10_000n;
  }
  await game.read();
  const bondAssets = series.status.bond();
  const act = () =>
    allocationId === undefined
      ? compute.refundRight(game.person(who), rightId)
      : compute.refundAllocation(allocationId);
  await send(game, () => {
    for (const part of parts) {
      const above = { ...part, priceAssets: ledger.premiumAssets(part) };
      game.mayLose(who, ledger.deliveredAssets(part));
      game.mayLose(who, ledger.paidAssets(above) - ledger.deliveredAssets(above));
    }
    game.mayLose(series.seller, damagesAssets);
    return act();
  });
  hold(bondAssets - series.status.bond() <= damagesAssets + DUST, "a bond paid more than the agreed damages");
  await forbid(act(), "a refund was paid twice");
}

/**
 * Settles the lots that are committed to a power event. The payer may pay only for power that was really given up, and
 * only once. Power that a lot wasted before the announcement is its true load.
 */
export async function settlePower(game: Game, call: Call): Promise<boolean> {
  const { power, clock } = game.stage;
  const { gpus, paidHours } = game.books.ledger;
  const isDue = clock.now() >= call.untilAt + 3 * HOUR && clock.now() < call.untilAt + LAPSE_SEC;
  if (call.commitments.size === 0 || !isDue) return false;
  for (const [commitmentId, { lotId }] of call.commitments) {
    for (const epoch of await power.meterEpochs(commitmentId)) await gpus.record(lotId, (Number(epoch) + 1) * HOUR);
    const hours = hoursOf(call.fromAt, call.untilAt).filter((hourAt) => !paidHours.has(`${lotId} ${hourAt}`));
    const wastedWh = gpus.hasBurnt(lotId, call.announcedAt) ? BURN_WH : 0;
    const givenWh = (hourAt: number) =>
      call.isMining
        ? gpus.upCount(lotId, hourAt) * (READY_WH - GPU_HOUR_WH)
        : gpus.curtailedCount(lotId, hourAt) * GPU_HOUR_WH + wastedWh;
    const energyWh = hours.reduce((sum, hourAt) => sum + givenWh(hourAt), 0);
    const gpuHourCount = (GPU_COUNT * (call.untilAt - call.fromAt)) / HOUR;
    const check = await watchRent(game, lotId, [{ timeAt: call.fromAt, gpuHourCount }]);
    await game.compare(() => {
      game.mayLose(call.payer, (BigInt(energyWh) * call.assetsPerMWh) / 1_000_000n);
      return power.settle(commitmentId);
    });
    await check();
    call.commitments.delete(commitmentId);
    for (const hourAt of hours) paidHours.add(`${lotId} ${hourAt}`);
    await forbid(power.settle(commitmentId), "a commitment was settled twice");
  }
  return true;
}

/** Checks that everybody can take their money out of the market and the programmes, and that only burned fees stay. */
export async function endCompute(game: Game): Promise<void> {
  const { compute, power, asset, clock, people } = game.stage;
  const { ledger } = game.books;
  const endsAt = [
    ...ledger.series.map(({ terms }) => Number(terms.untilAt) + PATIENCE_SEC),
    ...ledger.calls.map(({ untilAt, commitments }) => untilAt + (commitments.size > 0 ? LAPSE_SEC : 0)),
  ];
  if (endsAt.length === 0) return;
  await clock.pass(Math.max(1, Math.max(...endsAt) - clock.now()));
  for (const series of ledger.series) {
    await demand("clear an auction", () => clear(game, series));
    await demand("settle the days of a series", () => settleHours(game, series));
  }
  for (const orderId of [...ledger.orders.keys()])
    await demand("close an order", () => send(game, () => compute.closeOrder(orderId)));
  for (const premiumId of [...ledger.premiums.keys()])
    await demand("have a premium paid", () => send(game, () => compute.settlePremium(premiumId)));
  while (ledger.holdings.length > 0) await demand("have a refund paid", () => refund(game, ledger.holdings[0]!));
  await game.read();
  for (const { id, seller, status } of ledger.series)
    await demand("withdraw a bond", () =>
      compute.connect(people[seller]).withdrawBond(id, status.bond(), people[seller]),
    );
  for (const { eventId, payer } of ledger.calls) {
    const reclaim = () => power.connect(people[payer]).reclaim(eventId, people[payer]);
    await demand("take an escrow back", reclaim, ["Power_NothingLeft"]);
  }
  const leftAssets = (await asset.balanceOf(compute)) + (await asset.balanceOf(power));
  hold(leftAssets === ledger.burnedAssets, "money that nobody burned stays in the market or the programmes for good");
}
