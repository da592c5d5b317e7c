import { min, sum } from "../protocol/bigints.ts";
import type { CalendarDate } from "../schemas/facilities.ts";
import type { ClassValue } from "../schemas/values.ts";
import { BPS, WAD, YEAR_SEC } from "../protocol/units.ts";
import { PRICE_SCALE } from "./market.ts";
import { yearlyRate } from "./yields.ts";

// Projections from a class's coming payments: the yield at a price, and a loan's course over the payment dates.

/** A class now, and what it pays if it follows its schedule. Without a schedule it has no dates. */
export interface ClassPlan {
  readonly nowAt: bigint;
  readonly shares: bigint;
  /** Principal and interest that the class is owed now, and the interest in it that a buyer pays on top of a price. */
  readonly owedAssets: bigint;
  readonly accruedAssets: bigint;
  readonly dates: readonly { readonly dueAt: bigint; readonly assets: bigint; readonly leftAssets: bigint }[];
}

/** The plan of a class, from the API's value and calendar. A date that is overdue counts as paid now. */
export function classPlanOf(
  {
    classIndex,
    totalShares,
    owedAssets,
    accruedAssets,
  }: Pick<ClassValue, "classIndex" | "totalShares" | "owedAssets" | "accruedAssets">,
  calendar: readonly CalendarDate[],
  nowAt: bigint,
): ClassPlan {
  const dates = calendar.flatMap(({ state, dueAt, classes }) => {
    const { interestDueAssets = null, principalDueAssets = null, leftAssets = null } = classes[classIndex] ?? {};
    if (state === "Paid" || interestDueAssets === null || principalDueAssets === null || leftAssets === null) return [];
    const assets = BigInt(interestDueAssets) + BigInt(principalDueAssets);
    return [{ dueAt: BigInt(dueAt) < nowAt ? nowAt : BigInt(dueAt), assets, leftAssets: BigInt(leftAssets) }];
  });
  return {
    nowAt,
    shares: BigInt(totalShares),
    owedAssets: BigInt(owedAssets),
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

/** A loan against shares of a class. `price` is scaled as a market's. */
export interface Loan {
  readonly collateralShares: bigint;
  readonly owedAssets: bigint;
  readonly price: bigint;
  readonly lltvWad: bigint;
  /** Yearly and compounded. */
  readonly borrowRateBps: number;
  /** Income of the collateral that waits in the market. */
  readonly incomeAssets: bigint;
}

/** A loan after a payment date of its collateral. */
export interface LoanDate {
  readonly dueAt: bigint;
  /** What the shares pay on that date, and their value afterwards. */
  readonly paidAssets: bigint;
  readonly collateralAssets: bigint;
  /** If every payment goes to the loan: the interest since the date before, the repayment, and the debt that is left. */
  readonly interestAssets: bigint;
  readonly repaidAssets: bigint;
  readonly owedAssets: bigint;
  /** The debt if nothing is ever repaid. */
  readonly keptAssets: bigint;
}

export interface LoanCourse {
  readonly dates: readonly LoanDate[];
  /** The dates on which a payment goes to the loan. */
  readonly repayments: readonly LoanDate[];
  readonly interestAssets: bigint;
  /** The first date after which the loan can be liquidated: if nothing is repaid, and although every payment repays it. */
  readonly keptFatal: LoanDate | undefined;
  readonly repaidFatal: LoanDate | undefined;
}

/**
 * A loan over the coming payment dates; undefined without debt or schedule. A date takes its interest and principal out
 * of the share's price, and the market does not count that income as collateral. The price keeps its ratio to what the
 * class is owed, and the rate of the loan stays as it is.
 */
export function loanCourseOf(plan: ClassPlan, loan: Loan): LoanCourse | undefined {
  if (loan.owedAssets === 0n || plan.owedAssets === 0n || plan.dates.length === 0) return undefined;
  const worthAssets = (loan.collateralShares * loan.price) / PRICE_SCALE;
  const grown = (assets: bigint, sec: bigint) =>
    BigInt(Math.ceil(Number(assets) * (1 + loan.borrowRateBps / Number(BPS)) ** (Number(sec) / Number(YEAR_SEC))));
  let [fromAt, keptAssets] = [plan.nowAt, loan.owedAssets];
  let owedAssets = loan.owedAssets - min(loan.incomeAssets, loan.owedAssets);
  const dates = plan.dates.map(({ dueAt, assets, leftAssets }) => {
    const paidAssets = (assets * loan.collateralShares) / plan.shares;
    const interestAssets = grown(owedAssets, dueAt - fromAt) - owedAssets;
    const repaidAssets = min(paidAssets, owedAssets + interestAssets);
    owedAssets += interestAssets - repaidAssets;
    keptAssets = grown(keptAssets, dueAt - fromAt);
    fromAt = dueAt;
    const collateralAssets = (worthAssets * leftAssets) / plan.owedAssets;
    return { dueAt, paidAssets, collateralAssets, interestAssets, repaidAssets, owedAssets, keptAssets };
  });
  const fatal = (debt: "keptAssets" | "owedAssets") =>
    dates.find((date) => date[debt] * WAD > date.collateralAssets * loan.lltvWad);
  return {
    dates,
    repayments: dates.filter(({ repaidAssets }) => repaidAssets > 0n),
    interestAssets: sum(dates.map(({ interestAssets }) => interestAssets)),
    keptFatal: fatal("keptAssets"),
    repaidFatal: fatal("owedAssets"),
  };
}
