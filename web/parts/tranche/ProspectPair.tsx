import type { Prospect } from "../../../server/model/netValue.ts";
import { Loading } from "../../components/States.tsx";
import { percentText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { lossText } from "./trancheTexts.ts";
import { trancheWords } from "./trancheWords.ts";
import { Tile } from "../loans/LoanCard.tsx";

/** One figure of a prospect. */
export function ProspectText({ of, name }: { of: Prospect & { isLoading?: boolean }; name: keyof Prospect }) {
  const { unknown } = useWords(trancheWords);
  const { language } = useLanguage();
  const bps = of[name];
  if (of.isLoading === true) return <Loading lineCount={1} />;
  if (bps === null) return unknown;
  return name === "lossBps" ? <span className="bad">{lossText(bps, language)}</span> : percentText(bps, language);
}

interface ProspectPairProps {
  /** Undefined while it is read. */
  of: Prospect | undefined;
  words: { yieldNote: string; loss: string; lossNote: string };
}

/** The yield of several holdings beside their loss, equally large. */
export function ProspectPair({ of, words }: ProspectPairProps) {
  const labels = useWords(trancheWords);
  if (of === undefined) return <Loading lineCount={3} />;
  const tone = of.yieldBps === null ? "" : of.yieldBps < 0 ? "loss" : "yield";
  return (
    <div className="pair">
      <Tile label={labels.yield} className={`figure ${tone}`} note={words.yieldNote}>
        <ProspectText of={of} name="yieldBps" />
      </Tile>
      <Tile label={words.loss} className="figure loss" note={words.lossNote}>
        <ProspectText of={of} name="lossBps" />
      </Tile>
    </div>
  );
}
