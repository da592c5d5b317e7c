import { bookMoney } from "../../server/model/enforcement.ts";
import * as model from "../../server/model/facility.ts";
import { distribute, waitsForFrozen } from "../../server/model/payment.ts";
import { claim, claimableAssets, transfer } from "../../server/model/shares.ts";
import { PAYEES } from "./deal.ts";
import { ANYONE, FIRST_HOLDER, HOLDERS, type Both, type FacilityPlayer } from "./facilityPlayer.ts";

// Money that comes in and goes out of a facility.

/** The ranges of rent, relative to what a month's payments need. */
const MOODS = [
  [2, 4],
  [1.3, 2],
  [0.9, 1.5],
  [0.3, 1],
  [0, 0],
] as const;

/** The dates whose cover is compared. */
const WATCHED_DATES = new Set([0, 1, 2, 5, 8, 13, 21, 34]);

/** Pays a rent that follows the current mood, and sometimes leaves it uncollected in the leases. */
export function payRent(player: FacilityPlayer, both: Both): void {
  const { random, world } = player;
  if (random.chance(0.12)) both.mood = random.whole(0, MOODS.length - 1);
  const isDoomed = both.facility.nextIndex >= both.doomIndex;
  const [least, most] = MOODS[isDoomed ? MOODS.length - 1 : both.mood]!;
  const factor = BigInt(Math.floor((least + (most - least) * random.next()) * 1_000_000));
  const assets = (monthlyService(both.facility) * factor) / 1_000_000n;
  if (assets > 0n) {
    player.queue(ANYONE, world.rent, "pay", [world.settings.asset, both.address, assets]);
    both.waiting.push({ assets, kind: "rent", dayIndex: model.dayOf(player.nowAt) });
  }
  if (random.chance(0.8)) collect(player, both);
}

export function collect(player: FacilityPlayer, both: Both): void {
  player.act(ANYONE, both, "collect");
  takeWaiting(player, both);
}

/** Moves the money that waits in the leases into the model's facility, dated when it arrived. */
export function takeWaiting(player: FacilityPlayer, both: Both): void {
  book(player, both, both.waiting.splice(0));
}

function book(player: FacilityPlayer, both: Both, receipts: readonly model.Receipt[]): void {
  const { facility } = both;
  const isOffering = () => [...facility.lots.values()].some(({ startedAt }) => startedAt > 0n);
  const wasOffering = isOffering();
  bookMoney(facility, player.nowAt, receipts, player.around(both));
  if (wasOffering && !isOffering()) player.count("auctions void");
  if (facility.state === "Closed" && receipts.length > 0) player.count("money after the close");
}

export function monthlyService({ classes }: model.Facility): bigint {
  return classes.reduce((sum, { terms, outstandingAssets, schedule }) => {
    if (terms.kind === "Residual" || outstandingAssets === 0n) return sum;
    return sum + (outstandingAssets * terms.couponBps) / 120_000n + schedule.startAssets / BigInt(terms.termMonthCount);
  }, 0n);
}

/** A small sum, or one of the size of a class. A facility that is doomed gets only small ones. */
function otherMoney({ random }: FacilityPlayer, { facility, doomIndex }: Both): bigint {
  return doomIndex < Infinity || random.chance(0.6)
    ? random.amount(1, 9)
    : 1n + random.part(random.pick(facility.classes).raisedAssets);
}

/** Sends the facility money by a plain transfer. */
export function surplus(player: FacilityPlayer, both: Both, assets = otherMoney(player, both)): void {
  player.queue(ANYONE, player.world.asset, "transfer", [both.address, assets]);
  player.act(ANYONE, both, "sync");
  book(player, both, [{ assets, kind: "found", dayIndex: model.dayOf(player.nowAt) }]);
  player.count("surplus");
}

/** The price of a lot that its lessee bought: money from the leases that is no rent. */
export function salePrice(player: FacilityPlayer, both: Both): void {
  const { rent, settings } = player.world;
  const assets = otherMoney(player, both);
  player.queue(ANYONE, rent, "payPrice", [settings.asset, both.address, assets]);
  both.waiting.push({ assets, kind: "price", dayIndex: model.dayOf(player.nowAt) });
  if (player.random.chance(0.7)) collect(player, both);
  player.count("price of a lot");
}

/** Runs the next payment date. The contract must refuse it before it is due, and while it waits for frozen money. */
export function payOut(player: FacilityPlayer, both: Both): boolean {
  const { facility } = both;
  const isHeld = waitsForFrozen(model.paymentAt(facility, facility.nextIndex), player.nowAt, player.around(both));
  const isDue = model.isPaymentDue(facility, player.nowAt) && !isHeld;
  player.act(ANYONE, both, "distribute", [], !isDue);
  if (!isDue) return false;
  const before = facility.state;
  if (player.frozen === undefined) takeWaiting(player, both);
  else player.note("date without frozen rent");
  if (model.isEmpty(facility)) player.count("date of an empty facility");
  if (facility.nextIndex < (facility.terms.datesAt?.length ?? 0)) player.count("date of a table");
  const { deficiencyAssets, coverLowAt } = facility;
  const date = distribute(facility, player.nowAt, undefined, player.around(both));
  if (deficiencyAssets > 0n && facility.deficiencyAssets === 0n && !model.areSeniorsWhole(facility))
    player.count("deficiency refilled");
  const { steps, paidAssets } = date;
  if (WATCHED_DATES.has(date.index)) both.newDates.push(date);
  player.count("date");
  if (facility.state !== before) player.count(`${before} to ${facility.state} by DSCR`);
  if (coverLowAt > 0n && facility.coverLowAt === 0n) player.count("low DSCR cured");
  if (facility.coverLowAt > 0n && facility.state === "CashTrap") {
    const isCurable = date.dueAt < facility.coverLowAt + facility.terms.covenants.covenantCureSec;
    player.count(isCurable ? "low DSCR in its cure period" : "low DSCR held by a standstill");
  }
  steps.forEach(({ kind }, index) => {
    if (paidAssets[index]! > 0n) player.count(`paid ${kind}`);
  });
  steps.forEach(({ kind }, index) => {
    if (date.prepaidAssets![index]! > 0n) player.count("prepayment");
    else if (date.accountAssets![index]! > 0n) player.count(`principal account paid ${kind}`);
  });
  if (facility.receipts.some(({ dayIndex }) => dayIndex === 0n)) player.count("found money waits");
  if (facility.classes.some(({ missedAt }) => missedAt > 0n)) player.count("interest missed");
  return true;
}

export function claimIncome(player: FacilityPlayer, both: Both): void {
  const { random, stage } = player;
  const holderIndex = random.whole(0, HOLDERS.length - 1);
  const classIndex = random.whole(0, both.tokens.length - 1);
  const book = both.facility.classes[classIndex]!;
  const holder = HOLDERS[holderIndex]!;
  const actor = FIRST_HOLDER + holderIndex;
  const isRefused = claimableAssets(book.shares, holder) === 0n;
  player.ask(actor, both, classIndex, "claim", [stage.actors[actor]], isRefused);
  book.unclaimedAssets -= claim(book.shares, holder);
  player.count(isRefused ? "claim refused" : "claim");
}

export function moveShares(player: FacilityPlayer, both: Both): void {
  const { random, stage } = player;
  const classIndex = random.whole(0, both.tokens.length - 1);
  const [from, to] = [random.whole(0, HOLDERS.length - 1), random.whole(0, HOLDERS.length - 1)];
  const { shares } = both.facility.classes[classIndex]!;
  const amount = random.part(shares.holders.get(HOLDERS[from]!)?.shares ?? 0n);
  player.ask(FIRST_HOLDER + from, both, classIndex, "transfer", [stage.actors[FIRST_HOLDER + to], amount]);
  transfer(shares, HOLDERS[from]!, HOLDERS[to]!, amount);
  player.count("transfer");
}

export function withdrawFee(player: FacilityPlayer, both: Both): void {
  const payeeIndex = player.random.whole(0, PAYEES.length - 1);
  const isRefused = model.withdraw(both.facility, PAYEES[payeeIndex]!) === 0n;
  const actor = player.payeeActor(payeeIndex);
  player.act(actor, both, "withdraw", [player.stage.actors[actor]], isRefused);
}
