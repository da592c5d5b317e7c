import { useState, type CSSProperties } from "react";
import {
  findCommittedTerm,
  knownSum,
  sumThrough,
  type CoverPoint,
  type LeaseAhead,
} from "../../../../server/model/backing.ts";
import { resultsOf } from "../../../../server/model/buying.ts";
import { PREMISES, SALE_SEC } from "../../../../server/model/premises.ts";
import { max } from "../../../../server/protocol/bigints.ts";
import { BPS, DAY_SEC } from "../../../../server/protocol/units.ts";
import { describeSaving } from "../../../../server/wording/earlyExit.ts";
import { useProfile } from "../../../api/profiles.ts";
import { Glyph } from "../../../components/Glyph.tsx";
import { Grid } from "../../../components/Grid.tsx";
import { useEarlyExit } from "../../../components/LeaseTerm.tsx";
import { Section } from "../../../components/Section.tsx";
import { dateText, formatTick, shortHex, signedText } from "../../../format.ts";
import { textsOf, type Shown } from "./shown.ts";

const MONTH_SEC = 2_629_746;
/** Further leases are only counted. */
const MAX_BAR_COUNT = 5;
/** The height of a line's label, in percent of the chart. */
const LABEL_HEIGHT = 14;
const LINES = ["bookAssets", "debtAssets", "saleAssets"] as const;

/** The debt beside what a forced sale would bring on each date, above the leases that are to repay it. */
export function CoverSection(shown: Shown) {
  const { facts, debtName, cover, leases, outcomes } = shown;
  const { words, whole, day, percent } = textsOf(facts);
  const [isTable, setTable] = useState(false);
  const otherExit = useEarlyExit(facts.facility);
  const [title, risk = otherExit] = headingOf(shown);
  const delay = monthsBetween(cover[0]!.at, BigInt(outcomes!.forcedSale!.soldAt));
  const dayCount = facts.facility.hasAgentPowers ? undefined : Number(SALE_SEC / DAY_SEC);
  const assumed = words.saleAssumed(delay, dayCount, percent(PREMISES.Default.bid * 10_000));
  const labels = { bookAssets: words.book, debtAssets: debtName, saleAssets: words.saleLine };
  const rest = leases.slice(MAX_BAR_COUNT);
  return (
    <Section
      title={title}
      lead={[risk, assumed].filter(Boolean).join(" ")}
      className="cover"
      actions={
        <button type="button" className="link" onClick={() => setTable(!isTable)}>
          {isTable ? words.asChart : words.asTable} <Glyph name={isTable ? "up" : "down"} />
        </button>
      }
    >
      {isTable ? (
        <Grid
          caption={title}
          titles={[words.date, ...Object.values(labels), words.gap]}
          textCount={1}
          rows={cover.map((point) => [
            day(point.at),
            ...[...LINES, "gapAssets" as const].map((line) => whole(point[line])),
          ])}
        />
      ) : (
        <Lines {...shown} labels={labels} />
      )}
      {leases.slice(0, MAX_BAR_COUNT).map((one) => (
        <LeaseBar key={one.lease.leaseId} {...shown} ahead={one} />
      ))}
      {rest.length > 0 && (
        <small>{words.moreLeases(rest.length, whole(knownSum(rest.map(({ monthlyAssets }) => monthlyAssets))))}</small>
      )}
    </Section>
  );
}

function monthsBetween(fromAt: bigint, untilAt: bigint): number {
  return Math.round(Number(untilAt - fromAt) / MONTH_SEC);
}

/** The largest lessee's first exit, with the debt that is then left. */
function exitOf({ outcomes, of, cover }: Shown) {
  const stop = outcomes?.stops?.find(({ scenario }) => scenario === "Leaving");
  const isInChart = stop !== undefined && BigInt(stop.stopAt) < cover.at(-1)!.at;
  return isInChart ? { at: BigInt(stop.stopAt), debtAssets: sumThrough(of, stop.classOwedAssets) } : undefined;
}

/** The chart's finding: a cheap exit before the debt is repaid, or else for how long a sale would not repay it. */
function headingOf(shown: Shown): [title: string, risk?: string] {
  const { words, month, percent } = textsOf(shown.facts);
  const { cover, leases } = shown;
  const [first, last, exit] = [cover[0]!, cover.at(-1)!, exitOf(shown)];
  const { largest, untilAt, isShort } = findCommittedTerm(leases, cover);
  if (first.debtAssets === 0n) return [words.noDebt];
  if (isShort && untilAt !== null && last.debtAssets === 0n) {
    const title = words.outlasts(monthsBetween(first.at, untilAt), monthsBetween(first.at, last.at));
    if (exit?.at !== untilAt) return [title];
    return [title, words.mayLeave(largest!.way.kind === "free", percent((exit.debtAssets * BPS) / first.debtAssets))];
  }
  const lastGap = cover.findLastIndex(({ gapAssets }) => gapAssets > 0n);
  if (lastGap < 0) return [words.covered];
  if (first.gapAssets === 0n) return [words.shortLater(month(cover.find(({ gapAssets }) => gapAssets > 0n)!.at))];
  return [cover[lastGap] === last ? words.short : words.shortUntil(month(cover[lastGap + 1]!.at))];
}

/** The place of a time on the chart, in percent of its width. */
function placeOf(cover: readonly CoverPoint[], at: bigint): number {
  const [fromAt, untilAt] = [cover[0]!.at, cover.at(-1)!.at];
  return Math.min(100, Math.max(0, (100 * Number(at - fromAt)) / Math.max(1, Number(untilAt - fromAt))));
}

const placed = (x: number, y = 0, top = 0) => ({ "--x": `${x}%`, "--y": y, "--top": top }) as CSSProperties;

function Lines({ labels, ...shown }: Shown & { labels: Record<(typeof LINES)[number], string> }) {
  const { facts, of, cover, outcomes } = shown;
  const { facility, language } = facts;
  const { words, sign, token, short, whole, month, day, percent } = textsOf(facts);
  const [first, last, exit] = [cover[0]!, cover.at(-1)!, exitOf(shown)];
  const most = Number(cover.flatMap((point) => LINES.map((line) => point[line])).reduce(max, 1n));
  const y = (assets: bigint | number) => 100 - (100 * Number(assets)) / most;
  const corners = (read: (point: CoverPoint) => bigint) =>
    cover.map((point) => [placeOf(cover, point.at), y(read(point))]);
  const debt = corners(({ debtAssets }) => debtAssets);
  const gap = [...debt, ...corners(({ debtAssets, gapAssets }) => debtAssets - gapAssets).reverse()];

  const power = 10 ** Math.floor(Math.log10(most / 2));
  const step = power * [5, 2, 1].find((times) => times * power <= most / 2)!;
  const levels = Array.from({ length: Math.floor((0.9 * most) / step) }, (_, place) => (place + 1) * step);
  const levelText = (level: number) => {
    const tick = formatTick(level / 10 ** facility.assetDecimalCount, facility.assetSymbol, language, facts.signs);
    const isNamed = tick.includes(sign || token);
    return isNamed ? tick : `${signedText(tick, sign)} ${level === levels.at(-1) ? token : ""}`;
  };
  const firstYear = new Date(Number(first.at) * 1000).getUTCFullYear();
  const yearsAt = Array.from({ length: Math.ceil(monthsBetween(first.at, last.at) / 12) }, (_, place) =>
    BigInt(Date.UTC(firstYear + place + 1) / 1000),
  ).filter((at) => Math.abs(placeOf(cover, at) - 50) < 38);

  // A label stands beside the start of its line, unless the one above it is in the way.
  const order = LINES.toSorted((one, other) => Number(first[other] - first[one]));
  const legend = order.map((line, place) => {
    const tops = order.slice(0, place + 1).map((above, at) => y(first[above]) + (place - at) * LABEL_HEIGHT);
    return { line, top: Math.min(Math.max(...tops), 100 - (order.length - place) * LABEL_HEIGHT) };
  });
  const gaps = cover.filter(({ gapAssets }) => gapAssets > 0n);
  const pointed = gaps.findLast(({ at }) => placeOf(cover, at) < 38) ?? gaps[0];
  const losses = facility.classes.map((one) => resultsOf(facility, one, outcomes).Default?.unpaidAssets ?? 0n);
  const lostAssets = sumThrough(of, losses);
  return (
    <div className="cover-row cover-chart">
      <ul className="cover-legend">
        {legend.map(({ line, top }) => (
          <li key={line} data-line={line} style={placed(0, top)}>
            <b>{labels[line]}</b>
            <small>{(line === "saleAssets" ? words.ifBegun : words.isToday)(whole(first[line]))}</small>
          </li>
        ))}
      </ul>
      <div className="cover-plot">
        <div className="cover-lines">
          <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
            <polygon points={`${debt.join(" ")} 100,100 0,100`} fill="var(--tint)" />
            {[0, ...levels].map((level) => (
              <path key={level} d={`M0 ${y(level)}H100`} stroke="var(--line)" />
            ))}
          </svg>
          <div
            data-tone="lost"
            style={{ clipPath: `polygon(${gap.map(([left, top]) => `${left}% ${top}%`).join()})` }}
          />
          <svg
            viewBox="0 0 100 100"
            preserveAspectRatio="none"
            role="img"
            aria-label={Object.values(labels).join(", ")}
          >
            {LINES.map((line) => (
              <polyline key={line} data-line={line} points={corners((point) => point[line]).join(" ")} />
            ))}
          </svg>
          {levels.map((level) => (
            <small key={level} className="cover-level" style={placed(0, y(level))}>
              {levelText(level)}
            </small>
          ))}
          {exit && <i className="cover-exit" style={placed(placeOf(cover, exit.at), y(exit.debtAssets))} />}
        </div>
        <div className="cover-years">
          <small>{words.today}</small>
          {yearsAt.map((at) => (
            <small key={at} className="wide-only" style={placed(placeOf(cover, at))}>
              {dateText(at, language, "year")}
            </small>
          ))}
          <small>{month(last.at)}</small>
        </div>
        {pointed && (
          <p
            className="cover-gap"
            style={placed(
              Math.min(38, placeOf(cover, pointed.at)),
              y(pointed.debtAssets - pointed.gapAssets / 2n),
              y(max(pointed.debtAssets, pointed.bookAssets)),
            )}
          >
            <b className="bad">{words.gapTitle}</b>
            <small>
              {first.gapAssets > 0n &&
                words.gapToday(short(first.gapAssets), percent((first.gapAssets * BPS) / first.debtAssets))}{" "}
              {first.gapAssets > 0n && lostAssets > 0n ? words.gapAndLoss(short(lostAssets)) : words.gapGrows}
            </small>
          </p>
        )}
        {exit && (
          <p className="cover-note" data-is-late={placeOf(cover, exit.at) > 60} style={placed(placeOf(cover, exit.at))}>
            <b>{words.firstExit(day(exit.at))}</b>
            <small>{words.debtLeft(short(exit.debtAssets))}</small>
          </p>
        )}
      </div>
    </div>
  );
}

/** A lease on the chart's time axis: solid while its lessee cannot leave, pale while leaving costs as much, else dashed. */
function LeaseBar({ facts, cover, leases, ahead }: Shown & { ahead: LeaseAhead }) {
  const { words, short, percent } = textsOf(facts);
  const { lease, monthlyAssets, way, endAt, committedUntilAt, boundCount, laterCount, boundAssets } = ahead;
  const name = useProfile(lease.lessee)?.name ?? shortHex(lease.lessee);
  const allAssets = knownSum(leases.map((one) => one.monthlyAssets));
  const isFixed = committedUntilAt !== null;
  const saving = describeSaving(ahead.hopedAssets, short)[facts.language];
  const [exitX, endX] = [placeOf(cover, way.at), placeOf(cover, endAt)];
  const parts = [
    {
      width: exitX,
      tone: isFixed ? "firm" : "free",
      text: isFixed ? words.bound(boundCount, exitX > 25 ? short(boundAssets) : undefined) : words.noMinimum,
    },
    {
      width: endX - exitX,
      tone: isFixed && (way.kind === "whole" || way.kind === "purchase") ? "fee" : "free",
      text: isFixed
        ? words.bar(
            way.kind === "none" ? "whole" : way.kind,
            laterCount,
            short(way.cutAssets),
            short(way.assets),
            saving,
          )
        : words.mayIdle,
    },
  ].filter(({ width }) => width > 0);
  const hasRoom = parts.every(({ width, text }) => width > Math.max(12, text.length / 2));
  return (
    <div className="cover-row cover-lease" data-has-room={hasRoom}>
      <div>
        <b title={lease.lessee}>{name}</b>
        <small>{words.leaseOf(lease.lotId, allAssets ? percent((monthlyAssets! * BPS) / allAssets) : undefined)}</small>
      </div>
      <div>
        <small>{parts.map(({ text }) => text).join(" · ")}</small>
        <div className="cover-bar">
          {parts.map(({ width, tone, text }) => (
            <div key={text} data-tone={tone} style={{ width: `${width}%` }}>
              <span>{text}</span>
            </div>
          ))}
        </div>
      </div>
    </div>
  );
}
