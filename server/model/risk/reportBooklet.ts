import type { Booklet, BookletTable } from "../../wording/papers/booklet.ts";
import { counted } from "../../protocol/plural.ts";
import { buyOutNote } from "../deal/ownership.ts";
import type { Figure, Marked } from "../dealFigures.ts";
import type { Deal } from "../dealFile.ts";
import { cashTable } from "./cashTable.ts";
import { definitionRows, DEFINITIONS, type FigureName } from "./definitions.ts";
import { lossText, percentOf, wholeText } from "./figureWords.ts";
import { totalOf } from "./lettings.ts";
import { operatingShareOf } from "./operating.ts";
import type { ClassFigures, CreditReport, ScenarioReport } from "./reportData.ts";
import { assumptionRows, defaultRateText, detailRows, termRows } from "./termWords.ts";

const STATES = {
  Performing: "performing",
  CashTrap: "cash trap",
  EarlyAmortisation: "early amortisation",
  Enforcement: "enforcement",
};
const PROSE = [1, 6];
/** These figures are only in the outputs of `simulate`. */
const UNUSED: readonly FigureName[] = ["writtenOff", "coverage"];

const isFigure = (column: number) => column > 0;
const term = (name: FigureName) => DEFINITIONS[name].term.en;
const times = (ratio: number | null) => (ratio === null ? "–" : `${ratio.toFixed(2)}x`);
const life = ({ averageLifeYears: years }: ClassFigures) => (years === null ? "–" : counted(years.toFixed(2), "year"));
const className = (name: string) => (name === "residual" ? "Equity" : `Tranche ${name}`);

/** The report for a credit committee. Its first part is the summary. */
export function reportBooklet(
  { content: deal, figures, notes = [] }: Marked<Deal> & { notes?: readonly string[] },
  report: CreditReport,
): Booklet {
  const unused = report.yieldToWorst === undefined ? [...UNUSED, "yieldToWorst"] : UNUSED;
  const names = (Object.keys(DEFINITIONS) as FigureName[]).filter((name) => !unused.includes(name));
  // The yield to worst is among the points, and replaces the note that only refers to it.
  const others = notes.filter((note) => note !== buyOutNote(deal));
  const points = [...pointsOf(deal, report), ...others].map((point) => [point]);
  const about = deal.about === "" ? [] : [["About", deal.about]];
  return {
    kind: "Report for the credit committee",
    title: deal.title,
    foot: `${deal.name}: computed from the deal's file, whose figures this report does not verify. It is no rating and no forecast.`,
    datedOn: deal.startOn,
    parts: [
      [
        { title: "Terms", widths: PROSE, rows: termRows(deal) },
        fundsTable(report),
        cashTable(deal, report),
        coverTable(report),
        classTable(deal, report),
        ...(points.length === 0 ? [] : [{ title: "Points to note", widths: [1], rows: points }]),
      ],
      [
        scenarioTable(report),
        {
          title: "What happens",
          widths: PROSE,
          rows: report.scenarios.map(({ title, story }) => [title.en, story.en]),
        },
        pathTable(report),
        lotTable(report),
        { title: "Lots, leases and fees", widths: PROSE, rows: [...about, ...detailRows(deal)] },
        { title: "Assumptions", widths: PROSE, rows: assumptionRows(deal) },
        { title: "Definitions", widths: [1, 4], rows: definitionRows(...names) },
        dateTable(report),
        ...(figures.length === 0 ? [] : [sourceTable(figures)]),
      ],
    ],
  };
}

const NOTABLE_TRAP_SHARE = 0.25;

/** What the summary's figures show only to those who compare them. */
function pointsOf(deal: Deal, report: CreditReport): string[] {
  const { classes, dates, collateral, currency, cashFlow, paths, yieldToWorst } = report;
  const points = classes
    .filter(({ loss }) => loss > 0)
    .map(({ name, loss }) => `${className(name)} loses ${lossText(loss)} although every lessee pays as agreed.`);
  if (yieldToWorst !== undefined) points.push(yieldToWorst.text.en);
  const { maxLtvBps } = deal.covenants;
  if (maxLtvBps > 0 && (collateral.loanToValue ?? Infinity) > maxLtvBps / 10_000)
    points.push("The loan to value is above its covenant from the first day.");
  let open = classes.at(-1)!.amount;
  if (deal.ownership === "loan")
    points.push(
      `The equity is the operator. Its figures count ${wholeText(open, currency)} of own money, and the lots that it gets back.`,
    );
  const repaid = dates.find(({ residual }) => (open -= residual) <= 0);
  if (repaid !== undefined && repaid.debt > 0)
    points.push(
      `The equity has its money back by ${repaid.on}, when ${wholeText(repaid.debt, currency)} of debt is still owed. So a later default can cost the senior tranches principal, and the equity only profit.`,
    );
  if (new Set(deal.leases.map(({ lessee }) => lessee)).size === 1)
    points.push(
      `All rent comes from one lessee, so a default stops all of it: "${term("exposedUntilMonth")}" is the last month in which that causes a loss.`,
    );
  if (paths.trappedShare >= NOTABLE_TRAP_SHARE)
    points.push(
      `A covenant traps cash on ${percentOf(paths.trappedShare, 0)} of the random paths, and the equity is not paid while it does.`,
    );
  const { operatingFee, costs, rent } = cashFlow;
  const [margin, share] = [operatingFee - totalOf(Object.values(costs)), operatingShareOf(deal)];
  const limits = [
    ...(costs.power > 0 ? [`power costs ${percentOf(margin / costs.power, 0)} more`] : []),
    ...(share > 0 ? [`rent is ${percentOf(margin / (share * rent), 1)} lower`] : []),
  ];
  if (margin > 0 && limits.length > 0)
    points.push(
      `The operator's costs exceed its fee if ${limits.join(" or ")}. Expected losses assume that it bears this.`,
    );
  return points;
}

function fundsTable({ sources, uses, currency }: CreditReport): BookletTable {
  const total = totalOf(sources.map(({ amount }) => amount));
  const cells = (name: string, amount: number) => [name, wholeText(amount, currency), percentOf(amount / total, 1)];
  const left = sources.map(({ name, amount }) => cells(className(name), amount));
  const right = [cells("Drawn for the lots", uses.lots), cells("Reserve", uses.reserve)];
  if (uses.returned > 0) right.push(cells("Returned undrawn", uses.returned));
  const none = ["", "", ""];
  return {
    title: "Sources and uses",
    widths: [3, 3, 2, 1, 3, 3, 2],
    isFigure: (column) => column % 4 > 0,
    heads: ["Source", "Amount", "Share", "", "Use", "Amount", "Share"],
    rows: Array.from({ length: Math.max(left.length, right.length) }, (_, at) => [
      ...(left[at] ?? none),
      "",
      ...(right[at] ?? none),
    ]),
    total: [...cells("Total", total), "", ...cells("Total", uses.lots + uses.reserve + uses.returned)],
  };
}

function coverTable({ collateral, scenarios, currency }: CreditReport): BookletTable {
  const { debt, cost, value, reserve, fixedFees, lots } = collateral;
  const { lowestCover, highestLoanToValue: highest, worstState, story } = scenarios[0]!;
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
    title: "Cover and collateral in the base case",
    widths: [5, 3.5, 19],
    rows: [
      [
        "Lowest debt service cover",
        times(lowestCover?.ratio ?? null),
        lowestCover === null ? "The deal has too few dates for a test." : `On ${lowestCover.on}.`,
      ],
      [term("loanToCost"), percentOf(collateral.loanToCost, 1), `Debt ${money(debt)} ÷ cost ${money(cost)}.`],
      [
        term("loanToValue"),
        percentOf(collateral.loanToValue, 1),
        `Debt ÷ collateral value, on the first day.${peak} Without leases, on the first day: ${percentOf(collateral.loanToHardware, 1)}.`,
      ],
      [term("value"), money(value), `${parts.join(" ")}.`],
      [term("worstState"), STATES[worstState], story.en],
    ],
  };
}

function classTable(deal: Deal, { classes, paths, yieldToWorst }: CreditReport): BookletTable {
  const names = [
    "yield",
    "averageLifeYears",
    "expectedLoss",
    "lossChance",
    "breakEvenDefault",
    "breakEvenRentFall",
    "exposedUntilMonth",
  ] as const;
  const level = (ratio: number | null, unit = "") => {
    if (ratio === null) return "never loses";
    return ratio === 0 ? "loses in base" : `${percentOf(ratio, 0)}${unit}`;
  };
  return {
    title: "Tranches",
    lead: `Yield and average life are those of the base case. Expected loss (± its standard error) is over the whole life, from ${paths.count.toLocaleString("en")} random paths. ${defaultRateText(deal)} A break-even is the stress at which the tranche first loses.`,
    widths: [1, ...names.map((name) => (name === "expectedLoss" ? 1.2 : 1))],
    isFigure,
    heads: ["Tranche", ...names.map(term)],
    rows: classes.map((one) => [
      className(one.name),
      yieldToWorst !== undefined && one === classes.at(-1)
        ? `${percentOf(one.yield)}; ${percentOf(yieldToWorst.yield)} to worst`
        : percentOf(one.yield),
      life(one),
      one.expectedLoss < 0.0001
        ? lossText(one.expectedLoss)
        : `${(one.expectedLoss * 100).toFixed(2)} ± ${percentOf(one.expectedLossError)}`,
      lossText(one.lossChance),
      level(one.breakEvenDefault, " a year"),
      level(one.breakEvenRentFall),
      one.exposedUntilMonth === null ? "never loses" : `month ${one.exposedUntilMonth}`,
    ]),
  };
}

function scenarioTable({ scenarios, classes, currency }: CreditReport): BookletTable {
  const row = (name: string, cell: (scenario: ScenarioReport) => string) => [name, ...scenarios.map(cell)];
  return {
    title: "Scenarios",
    widths: [1.3, ...scenarios.map(() => 1)],
    isFigure,
    heads: row("Figure", ({ title }) => title.en),
    rows: [
      row(term("worstState"), ({ worstState }) => STATES[worstState]),
      row("Lowest cover", ({ lowestCover }) => times(lowestCover?.ratio ?? null)),
      row("Highest loan to value", ({ highestLoanToValue }) => percentOf(highestLoanToValue?.ratio ?? null, 1)),
      row("Rent received", ({ rent }) => wholeText(rent, currency)),
      row("Lots sold for", ({ sales }) => wholeText(sales, currency)),
      ...(scenarios[0]!.operator === null
        ? []
        : [row(term("operatorMargin"), ({ operator }) => wholeText(operator!.fee - operator!.costs, currency))]),
      ...classes.flatMap(({ name }, index) => [
        row(`${className(name)}: loss`, (one) => lossText(one.classes[index]!.loss)),
        row(`${className(name)}: yield`, (one) => percentOf(one.classes[index]!.yield)),
        row(`${className(name)}: average life`, (one) => life(one.classes[index]!)),
      ]),
    ],
  };
}

function pathTable({ classes, paths }: CreditReport): BookletTable {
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
    rows: classes.map((one) => [
      className(one.name),
      ...[one.expectedLoss, one.expectedLossError, one.unlinkedLoss, one.lossChance, one.tailLoss].map(lossText),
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

function dateTable({ dates, currency }: CreditReport): BookletTable {
  const thousands = (amount: number) => Math.round(amount / 1000).toLocaleString("en");
  return {
    title: "Payment dates of the base case",
    lead: `In thousands of ${currency}. Payments come from rent, sales and cash that was kept. "Rest" goes to the equity, or to the operator as a sale's surplus. Debt, cash kept (reserve and trapped) and value are after the date.`,
    widths: [5, 5, 4, 4.5, 5, 5, 5, 5, 5, 3.5, 4],
    isFigure,
    heads: [
      "Date",
      "Rent",
      "Fees",
      "Interest",
      "Principal",
      "Rest",
      "Debt",
      "Cash kept",
      term("value"),
      "Cover",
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
      times(one.cover),
      percentOf(one.loanToValue, 1),
    ]),
  };
}

function sourceTable(figures: readonly Figure[]): BookletTable {
  return {
    title: "Where the deal's figures come from",
    lead: "As its file marks them. V: primary or well-sourced text. V2: secondary source. G: general knowledge, unchecked. D: calculated. A: assumption.",
    widths: [5, 4, 1, 8],
    heads: ["Figure", "Value", "Mark", "Source"],
    rows: figures.map(({ path, value, mark, source }) => {
      const text = typeof value === "string" ? value : JSON.stringify(value).replaceAll(",", ", ");
      return [path, text.length > 60 ? `${text.slice(0, 57)}…` : text, mark, source.replaceAll("−", "–")];
    }),
  };
}
