import { counted } from "../../protocol/plural.ts";
import { amountOf, type Deal } from "../dealFile.ts";
import { areSeniorsWhole, cashAssets, seniorOwedAssets } from "../facility.ts";
import { bidShareOf } from "../risk/bids.ts";
import { calmCourse } from "../risk/course.ts";
import { totalOf } from "../risk/lettings.ts";
import { advance } from "../risk/path.ts";
import { openRun, units, type Run } from "../risk/run.ts";
import type { LeasePlan, Start } from "../risk/start.ts";
import { bookOf } from "../risk/value.ts";
import { dayOf, type Timetable } from "./dates.ts";
import { applying, percent } from "./figureTexts.ts";

// Ordinary terms that can cost investors money, and that no contract guards against (docs/rules/limits.md).

/** A lot is assumed to fall idle after so many months, or after a fifth of a shorter term. */
const IDLE_MONTH = 6;

const whole = (deal: Deal, amount: number) => (units(amount) / amountOf(deal, "1")).toLocaleString("en-US");

/** A note on each such term of a deal, with the amount at stake. */
export function exposureNotesOf(start: Start, { periodMonths }: Timetable) {
  return {
    credits: creditsNote(start),
    deposit: depositNote(start, periodMonths),
    idleLot: idleLotNote(start),
  };
}

function plannedRentOf({ operation }: Deal, { lease, rents }: LeasePlan): number {
  return totalOf(rents) * (lease.pricing === "Metered" ? operation.allocatedBps / 10_000 : 1);
}

/** A loan's operator holds the equity, and so bears its own downtime. */
function creditsNote({ deal, leases, netShare }: Start): string | false {
  const mostBps = leases.map(({ lease }) => Math.max(0, ...lease.sla.map(({ creditBps }) => creditBps)));
  const credits = totalOf(leases.map((plan, index) => (plannedRentOf(deal, plan) * mostBps[index]!) / 10_000));
  return (
    deal.ownership === "purchase" &&
    credits > 0 &&
    `In a purchase, investors pay for service credits, but the operator controls the downtime and can stage it by withholding readings. Credits of up to ${percent(Math.max(...mostBps))} in every month would save the lessees ${whole(deal, credits)}, and cost the investors ${whole(deal, credits * netShare)}, the equity first. Remove sla, or have the operator reimburse credits under a legal contract.`
  );
}

function depositNote(start: Start, periodMonths: number): string | false {
  const { deal, leases } = start;
  const secured = leases
    .filter(({ lease }) => Number(lease.deposit) > 0)
    .sort((one, other) => Number(other.lease.deposit) - Number(one.lease.deposit));
  if (secured.length === 0) return false;
  // The largest deposit has the most at stake, and the default of the smallest lease is the least likely to trap cash.
  const smallest = secured.toSorted((one, other) => plannedRentOf(deal, one) - plannedRentOf(deal, other))[0]!;
  const [worst] = [...new Set([secured[0]!, smallest])]
    .flatMap((plan) => leaksOf(start, plan, periodMonths))
    .sort((one, other) => other.amount - one.amount);
  return (
    worst !== undefined &&
    worst.amount >= amountOf(deal, "1") &&
    `A forfeited deposit pays open invoices as rent, so it can reach the equity while senior debt is owed. If the rent of ${deal.lots[worst.lot]!.name} stops in month ${worst.month + 1}, its deposit brings the equity about ${whole(deal, worst.amount)}. Do not count that part as security, or have the equity return it under a legal contract.`
  );
}

/** For each month in which a lease's rent can stop: how much more the equity soon gets than without the deposit. */
function leaksOf(start: Start, { lease }: LeasePlan, periodMonths: number) {
  const { lot, startMonth, months, dueDays, cureDays } = lease;
  const unsecured = {
    ...start,
    leases: start.leases.map((one) => ({ ...one, lease: { ...one.lease, deposit: "0" } })),
  };
  const calm = openRun(start, calmCourse(start));
  return Array.from({ length: months }, (_, index) => {
    const month = startMonth + index;
    advance(calm, month);
    // This covers the default, and the two dates after it.
    const untilMonth = month + 1 + Math.ceil((dueDays + cureDays) / 30) + 2 * periodMonths;
    let owedCount = 0;
    const run = advance(stopped(start, lot, month, calm), untilMonth, (facility, date) => {
      if (!areSeniorsWhole(facility)) owedCount = date.index + 1;
    });
    const paidIn = ({ flows }: Run) => totalOf(flows.at(-1)!.slice(calm.flows[0]!.length, owedCount + 1));
    return { lot, month, amount: paidIn(run) - paidIn(advance(stopped(unsecured, lot, month, calm), untilMonth)) };
  });
}

function idleLotNote(start: Start): string | false {
  const { deal, leases, endsAt, monthCount } = start;
  if (leases.length < 2 || !deal.classes.some(({ principal }) => principal === "Sequential")) return false;
  const { lease } = leases.toSorted((one, other) => plannedRentOf(deal, other) - plannedRentOf(deal, one))[0]!;
  const stopMonth = lease.startMonth + Math.min(IDLE_MONTH, Math.floor(Math.min(lease.months, monthCount) / 5));
  // Nobody bids on this path, so that it still has its lots when a sale becomes possible.
  const run = { ...stopped(start, lease.lot, stopMonth), course: { ...calmCourse(start), resale: () => 0 } };
  const { facility } = run;
  let month = stopMonth;
  do advance(run, ++month);
  while (month < endsAt.length && facility.state !== "Enforcement" && !areSeniorsWhole(facility));
  const saleAt = run.happenings.find(({ kind }) => kind === "Enforcement")?.at ?? endsAt[month - 1]!;
  const lot = deal.lots[lease.lot]!;
  const [before, after] = [bookOf(deal, lot, endsAt[stopMonth]!), bookOf(deal, lot, saleAt)];
  const books = [...facility.lots.keys()].map((lotId) => bookOf(deal, deal.lots[Number(lotId)]!, saleAt));
  const bidShare = bidShareOf(deal);
  const lack = Number(seniorOwedAssets(facility, BigInt(saleAt)) - cashAssets(facility)) - totalOf(books) * bidShare;
  return (
    after < before &&
    applying(
      "A sequential pool cannot force the sale of an idle lot while the other leases pay the senior interest.",
      `If the rent of ${lot.name} stops in month ${stopMonth + 1} and nobody leases it again, it waits ${counted(month - 1 - stopMonth, "month")}, until ${dayOf(saleAt)}, and loses ${whole(deal, before - after)} of its book value of ${whole(deal, before)}.`,
      lack > 0 &&
        `After sales at ${percent(Math.round(bidShare * 10_000))} of book value, the senior tranches then lack about ${whole(deal, lack)}, the lowest first.`,
      "Require in the legal documents that the operator remarkets an idle lot.",
    ).join(" ")
  );
}

/** A path on which one lot earns nothing from a month on, and all else goes as agreed. */
function stopped(start: Start, lot: number, month: number, from?: Run): Run {
  const run = openRun(start, calmCourse(start), from);
  run.tenancies[lot]!.stopMonth = month;
  return run;
}
