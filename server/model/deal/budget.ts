import { sum } from "../../protocol/bigints.ts";
import { MONTH_HOURS } from "../../protocol/hardware/gpuModels.ts";
import { BPS } from "../../protocol/units.ts";
import { assetsOf } from "../dealFigures.ts";
import type { Deal, DealLease, DealLot, OperatingCosts } from "./types.ts";

// The arithmetic of an operating budget. Amounts are in the deal's currency, with six decimals whatever its token has.

/** The name of the fee that pays the budget. */
export const OPERATING_FEE = "Operating costs";

export const COST_ITEMS = ["power", "colocation", "staff", "spares", "insurance"] as const;

/** The fields of a budget that are amounts of money. */
export const COST_PRICES = ["powerPerKWh", "colocationPerKWMonth", "staffPerGpuMonth"] as const;

/** What a lot costs to run for a month of 730 hours. */
export interface MonthlyBudget extends Record<`${(typeof COST_ITEMS)[number]}Assets`, bigint> {
  /** The mean draw of the servers. */
  itW: bigint;
  /** The mean draw at the site's meter, which is also the Wh of an hour. */
  siteW: bigint;
  /** The power for which colocation is paid. */
  reservedW: bigint;
  /** The five items together. */
  totalAssets: bigint;
  /** What the fee is meant to pay on top of the total. */
  contingencyAssets: bigint;
}

/** A month of a deal in which all rent is paid as agreed. */
export interface PlannedMonth {
  rentAssets: bigint;
  /** The budgets of the lots that are leased in this month. */
  budgets: MonthlyBudget[];
}

function part(whole: bigint, bps: number): bigint {
  return (whole * BigInt(bps)) / BPS;
}

export function energyCostOf(energyWh: bigint, powerPerKWh: string): bigint {
  return (energyWh * assetsOf(powerPerKWh)) / 1000n;
}

export function monthlyBudgetOf(
  lot: Pick<DealLot, "gpuCount" | "tdpW" | "cost">,
  costs: OperatingCosts,
): MonthlyBudget {
  const designW = BigInt(lot.gpuCount * lot.tdpW);
  const itW = part(part(designW, costs.loadBps), costs.itPerGpuE4);
  const siteW = part(itW, costs.pueE4);
  const reservedW = part(designW, costs.reservedPowerBps);
  const items = {
    powerAssets: energyCostOf(siteW * MONTH_HOURS, costs.powerPerKWh),
    colocationAssets: (reservedW * assetsOf(costs.colocationPerKWMonth)) / 1000n,
    staffAssets: BigInt(lot.gpuCount) * assetsOf(costs.staffPerGpuMonth),
    sparesAssets: part(assetsOf(lot.cost), costs.sparesBpsAYear) / 12n,
    insuranceAssets: part(assetsOf(lot.cost), costs.insuranceBpsAYear) / 12n,
  };
  const totalAssets = sum(Object.values(items));
  return { itW, siteW, reservedW, ...items, totalAssets, contingencyAssets: part(totalAssets, costs.contingencyBps) };
}

/** The place in `fees` of the fee that pays the budget, or -1 if the deal has no budget. */
export function operatingFeeIndexOf({ lots, fees }: Pick<Deal, "lots" | "fees">): number {
  return lots.some((lot) => lot.operatingCosts) ? costFeeIndexOf({ fees }) : -1;
}

/** The place of the fee for operating costs, with or without a budget; -1 if there is none. */
export function costFeeIndexOf({ fees }: { fees: readonly { name: string }[] }): number {
  return fees.findIndex(({ name }) => name.trim().toLowerCase() === OPERATING_FEE.toLowerCase());
}

/** The payees of all fees. If the list leaves out only that of the operating costs, the operator gets this fee. */
export function payeesOf(deal: Pick<Deal, "lots" | "fees">, named: readonly string[], operator: string): string[] {
  const index = operatingFeeIndexOf(deal);
  return index >= 0 && named.length === deal.fees.length - 1 ? named.toSpliced(index, 0, operator) : [...named];
}

/** The operator for the operating costs, and one account for all other fees. */
export function defaultPayeesOf(deal: Pick<Deal, "lots" | "fees">, account: string, operator: string): string[] {
  return deal.fees.map((_, index) => (index === operatingFeeIndexOf(deal) ? operator : account));
}

/** The deal's months until its last lease ends. A metered lease is used as much as `operation` says. */
export function plannedMonthsOf({
  lots,
  leases,
  operation,
}: Pick<Deal, "lots" | "leases" | "operation">): PlannedMonth[] {
  const budgets = lots.map((lot) => lot.operatingCosts && monthlyBudgetOf(lot, lot.operatingCosts));
  const rentOf = ({ lot, rent, gpuHourRate = "0", steps, startMonth }: DealLease, month: number) =>
    rent === undefined
      ? part(assetsOf(gpuHourRate) * BigInt(lots[lot]!.gpuCount) * MONTH_HOURS, operation.allocatedBps)
      : part(assetsOf(rent), steps?.findLast(({ fromMonth }) => startMonth + fromMonth <= month)?.rentBps ?? 10_000);
  const length = Math.max(...leases.map(({ startMonth, months }) => startMonth + months));
  return Array.from({ length }, (_, month) => {
    const running = leases.filter(({ startMonth, months }) => month >= startMonth && month < startMonth + months);
    return {
      rentAssets: sum(running.map((lease) => rentOf(lease, month))),
      budgets: running.flatMap(({ lot }) => budgets[lot] ?? []),
    };
  });
}

/** One figure of the budgets, summed over some months. */
export function budgetedOf(months: readonly PlannedMonth[], figure: keyof MonthlyBudget): bigint {
  return sum(months.flatMap(({ budgets }) => budgets.map((budget) => budget[figure])));
}
