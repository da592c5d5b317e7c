import type { Cell, NumberCell } from "../../api/tables/workbook.ts";
import type { Deal } from "../../model/dealFile.ts";
import { conclusionTable, premiseOf } from "../../model/risk/conclusion.ts";
import { className } from "../../model/risk/figureWords.ts";
import { figureInWords } from "../../model/risk/fileWords.ts";
import { totalOf } from "../../model/risk/lettings.ts";
import { markOf } from "../../model/risk/marks.ts";
import type { ReviewedDeal } from "../../model/risk/reportBooklet.ts";
import {
  leadFirst,
  shownSensitivityOf,
  type CaseDate,
  type CoverTest,
  type CreditReport,
  type ScenarioReport,
} from "../../model/risk/reportData.ts";
import { assumptionRows, detailRows, subjectRows, termRows } from "../../model/risk/termWords.ts";
import { cellAt, formula, type Formula } from "../../protocol/files/formula.ts";
import { calculatorPage } from "./calculatorPage.ts";
import { day, figure, MONEY, PERCENT, TIMES, writePages, type Page } from "./sheetCells.ts";

// The credit report as a workbook. What the waterfall pays are numbers, and what follows from them are formulas.

/** A scenario's sheet has a row for the first day, one for each date, and one of totals. */
interface Column {
  readonly title: string;
  readonly opening?: Cell;
  readonly cellOf: (date: CaseDate, row: number) => Cell;
  readonly hasTotal?: boolean;
}

/** A lower yield is printed as -100.00 %. */
const LEAST_YIELD = -0.99995;

/** `file` is the content of the deal's file. */
export function reportWorkbook(
  deal: ReviewedDeal,
  report: CreditReport,
  notes: readonly string[],
  file: unknown,
): Buffer {
  const expected = report.classes
    .slice(0, report.hasEquityStake ? undefined : -1)
    .flatMap(({ name, expectedLoss, worstDefault }, index) => {
      const without = report.withoutAgent.classes[index]!;
      const losses = {
        "expected loss on random paths": expectedLoss,
        "expected loss without an agent": without.expectedLoss,
        "loss in the worst month": worstDefault.loss,
        "worst loss without an agent": without.worstDefault.loss,
      };
      return Object.entries(losses).map(([title, loss]) => [`${className(name)}: ${title}`, figure(loss, PERCENT)]);
    });
  const cases = leadFirst(report).map((scenario) => casePage(deal.content, report, scenario));
  const summary: Page = {
    name: "Summary",
    titles: [`Figure (${report.currency})`, ...cases.map(({ name }) => name)],
    widths: [42],
    rows: [
      ...cases[0]!.results.map(([title], row) => [title, ...cases.map(({ results }) => results[row]![1])]),
      [],
      ...expected,
    ],
  };
  const shown = shownSensitivityOf(report);
  const pages = [
    summary,
    assumptionPage(deal, report, notes),
    gridPage("Grid", "On the agreed schedule", report.sensitivity),
    ...cases,
    ...(shown.isOnPayingMonths ? [gridPage("Grid without the gap", "On the months that pay", shown)] : []),
    calculatorPage(deal.content, report, file),
  ];
  return writePages(pages);
}

function assumptionPage(
  { content: deal, figures, stated }: ReviewedDeal,
  report: CreditReport,
  notes: readonly string[],
): Page {
  const mark = markOf(stated);
  const texts = [
    [deal.title, notes.join(" ")],
    [
      "This workbook",
      "To try another price, use, debt or coupon, or other bills, change the inputs of the last sheet, Calculator. On a scenario's sheet, payments come from the deal's waterfall, so a changed cell moves totals, cover, loss and yield, but no other payment. A yield is the XIRR of the cash flows; its formula first tests whether it rounds to -100 %, where XIRR fails.",
    ],
    ["Leading case", premiseOf(deal)],
    ...conclusionTable(deal, report, mark).rows.map(([subject = "", ...rest]) => [subject, rest.join(". ")]),
    ...subjectRows(deal, mark),
    ...termRows(deal, mark),
    ...detailRows(deal, mark),
    ...report.assumptions.map(({ text }) => ["Counted here, but not on-chain", text.en]),
    ...assumptionRows(deal, report.policy),
    ...report.scenarios.map(({ title, story }) => [`Scenario: ${title.en}`, story.en]),
  ];
  const rows = texts.flatMap(([subject = "", text = ""]) =>
    text.split(/(?<=\.) (?=[A-Z])|\n/).map((line) => [subject, line]),
  );
  for (const one of figures) {
    const { place, about, text } = figureInWords(one);
    rows.push([place, `${about}: ${text}`, one.source]);
  }
  return { name: "Assumptions", titles: ["Subject", "Statement", "Source"], widths: [30, 150, 60], rows };
}

/** The covers, and below them what each is made of. */
function gridPage(name: string, basis: string, { prices, rows }: CreditReport["sensitivity"]): Page {
  const block = (title: string, cellOf: (test: CoverTest, column: number, row: number) => Cell) => [
    ...rows.map(({ use, covers }, row) => [
      title,
      figure(use, PERCENT) ?? "does not matter",
      ...covers.map((test, place) => test && cellOf(test, place + 2, row)),
    ]),
    [],
  ];
  const height = rows.length + 1;
  return {
    name,
    titles: [basis, "Use", ...prices.map((price) => `Price at ${Math.round(100 * price)} %`)],
    widths: [34],
    rows: [
      ...block("Lowest cover after bills", ({ ratio }, column, row) =>
        figure(ratio, TIMES, formula`${cellAt(column, row + height)}/${cellAt(column, row + 2 * height)}`),
      ),
      ...block("Cash after bills in that test", ({ net }) => figure(net)),
      ...block("Debt service in that test", ({ service }) => figure(service)),
      ...block("Date of that test", ({ on }) => day(on)),
    ],
  };
}

/** A scenario's sheet, and its column of the summary. */
function casePage(deal: Deal, report: CreditReport, scenario: ScenarioReport): Page & { results: [string, Cell][] } {
  const { dates } = scenario;
  const name = scenario.title.en;
  const columns: Column[] = [];
  const add = (column: Column) => columns.push(column) - 1;
  const amounts = (
    title: string,
    valueOf: (date: CaseDate) => number,
    codeOf?: (row: number) => Formula,
    opening: Cell = null,
  ) => add({ title, opening, hasTotal: true, cellOf: (date, row) => figure(valueOf(date), MONEY, codeOf?.(row)) });
  const tested = (column: number, row: number) =>
    formula`SUM(${cellAt(column, Math.max(1, row + 1 - deal.covenants.dscrPeriods))}:${cellAt(column, row)})`;
  const whole = (column: number) => formula`${cellAt(column, 0, name)}:${cellAt(column, dates.length)}`;

  const on = add({ title: "Date", opening: day(report.outlook[0]!.on), cellOf: (date) => day(date.on) });
  const rent = amounts("Rent", (date) => date.rent);
  const fees = amounts("Senior fees due", (date) => date.rent - date.topUp - date.net);
  // This formula and that of the cover after bills read columns that are added last.
  const topUp = amounts(
    "Bills above the fee",
    (date) => date.topUp,
    (row) => formula`MAX(0,${cellAt(bills, row)}-${cellAt(operatingFee, row)})`,
  );
  const afterFees = (row: number) => formula`${cellAt(rent, row)}-${cellAt(fees, row)}`;
  const net = amounts(
    "Cash after bills",
    (date) => date.net,
    (row) => formula`${afterFees(row)}-${cellAt(topUp, row)}`,
  );
  const counted = amounts(
    "Covenant's cash",
    (date) => date.covenantNet,
    (row) => formula`MAX(0,${afterFees(row)})`,
  );
  const service = amounts("Debt service due", (date) => date.service);
  const real = add({
    title: "Cover after bills",
    cellOf: (date, row) => figure(date.realCover, TIMES, formula`${tested(net, row)}/${tested(realService, row)}`),
  });
  const covenant = add({
    title: "Covenant's cover",
    cellOf: (date, row) =>
      figure(date.rentCover, TIMES, formula`ROUNDDOWN(${tested(counted, row)}/${tested(service, row)},4)`),
  });
  const results: [string, Cell][] = [
    ["Lowest cover after bills", figure(scenario.lowestRealCover?.ratio, TIMES, formula`MIN(${whole(real)})`)],
    ["Covenant's lowest cover", figure(scenario.lowestRentCover?.ratio, TIMES, formula`MIN(${whole(covenant)})`)],
    ["Rent received", figure(scenario.rent, MONEY, formula`SUM(${whole(rent)})`)],
  ];

  for (const [index, { name: tranche, opening }] of report.classes.entries()) {
    const title = className(tranche);
    const of = (key: keyof CaseDate["classes"][number]) => (date: CaseDate) => date.classes[index]![key];
    const paidIn = figure(opening.flow);
    let flow: number;
    let lost: Formula;
    if (index < deal.classes.length) {
      const interest = amounts(`${title}: interest`, of("interest"));
      const principal = amounts(
        `${title}: principal`,
        of("principal"),
        undefined,
        figure(opening.stake - opening.balance),
      );
      const balance: number = add({
        title: `${title}: balance`,
        opening: figure(opening.balance),
        cellOf: (date, row) =>
          figure(of("balance")(date), MONEY, formula`${cellAt(balance, row - 1)}-${cellAt(principal, row)}`),
      });
      flow = amounts(
        `${title}: cash flow`,
        of("flow"),
        (row) => formula`${cellAt(interest, row)}+${cellAt(principal, row)}`,
        paidIn,
      );
      lost = cellAt(balance, dates.length, name);
    } else {
      flow = amounts(`${title}: cash flow`, of("flow"), undefined, paidIn);
      lost = formula`-SUM(${whole(flow)})`;
      if (!report.hasEquityStake) continue;
    }
    const stake = cellAt(1, results.length);
    const { yield: rate, loss } = scenario.classes[index]!;
    // XIRR has no answer for a loss that is total or nearly so, and finds a negative rate only from a guess near it.
    const guess = Number((Number((1 + rate).toPrecision(2)) - 1).toPrecision(15));
    const worth = formula`SUMPRODUCT(${whole(flow)}/(1${LEAST_YIELD})^((${whole(on)}-${cellAt(on, 0, name)})/365))`;
    const rateCode = formula`IF(${worth}>0,XIRR(${whole(flow)},${whole(on)},${guess}),-1)`;
    results.push(
      [`${title}: at stake`, figure(opening.stake)],
      [`${title}: loss`, figure(loss, PERCENT, formula`MAX(0,${lost}/${stake})`)],
      [`${title}: loss without an agent`, figure(scenario.lossesWithoutAgent[index], PERCENT)],
      [`${title}: yield`, figure(rate > LEAST_YIELD ? rate : -1, PERCENT, rateCode)],
    );
  }
  const bills: number = amounts("Real bills", (date) => date.bills);
  amounts("Fees and bills paid", (date) => date.fees);
  add({
    title: "Reserve and trapped cash",
    opening: figure(report.collateral.reserve),
    cellOf: (date) => figure(date.reserve + date.trapped),
  });
  add({ title: "Collateral value", opening: figure(report.collateral.value), cellOf: (date) => figure(date.value) });
  const operatingFee: number = amounts("Operating fee due", (date) => date.operatingFee);
  const realService: number = amounts("Debt service without balloon", (date) => date.realService);
  return { name, titles: columns.map(({ title }) => title), widths: [12], rows: rowsOf(columns, dates), results };
}

function rowsOf(columns: readonly Column[], dates: readonly CaseDate[]): Cell[][] {
  const rows = [
    columns.map(({ opening = null }) => opening),
    ...dates.map((date, place) => columns.map(({ cellOf }) => cellOf(date, place + 1))),
  ];
  const totals = columns.map(({ hasTotal = false }, column) => {
    const total = totalOf(rows.map((row) => Number((row[column] as NumberCell | null)?.number ?? 0)));
    return hasTotal ? figure(total, MONEY, formula`SUM(${cellAt(column, 0)}:${cellAt(column, dates.length)})`) : null;
  });
  return [...rows, totals.with(0, "Total")];
}
