import { Badge } from "@mantine/core";
import { useEffect, useState } from "react";
import { Link } from "wouter";
import type { LastHour } from "../../server/schemas/lastHour.ts";
import { useAnswer } from "../api/api.tsx";
import { useFreshness } from "../api/freshness.tsx";
import { Figure, Figures } from "../components/Figure.tsx";
import { Glyph } from "../components/Glyph.tsx";
import { Section } from "../components/Section.tsx";
import { Answered, Empty, Loading } from "../components/States.tsx";
import { useDemo } from "../demo/useDemo.ts";
import { dateText, percentText, timeText } from "../format.ts";
import { useLanguage, useWords } from "../language.tsx";
import { HOUR_SEC, isOverdue, measuresOf, MOST_GPU_COUNT } from "./cells.ts";
import { EfficiencyFigure } from "./EfficiencyFigure.tsx";
import { gpuWords } from "./gpuWords.ts";
import { Racks } from "./Racks.tsx";
import { useTexts } from "./Reading.tsx";
import "./gpus.css";

const MOST_LOT_COUNT = 8;
const MOST_COMPACT_GPU_COUNT = 128;

interface GpuMapProps {
  facility?: string | undefined;
  operator?: string | undefined;
  /** Without card and panel, for a `.deep` background. `name` says whose GPUs they are. */
  isCompact?: boolean;
  name?: string | undefined;
}

/** The GPUs of a facility, an operator or all lots in the newest report. */
export function GpuMap({ facility, operator, isCompact = false, name }: GpuMapProps) {
  const words = useWords(gpuWords);
  const { language } = useLanguage();
  const textsOf = useTexts();
  const query = { facility, operator };
  const answer = useAnswer("/v1/last-hour", { query });
  const { nowAt, isDemo } = useClock();
  const isLost = useFreshness().contact === "lost" || answer.isStale;
  const hour = answer.data;
  if (hour === undefined || hour.report === null || hour.lotCount === 0) {
    const state = (
      <Answered of={answer} loading={<Loading lineCount={8} />}>
        {({ lotCount }) => <Empty title={lotCount === 0 ? words.noLots : words.noReport}>{words.emptyHint}</Empty>}
      </Answered>
    );
    return isCompact ? (
      state
    ) : (
      <Section id="gpus" className="deep" title={words.plainTitle}>
        {state}
      </Section>
    );
  }

  const { report, total } = hour;
  const startAt = Number(report.epoch) * HOUR_SEC;
  const isOld = isLost || isOverdue(report.epoch, hour.chainTimeAt, nowAt);
  const isStale = isOld || report.state === "Halted";
  const when = isStale ? (
    <span className="warn" role="status">
      {(report.state === "Halted" ? words.halted : words.lastReport)(timeText(startAt + HOUR_SEC, language))}
    </span>
  ) : (
    words.hour(
      dateText(startAt, language, "day"),
      dateText(startAt, language, "clock"),
      dateText(startAt + HOUR_SEC, language, "clock"),
    )
  );
  const texts = textsOf(measuresOf(total), total);
  const isSmall =
    hour.lotCount <= MOST_LOT_COUNT && total.gpuCount <= (isCompact ? MOST_COMPACT_GPU_COUNT : MOST_GPU_COUNT);
  const racks = <Racks key={facility ?? operator} {...{ query, hour, report, isSmall, isCompact }} />;
  const className = isStale ? "gpu-map gpu-stale" : "gpu-map";
  if (isCompact)
    return (
      <div className={`${className} gpu-compact`}>
        <div className="spread">
          <div>
            <small className="row">
              {!isStale && <i className="dot" />}
              <span>
                {name !== undefined && `${name} · `}
                {when}
                {isDemo && ` · ${words.sample.toLowerCase()}`}
              </span>
            </small>
            <b className="gpu-headline">
              {total.reportingCount === 0 ? words.noneReported : words.headline(texts.reported, texts.use)}
            </b>
          </div>
          <Link
            className="link"
            style={{ flex: "none" }}
            href={`/audit?lot=${(hour.lots.find((lot) => lot.reportingCount > 0) ?? hour.lots[0]!).lotId}&epoch=${report.epoch}`}
          >
            {words.proveOne}
            <Glyph name="arrow" />
          </Link>
        </div>
        {isSmall ? racks : <Trend of={hour.trendBps} />}
      </div>
    );
  return (
    <Section
      id="gpus"
      className={`deep ${className}`}
      title={isStale ? words.plainTitle : words.title}
      lead={
        <>
          {when}
          {isSmall ? words.lead : words.lotsLead}
        </>
      }
      actions={isDemo && <Badge>{words.sample}</Badge>}
      footer={
        <div className="gpu-totals">
          <Figures>
            <Figure label={words.reported} tone={total.reportingCount < total.gpuCount ? "bad" : undefined}>
              {texts.reported}
            </Figure>
            <Figure label={words.use}>{texts.use}</Figure>
            <Figure label={words.activity}>{texts.activity}</Figure>
            <EfficiencyFigure of={total} />
          </Figures>
          <Trend of={hour.trendBps} />
        </div>
      }
    >
      {racks}
    </Section>
  );
}

/** The present by the browser's clock, or by a demo's own, which may be months away. 0 while that is not known. */
function useClock() {
  const [wallMs, setWallMs] = useState(Date.now);
  useEffect(() => {
    const timer = setInterval(() => setWallMs(Date.now()), 60_000);
    return () => clearInterval(timer);
  }, []);
  const chain = useAnswer("/v1/chain");
  const demo = useDemo();
  const isDemo = chain.data?.hasDemo === true;
  return { isDemo, nowAt: isDemo || chain.isLoading ? Number(demo?.time.nowAt ?? 0) : wallMs / 1000 };
}

/** Use by the hour, from 0 to 100%. An hour without a reading is a gap. */
function Trend({ of: hours }: { of: LastHour["trendBps"] }) {
  const words = useWords(gpuWords);
  const { language } = useLanguage();
  const known = hours.filter((bps) => bps !== null);
  if (known.length === 0) return null;
  const pieces = hours.flatMap((bps, at) => {
    if (bps === null) return [];
    const [from, mid, to] = [-1, 0, 1].map((step) => 100 - (bps + (hours[at + step] ?? bps)) / 200);
    return `M${at} ${from}L${at + 0.5} ${mid}L${at + 1} ${to}`;
  });
  const [least, most] = [Math.min(...known), Math.max(...known)].map((bps) => percentText(bps, language, 0));
  return (
    <div className="gpu-trend">
      <svg viewBox={`0 -2 ${hours.length} 104`} preserveAspectRatio="none" aria-hidden="true">
        <path d={pieces.map((piece) => `${piece}V102h-1z`).join("")} fill="var(--cell)" opacity={0.5} />
        <path
          d={pieces.join("")}
          fill="none"
          stroke="var(--teal)"
          strokeWidth={1.5}
          vectorEffect="non-scaling-stroke"
        />
      </svg>
      <div className="axis">
        <span>{words.trend(hours.length, hours.length - known.length)}</span>
        {least === most ? most : words.range(least!.slice(0, -1), most!)}
      </div>
    </div>
  );
}
