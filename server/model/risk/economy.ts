import { min, sum } from "../../protocol/bigints.ts";
import { YEAR_SEC } from "../../protocol/seconds.ts";
import { BPS, RAY } from "../../protocol/units.ts";
import { pastDateCountOf } from "../deal/assumedTerms.ts";
import { amountOf, type Deal } from "../dealFile.ts";
import { cutOffAt, dayOf, paymentAt } from "../facility.ts";
import { ceilDiv, leftAfter } from "../schedule.ts";
import { reserveDue } from "../steps.ts";
import { billsOf, TOP_UP_FEE } from "./bills.ts";
import { totalOf } from "./lettings.ts";
import { openDeal, type Start } from "./start.ts";
import { bookOf } from "./value.ts";

/**
 * A deal as its lenders would fare: it pays its real bills, and follows the file's assumptions. `alike` is the same deal
 * with another debt, and only saves time.
 */
export function economyOf(deal: Deal, alike?: Start): Start {
  const opened = openDeal(deal, [...deal.fees, TOP_UP_FEE], alike?.allMoments);
  const start = deal.asOf === undefined ? atClosing(opened) : atAsOfDate(opened);
  return { ...start, paysBills: true, leases: start.leases.map((plan) => ({ ...plan, ...billsOf(start, plan) })) };
}

/** The equity pays the upfront fees, and prepayments take the place of some of its money. */
function atClosing(start: Start): Start {
  const { deal, facility, stakes } = start;
  let upfrontFees = 0;
  for (const [index, { upfrontFeeBps = 0 }] of deal.classes.entries()) {
    const book = facility.classes[index]!;
    const feeAssets = (book.raisedAssets * BigInt(upfrontFeeBps)) / BPS;
    book.unclaimedAssets += feeAssets;
    upfrontFees += Number(feeAssets);
  }
  const prepayment = Number(sum(deal.leases.map((lease) => amountOf(deal, lease.prepayment?.amount ?? "0"))));
  return { ...start, prepayment, upfrontFees, ...stakesOf(start, stakes.at(-1)! - prepayment, upfrontFees) };
}

/** The deal after the last payment date that has passed. Each tranche has its balance at stake, and the equity its book value. */
function atAsOfDate(start: Start): Start {
  const { deal, facility, endsAt, leases } = start;
  const count = pastDateCountOf(deal);
  const fundedAt = count === 0 ? start.fundedAt : Number(paymentAt(facility, count - 1));
  const cutOffDay = count === 0 ? 0n : dayOf(cutOffAt({ ...facility, nextIndex: count - 1 }));
  const firstMonth = endsAt.findIndex((endAt) => dayOf(BigInt(endAt)) > cutOffDay);
  const debtAssets = setBalances(start, count);
  const nextAt = start.moments.filter(({ kind }) => kind === "date")[count]!.at;
  const moments = start.moments.filter((one) => (one.kind === "invoice" ? one.month >= firstMonth : one.at >= nextAt));
  const years = moments.flatMap((one) => (one.kind === "date" ? (one.dueAt - fundedAt) / YEAR_SEC : []));
  const prepayment = totalOf(leases.map(({ credits }) => totalOf(credits.subarray(firstMonth))));
  const hardware = totalOf(deal.lots.map((lot) => bookOf(deal, lot, fundedAt)));
  return {
    ...start,
    fundedAt,
    firstMonth,
    moments,
    years: Float64Array.of(0, ...years),
    prepayment,
    ...stakesOf(start, hardware + Number(facility.reserveAssets - debtAssets) - prepayment),
  };
}

/** Sets the books as so many dates have left them, and returns the debt. Later instalments scale with a balance. */
function setBalances({ deal, facility }: Start, dateCount: number): bigint {
  facility.nextIndex = dateCount;
  for (const book of facility.classes) {
    book.unclaimedAssets = 0n;
    book.principalPaidAssets = 0n;
  }
  let debtAssets = 0n;
  for (const [index, { balance }] of deal.classes.entries()) {
    const book = facility.classes[index]!;
    const plannedAssets = leftAfter(book.schedule, dateCount - 1);
    const assets = balance === undefined ? plannedAssets : amountOf(deal, balance);
    if (plannedAssets > 0n) book.schedule = { ...book.schedule, scaleRay: ceilDiv(assets * RAY, plannedAssets) };
    book.raisedAssets = assets;
    book.outstandingAssets = assets;
    debtAssets += assets;
  }
  const { balance } = deal.reserve;
  const usualAssets = min(facility.reserveAssets, reserveDue(facility.terms, debtAssets));
  facility.reserveAssets = balance === undefined ? usualAssets : amountOf(deal, balance);
  return debtAssets;
}

/** An equity without a stake counts as one token, so that no ratio divides by zero. */
function stakesOf({ deal, facility }: Start, equity: number, fees = 0): Pick<Start, "stakes" | "hasStake"> {
  const token = Number(amountOf(deal, "1"));
  const seniors = facility.classes.slice(0, -1).map(({ raisedAssets }) => Number(raisedAssets));
  // Used hardware less the debt is a small difference of two large figures, and no money that anybody paid in.
  const isUsed = deal.asOf !== undefined || (deal.ownership === "loan" && deal.lots.some((lot) => lot.ageMonths));
  return { stakes: [...seniors, Math.max(token, equity) + fees], hasStake: equity > token && !isUsed };
}
