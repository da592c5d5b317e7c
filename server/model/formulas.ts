import { min, sum } from "../protocol/bigints.ts";
import { yearDaysOf } from "../protocol/calendar.ts";
import { DAY_SEC, formatAssets } from "../protocol/units.ts";
import { countedSec, E7_A_BPS } from "./dates.ts";
import { couponE7, marginBps, periodOf, type Facility } from "./facility.ts";
import { leftAfter } from "./schedule.ts";
import type { PaidSteps } from "./steps.ts";

// Explains how the amount due in each step of a payment date is computed, so that a person can check it with a
// calculator. Products are rounded down to the token's smallest unit, except in `ceil`.

/** The figures from which a step's amount due follows. `arrearsAssets` is what earlier dates left unpaid. */
export type Formula =
  | {
      readonly kind: "interest";
      readonly balanceAssets: bigint;
      /** The coupon with the margin of the period. */
      readonly rateBps: bigint;
      /** Of a floating class: the period's index, between floor and cap. */
      readonly indexE7?: bigint;
      readonly yearDayCount: bigint;
      /** The length of the period by the class's day count. */
      readonly periodSec: bigint;
      readonly arrearsAssets: bigint;
    }
  /** At a close, which is not on a payment date. */
  | { readonly kind: "accrued"; readonly accruedAssets: bigint; readonly arrearsAssets: bigint }
  | {
      readonly kind: "fee" | "feeExcess";
      readonly fixedAssets: bigint;
      readonly rentAssets: bigint;
      readonly rateBps: bigint;
      readonly arrearsAssets: bigint;
      readonly capAssets: bigint;
    }
  /** `lowered`: the place of a sequential class, or a sale on older contracts, changes what the schedule leaves. */
  | { readonly kind: "scheduled" | "lowered"; readonly balanceAssets: bigint; readonly staysAssets: bigint }
  | {
      readonly kind: "prepaid";
      readonly balanceAssets: bigint;
      readonly staysAssets: bigint;
      readonly prepaidAssets: bigint;
    }
  | { readonly kind: "whole"; readonly balanceAssets: bigint }
  | { readonly kind: "reserve"; readonly targetAssets: bigint; readonly balanceAssets: bigint }
  | {
      readonly kind: "shrinking";
      /** The target, or the senior balance if that is less. */
      readonly mostAssets: bigint;
      readonly floorAssets: bigint;
      readonly balanceAssets: bigint;
      readonly rateBps: bigint;
    }
  | { readonly kind: "rest"; readonly cashAssets: bigint; readonly aboveAssets: bigint }
  | { readonly kind: "none" };

/** A payment date that was run: the facility just before it, and the cash that it could use. */
export interface RunDate extends PaidSteps {
  readonly before: Facility;
  readonly cashAssets: bigint;
  /** The rent of the date; none at a close. */
  readonly rentAssets?: bigint;
  readonly isClose: boolean;
}

/** The formula of each step of a payment date. */
export function formulasOf(date: RunDate): Formula[] {
  let aboveAssets = 0n;
  return date.steps.map((step, place) => {
    // A step that takes all remaining cash is due what it gets.
    const isAll = step.kind === "Trap" || step.kind === "Residual";
    const formula = formulaOf(date, place, (isAll ? date.paidAssets : date.dueAssets)[place]!, aboveAssets);
    aboveAssets += date.paidAssets[place]!;
    return formula;
  });
}

function formulaOf(date: RunDate, place: number, dueAssets: bigint, aboveAssets: bigint): Formula {
  const { before, accountAssets = [] } = date;
  const { kind, subjectIndex } = date.steps[place]!;
  switch (kind) {
    case "Fee":
    case "FeeExcess":
      return feeFormula(date, kind === "Fee" ? "fee" : "feeExcess", subjectIndex);
    case "Interest":
      return interestFormula(date, subjectIndex, dueAssets);
    case "Principal": {
      const { outstandingAssets: balanceAssets, schedule } = before.classes[subjectIndex]!;
      const prepaidAssets = date.prepaidAssets?.[place] ?? 0n;
      const staysAssets = balanceAssets - dueAssets + prepaidAssets;
      if (prepaidAssets > 0n) return { kind: "prepaid", balanceAssets, staysAssets, prepaidAssets };
      if (staysAssets === min(balanceAssets, leftAfter(schedule, before.nextIndex)))
        return { kind: "scheduled", balanceAssets, staysAssets };
      return staysAssets === 0n ? { kind: "whole", balanceAssets } : { kind: "lowered", balanceAssets, staysAssets };
    }
    case "Turbo":
      return dueAssets === 0n ? { kind: "none" } : { kind: "whole", balanceAssets: dueAssets };
    case "Reserve": {
      const seniors = before.classes.filter(({ terms }) => terms.kind === "Senior");
      const balanceAssets = seniors.reduce((sum, { outstandingAssets }) => sum + outstandingAssets, 0n);
      const { reserveTargetAssets: targetAssets, reserveBps = 0n, reserveFloorAssets: floorAssets = 0n } = before.terms;
      if (dueAssets === 0n) return { kind: "none" };
      if (reserveBps === 0n) return { kind: "reserve", targetAssets, balanceAssets };
      const mostAssets = min(targetAssets, balanceAssets);
      return { kind: "shrinking", mostAssets, floorAssets, balanceAssets, rateBps: reserveBps };
    }
    case "Trap":
    case "Residual": {
      // What the principal account pays to steps below is not there for this one.
      const cashAssets = date.cashAssets - sum(accountAssets.slice(place + 1));
      return dueAssets === 0n ? { kind: "none" } : { kind: "rest", cashAssets, aboveAssets };
    }
  }
}

function feeFormula(
  { before, isClose, rentAssets = 0n }: RunDate,
  kind: "fee" | "feeExcess",
  feeIndex: number,
): Formula {
  const { fixedAssets, collectionsBps: rateBps, capAssets } = before.terms.fees[feeIndex]!;
  return {
    kind,
    fixedAssets: isClose ? 0n : fixedAssets,
    rentAssets,
    rateBps,
    arrearsAssets: before.fees[feeIndex]!.dueAssets,
    capAssets,
  };
}

function interestFormula({ before, isClose }: RunDate, classIndex: number, dueAssets: bigint): Formula {
  const { terms, outstandingAssets: balanceAssets, interestDueAssets: arrearsAssets } = before.classes[classIndex]!;
  if (isClose) return { kind: "accrued", accruedAssets: dueAssets - arrearsAssets, arrearsAssets };
  const rateBps = terms.couponBps + marginBps(before);
  return {
    kind: "interest",
    balanceAssets,
    rateBps,
    ...(terms.floating && { indexE7: couponE7(before, terms) - rateBps * E7_A_BPS }),
    yearDayCount: yearDaysOf(terms.dayCount),
    periodSec: countedSec(terms.dayCount, periodOf(before, before.nextIndex)),
    arrearsAssets,
  };
}

/** A formula with its figures, in mathematical signs only. `money` must write every digit of an amount. */
export function formulaText(formula: Formula, money: (assets: bigint) => string): string {
  const percent = (bps: bigint) => `${bps / 100n}.${String(bps % 100n).padStart(2, "0")} %`;
  const plus = (assets: bigint) => (assets === 0n ? "" : ` + ${money(assets)}`);
  switch (formula.kind) {
    case "interest": {
      const { balanceAssets, rateBps, indexE7, periodSec, yearDayCount, arrearsAssets } = formula;
      const rate = indexE7 === undefined ? percent(rateBps) : `(${formatAssets(indexE7, 5)} % + ${percent(rateBps)})`;
      const days = periodSec % DAY_SEC === 0n ? String(periodSec / DAY_SEC) : `(${periodSec} / ${DAY_SEC})`;
      return `${money(balanceAssets)} × ${rate} × ${days} / ${yearDayCount}${plus(arrearsAssets)}`;
    }
    case "accrued":
      return `${money(formula.accruedAssets)}${plus(formula.arrearsAssets)}`;
    case "fee":
    case "feeExcess": {
      const { fixedAssets, rentAssets, rateBps, arrearsAssets, capAssets } = formula;
      const fee = `${money(fixedAssets)} + ${money(rentAssets)} × ${percent(rateBps)}${plus(arrearsAssets)}`;
      return formula.kind === "fee" ? `min(${fee}; ${money(capAssets)})` : `max(${fee} - ${money(capAssets)}; 0)`;
    }
    case "scheduled":
    case "lowered":
      return `${money(formula.balanceAssets)} - ${money(formula.staysAssets)}`;
    case "prepaid":
      return `${money(formula.balanceAssets)} - ${money(formula.staysAssets)}${plus(formula.prepaidAssets)}`;
    case "whole":
      return money(formula.balanceAssets);
    case "reserve":
      return `min(${money(formula.targetAssets)}; ${money(formula.balanceAssets)})`;
    case "shrinking": {
      const part = `ceil(${money(formula.balanceAssets)} × ${percent(formula.rateBps)})`;
      return `min(${money(formula.mostAssets)}; max(${money(formula.floorAssets)}; ${part}))`;
    }
    case "rest":
      return `${money(formula.cashAssets)} - ${money(formula.aboveAssets)}`;
    case "none":
      return money(0n);
  }
}

/** Each kind of formula in English words. */
export const FORMULA_WORDS: Readonly<Record<Formula["kind"], string>> = {
  interest: "balance × rate × days / days a year + arrears",
  accrued: "interest accrued until the close + arrears",
  fee: "fixed fee + income × rate + arrears, at most the cap",
  feeExcess: "fixed fee + income × rate + arrears, above the cap",
  scheduled: "balance - balance that the schedule leaves",
  lowered: "balance - balance that may stay after sales and senior tranches",
  prepaid: "balance - balance that may stay + prepayment from prices",
  whole: "the whole balance that is left",
  reserve: "target of the reserve, at most the senior balance",
  shrinking: "part of the senior balance, at least the floor, at most the target and that balance",
  rest: "cash available - payments above",
  none: "nothing is due on this date",
};
