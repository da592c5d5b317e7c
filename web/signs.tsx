import { useQuery } from "@tanstack/react-query";
import { createContext, use, type ReactNode } from "react";
import { ask } from "./api/api.tsx";
import { sentenceText, signsOf, type Signs } from "./format.ts";
import { useLanguage } from "./language.tsx";

const NO_SIGNS: Signs = new Map();
/** Tokens are listed seldom, so the list does not follow each block. */
const ASK_MS = 60_000;

const SignsContext = createContext(NO_SIGNS);

/** Provides the signs of the listed currencies. Until they are known, amounts have their token's symbol. */
export function SignsProvider({ children }: { children: ReactNode }) {
  const { data = NO_SIGNS } = useQuery({
    queryKey: ["signs"],
    queryFn: async () => (await ask("/v1/currencies")).items,
    select: signsOf,
    refetchInterval: ASK_MS,
  });
  return <SignsContext value={data}>{children}</SignsContext>;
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
export function useSentence(): (text: string) => string {
  const signs = useSigns();
  const { language } = useLanguage();
  return (text) => sentenceText(text, language, signs);
}
