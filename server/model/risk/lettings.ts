import { DAY_SEC } from "../../protocol/seconds.ts";
import { amountOf, countFirmMonths } from "../dealFile.ts";
import { RUN_LAG_SEC } from "../dealTerms.ts";
import { receive } from "../facility.ts";
import type { Course } from "./course.ts";
import { receiptOf, type Run, type Tenancy } from "./run.ts";
import type { LeasePlan } from "./start.ts";
import type { HeldLot } from "./value.ts";

// What lessees do on a path (docs/rules/leases.md). Each pays on its last day, and uses an option only if that pays.

/** A payment date waits for rent that is paid within this time after its month. */
const WAIT_SEC = 15 * DAY_SEC;
/** With more days to pay than these, even late rent belongs to its month's end. */
const PROMPT_DAYS = 11;

/** Invoices a month of a lot. */
export function invoice(run: Run, tenancy: Tenancy, month: number): void {
  const { start, course, facility } = run;
  const { lease, lotId, untilMonth } = tenancy.plan;
  if (month < lease.startMonth || !facility.lots.has(lotId)) return;
  const lotMonth = { lot: lease.lot, month, isLet: hasLessee(run, tenancy, month) };
  if (month < untilMonth) run.lotMonths?.push(lotMonth);
  if (start.paysBills) run.unbilled.push(lotMonth);
  if (!lotMonth.isLet) return;
  const rent = afterCredit(tenancy, month, plannedRent(tenancy.plan, course, month, tenancy.level));
  if (month >= tenancy.stopMonth && rent > 0) {
    stop(run, tenancy, month);
    return;
  }
  const endAt = start.endsAt[month]!;
  const paidAt = endAt + RUN_LAG_SEC + lease.dueDays * DAY_SEC;
  const receipt = receiptOf("rent", rent, endAt);
  if (paidAt < endAt + WAIT_SEC) receive(facility, receipt);
  else run.coming.push({ at: paidAt, lotId, receipt });
  if (month === tenancy.plan.option.month) weighOption(run, tenancy, month);
}

/** The first month of the deal after a lot's own lease. */
function endMonthOf({ lease }: LeasePlan): number {
  return lease.startMonth + lease.months;
}

/** The first month of the deal that a lot's own lessee can leave. */
function findFirmEnd({ lease }: LeasePlan): number {
  return lease.startMonth + countFirmMonths(lease);
}

function hasLessee(run: Run, tenancy: Tenancy, month: number): boolean {
  const { plan } = tenancy;
  if (month >= endMonthOf(plan)) {
    if (plan.rents[month] === 0) return false;
    // Like any other letting, the hourly sales after a lease cannot begin in enforcement.
    const isFirst = month === plan.untilMonth - plan.lease.reletting!.months;
    if (isFirst && run.facility.state === "Enforcement") tenancy.freeMonth = Infinity;
  }
  return tenancy.freeMonth === undefined || relet(run, tenancy, month);
}

/**
 * A month's rent before any credit; `level` is that of a later lessee. A metered lessee owes nothing for hours that it
 * buys elsewhere, so it pays no more than the market asks. Nor does a lessee that is free to leave.
 */
export function plannedRent(plan: LeasePlan, course: Course, month: number, level?: number): number {
  const agreed = plan.rents[month]!;
  const paid = course.paid(month);
  if (plan.lease.pricing === "TakeOrPay" && month < findFirmEnd(plan))
    return (level === undefined ? agreed : Math.min(agreed, plan.baseRent * level)) * paid;
  return agreed * course.use() * Math.min(1, level ?? 1, course.rent(month) * course.exchange(month)) * paid;
}

/** The cash of a month's rent. Only the lessee that has prepaid gets a credit, and only during its lease. */
function afterCredit(tenancy: Tenancy, month: number, rent: number): number {
  if (tenancy.level !== undefined || month >= endMonthOf(tenancy.plan)) return rent;
  const credit = tenancy.credit + tenancy.plan.credits[month]!;
  tenancy.credit = Math.max(0, credit - rent);
  return Math.max(0, rent - credit);
}

/** What the lot's own lease asks in cash for these months, if so much of its hours is used. Only firm months count. */
function owedFor(plan: LeasePlan, fromMonth: number, untilMonth = Infinity, used = 1): number {
  const total = (amounts: Float64Array) =>
    totalOf(amounts.subarray(fromMonth, Math.min(untilMonth, findFirmEnd(plan))));
  return Math.max(0, total(plan.rents) * used - total(plan.credits));
}

/** The lessee stops paying. Its deposit pays the open invoices and then damages; nothing else is recovered. */
function stop({ start, coming }: Run, tenancy: Tenancy, month: number): void {
  const { lease, lotId } = tenancy.plan;
  const at = start.endsAt[month]! + RUN_LAG_SEC + (lease.dueDays + lease.cureDays) * DAY_SEC;
  const endedCount = start.endsAt.filter((endAt) => endAt < at).length;
  tenancy.freeMonth = Math.max(endedCount + 1, month + 1 + start.deal.paths.reletMonths);
  if (tenancy.level !== undefined) return;
  tenancy.defaultAt = at;
  const deposit = Number(amountOf(start.deal, lease.deposit));
  const used = lease.pricing === "Metered" ? start.deal.operation.allocatedBps / 10_000 : 1;
  const rent = Math.min(deposit, owedFor(tenancy.plan, month, endedCount, used));
  const damages = lease.pricing === "Metered" ? 0 : Math.min(deposit - rent, owedFor(tenancy.plan, endedCount));
  coming.push(
    { at, lotId, receipt: receiptOf("rent", rent, lease.dueDays > PROMPT_DAYS ? start.endsAt[month]! : at) },
    { at, lotId, receipt: receiptOf("price", damages, at) },
  );
}

/** Lets an empty lot for the rest of its lease, if its time has come. No lot can be let in enforcement. */
function relet({ start, course, facility, happenings }: Run, tenancy: Tenancy, month: number): boolean {
  if (month < tenancy.freeMonth! || course.nextLesseeMonths === undefined || facility.state === "Enforcement")
    return false;
  tenancy.freeMonth = undefined;
  tenancy.level = (course.rent(month) * course.exchange(month) * start.deal.paths.reletRentBps) / 10_000;
  tenancy.stopMonth = month + course.nextLesseeMonths(tenancy.plan.lesseeIndex);
  happenings.push({ kind: "relet", at: start.endsAt[month - 1]!, amount: 0 });
  return true;
}

/** Only the option of a listed lease can be used: one that is take-or-pay, the deal's own, and paid in full. */
function weighOption({ start, course, facility, happenings }: Run, { plan, level }: Tenancy, month: number): void {
  const { lease, lotId, strike } = plan;
  if (strike === Infinity || lease.pricing === "Metered" || level !== undefined || course.paid(month) < 1) return;
  const [at, amount] = [start.endsAt[month]!, plan.option.price];
  const isBought = course.resale(month) * course.exchange(month) >= strike;
  happenings.push({ kind: isBought ? "bought" : "declined", at, amount });
  if (!isBought) return;
  receive(facility, receiptOf("price", amount, at));
  facility.lots.delete(lotId);
}

/** Whether a lot has a lessee for a month after this one. */
export function isLet(tenancy: Tenancy | undefined, month: number): boolean {
  if (tenancy === undefined || tenancy.freeMonth !== undefined) return false;
  return month + 1 < tenancy.plan.untilMonth;
}

/** Whether the deal's own lease of a lot is paid, has an overdue invoice, or has ended. */
export function standingOf({ start }: Run, tenancy: Tenancy | undefined, at: number): HeldLot["lease"] {
  if (tenancy === undefined) return "over";
  const { startMonth, months, cureDays } = tenancy.plan.lease;
  if (at >= Math.min(tenancy.defaultAt, start.endsAt[startMonth + months - 1]!)) return "over";
  return at > tenancy.defaultAt - cureDays * DAY_SEC ? "in doubt" : "paid";
}

/** The rent that a lot's listed lease will still invoice after this month. */
export function listedRent(tenancy: Tenancy | undefined, month: number): number {
  const isListed = tenancy?.plan.lease.pricing === "TakeOrPay" && tenancy.defaultAt === Infinity;
  return isListed ? owedFor(tenancy.plan, month + 1) : 0;
}

export function totalOf(amounts: Iterable<number>): number {
  let total = 0;
  for (const amount of amounts) total += amount;
  return total;
}
