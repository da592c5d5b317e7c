import { COST_ITEMS, monthlyBudgetOf, operatingFeeIndexOf } from "../deal/budget.ts";
import { totalOf } from "./lettings.ts";
import type { CashFlow, DateReport, ScenarioReport } from "./reportData.ts";
import type { Run } from "./run.ts";

// What it costs to run a deal's GPUs, beside the fee that pays for it. Amounts are whole units of the deal's currency.

/** An amount of a budget in whole units. */
export function wholeOf(assets: bigint): number {
  return Number(assets) / 1e6;
}

/** The operator's costs on a path. A lot that has lost its lessee uses no power, but costs all the rest. */
function costsOn({ start, course, lotMonths = [] }: Run): CashFlow["costs"] {
  const budgets = start.deal.lots.map((lot) => lot.operatingCosts && monthlyBudgetOf(lot, lot.operatingCosts));
  const costs = { power: 0, colocation: 0, staff: 0, spares: 0, insurance: 0 };
  for (const { lot, month, isLet } of lotMonths) {
    const powerLevel = isLet ? (course.powerPrice?.(month) ?? 1) : 0;
    for (const item of COST_ITEMS)
      costs[item] += wholeOf(budgets[lot]?.[`${item}Assets`] ?? 0n) * (item === "power" ? powerLevel : 1);
  }
  return costs;
}

/** `unit` is the base units in one of the currency. */
export function operatorOf(path: Run, unit: number): ScenarioReport["operator"] {
  const fee = path.facility.fees[operatingFeeIndexOf(path.start.deal)];
  return fee === undefined
    ? null
    : { fee: Number(fee.paidAssets) / unit, costs: totalOf(Object.values(costsOn(path))) };
}

export function cashFlowOf(path: Run, dates: readonly DateReport[], unit: number): CashFlow {
  const total = (key: "rent" | "fees" | "interest" | "principal") => totalOf(dates.map((date) => date[key]));
  const operator = operatorOf(path, unit);
  const topUp = path.start.paysBills ? Number(path.facility.fees.at(-1)!.paidAssets) / unit : 0;
  const operatingFee = operator === null ? 0 : operator.fee + topUp;
  return {
    monthCount: Math.max(1, new Set(path.lotMonths?.filter(({ isLet }) => isLet).map(({ month }) => month)).size),
    rent: total("rent"),
    costs: costsOn(path),
    operatingFee,
    otherFees: Math.max(0, total("fees") - operatingFee),
    forDebtService: total("rent") - total("fees"),
    debtService: total("interest") + total("principal"),
  };
}
