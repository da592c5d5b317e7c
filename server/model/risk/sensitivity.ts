import { operatingFeeIndexOf } from "../deal/budget.ts";
import type { Deal } from "../dealFile.ts";
import { agreedDatesOf, testedNetOf } from "./cases.ts";
import { followsMarket, leadCourse } from "./course.ts";
import { economyOf } from "./economy.ts";
import { totalOf } from "./lettings.ts";
import type { CaseDate, CoverTest, Sensitivity } from "./reportData.ts";
import type { Start } from "./start.ts";

// The cover after the real bills at other prices and uses.

const PRICES = [0.5, 0.6, 0.7, 0.8, 0.9, 1, 1.1, 1.2];
const USE_STEPS_BPS = [1_000, 0, -1_000, -2_000, -3_000];
/** A break-even is looked for up to this multiple of the price. */
export const MOST_PRICE = 5;

/** The test with the lowest cover after the real bills; null if the debt is repaid before the first test. */
export function lowestTestOf({ covenants }: Deal, dates: readonly CaseDate[]): CoverTest | null {
  const ratio = Math.min(...dates.map(({ realCover }) => realCover ?? Infinity));
  // Level payments differ by fractions of a cent, which must not decide the date.
  const place = dates.findIndex(({ realCover }) => realCover !== null && realCover <= ratio + 1e-7);
  if (place < 0) return null;
  const tested = dates.slice(0, place + 1).slice(-covenants.dscrPeriods);
  const service = totalOf(tested.map(({ realService }) => realService));
  return { ratio, on: dates[place]!.on, net: totalOf(tested.map(testedNetOf)), service };
}

/** The lowest cover on the agreed schedule, which no sale of the lots cuts short. */
export function scheduledCoverOf(start: Start, course = leadCourse(start)): CoverTest | null {
  return lowestTestOf(start.deal, agreedDatesOf(start, course));
}

/** That cover if each reletting began at once; undefined if all do. */
function gaplessCoverOf(deal: Deal): number | undefined {
  if (!deal.leases.some(({ reletting }) => reletting?.emptyMonths)) return undefined;
  const leases = deal.leases.map(({ reletting, ...lease }) => ({
    ...lease,
    ...(reletting && { reletting: { ...reletting, emptyMonths: 0, months: reletting.months + reletting.emptyMonths } }),
  }));
  return scheduledCoverOf(economyOf({ ...deal, leases }))?.ratio;
}

/** By bisection, the last whole number from `low` to `high` of which something holds; `low` − 1 if there is none. */
export function lastHolding(low: number, high: number, holds: (number: number) => boolean): number {
  if (low > high) return high;
  const middle = Math.floor((low + high) / 2);
  return holds(middle) ? lastHolding(middle + 1, high, holds) : lastHolding(low, middle - 1, holds);
}

/** The same start, but the operator gets just its bills. */
function withoutOperatingFee(start: Start): Start {
  const { terms } = start.facility;
  const index = operatingFeeIndexOf(start.deal);
  const fees = terms.fees.with(index, { ...terms.fees[index]!, collectionsBps: 0n });
  return { ...start, facility: { ...start.facility, terms: { ...terms, fees } } };
}

/**
 * `isFeeDerived` says that the operating fee is the share of the written rent that pays the budget. If that rent is too
 * low, the share is large, and would take far more than the bills of the rent that the debt needs.
 */
export function sensitivityOf(start: Start, isFeeDerived = false): Sensitivity {
  const { deal } = start;
  const { allocatedBps } = deal.operation;
  const assumedUse = allocatedBps / 10_000;
  const cover = scheduledCoverOf(start);
  const dearer = isFeeDerived && (cover?.ratio ?? 1) < 1 ? withoutOperatingFee(start) : start;
  const testAt = (price: number, use: number | null) =>
    scheduledCoverOf(price * (use ?? assumedUse) > assumedUse ? dearer : start, {
      ...leadCourse(start),
      paid: () => price,
      use: () => use ?? assumedUse,
    });
  const breakEven = (most: number, testOf: (level: number) => CoverTest | null) => {
    const level = (lastHolding(0, most * 1000, (step) => (testOf(step / 1000)?.ratio ?? 1) < 1) + 1) / 1000;
    return level > most ? null : level;
  };
  const uses = new Set(USE_STEPS_BPS.map((step) => Math.min(1, Math.max(0, (allocatedBps + step) / 10_000))));
  const isHourly = followsMarket(deal);
  return {
    cover,
    breakEvenPrice: breakEven(MOST_PRICE, (price) => testAt(price, null)),
    breakEvenUse: isHourly ? breakEven(1, (use) => testAt(1, use)) : null,
    prices: PRICES,
    rows: (isHourly ? [...uses] : [null]).map((use) => ({ use, covers: PRICES.map((price) => testAt(price, use)) })),
    gaplessCover: gaplessCoverOf(deal) ?? null,
  };
}
