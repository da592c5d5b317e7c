import { MONTH_HOURS } from "../../protocol/hardware/gpuModels.ts";
import { DAY_SEC } from "../../protocol/seconds.ts";
import { BPS } from "../../protocol/units.ts";
import { assetsOf } from "../dealFigures.ts";
import { later, noonOf, paymentAtOf, type DealDates } from "./dates.ts";
import type { Written } from "./fields.ts";
import type { Reading } from "./reading.ts";
import type { Deal, DealLease, DealLetting, DealLot } from "./types.ts";

// The rules for later leases of a deal's lots. A draw tests the deal's own leases by them too, so these must pass.

/** 5 % a year is $0.20 an hour for a GPU that cost $35,000, so an old lot can still be let. */
export const USUAL_LETTING: DealLetting = { minRentBps: 500, maxUnpaidDays: 90, maxMonths: 0 };
/**
 * How long a later lease may outlast a deal. A lease can hold off the facility's close, but a lot
 * that falls idle at the end must have a year to find a usual lease of three.
 */
export const EXTRA_MONTHS = 48;
const MAX_MONTHS = 240;
/** The contracts count a credit that is due at this availability as a lower rent. */
const DELIVERED_BPS = 9_900;

/** The rules as the factory takes them. A facility honours only listed options, so they need no least price. */
export function lettingRulesOf({ minRentBps, maxUnpaidDays, maxMonths }: DealLetting) {
  return { minRentBps, minPurchaseBps: 0, maxMonthCount: maxMonths, maxUnpaidSec: maxUnpaidDays * DAY_SEC };
}

/** The rules of a file that has no other fault. It has none unless it writes some or declares an owner. */
export function dealLettingOf(
  file: Written,
  deal: DealDates & Pick<Deal, "lots" | "leases" | "classes">,
  reading: Reading,
): DealLetting | undefined {
  if (file.ownership === undefined && file.letting === undefined) return undefined;
  const { lots, leases } = deal;
  const rentBps = Math.min(...leases.map((lease) => yearRentBpsOf(lease, lots[lease.lot]!)));
  const unpaidDays = Math.max(...leases.map(({ dueDays, cureDays }) => dueDays + cureDays));
  const endAt = Math.max(...leases.map((one) => later(later(noonOf(deal.startOn), one.startMonth), one.months)));
  const {
    // Half leaves room for the exchange rate, since a lot's cost is in dollars.
    minRentBps = reading.assume("/letting/minRentBps", Math.min(USUAL_LETTING.minRentBps, Math.floor(rentBps / 2))),
    maxUnpaidDays = reading.assume("/letting/maxUnpaidDays", Math.max(USUAL_LETTING.maxUnpaidDays, unpaidDays)),
    extraMonths = reading.limitsLeases
      ? Math.max(EXTRA_MONTHS, ...leases.map(({ renewal }) => renewal?.months ?? 0))
      : undefined,
    maxMonths = extraMonths === undefined
      ? USUAL_LETTING.maxMonths
      : Math.min(MAX_MONTHS, ownMonthsOf(deal, endAt) + extraMonths),
  } = file.letting ?? {};
  const demand = (isSound: boolean, key: string, rule: string) =>
    reading.demand(isSound, `/letting/${key}`, `${rule}, or the facility refuses a lease of this deal at the draw`);
  demand(minRentBps <= rentBps, "minRentBps", `must be at most ${rentBps / 100}%`);
  demand(maxUnpaidDays === 0 || maxUnpaidDays >= unpaidDays, "maxUnpaidDays", `must be at least ${unpaidDays}`);
  const isLongEnough = maxMonths === 0 || later(paymentAtOf(deal, 0), maxMonths) >= endAt;
  demand(isLongEnough, "maxMonths", "must reach from the first payment date to the end of the last lease");
  return { minRentBps, maxUnpaidDays, maxMonths };
}

/** The months from the first payment date until the leases and tranches have ended. Never 0, which means no limit. */
function ownMonthsOf(deal: DealDates & Pick<Deal, "classes">, leasedUntilAt: number): number {
  const endAt = Math.max(leasedUntilAt, ...deal.classes.map(({ months }) => paymentAtOf(deal, months - 1)));
  let months = 1;
  while (later(paymentAtOf(deal, 0), months) < endAt) months++;
  return months;
}

/** A lease's mean yearly rent as a part of its lot's cost, rounded down as the contracts do. */
function yearRentBpsOf({ rent = "0", gpuHourRate = "0", months, steps, sla }: DealLease, lot: DealLot): number {
  let sumBps = 0n;
  for (let month = 0; month < months; month++)
    sumBps += BigInt(steps?.findLast(({ fromMonth }) => fromMonth <= month)?.rentBps ?? BPS);
  const monthAssets =
    (assetsOf(rent) * (sumBps / BigInt(months))) / BPS + assetsOf(gpuHourRate) * BigInt(lot.gpuCount) * MONTH_HOURS;
  const creditBps = sla.findLast(({ availabilityBps }) => availabilityBps > DELIVERED_BPS)?.creditBps ?? 0;
  const yearAssets = (12n * monthAssets * (BPS - BigInt(creditBps))) / BPS;
  return Number((yearAssets * BPS) / assetsOf(lot.cost));
}
