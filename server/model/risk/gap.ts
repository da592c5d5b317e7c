import { agreedDatesOf } from "./cases.ts";
import { totalOf } from "./lettings.ts";
import type { CaseDate, Pause } from "./reportData.ts";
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

/** The dates that a gap leaves short of rent, if they set the lowest cover; `paying` tests only the others. */
export function gapOf(start: Start): { paying: Start; pauses: Pause[]; on: string[]; cash: number } | undefined {
  const { deal, leases, facility } = start;
  const dates = agreedDatesOf(start);
  const gapMonths = dates.map(({ net }, place) => {
    const from = rentMonthCountOf(start, facility.nextIndex + place - 1);
    const length = rentMonthCountOf(start, facility.nextIndex + place) - from;
    return Array.from({ length }, (_, at) => from + at).filter((month) => {
      const causes = leases.map((plan) => causeOf(plan, month));
      if (net <= 0) return causes.some((cause) => cause !== undefined);
      // One lot's pause is a gap, since its rent comes back. The end of one lot's rent is not, while another lot pays.
      return leases.some((plan) => isPaused(plan, month)) || causes.every((cause) => cause === "ended");
    });
  });
  const untested = gapMonths.map((months) => months.length > 0);
  const cash = totalOf(shortfallsOf(dates, untested));
  if (cash === 0) return undefined;
  const paying = { ...start, untested };
  const cover = scheduledCoverOf(paying);
  if (cover === null || cover.net <= 0 || cover.ratio <= lowestTestOf(deal, dates)!.ratio) return undefined;
  const on = dates.filter((_, place) => untested[place]).map((date) => date.on);
  return { paying, on, cash, pauses: leases.flatMap((plan) => pausesOf(start, plan, gapMonths.flat())) };
}

/** By date, what the rent of a gap lacks for the bills, the interest and the instalments that are really due. */
export function shortfallsOf(dates: readonly CaseDate[], untested: readonly boolean[]): number[] {
  return dates.map(({ realService, interest, principal, net }, place) =>
    untested[place] ? Math.max(0, Math.min(realService, interest + principal) - net) : 0,
  );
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
