import { min } from "../protocol/bigints.ts";
import type { CalendarDate } from "../schemas/facilities.ts";
import type { ClassValue } from "../schemas/values.ts";
import { BPS, WAD } from "../protocol/units.ts";
import { yearlyRate } from "./yields.ts";

// The yield of a class at a price, from its coming payments.

/** A class now, and what it pays if it follows its schedule. Without a schedule it has no dates. */
export interface ClassPlan {
  readonly nowAt: bigint;
  readonly shares: bigint;
  /** The interest that a buyer pays on top of a price. */
  readonly accruedAssets: bigint;
  readonly dates: readonly { readonly dueAt: bigint; readonly assets: bigint }[];
}

/** The plan of a class, from the API's value and calendar. A date that is overdue counts as paid now. */
export function classPlanOf(
  { classIndex, totalShares, accruedAssets }: Pick<ClassValue, "classIndex" | "totalShares" | "accruedAssets">,
  calendar: readonly CalendarDate[],
  nowAt: bigint,
): ClassPlan {
  const dates = calendar.flatMap(({ state, dueAt, classes }) => {
    const { interestDueAssets = null, principalDueAssets = null } = classes[classIndex] ?? {};
    if (state === "Paid" || interestDueAssets === null || principalDueAssets === null) return [];
    const assets = BigInt(interestDueAssets) + BigInt(principalDueAssets);
    return [{ dueAt: BigInt(dueAt) < nowAt ? nowAt : BigInt(dueAt), assets }];
  });
  return {
    nowAt,
    shares: BigInt(totalShares),
    accruedAssets: BigInt(accruedAssets),
    dates,
  };
}

/** One price of a share in its two forms, and the yearly return of a buyer who pays it. */
export interface Quote {
  readonly cleanWad: bigint;
  /** With accrued interest. */
  readonly dirtyWad: bigint;
  readonly yieldBps: number | null;
}

/** The quote for a price without accrued interest. An order may limit the interest that is paid on top, per share. */
export function quoteOfClean(plan: ClassPlan, cleanWad: bigint, maxAccruedWad?: bigint): Quote {
  const dirtyWad = cleanWad + min(accruedWadOf(plan), maxAccruedWad ?? accruedWadOf(plan));
  return { cleanWad, dirtyWad, yieldBps: yieldBpsAt(plan, dirtyWad) };
}

/** The quote for a price that has the accrued interest in it, as exit and entry prices do. */
export function quoteOfDirty(plan: ClassPlan, dirtyWad: bigint): Quote {
  return { cleanWad: dirtyWad - min(accruedWadOf(plan), dirtyWad), dirtyWad, yieldBps: yieldBpsAt(plan, dirtyWad) };
}

function accruedWadOf({ accruedAssets, shares }: ClassPlan): bigint {
  return shares === 0n ? 0n : (accruedAssets * WAD) / shares;
}

function yieldBpsAt({ nowAt, shares, dates }: ClassPlan, dirtyWad: bigint): number | null {
  const paid = { at: Number(nowAt), assets: -((shares * dirtyWad) / WAD) };
  const rate = yearlyRate([paid, ...dates.map(({ dueAt, assets }) => ({ at: Number(dueAt), assets }))]);
  return rate === null ? null : Math.round(rate * Number(BPS));
}
