import { sum } from "../../protocol/bigints.ts";
import { amountOf, periodCountOf } from "../dealFile.ts";
import { bookProceeds, cloneFacility, seniorOwedAssets } from "../facility.ts";
import type { StepKind } from "../types.ts";
import { seniorFeeOf } from "./bills.ts";
import { leadCourse, type Course } from "./course.ts";
import { dayText } from "./figureWords.ts";
import { totalOf } from "./lettings.ts";
import { computeDscr, runPath } from "./path.ts";
import type { CaseDate } from "./reportData.ts";
import type { Run } from "./run.ts";
import { realServiceOf, scheduleEqually } from "./service.ts";
import type { Start } from "./start.ts";

const UNLIMITED = 2n ** 128n;

/** Runs a deal through one course, and keeps the figures of each date. */
export function caseOf(start: Start, course: Course): { path: Run; dates: CaseDate[] } {
  const unit = Number(amountOf(start.deal, "1"));
  const whole = (assets: bigint | number) => Number(assets) / unit;
  const dates: CaseDate[] = [];
  const path = runPath(start, course, (facility, date, nowAt, value, details) => {
    const { month, worths, billsAssets, topUpAssets, spareAssets } = details;
    const paid = (kinds: StepKind[], index?: number) => {
      let assets = 0n;
      for (const [place, { kind, subjectIndex }] of date.steps.entries())
        if (kinds.includes(kind) && subjectIndex === (index ?? subjectIndex)) assets += date.paidAssets[place]!;
      return whole(assets);
    };
    const feeAssets = sum(facility.terms.fees.map((fee) => seniorFeeOf(fee, date.rentAssets)));
    const pausedRent = (start.pausedRents?.[dates.length] ?? 0) * course.paid(month);
    dates.push({
      on: dayText(date.dueAt),
      rent: whole(date.rentAssets),
      fees: paid(["Fee", "FeeExcess"]),
      interest: paid(["Interest"]),
      principal: paid(["Principal", "Turbo"]),
      residual: paid(["Residual"]),
      debt: whole(seniorOwedAssets(facility, date.dueAt)),
      reserve: whole(facility.reserveAssets),
      trapped: whole(facility.trappedAssets),
      value: whole(value),
      cover: computeDscr(facility, date),
      loanToValue: value === 0 ? null : Number(seniorOwedAssets(facility, nowAt)) / value,
      month,
      bills: whole(billsAssets),
      topUp: whole(topUpAssets),
      operatingFee: whole(billsAssets - topUpAssets + spareAssets),
      covenantNet: whole(date.netAssets),
      net: whole(date.rentAssets - feeAssets - topUpAssets),
      ...(pausedRent > 0 && { pausedRent }),
      service: whole(date.serviceAssets),
      realService: whole(realServiceOf(start, facility, date)),
      realCover: null,
      rentCover: null,
      hardware: whole(totalOf([...facility.lots.keys()].map((lotId) => worths[Number(lotId)]!.book))),
      classes: facility.classes.map((book, index) => ({
        interest: paid(["Interest"], index),
        principal: paid(["Principal", "Turbo"], index),
        flow: 0,
        balance: whole(book.outstandingAssets),
      })),
    });
  });
  const termCount = termCountOf(start);
  const length = Math.min(start.deal.covenants.dscrPeriods, termCount);
  // Covers after a forced sale or after the term say nothing about the rent of a lessee that still pays.
  const isPaying = path.tenancies.some((one) => one !== undefined && one.freeMonth === undefined);
  const sale = isPaying ? path.happenings.find(({ kind }) => kind === "sold") : undefined;
  for (const [place, date] of dates.entries()) {
    // A lot goes back to its operator after the date's payments, so the flows are complete only now.
    for (const [index, one] of date.classes.entries()) one.flow = whole(path.flows[index]![place + 1]!);
    const isOver = place >= termCount || (sale !== undefined && date.on >= dayText(sale.at));
    if (!isOver || !isPaying) date.rentCover = date.cover;
    if (isOver || place + 1 < length || date.realService === 0) continue;
    if (start.untested?.slice(place + 1 - length, place + 1).includes(true)) continue;
    const window = dates.slice(place + 1 - length, place + 1);
    date.realCover = totalOf(window.map(testedNetOf)) / totalOf(window.map(({ realService }) => realService));
  }
  return { path, dates };
}

/** The cash that the cover after bills counts. */
export function testedNetOf({ net, pausedRent = 0 }: CaseDate): number {
  return net + pausedRent;
}

/** The same start, but its lenders neither trap cash nor enforce. */
export function withoutRemedies(start: Start): Start {
  const { deal } = start;
  const facility = cloneFacility(start.facility);
  facility.terms = {
    ...facility.terms,
    covenants: { ...facility.terms.covenants, trapDscrBps: 0n, amortiseDscrBps: 0n },
  };
  facility.standstillUntilAt = UNLIMITED;
  return { ...start, facility, deal: { ...deal, policy: {}, covenants: { ...deal.covenants, maxLtvBps: 0 } } };
}

/**
 * The same start, but nothing is accelerated and outside money meets every shortfall. Its values and losses mean
 * nothing. Its covers span the whole schedule, whereas a deal that is enforced early never reaches its weakest dates.
 */
export function onSchedule(start: Start): Start {
  const patient = withoutRemedies(start);
  // A sequential tranche would take all of that money at once.
  if (start.deal.classes.every(({ principal }) => principal !== "Sequential"))
    bookProceeds(patient.facility, UNLIMITED);
  // A used purchase option pays the last rent as a part of its price, which would look like a fall in cover.
  return { ...patient, leases: start.leases.map((plan) => ({ ...plan, strike: Infinity })) };
}

/**
 * The dates of the term on the agreed instalments alone. Principal that a sweep or a shrinking reserve repays early
 * would lower the later debt service, and so flatter the cover.
 */
export function agreedDatesOf(start: Start, course = leadCourse(start)): CaseDate[] {
  const agreed = onSchedule(start);
  const { facility } = agreed;
  facility.terms = { ...facility.terms, anticipatedRepaymentAt: 0n, reserveBps: 0n };
  const swept = facility.classes.slice(0, -1).filter(({ terms }) => terms.principalKind === "Sequential");
  for (const book of swept) scheduleEqually(start, book);
  if (swept.length > 0) bookProceeds(facility, UNLIMITED);
  return caseOf(agreed, course).dates.slice(0, termCountOf(start));
}

/** The number of payment dates that are left until the last tranche matures. */
export function termCountOf({ deal, facility }: Start): number {
  return periodCountOf(deal) - facility.nextIndex;
}
