import type { Surroundings } from "../collateral.ts";
import { auctionPrice, buyLot, offerLot, previewOffer, releaseLot, startAuction } from "../enforcement.ts";
import { areSeniorsWhole, isPurchase } from "../facility.ts";
import { chooseFloor, findRenewalAt, isWorthKeeping } from "../securityAgent.ts";
import { declareMaturityDefault } from "../triggers.ts";
import { findIdleAt } from "./agent.ts";
import { bidShareOf, meetsBidAt } from "./bids.ts";
import { isLet, listedRent, standingOf } from "./lettings.ts";
import { payOperator, units, type Run } from "./run.ts";
import type { Moment } from "./start.ts";
import { bookOf, type LotWorth } from "./value.ts";

// How lots leave a facility on a path (docs/rules/deal.md §6).

/** The account of recourses. No fee can have this name. */
export const OPERATOR = "";

/**
 * Runs the auctions of an enforcement or a purchase from one time until another. A buyer buys when the price has fallen
 * to its bid.
 */
export function auctionLots(run: Run, month: number, fromAt: number, untilAt: number): void {
  for (const lotId of run.facility.lots.keys()) {
    const isOpen = run.facility.state === "Enforcement" || isOpenToAnyone(run, lotId, fromAt, month);
    planOffer(run, lotId, fromAt, untilAt, month);
    if (isOpen || run.offersAt.has(lotId)) auctionLot(run, lotId, { month, fromAt, untilAt }, isOpen);
  }
}

/** The agent lowers the floor of an enforced lot that is not worth keeping, and offers a purchase's idle lot. */
function planOffer(run: Run, lotId: string, at: number, untilAt: number, month: number): void {
  const { start, facility, offersAt, tenancies } = run;
  if (start.agentSec === Infinity) return;
  let causeAt = at;
  if (facility.state === "Enforcement") {
    const lease = tenancies[Number(lotId)]?.plan.lease;
    const endAt = lease === undefined ? at : start.endsAt[lease.startMonth + lease.months - 1]!;
    const bidAt = (timeAt: number) => Number(bidOf(run, lotId, timeAt, month));
    if (isWorthKeeping(rentOf(run, lotId, month), bidAt, at, endAt)) causeAt = Infinity;
  } else causeAt = findIdleAt(run, lotId);
  // Two moments can share a second, so a cause of this one counts although `untilAt` is no later.
  if (causeAt > at && causeAt >= untilAt) offersAt.delete(lotId);
  else if (!offersAt.has(lotId)) offersAt.set(lotId, causeAt + start.agentSec);
}

/** Runs a lot's auctions. Anyone starts the next one if `isOpen`, and otherwise only the agent does. */
function auctionLot(
  run: Run,
  lotId: string,
  { month, fromAt, untilAt }: { month: number; fromAt: number; untilAt: number },
  isOpen: boolean,
): void {
  const { facility, course, offersAt } = run;
  const durationSec = Number(facility.terms.auction.durationSec);
  const lot = { ...facility.lots.get(lotId)!, costAssets: units(costOf(run, lotId) * course.exchange(month)) };
  facility.lots.set(lotId, lot);
  const bidAt = (timeAt: number) => Number(bidOf(run, lotId, timeAt, month));
  for (let at = fromAt; ;) {
    const [startedAt, start, floor] = [Number(lot.startedAt), Number(lot.startAssets), Number(lot.floorAssets)];
    const soldAt = startedAt === 0 ? Infinity : meetsBidAt({ startedAt, durationSec, start, floor }, bidAt, at);
    if (soldAt < (lot.isEarly ? startedAt + durationSec : Infinity)) {
      if (soldAt < untilAt) sell(run, lotId, soldAt, surround(run, lotId, soldAt, month));
      return;
    }
    const offerAt = offersAt.get(lotId) ?? Infinity;
    at = Math.max(at, Math.min(offerAt, isOpen ? startedAt + durationSec : Infinity));
    if (at >= untilAt) return;
    const around = surround(run, lotId, at, month);
    if (!(offerAt <= at ? offer(run, lotId, at, around, bidAt) : startAuction(facility, BigInt(at), lotId, around)))
      return;
  }
}

/** The agent sets the floor at the market. Returns whether that is allowed. */
function offer(run: Run, lotId: string, at: number, around: Surroundings, bidAt: (timeAt: number) => number): boolean {
  const { facility } = run;
  const durationSec = Number(facility.terms.auction.durationSec);
  const preview = previewOffer(facility, BigInt(at), lotId, around);
  if (preview === undefined) return false;
  if (facility.state !== "Enforcement" && facility.lots.get(lotId)!.startedAt === 0n)
    run.happenings.push({ kind: "offered", at, amount: 0 });
  run.offersAt.set(lotId, findRenewalAt(at, durationSec));
  run.hasAgentActed = true;
  return offerLot(facility, BigInt(at), lotId, chooseFloor(preview.leastAssets, bidAt, at + durationSec), around);
}

/** A lot's book value and listed rent at a time. */
function surround(run: Run, lotId: string, at: number, month: number): Surroundings {
  const { start, course } = run;
  const book = units(bookOf(start.deal, start.deal.lots[Number(lotId)]!, at) * course.exchange(month));
  const rents = new Map([[lotId, units(rentOf(run, lotId, month))]]);
  return { bookValues: new Map([[lotId, book]]), listedRents: rents, firmRents: rents };
}

function rentOf({ tenancies, course }: Run, lotId: string, month: number): number {
  return listedRent(tenancies[Number(lotId)], month) * course.paid(month);
}

/** Sells the lots at the buyers' bids when a month ends, without an auction, until the cash covers all claims. */
export function sellLots(run: Run, month: number): void {
  const at = run.start.endsAt[month]!;
  for (const [lotId, lot] of run.facility.lots) {
    if (!startAuction(run.facility, BigInt(at), lotId)) continue;
    lot.startAssets = lot.floorAssets = bidOf(run, lotId, at, month);
    sell(run, lotId, at, {});
  }
}

/** Whether anyone offers a purchase's lot outside enforcement. */
function isOpenToAnyone(run: Run, lotId: string, at: number, month: number): boolean {
  const tenancy = run.tenancies[Number(lotId)];
  const isListed = tenancy?.plan.lease.pricing === "TakeOrPay";
  if (!areSeniorsWhole(run.facility) || (isListed && standingOf(run, tenancy, at) !== "over")) return false;
  return tenancy?.plan.lease.reletting === undefined || !isLet(tenancy, month);
}

/**
 * Deals with the empty lots once the senior classes are repaid. They are released if the residual class has its
 * principal. Otherwise they are offered at their book value, and enforced once they have been idle for long enough.
 * A purchase sells them by `auctionLots` instead.
 */
export function windUp(run: Run, { at, nowAt, month }: Moment, worths: readonly LotWorth[]): void {
  const { facility, course, tenancies } = run;
  if (isPurchase(facility)) return;
  const empty = [...facility.lots.keys()].filter((lotId) => !isLet(tenancies[Number(lotId)], month));
  if (empty.length === 0) return;
  const bookValues = new Map(worths.map(({ book }, index) => [String(index), units(book * course.exchange(month))]));
  const around = { bookValues };
  for (const lotId of empty) {
    if (release(run, lotId, at, month) || facility.state === "Enforcement") continue;
    const bid = bidOf(run, lotId, at, month);
    if (bid < bookValues.get(lotId)!) continue;
    startAuction(facility, nowAt, lotId, around);
    const price = auctionPrice(facility, nowAt, lotId, around);
    if (price !== undefined && price <= bid) sell(run, lotId, at, around);
  }
  declareMaturityDefault(facility, nowAt, facility.classes.length - 1, around);
}

/** Gives a lot back, if that is allowed. A loan's operator counts it at what a buyer would pay. */
function release(run: Run, lotId: string, at: number, month: number): boolean {
  if (!releaseLot(run.facility, BigInt(at), lotId)) return false;
  if (run.start.deal.ownership === "loan") {
    const amount = Number(bidOf(run, lotId, at, month));
    payOperator(run, amount);
    run.happenings.push({ kind: "released", at, amount });
  }
  return true;
}

function sell({ facility, happenings }: Run, lotId: string, at: number, around: Surroundings): void {
  const assets = buyLot(facility, BigInt(at), lotId, around, OPERATOR);
  if (assets !== undefined) happenings.push({ kind: "sold", at, amount: Number(assets) });
}

function costOf({ start }: Run, lotId: string): number {
  return Number(start.facility.lots.get(lotId)!.costAssets);
}

function bidOf({ start: { deal }, course }: Run, lotId: string, at: number, month: number): bigint {
  return units(
    bookOf(deal, deal.lots[Number(lotId)]!, at) * course.resale(month) * course.exchange(month) * bidShareOf(deal),
  );
}
