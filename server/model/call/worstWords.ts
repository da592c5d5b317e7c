import { CALL_PRICE_WORDS } from "../../wording/callPrices.ts";
import { dayText } from "../risk/figureWords.ts";
import type { Bilingual } from "../risk/reportData.ts";
import { endingLossBps, type Ending, type Worst } from "./worst.ts";

// The yield to worst in the words that every output uses.

export const WORST_WORDS = {
  title: { en: "Yield to worst", ja: "最低利回り" },
  base: { en: "Yield in the base case", ja: "基本シナリオの利回り" },
  unknown: { en: "not known", ja: "不明" },
  notComputed: {
    en: "The yield to worst is not known now. If the sponsor pays off early, that can leave the equity far less than the base case.",
    ja: "最低利回りは現在計算できません。スポンサーが期限前償還を行うと、劣後持分の回収額は基本シナリオを大きく下回るおそれがあります。",
  },
};

const AFTER = {
  Performing: { en: "", ja: "" },
  CashTrap: { en: ", after a cash trap", ja: "資金留保の後、" },
  EarlyAmortisation: {
    en: ", after a cash trap and early amortisation",
    ja: "資金留保と早期償還の後、",
  },
};

type Money = (assets: bigint) => string;

const dayOf = ({ payoffAt }: { payoffAt: string }) => dayText(BigInt(payoffAt));

/** A loss is given as a part of the price, because its yearly rate would say only how soon it comes. */
export function yieldText(worst: Worst, ending: Ending = worst.lowest): Bilingual {
  if (ending.backAssets >= worst.priceAssets) {
    const percent = (100 * ending.rate).toFixed(2);
    return { en: `${percent} %`, ja: `${percent}%` };
  }
  const percent = (endingLossBps(worst, ending) / 100).toFixed(2);
  return { en: `a loss of ${percent} %`, ja: `${percent}%の損失` };
}

/** When the worst comes, and what it leaves. `money` words an amount of the whole equity. */
export function worstStory({ priceAssets, base, lowest, least }: Worst, money: Money): Bilingual {
  const [price, back, held] = [priceAssets, lowest.backAssets, base.backAssets].map(money);
  const { payoff } = lowest;
  const isOnlyLater = lowest.backAssets >= base.backAssets;
  const { en, ja } =
    payoff === undefined
      ? {
          en: `No payoff yields less than the base case, in which ${price} brings back ${held}.`,
          ja: `基本シナリオより利回りの低い期限前償還はありません。基本シナリオでは${price}に対して${held}を回収します。`,
        }
      : {
          en: `In the worst payoff, the sponsor pays on ${dayOf(payoff)} with no lessee rated${AFTER[payoff.state].en}. Then ${price} brings back ${back}, ${isOnlyLater ? "but later than the" : "instead of the"} ${held} of the base case.`,
          ja: `最も不利な期限前償還では、${AFTER[payoff.state].ja}リース先に格付けがない状態で、スポンサーが${dayOf(payoff)}に償還します。${price}に対する回収額は${back}（基本シナリオでは${held}）${isOnlyLater ? "ですが、回収が遅くなります" : "です"}。`,
        };
  if (least.payoff === undefined || least.backAssets === lowest.backAssets) return { en, ja };
  const [day, sum] = [dayOf(least.payoff), money(least.backAssets)];
  return {
    en: `${en} With other timing, a payoff on ${day} brings back as little as ${sum}.`,
    ja: `${ja}回収額が最も少ないのは${day}の期限前償還で、${sum}です。`,
  };
}

/** Both yields and the story. */
export function worstText(worst: Worst, money: Money, hasTable = false): Bilingual {
  const [lowest, base, story] = [yieldText(worst), yieldText(worst, worst.base), worstStory(worst, money)];
  const text = {
    en: `With all rent paid, the equity's yield to worst is ${lowest.en}, against ${base.en} in the base case. ${story.en} A default, or a cash trap that ends in an auction, can yield less.`,
    ja: `賃料が全額支払われる場合、劣後持分の最低利回りは${lowest.ja}（基本シナリオでは${base.ja}）です。${story.ja}債務不履行や、オークションまで続く資金留保があれば、さらに下回ることがあります。`,
  };
  return addTableLimit(text, hasTable);
}

/** Adds how far the figure relies on a table of call prices, if there is one. */
export function addTableLimit(text: Bilingual, hasTable: boolean): Bilingual {
  const { en, ja } = CALL_PRICE_WORDS.inWorst;
  return hasTable ? { en: `${text.en} ${en}`, ja: text.ja + ja } : text;
}
