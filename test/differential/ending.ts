import { expect } from "chai";
import { ZeroAddress } from "ethers";
import { drawLimit } from "../../server/model/collateral.ts";
import * as enforcement from "../../server/model/enforcement.ts";
import * as model from "../../server/model/facility.ts";
import { min, sum } from "../../server/protocol/bigints.ts";
import { randomDeal, withCallPrices } from "./deal.ts";
import {
  LOTS,
  ANYONE,
  FIRST_HOLDER,
  isWithSponsor,
  SPONSOR,
  type Both,
  type FacilityPlayer,
} from "./facilityPlayer.ts";
import { surplus, takeWaiting } from "./money.ts";
import { hasLapsedLot, renewEvidence } from "./outside.ts";
import { create, perform, subscribe } from "./raise.ts";
import { moveRates } from "./rates.ts";
import { setValue } from "./showing.ts";

// How facilities end: sales of lots, releases, the close, a new facility that redeems.

const DAY = 86_400;

export function putUp(player: FacilityPlayer, both: Both, lotId: string = player.random.pick(LOTS)): void {
  const { facility } = both;
  const isAgain = facility.lots.get(lotId)?.startedAt !== 0n;
  const isDone = enforcement.startAuction(facility, player.nowAt, lotId, player.around(both));
  player.attempt(both, "startAuction", [lotId], isDone);
  if (isDone && isAgain && model.isPurchase(facility) && facility.state !== "Enforcement")
    player.count("purchase: further auction");
}

/** Sets a lot's book value. */
export function appraiseLot(player: FacilityPlayer, { facility }: Both): void {
  const { random } = player;
  const lotId = random.pick(LOTS);
  player.setBookValue(lotId, random.chance(0.1) ? 0n : random.part(facility.lots.get(lotId)?.costAssets ?? 1_000n));
}

/** A lessee buys its lot. The lot stays pledged, because its lease is never settled. */
export function purchase(player: FacilityPlayer, { facility, address }: Both): void {
  const { random, world, stage } = player;
  const lotId = random.pick(LOTS);
  const lot = facility.lots.get(lotId);
  if (lot === undefined || random.chance(0.75) || !player.hasPurchases) return;
  player.queue(ANYONE, world.rent, "setLease", [lotId, lotId, address]);
  player.queue(ANYONE, world.rent, "setPurchaser", [lotId, stage.actors[FIRST_HOLDER]]);
  lot.isBought = true;
  player.count(model.isEmpty(facility) ? "purchase of the last lot" : "purchase");
}

/** Puts a lot up, and then sends the money that covers all classes, or a unit less. */
export function cover(player: FacilityPlayer, both: Both): void {
  const { facility } = both;
  putUp(player, both, "1");
  const owed = model.seniorOwedAssets(facility, player.nowAt) + model.residualOf(facility).outstandingAssets;
  const assets = owed - model.cashAssets(facility) - player.random.pick([0n, 0n, 1n]);
  if (assets > 0n) surplus(player, both, assets);
}

/** Tries to sell every lot, and then to close. */
export function windUp(player: FacilityPlayer, both: Both): void {
  for (const lotId of [...both.facility.lots.keys()]) {
    putUp(player, both, lotId);
    buy(player, both, lotId);
  }
  close(player, both);
}

export function buy(player: FacilityPlayer, both: Both, lotId: string = player.random.pick(LOTS)): void {
  const { random, nowAt } = player;
  const around = player.around(both);
  const limit = enforcement.auctionPrice(both.facility, nowAt, lotId, around) ?? 0n;
  const isTooLow = random.chance(0.2) && limit > 0n;
  const isRepaid = model.residualOf(both.facility).outstandingAssets === 0n;
  const price = isTooLow ? undefined : enforcement.buyLot(both.facility, nowAt, lotId, around);
  const verb = random.pick(["buy", "buyLet"]);
  player.act(FIRST_HOLDER, both, verb, [lotId, isTooLow ? limit - 1n : limit], price === undefined);
  player.count(price === undefined ? `${verb} refused` : verb);
  if (price === undefined) return;
  const { state, terms } = both.facility;
  if (terms.ownership === "loan") player.count("loan: sale");
  if (isRepaid) player.count(`${terms.ownership}: sale beyond all claims`);
  if (state !== "Enforcement")
    player.count(enforcement.isForced(both.facility) ? "purchase: forced sale" : "sale outside enforcement");
}

export function release(player: FacilityPlayer, both: Both): void {
  const lotId = player.random.pick(LOTS);
  const isDone = enforcement.releaseLot(both.facility, player.nowAt, lotId);
  player.act(SPONSOR, both, "release", [lotId], !isDone);
  player.count(isDone ? "release" : "release refused");
  if (isDone && both.facility.terms.ownership === "loan") player.count("loan: release");
}

/** Tries to close the facility, whether or not money is still to come. */
export function close(player: FacilityPlayer, both: Both): void {
  const { rent } = player.world;
  const receivable = player.random.chance(0.2) ? 1n : 0n;
  const lossBefore = totalLoss(both.facility);
  player.queue(ANYONE, rent, "setReceivable", [both.address, receivable]);
  const isDone = enforcement.mayClose(both.facility, player.nowAt, receivable);
  const { lostLotId } = both;
  if (isDone && lostLotId !== undefined) {
    player.queue(ANYONE, rent, "setLease", [lostLotId, lostLotId, both.address]);
    if (!enforcement.mayClose(both.facility, player.nowAt, receivable, true)) {
      player.attempt(both, "close", [], false);
      player.count("close waits for a lost lot");
      player.queue(ANYONE, rent, "setLease", [lostLotId, 0, ZeroAddress]);
    }
  }
  if (isDone) {
    takeWaiting(player, both);
    enforcement.close(both.facility, player.nowAt, 0n, receivable);
  }
  player.attempt(both, "close", [], isDone);
  player.queue(ANYONE, rent, "setReceivable", [both.address, 0n]);
  if (!isDone) return;
  if (both.facility.claimableAssets.has("operator")) player.count("sale beyond all claims");
  const hasSeniorLoss = both.facility.classes.some(
    ({ terms, lossAssets }) => terms.kind === "Senior" && lossAssets > 0n,
  );
  if (totalLoss(both.facility) > lossBefore) player.count(hasSeniorLoss ? "senior loss" : "residual loss");
}

function totalLoss({ classes }: model.Facility): bigint {
  return classes.reduce((sum, { lossAssets }) => sum + lossAssets, 0n);
}

/** Whether a new facility could redeem now. */
export function isRedeemable({ facility }: Both, nowAt: bigint): boolean {
  const { state, terms } = facility;
  const isLive = state === "Performing" || state === "CashTrap" || state === "EarlyAmortisation";
  return (
    isLive &&
    terms.callableAt > 0n &&
    nowAt >= terms.callableAt &&
    !model.isPaymentDue(facility, nowAt) &&
    facility.lots.size > 0 &&
    [...facility.lots.values()].every(({ isBought }) => !isBought)
  );
}

/**
 * A new facility of the same sponsor raises the price and redeems the old one. Returns undefined if the lots cannot
 * carry the draws.
 */
export async function refinance(player: FacilityPlayer, old: Both): Promise<Both | undefined> {
  const { random } = player;
  const lots = [...old.facility.lots.entries()].sort();
  const costs = sum(lots.map(([, { costAssets }]) => costAssets));
  const claims = enforcement.redemptionPrice(old.facility, player.nowAt, 0n);
  if (claims > (costs * 95n) / 100n) return undefined;
  const firstPaymentAt = player.nowAt + random.big(20 * DAY, 60 * DAY);
  let offered = withCallPrices(player.side, randomDeal(random, firstPaymentAt));
  // A purchase cannot redeem a facility without terms.
  if (offered.ownership === "purchase" && old.facility.terms.paysSurplus !== true)
    offered = { ...offered, ownership: "loan" };
  const listedLotIds = offered.ownership === "purchase" || random.chance(0.6) ? lots.map(([lotId]) => lotId) : [];
  const deal = { ...offered, listedLotIds, advanceBps: 10_000n };
  const classes = deal.classes.map((terms, index) =>
    index === 0 ? { ...terms, targetAssets: terms.targetAssets + costs } : terms,
  );
  const next = await create(player, { ...deal, classes }, player.nowAt + random.big(DAY, 10 * DAY));
  await allowSuccessor(player, old, next);
  subscribe(player, next, true);
  player.act(ANYONE, next, "startFunding");
  model.startFunding(next.facility, player.nowAt);
  await player.step();

  player.nowAt += random.big(1, 10 * DAY);
  // A draw needs a fresh exchange rate.
  moveRates(player);
  if (player.rateSources !== undefined) await player.step();
  if (!isRedeemable(old, player.nowAt)) return next;
  const limits = lots.map(([lotId, { costAssets }]) =>
    drawLimit(
      next.facility,
      {
        lotId,
        costAssets,
        bookAssets: player.bookValues.get(lotId) ?? costAssets,
        listedBookBps: next.listedBookBps.get(lotId),
      },
      player,
    ),
  );
  // After a move of the exchange rate, the lots can carry more than was raised.
  const limit = min(sum(limits), next.facility.escrowAssets - next.facility.terms.initialReserveAssets);
  const price = appraiseRedemption(player, old, limit);
  if (price === 0n || price > limit) return next;
  const total = price + random.part(limit - price);
  let left = total;
  const draws = lots.map(([lotId], place) => {
    const assets = min(left, limits[place]!);
    left -= assets;
    return { lotId, assets };
  });
  if (hasLapsedLot(player, old)) {
    player.attempt(next, "refinance", [old.address, draws], false, SPONSOR);
    renewEvidence(player, old);
  }
  player.act(SPONSOR, next, "refinance", [old.address, draws]);
  if (isTablePrice(old, price)) player.count("refinance at the table's price");
  enforcement.redeem(old.facility, player.nowAt, price);
  for (const [index, [lotId, { costAssets }]] of lots.entries())
    model.draw(next.facility, lotId, costAssets, draws[index]!.assets);
  player.count("refinance");
  await player.step();

  player.nowAt += random.big(1, DAY);
  await perform(player, next);
  return next;
}

/** Appraises the lots at up to `mostAssets`, with and without their leases, and returns the price of a redemption. */
export function appraiseRedemption(player: FacilityPlayer, both: Both, mostAssets: bigint, random = player.random) {
  const { nowAt } = player;
  const { facility, waiting } = both;
  const [hardware, letAssets] = [random.part(mostAssets), random.part(mostAssets)];
  const capital = facility.reserveAssets + model.principalAssets(facility) + model.sumReceipts(waiting, "price");
  setValue(player, both, letAssets + capital, hardware);
  const isOwn = isWithSponsor(model.residualOf(facility));
  return enforcement.redemptionPrice(facility, nowAt, hardware, letAssets, capital, isOwn);
}

/** Whether the table of call prices decides a price. */
export function isTablePrice({ facility }: Both, price: bigint): boolean {
  return price > 0n && price === enforcement.computeTablePrice(facility);
}

/** Compares the price of a call that nobody makes. A call ends a history, so few histories have one. */
export async function quoteCall(player: FacilityPlayer, both: Both): Promise<void> {
  const { facility, address } = both;
  const mostAssets = sum(facility.classes.map(({ raisedAssets }) => raisedAssets));
  const price = appraiseRedemption(player, both, mostAssets, player.side);
  await player.step();
  const calls = await player.world.ethers.getContractAt("Facility", address);
  expect(await calls.redemptionAssets(), "the price of a call").to.equal(price);
  const { length } = model.residualOf(facility).terms.scheduledWad;
  if (!isTablePrice(both, price)) {
    player.count(length === 0 ? "call without a table" : "call above its table");
    return;
  }
  player.count(facility.nextIndex < length ? "table binds" : "table binds past its end");
  if (facility.lots.size < facility.drawnAssets.size) player.count("table binds after a lot has left");
  if (facility.classes.some(({ raisedAssets, terms }) => raisedAssets < terms.targetAssets))
    player.count("table binds after a partial raise");
}

/** The lots' operator agrees to the redemption. */
async function allowSuccessor(player: FacilityPlayer, old: Both, next: Both): Promise<void> {
  const facility = await player.world.ethers.getContractAt("Facility", old.address);
  await player.operate((operator) => facility.connect(operator).allowSuccessor(next.address));
}
