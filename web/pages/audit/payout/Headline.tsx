import { MONEY_STEPS } from "../../../../server/model/payout/check.ts";
import { Equation, Verdict } from "../Verdict.tsx";
import { usePayout } from "./texts.tsx";
import type { Sample } from "./useSample.ts";

/** The steps before these are the hours and the reports. */
export const FIRST_MONEY_STEP = 3;

/** The amount that was paid out beside the recomputed one, and what the steps allow to say about it. */
export function Headline({ sample }: { sample: Sample }) {
  const { check, words, money, count, unit, facility, sides, figureName } = usePayout();
  const { states, first, paidOut, rent, sources } = check;
  const open = MONEY_STEPS.flatMap((step, place) =>
    states[step] === "partly" || states[step] === "unchecked" ? [place + FIRST_MONEY_STEP] : [],
  );
  const isAllRent = open.length === 0 && rent.assets === paidOut.assets && rent.assets > 0n;
  const isEqual = paidOut.differences.length === 0;
  const wrong =
    first !== undefined && /(?:Assets|Ray)$/.test(first.figure.name) ? first.figure : paidOut.differences[0];
  const [left = money(paidOut.assets), right = left] = wrong === undefined ? [] : sides(wrong);
  const label =
    wrong !== undefined ? words.onChainAs(figureName(wrong.name)) : isAllRent ? words.allRent : words.paidOut;
  const equation = (
    <Equation
      left={{ label, figure: left }}
      sign={wrong === undefined && isEqual ? "=" : "≠"}
      right={{ label: words.recomputedHere, figure: right }}
      unit={wrong === undefined ? unit : facility.assetSymbol}
      isWrong={wrong !== undefined}
    />
  );

  const finding = (): Parameters<typeof Verdict>[0] => {
    const faults = [
      ...(sample.broken.length > 0 ? [words.brokenHours(sample.broken.length)] : []),
      ...(first === undefined
        ? []
        : [words.wrongStep(MONEY_STEPS.indexOf(first.step) + FIRST_MONEY_STEP, words.step[first.step])]),
    ];
    if (faults.length > 0) return { tone: "bad", title: words.differs, detail: faults.join(words.space) };
    if (open.length > 0) return { tone: "warn", title: words.partly, detail: words.partlyHint(open) };
    if (!sources.some(({ invoice }) => invoice?.rent !== undefined))
      return { tone: "good", title: words.correct, detail: words.correctHint };
    const isSampled = !sample.isRunning && sample.provenCount > 0;
    return {
      tone: "good",
      title: words.correctIf,
      detail: isSampled ? words.sampledHint(count(sample.provenCount)) : words.unsampledHint,
    };
  };
  return <Verdict {...finding()}>{equation}</Verdict>;
}
