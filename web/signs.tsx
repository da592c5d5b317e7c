import { createContext, use, useMemo, type ReactNode } from "react";
import { useApiQuery } from "./api/api.tsx";
import { amountText, sentenceText, signsOf, withDollarsAs, type Signs } from "./format.ts";
import { useLanguage } from "./language.tsx";

const NO_SIGNS: Signs = new Map();

const SignsContext = createContext(NO_SIGNS);

/** Provides the signs of the listed currencies. Until they are known, amounts have their token's symbol. */
export function SignsProvider({ children }: { children: ReactNode }) {
  const currencies = useApiQuery("/v1/currencies").data?.items;
  const signs = useMemo(() => (currencies === undefined ? NO_SIGNS : signsOf(currencies)), [currencies]);
  return <SignsContext value={signs}>{children}</SignsContext>;
}

export function useSigns(): Signs {
  return use(SignsContext);
}

/** Names the unit of a field, a column or a chart: by its currency's sign if that is enough, or else as it is. */
export function useUnitText(): (unit: string) => string {
  const signs = useSigns();
  return (unit) => (signs.get(unit)?.isShared === false ? signs.get(unit)!.sign : unit);
}

/** Rewrites a sentence that the command line prints too, so that its figures look like the page's. */
export function useSentence(spoken?: "en"): (text: string) => string {
  const signs = useSigns();
  const { language } = useLanguage();
  return (text) => sentenceText(text, spoken ?? language, signs);
}

/** The same for a sentence about a deal file. Its dollars get their token's symbol, if only one is listed. */
export function useDealSentence(spoken?: "en"): (text: string) => string {
  const sentence = useSentence(spoken);
  const tokens = useApiQuery("/v1/currencies").data?.items.filter(({ code }) => code === "USD");
  return (text) => sentence(withDollarsAs(text, tokens?.length === 1 ? tokens[0]!.assetSymbol : "USD"));
}

/** Writes amounts of a token for use within a sentence. */
export function useAmountText({ decimalCount, unit }: { decimalCount: number; unit: string }) {
  const sentence = useSentence();
  const { language } = useLanguage();
  return (assets: bigint | string) => sentence(`${amountText(assets, decimalCount, language)} ${unit}`);
}
