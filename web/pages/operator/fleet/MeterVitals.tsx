import { HOUR_SEC } from "../../../../server/protocol/seconds.ts";
import type { Fleet } from "../../../../server/schemas/fleet.ts";
import { efficiencyNote } from "../../../../server/wording/efficiency.ts";
import { percentExactText } from "../../../../server/wording/ratios.ts";
import { countText, dateText, numberText } from "../../../format.ts";
import { useLanguage, useWords, type Language } from "../../../language.tsx";
import { Vital } from "../../../components/Vital.tsx";
import { vitalWords } from "./vitalWords.ts";

/** A day that loses only some seconds, as at an agent's restart, has no downtime worth a mark. */
const WHOLE_DAY_BPS = 9_999;

function hoursText(gpuSec: string, language: Language): string {
  const hours = Number(gpuSec) / HOUR_SEC;
  return numberText(hours, language, hours > 0 && hours < 10 ? 1 : 0);
}

interface MeterProps {
  fleet: Fleet;
  /** The name of the newest day: today, unless the reports have stopped. */
  lastDay: string;
}

export function Uptime({ fleet, lastDay }: MeterProps) {
  const words = useWords(vitalWords);
  const { language } = useLanguage();
  const { availabilityBps, days, promisedBps, lostLotId } = fleet;
  if (availabilityBps === null) return <Vital title={words.uptime} figure={words.unknown} scope={words.noHours} />;
  const kindOf = (bps: number | null) => (bps === null ? "unknown" : bps < WHOLE_DAY_BPS ? "short" : "whole");
  const shortCount = days.filter((day) => kindOf(day.availabilityBps) === "short").length;
  const downtime = shortCount === 0 ? words.noShortDay : words.shortDays(shortCount);
  const promises = [...new Set([promisedBps[0], promisedBps.at(-1)])].flatMap((bps) => bps ?? []);
  return (
    <Vital
      title={words.uptime}
      figure={
        <span className={availabilityBps < (promisedBps[0] ?? 0) ? "bad" : ""}>
          {percentExactText(availabilityBps)}
        </span>
      }
      scope={words.ofHours(days.length)}
      sketch={
        <div className="fleet-days" aria-hidden="true">
          {days.map(({ dayAt, availabilityBps: bps }) => (
            <i
              key={dayAt}
              data-kind={kindOf(bps)}
              title={`${dateText(dayAt, language, "day")}: ${bps === null ? words.unknown : percentExactText(bps)}`}
            />
          ))}
        </div>
      }
      axis={[downtime, lastDay]}
      facts={[
        [lostLotId === null ? words.lost : words.lostIn(lostLotId), hoursText(fleet.lostGpuSec, language)],
        [words.promised, promises.map((bps) => percentExactText(bps)).join(words.upTo) || words.nothing],
      ]}
    />
  );
}

export function EnergyEfficiency({ fleet, lastDay }: MeterProps) {
  const words = useWords(vitalWords);
  const { language } = useLanguage();
  const { activeGpuHoursPerMWh: figure, days } = fleet;
  if (figure === null)
    return (
      <Vital
        title={words.efficiency}
        figure={words.unknown}
        scope={days.length === 0 ? words.noHours : words.unmeasured}
      />
    );
  const values = days.map(({ activeGpuHoursPerMWh: one }) => (one === null ? undefined : Number(one)));
  const known = values.filter((value) => value !== undefined);
  const [least, most] = [Math.min(...known), Math.max(...known)];
  const note = efficiencyNote(fleet, language);
  const energyWh = Number(fleet.facilityEnergyWh);
  return (
    <Vital
      title={words.efficiency}
      figure={
        <>
          {countText(figure, language)}
          <span className="unit">{words.perMWh}</span>
        </>
      }
      scope={
        <>
          {words.withHosts(days.length)}
          {note !== undefined && <span className="fleet-line">{note}</span>}
        </>
      }
      sketch={known.length > 1 && <Line values={values} least={least} most={most} />}
      {...(known.length > 1 && { axis: [words.byDay(countText(least, language), countText(most, language)), lastDay] })}
      facts={[
        [words.computing, hoursText(fleet.smActiveGpuSec, language)],
        [
          words.energy,
          energyWh < 1e6
            ? `${numberText(energyWh / 1e3, language, 1)} kWh`
            : `${numberText(energyWh / 1e6, language)} MWh`,
        ],
      ]}
    />
  );
}

/** A line between the least and the most of some days. A day that is not known is a gap. */
function Line({ values, least, most }: { values: readonly (number | undefined)[]; least: number; most: number }) {
  const runs: [x: number, y: number][][] = [[]];
  for (const [x, value] of values.entries())
    if (value === undefined) runs.push([]);
    else runs.at(-1)!.push([x, most === least ? 12 : 22 - ((value - least) / (most - least)) * 20]);
  const drawn = runs.filter((run) => run.length > 0);
  const lineOf = (run: (typeof runs)[number]) => `M${run.join("L")}h0`;
  return (
    <svg viewBox={`0 0 ${values.length - 1} 26`} preserveAspectRatio="none" aria-hidden="true">
      <path d={drawn.map((run) => `${lineOf(run)}V26H${run[0]![0]}z`).join("")} fill="var(--tint)" />
      <path
        d={drawn.map(lineOf).join("")}
        fill="none"
        stroke="var(--teal)"
        strokeWidth={1.5}
        strokeLinecap="round"
        strokeLinejoin="round"
        vectorEffect="non-scaling-stroke"
      />
    </svg>
  );
}
