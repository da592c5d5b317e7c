import { stringify } from "csv-stringify/sync";

import { percentOf } from "../../server/model/risk/figureWords.ts";
import { escapeHtml } from "../../server/wording/papers/booklet.ts";
import { formatAssets } from "../../server/protocol/units.ts";
import { daysOf, MAX_SWING, NEAR, SETTLING_HOUR_COUNT } from "../spot/measures.ts";
import type { HourResult, MarketResult } from "../spot/result.ts";
import { DAY_HOUR_COUNT } from "../spot/scenario.ts";
import { lineChart, linePicture, type Chart } from "./charts.ts";
import { figureParts, pageOf, table } from "./html.ts";
import { dollarsOf } from "./words.ts";

// The result of the market's scenario for a terminal, a spreadsheet, a browser and the docs.

const DECIMALS = 6;
const TITLE = "The spot market";

const dollars = (units: string) => Number(units) / 10 ** DECIMALS;
const count = (value: number) => value.toLocaleString("en");
const sumOf = (values: readonly number[]) => values.reduce((sum, value) => sum + value, 0);

/** The last day of these hours, in one line. */
export function dayText(hours: readonly HourResult[], gpuCount: number): string {
  const day = hours.slice(-DAY_HOUR_COUNT);
  const prices = day.map(({ price }) => dollars(price));
  const utilization = sumOf(day.map(({ soldGpuCount }) => soldGpuCount)) / day.length / gpuCount;
  const range = `$${Math.min(...prices).toFixed(2)} to $${Math.max(...prices).toFixed(2)}`;
  return `${day[0]!.at.slice(0, 10)} · price ${range} · rent ${dollarsOf(day[0]!.rent)} · utilization ${percentOf(utilization, 1)}`;
}

function findingsOf({ market, hours }: MarketResult): [name: string, finding: string][] {
  const { gpuHours, missedGpuHours: missed, money, revenue, overCapacityAttempts: attempts } = market;
  const reached =
    market.reachedAfterHours === null ? "never reached" : `reached after ${market.reachedAfterHours} hours`;
  const prices = hours.map(({ price }) => dollars(price));
  const settled = `from hour ${SETTLING_HOUR_COUNT} on`;
  return [
    [
      "utilization",
      `${percentOf(market.settledUtilization, 1)} ${settled}, ${percentOf(market.utilization, 1)} in all; the target of ` +
        `${percentOf(market.targetUtilization, 0)} ± ${NEAR * 100} points was ${reached}`,
    ],
    [
      "price",
      `$${Math.min(...prices).toFixed(2)} to $${Math.max(...prices).toFixed(2)}, ` +
        `${market.withinBounds ? "within" : "outside"} floor and cap; the largest step was ${percentOf(market.largestStep)}`,
    ],
    [
      "swing",
      `${percentOf(market.swing, 1)} in the widest 24 hours ${settled}, where ${percentOf(MAX_SWING, 0)} is allowed; ` +
        `the price ${market.settles ? "settles" : "does not settle"}`,
    ],
    [
      "revenue",
      `${dollarsOf(revenue.spot)} on the spot, ${dollarsOf(revenue.lease)} under the lease: ${percentOf(revenue.spotPerLease, 1)}`,
    ],
    ["GPU-hours", `${count(gpuHours.issued)} issued = ${count(gpuHours.used)} used + ${count(gpuHours.lapsed)} lapsed`],
    [
      "missed",
      `${count(missed.undelivered)} GPU-hours undelivered, ${count(missed.curtailed)} curtailed, ` +
        `${count(missed.maintenance)} in maintenance`,
    ],
    [
      "money",
      `paid ${dollarsOf(money.paid)} = income ${dollarsOf(money.income)} + refunds ${dollarsOf(money.refunded)}; ` +
        `the bond paid ${dollarsOf(money.fromBond)} more`,
    ],
    [
      "capacity",
      `${count(market.issuedOverCapacity)} GPU-hours over it after each of ${count(market.checkedBlocks)} blocks; ` +
        `${attempts.refused} of ${attempts.made} attempts to exceed it were refused`,
    ],
  ];
}

export function marketText(result: MarketResult): string {
  return [
    `${TITLE} · scenario ${result.scenario} · ${result.market.gpuCount} GPUs for ${result.hours.length} hours`,
    ...findingsOf(result).map(([name, finding]) => `  ${name.padEnd(13)}${finding}`),
    `  ${result.reports} reports, ${result.transactions} transactions, ${result.seconds} s`,
  ].join("\n");
}

/** One row for each hour, with prices in dollars. */
export function marketCsv({ hours }: MarketResult): string {
  const columns = ["price", "posted", "floor", "rent"] as const;
  const rows = hours.map((hour) => [
    hour.at,
    ...columns.map((name) => formatAssets(BigInt(hour[name]), DECIMALS)),
    hour.soldGpuCount,
  ]);
  return stringify([["at", ...columns, "soldGpuCount"], ...rows]);
}

function chartsOf({ hours, market }: MarketResult): Chart[] {
  const labels = hours.map((_, hour) => `day ${Math.floor(hour / DAY_HOUR_COUNT) + 1}`);
  const labelEvery = 3 * DAY_HOUR_COUNT;
  const parts = hours.map(({ soldGpuCount }) => soldGpuCount / market.gpuCount);
  const dayMeans = daysOf(parts).map((day) => sumOf(day) / day.length);
  return [
    {
      series: [
        { name: "spot price", values: hours.map(({ price }) => dollars(price)) },
        { name: "rent elsewhere", values: hours.map(({ rent }) => dollars(rent)), isLimit: true },
        { name: "floor", values: hours.map(({ floor }) => dollars(floor)), isLimit: true },
        { name: "cap", values: hours.map(() => dollars(market.cap)), isLimit: true },
      ],
      options: { title: "Price of a GPU-hour", labels, labelEvery, format: (value) => `$${value.toFixed(2)}` },
    },
    {
      series: [
        {
          name: "mean of the last 24 hours",
          values: parts.map((_, hour) => dayMeans[hour + 1 - DAY_HOUR_COUNT] ?? null),
        },
        { name: "target", values: hours.map(() => market.targetUtilization), isLimit: true },
      ],
      options: { title: "Utilization", labels, labelEvery, format: (value) => percentOf(value, 0) },
    },
  ];
}

export function marketHtml(result: MarketResult): string {
  return pageOf(TITLE, [
    `<h1>${TITLE}</h1><p><b>Scenario ${escapeHtml(result.scenario)}.</b> ${escapeHtml(result.about)}</p>`,
    `<p><b>Demand.</b> ${escapeHtml(result.demand.about)}</p><p><b>Rents.</b> ${escapeHtml(result.rents.about)}</p>`,
    table(["figure", "what happened"], findingsOf(result)),
    ...chartsOf(result).map(({ series, options }) => lineChart(series, options)),
    ...figureParts(result.figures),
  ]);
}

/** The paths of price and utilization as one picture. */
export function marketSvg(result: MarketResult): string {
  return linePicture(chartsOf(result));
}
