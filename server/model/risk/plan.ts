import { sum } from "../../protocol/bigints.ts";
import type { Plan } from "../../schemas/plan.ts";
import { costFeeIndexOf, operatingFeeIndexOf } from "../deal/budget.ts";
import { amountOf, periodCountOf, type Deal } from "../dealFile.ts";
import { calendarOf, later } from "../dealTerms.ts";
import { cutOffAt, dayOf } from "../facility.ts";
import { openDate } from "../payment.ts";
import { leftAfter } from "../schedule.ts";
import { bidShareOf } from "./bids.ts";
import { agreedDatesOf } from "./cases.ts";
import { leadCourse } from "./course.ts";
import { economyOf } from "./economy.ts";
import { plannedRent, totalOf } from "./lettings.ts";
import { publishRates, type LeasePlan } from "./start.ts";

/** The rents and bills of the credit report's leading case, with the debt as agreed, even if that case cannot pay it. */
export function planOf(deal: Deal): Plan {
  const start = economyOf(deal);
  const { facility, endsAt } = start;
  const { startAt } = calendarOf(deal);
  const cents = (assets: bigint | number) => Math.round(Number(assets) / Number(amountOf(deal, "0.01")));
  const ofLeases = (amount: (lease: LeasePlan) => number) => cents(totalOf(start.leases.map(amount)));
  const rentAt = (use: number, month: number) =>
    ofLeases((lease) => plannedRent(lease, { ...leadCourse(start), use: () => use }, month) - lease.credits[month]!);
  const fees = deal.fees.map((fee, index) => ({
    fixed: cents(amountOf(deal, fee.fixed)),
    rentBps: fee.collectionsBps,
    cap: cents(amountOf(deal, fee.cap)),
    paysBills: index === costFeeIndexOf(deal),
  }));
  // Without a budget, the fixed part of the operating fee is a bill too.
  const fixedBill = operatingFeeIndexOf(deal) < 0 ? (fees[costFeeIndexOf(deal)]?.fixed ?? 0) : 0;
  const services = agreedDatesOf(start).map(({ realService }) => Math.round(100 * realService));
  const seniors = facility.classes.slice(0, -1);
  const debt = () => cents(sum(seniors.map((book) => book.outstandingAssets)));
  const balances = [{ at: start.fundedAt, debt: debt() }];
  const months: Plan["months"] = [];
  let service = 0;
  while (facility.nextIndex < periodCountOf(deal)) {
    const first = start.firstMonth + months.length;
    const count = endsAt.slice(first).filter((endAt) => dayOf(BigInt(endAt)) <= dayOf(cutOffAt(facility))).length;
    const { index, dueAt } = openDate(facility, 0n);
    publishRates(facility, start.indexBps, Number(dueAt), 0);
    // A sequential tranche has no instalments, so none of it is scheduled before it matures.
    for (const book of seniors)
      if (book.terms.principalKind !== "Sequential" || index + 1 >= book.terms.termMonthCount)
        book.outstandingAssets = leftAfter(book.schedule, index);
    service += services[balances.length - 1] ?? 0;
    balances.push({ at: Number(dueAt), debt: debt() });
    for (let month = first; month < first + count; month++) {
      const power = ofLeases(({ lease, rents, powerBills }) =>
        month < lease.startMonth + lease.months || rents[month]! > 0 ? powerBills[month]! : 0,
      );
      months.push({
        fromAt: endsAt[month - 1] ?? startAt,
        untilAt: endsAt[month]!,
        dateShare: 1 / count,
        fixedRent: rentAt(0, month),
        hourlyRent: rentAt(1, month) - rentAt(0, month),
        bills: power + ofLeases(({ otherBills }) => otherBills[month]!) + fixedBill / count,
        service: service / count,
      });
    }
    if (count > 0) service = 0;
  }
  const lots = deal.lots.map((lot) => ({
    model: lot.model,
    gpuCount: lot.gpuCount,
    meanW: (lot.tdpW * (lot.operatingCosts?.loadBps ?? deal.operation.powerBps)) / 10_000,
    cost: cents(amountOf(deal, lot.cost)),
    commissionedAt: later(startAt, -(lot.ageMonths ?? 0)),
    residualBps: lot.residualBps,
  }));
  const terms = { title: deal.title, currency: deal.currency?.code ?? "USD", useBps: deal.operation.allocatedBps };
  const bidBps = Math.round(bidShareOf(deal) * 10_000);
  return { ...terms, bidBps, ...(deal.policy && { policy: deal.policy }), lots, fees, balances, months };
}
