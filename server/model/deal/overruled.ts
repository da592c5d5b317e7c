import { max, sum } from "../../protocol/bigints.ts";
import { partyKey } from "../../protocol/partyNames.ts";
import { counted } from "../../protocol/plural.ts";
import { BPS } from "../../protocol/units.ts";
import { assetsOf, groupedOf } from "../dealFigures.ts";
import { plannedMonthsOf } from "./budget.ts";
import { dayOf, later, monthsBetween, noonOf, paymentAtOf, type Timetable } from "./dates.ts";
import type { Written } from "./fields.ts";
import { applying, cents, money, percent } from "./figureTexts.ts";
import { paysLevel } from "./levelTable.ts";
import { nameNotesOf } from "./names.ts";
import type { Deal } from "./types.ts";

// Terms of a deal file that have no effect, or another effect than they seem to have, because of its other terms.

const ONE = assetsOf("1");

/** `termMonths` is the term of classes that name none. */
export function overruledNotesOf(file: Written, deal: Deal, timetable: Timetable, termMonths: number): string[] {
  const terms = deal.classes.map((_, index) => termOf(file, index, termMonths));
  return [
    ...dateNotesOf(file, deal, timetable, Math.max(...terms)),
    ...terms.flatMap((term, index) => classNotesOf(file, deal, index, timetable, term)),
    ...nameNotesOf(file, deal),
    ...leaseNotesOf(file, deal),
    ...fundingNotesOf(file, deal, timetable),
    ...testNotesOf(file, deal),
  ];
}

const dateCountOf = ({ classes }: Deal) => Math.max(...classes.map(({ months }) => months));

/** The term in months that the file gives a class; 0 if it only gives a number of its own dates. */
function termOf({ classes, termMonths, paymentDates }: Written, index: number, usualMonths: number): number {
  const { termMonths: own, months } = classes[index]!;
  if (paymentDates === undefined) return own ?? months ?? usualMonths;
  return months === undefined ? (own ?? termMonths ?? 0) : 0;
}

function dateNotesOf(file: Written, deal: Deal, timetable: Timetable, longest: number): string[] {
  const { periodMonths, convention, monthsOf } = timetable;
  const { paymentDates: own, termMonths } = file;
  const dateCount = dateCountOf(deal);
  const dayAt = (index: number) => dayOf(paymentAtOf(deal, index));
  const short = Array.from({ length: Math.min(dateCount, own?.length ?? dateCount) }, (_, index) => index).filter(
    (index) => index > 0 && monthsOf(index, Infinity) < periodMonths,
  );
  const endMonths = Math.max(...deal.leases.map(({ startMonth, months }) => startMonth + months));
  const isAfterDebt = (month?: number) =>
    month !== undefined && later(noonOf(deal.startOn), month) > paymentAtOf(deal, dateCount - 1);
  return applying(
    short.length > 0 &&
      `These dates come before a month's rent is due, and get less than ${counted(periodMonths, "month")} of rent: ${short.map(dayAt).join(", ")}. A level payment is as much lower then, but interest and other principal are not. A later payment day avoids this.`,
    own &&
      own.length < dateCount &&
      `paymentDates has ${counted(own.length, "date")}, but the tranches need ${dateCount}, so monthly dates follow until ${dayAt(dateCount - 1)}. List them all, or shorten the term.${longest === 0 ? " Here a tranche's months counts dates; termMonths gives its term." : ""}`,
    own &&
      own.length > dateCount &&
      longest > 0 &&
      `paymentDates goes on until ${dayAt(own.length - 1)}, but the term of ${longest} months repays the tranches by ${dayAt(dateCount - 1)}. To use all dates, lengthen termMonths.`,
    file.calendar &&
      convention === "unadjusted" &&
      `The calendar ${file.calendar} has no effect, because the businessDayConvention is "unadjusted". A date can then fall on a holiday.`,
    file.firstPeriod &&
      longest % periodMonths === 0 &&
      `firstPeriod has no effect, because the term of ${longest} months has no odd months. To choose the first date, set firstPayment instead.`,
    termMonths !== undefined &&
      longest > 0 &&
      (longest > termMonths || (longest < termMonths && endMonths !== termMonths)) &&
      `termMonths is ${termMonths}, but the longest tranche has its own term of ${longest} months, which prevails.`,
    ...(["callableMonth", "anticipatedRepaymentMonth"] as const).map(
      (key) =>
        isAfterDebt(deal[key]) &&
        `${key} is ${deal[key]}, which is after the senior tranches mature on ${dayAt(dateCount - 1)}, so it cannot repay them early.`,
    ),
  );
}

function classNotesOf(file: Written, deal: Deal, index: number, timetable: Timetable, term: number): string[] {
  const [one, written] = [deal.classes[index]!, file.classes[index]!];
  const lastAt = paymentAtOf(deal, one.months - 1);
  const total = sum((written.schedule ?? [one.target]).map((part) => assetsOf(part)));
  const tenorMonths = Number(/(\d+)M\b/.exec(one.floating?.index ?? "")?.[1] ?? timetable.periodMonths);
  return applying(
    term > 0 &&
      monthsBetween(timetable.rentAt(term - 1), lastAt) > 0 &&
      `Tranche ${one.name} has a term of ${counted(term, "month")}, but matures after ${monthsBetween(noonOf(deal.startOn), lastAt)}, on ${dayOf(lastAt)}. That is the first payment date on or after ${dayOf(timetable.rentAt(term - 1))}, when the term's last rent is due. To end sooner, let a date fall on that day, or shorten the term.`,
    ![Number(one.target), 100, 1].some((whole) => Math.abs(Number(total) / Number(ONE) - whole) < 0.01) &&
      `The schedule of tranche ${one.name} adds up to ${groupedOf(total)}, and is scaled to the principal of ${money(one.target)}. Each entry is the principal that a date repays, not its balance or its whole payment.`,
    written.levelPayment !== undefined &&
      !paysLevel(one, deal) &&
      `The levelPayment of tranche ${one.name} has no effect, and its schedule does not pay ${money(written.levelPayment)}. Leave it out.`,
    one.callPremiumBps > 0 &&
      deal.callableMonth === undefined &&
      `The call premium of tranche ${one.name} is never paid, because the deal has no call date. Set callableMonth, or leave callPremium out.`,
    tenorMonths !== timetable.periodMonths &&
      `${one.floating!.index} is a rate for ${counted(tenorMonths, "month")}, but tranche ${one.name} resets and pays after ${counted(timetable.periodMonths, "month")}. Check the paymentFrequency.`,
  );
}

function leaseNotesOf(file: Written, { lots, leases }: Deal): string[] {
  const written = [...file.lots.flatMap(({ lease }) => lease ?? []), ...file.leases];
  return leases.flatMap(({ lot, lessee, bucket, unrated = false, months, pricing, purchase }, index) => {
    const { stepDownBpsPerYear = 0, stepUpBpsPerYear = 0 } = written[index]!;
    const { name } = lots[lot]!;
    const first = leases.find((other) => partyKey(other.lessee) === partyKey(lessee))!;
    return applying(
      stepDownBpsPerYear + stepUpBpsPerYear > 0 &&
        months <= 12 &&
        `The yearly step of the rent of ${name} has no effect, because its lease ends after ${counted(months, "month")}.`,
      purchase !== undefined &&
        assetsOf(purchase) === 0n &&
        `A purchase price of 0 gives the lessee of ${name} no option. For a nominal price, write 1.`,
      assetsOf(purchase ?? "0") > 0n &&
        pricing === "Metered" &&
        `The purchase option on ${name} cannot be used while the lot is pledged, because a facility honours only those of take-or-pay leases.`,
      first.bucket !== bucket &&
        `${lessee} has the credit buckets ${first.bucket} and ${bucket}, but a platform gives each lessee one rating. Write the same bucket in all its leases.`,
      (first.unrated ?? false) !== unrated &&
        `${lessee} is unrated in only some of its leases, but a platform gives each lessee one rating. Write the same in all of them.`,
    );
  });
}

function fundingNotesOf(file: Written, deal: Deal, { periodMonths }: Timetable): string[] {
  const { reserve, advanceBps } = deal;
  const debt = sum(deal.classes.map(({ target }) => assetsOf(target)));
  const advance = (sum(deal.lots.map(({ cost }) => assetsOf(cost))) * BigInt(advanceBps)) / BPS;
  const undrawn = debt + assetsOf(deal.residual.target) - assetsOf(reserve.initial) - advance;
  const target = assetsOf(reserve.target);
  const ofDebt = reserve.debtBps === undefined ? target : (debt * BigInt(reserve.debtBps)) / BPS;
  const shrunk = max(ofDebt, assetsOf(reserve.floor ?? "0"));
  const rent = plannedMonthsOf(deal).reduce((most, month) => max(most, month.rentAssets), 0n) * BigInt(periodMonths);
  const residualName = file.classes.find(({ residual }) => residual)?.name;
  return applying(
    advanceBps < BPS &&
      undrawn > ONE &&
      `The advance of ${percent(advanceBps)} limits the whole draw, not only the debt. So ${cents(undrawn)} of the raise is not drawn, and is paid back to the tranches at the start. Leave advance out, or raise less.`,
    shrunk < target - ONE &&
      `The reserve of ${cents(target)} shrinks to ${cents(shrunk)} on the first date, because reserve.debt allows no more. To keep it, set reserve.floor.`,
    ofDebt > target &&
      `reserve.debt would give a reserve of ${cents(ofDebt)}, but it never holds more than its target of ${cents(target)}.`,
    residualName !== undefined &&
      !/^res(idual)?$/i.test(residualName) &&
      `The equity is always named Residual, so its name ${residualName} is not used.`,
    ...file.fees.flatMap(({ name, fixed, collectionsBps, cap }) => {
      const due = assetsOf(fixed) + (rent * BigInt(collectionsBps)) / BPS;
      return applying(
        due === 0n && `The fee of ${name} pays nothing. Give it a fixed amount or a part of the collections.`,
        cap !== undefined &&
          assetsOf(cap) < due &&
          `The fee of ${name} reaches ${cents(due)} a date. Its cap of ${money(cap)} does not lower it: the rest is paid after the debt, before the equity.`,
      );
    }),
  );
}

function testNotesOf({ covenants: written, paths }: Written, deal: Deal): string[] {
  const { trapDscrBps, dscrPeriods } = deal.covenants;
  return applying(
    trapDscrBps === 0 &&
      written.dscrPeriods !== undefined &&
      "covenants.dscrPeriods has no effect, because the debt service cover has no test.",
    trapDscrBps > 0 &&
      dscrPeriods > dateCountOf(deal) &&
      `The debt service cover is never tested, because a test takes ${dscrPeriods} dates and the tranches have ${dateCountOf(deal)}. Lower covenants.dscrPeriods.`,
    paths.rateVolatilityBpsAYear !== undefined &&
      !deal.classes.some(({ floating }) => floating) &&
      "paths.rateVolatilityAYear has no effect, because no tranche floats.",
    paths.exchangeVolatilityBpsAYear !== undefined &&
      (deal.currency?.code ?? "USD") === "USD" &&
      "paths.exchangeVolatilityAYear has no effect, because the deal is in USD.",
  );
}
