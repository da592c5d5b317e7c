import { addMonths } from "../protocol/calendar.ts";
import type { ClassTerms, FacilityTerms, Step, StepKind } from "./types.ts";
import { DAY_SEC } from "../protocol/seconds.ts";
import { WAD } from "../protocol/units.ts";
import { periodCountOf, type Deal, type DealClass } from "./dealFile.ts";
import { assetsOf } from "./dealFigures.ts";

/** The dates of a deal, in unix seconds. */
export interface Calendar {
  /** The start of the first lease and of the first reported hour: midnight UTC on the first of a month. */
  startAt: number;
  /** Noon of that day: classes are raised and lots drawn on. */
  fundedAt: number;
  /** The first payment date, P(0). All payment dates are at noon. */
  firstPaymentAt: number;
  periodCount: number;
  /** The months whose rent the payment dates use: from the start to the month before the last date. */
  monthCount: number;
}

/**
 * How long after its end a month is invoiced: by then the last hour's report is Final. Its payment date runs once the
 * rent is paid or overdue, and pays what was due on its day.
 */
export const RUN_LAG_SEC = DAY_SEC + 300;

export function calendarOf(deal: Deal): Calendar {
  const startAt = Date.parse(deal.startOn) / 1000;
  const fundedAt = startAt + DAY_SEC / 2;
  const periodCount = periodCountOf(deal);
  const lastAt = paymentAtOf(deal, periodCount - 1);
  let monthCount = 1;
  while (later(startAt, monthCount + 1) <= lastAt) monthCount++;
  return { startAt, fundedAt, firstPaymentAt: paymentAtOf(deal, 0), periodCount, monthCount };
}

/** The time of a payment date, counted from 0. */
export function paymentAtOf({ startOn, paymentDates }: Deal, index: number): number {
  const noonOf = (day: string) => Date.parse(day) / 1000 + DAY_SEC / 2;
  if (paymentDates === undefined) return later(noonOf(startOn), index + 1);
  const inTable = Math.min(index, paymentDates.length - 1);
  return later(noonOf(paymentDates[inTable]!), index - inTable);
}

/** The time this many calendar months later. */
export function later(timeAt: number, monthCount: number): number {
  return Number(addMonths(BigInt(timeAt), monthCount));
}

/** The terms of a facility, as docs/rules/deal.md describes them. Addresses are added when it is created on-chain. */
export function facilityTermsOf(deal: Deal, payees: readonly string[]): FacilityTerms {
  const { firstPaymentAt, fundedAt } = calendarOf(deal);
  const { covenants, auction, reserve } = deal;
  const dateOf = (month: number | undefined) => (month === undefined ? 0n : BigInt(later(fundedAt, month)));
  const datesAt = deal.paymentDates?.map((_, index) => BigInt(paymentAtOf(deal, index)));
  return {
    firstPaymentAt: BigInt(firstPaymentAt),
    ...(datesAt && { datesAt }),
    paysSurplus: true,
    anticipatedRepaymentAt: dateOf(deal.anticipatedRepaymentMonth),
    callableAt: dateOf(deal.callableMonth),
    reserveTargetAssets: assetsOf(reserve.target),
    initialReserveAssets: assetsOf(reserve.initial),
    classes: [...deal.classes.map(seniorTerms), residualTerms(assetsOf(deal.residual.target))],
    fees: deal.fees.map((fee, index) => ({
      payee: payees[index]!,
      collectionsBps: BigInt(fee.collectionsBps),
      fixedAssets: assetsOf(fee.fixed),
      capAssets: assetsOf(fee.cap),
    })),
    covenants: {
      trapDscrBps: BigInt(covenants.trapDscrBps),
      amortiseDscrBps: BigInt(covenants.amortiseDscrBps),
      dscrPeriodCount: covenants.dscrPeriods,
      maxLtvBps: BigInt(covenants.maxLtvBps),
      minCoverageBps: BigInt(covenants.minCoverageBps),
      covenantCureSec: BigInt(covenants.covenantCureDays * DAY_SEC),
      interestCureSec: BigInt(covenants.interestCureDays * DAY_SEC),
    },
    ratchet: [],
    auction: {
      startBps: BigInt(auction.startBps),
      floorBps: BigInt(auction.floorBps),
      durationSec: BigInt(auction.days * DAY_SEC),
    },
    ...stepsOf(deal.classes.length, deal.fees.length, assetsOf(reserve.target) > 0n),
  };
}

function seniorTerms(one: DealClass): ClassTerms {
  const target = assetsOf(one.target);
  return {
    kind: "Senior",
    principalKind: one.principal,
    dayCount: one.dayCount === "30/360" ? "Thirty360" : "Actual360",
    couponBps: BigInt(one.couponBps),
    termMonthCount: one.months,
    callPremiumBps: BigInt(one.callPremiumBps),
    targetAssets: target,
    minimumAssets: target,
    balloonAssets: assetsOf(one.balloon ?? "0"),
    scheduledWad: scheduleOf(one.schedule ?? []),
  };
}

function residualTerms(targetAssets: bigint): ClassTerms {
  const none = { dayCount: "Thirty360", couponBps: 0n, termMonthCount: 0, callPremiumBps: 0n } as const;
  const amounts = { targetAssets, minimumAssets: targetAssets, balloonAssets: 0n, scheduledWad: [] };
  return { kind: "Residual", principalKind: "Sequential", ...none, ...amounts };
}

/** The part of the principal that is left after each date, from the parts that fall due. */
function scheduleOf(parts: readonly string[]): bigint[] {
  const total = parts.reduce((sum, part) => sum + assetsOf(part), 0n);
  let left = total;
  return parts.map((part) => {
    left -= assetsOf(part);
    return (left * WAD) / total;
  });
}

/**
 * The steps in the order of the design: capped fees, interest, reserve, principal, trap or turbo, fees above the cap,
 * residual.
 */
function stepsOf(
  seniorCount: number,
  feeCount: number,
  hasReserve: boolean,
): Pick<FacilityTerms, "performingSteps" | "amortisationSteps" | "enforcementSteps"> {
  const each = (kind: StepKind, count: number): Step[] =>
    Array.from({ length: count }, (_, subjectIndex) => ({ kind, subjectIndex }));
  const one = (kind: StepKind): Step => ({ kind, subjectIndex: 0 });
  const residual: Step = { kind: "Residual", subjectIndex: seniorCount };
  const interest = each("Interest", seniorCount);
  const principal = each("Principal", seniorCount);
  const fees = each("Fee", feeCount);
  const excess = each("FeeExcess", feeCount);
  const reserve = hasReserve ? [one("Reserve")] : [];
  const turbo = [one("Trap"), ...each("Turbo", seniorCount)];
  return {
    performingSteps: [...fees, ...interest, ...reserve, ...principal, ...turbo, ...excess, residual],
    amortisationSteps: [...fees, ...interest, ...principal, ...excess, residual],
    enforcementSteps: [...fees, ...interest.flatMap((step, index) => [step, principal[index]!]), ...excess, residual],
  };
}
