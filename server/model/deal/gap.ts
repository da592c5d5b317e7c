import { sum } from "../../protocol/bigints.ts";
import { BPS } from "../../protocol/units.ts";
import { rentOf, type Deal, type DealLease } from "../dealFile.ts";
import { calendarOf, later } from "../dealTerms.ts";
import { measureGap, type Gap } from "../loanGap.ts";
import { startOf } from "../risk/start.ts";
import { bookOf } from "../risk/value.ts";

/**
 * The largest gap of a deal file's loan, or undefined if it has none. A lessee is rated unless its lease says `unrated`,
 * so whoever has a chain sets that field from it first.
 */
export function findDealGap(written: Deal): Gap | undefined {
  if (written.ownership !== "loan") return undefined;
  const { deal, facility, fundedAt } = startOf(written);
  const gap = measureGap({
    terms: facility.terms,
    fromAt: BigInt(fundedAt),
    nextIndex: 0,
    seniors: facility.classes.slice(0, -1),
    reserveAssets: facility.reserveAssets,
    bookAssetsAt: (timeAt) => sum(deal.lots.map((lot) => BigInt(Math.floor(bookOf(deal, lot, Number(timeAt)))))),
    rents: listListedLeases(deal).flatMap((lease) => (lease.unrated ? [] : listFirmRents(deal, lease))),
  });
  return gap.assets > 0n ? gap : undefined;
}

/** A facility lists one take-or-pay lease of each lot. */
export function listListedLeases({ lots, leases }: Deal): DealLease[] {
  return lots.flatMap((_, index) => leases.find(({ lot, pricing }) => lot === index && pricing === "TakeOrPay") ?? []);
}

function listFirmRents(deal: Deal, lease: DealLease) {
  const startAt = later(calendarOf(deal).startAt, lease.startMonth);
  const firmBps = BPS - BigInt(Math.max(0, ...lease.sla.map(({ creditBps }) => creditBps)));
  return Array.from({ length: lease.months }, (_, month) => ({
    endAt: BigInt(later(startAt, month + 1)),
    assets: (rentOf(deal, lease, month) * firmBps) / BPS,
  }));
}
