import { min } from "../../protocol/bigints.ts";
import { NO_NOTICE_SEC } from "../../protocol/leaseTerms.ts";
import { areStepsGentle } from "../../protocol/leasing/rentSteps.ts";
import { DAY_SEC, YEAR_SEC } from "../../protocol/seconds.ts";
import { BPS } from "../../protocol/units.ts";
import { dayOf } from "../deal/dates.ts";
import { EXTRA_MONTHS } from "../deal/letting.ts";
import type { DealCurrency, DealLease, DealLot } from "../deal/types.ts";
import { decimalOf, groupedOf } from "../dealFigures.ts";
import { periodStartAt, rentAt } from "../lease.ts";
import type { LockedDeposit } from "./forecast.ts";
import { bookValueAt, type Collateral } from "./loanValue.ts";
import { AWAITED_DUE_SEC, INVOICE_SEC, type Letting } from "./rents.ts";

// Writes a registered lot and what is left of its lease as the deal file of a loan. A file's lease begins with the deal,
// so its months end a few weeks after the real ones. Each payment date still gets the rent of exactly one month.

/** The usual terms. They are assumptions: the issuer and the investors decide whether they accept them. */
export const LOAN_TERMS = {
  couponBps: 1_000,
  /** The loan is sized to this cover, so that a service credit of a tenth still passes the covenant. */
  dscrBps: 13_500,
  trapDscrBps: 11_500,
  /** Of the book value on the closing day. */
  ltvBps: 7_000,
  /** The covenant, on the value after haircuts. The loan is sized to 100 % of that value. */
  maxLtvBps: 12_000,
  minCoverageBps: 8_000,
  minEvidenceClass: 2,
  reserveMonths: 3,
  minMonths: 6,
  usualMonths: 60,
  /** Time for the issuer's delay, the administrator's, and then the raise. */
  leadDays: 12,
  /** The cover has room for the interest of a raise that ends this much before its day. */
  earlyDays: 14,
};

/** A lot and its take-or-pay lease, as the chain has them. */
export interface LeasedLot {
  readonly lotId: bigint;
  readonly leaseId: bigint;
  readonly lot: Pick<DealLot, "model" | "tdpW" | "gpuCount" | "country" | "evidenceClass">;
  /** In the lease's token. */
  readonly costAssets: bigint;
  readonly currency: Pick<DealCurrency, "code" | "decimals"> & Partial<DealCurrency>;
  readonly collateral: Collateral;
  readonly lease: Letting;
  readonly clauses: Pick<
    DealLease,
    "lessee" | "bucket" | "lateFeeBps" | "cureDays" | "tripleNet" | "sla" | "efficiencyCreditBps" | "documentHash"
  >;
  /** The lessee's deposit. */
  readonly depositAssets: bigint;
  readonly lockedDeposit: LockedDeposit;
  /** What the lessee still has to pay of its invoices. */
  readonly unpaidAssets: bigint;
  /** When the evidence that a loan needs expires; null if the lot lacks it. */
  readonly attestedUntilAt: bigint | null;
  readonly isRated: boolean;
}

/** The day on which a loan is drawn, and the lease's month that runs then. */
export interface Closing {
  readonly dayAt: number;
  readonly first: number;
}

export interface LoanChoices {
  readonly principalAssets: bigint;
  readonly months: number;
  readonly couponBps: number;
  readonly reserveMonths: number;
  /** The operator's own prices, in place of the assumed ones. */
  readonly operatingCosts: { readonly powerPerKWh?: string; readonly colocationPerKWMonth?: string };
}

/**
 * The last day for a closing after a lease month's start. It leaves a week to draw before that month is invoiced. With a
 * cut-off it is earlier, to keep the next rent out of a date.
 */
const [LAST_DAY, LAST_CUT_DAY] = [21, 9];
const SHORTEST_MONTH_DAYS = 28;

/**
 * The first day from a time on that suits a closing; undefined if the lease ends before. The running month must have
 * rent. A facility refuses a draw while an invoice is open, so a prompt lessee's last one must be due by then.
 */
export function closingOf(lease: Letting, fromAt: number): Closing | undefined {
  const midnightFrom = (timeAt: number | bigint) => Math.ceil(Number(timeAt) / DAY_SEC) * DAY_SEC;
  const isPrompt = lease.dueSec <= AWAITED_DUE_SEC;
  for (let first = lease.settledCount; first < lease.periodCount; first++) {
    if (rentAt(lease, first) === 0n) continue;
    const monthAt = midnightFrom(periodStartAt(lease, first));
    const paidSec = first === 0 ? 0n : INVOICE_SEC + (isPrompt ? lease.dueSec : 0n);
    const lastAt = monthAt + (isPrompt ? LAST_DAY : LAST_CUT_DAY) * DAY_SEC;
    for (let dayAt = midnightFrom(Math.max(fromAt, monthAt + Number(paidSec))); dayAt <= lastAt; dayAt += DAY_SEC)
      if (new Date(dayAt * 1000).getUTCDate() <= SHORTEST_MONTH_DAYS) return { dayAt, first };
  }
  return undefined;
}

export function loanFileOf(leased: LeasedLot, closing: Closing, choices: LoanChoices): object {
  const { lotId, lot, currency, collateral, lease, clauses } = leased;
  const written = (assets: bigint) => decimalOf(assets / 10n ** BigInt(currency.decimals - 6));
  const { rentAssets, steps, isLowered } = rentsFrom(lease, closing.first);
  const { purchaseAssets, renewalPeriodCount, minPeriodCount, noticeSec, terminationFeeAssets } = lease.terms.exit;
  const months = monthsLeftOf(lease, closing);
  const firmMonths = Math.min(months, Math.max(0, minPeriodCount - closing.first));
  const addedCount = countRenewable(lease);
  // The draw tests the whole lease with its renewal, beyond the months that a file can have.
  const unwrittenMonths = lease.terms.periodCount + renewalPeriodCount - closing.first - months;
  return {
    name: `loan-on-lot-${lotId}`,
    title: `Loan on lot ${lotId}`,
    about: aboutOf(leased, closing, isLowered),
    ownership: "loan",
    currency,
    start: dayOf(closing.dayAt),
    termMonths: choices.months,
    lots: [
      {
        name: `Lot ${lotId}`,
        ...lot,
        cost: written(leased.costAssets),
        // A file takes its lots for new, so the curve starts at this lot's age.
        residualBps: collateral.residualBps
          .slice(0, 21)
          .map((_, year) => bookValueAt(collateral, closing.dayAt + year * YEAR_SEC))
          .map((value) => Math.floor((10_000 * value) / collateral.cost)),
        lease: {
          ...clauses,
          ...(!leased.isRated && { unrated: true }),
          rent: written(rentAssets),
          ...(steps.length > 0 && { steps }),
          months,
          dueDays: Math.ceil(Number(lease.dueSec) / DAY_SEC),
          deposit: written(leased.depositAssets),
          ...(purchaseAssets > 0n && { purchase: written(purchaseAssets) }),
          // Without an exit, a file's option would cost the last rent too.
          ...((firmMonths < months || purchaseAssets > 0n) && {
            exit: { firmMonths, noticeDays: countNoticeDays(noticeSec), fee: written(terminationFeeAssets) },
          }),
          ...(addedCount > 0 && {
            renewal: { months: addedCount, rentBps: Number(lease.terms.exit.renewalRentBps) },
          }),
        },
      },
    ],
    ...(!clauses.tripleNet && { operatingCosts: choices.operatingCosts }),
    classes: [{ name: "A", principal: written(choices.principalAssets), couponBps: choices.couponBps }],
    reserveMonths: choices.reserveMonths,
    covenants: {
      trapDscrBps: LOAN_TERMS.trapDscrBps,
      maxLtvBps: LOAN_TERMS.maxLtvBps,
      minCoverageBps: LOAN_TERMS.minCoverageBps,
    },
    callableMonth: 1,
    letting: { extraMonths: Math.max(EXTRA_MONTHS, unwrittenMonths) },
  };
}

/** The months of a lease from the closing on, as far as a file can have them. */
export function monthsLeftOf({ periodCount }: Letting, { first }: Closing): number {
  return Math.min(120, periodCount - first);
}

/** The months that a lessee can still add. */
export function countRenewable({ terms, periodCount }: Letting): number {
  return Math.max(0, terms.periodCount + terms.exit.renewalPeriodCount - periodCount);
}

/** A notice as a file has it, in whole days and at most the longest that a lessee can give. */
export function countNoticeDays(noticeSec: bigint | number): number {
  return Math.min(366, Math.floor(Number(noticeSec) / DAY_SEC));
}

/** The rents to come. A step soon after the closing is too steep for a file, which then has the lowest rent throughout. */
function rentsFrom(lease: Letting, first: number) {
  const rents = Array.from({ length: Math.min(120, lease.periodCount - first) }, (_, at) => rentAt(lease, first + at));
  const steps = rents
    .map((assets, fromMonth) => ({ fromMonth, rentBps: Number((assets * BPS) / rents[0]!) }))
    .filter(({ fromMonth }) => fromMonth > 0 && rents[fromMonth] !== rents[fromMonth - 1]);
  const isGentle = areStepsGentle(steps.map(({ fromMonth, rentBps }) => ({ fromPeriodIndex: fromMonth, rentBps })));
  return isGentle && steps.length <= 10
    ? { rentAssets: rents[0]!, steps, isLowered: false }
    : { rentAssets: rents.reduce(min), steps: [], isLowered: true };
}

/** What lenders must know of the lease, in words. */
function aboutOf(
  { lotId, leaseId, lease, currency, isRated }: LeasedLot,
  { first }: Closing,
  isLowered: boolean,
): string {
  const { minPeriodCount, noticeSec, purchaseAssets } = lease.terms.exit;
  const firmUntil = dayOf(Number(periodStartAt(lease, minPeriodCount)));
  return [
    `The operator of lot ${lotId} borrows against it and months ${first + 1} to ${lease.periodCount} of lease ${leaseId}.`,
    !isRated && "The lessee is unrated or related, so its rent does not raise the collateral's value on the chain.",
    minPeriodCount < lease.periodCount && noticeSec < NO_NOTICE_SEC && `The lessee may leave from ${firmUntil}.`,
    purchaseAssets > 0n &&
      `The lessee may buy the lot for ${groupedOf(purchaseAssets / 10n ** BigInt(currency.decimals - 6))} ${currency.code} from ${firmUntil}. That price then replaces the lot and its rent.`,
    isLowered && "The rent changes in steps, and is written at its lowest.",
  ]
    .filter((sentence) => sentence !== false)
    .join(" ");
}
