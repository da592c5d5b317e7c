import type { Prospect } from "../../../server/model/netValue.ts";
import { Loading } from "../../components/States.tsx";
import { percentText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { lossText } from "./trancheTexts.ts";
import { trancheWords } from "./trancheWords.ts";

/** One figure of a prospect. */
export function ProspectText({ of, name }: { of: Prospect & { isLoading?: boolean }; name: keyof Prospect }) {
  const { unknown } = useWords(trancheWords);
  const { language } = useLanguage();
  const bps = of[name];
  if (of.isLoading === true) return <Loading lineCount={1} />;
  if (bps === null) return unknown;
  if (name === "yieldBps") return percentText(bps, language);
  return <span className={bps === 0 ? "" : "bad"}>{lossText(bps, language)}</span>;
}
