import { ISSUE_TEXTS } from "../../../../server/wording/knownIssueTexts.ts";
import { inBoth, useLanguage, useWords } from "../../../language.tsx";

const boundWords = inBoth({
  en: { atMost: (bound: string) => ` The most that it can cost: ${bound}.` },
  ja: { atMost: (bound) => `損失の上限：${bound}。` },
});

/** Who can cause a known issue, and what it can cost. The texts are long, so they are loaded when the fold opens. */
export default function IssueText({ number }: { number: number }) {
  const { atMost } = useWords(boundWords);
  const { move, bound } = ISSUE_TEXTS[number]![useLanguage().language];
  return <div>{move + atMost(bound)}</div>;
}
