import { assetsOf, groupedOf } from "../dealFigures.ts";
import { monthlyBudgetOf, operatingFeeIndexOf } from "./budget.ts";
import type { Deal } from "./types.ts";

const ONE = assetsOf("1");

/** Who pays for running each leased lot, with the whole arithmetic of its budget. */
export function costLines({ lots, leases, currency }: Deal): string[] {
  const whole = (assets: bigint) => groupedOf(((assets + ONE / 2n) / ONE) * ONE);
  const price = (amount: string) => groupedOf(assetsOf(amount));
  const kW = (watts: bigint) => `${(Number(watts) / 1000).toLocaleString("en")} kW`;
  return leases.flatMap((lease) => {
    const lot = lots[lease.lot]!;
    const [costs, subject] = [lot.operatingCosts, `Operating costs of ${lot.name}`];
    if (costs === undefined)
      return `${subject}: ${lease.tripleNet ? "the lessee pays them (triple-net)" : "no budget"}`;
    const budget = monthlyBudgetOf(lot, costs);
    return [
      `${subject}: ${whole(budget.totalAssets)} ${currency?.code ?? "USD"} a month + ${costs.contingencyBps / 100}% contingency; the operator pays them from its fee`,
      `  power ${whole(budget.powerAssets)}: ${kW(budget.siteW)} at ${price(costs.powerPerKWh)} a kWh (load ${costs.loadBps / 100}%, servers ${costs.itPerGpuE4 / 10_000}x, PUE ${costs.pueE4 / 10_000})`,
      `  colocation ${whole(budget.colocationAssets)}: ${kW(budget.reservedW)} at ${price(costs.colocationPerKWMonth)} a kW`,
      `  staff ${whole(budget.staffAssets)}, spares ${whole(budget.sparesAssets)}, insurance ${whole(budget.insuranceAssets)}`,
    ];
  });
}

/** Warns if the fee for operating costs goes to another account than the operator's. */
export function payeeWarningsOf(deal: Deal, payees: readonly string[], operator: string): { en: string; ja: string }[] {
  const payee = payees[operatingFeeIndexOf(deal)];
  if (payee === undefined || payee.toLowerCase() === operator.toLowerCase()) return [];
  return [
    {
      en: `The fee for operating costs goes to ${payee}, and not to the operator ${operator}. That cannot be changed later, so make sure that this account pays for the power and the site.`,
      ja: `運営報酬は、GPU事業者${operator}ではなく${payee}に支払われます。後から変更できないため、このアカウントが電力と施設の費用を支払うことを確認してください。`,
    },
  ];
}
