import { hasLooseMonths, type Deal } from "../dealFile.ts";
import { chanceAbove, normal } from "./random.ts";
import type { Start } from "./start.ts";

/** What happens around a deal, by its months from 0. A scenario states it, and a random path draws it. */
export interface Course {
  /** The market's rent in dollars, as a part of the first day's. */
  readonly rent: (month: number) => number;
  /** Resale prices in dollars, as a part of each model's curve. */
  readonly resale: (month: number) => number;
  /** The price of a dollar in the deal's currency, as a part of the first day's. */
  readonly exchange: (month: number) => number;
  /** How far each floating index is above its assumed rate. */
  readonly shiftBps: (month: number) => number;
  /** The part of their rent that lessees pay, whatever was agreed. */
  readonly paid: (month: number) => number;
  /** The price of power, as a part of the budget's; 1 if absent. */
  readonly powerPrice?: (month: number) => number;
  /** The used part of a metered lot's hours. */
  readonly use: () => number;
  /** By lessee: the first month that it does not pay for. */
  readonly stopMonths: readonly number[];
  /** For how many months the successor of a lessee pays. Without it, empty lots stay empty. */
  readonly nextLesseeMonths?: (lesseeIndex?: number) => number;
}

const BPS = 10_000;

/** The parameters of a deal's random paths, with this project's assumptions for those that it leaves out. */
export function pathParameters({ paths }: Deal) {
  return { correlationBps: 5_000, rateVolatilityBpsAYear: 100, exchangeVolatilityBpsAYear: 1_000, ...paths };
}

export function isForeign({ currency }: Deal): boolean {
  return currency !== undefined && currency.code !== "USD";
}

/** Everything goes as agreed. */
export function calmCourse({ deal, lessees }: Start): Course {
  const level = () => 1;
  return {
    rent: level,
    resale: level,
    exchange: level,
    shiftBps: () => 0,
    paid: level,
    use: () => deal.operation.allocatedBps / BPS,
    stopMonths: lessees.map(() => Infinity),
  };
}

/** Whether some rent is paid by the hour, so that it depends on the market's price and on use. */
export function followsMarket({ leases }: Deal): boolean {
  return leases.some((lease) => lease.pricing === "Metered" || lease.reletting !== undefined || hasLooseMonths(lease));
}

/** The case that a report leads with: everybody pays, and hourly prices follow the file's trend. */
export function leadCourse(start: Start): Course {
  const { deal, firstMonth } = start;
  if (!followsMarket(deal)) return calmCourse(start);
  const yearly = 1 + deal.paths.rentDriftBpsAYear / BPS;
  return { ...calmCourse(start), rent: (month) => yearly ** (Math.max(0, month - firstMonth) / 12) };
}

/**
 * A random course. One common factor, the demand for GPUs, gives `correlationBps` of the variance of rents, of resale
 * prices and of each lessee's credit (a one-factor Gaussian copula). So the correlation changes what happens together,
 * and not how likely each thing is alone.
 */
export function randomCourse(
  { deal, endsAt, firstMonth, monthCount, defaultBps, indexBps }: Start,
  random: () => number,
  correlationBps = pathParameters(deal).correlationBps,
): Course {
  const paths = pathParameters(deal);
  const [shared, own] = [Math.sqrt(correlationBps / BPS), Math.sqrt(1 - correlationBps / BPS)];
  const demand = endsAt.map(() => normal(random));
  const linked = (month: number) => shared * demand[month]! + own * normal(random);
  const alone = () => normal(random);
  const walk = (shock: typeof linked, deviation: number, trend = 0) => {
    let sum = 0;
    const sums = endsAt.map((_, month) => (month < firstMonth ? 0 : (sum += trend + deviation * shock(month))));
    return (month: number) => sums[month]!;
  };
  const price = (shock: typeof linked, volatilityBps: number, driftBps = 0) => {
    const deviation = volatilityBps / BPS / Math.sqrt(12);
    const logarithm = walk(shock, deviation, Math.log1p(driftBps / BPS) / 12 - deviation ** 2 / 2);
    return (month: number) => Math.exp(logarithm(month));
  };
  const climate = meanLevel(demand.slice(firstMonth, Math.max(monthCount, firstMonth + 1)));
  const monthsPaid = (lesseeIndex = 0) => {
    const bps = defaultBps[lesseeIndex]!;
    const survival = chanceAbove(shared * climate + own * normal(random));
    if (bps === 0 || survival === 0) return Infinity;
    return Math.floor((12 * Math.log(survival)) / Math.log1p(-bps / BPS));
  };
  return {
    rent: price(linked, paths.rentVolatilityBpsAYear, paths.rentDriftBpsAYear),
    resale: price(linked, paths.residualVolatilityBpsAYear),
    exchange: isForeign(deal) ? price(alone, paths.exchangeVolatilityBpsAYear) : () => 1,
    shiftBps: indexBps.size > 0 ? walk(alone, paths.rateVolatilityBpsAYear / Math.sqrt(12)) : () => 0,
    paid: () => 1,
    use: () => Math.min(1, Math.max(0, (deal.operation.allocatedBps + alone() * paths.utilizationVolatilityBps) / BPS)),
    stopMonths: defaultBps.map((_, index) => firstMonth + monthsPaid(index)),
    nextLesseeMonths: monthsPaid,
  };
}

/** The mean level of a walk with these standard normal steps, scaled to be standard normal itself. */
function meanLevel(steps: readonly number[]): number {
  let [sum, variance] = [0, 0];
  steps.forEach((step, month) => {
    sum += step * (steps.length - month);
    variance += (steps.length - month) ** 2;
  });
  return sum / Math.sqrt(variance);
}
