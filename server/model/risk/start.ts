import { min, minus, sum } from "../../protocol/bigints.ts";
import { partyKey } from "../../protocol/partyNames.ts";
import { DAY_SEC, HOUR_SEC, YEAR_SEC } from "../../protocol/seconds.ts";
import { BPS } from "../../protocol/units.ts";
import { drawLimit } from "../collateral.ts";
import { equalRanksOf, withoutAssumptions } from "../deal/assumptions.ts";
import { uncountedBalloonOf } from "../deal/balloon.ts";
import { gradedLesseesOf } from "../deal/defaultRates.ts";
import { amountOf, drawsOf, rentOf, type Deal, type DealLease } from "../dealFile.ts";
import { calendarOf, facilityTermsOf, later, paymentAtOf, RUN_LAG_SEC } from "../dealTerms.ts";
import * as model from "../facility.ts";
import { AGENT_SEC } from "../securityAgent.ts";
import { creditsOf, curveBpsOf, netShareOf, optionOf, strikeOf, worthsOf, type LotWorth } from "./value.ts";

/** A deal when its facility starts performing, with the tables that all its paths share. */
export interface Start {
  readonly deal: Deal;
  /** Each path runs on a copy. */
  readonly facility: model.Facility;
  /** With an as-of date, this is the last payment date that has passed. */
  readonly fundedAt: number;
  /** The first month of the deal whose rent is still to be paid out. */
  readonly firstMonth: number;
  /** Whether the real bills come out of the rent, or only the fees. */
  readonly paysBills: boolean;
  /** How long the security agent takes to act on a cause; `Infinity` if there is none. */
  readonly agentSec: number;
  readonly equalRanks: readonly number[][];
  /** By tranche: the balloon of its schedule, before a balance or a prepayment scales that. */
  readonly balloonsAssets: readonly bigint[];
  /** By the dates that are left: those whose cover is not tested, and the cash that comes from outside the deal. */
  readonly untested?: readonly boolean[];
  readonly outsideAssets?: readonly bigint[];
  /** By those dates too: what paused lots would bring after their bills, in whole tokens. The cover counts it. */
  readonly pausedRents?: readonly number[];
  /** The prepayments that are still to be credited, and the upfront fees. The equity's stake allows for both. */
  readonly prepayment: number;
  readonly upfrontFees: number;
  /** False if the equity pays nothing in on the first day, so that its yield and loss mean nothing. */
  readonly hasStake: boolean;
  /** What each class has at stake. A loan's residual class is its operator, which also owns the undrawn book value. */
  readonly stakes: readonly number[];
  /** The part of the rent that the senior fees leave. */
  readonly netShare: number;
  /** The months whose rent the classes' dates use. */
  readonly monthCount: number;
  /** The end of each month that a path can reach. */
  readonly endsAt: readonly number[];
  readonly moments: readonly Moment[];
  /** Those before an as-of date too. They take long to compute, and do not depend on the size of the debt. */
  readonly allMoments: readonly Moment[];
  /** The years from funding to the first day, and to each payment date. */
  readonly years: Float64Array;
  readonly leases: readonly LeasePlan[];
  readonly lessees: readonly string[];
  /** By lessee: its yearly chance of default. */
  readonly defaultBps: readonly number[];
  /** The assumed rate of each floating index, by its id. */
  readonly indexBps: ReadonlyMap<string, number>;
}

export interface LeasePlan {
  readonly lease: DealLease;
  readonly lotId: string;
  readonly lesseeIndex: number;
  /** The agreed rent in each month of the deal, in base units. A metered rent is that of all GPUs. */
  readonly rents: Float64Array;
  /** By month too: the credit for a prepayment, and the real bills. */
  readonly credits: Float64Array;
  readonly powerBills: Float64Array;
  readonly otherBills: Float64Array;
  /** What a month costs more if the price of power doubles. A lot without a budget has the default price. */
  readonly powerAtRisk: number;
  /** The first month after the lease and any reletting. */
  readonly untilMonth: number;
  /** When the payment date is run that uses the rent of the last of those months. */
  readonly paidOutAt: number;
  /** The monthly rent before its steps. It is taken for the market's rent on the first day. */
  readonly baseRent: number;
  readonly strike: number;
  readonly option: ReturnType<typeof optionOf>;
}

/** A time at which a month is invoiced, a payment date is run, or a payment that it missed can no longer be cured. */
export type Moment = { readonly at: number; readonly nowAt: bigint; readonly month: number } & (
  | { readonly kind: "invoice" | "cure" }
  | { readonly kind: "date"; readonly dueAt: number; readonly worths: readonly LotWorth[] }
);

/** How long a path goes on after the last date and the last lease. What is unpaid then is lost. */
const AFTER_MONTHS = 24;
/** A lender's own time to a sale lengthens a path, so that so many months follow the latest sale. */
const AFTER_SALE_MONTHS = 6;

/** A deal by the contracts' rules alone. `economyOf` adds the real bills and the file's assumptions. */
export function startOf(deal: Deal): Start {
  return openDeal(withoutAssumptions(deal), deal.fees);
}

export function openDeal(deal: Deal, fees: Deal["fees"], knownMoments?: readonly Moment[]): Start {
  const { startAt, fundedAt, monthCount } = calendarOf(deal);
  const terms = facilityTermsOf(
    { ...deal, fees },
    fees.map(({ name }) => name),
  );
  const facility = model.openFacility({ ...terms, advanceBps: BigInt(deal.advanceBps) });
  const indexBps = new Map<string, number>();
  terms.classes.forEach(({ targetAssets, floating }, index) => {
    model.subscribe(facility, index, "holder", targetAssets);
    if (floating !== undefined) indexBps.set(floating.indexId, deal.classes[index]!.floating!.assumedBps);
  });
  publishRates(facility, indexBps, fundedAt, 0);
  model.startFunding(facility, BigInt(fundedAt));
  drawsOf(deal).forEach((assets, index) => {
    const [lotId, costAssets] = [String(index), amountOf(deal, deal.lots[index]!.cost)];
    const limit = drawLimit(facility, { lotId, costAssets, bookAssets: costAssets });
    model.draw(facility, lotId, costAssets, min(assets, limit));
  });
  model.startPerforming(facility, BigInt(fundedAt));

  const afterMonths = Math.max(AFTER_MONTHS, (deal.policy?.saleMonths ?? 0) + AFTER_SALE_MONTHS);
  const length = Math.max(monthCount, ...deal.leases.map(untilMonthOf)) + afterMonths;
  const endsAt = Array.from({ length }, (_, month) => later(startAt, month + 1));
  const moments = knownMoments ?? momentsOf(deal, facility, endsAt);
  const years = moments.flatMap((one) => (one.kind === "date" ? (one.dueAt - fundedAt) / YEAR_SEC : []));
  const graded = gradedLesseesOf(deal.leases);
  const lessees = graded.map(({ lessee }) => lessee);
  const byMonth = (amounts: number[], from: number) => Float64Array.from(endsAt, (_, at) => amounts[at - from] ?? 0);
  const findPaidOutAt = (endAt: number) =>
    moments.find((one) => one.kind === "date" && one.dueAt - (terms.cutOffDayCount ?? 0) * DAY_SEC >= endAt)?.at ??
    endAt;
  const leases = deal.leases.map((lease) => ({
    lease,
    lotId: String(lease.lot),
    lesseeIndex: lessees.map(partyKey).indexOf(partyKey(lease.lessee)),
    rents: Float64Array.from(endsAt, (endAt, month) =>
      agreedRent(deal, lease, month - lease.startMonth, endAt - (endsAt[month - 1] ?? startAt)),
    ),
    credits: byMonth(creditsOf(deal, lease), lease.startMonth),
    powerBills: new Float64Array(length),
    otherBills: new Float64Array(length),
    powerAtRisk: 0,
    untilMonth: untilMonthOf(lease),
    paidOutAt: findPaidOutAt(endsAt[untilMonthOf(lease) - 1]!),
    baseRent: Number(amountOf(deal, lease.rent ?? "0")),
    strike: strikeOf(deal, lease),
    option: optionOf(deal, lease),
  }));
  const bookAssets = sum(
    deal.lots.map((lot) => (amountOf(deal, lot.cost) * BigInt(Math.round(curveBpsOf(lot, 0)))) / BPS),
  );
  const ownAssets = deal.ownership === "loan" ? minus(bookAssets, sum([...facility.drawnAssets.values()])) : 0n;
  return {
    deal,
    facility,
    fundedAt,
    firstMonth: 0,
    paysBills: false,
    agentSec: AGENT_SEC,
    equalRanks: equalRanksOf(deal),
    balloonsAssets: deal.classes.map((one, index) => {
      const { schedule, raisedAssets } = facility.classes[index]!;
      return (uncountedBalloonOf(deal, one) * schedule.startAssets) / raisedAssets;
    }),
    prepayment: 0,
    upfrontFees: 0,
    hasStake: true,
    stakes: facility.classes.map((book) =>
      Number(book.raisedAssets + (book.terms.kind === "Residual" ? ownAssets : 0n)),
    ),
    netShare: netShareOf(facility),
    monthCount,
    endsAt,
    moments,
    allMoments: moments,
    years: Float64Array.of(0, ...years),
    leases,
    lessees,
    defaultBps: graded.map(({ bps }) => deal.paths.defaultBpsAYear ?? bps),
    indexBps,
  };
}

/** The number of the deal's months whose rent falls to a payment date or to an earlier one. */
export function rentMonthCountOf({ facility, endsAt }: Start, index: number): number {
  const day = model.dayOf(model.cutOffAt({ ...facility, nextIndex: index }));
  return index < 0 ? 0 : endsAt.findLastIndex((endAt) => endAt / DAY_SEC <= day) + 1;
}

/** The number of the deal's first payment dates that come before the first month's rent. */
export function earlyDateCountOf(start: Start): number {
  let count = 0;
  while (rentMonthCountOf(start, count) === 0) count++;
  return count;
}

/** Publishes each index for the period that starts at `fromAt`. */
export function publishRates(
  facility: model.Facility,
  indexBps: Start["indexBps"],
  fromAt: number,
  shiftBps: number,
): void {
  for (const [indexId, bps] of indexBps)
    model.publishRate(facility, indexId, BigInt(fromAt - 1), BigInt(Math.round((bps + shiftBps) * 1000)));
}

function untilMonthOf({ startMonth, months, reletting }: DealLease): number {
  return startMonth + months + (reletting === undefined ? 0 : reletting.emptyMonths + reletting.months);
}

function agreedRent(deal: Deal, lease: DealLease, month: number, monthSec: number): number {
  const { startMonth, months, reletting } = lease;
  const hourly = (rate: string) =>
    (Number(amountOf(deal, rate)) * deal.lots[lease.lot]!.gpuCount * monthSec) / HOUR_SEC;
  if (month < 0 || startMonth + month >= untilMonthOf(lease)) return 0;
  if (month >= months) return month < months + reletting!.emptyMonths ? 0 : hourly(reletting!.gpuHourRate);
  return lease.pricing === "TakeOrPay" ? Number(rentOf(deal, lease, month)) : hourly(lease.gpuHourRate!);
}

function momentsOf(deal: Deal, facility: model.Facility, endsAt: readonly number[]): Moment[] {
  const timeOf = (at: number) => {
    const month = endsAt.findLastIndex((endAt) => endAt <= at);
    return { at, nowAt: BigInt(at), month: Math.max(0, month) };
  };
  const moments: Moment[] = endsAt.map((endAt) => ({ kind: "invoice", ...timeOf(endAt + RUN_LAG_SEC) }));
  const cureSec = (deal.covenants.interestCureDays + 1) * DAY_SEC;
  for (let index = 0; paymentAtOf(deal, index) < endsAt.at(-1)!; index++) {
    const dueAt = paymentAtOf(deal, index);
    const ended = endsAt.filter((endAt) => endAt <= dueAt);
    const runAt = Math.max(dueAt, (ended.at(-1) ?? 0) + RUN_LAG_SEC);
    moments.push({ kind: "date", ...timeOf(runAt), dueAt, worths: worthsOf(deal, facility, runAt, ended.length) });
    moments.push({ kind: "cure", ...timeOf(runAt + cureSec) });
  }
  // The sort is stable, so a month is invoiced before the date that waits for it.
  return moments.sort((one, other) => one.at - other.at);
}
