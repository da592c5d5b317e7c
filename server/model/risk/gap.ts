import { agreedDatesOf } from "./cases.ts";
import { totalOf } from "./lettings.ts";
import type { CaseDate, Gap, Pause } from "./reportData.ts";
import { lowestTestOf, scheduledCoverOf } from "./sensitivity.ts";
import { rentMonthCountOf, type LeasePlan, type Start } from "./start.ts";

// Months in which lots bring no rent. One such month can set the lowest cover, or leave no size at all, although a
// lender could lend on the other months and ask for cash to bridge the gap.

/** Why a lot brings no cash in a month, or less than its rent. */
function causeOf({ lease, rents, credits, untilMonth }: LeasePlan, month: number): Pause["cause"] | undefined {
  if (month < lease.startMonth) return "notStarted";
  if (month >= untilMonth) return "ended";
  if (rents[month] === 0) return month < lease.startMonth + lease.months ? "free" : "empty";
  return credits[month]! > 0 ? "prepaid" : undefined;
}

/** Whether a lease brings no cash at all in a month before its end. */
function isPaused({ rents, credits, untilMonth }: LeasePlan, month: number): boolean {
  return month < untilMonth && rents[month]! <= credits[month]!;
}

/** The same lease, but each paused month has the rent and the bills of its next month with rent. */
function withoutPauses(plan: LeasePlan): LeasePlan {
  const { lease, rents, credits } = plan;
  const filled = (amounts: Float64Array) =>
    amounts.map((amount, month) => amounts[rents.findIndex((rent, at) => at >= month && rent > 0)] ?? amount);
  return {
    ...plan,
    lease: { ...lease, startMonth: 0, months: lease.startMonth + lease.months },
    rents: filled(rents),
    credits: credits.map((credit, month) => (isPaused(plan, month) ? 0 : credit)),
    powerBills: filled(plan.powerBills),
    otherBills: filled(plan.otherBills),
  };
}

/**
 * The dates that a gap leaves short of rent, if they set the lowest cover. `paying` does not test a date that has a month
 * without any rent. While other lots pay, it tests the date with the paused rent, so that their own weakness still shows.
 */
export function gapOf(start: Start): (Omit<Gap, "sensitivity"> & { paying: Start }) | undefined {
  const { deal, leases, facility } = start;
  const dates = agreedDatesOf(start);
  const isWithoutRent = (month: number, net: number) =>
    net <= 0
      ? leases.some((plan) => causeOf(plan, month) !== undefined)
      : leases.every((plan) => isPaused(plan, month) || month >= plan.untilMonth);
  const gapMonths = dates.map(({ net }, place) => {
    const from = rentMonthCountOf(start, facility.nextIndex + place - 1);
    const length = rentMonthCountOf(start, facility.nextIndex + place) - from;
    // One lot's pause is a gap, since its rent comes back. The end of one lot's rent is not, while another lot pays.
    return Array.from({ length }, (_, at) => from + at).filter(
      (month) => isWithoutRent(month, net) || leases.some((plan) => isPaused(plan, month)),
    );
  });
  if (gapMonths.flat().length === 0) return undefined;
  const untested = dates.map(({ net }, place) => gapMonths[place]!.some((month) => isWithoutRent(month, net)));
  const pausedRents = agreedDatesOf({ ...start, leases: leases.map(withoutPauses) }).map(({ net }, place) =>
    untested[place] || gapMonths[place]!.length === 0 ? 0 : Math.max(0, Math.round(net - dates[place]!.net)),
  );
  const paying = { ...start, untested, pausedRents };
  const cash = totalOf(shortfallsOf(dates, paying));
  if (cash === 0) return undefined;
  const cover = scheduledCoverOf(paying);
  if (cover === null || cover.net <= 0 || cover.ratio <= lowestTestOf(deal, dates)!.ratio) return undefined;
  const on = dates.filter((_, place) => gapMonths[place]!.length > 0).map((date) => date.on);
  const untestedOn = dates.filter((_, place) => untested[place]).map((date) => date.on);
  const pauses = leases.flatMap((plan) => pausesOf(start, plan, gapMonths.flat()));
  return { paying, on, untestedOn, pausedRents, cash, pauses };
}

/** By date, what the rent of a gap lacks for the bills, the interest and the instalments that are really due. */
export function shortfallsOf(dates: readonly CaseDate[], { untested = [], pausedRents = [] }: Start): number[] {
  return dates.map(({ realService, interest, principal, net }, place) => {
    const lacking = Math.max(0, Math.min(realService, interest + principal) - net);
    return untested[place] ? lacking : Math.min(lacking, pausedRents[place] ?? 0);
  });
}

function pausesOf({ deal }: Start, plan: LeasePlan, months: readonly number[]): Pause[] {
  const pauses: Pause[] = [];
  for (const month of months) {
    const [cause, last] = [causeOf(plan, month), pauses.at(-1)];
    if (cause === undefined) continue;
    if (last?.cause === cause && last.lastMonth === month) last.lastMonth++;
    else pauses.push({ lot: deal.lots[plan.lease.lot]!.name, cause, firstMonth: month + 1, lastMonth: month + 1 });
  }
  return pauses;
}
