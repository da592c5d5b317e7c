import { monthlyBudgetOf } from "../deal/budget.ts";
import { defaultCostsOf } from "../deal/costDefaults.ts";
import type { Deal, DealLease } from "../dealFile.ts";
import { wholeText } from "./figureWords.ts";
import { totalOf } from "./lettings.ts";
import { wholeOf } from "./operating.ts";
import type { Bilingual } from "./reportData.ts";

/** Who bears a power price that is doubled from a month on. */
export function dearPowerWords(deal: Deal, fromMonth: number): Bilingual {
  const billOf = (leases: DealLease[]) => {
    const lots = leases.map(({ lot }) => deal.lots[lot]!);
    const budgets = lots.map((lot) => monthlyBudgetOf(lot, lot.operatingCosts ?? defaultCostsOf(lot.country, deal)));
    return wholeText(totalOf(budgets.map(({ powerAssets }) => wholeOf(powerAssets))), deal.currency?.code);
  };
  const net = deal.leases.filter(({ tripleNet }) => tripleNet);
  const budgeted = deal.leases.filter(({ lot }) => deal.lots[lot]!.operatingCosts);
  const unsaid = deal.leases.filter((lease) => !net.includes(lease) && !budgeted.includes(lease));
  const sentences = [
    {
      en: `The price of power doubles in month ${fromMonth + 1}.`,
      ja: `${fromMonth + 1}か月目に電力価格が2倍になります。`,
    },
  ];
  if (net.length > 0)
    sentences.push({
      en: `Triple-net lessees bear ${billOf(net)} more a month, at the default price.`,
      ja: `トリプルネットのリース先の負担は、既定の単価で月${billOf(net)}増えます。`,
    });
  if (unsaid.length > 0)
    sentences.push({
      en: `Lots without a budget cost ${billOf(unsaid)} more a month, at the default price, which comes out of the rent.`,
      ja: `予算のないロットでは、費用が既定の単価で月${billOf(unsaid)}増え、賃料から支払います。`,
    });
  if (budgeted.length > 0)
    sentences.push({
      en: `The bills rise by ${billOf(budgeted)} a month. What the operating fee lacks comes out of the rent, before interest.`,
      ja: `費用は月${billOf(budgeted)}増えます。運営報酬で足りない分は、利息に先立って賃料から支払います。`,
    });
  return { en: sentences.map(({ en }) => en).join(" "), ja: sentences.map(({ ja }) => ja).join("") };
}
