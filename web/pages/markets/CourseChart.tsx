import { useElementSize } from "@mantine/hooks";
import { loanToValueBpsOf } from "../../../server/model/market.ts";
import type { LoanCourse, LoanDate } from "../../../server/model/quote.ts";
import { percentExactText } from "../../../server/wording/ratios.ts";
import type { MarketFormatter } from "./marketFormatter.tsx";

// In pixels: the plot's edges, and the room that a remark of two lines needs.
const [LEFT, LIMIT_Y, ZERO_Y, HEIGHT] = [42, 26, 216, 240];
const REMARK = { width: 310, height: 44 };
const TICK_WIDTH = 96;

interface CourseChartProps {
  course: LoanCourse;
  nowAt: bigint;
  nowBps: number;
  limitBps: number;
  formatter: MarketFormatter;
}

type Point = { x: number; y: number };

/** The loan to value after each payment date: as bars if every payment repays the loan, and as a line if none does. */
export function CourseChart({ course, nowAt, nowBps, limitBps, formatter }: CourseChartProps) {
  const { loan: words, percent, date } = formatter;
  const { ref, width } = useElementSize();
  const { keptFatal, repaidFatal } = course;
  const repaid = course.dates.find(({ owedAssets }) => owedAssets === 0n);
  const until = (end: LoanDate | undefined) => course.dates.slice(0, end ? course.dates.indexOf(end) + 1 : undefined);
  const [kept, repaying] = [until(keptFatal), until(repaidFatal ?? repaid)];
  const dates = kept.length > repaying.length ? kept : repaying;
  const spanSec = Math.max(1, Number(dates.at(-1)!.dueAt - nowAt));
  const xOf = (at: bigint) => LEFT + ((width - LEFT - 14) * Number(at - nowAt)) / spanSec;
  const yOf = (bps: number | null) => ZERO_Y - (ZERO_Y - LIMIT_Y) * Math.min(1.03, bps === null ? 2 : bps / limitBps);
  const pointOf = ({ dueAt, collateralAssets }: LoanDate, owedAssets: bigint) => ({
    x: xOf(dueAt),
    y: yOf(loanToValueBpsOf({ owedAssets, collateralAssets })),
  });
  const line = [{ x: LEFT, y: yOf(nowBps) }, ...kept.map((one) => pointOf(one, one.keptAssets))];
  const bars = repaying.map((one) => pointOf(one, one.owedAssets));
  const barWidth = Math.min(22, (0.6 * (width - LEFT)) / dates.length);
  const tickStep = Math.ceil((dates.length * TICK_WIDTH) / Math.max(TICK_WIDTH, width - LEFT));
  const tops = freeTops(line, bars, width);
  const limit = percentExactText(limitBps);
  const remarks = [
    keptFatal && ["bad", words.ifKept, words.liquidatedBy(date(keptFatal.dueAt, "month"))],
    repaid && !repaidFatal && ["yield", words.ifRepaid, words.goneIn(date(repaid.dueAt, "month"))],
  ];
  return (
    <div className="loan-chart" ref={ref}>
      <svg height={HEIGHT} role="img" aria-label={words.chart}>
        {width > 0 && (
          <>
            {[0, limitBps / 2, limitBps].map((bps) => (
              <g key={bps}>
                <path d={`M${LEFT} ${yOf(bps)}H${width}`} className={bps === limitBps ? "loan-limit" : "loan-grid"} />
                <text x={LEFT - 8} y={yOf(bps) + 4} textAnchor="end">
                  {percent(bps, bps % 100 === 0 ? 0 : 1)}
                </text>
              </g>
            ))}
            <text x={LEFT} y={14}>
              {words.chartTitle(limit)}
            </text>
            {bars.map(({ x, y }, place) => (
              <rect key={place} x={x - barWidth / 2} y={y} width={barWidth} height={ZERO_Y - y} rx={2} />
            ))}
            <polyline points={line.map(({ x, y }) => `${x},${y}`).join(" ")} />
            <circle cx={LEFT} cy={line[0]!.y} r={4} fill="var(--ink)" />
            {keptFatal && <circle cx={line.at(-1)!.x} cy={line.at(-1)!.y} r={4} fill="var(--loss)" />}
            {remarks[1] && <circle cx={bars.at(-1)!.x} cy={ZERO_Y} r={4} fill="var(--teal)" />}
            {dates.map(
              ({ dueAt }, place) =>
                place % tickStep === 0 && (
                  <text key={place} x={Math.min(xOf(dueAt), width - 30)} y={HEIGHT - 5} textAnchor="middle">
                    {date(dueAt, "month")}
                  </text>
                ),
            )}
          </>
        )}
      </svg>
      {remarks.map(
        (remark, place) =>
          remark && (
            <small key={place} style={tops && { position: "absolute", top: tops[place], right: 0, textAlign: "end" }}>
              <b className={remark[0]}>{remark[1]}</b>
              {remark[2]}
            </small>
          ),
      )}
    </div>
  );
}

/** Two places at the plot's right edge that neither the line nor a bar crosses. Without them, the remarks go below it. */
function freeTops(line: Point[], bars: Point[], width: number): number[] | undefined {
  const isNear = ({ x }: Point) => x > width - REMARK.width - 12;
  // A line that enters from the left is counted from its last point before the remark.
  const first = line.findIndex(isNear);
  const lineYs = first === -1 ? [] : line.slice(Math.max(0, first - 1)).map(({ y }) => y);
  const top = Math.max(LIMIT_Y, ...lineYs) + 8;
  const bottom = Math.min(ZERO_Y, ...bars.filter(isNear).map(({ y }) => y));
  return width > 2 * REMARK.width - 60 && bottom - top >= 2 * REMARK.height
    ? [top, Math.max(top + REMARK.height, bottom - REMARK.height - 4)]
    : undefined;
}
