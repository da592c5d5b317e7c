import { max, min, minus, sum } from "../protocol/bigints.ts";
import { DAY_SEC, YEAR_SEC } from "../protocol/seconds.ts";
import { BPS } from "../protocol/units.ts";
import { dateAt } from "./dates.ts";
import { ceilDiv, leftAfter, type Schedule } from "./schedule.ts";
import { reserveDue } from "./steps.ts";
import type { ClassTerms, FacilityTerms } from "./types.ts";

// The gap of a loan is what its lenders lack if the borrower pays only what avoids a default, and stops when the
// collateral covers least. No covenant prevents that, so only the loan's size can. On each date it is:
//
//   debt + interest until the sale − reserve − hardware at the sale − (rated lessees' listed rent to come − senior fees)

/** The time that a default, the enforcement and a sale take with monthly dates and the usual grace period. */
const LEAST_SALE_SEC = BigInt(270 * DAY_SEC);
/** A missed instalment is a default after this time, and a reserve of this size pays the interest for as long. */
const BEHIND_SEC = BigInt(YEAR_SEC / 2);

/** A loan at one time, from a deal file or from the chain. Amounts are base units of its token. */
export interface GapInputs {
  readonly terms: FacilityTerms;
  /** The first time that is tested, and the index of the first payment date after it that has not been run. */
  readonly fromAt: bigint;
  readonly nextIndex: number;
  /** The senior classes, in the order of `terms.classes`. Before the draw, `scheduleOf` the target is the schedule. */
  readonly seniors: readonly {
    readonly outstandingAssets: bigint;
    readonly interestDueAssets?: bigint;
    readonly schedule: Schedule;
  }[];
  /** What the reserve holds. Rent that would fill it later does not count. */
  readonly reserveAssets: bigint;
  /** What the hardware of all lots brings at a time: see `sumSecurity`. */
  readonly bookAssetsAt: (timeAt: bigint) => bigint;
  /** The unpaid months of rated lessees' listed leases, each at its end and after the largest credits. */
  readonly rents: readonly { readonly endAt: bigint; readonly assets: bigint }[];
}

/** The largest gap with its parts. It is 0 or less if the loan has none. */
export interface Gap {
  readonly assets: bigint;
  readonly at: bigint;
  /** From then until the sale. */
  readonly saleSec: bigint;
  readonly debtAssets: bigint;
  readonly interestAssets: bigint;
  readonly reserveAssets: bigint;
  readonly bookAssets: bigint;
  /** After the senior fees. Fixed fees can make it negative. */
  readonly rentAssets: bigint;
}

export function measureGap(written: GapInputs): Gap {
  const inputs = { ...written, terms: { ...written.terms, fees: listHighestFees(written) } };
  const { terms, fromAt, nextIndex, seniors } = inputs;
  let debts = seniors.map(({ outstandingAssets, interestDueAssets = 0n }) => outstandingAssets + interestDueAssets);
  let unaided = debts;
  let widest = measureAfter(inputs, debts, 0n, nextIndex - 1, fromAt);
  for (let index = nextIndex; index < countDates(terms) - 1; index++) {
    [debts, unaided] = [payLeast(inputs, debts, index, true), payLeast(inputs, unaided, index, false)];
    const gap = measureAfter(inputs, debts, minus(sum(unaided), sum(debts)), index, max(fromAt, dateAt(terms, index)));
    if (gap.debtAssets > 0n && gap.assets > widest.assets) widest = gap;
  }
  return widest;
}

/** The payment dates of the longest class. */
export function countDates({ classes }: FacilityTerms): number {
  return Math.max(...classes.map(({ termMonthCount }) => termMonthCount));
}

/**
 * What a cap cuts off a fee stays owed, and ranks before the lenders on later dates. A borrower can run that up with rent
 * that it pays itself. So a fee counts at its cap, if the rent that just pays a date's debt service would reach that.
 */
function listHighestFees({ terms, seniors }: GapInputs): FacilityTerms["fees"] {
  const services = Array.from({ length: countDates(terms) - 1 }, (_, index) => {
    const periodSec = dateAt(terms, index + 1) - dateAt(terms, index);
    const dues = seniors.map(({ schedule }, place) => {
      const one = terms.classes[place]!;
      const isRegular = one.principalKind !== "Sequential" && index < one.termMonthCount - 1;
      const instalment = isRegular ? leftAfter(schedule, index - 1) - leftAfter(schedule, index) : 0n;
      return (
        instalment + (schedule.startAssets * findHighestCouponBps(terms, one) * periodSec) / (BPS * BigInt(YEAR_SEC))
      );
    });
    return sum(dues);
  });
  const neededAssets = services.reduce(max, 0n) + sum(terms.fees.map(({ fixedAssets }) => fixedAssets));
  const netBps = BPS - sum(terms.fees.map(({ collectionsBps }) => collectionsBps));
  return terms.fees.map((fee) =>
    fee.collectionsBps > 0n && (fee.capAssets - fee.fixedAssets) * netBps < neededAssets * fee.collectionsBps
      ? { ...fee, fixedAssets: fee.capAssets }
      : fee,
  );
}

/**
 * The gap if the date of this index is the last that the borrower pays. It could have kept what it has added to the rent,
 * as far as the next half year's rent makes that up before a default. So that much of the rent does not count.
 */
function measureAfter(
  inputs: GapInputs,
  debts: readonly bigint[],
  addedAssets: bigint,
  index: number,
  at: bigint,
): Gap {
  const { terms } = inputs;
  const debtAssets = sum(debts);
  const yearly = sum(debts.map((assets, place) => assets * findHighestCouponBps(terms, terms.classes[place]!)));
  const reserveAssets = min(countReserve(inputs), reserveDue(terms, debtAssets));
  const waitSec = BEHIND_SEC + terms.covenants.interestCureSec + terms.auction.durationSec;
  const saleSec = max(LEAST_SALE_SEC, dateAt(terms, index + 1) + waitSec - at);
  const interestAssets = ceilDiv(yearly * saleSec, BPS * BigInt(YEAR_SEC));
  const bookAssets = inputs.bookAssetsAt(at + saleSec);
  const soon = { ...inputs, rents: inputs.rents.filter(({ endAt }) => endAt <= at + BEHIND_SEC) };
  const keptAssets = min(addedAssets, max(0n, sumNetRent(soon, index, at, at + BEHIND_SEC)));
  const rentAssets = sumNetRent(inputs, index, at, at + saleSec) - keptAssets;
  const assets = debtAssets === 0n ? 0n : debtAssets + interestAssets - reserveAssets - bookAssets - rentAssets;
  return { assets, at, saleSec, debtAssets, interestAssets, reserveAssets, bookAssets, rentAssets };
}

/** A larger reserve is no security, because it can pay the interest while the default waits and the hardware ages. */
function countReserve({ terms, seniors, reserveAssets }: GapInputs): bigint {
  const yearly = sum(
    seniors.map((one, place) => one.schedule.startAssets * findHighestCouponBps(terms, terms.classes[place]!)),
  );
  return min(reserveAssets, (yearly * BEHIND_SEC) / (BPS * BigInt(YEAR_SEC)));
}

/** What money that comes after a sale is worth at that sale, at the loan's highest coupon. */
export function discountTo(terms: FacilityTerms, saleAt: bigint): (assets: bigint, paidAt: bigint) => bigint {
  const rate = Number(terms.classes.map((one) => findHighestCouponBps(terms, one)).reduce(max)) / Number(BPS);
  return (assets, paidAt) =>
    paidAt <= saleAt ? assets : BigInt(Math.floor(Number(assets) / (1 + rate) ** (Number(paidAt - saleAt) / YEAR_SEC)));
}

/**
 * The most that each class is owed after a date. The firm rent pays the classes in order. Beyond that, the borrower pays
 * only what a default enforces: a class that matures and, if it `isAiding`, the interest and instalments of the first class
 * that has not matured, even if rent seems to repay that class earlier. A sequential class has no instalments, and behind another class
 * it need not get any principal.
 */
function payLeast(
  { terms, seniors, rents, fromAt, nextIndex }: GapInputs,
  debts: readonly bigint[],
  index: number,
  isAiding: boolean,
) {
  const dueAt = dateAt(terms, index);
  const sinceAt = index === nextIndex ? fromAt : dateAt(terms, index - 1);
  const own = rents.filter(({ endAt }) => endAt <= dueAt && (index === nextIndex || endAt > sinceAt));
  let cashAssets = max(0n, deductFees(terms, sum(own.map(({ assets }) => assets))));
  let isFirst = true;
  return debts.map((assets, place) => {
    const one = terms.classes[place]!;
    const yearly = assets * findHighestCouponBps(terms, one);
    const owedAssets = assets + ceilDiv(yearly * minus(dueAt, sinceAt), BPS * BigInt(YEAR_SEC));
    const isSequential = one.principalKind === "Sequential";
    const dueLeftAssets = isSequential && !isFirst ? assets : min(assets, leftAfter(seniors[place]!.schedule, index));
    const paidAssets = min(cashAssets, owedAssets - dueLeftAssets);
    cashAssets -= paidAssets;
    const enforcedAssets = !isFirst || !isAiding ? owedAssets : isSequential ? assets : dueLeftAssets;
    const isOver = index >= one.termMonthCount - 1 || seniors[place]!.outstandingAssets === 0n;
    isFirst &&= isOver;
    return isOver ? 0n : min(owedAssets - paidAssets, enforcedAssets);
  });
}

/** A floating index counts at its cap, and a ratchet at its highest margin. */
function findHighestCouponBps({ ratchet }: FacilityTerms, { couponBps, floating }: ClassTerms): bigint {
  return couponBps + (floating?.capBps ?? 0n) + ratchet.map(({ marginBps }) => marginBps).reduce(max, 0n);
}

/** What the later dates leave of the rent after senior fees, until the sale or until the last rent. */
function sumNetRent({ terms, rents, nextIndex }: GapInputs, lastIndex: number, at: bigint, saleAt: bigint): bigint {
  let left = lastIndex < nextIndex ? rents : rents.filter(({ endAt }) => endAt > at);
  const discount = discountTo(terms, saleAt);
  let netAssets = 0n;
  for (let index = lastIndex + 1; left.length > 0 || dateAt(terms, index) <= saleAt; index++) {
    const dueAt = dateAt(terms, index);
    const rentAssets = sum(left.filter(({ endAt }) => endAt <= dueAt).map(({ assets }) => assets));
    left = left.filter(({ endAt }) => endAt > dueAt);
    netAssets += discount(deductFees(terms, rentAssets), dueAt);
  }
  return netAssets;
}

/** What the senior fees leave of one date's rent. */
export function deductFees({ fees }: FacilityTerms, rentAssets: bigint): bigint {
  const dues = fees.map((fee) => min(fee.capAssets, fee.fixedAssets + (rentAssets * fee.collectionsBps) / BPS));
  return rentAssets - sum(dues);
}
