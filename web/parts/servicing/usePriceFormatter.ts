import { PRICE_WORDS, type PriceFormatter } from "../../../server/wording/priceWords.ts";
import { percentText, timeText } from "../../format.ts";
import { useLanguage } from "../../language.tsx";
import { useAmountText } from "../../signs.tsx";
import type { Money } from "../fleet/money.ts";

/** Writes the figures of a forecast in the visitor's language. */
export function usePriceFormatter(money: Pick<Money, "decimalCount" | "unit">): PriceFormatter {
  const { language } = useLanguage();
  return {
    words: PRICE_WORDS[language],
    amount: useAmountText(money),
    day: (at) => timeText(at, language, true),
    percent: (bps) => (bps === null ? "—" : percentText(bps, language)),
  };
}
