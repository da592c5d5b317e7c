import type { Booklet, BookletTable } from "../../wording/papers/booklet.ts";
import { counted } from "../../protocol/plural.ts";
import { staleWarningsOf } from "../deal/assumptions.ts";
import { COST_PRICES } from "../deal/budget.ts";
import { gradedLesseesOf } from "../deal/defaultRates.ts";
import { buyOutNote } from "../deal/ownership.ts";
import type { Figure, Marked } from "../dealFigures.ts";
import type { Deal } from "../dealFile.ts";
import { cashTable } from "./cashTable.ts";
import { assumptionTable, chartTable, conclusionTable, gridTable } from "./conclusion.ts";
import { followsMarket } from "./course.ts";
import { definitionRows, DEFINITIONS, type FigureName } from "./definitions.ts";
import { className, coverText, lossText, percentOf, STATE_WORDS, wholeText } from "./figureWords.ts";
import { factsOf, figureInWords, isDefault } from "./fileWords.ts";
import { totalOf } from "./lettings.ts";
import { markOf, PLACES, type Mark } from "./marks.ts";
import {
  classesOf,
  leadFirst,
  leadOf,
  type ClassFigures,
  type CreditReport,
  type ScenarioReport,
} from "./reportData.ts";
import { assumptionRows, couponText, defaultRateText, detailRows, subjectRows, termRows } from "./termWords.ts";
import { curveBpsOf } from "./value.ts";

/** With more lines for assumptions, tranches and vendors than these, the grid moves to the second page. */
const LINE_COUNT_BESIDE_GRID = 10;
const PROSE = [1, 6];
const TERMS_LEAD = "What is marked as assumed is no term of the loan, unless the loan agreement says the same.";
/** These figures are only in the outputs of `simulate`. */
const UNUSED: readonly FigureName[] = ["writtenOff", "coverage"];

const isFigure = (column: number) => column > 0;
const term = (name: FigureName) => DEFINITIONS[name].term.en;
const thousands = (amount: number) => (Math.round(amount / 1000) || 0).toLocaleString("en");
const isPool = ({ leases }: Deal) => gradedLesseesOf(leases).length > 1;
/** A rare default can be on none of the paths. */
const sampled = (loss: number) => (loss === 0 ? "on no path" : lossText(loss));
const life = ({ averageLifeYears: years }: ClassFigures) => (years === null ? "–" : counted(years.toFixed(2), "year"));

/** A deal with what `reviewedDeal` knows of its file. */
export type ReviewedDeal = Marked<Deal> & { notes?: readonly string[]; stated?: ReadonlySet<string> };

/** The report for a credit committee. Its parts are the conclusion, the terms and the details. */
export function reportBooklet(
  { content: deal, figures, notes = [], stated }: ReviewedDeal,
  report: CreditReport,
  made: { on: string; version: string },
): Booklet {
  const mark = markOf(stated);
  const unused = [...UNUSED, !report.yieldToWorst && "yieldToWorst", !isPool(deal) && "breakEvenDefault"];
  const names = (Object.keys(DEFINITIONS) as FigureName[]).filter((name) => !unused.includes(name));
  // The yield to worst is among the points, and replaces the note that only refers to it.
  const others = factsOf(notes.filter((note) => note !== buyOutNote(deal)));
  const isStale = staleWarningsOf(deal, made.on).length > 0;
  const dated = `Prepared on ${made.on} with Rackbond ${made.version}. Figures as of ${deal.asOf ?? deal.startOn}`;
  const points = [...pointsOf(deal, report), ...others].map((point) => [
    markedPoint(followsMarket(deal) ? point.replaceAll("base case", "flat-price case") : point, mark),
  ]);
  const grid = gridTable(deal, report);
  const lineCount =
    3 * report.assumptions.length + deal.classes.length + 2 * (deal.vendorTies?.length ?? 0) + (report.gap ? 4 : 0);
  const isCrowded = lineCount > LINE_COUNT_BESIDE_GRID;
  const about = deal.about === "" ? [] : [["About", deal.about]];
  return {
    kind: "Report for the credit committee",
    title: deal.title,
    foot: `${deal.name}: computed from the deal's file, whose figures this report does not verify. It is no rating and no forecast.`,
    notes: [{ text: isStale ? `${dated}, not today's debt and hardware value.` : `${dated}.`, isWarning: isStale }],
    datedOn: made.on,
    parts: [
      [
        { title: "The deal", widths: PROSE, rows: subjectRows(deal, mark) },
        conclusionTable(deal, report, mark),
        classTable(deal, report, mark),
        ...(report.assumptions.length === 0 ? [] : [assumptionTable(report)]),
        chartTable(report),
        ...(isCrowded ? [] : [grid]),
      ],
      [
        ...(isCrowded ? [grid] : []),
        { title: "Terms", lead: TERMS_LEAD, widths: PROSE, rows: termRows(deal, mark) },
        fundsTable(deal, report),
        cashTable(deal, report, mark),
        collateralTable(report),
        compareAgentLosses(report),
        ...(points.length === 0 ? [] : [{ title: "Points to note", widths: [1], rows: points }]),
      ],
      [
        scenarioTable(report),
        {
          title: "What happens",
          widths: PROSE,
          rows: leadFirst(report).map(({ title, story }) => [title.en, story.en]),
        },
        pathTable(report),
        breakEvenTable(deal, report),
        lotTable(report),
        { title: "Lots, leases and fees", widths: PROSE, rows: [...about, ...detailRows(deal, mark)] },
        { title: "Assumptions", widths: PROSE, rows: assumptionRows(deal, report.policy) },
        { title: "Definitions", widths: [1, 4], rows: definitionRows(...names) },
        dateTable(report),
        ...(figures.length === 0 ? [] : [sourceTable(figures)]),
      ],
    ],
  };
}

/** The check's notes name terms without saying whether the file wrote them. */
function markedPoint(point: string, mark: Mark): string {
  return point
    .replace("has no call date", `$&${mark("/callableMonth")}`)
    .replace(/the covenant of [\d.]+x/, `$&${mark(...PLACES.trap)}`)
    .replace(/loan-to-value covenant(?= is breached)|above its covenant/, `$&${mark("/covenants/maxLtvBps")}`);
}

const NOTABLE_TRAP_SHARE = 0.25;

/** What the summary's figures show only to those who compare them. */
function pointsOf(deal: Deal, report: CreditReport): string[] {
  const { classes, collateral, currency, paths, yieldToWorst, hasEquityStake } = report;
  const { dates } = leadOf(report);
  const points = classesOf(report)
    .filter(({ loss }) => loss > 0)
    .map(({ name, loss }) => `${className(name)} loses ${lossText(loss)} although every lessee pays as agreed.`);
  if (yieldToWorst !== undefined)
    points.push(`${yieldToWorst.text.en} These figures follow the contracts alone, without bills above the fee.`);
  const { maxLtvBps } = deal.covenants;
  if (maxLtvBps > 0 && (collateral.loanToValue ?? Infinity) > maxLtvBps / 10_000)
    points.push("The loan to value is above its covenant from the first day.");
  let open = classes.at(-1)!.opening.stake;
  if (!hasEquityStake)
    points.push("The equity has no yield or loss here, because its stake is used hardware, or nothing.");
  else if (deal.ownership === "loan")
    points.push(
      `The equity is the operator. Its figures count ${wholeText(open, currency)} of own money, and the lots that it gets back.`,
    );
  const repaid = dates.find(({ residual }) => (open -= residual) <= 0);
  if (hasEquityStake && repaid !== undefined && repaid.debt > 0)
    points.push(
      `The equity has its money back by ${repaid.on}, when ${wholeText(repaid.debt, currency)} of debt is still owed. So a later default can cost the senior tranches principal, and the equity only profit.`,
    );
  if (!isPool(deal))
    points.push(
      `All rent comes from one lessee, so a default stops all of it: "${term("exposedUntilMonth")}" is the last month in which that causes a loss.`,
    );
  if (paths.trappedShare >= NOTABLE_TRAP_SHARE)
    points.push(
      `A covenant traps cash on ${percentOf(paths.trappedShare, 0)} of the random paths, and the equity is not paid while it does.`,
    );
  return points;
}

function fundsTable({ ownership, lots }: Deal, { sources, uses, closing, currency }: CreditReport): BookletTable {
  const hardware = totalOf(lots.map((lot) => Number(lot.cost) * (lot.ageMonths ? curveBpsOf(lot, 0) / 10_000 : 1)));
  const spent = [
    ownership === "loan"
      ? { name: lots.some((lot) => lot.ageMonths) ? "Hardware at its age" : "Hardware at cost", amount: hardware }
      : { name: "Drawn for the lots", amount: uses.lots },
    { name: "Reserve", amount: uses.reserve },
    { name: "Upfront fees", amount: closing.upfrontFees },
    { name: "Returned undrawn", amount: uses.returned },
  ];
  const total = totalOf(spent.map(({ amount }) => amount));
  const raised = sources.slice(0, -1).map(({ name, amount }) => ({ name: className(name), amount }));
  raised.push({ name: "Prepayment", amount: closing.prepayment });
  const own = total - totalOf(raised.map(({ amount }) => amount));
  raised.push({ name: ownership === "loan" ? "Operator's money" : "Equity", amount: own });
  const cells = (name: string, amount: number) => [name, wholeText(amount, currency), percentOf(amount / total, 1)];
  const rowsOf = (items: typeof spent) =>
    items.filter(({ amount }) => amount !== 0).map(({ name, amount }) => cells(name, amount));
  const left = rowsOf(raised);
  const right = rowsOf(spent);
  const none = ["", "", ""];
  return {
    title: "Sources and uses at the closing",
    widths: [3, 3, 2, 1, 3, 3, 2],
    isFigure: (column) => column % 4 > 0,
    heads: ["Source", "Amount", "Share", "", "Use", "Amount", "Share"],
    rows: Array.from({ length: Math.max(left.length, right.length) }, (_, at) => [
      ...(left[at] ?? none),
      "",
      ...(right[at] ?? none),
    ]),
    total: [...cells("Total", total), "", ...cells("Total", total)],
  };
}

function collateralTable(report: CreditReport): BookletTable {
  const { collateral, currency } = report;
  const { debt, cost, value, reserve, fixedFees, lots } = collateral;
  const { title, highestLoanToValue: highest, worstState, story } = leadOf(report);
  const money = (amount: number) => wholeText(amount, currency);
  const [rent, hardware] = [totalOf(lots.map((lot) => lot.rent)), totalOf(lots.map((lot) => lot.hardware))];
  const cut = totalOf(lots.map((lot) => lot.hardware * lot.haircut));
  const haircuts = [...new Set(lots.map(({ haircut }) => percentOf(haircut, 0)))].join(", ");
  const above = rent + hardware - cut - fixedFees + reserve - value;
  const parts = [
    rent === 0
      ? `Hardware ${money(hardware)}`
      : `Discounted net rent ${money(rent)} + hardware after that rent ${money(hardware)}`,
    `– haircut (${haircuts}) ${money(cut)}`,
    ...(above < 1 ? [] : [`– ${money(above)} by which lots exceed their cost`]),
    ...(fixedFees < 1 ? [] : [`– fixed fees ${money(fixedFees)}`]),
    `+ reserve ${money(reserve)}`,
  ];
  const peak = highest === null ? "" : ` Highest: ${percentOf(highest.ratio, 1)} on ${highest.on}.`;
  return {
    title: `Collateral in the leading case (${title.en})`,
    widths: [5, 3.5, 19],
    rows: [
      [term("loanToCost"), percentOf(collateral.loanToCost, 1), `Debt ${money(debt)} ÷ cost ${money(cost)}.`],
      [
        term("loanToValue"),
        percentOf(collateral.loanToValue, 1),
        `Debt ÷ collateral value, on the first day.${peak} Without leases, on the first day: ${percentOf(collateral.loanToHardware, 1)}.`,
      ],
      [term("value"), money(value), `${parts.join(" ")}.`],
      [term("worstState"), STATE_WORDS[worstState], story.en],
    ],
  };
}

function classTable(deal: Deal, report: CreditReport, mark: Mark): BookletTable {
  const { paths, yieldToWorst, currency, policy, underContractRules: usual } = report;
  const beside = policy.own.some((name) => name.startsWith("sale"))
    ? ` Under the contracts' rules, the expected loss is ${usual!.expectedLosses.map((loss, index) => `${sampled(loss)} for ${deal.classes[index]!.name}`).join(", ")}.`
    : "";
  const names = [
    "yield",
    "averageLifeYears",
    "expectedLoss",
    "lossChance",
    "worstDefault",
    "exposedUntilMonth",
  ] as const;
  return {
    title: "Tranches",
    lead: `Expected loss (± its standard error) is over the whole life, from ${counted(paths.count.toLocaleString("en"), "random path")}. ${defaultRateText(deal)}${beside}`,
    widths: [1, 1.4, 1.2, ...names.map((name) => (name === "expectedLoss" ? 1.3 : 0.95))],
    isFigure,
    heads: ["Tranche", "At stake", "Coupon", ...names.map(term)],
    rows: classesOf(report).map((one, index) => [
      className(one.name),
      wholeText(one.opening.stake, currency),
      index < deal.classes.length ? couponText(deal, index, mark) : "–",
      yieldToWorst !== undefined && one.name === "residual"
        ? `${percentOf(one.yield)}; ${percentOf(yieldToWorst.yield)} to worst${followsMarket(deal) ? " at a flat price" : ""}`
        : percentOf(one.yield),
      life(one),
      one.expectedLoss < 0.0001
        ? sampled(one.expectedLoss)
        : `${(one.expectedLoss * 100).toFixed(2)} ± ${percentOf(one.expectedLossError)}`,
      sampled(one.lossChance),
      lossText(one.worstDefault.loss),
      one.worstDefault.untilMonth === null ? "–" : `month ${one.worstDefault.untilMonth}`,
    ]),
  };
}

function compareAgentLosses(report: CreditReport): BookletTable {
  const names = [term("expectedLoss"), term("worstDefault")];
  return {
    title: "Losses with and without a security agent",
    widths: [1, 1, 1, 1.4, 1],
    isFigure,
    heads: ["Tranche", ...names.flatMap((name) => [name, "Without"])],
    rows: classesOf(report).map(({ name, expectedLoss, worstDefault }, index) => {
      const without = report.withoutAgent.classes[index]!;
      const worst = [worstDefault, without.worstDefault].map(({ loss }) => lossText(loss));
      return [className(name), sampled(expectedLoss), sampled(without.expectedLoss), ...worst];
    }),
  };
}

/** A yearly default rate says nothing about a single lessee, which pays all or nothing. */
function breakEvenTable(deal: Deal, report: CreditReport): BookletTable {
  const names = isPool(deal) ? (["breakEvenRentFall", "breakEvenDefault"] as const) : (["breakEvenRentFall"] as const);
  const level = (ratio: number | null) => (ratio === 0 ? "loses without stress" : percentOf(ratio, 0));
  return {
    title: "Stress at which a tranche first loses",
    lead: `${followsMarket(deal) ? "From a flat price, without the trend. " : ""}A sudden default can cost more than any of these: see the worst loss on page 1.`,
    widths: [1, ...names.map(() => 1)],
    isFigure,
    heads: ["Tranche", ...names.map(term)],
    rows: classesOf(report).map((one) => [className(one.name), ...names.map((name) => level(one[name]))]),
  };
}

function scenarioTable(report: CreditReport): BookletTable {
  const scenarios = leadFirst(report);
  const row = (name: string, cell: (scenario: ScenarioReport) => string) => [name, ...scenarios.map(cell)];
  return {
    title: "Scenarios",
    lead: `After the real bills, and with the lenders' remedies. Compare scenarios by the cover on the agreed schedule, as on page 1: the other covers stop when the debt is repaid or the lots are sold. Amounts are in thousands of ${report.currency}.`,
    widths: [1.8, ...scenarios.map(() => 1)],
    isFigure,
    heads: row("Figure", ({ title }) => title.en),
    rows: [
      row(term("worstState"), ({ worstState }) => STATE_WORDS[worstState]),
      row("Cover on the agreed schedule", ({ scheduledCover }) => coverText(scheduledCover?.ratio)),
      row("Lowest cover after bills", ({ lowestRealCover }) => coverText(lowestRealCover?.ratio)),
      row("Covenant's lowest cover", ({ lowestRentCover }) => coverText(lowestRentCover?.ratio ?? null)),
      row("Highest loan to value", ({ highestLoanToValue }) => percentOf(highestLoanToValue?.ratio ?? null, 1)),
      row("Rent received", ({ rent }) => thousands(rent)),
      row("Lots sold for", ({ sales }) => thousands(sales)),
      ...(scenarios[0]!.operator === null
        ? []
        : [row(term("operatorMargin"), ({ operator }) => thousands(operator!.fee - operator!.costs))]),
      ...classesOf(report).flatMap(({ name }, index) => [
        row(`${className(name)}: loss`, (one) => lossText(one.classes[index]!.loss)),
        row(`${className(name)}: loss without an agent`, (one) => lossText(one.lossesWithoutAgent[index]!)),
        row(`${className(name)}: yield`, (one) => percentOf(one.classes[index]!.yield)),
        row(`${className(name)}: average life`, (one) => life(one.classes[index]!)),
      ]),
    ],
  };
}

function pathTable(report: CreditReport): BookletTable {
  const { paths } = report;
  return {
    title: "Random paths",
    lead: `${paths.count.toLocaleString("en")} paths, seed ${paths.seed}. Cash is trapped on ${percentOf(paths.trappedShare, 1)} of them, ${percentOf(paths.amortisedShare, 1)} amortise early, and ${percentOf(paths.enforcedShare, 1)} are enforced.`,
    widths: [1, 1, 1, 1.3, 1, 1.2],
    isFigure,
    heads: [
      "Tranche",
      term("expectedLoss"),
      "Standard error",
      term("unlinkedLoss"),
      term("lossChance"),
      term("tailLoss"),
    ],
    rows: classesOf(report).map((one) => [
      className(one.name),
      ...[one.expectedLoss, one.expectedLossError, one.unlinkedLoss, one.lossChance, one.tailLoss].map(sampled),
    ]),
  };
}

function lotTable({ collateral, currency }: CreditReport): BookletTable {
  const money = (amount: number) => wholeText(amount, currency);
  return {
    title: "Value of each lot on the first day",
    lead: "Rent after the fees' share + hardware less the haircut, at most the cost. Fixed fees come off all lots together. Where rent counts, the hardware is what is left after the lease, and both are discounted.",
    widths: [4, 3, 2.5, 3, 3, 2, 3],
    isFigure,
    heads: ["Lot", "Cost", "Discount rate", "Rent", "Hardware", term("haircut"), term("value")],
    rows: collateral.lots.map((lot) => [
      lot.name,
      money(lot.cost),
      percentOf(lot.discountRate),
      money(lot.rent),
      money(lot.hardware),
      percentOf(lot.haircut, 0),
      money(lot.value),
    ]),
  };
}

function dateTable(report: CreditReport): BookletTable {
  const { dates, title } = leadOf(report);
  return {
    title: `Payment dates of the leading case (${title.en})`,
    lead: `In thousands of ${report.currency}. Payments come from rent, sales and cash that was kept. "Rest" goes to the equity, or to the operator as a sale's surplus. Debt, cash kept (reserve and trapped) and value are after the date.`,
    widths: [5.3, 5, 4, 4.5, 5, 5, 5, 4.5, 5, 4.5, 5.5, 4.5],
    isFigure,
    heads: [
      "Date",
      "Rent",
      "Fees and bills",
      "Interest",
      "Principal",
      "Rest",
      "Debt",
      "Cash kept",
      term("value"),
      term("realCover"),
      "Covenant's cover",
      "LTV",
    ],
    rows: dates.map((one) => [
      one.on,
      ...[
        one.rent,
        one.fees,
        one.interest,
        one.principal,
        one.residual,
        one.debt,
        one.reserve + one.trapped,
        one.value,
      ].map(thousands),
      coverText(one.realCover),
      coverText(one.rentCover),
      percentOf(one.loanToValue, 1),
    ]),
  };
}

/** The figures for which the file names a source, and the defaults that stand in for real costs. */
function sourceTable(figures: readonly Figure[]): BookletTable {
  const shown = figures.filter((one) => !isDefault(one) || COST_PRICES.some((key) => one.path.endsWith(key)));
  return {
    title: "Where the deal's figures come from",
    lead: `The deal leaves ${counted(figures.filter(isDefault).length, "figure")} to Rackbond's defaults; the workbook lists them all.${shown.length === 0 ? " It names no source for the others." : " V: primary or well-sourced text. V2: secondary source. G: general knowledge, unchecked. D: calculated. A: assumption."}`,
    widths: [7, 3, 1, 7],
    ...(shown.length > 0 && { heads: ["Figure", "Value", "Mark", "Source"] }),
    rows: shown.map((one) => {
      const { place, about, text } = figureInWords(one);
      return [
        `${place}: ${about}`,
        text.length > 60 ? `${text.slice(0, 57)}…` : text,
        one.mark,
        one.source.replaceAll("−", "–"),
      ];
    }),
  };
}
