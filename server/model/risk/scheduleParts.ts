import { MONTH_HOURS } from "../../protocol/hardware/gpuModels.ts";
import { yearDaysOf } from "../../protocol/calendar.ts";
import { DAY_SEC } from "../../protocol/seconds.ts";
import { countedSec } from "../dates.ts";
import { plannedMonthsOf } from "../deal/budget.ts";
import { assumedCouponBps } from "../deal/levelTable.ts";
import { amountOf } from "../dealFile.ts";
import { periodOf } from "../facility.ts";
import { scaled } from "../schedule.ts";
import { agreedDatesOf } from "./cases.ts";
import { totalOf } from "./lettings.ts";
import type { CaseDate } from "./reportData.ts";
import { isBullet } from "./service.ts";
import { earlyDateCountOf, type Start } from "./start.ts";

// The agreed schedule of a deal, taken apart into what a spreadsheet multiplies by prices, debts and coupons.

/** The hours that are sold at one price: those of a lease, or of the reletting after it. */
export interface RentStream {
  readonly name: string;
  readonly price: number;
  /** Whether the hours are multiplied by the use. */
  readonly isHourly: boolean;
  /** By date, with any step and the price trend. */
  readonly hours: number[];
  /** Those over which a derived operating fee is spread. */
  readonly plannedHours: number;
}

export function rentStreamsOf(start: Start): RentStream[] {
  const { deal, leases } = start;
  const fullUse = { ...deal, operation: { ...deal.operation, allocatedBps: 10_000 } };
  return leases.flatMap((own) => {
    const { lease } = own;
    const { name, gpuCount } = deal.lots[lease.lot]!;
    const endMonth = lease.startMonth + lease.months;
    const hoursAt = (price: number, isOwnMonth: (month: number) => boolean) => {
      const alone = leases.map((plan) => ({
        ...plan,
        rents: plan.rents.map((rent, month) => (plan === own && isOwnMonth(month) ? rent : 0)),
        credits: plan.credits.map(() => 0),
      }));
      return agreedDatesOf({ ...start, deal: fullUse, leases: alone }).map(({ rent }) => rent / price);
    };
    const price = Number(lease.gpuHourRate ?? Number(lease.rent) / gpuCount / Number(MONTH_HOURS));
    const planned = plannedMonthsOf({ ...fullUse, leases: [lease] }).map(({ rentAssets }) => Number(rentAssets) / 1e6);
    const hours = hoursAt(price, (month) => month < endMonth);
    const leased = {
      name,
      price,
      isHourly: lease.pricing === "Metered",
      hours,
      plannedHours: totalOf(planned) / price,
    };
    if (lease.reletting === undefined) return [leased];
    const laterPrice = Number(lease.reletting.gpuHourRate);
    const laterHours = hoursAt(laterPrice, (month) => month >= endMonth);
    return [leased, { name: `${name} relet`, price: laterPrice, isHourly: true, hours: laterHours, plannedHours: 0 }];
  });
}

export interface TrancheModel {
  readonly name: string;
  readonly debt: number;
  readonly coupon: number;
  readonly balloon: number;
  /** Whether a changed file keeps the balloon's amount, rather than its part of the debt. */
  readonly isBalloonFixed: boolean;
  /** A bullet's principal counts in equal parts, but all of it bears interest. */
  readonly isBullet: boolean;
  /** By date until it matures: the years of interest. */
  readonly years: number[];
  /** By date too: the number of level payments, or else the part of the debt less the balloon that is repaid. */
  readonly weights: number[];
  /** Only for level payments: the years by which they are computed. */
  readonly levelYears: number[] | undefined;
}

/** `dates` are those of `agreedDatesOf`. */
export function trancheModelOf(start: Start, dates: readonly CaseDate[], index: number): TrancheModel {
  const { deal, facility } = start;
  const one = deal.classes[index]!;
  const { terms, schedule, outstandingAssets } = facility.classes[index]!;
  const unit = Number(amountOf(deal, "1"));
  const debt = Number(outstandingAssets) / unit;
  const bullet = isBullet(start, index);
  const balloon = bullet ? 0 : Number(scaled(schedule, start.balloonsAssets[index]!)) / unit;
  const paid = dates.map(({ classes }) => classes[index]!);
  const own = paid.slice(0, paid.findLastIndex(({ principal }) => principal > 0) + 1);
  const years = own.map((_, place) => {
    const seconds = countedSec(terms.dayCount, periodOf(facility, facility.nextIndex + place));
    return Number(seconds) / DAY_SEC / Number(yearDaysOf(terms.dayCount));
  });
  const instalments = own.map(({ principal }, place) => principal - (place === own.length - 1 ? balloon : 0));
  const isTable = one.levelPayment !== undefined && !bullet;
  const isLevel = one.principal === "LevelPay" && !bullet;
  const payments = instalments.map((amount, place) => amount + own[place]!.interest);
  const fullPayment = Math.max(...payments);
  // A date before the first rent has no part in the annuity, and so pays just its interest at any coupon.
  const earlyCount = earlyDateCountOf(start) - facility.nextIndex;
  const isEarly = (place: number) => place < earlyCount && instalments[place] === 0;
  const weights = instalments.map((amount, place) => {
    if (isTable && isEarly(place)) return 0;
    if (bullet) return 1 / (facility.nextIndex + own.length);
    return isLevel ? 1 : isTable ? payments[place]! / fullPayment : amount / (debt - balloon);
  });
  return {
    name: one.name,
    debt,
    coupon: assumedCouponBps(one) / 10_000,
    balloon,
    isBalloonFixed: deal.asOf === undefined && (one.balloon ?? one.scheduleBalloon) !== undefined,
    isBullet: bullet,
    years,
    weights,
    levelYears: isLevel
      ? years.map(() => 1 / 12)
      : isTable
        ? years.map((year, place) => (isEarly(place) ? 0 : year))
        : undefined,
  };
}
