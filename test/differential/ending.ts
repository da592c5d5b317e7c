import { expect } from "chai";
import { solidityPackedKeccak256 } from "ethers";
import { drawLimit } from "../../server/model/collateral.ts";
import * as enforcement from "../../server/model/enforcement.ts";
import * as model from "../../server/model/facility.ts";
import { mayRedeem } from "../../server/model/workout.ts";
import { min, sum } from "../../server/protocol/bigints.ts";
import { YEAR_SEC } from "../../server/protocol/units.ts";
import { randomDeal, withCallPrices } from "./deal.ts";
import {
  LOTS,
  ANYONE,
  FIRST_HOLDER,
  isWithSponsor,
  OPERATOR,
  SPONSOR,
  type Both,
  type FacilityPlayer,
} from "./facilityPlayer.ts";
import { moveLease, openLease } from "./lettings.ts";
import { payOut, surplus, takeWaiting } from "./money.ts";
import { hasLapsedLot, leaveRent, renewEvidence } from "./outside.ts";
import { create, perform, subscribe } from "./raise.ts";
import { moveRates } from "./rates.ts";
import { setValue } from "./showing.ts";

// How facilities end: sales of lots, releases, the close, a new facility that redeems.

const DAY = 86_400;

export function putUp(player: FacilityPlayer, both: Both, lotId: string = player.random.pick(LOTS)): void {
  const { facility } = both;
  const around = player.around(both);
  const isAgain = enforcement.auctionPrice(facility, player.nowAt, lotId, around) !== undefined;
  const isDone = enforcement.startAuction(facility, player.nowAt, lotId, around);
  player.attempt(both, "startAuction", [lotId], isDone);
  if (!isDone || !isAgain || !enforcement.isForced(facility)) return;
  player.note(around.listedRents!.has(lotId) ? "listed rent holds a floor" : "stranger lowers a floor by a fifth");
  if (facility.state !== "Enforcement") player.count("purchase: further auction");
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
  const leaseId = player.leases.get(lotId)?.leaseId ?? lotId;
  player.queue(ANYONE, world.rent, "setLease", [lotId, leaseId, address]);
  player.queue(ANYONE, world.rent, "setPurchaser", [leaseId, stage.actors[FIRST_HOLDER]]);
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

/** Offers every lot twice, a whole auction apart, and then tries to sell it. Most lots are let by then. */
export async function sellSlowly(player: FacilityPlayer, both: Both): Promise<void> {
  const { random } = player;
  const lots = [...both.facility.lots];
  for (const [lotId, { costAssets, isBought }] of lots) {
    if (!isBought && !player.leases.has(lotId) && random.chance(0.7))
      openLease(player, lotId, both.address, costAssets);
    putUp(player, both, lotId);
  }
  await player.step();
  player.nowAt += both.facility.terms.auction.durationSec - random.pick([1n, 1n, 1n, 2n]);
  for (const [lotId] of lots) putUp(player, both, lotId);
  await player.step();
  player.nowAt += random.big(1, 20 * DAY);
  for (const [lotId] of [...lots, ...lots]) buy(player, both, lotId);
  await player.step();
  if (both.facility.lots.size === 0) await waitToClose(player, both);
}

export function buy(player: FacilityPlayer, both: Both, lotId: string = player.random.pick(LOTS)): void {
  const { random, nowAt } = player;
  const around = player.around(both);
  const limit = enforcement.auctionPrice(both.facility, nowAt, lotId, around) ?? 0n;
  const isTooLow = random.chance(0.2) && limit > 0n;
  const isRepaid = model.residualOf(both.facility).outstandingAssets === 0n;
  const isLet = random.chance(0.4);
  const price = isTooLow ? undefined : enforcement.buyLot(both.facility, nowAt, lotId, around, "operator", isLet);
  const args = [lotId, isTooLow ? limit - 1n : limit, ...(isLet ? [true, hashOffer(player, both, lotId)] : [])];
  player.attempt(both, isLet ? "buySeen" : "buy", args, price !== undefined, FIRST_HOLDER);
  if (price === undefined) return;
  if (around.leases!.get(lotId) === "behind" && enforcement.isForced(both.facility))
    player.note("sale with invoices behind");
  const { state, terms } = both.facility;
  if (terms.ownership === "loan") player.count("loan: sale");
  if (isRepaid) player.count(`${terms.ownership}: sale beyond all claims`);
  if (state !== "Enforcement")
    player.count(enforcement.isForced(both.facility) ? "purchase: forced sale" : "sale outside enforcement");
}

/** What a bidder has seen of a lot and its lease. A purchase outside enforcement sells a lot without its lease. */
function hashOffer({ leases, evidenceClasses }: FacilityPlayer, { facility }: Both, lotId: string): string {
  const lease = model.isPurchase(facility) && facility.state !== "Enforcement" ? undefined : leases.get(lotId);
  const facts = [
    evidenceClasses.get(lotId) ?? 4,
    lease?.leaseId ?? 0,
    lease?.settledCount ?? 0,
    lease?.endCount ?? 0,
    0,
    0,
  ];
  return solidityPackedKeccak256(Array<string>(facts.length).fill("uint256"), facts);
}

export function release(player: FacilityPlayer, both: Both): void {
  const lotId = player.random.pick(LOTS);
  const isDone = !player.leases.has(lotId) && enforcement.releaseLot(both.facility, player.nowAt, lotId);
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
  const around = player.around(both);
  const isLostLotLet = both.lostLotIds.some((lotId) => player.leases.has(lotId));
  const mayClose = (isLet: boolean, facts: typeof around) =>
    enforcement.mayClose(both.facility, player.nowAt, receivable, isLet, facts);
  const isDone = mayClose(isLostLotLet, around);
  const isKept = both.facility.keptLotIds?.some((lotId) => player.leases.has(lotId)) === true;
  if (isDone) {
    if (isKept || player.frozen !== undefined) player.note("close after a year's wait");
    if (player.frozen === undefined) takeWaiting(player, both);
    enforcement.close(both.facility, player.nowAt, 0n, receivable, player.around(both));
  } else if (mayClose(false, around)) player.count("close waits for a lost lot");
  else if (mayClose(isLostLotLet, { ...around, frozen: undefined })) player.note("close waits for frozen rent");
  else if (mayClose(isLostLotLet, { ...around, uninvoicedLotIds: new Set() })) player.note("close waits for kept rent");
  player.attempt(both, "close", [], isDone);
  player.queue(ANYONE, rent, "setReceivable", [both.address, 0n]);
  if (!isDone) return;
  if (both.facility.claimableAssets.has("operator")) player.count("sale beyond all claims");
  const hasSeniorLoss = both.facility.classes.some(
    ({ terms, lossAssets }) => terms.kind === "Senior" && lossAssets > 0n,
  );
  if (totalLoss(both.facility) > lossBefore) player.count(hasSeniorLoss ? "senior loss" : "residual loss");
}

/** Tries to close a facility without lots now, and around the end of its year. The leases are often frozen meanwhile. */
export async function waitToClose(player: FacilityPlayer, both: Both): Promise<void> {
  const { asset, settings } = player.world;
  const isFrozen = player.random.chance(0.4);
  if (isFrozen) {
    leaveRent(player, both);
    player.queue(ANYONE, asset, "setBlacklisted", [settings.leases, true]);
    player.frozen = "leases";
  }
  const waitedAt = both.facility.lotLeftAt + YEAR_SEC;
  for (const timeAt of player.random.chance(0.5) ? [0n] : [0n, waitedAt - 1n, waitedAt]) {
    if (timeAt > player.nowAt) player.nowAt = timeAt;
    if (player.random.chance(0.8)) while (payOut(player, both));
    close(player, both);
    await player.step();
  }
  player.frozen = undefined;
  player.queue(ANYONE, asset, "setBlacklisted", [settings.leases, false]);
  for (const lotId of LOTS) moveLease(player, both, lotId);
  await player.step();
}

function totalLoss({ classes }: model.Facility): bigint {
  return classes.reduce((sum, { lossAssets }) => sum + lossAssets, 0n);
}

/** Whether a new facility could redeem now. */
export function isRedeemable({ facility }: Both, nowAt: bigint): boolean {
  return facility.lots.size > 0 && mayRedeem(facility, nowAt);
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
  const offered = withCallPrices(player.side, randomDeal(random, firstPaymentAt));
  // A listed lease stays listed, and a purchase needs one for each lot.
  const isListing = offered.ownership === "purchase" || player.around(old).listedRents!.size > 0 || random.chance(0.6);
  const listedLotIds = isListing ? lots.map(([lotId]) => lotId) : [];
  for (const [lotId, { costAssets }] of offered.ownership === "purchase" ? lots : [])
    if (!player.leases.has(lotId)) openLease(player, lotId, old.address, costAssets);
  await player.step();
  const deal = { ...offered, listedLotIds, advanceBps: 10_000n };
  const classes = deal.classes.map((terms, index) =>
    index === 0 ? { ...terms, targetAssets: terms.targetAssets + costs } : terms,
  );
  const next = await create(player, { ...deal, classes }, player.nowAt + random.big(DAY, 10 * DAY));
  player.act(OPERATOR, old, "allowSuccessor", [next.address]);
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
      player.around(next),
    ),
  );
  // After a move of the exchange rate, the lots can carry more than was raised.
  const limit = min(sum(limits), next.facility.escrowAssets - next.facility.terms.initialReserveAssets);
  const price = appraiseRedemption(player, old, random.pick([0n, limit]));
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
  if (old.facility.state === "Enforcement") player.note("refinancing in enforcement");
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
