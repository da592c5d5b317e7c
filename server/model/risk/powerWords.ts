import { monthlyBudgetOf } from "../deal/budget.ts";
import { defaultCostsOf } from "../deal/costDefaults.ts";
import type { Deal, DealLease } from "../dealFile.ts";
import { percentOf, wholeText } from "./figureWords.ts";
import { totalOf } from "./lettings.ts";
import { marginsOf, wholeOf } from "./operating.ts";
import type { Bilingual } from "./reportData.ts";

/** Who bears a power price that is doubled from a month on, and when the operator starts to lose money. */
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
      en: `Lots without a budget cost the operator ${billOf(unsaid)} more a month, at the default price, and no budget pays it for any of their power.`,
      ja: `予算のないロットでは、事業者の負担が既定の単価で月${billOf(unsaid)}増えます。その電力費を賄う予算はありません。`,
    });
  if (budgeted.length > 0)
    sentences.push(
      {
        en: `The operator bears ${billOf(budgeted)} more a month, because its fee does not rise.`,
        ja: `手数料は増えないため、事業者の負担が月${billOf(budgeted)}増えます。`,
      },
      ...lossWords(deal, fromMonth),
    );
  sentences.push({
    en: "The tranches are paid as in the base case while these bills are paid.",
    ja: "これらの費用が支払われる限り、各トランシェへの支払いは基本ケースと同じです。",
  });
  return { en: sentences.map(({ en }) => en).join(" "), ja: sentences.map(({ ja }) => ja).join("") };
}

function lossWords(deal: Deal, fromMonth: number): Bilingual[] {
  const months = marginsOf(deal);
  const stressed = months.map(({ margin, power }, month) => (month < fromMonth ? margin : margin - power));
  const first = 1 + stressed.findIndex((margin, month) => month >= fromMonth && margin < 0);
  const lack = wholeText(-(stressed[first - 1] ?? 0), deal.currency?.code);
  const sentences = [
    first === 0
      ? { en: "The fee still covers its costs in each of these months.", ja: "それでも手数料は毎月の費用を賄えます。" }
      : {
          en: `It starts to lose money in month ${first}, when it lacks ${lack}.`,
          ja: `事業者は${first}か月目に${lack}の赤字になります。`,
        },
  ];
  const [margin, power] = [totalOf(months.map((one) => one.margin)), totalOf(months.map((one) => one.power))];
  if (margin > 0 && power > 0)
    sentences.push({
      en: `Over the whole term it breaks even at a price ${percentOf(margin / power, 0)} above the budget's.`,
      ja: `全期間の損益分岐点は、予算より${percentOf(margin / power, 0)}高い電力価格です。`,
    });
  return sentences;
}
