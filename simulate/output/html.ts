import type { Figure } from "../../server/model/dealFigures.ts";
import { definitionRows } from "../../server/model/risk/definitions.ts";
import { percentOf, signOf } from "../../server/model/risk/figureWords.ts";
import { escapeHtml } from "../../server/wording/papers/booklet.ts";
import { percentUpText } from "../../server/wording/ratios.ts";
import { barChart, lineChart, stackedChart, type ChartOptions } from "./charts.ts";
import type { Distribution, PathsResult } from "../montecarlo.ts";
import type { PeriodResult, SimulationResult } from "../result.ts";
import { CLASS_HEADS, classAmounts, moneyWriter, shortMoney, stepName, timesOf } from "./words.ts";

// Makes a page that loads nothing: no script, no font, no picture.

const STYLE = `
body{font:15px/1.5 system-ui,sans-serif;color:#222;max-width:960px;margin:2rem auto;padding:0 1rem}
h1{font-size:1.6rem;margin:0}h2{font-size:1.15rem;margin:2rem 0 .5rem;border-bottom:1px solid #ddd}
table{border-collapse:collapse;width:100%;font-size:13px}th,td{padding:.25rem .5rem;text-align:right;border-bottom:1px solid #eee}
th:first-child,td:first-child{text-align:left}td{white-space:nowrap}td.words,th.words{text-align:left;white-space:normal}
figure{margin:1rem 0}figcaption{font-weight:600}svg{width:100%;height:auto;font:11px system-ui,sans-serif}
.legend span{margin-right:1rem;font-size:13px}.legend i{display:inline-block;width:.8em;height:.8em;margin-right:.35em}
.scroll{overflow-x:auto}small{color:#555}`;

/** The report of a run, of its random paths, or of both. */
export function htmlOf(title: string, run: SimulationResult | undefined, paths: PathsResult | undefined): string {
  const parts = [...(run === undefined ? [] : runParts(run)), ...(paths === undefined ? [] : pathParts(paths))];
  const definitions = definitionRows(
    "yield",
    "loss",
    "writtenOff",
    "cover",
    "loanToValue",
    "value",
    "bookValue",
    "haircut",
    "coverage",
  );
  return pageOf(title, [...parts, "<h2>Definitions</h2>", table(["figure", "definition"], definitions)]);
}

/** A page of these parts, which are HTML. */
export function pageOf(title: string, parts: readonly string[]): string {
  const head = `<meta charset="utf-8"><meta name="viewport" content="width=device-width"><title>${escapeHtml(title)}</title>`;
  return `<!doctype html>\n<html lang="en"><head>${head}<style>${STYLE}</style></head><body>\n${parts.join("\n")}\n</body></html>\n`;
}

function runParts(run: SimulationResult): string[] {
  const { periods, classes, covenants, cash, checks } = run;
  const [money, unit] = [moneyWriter(run), 10 ** run.decimals];
  const short = (amount: number) => shortMoney(amount, run.currency);
  const labels = periods.map(({ dueOn }) => dueOn.slice(0, 7));
  const chart = (title: string, format: ChartOptions["format"]): ChartOptions => ({ title, labels, format });
  const senior = classes.filter(({ kind }) => kind === "Senior").map(({ name }) => name);
  const of = (pick: (period: PeriodResult) => number | null) => periods.map(pick);
  const steps = [...new Set(periods.flatMap((period) => period.steps.map(stepName)))];
  const limit = (name: string, bps: number) => ({ name, values: of(() => bps / 10_000), isLimit: true });
  return [
    `<h1>${escapeHtml(run.title)}</h1><p>${escapeHtml(run.about)}</p>`,
    `<p><b>Scenario ${escapeHtml(run.scenario)}.</b> ${escapeHtml(run.scenarioAbout)} ${periods.length} payment dates; the facility ends ${escapeHtml(run.state)}.</p>`,
    run.levelPayment === undefined
      ? ""
      : `<p>Level payment: <b>${signOf(run.currency)}${escapeHtml(run.levelPayment)}</b> a month.</p>`,
    `<h2>Tranches</h2>`,
    table(
      ["tranche", ...CLASS_HEADS, "yield (XIRR)", "multiple"],
      classes.map((one) => [
        one.name,
        ...classAmounts(one).map(money),
        percentOf(one.yield),
        one.multiple?.toFixed(3) ?? "–",
      ]),
    ),
    barChart(
      classes.map((one) => one.yield ?? 0),
      { title: "Yields (XIRR)", labels: classes.map(({ name }) => name), format: (value) => percentOf(value, 1) },
    ),
    lineChart(
      senior.map((name) => ({
        name,
        values: of((period) => Number(period.classes.find((one) => one.name === name)?.poolFactor ?? 0)),
      })),
      chart("Pool factors", (value) => value.toFixed(2)),
    ),
    lineChart(
      [
        { name: "DSCR", values: of(({ dscrBps }) => (dscrBps === null ? null : dscrBps / 10_000)) },
        limit("trap", covenants.trapDscrBps),
        limit("early amortisation", covenants.amortiseDscrBps),
      ],
      chart("Debt service cover", (value) => timesOf(value * 10_000)),
    ),
    stackedChart(
      steps
        .map((name) => ({
          name,
          values: of(({ steps: own }) => {
            const paid = own.filter((step) => stepName(step) === name && !/^(reserve|trap)/.test(name));
            return paid.reduce((sum, step) => sum + Number(step.paid), 0) / unit;
          }),
        }))
        .filter(({ values }) => values.some((value) => (value ?? 0) > 0)),
      chart("Priority of payments, by step", short),
    ),
    lineChart(
      [
        { name: "reserve", values: of(({ reserve }) => Number(reserve) / unit) },
        { name: "trapped", values: of(({ trapped }) => Number(trapped) / unit) },
      ],
      chart("Reserve and trapped cash", short),
    ),
    lineChart(
      [{ name: "LTV", values: of(({ ltvBps }) => (ltvBps === null ? null : ltvBps / 10_000)) }],
      chart("Loan to value", (value) => percentOf(value, 0)),
    ),
    `<h2>Payment dates</h2>`,
    table(
      [
        "date",
        "state",
        "rent",
        "collections",
        "DSCR",
        "LTV",
        "debt",
        "collateral value",
        "book value",
        "reserve",
        "trapped",
        "what happened",
      ],
      periods.map((one) => [
        one.dueOn,
        one.state,
        money(one.rent),
        money(one.collections),
        timesOf(one.dscrBps),
        one.ltvBps === null ? "–" : percentUpText(one.ltvBps, 1, " %"),
        ...[one.debt, one.value, one.book].map((units) => (units === undefined ? "–" : money(units))),
        money(one.reserve),
        money(one.trapped),
        one.events.join("; "),
      ]),
    ),
    `<h2>Cash</h2><p>Received ${money(cash.received)} = fees ${money(cash.fees)} + claimed ${money(cash.claimed)} + claimable ${money(cash.claimable)} + reserve ${money(cash.reserve)} + trapped ${money(cash.trapped)} + collections ${money(cash.collections)} + escrow ${money(cash.escrow)}, to the unit; checked ${checks.conserved} times.</p>`,
    ...figureParts(run.figures),
  ];
}

export function figureParts(figures: readonly Figure[]): string[] {
  return [
    `<h2>Figures and where they come from</h2>`,
    `<p><small>V primary or well-sourced text · V2 secondary source · G general knowledge, unchecked · D arithmetic from others · A assumption.</small></p>`,
    table(
      ["figure", "value", "mark", "source"],
      figures.map((figure) => [figure.path, shorten(JSON.stringify(figure.value)), figure.mark, figure.source]),
    ),
  ];
}

function pathParts(paths: PathsResult): string[] {
  const times = (value: number) => timesOf(value * 10_000);
  const percent = (value: number) => percentOf(value);
  const rows = (pick: (one: PathsResult["classes"][number]) => Distribution, format: (value: number) => string) =>
    paths.classes.map((one) => [one.name, ...cells(pick(one), format)]);
  const heads = ["tranche", "mean", "1 %", "5 %", "25 %", "50 %", "75 %", "95 %", "99 %"];
  return [
    `<h2>Random paths</h2><p>${paths.paths.toLocaleString("en")} paths, seed ${escapeHtml(paths.seed)}: cash was trapped on ${percentOf(paths.trappedShare)}, amortised early on ${percentOf(paths.amortisedShare)}, enforced on ${percentOf(paths.enforcedShare)} of them. Lowest DSCR, median: ${times(paths.lowestDscr.quantiles["p50"] ?? 0)}.</p>`,
    `<h3>Loss</h3>`,
    table(
      [...heads, "paths with a loss"],
      paths.classes.map((one) => [one.name, ...cells(one.loss, percent), percentOf(one.lossShare)]),
    ),
    `<h3>Coverage over life</h3>`,
    table(
      heads,
      rows((one) => one.coverage, times),
    ),
    `<h3>Yield</h3>`,
    table(
      heads,
      rows((one) => one.yield, percent),
    ),
    ...paths.classes.flatMap((one) => [
      histogram(`Tranche ${one.name}: loss`, one.loss, percent),
      histogram(`Tranche ${one.name}: coverage`, one.coverage, times),
      histogram(`Tranche ${one.name}: yield`, one.yield, percent),
    ]),
  ];
}

function cells({ mean, quantiles }: Distribution, format: (value: number) => string): string[] {
  return [mean, ...Object.values(quantiles)].map(format);
}

function histogram(title: string, { histogram: bars }: Distribution, format: (value: number) => string): string {
  const step = (bars.until - bars.from) / bars.counts.length;
  const labels = bars.counts.map((_, index) => format(bars.from + index * step));
  return barChart(bars.counts, { title, labels, format: (value) => value.toLocaleString("en") });
}

export function table(heads: readonly string[], rows: readonly (readonly string[])[]): string {
  const words = new Set(["state", "what happened", "mark", "source", "value", "definition"]);
  const line = (cell: "th" | "td") => (values: readonly string[]) =>
    `<tr>${values.map((value, at) => `<${cell}${words.has(heads[at] ?? "") ? ' class="words"' : ""}>${escapeHtml(value)}</${cell}>`).join("")}</tr>`;
  return `<div class="scroll"><table>${line("th")(heads)}${rows.map(line("td")).join("")}</table></div>`;
}

function shorten(text: string): string {
  return text.length > 60 ? `${text.slice(0, 57)}…` : text;
}
