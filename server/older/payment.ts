import { cashAssets, type Facility } from "../model/facility.ts";
import {
  areSeniorsMature,
  duesOf,
  isAccelerated,
  paySteps,
  plannedAssets,
  runList,
  type PaidSteps,
} from "../model/steps.ts";
import { min, minus, sum } from "../protocol/bigints.ts";

// How an older facility pays its list of steps. A late date borrows from the money of later dates, the price of a lot
// counts against the next instalments, and nothing falls due because all lots are gone.

/** The parts of the collections that a date treats differently. */
export interface DateMoney {
  /** The prices of lots that belong to this date. */
  readonly saleAssets: bigint;
  /** All that belongs to later dates. */
  readonly laterAssets: bigint;
  /** The part of that which belongs to no date that has come yet. */
  readonly spareAssets: bigint;
  /** What earlier dates took from the money of later dates. */
  readonly takenAssets: bigint;
}

/**
 * Pays the cash of date k down the list for the facility's state. If it is not enough for the steps down to the last
 * Principal, spare money pays the difference. If there is more than that, the surplus first gives back what was taken.
 */
export function runSteps(facility: Facility, index: number, dueAt: bigint, money: DateMoney): PaidSteps {
  const basis = { dueAt, isAllDue: areSeniorsMature(facility, index), staysAssets: staysOf(facility, index, money) };
  const { steps, dueAssets } = duesOf(facility, basis);
  const own = cashAssets(facility) - money.laterAssets;
  const needed = sum(dueAssets.slice(0, steps.findLastIndex(({ kind }) => kind === "Principal") + 1));
  const borrowed = min(money.spareAssets, minus(needed, own)) - min(money.takenAssets, minus(own, needed));
  const { paidAssets, keptAssets } = runList(facility, { steps, dueAssets }, own + borrowed, basis);
  paySteps(facility, steps, paidAssets, keptAssets);
  facility.collectionsAssets = money.laterAssets - borrowed;
  return { steps, dueAssets, paidAssets };
}

/** The principal that the date may leave outstanding in each class. Sales lower it, in the most senior class first. */
function staysOf(facility: Facility, index: number, { saleAssets }: DateMoney): bigint[] {
  let sales = saleAssets;
  const stays: bigint[] = [];
  for (const { outstandingAssets } of facility.classes) {
    const without = isAccelerated(facility) ? 0n : min(outstandingAssets, plannedAssets(facility, index, stays));
    const sold = min(sales, without);
    sales -= sold;
    stays.push(without - sold);
  }
  return stays;
}
