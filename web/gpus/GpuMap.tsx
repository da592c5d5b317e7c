import { Badge, SegmentedControl } from "@mantine/core";
import { useEffect, useState, type ComponentType } from "react";
import { Link } from "wouter";
import type { LastHour } from "../../server/schemas/lastHour.ts";
import { useApiQuery, type Answer } from "../api/api.tsx";
import { useFreshness } from "../api/freshness.tsx";
import { Figure, Figures } from "../components/Figure.tsx";
import { Glyph } from "../components/Glyph.tsx";
import { Section } from "../components/Section.tsx";
import { Answered, Empty, Loading } from "../components/States.tsx";
import { useDemo } from "../demo/useDemo.ts";
import { dateText, percentText, timeText } from "../format.ts";
import { useLanguage, useWords } from "../language.tsx";
import { hasSilentGpus, HOUR_SEC, isOverdue, measuresOf, MOST_GPU_COUNT } from "./cells.ts";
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
  /** The fleet's own foot. With it, the map is wide, opens on efficiency and has only lots that run. */
  Totals?: ComponentType<LastHour>;
  /** False on the page of proofs, whose form has that button. */
  hasProofButton?: boolean;
}

/** The GPUs of a facility, an operator or all lots in the newest report. */
export function GpuMap({ facility, operator, isCompact = false, name, Totals, hasProofButton = true }: GpuMapProps) {
  const words = useWords(gpuWords);
  const { language } = useLanguage();
  const textsOf = useTexts();
  const isWide = Totals !== undefined;
  const [isEfficiency, setEfficiency] = useState(isWide);
  // GPUs that are not delivered or attested yet count in no total, unless a facility holds them.
  const running = { facility, operator, isRunning: facility === undefined ? "true" : undefined };
  const query = isWide || isCompact ? running : { facility, operator };
  const answer = useApiQuery("/v1/last-hour", { query });
  const counted = useApiQuery("/v1/last-hour", { query: running });
  const isDemo = useApiQuery("/v1/chain").data?.hasDemo === true;
  const isOld = useIsOld(answer);
  const hour = answer.data;
  if (hour === undefined || counted.data === undefined || hour.report === null || hour.lotCount === 0) {
    const state = (
      <Answered of={counted.data === undefined ? counted : answer} loading={<Loading lineCount={8} />}>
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

  const { report } = hour;
  const { total, trendBps } = counted.data;
  const startAt = Number(report.epoch) * HOUR_SEC;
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
  // The map also shows lots that are not in the total, and their size is only their operator's word.
  const shownCount = hour.lots.reduce((sum, { gpuCount }) => sum + gpuCount, 0);
  const isSmall =
    hour.lots.length <= MOST_LOT_COUNT && shownCount <= (isCompact ? MOST_COMPACT_GPU_COUNT : MOST_GPU_COUNT);
  const heights = !isCompact && (
    <SegmentedControl
      size={isWide ? "sm" : "xs"}
      aria-label={words.height}
      data={[words.useSwitch, words.efficiency]}
      value={isEfficiency ? words.efficiency : words.useSwitch}
      onChange={(value) => setEfficiency(value === words.efficiency)}
    />
  );
  const racks = (
    <Racks
      key={facility ?? operator}
      query={query}
      hour={hour}
      report={report}
      isSmall={isSmall}
      isCompact={isCompact}
      isEfficiency={isEfficiency}
      hasProofButton={hasProofButton}
    >
      {!isWide && heights}
    </Racks>
  );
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
        {isSmall ? racks : <Trend of={trendBps} />}
      </div>
    );
  return (
    <Section
      id="gpus"
      className={`deep ${className} ${isWide ? "gpu-wide" : ""}`}
      title={isStale ? words.plainTitle : words.title}
      lead={
        <>
          {when}
          {isEfficiency ? words.efficiencyLead : isSmall ? words.lead : words.lotsLead}
        </>
      }
      actions={
        <>
          {isDemo && <Badge>{words.sample}</Badge>}
          {isWide && heights}
        </>
      }
      footer={
        isWide ? (
          <Totals {...hour} />
        ) : (
          <div className="gpu-totals">
            <Figures>
              <Figure label={words.reported} tone={hasSilentGpus(total) ? "bad" : undefined}>
                {texts.reported}
              </Figure>
              <Figure label={words.use}>{texts.use}</Figure>
              <Figure label={words.activity}>{texts.activity}</Figure>
              <EfficiencyFigure of={total} />
            </Figures>
            <Trend of={trendBps} />
          </div>
        )
      }
    >
      {racks}
    </Section>
  );
}

/** Whether the newest hour is out of date: by the browser's clock or a demo's own, or for lack of a connection. */
export function useIsOld({ data, isStale }: Answer<LastHour>): boolean {
  const isLost = useFreshness().contact === "lost" || isStale;
  const [wallMs, setWallMs] = useState(Date.now);
  useEffect(() => {
    const timer = setInterval(() => setWallMs(Date.now()), 60_000);
    return () => clearInterval(timer);
  }, []);
  const chain = useApiQuery("/v1/chain");
  const demo = useDemo();
  const nowAt = chain.data?.hasDemo === true || chain.isLoading ? Number(demo?.time.nowAt ?? 0) : wallMs / 1000;
  return isLost || (!!data?.report && isOverdue(data.report.epoch, data.chainTimeAt, nowAt));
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
