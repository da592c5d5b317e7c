import { Table, Text, useComputedColorScheme } from "@mantine/core";
import { useEffect, useRef } from "react";
import uPlot from "uplot";
import { DAY_SEC, HOUR_SEC } from "../../server/protocol/seconds.ts";
import "uplot/dist/uPlot.min.css";
import { useApiQuery } from "../api/api.tsx";
import { bracketed, dateText, formatTick, numberFormat, timeText, sentenceText } from "../format.ts";
import { useLanguage, useWords, type Language } from "../language.tsx";
import { useSigns, useUnitText } from "../signs.tsx";
import { partsWords } from "../words/parts.ts";
import { TableFrame } from "./TableFrame.tsx";
import { valueRange } from "./valueRange.ts";

export interface Series {
  label: string;
  values: (number | null)[];
  unit: string;
  /** The area between the line and zero is filled. */
  isFilled?: boolean;
  /** The value holds until the next point, like a price or a covenant's limit. */
  isStepped?: boolean;
}

export interface ChartProps {
  /** A description of the chart. */
  label: string;
  /** Unix seconds, in rising order. */
  times: number[];
  series: Series[];
  height?: number;
  /** The lowest and highest value to show, if they are fixed. */
  range?: [number, number];
}

const MONTH_SEC = 28 * DAY_SEC;
const LIGHT = ["#1c6670", "#b9791f", "#5a4b9a", "#667079"];
const DARK = ["#86bbbe", "#e2a94f", "#a99be6", "#9ba6ad"];

/** Draws series over time. A table with the same figures is below the chart, for visitors who cannot see it. */
export default function Plot({ label, times, series, height = 220, range }: ChartProps) {
  const words = useWords(partsWords);
  const { language } = useLanguage();
  const scheme = useComputedColorScheme("light");
  const signs = useSigns();
  const unitText = useUnitText();
  const place = useRef<HTMLDivElement>(null);
  // Without a cursor, the legend shows the newest value up to now. If all are ahead, it shows the first.
  const nowAt = Number(useApiQuery("/v1/summary").data?.chainTimeAt ?? Infinity);
  const isPast = (at: number, row: number) => at <= nowAt && series.some(({ values }) => values[row] !== null);
  const newest = Math.max(0, times.findLastIndex(isPast));

  useEffect(() => {
    const element = place.current;
    if (element === null) return;
    const appearance = { width: element.clientWidth, height, range, isDark: scheme === "dark", language, signs };
    const plot = new uPlot(
      optionsOf(series, newest, appearance),
      [times, ...series.map(({ values }) => values)],
      element,
    );
    const observer = new ResizeObserver(() => plot.setSize({ width: element.clientWidth, height }));
    observer.observe(element);
    return () => {
      observer.disconnect();
      plot.destroy();
    };
  }, [series, times, newest, height, range, scheme, language, signs]);

  return (
    <figure style={{ margin: 0 }} className="chart">
      <div ref={place} role="img" aria-label={label} />
      <details className="no-print">
        <Text component="summary" size="xs" c="dimmed">
          {words.chartTable}
        </Text>
        <TableFrame label={label} maxHeight={260}>
          <Table className="table figures" verticalSpacing={4}>
            <Table.Thead>
              <Table.Tr>
                <Table.Th scope="col">{words.time}</Table.Th>
                {series.map((one) => (
                  <Table.Th key={one.label} scope="col" className="end">
                    {one.label + bracketed(unitText(one.unit), language)}
                  </Table.Th>
                ))}
              </Table.Tr>
            </Table.Thead>
            <Table.Tbody>
              {times.map((at, row) => (
                <Table.Tr key={at}>
                  <Table.Td>{timeText(at, language)}</Table.Td>
                  {series.map((one) => (
                    <Table.Td key={one.label} className="end">
                      {figureText(one.values[row] ?? null, language)}
                    </Table.Td>
                  ))}
                </Table.Tr>
              ))}
            </Table.Tbody>
          </Table>
        </TableFrame>
      </details>
    </figure>
  );
}

function figureText(value: number | null, language: Language): string {
  if (value === null) return "—";
  return numberFormat(
    language,
    Math.abs(value) < 100 || Number.isInteger(value)
      ? { maximumFractionDigits: 4 }
      : { minimumFractionDigits: 2, maximumFractionDigits: 2 },
  ).format(value);
}

/** The range of the time axis. A single point is in the middle of two hours; uPlot would show 1,000 days after it. */
const spanOf: uPlot.Range.Function = (plot, firstAt, lastAt) => {
  const [times] = plot.data;
  return times.length === 1 ? [times[0]! - HOUR_SEC, times[0]! + HOUR_SEC] : [firstAt, lastAt];
};

interface Appearance {
  width: number;
  height: number;
  range: [number, number] | undefined;
  isDark: boolean;
  language: Language;
  signs: ReturnType<typeof useSigns>;
}

function optionsOf(
  series: Series[],
  newest: number,
  { width, height, range, isDark, language, signs }: Appearance,
): uPlot.Options {
  const colors = isDark ? DARK : LIGHT;
  const ink = isDark ? "#9ba6ad" : "#56636b";
  const grid = { stroke: isDark ? "#242d32" : "#e8edee", width: 1 };
  const axis = { stroke: ink, grid, ticks: { show: false }, font: "12px Geist, system-ui, sans-serif" };
  const tickText = (at: number, stepSec: number) =>
    dateText(
      Math.round(at),
      language,
      stepSec >= MONTH_SEC ? "month" : stepSec >= DAY_SEC || at % DAY_SEC === 0 ? "day" : "clock",
    );
  const isFilled = series.some((one) => one.isFilled === true);
  const stepped = uPlot.paths.stepped?.({ align: 1 });
  return {
    width,
    height,
    tzDate: (at) => uPlot.tzDate(new Date(at * 1000), "Etc/UTC"),
    cursor: { y: false, points: { size: 7 } },
    scales: {
      x: { time: true, range: spanOf },
      y: { range: range ?? ((_plot, low, high) => valueRange(low, high, isFilled)) },
    },
    axes: [
      {
        ...axis,
        grid: { show: false },
        space: 84,
        size: 30,
        values: (_plot, ticks, _axis, _space, stepSec) => ticks.map((at) => tickText(at, stepSec)),
      },
      {
        ...axis,
        // A label with its unit is wider. uPlot first asks without labels.
        size: (_plot, labels: string[] | null) => Math.max(56, ...(labels ?? []).map(({ length }) => 20 + 8 * length)),
        values: (_plot, ticks) => ticks.map((tick) => formatTick(tick, series[0]?.unit ?? "", language, signs)),
      },
    ],
    series: [
      {
        label: partsWords[language].time,
        value: (plot, _at, _series, row) => {
          const at = plot.data[0][row ?? newest];
          return at === undefined ? "—" : timeText(Math.round(at), language);
        },
      },
      ...series.map((one, place): uPlot.Series => {
        const stroke = colors[place % colors.length]!;
        return {
          label: one.label,
          stroke,
          width: 1.75,
          points: { show: one.values.length === 1 },
          ...(one.isFilled === true && { fill: `${stroke}22` }),
          ...(one.isStepped === true && stepped !== undefined && { paths: stepped }),
          value: (_plot, _value, _series, row) =>
            sentenceText(`${figureText(one.values[row ?? newest] ?? null, language)} ${one.unit}`, language, signs),
        };
      }),
    ],
  };
}
