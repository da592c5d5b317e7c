import { useMemo, type ReactNode } from "react";
import { quoteOfClean, type Quote } from "../../../server/model/quote.ts";
import { useCoins } from "../../api/coins.ts";
import type { MoneyUnit } from "../../components/Money.tsx";
import { Amount } from "../../components/Amount.tsx";
import { percentText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { useClassPlans } from "../facility/classPlan.ts";
import { tradeWords } from "./tradeWords.ts";

/** A class that is traded: its token, its names and its settlement token. */
export interface TradedClass {
  token: string;
  symbol: string;
  name: string;
  asset: string;
  coin: MoneyUnit;
}

/** The texts and formats that the components and actions of trading use. */
export interface TradeFormatter {
  words: (typeof tradeWords)["en"];
  of: TradedClass;
  cash: (assets: bigint) => ReactNode;
  shares: (shares: bigint) => ReactNode;
  price: (wad: bigint) => ReactNode;
  /** The quote for a price without accrued interest; undefined while the class's payments are not known. */
  quote: (cleanWad: bigint, maxAccruedWad?: bigint) => Quote | undefined;
  /** The yield of a quote as text. */
  yieldOf: (quote: Quote | undefined) => string;
}

export const WAD_DECIMALS = 18;

/** The texts and formats for one class. */
export function useTradeFormatter(of: TradedClass): TradeFormatter {
  const words = useWords(tradeWords) as TradeFormatter["words"];
  const { language } = useLanguage();
  const plan = useClassPlans(of.token).get(of.token);
  const facility = useCoins().facilityOf(of.token);
  // The equity has no schedule, and in enforcement the schedule no longer says what will be paid.
  const hasYield = facility?.state !== "Enforcement" && facility?.classes.at(-1)?.token !== of.token;
  return useMemo(() => {
    const { decimalCount, unit } = of.coin;
    return {
      words,
      of,
      cash: (assets) => <Amount assets={assets} decimalCount={decimalCount} unit={unit} />,
      shares: (shares) => <Amount assets={shares} decimalCount={decimalCount} unit={of.symbol} />,
      price: (wad) => <Amount assets={wad} decimalCount={WAD_DECIMALS} unit={unit} digitCount={4} />,
      quote: (cleanWad, maxAccruedWad) =>
        plan && { ...quoteOfClean(plan, cleanWad, maxAccruedWad), ...(!hasYield && { yieldBps: null }) },
      yieldOf: (quote) =>
        quote === undefined || quote.yieldBps === null ? "—" : percentText(quote.yieldBps, language),
    };
  }, [words, of, language, plan, hasYield]);
}
