import { utcText } from "../protocol/calendar.ts";
import { formatSigned, HOUR_SEC } from "../protocol/units.ts";
import type { Facility } from "../schemas/api.ts";
import type { EnergyMonth } from "../schemas/energy.ts";

// A month of budget and meters as the lines of the monthly report. The auditor's command prints the same ones.

const LOT_ITEMS = {
  Budget: "Lots on the budget",
  TripleNet: "Triple-net lots (lessee pays)",
  NoBudget: "Lots without a budget",
};

export function pueText(pueE4: number): string {
  return (pueE4 / 1e4).toFixed(3);
}

/** Energy as the page and the report show it, rounded to the nearest tenth of a kWh. */
export function tenthsOfKWh(energyWh: string | bigint): bigint {
  return (BigInt(energyWh) + 50n) / 100n;
}

export function energySections(
  { lots, comparison }: EnergyMonth,
  { assetSymbol, assetDecimalCount }: Pick<Facility, "assetSymbol" | "assetDecimalCount">,
) {
  const plain = (item: string, value: string | number | bigint, unit = "") => ({ item, value: String(value), unit });
  const money = (item: string, assets: string | bigint) => ({
    ...plain(item, formatSigned(String(assets), assetDecimalCount), assetSymbol),
    assets: String(assets),
  });
  const kWh = (item: string, energyWh: string) => plain(item, (Number(tenthsOfKWh(energyWh)) / 10).toFixed(1), "kWh");
  const pue = (item: string, pueE4: number | null) => plain(item, pueE4 === null ? "none" : pueText(pueE4));
  const lotLines = Object.entries(LOT_ITEMS).flatMap(([basis, item]) => {
    const count = lots.filter((lot) => lot.basis === basis).length;
    return count === 0 ? [] : [plain(item, count)];
  });
  if (comparison === null) return lots.length === 0 ? [] : [{ title: "Operating costs", lines: lotLines }];

  const { budgeted, metered, feeAssets, isOverFee } = comparison;
  return [
    {
      title: "Energy against the budget",
      lines: [
        plain("Budget of prospectus version", comparison.prospectusVersion),
        plain("From", utcText(comparison.fromAt)),
        plain("Until", utcText(comparison.untilAt)),
        plain("GPU-hours measured", BigInt(comparison.measuredGpuSec) / HOUR_SEC, "h"),
        plain("GPU-hours not measured", BigInt(comparison.unmeasuredGpuSec) / HOUR_SEC, "h"),
        kWh("Servers, budgeted", budgeted.itEnergyWh),
        kWh("Servers, metered", metered.itEnergyWh),
        pue("PUE, budgeted", budgeted.pueE4),
        pue("PUE, as the oracles publish it", metered.pueE4),
        kWh("Site, budgeted", budgeted.facilityEnergyWh),
        kWh("Site, metered", metered.facilityEnergyWh),
        money("Budget's price of a MWh", comparison.mwhPriceAssets),
        money("Power, budgeted", budgeted.powerAssets),
        money("Difference from the load", comparison.loadVarianceAssets),
        money("Difference from the PUE", comparison.pueVarianceAssets),
        money("Power, metered", metered.powerAssets),
        money("0.1 of PUE is worth", comparison.pueTenthAssets),
      ],
    },
    {
      title: "Operating costs",
      lines: [
        ...lotLines,
        money("Power, metered", metered.powerAssets),
        money("Unmeasured power, at budget", comparison.unmeasuredPowerAssets),
        money("Colocation, at budget", comparison.colocationAssets),
        money("Staff, spares and insurance", comparison.otherAssets),
        money("Cost with metered power", metered.costAssets),
        money("Cost as budgeted", budgeted.costAssets),
        money("Rent earned", comparison.rentAssets),
        plain("All of that rent is invoiced", comparison.isInvoiced ? "yes" : "no"),
        plain("Fee's share of rent", (comparison.feeBps / 100).toFixed(2), "%"),
        money("Fee earned", feeAssets),
        money("Fee less metered cost", BigInt(feeAssets) - BigInt(metered.costAssets)),
        money("Fee paid in this month", comparison.feePaidAssets),
        plain("Alert", isOverFee ? "cost is above the fee" : "none"),
      ],
    },
  ];
}
