import type { Efficiency } from "../../server/schemas/efficiency.ts";
import { EFFICIENCY_NAME, efficiencyNote } from "../../server/wording/efficiency.ts";
import { Figure } from "../components/Figure.tsx";
import { countText } from "../format.ts";
import { useLanguage, useWords } from "../language.tsx";
import { gpuWords } from "./gpuWords.ts";

/** The efficiency of some lots, with what it leaves out. */
export function EfficiencyFigure({ of: efficiency }: { of: Efficiency }) {
  const { language } = useLanguage();
  const { notKnown } = useWords(gpuWords);
  const { activeGpuHoursPerMWh: figure } = efficiency;
  return (
    <Figure label={EFFICIENCY_NAME[language]} note={efficiencyNote(efficiency, language)}>
      {figure === null ? notKnown : countText(figure, language)}
    </Figure>
  );
}
