import { max, min, minus, sum } from "../../protocol/bigints.ts";
import { dscrBpsOf, ltvBpsOf } from "../../protocol/cover.ts";
import { BPS, DAY_SEC } from "../../protocol/units.ts";
import { monthlyBudgetOf } from "../deal/budget.ts";
import { makeOffer } from "../deal/gap.ts";
import { raiseEndOf } from "../deal/raiseEnd.ts";
import { amountOf, drawsOf, parseDeal, type Deal } from "../dealFile.ts";
import { calendarOf, facilityTermsOf } from "../dealTerms.ts";
import { findGaplessDebt, measureOfferedGap } from "../debtLimits.ts";
import * as model from "../facility.ts";
import { leaseEndAt, periodStartAt, rentAt } from "../lease.ts";
import { forecast } from "./forecast.ts";
import { LOAN_TERMS, loanFileOf, type Closing, type LeasedLot, type LoanChoices } from "./loanFile.ts";
import { bookValueAt, leastValueOf } from "./loanValue.ts";
import { offerLeasedLot } from "./offeredLot.ts";
import { INVOICE_SEC, leaseRents, WAIT_SEC, type Letting } from "./rents.ts";

// Sizes a loan on one leased lot, and runs it on the model with the lease's real months (docs/reference/methods.md).

const OPERATOR = "operator";
/** A loan is a multiple of this many tokens. The smallest one is run to find the largest. */
const STEP = 100n;

type Sizing = Omit<LoanChoices, "principalAssets" | "reserveMonths">;
export type Loan = ReturnType<typeof loanOf>;

/** The largest principal by the debt service cover, and by the loan to value and the gap. Each holds on every date. */
export function loanLimitsOf(leased: LeasedLot, closing: Closing, sizing: Sizing) {
  const { collateral, lease, currency } = leased;
  const stepAssets = STEP * 10n ** BigInt(currency.decimals);
  const step = Number(stepAssets);
  if (leased.costAssets <= stepAssets) return { byCoverAssets: 0n, byValueAssets: 0n };
  const file = loanFileOf(leased, closing, { ...sizing, principalAssets: stepAssets, reserveMonths: 0 });
  const { deal, dates, netRentOf } = run(leased, closing, file, stepAssets);
  const netPart = 1 - deal.fees.reduce((bps, fee) => bps + fee.collectionsBps, 0) / 10_000;
  let byCover = Infinity;
  let byValue = (bookValueAt(collateral, closing.dayAt) * LOAN_TERMS.ltvBps) / 10_000 / step;
  for (const [index, date] of dates.slice(0, sizing.months).entries()) {
    const netAssets = (netRentOf(date) * BPS) / BigInt(LOAN_TERMS.dscrBps);
    byCover = Math.min(byCover, Number(netAssets) / Number(max(1n, date.paymentAssets)));
    // The debt is highest just before a date is run, and months that are invoiced by then have left the value.
    const timeAt = date.dueAt + WAIT_SEC;
    const owed = Number(date.owedAssets + date.paymentAssets + date.interestAssets / 2n);
    for (let first = closing.first + index; periodStartAt(lease, first) <= timeAt; first++)
      byValue = Math.min(byValue, leastValueOf(collateral, lease, { first, timeAt: Number(timeAt), netPart }) / owed);
  }
  const assetsOf = (count: number) => BigInt(Math.floor(count)) * stepAssets;
  return {
    byCoverAssets: assetsOf(byCover),
    byValueAssets: lowerToGapless(leased, closing, sizing, assetsOf(byValue)),
  };
}

/** The largest loan up to this principal that has no gap. */
function lowerToGapless(leased: LeasedLot, closing: Closing, sizing: Sizing, principalAssets: bigint): bigint {
  if (principalAssets === 0n) return 0n;
  const file = loanFileOf(leased, closing, { ...sizing, principalAssets, reserveMonths: LOAN_TERMS.reserveMonths });
  const deal = parseDeal("the loan", file).content;
  const fundedAt = BigInt(raiseEndOf(deal));
  const filed = makeOffer(deal);
  // The application is judged by its file, and the creation by the chain.
  const real = {
    ...filed,
    fundedAt,
    lots: [offerLeasedLot(leased.collateral, leased.lease, leased.isRated, fundedAt)],
  };
  const limits = [filed, real].filter((offer) => measureOfferedGap(offer).assets > 0n).map(findGaplessDebt);
  const assets = limits.reduce(min, principalAssets);
  return assets - (assets % (STEP * 10n ** BigInt(leased.currency.decimals)));
}

/** A loan's deal file, and what it pays if it is drawn at noon of its closing day. An application has its `file` already. */
export function loanOf(
  leased: LeasedLot,
  closing: Closing,
  sizing: Sizing,
  principalAssets: bigint,
  file = loanFileOf(leased, closing, { ...sizing, principalAssets, reserveMonths: LOAN_TERMS.reserveMonths }),
) {
  const { deal, dates, netRentOf, rateBps, allInRateBps } = run(leased, closing, file, principalAssets);
  const repaying = dates.slice(0, sizing.months);
  const covers = repaying.map((date) => BigInt(dscrBpsOf(netRentOf(date), max(1n, date.paymentAssets))!));
  const bookAssets = BigInt(Math.floor(bookValueAt(leased.collateral, closing.dayAt)));
  const closingAt = BigInt(calendarOf(deal).fundedAt);
  const receivedAssets = principalAssets - amountOf(deal, deal.reserve.initial);
  return {
    file,
    closingAt,
    /** From then on the loan can be paid off. An earlier draw does not bring it forward. */
    callableAt: facilityTermsOf(
      deal,
      deal.fees.map(() => OPERATOR),
    ).callableAt,
    /** The last whole day before the rent of the first date can be invoiced. */
    lastDrawAt: periodStartAt(leased.lease, closing.first + 1) - DAY_SEC,
    openInvoices: openInvoicesOf(leased, closing, closingAt),
    monthCount: sizing.months,
    couponBps: sizing.couponBps,
    principalAssets,
    reserveAssets: amountOf(deal, deal.reserve.initial),
    /** The draw, less the one token that the borrower pays for the residual class. */
    receivedAssets,
    /** Without the performance deposit. */
    rateBps,
    interestAssets: sum(dates.map(({ interestAssets }) => interestAssets)),
    dscrBps: covers.reduce(min),
    bookAssets,
    ltvBps: BigInt(ltvBpsOf(principalAssets, bookAssets)!),
    lienEndAt: lienEndOf(leased.lease, repaying.at(-1)!.dueAt),
    operatingCosts: deal.lots[0]!.operatingCosts ?? null,
    dates,
    depositAssets: leased.lockedDeposit.assets,
    /** Negative if the deposit is more than the draw. */
    netCashAssets: receivedAssets - leased.lockedDeposit.assets,
    allInRateBps,
  };
}

/** When a punctual lessee has paid its last invoice, and the last instalment can be paid. */
export function lienEndOf(lease: Letting, maturityAt: bigint): bigint {
  return max(maturityAt, leaseEndAt(lease) + INVOICE_SEC + lease.dueSec);
}

/** The invoices that are open at the closing, if the lessee pays each on its last day and the oldest first. */
function openInvoicesOf({ lease, unpaidAssets }: LeasedLot, { first }: Closing, closingAt: bigint) {
  let owedAssets = unpaidAssets - lease.escrowAssets;
  for (let month = lease.settledCount; month < first; month++) owedAssets += rentAt(lease, month);
  const open: bigint[] = [];
  for (let month = first - 1; month >= 0 && periodStartAt(lease, month + 1) + lease.dueSec > closingAt; month--) {
    const assets = min(rentAt(lease, month), owedAssets - sum(open));
    if (assets > 0n) open.push(assets);
  }
  return { count: open.length, assets: sum(open) };
}

function run(leased: LeasedLot, closing: Closing, file: object, loanAssets: bigint) {
  const { lease } = leased;
  const deal = parseDeal("the loan", file).content;
  const nowAt = BigInt(calendarOf(deal).fundedAt);
  let { escrowAssets } = lease;
  for (let month = lease.settledCount; month < closing.first; month++)
    escrowAssets = minus(escrowAssets, rentAt(lease, month));
  const expected = forecast(drawnFacility(deal, nowAt), {
    lotId: "0",
    operator: OPERATOR,
    nowAt,
    letUntilAt: leaseEndAt(lease),
    leaseRents: leaseRents({ ...lease, settledCount: closing.first, escrowAssets }, nowAt),
    reletRents: [],
    otherRents: [],
    heldShares: amountOf(deal, deal.residual.target),
    deposit: leased.lockedDeposit,
  });
  let owedAssets = loanAssets;
  const dates = expected.dates.map(({ dueAt, rentAssets, interestAssets, principalAssets, backAssets }, index) => ({
    dueAt,
    rentAssets,
    interestAssets,
    paymentAssets: interestAssets + principalAssets,
    /** All that the operator gets, with the fee for its costs. */
    backAssets,
    costsAssets: expected.ownFeesAssets[index]!,
    owedAssets: (owedAssets -= principalAssets),
  }));
  const lot = deal.lots[0]!;
  const scale = 10n ** BigInt(leased.currency.decimals - 6);
  const budgetAssets = lot.operatingCosts ? monthlyBudgetOf(lot, lot.operatingCosts).totalAssets * scale : 0n;
  // The fee is a share of rent, so it is below the costs in a month of low rent.
  const netRentOf = (date: (typeof dates)[number]) => minus(date.rentAssets, max(date.costsAssets, budgetAssets));
  return { deal, dates, netRentOf, rateBps: expected.rateBps, allInRateBps: expected.allInRateBps };
}

function drawnFacility(deal: Deal, nowAt: bigint): model.Facility {
  const terms = facilityTermsOf(
    deal,
    deal.fees.map(() => OPERATOR),
  );
  const facility = model.openFacility(terms);
  terms.classes.forEach(({ targetAssets }, index) => model.subscribe(facility, index, "holder", targetAssets));
  model.startFunding(facility, nowAt);
  model.draw(facility, "0", amountOf(deal, deal.lots[0]!.cost), drawsOf(deal)[0]!);
  model.startPerforming(facility, nowAt);
  return facility;
}
