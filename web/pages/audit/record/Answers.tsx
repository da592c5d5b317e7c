import type { CSSProperties, ReactNode } from "react";
import { HOUR_SEC } from "../../../../server/protocol/seconds.ts";
import type { LotDetail } from "../../../../server/schemas/api.ts";
import type { LotRecord } from "../../../../server/schemas/record.ts";
import { percentDownText } from "../../../../server/wording/ratios.ts";
import { Fact } from "../../../components/Fact.tsx";
import { Split, Vital } from "../../../components/Vital.tsx";
import { countText, dateText, percentText } from "../../../format.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import {
  addUnassigned,
  countFaultSec,
  formatDownBriefly,
  formatHours,
  nameSpared,
  splitLife,
  type Period,
} from "./figures.ts";
import { serviceWords } from "./serviceWords.ts";

interface AnswersProps {
  lot: LotDetail;
  record: LotRecord;
  period: Period;
}

/** How hard a lot's GPUs have worked, how reliable they were, and how much of their life is on record. */
export function Answers(props: AnswersProps) {
  return (
    <section className="section card vitals answers">
      <Worked {...props} />
      <Reliable {...props} />
      <Life {...props} />
    </section>
  );
}

/** A line below an answer. One with a tone is a part of the bar. */
type Line = readonly [label: string, value: string, tone?: string, part?: number];

interface AnswerProps {
  title: string;
  figure: string;
  unit?: string;
  lines?: (Line | false)[];
  children: ReactNode;
}

function Answer({ title, figure, unit, lines = [], children }: AnswerProps) {
  const shown = lines.filter((line) => line !== false);
  return (
    <Vital
      title={title}
      figure={
        <>
          {figure} <span className="unit">{unit}</span>
        </>
      }
      scope={children}
      sketch={<Split parts={shown.map((line) => BigInt(line[3] ?? 0))} tones={shown.map((line) => line[2] ?? "")} />}
    >
      <dl className="facts">
        {shown.map(([label, value, tone]) => {
          const style = { "--tone": `var(--${tone ?? ""})` } as CSSProperties;
          const named = (
            <>
              {tone && <i className="swatch" data-tone={tone} style={style} />}
              {label}
            </>
          );
          return (
            <Fact key={tone ?? label} label={named}>
              {value}
            </Fact>
          );
        })}
      </dl>
    </Vital>
  );
}

function Worked({ record: { total, gpuCount, leastActiveSec, mostActiveSec } }: AnswersProps) {
  const words = useWords(serviceWords);
  const { language } = useLanguage();
  if (total.service === null)
    return (
      <Answer title={words.worked} figure={words.notKnown}>
        {words.noHours}
      </Answer>
    );
  const averageHours = (sec: string) => Math.round(Number(sec) / gpuCount / HOUR_SEC);
  const count = (value: number) => countText(value, language);
  const servedHours = averageHours(total.service.availableSec);
  const served: Line = [words.servedOnAverage, count(servedHours)];
  const activeSec = total.load?.activeSec ?? null;
  if (activeSec === null)
    return (
      <Answer title={words.worked} figure={total.isSealed ? words.sealed : words.notMeasured} lines={[served]}>
        {total.isSealed ? words.sealedHint : words.notMeasuredHint}
      </Answer>
    );
  const activeHours = averageHours(activeSec);
  const restHours = Math.max(0, servedHours - activeHours);
  const availableSec = Number(total.service.availableSec);
  return (
    <Answer
      title={words.worked}
      figure={words.hours(count(activeHours))}
      unit={words.underLoadOnAverage}
      lines={[
        [words.underLoad, count(activeHours), "senior", activeHours],
        [words.withoutLoad, count(restHours), "senior-soft", restHours],
        served,
      ]}
    >
      {availableSec > 0 && words.partOfService(percentText((10_000 * Number(activeSec)) / availableSec, language, 0))}{" "}
      {gpuCount > 1 &&
        leastActiveSec !== null &&
        mostActiveSec !== null &&
        words.leastAndMost(formatHours(leastActiveSec, language), formatHours(mostActiveSec, language))}
    </Answer>
  );
}

function Reliable({ record }: AnswersProps) {
  const { total, downtime, hosts, hostCount, gaps, unassigned } = record;
  const words = useWords(serviceWords);
  const { language } = useLanguage();
  const { service, waitingSec } = total;
  const { availabilityBps, downSec } = addUnassigned(record);
  if (availabilityBps === null)
    return (
      <Answer title={words.reliable} figure={words.notKnown}>
        {words.noHours}
      </Answer>
    );
  const { none, some, worst } = downtime;
  const down = (sec: string | null) => formatDownBriefly(sec ?? 0, language);
  const line = (label: string, { gpuCount }: typeof none, tone: string): Line => [
    label,
    words.gpuCount(countText(gpuCount, language)),
    tone,
    gpuCount,
  ];
  const [least, most] = [down(worst.leastDownSec), down(worst.mostDownSec)];
  const host = hostCount > 1 && hosts[0]?.downSec !== "0" ? hosts[0] : undefined;
  const outage = service?.longestOutage;
  const unassignedSec = unassigned?.downSec ?? "0";
  const isMetered = unassigned !== undefined && !gaps.some(({ isPending }) => isPending);
  const describeOutages = () => {
    if (outage) return words.longestOutage(countText(outage.hourCount, language));
    if (service === null || unassignedSec !== "0") return undefined;
    if (waitingSec !== undefined) return countFaultSec(total) === 0 ? words.allWaits : words.waitsAndShortly;
    return service.downSec === "0" ? words.noneDown : words.onlyShortly;
  };
  return (
    <Answer
      title={words.reliable}
      figure={percentDownText(availabilityBps)}
      unit={isMetered ? words.meteredAvailability : gaps.length > 0 ? words.knownAvailability : words.availability}
      lines={[
        service !== null && line(words[nameSpared(none.mostDownSec, gaps, waitingSec)], none, "senior"),
        some.gpuCount > 0 && line(words.downUpTo(down(some.mostDownSec)), some, "equity"),
        worst.gpuCount > 0 && line(least === most ? words.downFor(most) : words.downFrom(least, most), worst, "loss"),
        waitingSec !== undefined && [words.waiting, words.gpuHours(down(waitingSec))],
        unassignedSec !== "0" && [words.unassigned, words.gpuHours(down(unassignedSec))],
      ]}
    >
      {host && <b>{words.worstHost(host.nodeId, percentDownText((BigInt(host.downSec) * 10_000n) / downSec, 0))} </b>}
      {describeOutages()}
    </Answer>
  );
}

function Life({ lot, record: { gaps, replacedCount }, period }: AnswersProps) {
  const words = useWords(serviceWords);
  const { language } = useLanguage();
  const { beforeCount, knownCount, unknownCount, allCount } = splitLife(lot.commissionedAt, period, gaps);
  const days = (count: number) => words.days(countText(count, language));
  return (
    <Answer
      title={words.life}
      figure={days(knownCount)}
      unit={words.ofDays(countText(allCount, language))}
      lines={[
        beforeCount > 0 && [words.beforeRecord, days(beforeCount), "free", beforeCount],
        [words.onRecord, days(knownCount), "senior", knownCount],
        unknownCount > 0 && [words.notKnown, days(unknownCount), "control", unknownCount],
        [words.replaced, replacedCount === 0 ? words.none : countText(replacedCount, language)],
      ]}
    >
      {words.started(dateText(lot.commissionedAt, language))} {words.nothingBefore(dateText(period.fromAt, language))}
    </Answer>
  );
}
