import { useElementSize } from "@mantine/hooks";
import type { Payment } from "../../../server/model/loanCourse.ts";
import { max } from "../../../server/protocol/bigints.ts";
import type { MarketFormatter } from "./marketFormatter.tsx";

// In pixels: the plot's edges, and the room of a month's name.
const [TOP_Y, ZERO_Y, HEIGHT] = [26, 176, 200];
const TICK_WIDTH = 96;

interface DateBarsProps {
  title: string;
  dates: readonly Payment[];
  formatter: MarketFormatter;
}

/** An amount for each payment date. The upper line is at the largest. */
export function DateBars({ title, dates, formatter: { date, money } }: DateBarsProps) {
  const { ref, width } = useElementSize();
  const mostAssets = dates.map(({ assets }) => assets).reduce(max, 1n);
  const step = width / dates.length;
  const barWidth = Math.min(40, 0.6 * step);
  const tickStep = Math.ceil(TICK_WIDTH / Math.max(1, step));
  return (
    <div className="loan-chart" ref={ref}>
      <svg height={HEIGHT} role="img" aria-label={title}>
        <path d={`M0 ${TOP_Y}H${width}M0 ${ZERO_Y}H${width}`} />
        <text y={16}>{money(mostAssets)}</text>
        {dates.map(({ dueAt, assets }, place) => {
          const [x, height] = [step * (place + 0.5), ((ZERO_Y - TOP_Y) * Number(assets)) / Number(mostAssets)];
          return (
            <g key={place}>
              <rect x={x - barWidth / 2} y={ZERO_Y - height} width={barWidth} height={height} rx={2}>
                <title>{`${date(dueAt)}: ${money(assets)}`}</title>
              </rect>
              {place % tickStep === 0 && (
                <text x={Math.max(32, Math.min(x, width - 32))} y={HEIGHT - 5} textAnchor="middle">
                  {date(dueAt, "month")}
                </text>
              )}
            </g>
          );
        })}
      </svg>
      <small>{title}</small>
    </div>
  );
}
