import type { Deal } from "../dealFile.ts";
import { dayText, lossText, wholeText } from "./figureWords.ts";
import { totalOf } from "./lettings.ts";
import { lossOf, multipleOf } from "./measures.ts";
import type { Bilingual, DateReport } from "./reportData.ts";
import type { Happening, Run } from "./run.ts";

const SENTENCES: Record<Happening["kind"], (month: string, amount: string) => Bilingual> = {
  CashTrap: (month) => ({
    en: `A covenant fails in ${month}, and cash is trapped.`,
    ja: `${month}にコベナンツに抵触し、資金留保が始まります。`,
  }),
  EarlyAmortisation: (month) => ({
    en: `Early amortisation begins in ${month}.`,
    ja: `${month}に早期償還が始まります。`,
  }),
  Enforcement: (month) => ({
    en: `Missed payments lead to enforcement in ${month}.`,
    ja: `支払いの遅延により、${month}に担保権の実行が始まります。`,
  }),
  accelerated: (month) => ({
    en: `The security agent accelerates the loan in ${month}, which starts enforcement.`,
    ja: `${month}に担保エージェントが期限の利益を喪失させ、担保権の実行が始まります。`,
  }),
  offered: (month) => ({
    en: `The security agent offers idle lots for sale by ${month}.`,
    ja: `${month}までに担保エージェントが遊休ロットを売りに出します。`,
  }),
  relet: (month) => ({
    en: `A new lessee is found in ${month}.`,
    ja: `${month}に新しいリース先が見つかります。`,
  }),
  bought: (month, amount) => ({
    en: `Purchase options bring ${amount} by ${month}.`,
    ja: `${month}までに購入オプションの行使で${amount}を回収します。`,
  }),
  declined: (_, amount) => ({
    en: `Purchase options of ${amount} are not used, because the hardware is worth less.`,
    ja: `ハードウェアの価値が行使価格を下回るため、${amount}の購入オプションは行使されません。`,
  }),
  released: (month, amount) => ({
    en: `Lots that would sell for ${amount} go back to the operator by ${month}.`,
    ja: `${month}までに、売却すれば${amount}になるロットがGPU事業者に戻ります。`,
  }),
  sold: (month, amount) => ({
    en: `Lots are sold for ${amount} by ${month}.`,
    ja: `${month}までにロットが${amount}で売却されます。`,
  }),
};

/** What happened on a path, in a few sentences after the premise. `unit` is the base units in one of the currency. */
export function storyOf(
  deal: Deal,
  premise: Bilingual,
  path: Run,
  dates: readonly DateReport[],
  unit: number,
): Bilingual {
  const kinds = new Set(path.happenings.map(({ kind }) => kind));
  if (kinds.has("accelerated")) kinds.delete("Enforcement");
  const turns = [...kinds].map((kind) => {
    const own = path.happenings.filter((one) => one.kind === kind);
    const on = dayText(Math.max(...own.map(({ at }) => at)));
    const amount = wholeText(totalOf(own.map((one) => one.amount)) / unit, deal.currency?.code);
    return { on, ...SENTENCES[kind](on.slice(0, 7), amount) };
  });
  const on = dates.find(({ debt }) => debt === 0)?.on;
  if (on !== undefined) turns.push({ on, en: `The debt is repaid on ${on}.`, ja: `債務は${on}に完済されます。` });
  const sentences = [premise, ...turns.sort((one, other) => one.on.localeCompare(other.on)), ...endOf(deal, path)];
  return { en: sentences.map(({ en }) => en).join(" "), ja: sentences.map(({ ja }) => ja).join("") };
}

function endOf({ classes, ownership }: Deal, path: Run): Bilingual[] {
  const sentences = classes.flatMap(({ name }, index) => {
    if (lossOf(path, index) === 0) return [];
    const loss = lossText(lossOf(path, index));
    return { en: `Tranche ${name} loses ${loss}.`, ja: `トランシェ${name}の損失は${loss}です。` };
  });
  if (!path.start.hasStake) return sentences;
  const multiple = multipleOf(path).toFixed(2);
  const [en, ja] = ownership === "loan" ? ["The operator", "GPU事業者は自己資金"] : ["The equity", "劣後持分は払込額"];
  sentences.push({ en: `${en} gets back ${multiple} times its money.`, ja: `${ja}の${multiple}倍を回収します。` });
  return sentences;
}
