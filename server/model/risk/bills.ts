import { max, min, minus } from "../../protocol/bigints.ts";
import { DAY_SEC } from "../../protocol/seconds.ts";
import { BPS } from "../../protocol/units.ts";
import { costFeeIndexOf, monthlyBudgetOf, operatingFeeIndexOf } from "../deal/budget.ts";
import { defaultCostsOf } from "../deal/costDefaults.ts";
import { amountOf } from "../dealFile.ts";
import { areSeniorsWhole, cutOffAt, dayOf, sumReceipts } from "../facility.ts";
import type { FeeTerms } from "../types.ts";
import { leadCourse } from "./course.ts";
import { plannedRent } from "./lettings.ts";
import { units, type Run } from "./run.ts";
import type { LeasePlan, Start } from "./start.ts";

// The real bills of a path. The contracts pay the operator a share of the rent, and leave any further costs to it. An
// operator without other money must take them from the rent too, and before the lenders, or its GPUs are switched off.

/** The last fee of such a path pays what the operating fee lacks. It has no rate, so the covenant does not count it. */
export const TOP_UP_FEE = { name: "Bills above the fee", fixed: "0", collectionsBps: 0, cap: "999999999999999" };

export interface DateBills {
  readonly billsAssets: bigint;
  /** What the operating fee lacks, and what it leaves. */
  readonly topUpAssets: bigint;
  readonly spareAssets: bigint;
}

export const NO_BILLS: DateBills = { billsAssets: 0n, topUpAssets: 0n, spareAssets: 0n };

/** A lot's bills by month. Without a budget, they are what the operating fee takes of its rent in the leading case. */
export function billsOf(start: Start, plan: LeasePlan): Pick<LeasePlan, "powerBills" | "otherBills" | "powerAtRisk"> {
  const { deal } = start;
  const { lease, rents } = plan;
  const lot = deal.lots[lease.lot]!;
  const scale = amountOf(deal, "0.000001");
  const budget = monthlyBudgetOf(lot, lot.operatingCosts ?? defaultCostsOf(lot.country, deal));
  const powerAtRisk = lease.tripleNet ? 0 : Number(budget.powerAssets * scale);
  if (lot.operatingCosts) {
    const monthly = (assets: bigint) =>
      rents.map((_, month) => (month < lease.startMonth ? 0 : Number(assets * scale)));
    const otherBills = monthly(budget.totalAssets - budget.powerAssets);
    return { powerAtRisk, powerBills: monthly(budget.powerAssets), otherBills };
  }
  const shareBps = operatingFeeIndexOf(deal) < 0 ? (deal.fees[costFeeIndexOf(deal)]?.collectionsBps ?? 0) : 0;
  const lead = leadCourse(start);
  const otherBills = rents.map((_, month) => Math.floor((plannedRent(plan, lead, month) * shareBps) / 10_000));
  return { powerAtRisk, powerBills: plan.powerBills, otherBills };
}

/** What a fee takes of a date's rent before interest. */
export function seniorFeeOf(fee: FeeTerms, rentAssets: bigint): bigint {
  return min(wholeFeeOf(fee, rentAssets), fee.capAssets);
}

function wholeFeeOf({ fixedAssets, collectionsBps }: FeeTerms, rentAssets: bigint): bigint {
  return fixedAssets + (rentAssets * collectionsBps) / BPS;
}

/** Makes the bills of the next date due, as far as its operating fee will not pay them. */
export function chargeBills(run: Run): DateBills {
  const { facility, start } = run;
  const day = dayOf(cutOffAt(facility));
  const index = costFeeIndexOf(start.deal);
  const fee = facility.terms.fees[index];
  let billsAssets = takeBills(run, Number(day));
  let feeAssets = 0n;
  if (fee !== undefined) {
    const receipts = facility.receipts.filter(({ dayIndex }) => dayIndex <= day);
    const rentAssets = sumReceipts(receipts, "rent");
    feeAssets = seniorFeeOf(fee, rentAssets);
    if (operatingFeeIndexOf(start.deal) < 0) billsAssets = max(feeAssets, billsAssets + fee.fixedAssets);
    // A fee above its cap would otherwise pay the same bills again, after the debt.
    facility.fees[index]!.dueAssets -= minus(min(billsAssets, wholeFeeOf(fee, rentAssets)), feeAssets);
  }
  const topUpAssets = minus(billsAssets, feeAssets);
  facility.fees.at(-1)!.dueAssets += topUpAssets;
  return { billsAssets, topUpAssets, spareAssets: minus(feeAssets, billsAssets) };
}

/** What the date's operating fee has left the operator after the bills, as far as it was paid. */
export function spareOf({ start, facility }: Run, { spareAssets }: DateBills): bigint {
  return spareAssets === 0n ? 0n : minus(spareAssets, facility.fees[costFeeIndexOf(start.deal)]!.dueAssets);
}

/** The bills of the months that have ended by a day. After its last letting, a lot is kept only while it secures debt. */
function takeBills(run: Run, day: number): bigint {
  const { start, course, facility, tenancies, unbilled } = run;
  let total = 0;
  while (unbilled.length > 0 && start.endsAt[unbilled[0]!.month]! / DAY_SEC <= day) {
    const { lot, month, isLet } = unbilled.shift()!;
    const { untilMonth, otherBills, powerBills, powerAtRisk } = tenancies[lot]!.plan;
    if (month >= untilMonth) {
      if (areSeniorsWhole(facility)) continue;
      run.lotMonths?.push({ lot, month, isLet });
    }
    total += otherBills[month]!;
    if (isLet) total += powerBills[month]! + powerAtRisk * ((course.powerPrice?.(month) ?? 1) - 1);
  }
  return units(total);
}
