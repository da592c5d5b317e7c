import type { LastHour } from "../../../../server/schemas/lastHour.ts";
import { efficiencyNote } from "../../../../server/wording/efficiency.ts";
import { Figure } from "../../../components/Figure.tsx";
import { numberText, percentText } from "../../../format.ts";
import { measuresOf } from "../../../gpus/cells.ts";
import { gpuWords } from "../../../gpus/gpuWords.ts";
import { useTexts } from "../../../gpus/Reading.tsx";
import { useLanguage, useWords } from "../../../language.tsx";
import { vitalWords } from "./vitalWords.ts";

/** The foot of the fleet's map: the hour's totals, and what its idle GPUs cost. */
export function HourTotals({ total, idle }: Pick<LastHour, "total" | "idle">) {
  const words = useWords(vitalWords);
  const labels = useWords(gpuWords);
  const { language } = useLanguage();
  const texts = useTexts()(measuresOf(total), total);
  const kWh = (wh: number) => `${numberText(wh / 1000, language, wh < 10_000 ? 1 : 0)} kWh`;
  const idleWh = Number(idle?.facilityEnergyWh ?? 0);
  const isSeen = idle !== null && (idle.gpuCount > 0 || (idle.openEnergyWh !== "0" && total.smActiveGpuSec !== "0"));
  return (
    <dl className="fleet-hour">
      <Figure label={labels.reported} tone={total.reportingCount < total.gpuCount ? "bad" : undefined}>
        {texts.reported}
      </Figure>
      <Figure label={labels.use}>{texts.use}</Figure>
      <Figure label={words.shortEfficiency} note={efficiencyNote(total, language)}>
        {texts.perMWh}
        {total.activeGpuHoursPerMWh !== null && <span className="unit">{words.perMWh}</span>}
      </Figure>
      {!isSeen ? (
        <Figure label={words.idleGpus}>{words.unknown}</Figure>
      ) : idle.gpuCount === 0 ? (
        <Figure label={words.idleGpus}>
          {words.none}
          <span className="unit">{words.noIdle}</span>
        </Figure>
      ) : (
        <Figure label={words.idle(idle.gpuCount)} tone="warn">
          {idleWh === 0 ? words.unknown : kWh(idleWh)}
          {idleWh > 0 && (
            <span className="unit">
              {words.idleShare(
                percentText((idleWh * 10_000) / Number(idle.openEnergyWh), language, 0),
                kWh(24 * idleWh),
              )}
            </span>
          )}
        </Figure>
      )}
    </dl>
  );
}
