import { PRICE_SCALE } from "../../../server/model/market.ts";
import { useCoins } from "../../api/coins.ts";
import { Amount } from "../../components/Amount.tsx";
import { amountShort, amountText, dateText, deadlineText, percentText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { useAmountText, useSigns } from "../../signs.tsx";
import { lossText } from "../../parts/tranche/trancheTexts.ts";
import { lendWords } from "../../parts/loans/lendWords.ts";
import { stateWords } from "../../parts/loans/stateWords.ts";
import { loanWords } from "./loanWords.ts";
import { marketsWords } from "./marketsWords.ts";

const PRICE_DECIMALS = PRICE_SCALE.toString().length - 1;

export type MarketFormatter = ReturnType<typeof useMarketFormatter>;

/** The texts of a market with this loan token and collateral, and a format for each kind of figure. */
export function useMarketFormatter(loanToken: string | undefined, symbol: string) {
  const [words, loan, lend] = [useWords(marketsWords), useWords(loanWords), useWords(lendWords)];
  const states = useWords(stateWords);
  const { language } = useLanguage();
  const signs = useSigns();
  const coin = useCoins().coinOf(loanToken);
  const { decimalCount, unit } = coin;
  return {
    words,
    loan,
    lend,
    states,
    coin,
    cash: (assets: bigint | null) => (assets === null ? loan.unknown : <Amount assets={assets} {...coin} />),
    short: (assets: bigint | null) => (assets === null ? loan.unknown : <Amount assets={assets} {...coin} isShort />),
    shares: (shares: bigint) => <Amount assets={shares} decimalCount={decimalCount} unit={symbol} />,
    price: (price: bigint | null) =>
      price === null ? "—" : <Amount assets={price} decimalCount={PRICE_DECIMALS} unit={unit} digitCount={4} />,
    // These are for sentences.
    money: useAmountText(coin),
    count: (units: bigint, digitCount = 2) => amountText(units, decimalCount, language, digitCount),
    brief: (assets: bigint) => amountShort(assets, coin, language, signs),
    percent: (bps: number, digitCount = 1) => percentText(bps, language, digitCount),
    loss: (bps: number | null) => (bps === null ? loan.unknown : lossText(bps, language)),
    date: (at: bigint, part?: "month") => dateText(at, language, part),
    time: (at: bigint) => deadlineText(at, language),
    sentences: (texts: readonly (string | false)[]) => texts.filter(Boolean).join(language === "ja" ? "" : " "),
  };
}
