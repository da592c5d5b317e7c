import type { Surroundings } from "../collateral.ts";
import { auctionPrice, buyLot, releaseLot, startAuction } from "../enforcement.ts";
import { areSeniorsWhole, isPurchase } from "../facility.ts";
import { declareMaturityDefault } from "../triggers.ts";
import { bidShareOf, meetsBidAt } from "./bids.ts";
import { isLet, listedRent, standingOf } from "./lettings.ts";
import { payOperator, units, type Run } from "./run.ts";
import type { Moment } from "./start.ts";
import { bookOf, type LotWorth } from "./value.ts";

// How lots leave a facility on a path (docs/rules/deal.md §6).

/** The account of recourses. No fee can have this name. */
export const OPERATOR = "";

/**
 * Runs the auctions of an enforcement or a purchase until the next moment. A buyer buys when the price has fallen to
 * its bid.
 */
export function auctionLots(run: Run, { at, month }: Moment, untilAt: number): void {
  const { facility, course } = run;
  const durationSec = Number(facility.terms.auction.durationSec);
  for (const [lotId, pledged] of facility.lots) {
    const offer = facility.state === "Enforcement" ? {} : offerOf(run, lotId, at, month);
    if (offer === undefined) continue;
    const lot = { ...pledged, costAssets: units(costOf(run, lotId) * course.exchange(month)) };
    facility.lots.set(lotId, lot);
    const rents = new Map([[lotId, units(listedRent(run.tenancies[Number(lotId)], month) * course.paid(month))]]);
    const around = { ...offer, listedRents: rents, firmRents: rents };
    const bidAt = (timeAt: number) => Number(bidOf(run, lotId, timeAt, month));
    const saleAt = () => {
      const [startedAt, start, floor] = [Number(lot.startedAt), Number(lot.startAssets), Number(lot.floorAssets)];
      return startedAt === 0 ? Infinity : meetsBidAt({ startedAt, durationSec, start, floor }, bidAt, at);
    };
    let soldAt = saleAt();
    while (soldAt === Infinity) {
      const againAt = Math.max(at, Number(lot.startedAt) + durationSec);
      if (againAt >= untilAt || !startAuction(facility, BigInt(againAt), lotId, around)) break;
      soldAt = saleAt();
    }
    if (soldAt < untilAt) sell(run, lotId, soldAt, around);
  }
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

/** The facts of a purchase's sale outside enforcement; undefined if the lot is not for sale. */
function offerOf(run: Run, lotId: string, at: number, month: number): Surroundings | undefined {
  const { start, course, facility } = run;
  const tenancy = run.tenancies[Number(lotId)];
  const isListed = tenancy?.plan.lease.pricing === "TakeOrPay";
  if (!areSeniorsWhole(facility) || (isListed && standingOf(run, tenancy, at) !== "over")) return undefined;
  if (tenancy?.plan.lease.reletting !== undefined && isLet(tenancy, month)) return undefined;
  const book = units(bookOf(start.deal, start.deal.lots[Number(lotId)]!, at) * course.exchange(month));
  return { bookValues: new Map([[lotId, book]]) };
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
