import { counted } from "../../protocol/plural.ts";
import type { BookletTable } from "../../wording/papers/booklet.ts";
import { costFeeIndexOf, monthlyBudgetOf, operatingFeeIndexOf } from "../deal/budget.ts";
import type { OperatingCosts } from "../deal/types.ts";
import type { Deal } from "../dealFile.ts";
import { percentOf, signOf, wholeText } from "./figureWords.ts";
import { totalOf } from "./lettings.ts";
import { budgetMark, markOf, type Mark } from "./marks.ts";
import type { CashFlow, CreditReport } from "./reportData.ts";

type Line = [name: string, amount: number, basis: string];

/** The way from rent through operating costs and fees to the cash for debt service. */
export function cashTable(
  deal: Deal,
  { lead: { cashFlow, monthlyService }, currency }: CreditReport,
  mark = markOf(),
): BookletTable {
  const { monthCount, rent, otherFees, forDebtService } = cashFlow;
  const monthly = (amount: number) => wholeText(amount / monthCount, currency);
  const cells = ([name, amount, basis]: Line) => [
    name,
    monthly(amount),
    percentOf(rent === 0 ? null : amount / rent, 1),
    "",
    basis,
  ];
  const others = deal.fees.filter((_, index) => index !== operatingFeeIndexOf(deal)).map(({ name }) => name);
  const lines: Line[] = [
    ["Rent", rent, `The mean of ${counted(monthCount, "month")}; ${wholeText(rent, currency)} in all`],
    ...budgetLines(deal, cashFlow, mark),
    ...unbudgetedLines(deal),
  ];
  if (others.length > 0)
    lines.push([operatingFeeIndexOf(deal) < 0 ? "– Fees" : "– Other fees", otherFees, others.join(", ")]);
  return {
    title: "From rent to cash for debt service, on the agreed schedule",
    widths: [7, 4, 2.5, 0.5, 14],
    isFigure: (column) => column === 1 || column === 2,
    heads: ["Item", "A month", "Of rent", "", "Basis"],
    rows: lines.map(cells),
    total: cells([
      "Cash for debt service",
      forDebtService,
      `Interest and principal take ${wholeText(monthlyService, currency)}, as the cover counts them`,
    ]),
  };
}

function budgetLines(deal: Deal, { costs, operatingFee }: CashFlow, mark: Mark): Line[] {
  const lots = deal.lots.filter((lot) => lot.operatingCosts);
  if (lots.length === 0) return [];
  const each = (wordOf: (prices: OperatingCosts) => string) =>
    [...new Set(lots.map((lot) => wordOf(lot.operatingCosts!)))].join(" or ");
  const price = (key: keyof OperatingCosts) =>
    each((one) => signOf(deal.currency?.code) + Number(one[key]).toLocaleString("en", { maximumFractionDigits: 6 }));
  const marked = (...keys: (keyof OperatingCosts)[]) => budgetMark(deal, mark, ...keys);
  const kW = (key: "siteW" | "reservedW") => {
    const watts = totalOf(lots.map((lot) => Number(monthlyBudgetOf(lot, lot.operatingCosts!)[key])));
    return `${(watts / 1000).toLocaleString("en", { maximumFractionDigits: watts < 100_000 ? 1 : 0 })} kW`;
  };
  const upkeep = each((one) => `${(one.sparesBpsAYear + one.insuranceBpsAYear) / 100} %`);
  const margin = operatingFee - totalOf(Object.values(costs));
  return [
    [
      "– Power",
      costs.power,
      `${kW("siteW")}${marked("loadBps", "itPerGpuE4")} with a PUE of ${each((one) => String(one.pueE4 / 10_000))}${marked("pueE4")}, at ${price("powerPerKWh")} a kWh${marked("powerPerKWh")}`,
    ],
    [
      "– Colocation",
      costs.colocation,
      `${kW("reservedW")} reserved${marked("reservedPowerBps")}, at ${price("colocationPerKWMonth")} a kW${marked("colocationPerKWMonth")}`,
    ],
    [
      "– Staff, spares and insurance",
      costs.staff + costs.spares + costs.insurance,
      `${price("staffPerGpuMonth")} a GPU${marked("staffPerGpuMonth")}, and ${upkeep} of the cost a year${marked("sparesBpsAYear", "insuranceBpsAYear")}`,
    ],
    [
      Math.round(margin) < 0 ? "+ Bills not yet paid" : "– Operating fee above the bills",
      Math.abs(margin),
      "Each date pays the operating fee, or the bills if they are higher",
    ],
  ];
}

/** Whether the deal gives its operating costs as a fee, in place of a budget. */
export function areCostsInFees(deal: Deal): boolean {
  return costFeeIndexOf(deal) >= 0 && operatingFeeIndexOf(deal) < 0;
}

function unbudgetedLines(deal: Deal): Line[] {
  const { lots, leases } = deal;
  return (areCostsInFees(deal) ? [true] : [true, false]).flatMap((isNet): Line[] => {
    const own = leases.filter(({ lot, tripleNet }) => tripleNet === isNet && !lots[lot]!.operatingCosts);
    const name =
      own.length === leases.length ? "Operating costs" : `Costs of ${own.map(({ lot }) => lots[lot]!.name).join(", ")}`;
    const basis = isNet ? "Triple-net: the lessee pays them" : "Left out: the deal does not say who pays them";
    return own.length === 0 ? [] : [[`– ${name}`, 0, basis]];
  });
}
