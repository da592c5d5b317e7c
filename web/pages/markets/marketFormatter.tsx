import { useMemo, type ReactNode } from "react";
import { PRICE_SCALE, type MarketHealth } from "../../../server/model/market.ts";
import { WAD } from "../../../server/protocol/units.ts";
import { useCoins } from "../../api/coins.ts";
import type { MoneyUnit } from "../../components/Money.tsx";
import { Amount } from "../../components/Amount.tsx";
import { amountText, percentText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { marketsWords } from "./marketsWords.ts";

// The texts of a market, its token, and a text for each kind of figure.

export const PRICE_DECIMALS = PRICE_SCALE.toString().length - 1;
const WAD_DECIMALS = WAD.toString().length - 1;

/** The texts and formats that the components and actions of one market use. */
export interface MarketFormatter {
  words: (typeof marketsWords)["en"];
  coin: MoneyUnit;
  symbol: string;
  cash: (assets: bigint) => ReactNode;
  short: (assets: bigint) => ReactNode;
  shares: (shares: bigint) => ReactNode;
  price: (price: bigint | null) => ReactNode;
  health: (health: Pick<MarketHealth, "healthWad" | "owedAssets">) => string;
  ratio: (wad: bigint) => string;
}

/** The texts and formats for a market with this loan token and collateral. */
export function useMarketFormatter(loanToken: string | undefined, symbol: string): MarketFormatter {
  const words = useWords(marketsWords) as MarketFormatter["words"];
  const { language } = useLanguage();
  const { coinOf } = useCoins();
  const coin = coinOf(loanToken);
  return useMemo(() => {
    const { decimalCount, unit } = coin;
    return {
      words,
      coin,
      symbol,
      cash: (assets) => <Amount assets={assets} decimalCount={decimalCount} unit={unit} />,
      short: (assets) => <Amount assets={assets} decimalCount={decimalCount} unit={unit} isShort />,
      shares: (shares) => <Amount assets={shares} decimalCount={decimalCount} unit={symbol} />,
      price: (price) =>
        price === null ? "—" : <Amount assets={price} decimalCount={PRICE_DECIMALS} unit={unit} digitCount={4} />,
      health: ({ healthWad, owedAssets }) =>
        owedAssets === 0n
          ? words.noDebt
          : healthWad === null
            ? words.noPrice
            : amountText(healthWad, WAD_DECIMALS, language),
      ratio: (wad) => percentText(wad / 10n ** 14n, language, 1),
    };
  }, [words, coin, symbol, language]);
}
