import { min, sum } from "../../protocol/bigints.ts";
import type { Deal } from "../dealFile.ts";
import { couponE7, paymentAt, principalAssets, type Facility } from "../facility.ts";
import { STRESS_FEES_SEC, STRESS_SEC, stressedCoverBps, stressedValue } from "../lendingStress.ts";
import { calmCourse } from "./course.ts";
import { totalOf } from "./lettings.ts";
import { runPath } from "./path.ts";
import { startOf } from "./start.ts";
import { bareValue, poolValue, worthsOf } from "./value.ts";

/** The lowest stressed cover of a deal's most senior tranche, on its first day and after each punctual payment date. */
export function leastCoverBps(deal: Deal): number {
  const start = startOf(deal);
  let leastBps = coverBpsAt(deal, start.facility, start.fundedAt);
  runPath(start, calmCourse(start), (facility, _date, nowAt) => {
    leastBps = Math.min(leastBps, coverBpsAt(deal, facility, Number(nowAt)));
  });
  return leastBps;
}

function coverBpsAt(deal: Deal, facility: Facility, nowAt: number): number {
  const { outstandingAssets, terms } = facility.classes[0]!;
  if (outstandingAssets === 0n) return 10_000;
  const worths = worthsOf(deal, facility, nowAt + STRESS_SEC, 0);
  let dateCount = 1;
  while (paymentAt(facility, facility.nextIndex + dateCount - 1) < nowAt + STRESS_FEES_SEC) dateCount++;
  const value = stressedValue({
    capital: capitalOf(facility),
    hardware: totalOf([...facility.lots.keys()].map((lotId) => bareValue(worths[Number(lotId)]!))),
    fixedFees: dateCount * Number(sum(facility.terms.fees.map((fee) => min(fee.fixedAssets, fee.capAssets)))),
  });
  return stressedCoverBps(value, Number(outstandingAssets), couponE7(facility, terms));
}

/**
 * The lowest exit value of the most senior tranche as a part of its principal, while all rent is punctual. Rent that is
 * paid and waits for its date counts for nothing, so the value is lowest just before a date.
 */
export function leastPunctualBps(deal: Deal): number {
  const start = startOf(deal);
  const bookOf = (facility: Facility) => ({
    capital: capitalOf(facility),
    principal: Number(facility.classes[0]!.outstandingAssets),
    lotIds: [...facility.lots.keys()].map(Number),
  });
  let [before, leastBps] = [bookOf(start.facility), 10_000];
  runPath(start, calmCourse(start), (facility, _date, _nowAt, _value, { month }) => {
    const { capital, principal, lotIds } = before;
    for (const invoicedCount of [month, month + 1]) {
      const worths = worthsOf(deal, facility, start.endsAt[invoicedCount - 1] ?? start.fundedAt, invoicedCount);
      const lots = lotIds.map((lotId) => ({ worth: worths[lotId]!, lease: "paid" as const, debts: 0 }));
      if (principal > 0) leastBps = Math.min(leastBps, Math.floor((10_000 * (capital + poolValue(lots))) / principal));
    }
    before = bookOf(facility);
  });
  return leastBps;
}

function capitalOf(facility: Facility): number {
  return Number(facility.reserveAssets + principalAssets(facility));
}
