import type { Cell } from "../../api/tables/workbook.ts";
import {
  budgetedOf,
  costFeeIndexOf,
  monthlyBudgetOf,
  operatingFeeIndexOf,
  plannedMonthsOf,
} from "../../model/deal/budget.ts";
import type { Deal } from "../../model/dealFile.ts";
import { agreedDatesOf } from "../../model/risk/cases.ts";
import { economyOf } from "../../model/risk/economy.ts";
import { totalOf } from "../../model/risk/lettings.ts";
import { wholeOf } from "../../model/risk/operating.ts";
import { hasDerivedFee } from "../../model/risk/report.ts";
import { shownSensitivityOf, type CaseDate, type CreditReport } from "../../model/risk/reportData.ts";
import { rentStreamsOf, trancheModelOf, type TrancheModel } from "../../model/risk/scheduleParts.ts";
import { earlyDateCountOf, type Start } from "../../model/risk/start.ts";
import { cellAt } from "../../protocol/files/formula.ts";
import { day, figure, MONEY, PERCENT, TIMES, type Page } from "./sheetCells.ts";
import {
  ifBelow,
  least,
  less,
  most,
  ofRange,
  over,
  plus,
  roundUp,
  threeDigits,
  times,
  type Term,
} from "./sheetTerms.ts";

// The workbook's sheet that computes the cover on the agreed schedule from its inputs. Inputs, results and limits stand in
// its first three columns, and the table of dates to their right.

const PRICE = "#,##0.00##";
const FINE = "0.000000";
const FIRST_DATE_COLUMN = 3;
/** Each step towards the break-even price leaves at most the fees' share of the error before it. */
const STEP_COUNT = 8;

type Sheet = ReturnType<typeof openSheet>;

function openSheet(dateCount: number) {
  const lines: Cell[][] = [];
  const columns: { title: string; cells: Cell[] }[] = [];
  const cellOf = (content: Term | number, format: string) =>
    typeof content === "number" ? figure(content, format) : figure(content.value, format, content);
  const valueOf = (content: Term | number) => (typeof content === "number" ? content : content.value);
  return {
    lines,
    columns,
    heading: (title: string) => lines.push([], [title]),
    /** Adds a line with a number or a formula, and returns its cell. */
    line(title: string, content: Term | number, format = MONEY, note = ""): Term {
      const row = lines.push([title, cellOf(content, format), note]) - 1;
      return { code: `$B$${row + 2}`, value: valueOf(content) };
    },
    /** Adds a column, and returns its cells by date. A date without content has none. */
    column(title: string, contentOf: (place: number, above: Term[]) => Term | number | undefined, format = MONEY) {
      const [cells, terms]: [Cell[], Term[]] = [[], []];
      for (let place = 0; place < dateCount; place++) {
        const content = contentOf(place, terms);
        cells.push(content === undefined ? null : cellOf(content, format));
        if (content !== undefined)
          terms[place] = { ...cellAt(FIRST_DATE_COLUMN + columns.length, place), value: valueOf(content) };
      }
      columns.push({ title, cells });
      return terms;
    },
  };
}

/** `file` is the content of the deal's file. */
export function calculatorPage(deal: Deal, report: CreditReport, file: unknown): Page {
  const start = economyOf(deal);
  const dates = agreedDatesOf(start);
  const sheet = openSheet(dates.length);
  sheet.columns.push({ title: "Date", cells: dates.map(({ on }) => day(on)) });
  const rent = rentOf(sheet, start, dates);
  const bills = billsInput(sheet, deal);
  const tranches = deal.classes.map((_, index) => trancheOf(sheet, trancheModelOf(start, dates, index)));
  const targetCover = sheet.line("Target cover", report.policy.targetCover, TIMES);
  const targetAdvance = sheet.line("Target advance", report.policy.targetAdvance, PERCENT);

  sheet.heading("Derived from the inputs and the file");
  const hardware = sheet.line("Market curve value on the first day", report.collateral.hardware);
  const debt = sheet.line("Debt", plus(...tranches.map((one) => one.debt)));
  const isFeeDerived = hasDerivedFee(deal, file);
  const { cashAt, keptShare } = costsOf(sheet, deal, dates, rent, bills, isFeeDerived);
  const services = tranches.map((one) => one.addColumns());
  const net = sheet.column("Cash after bills", (place) => cashAt(place));
  const service = sheet.column("Debt service", (place) => plus(...services.flatMap((own) => own[place] ?? [])));
  const length = Math.min(deal.covenants.dscrPeriods, dates.length);
  const windowOf = <T>(items: readonly T[], place: number) => items.slice(place + 1 - length, place + 1);
  const summed = (cells: Term[], place: number) => ofRange("SUM", windowOf(cells, place));
  const covers = sheet.column(
    `Cover over ${length} ${length === 1 ? "date" : "dates"}`,
    (place) => (dates[place]!.realCover === null ? undefined : over(summed(net, place), summed(service, place))),
    TIMES,
  );
  const isInGap = (place: number) => windowOf(dates, place).some(({ on }) => report.gap?.untestedOn.includes(on));
  const paused = report.gap?.pausedRents.some((amount) => amount > 0)
    ? sheet.column("Paused rent after bills, at the file's prices", (place) => report.gap!.pausedRents[place])
    : undefined;
  const payingCoverAt = (place: number) =>
    paused && covers[place]
      ? over(plus(summed(net, place), summed(paused, place)), summed(service, place))
      : covers[place];
  const paying =
    report.gap &&
    sheet.column("Cover on the months that pay", (place) => (isInGap(place) ? undefined : payingCoverAt(place)), TIMES);

  sheet.heading("Results");
  const sized = (cells: Term[], months: string) => {
    const cover = sheet.line(`Lowest cover after bills${months}`, ofRange("MIN", cells.flat()), TIMES);
    sheet.line(`Largest debt by cover${months}`, threeDigits(over(times(debt, cover), targetCover)));
    return cover;
  };
  if (covers.length > 0) {
    const lowest = sized(covers, "");
    const lowestPaying = paying && sized(paying, ", on the months that pay");
    const { isOnPayingMonths } = shownSensitivityOf(report);
    const [tests, cover] = isOnPayingMonths ? [paying!, lowestPaying!] : [covers, lowest];
    const title = `Price for a cover of 1.0${isOnPayingMonths ? ", on the months that pay" : ""}`;
    if (tests.some((_, place) => summed(rent.gross, place).value === 0))
      sheet.lines.push([title, "none", "Some tests have no rent at any price."]);
    else {
      // As in the report, a derived fee does not grow with a price that is too low to begin with.
      const feeShare = isFeeDerived ? ifBelow(cover, 1, 0, 1) : undefined;
      let level: Term | undefined;
      for (let step = 1; step <= STEP_COUNT; step++) {
        const before = level;
        const tried =
          before &&
          sheet.column(`Step ${step}: price tried`, (place, above) => (place === 0 ? before : above[0]), PERCENT);
        const cash = sheet.column(`Step ${step}: cash`, (place) => cashAt(place, tried?.[place], feeShare));
        const pausedAt = (place: number) => (isOnPayingMonths && paused ? [summed(paused, place)] : []);
        const lacking = (place: number) =>
          less(
            summed(service, place),
            plus(summed(cash, place), ...pausedAt(place).map((one) => times(one, tried?.[place] ?? 1))),
          );
        const needed = sheet.column(
          `Step ${step}: price needed`,
          (place) =>
            tests[place] &&
            plus(
              tried?.[place] ?? 1,
              over(lacking(place), plus(times(summed(rent.gross, place), keptShare), ...pausedAt(place))),
            ),
          PERCENT,
        );
        level = ofRange("MAX", needed.flat());
      }
      const rounded = most(roundUp(level!, 3), ifBelow(cover, 1, 1.001, 0));
      const share = sheet.line(title, rounded, "0.0%", "As a part of every price above.");
      sheet.line(`That price for ${rent.first.name}`, times(share, rent.first.price), "#,##0.00");
    }
  }
  sheet.line("Largest debt by advance", threeDigits(times(hardware, targetAdvance)));
  sheet.heading("What this sheet cannot express");
  for (const [subject, text] of limitsOf(deal, earlyDateCountOf(start))) sheet.lines.push([subject!, null, text!]);

  const { lines, columns } = sheet;
  const rows = Array.from({ length: Math.max(lines.length, dates.length) }, (_, row) => [
    ...Array.from({ length: FIRST_DATE_COLUMN }, (_cell, column) => lines[row]?.[column] ?? null),
    ...columns.map(({ cells }) => cells[row] ?? null),
  ]);
  const titles = [`Input (${report.currency})`, "Value", "Note", ...columns.map(({ title }) => title)];
  return { name: "Calculator", titles, widths: [50, 18, 92, 12], rows };
}

/** The inputs of price and use, and the rent of each date before and after the credit for prepayments. */
function rentOf(sheet: Sheet, start: Start, dates: readonly CaseDate[]) {
  const { deal } = start;
  const parts = rentStreamsOf(start);
  const prices = parts.map(({ name, price }) => sheet.line(`Price of a GPU-hour: ${name}`, price, PRICE));
  const use = parts.some(({ isHourly }) => isHourly)
    ? sheet.line("Use", deal.operation.allocatedBps / 10_000, PERCENT)
    : undefined;
  if (use === undefined) sheet.lines.push(["Use", "does not matter", "Take-or-pay rent is paid for unused hours too."]);
  const priced = (hoursOf: (index: number) => Term | number) =>
    plus(...parts.map(({ isHourly }, index) => times(prices[index]!, hoursOf(index), ...(isHourly ? [use!] : []))));
  const hours = parts.map(({ name, hours: own }) =>
    sheet.column(`Hours, with steps and trend: ${name}`, (place) => own[place] ?? 0),
  );
  const gross = sheet.column("Rent", (place) => priced((index) => hours[index]![place]!));
  const credits = deal.leases.some(({ prepayment }) => prepayment)
    ? sheet.column("Prepaid part", (place) => gross[place]!.value - dates[place]!.rent)
    : undefined;
  const cashAt = (place: number, level?: Term) => {
    const amount = level ? times(level, gross[place]!) : gross[place]!;
    return credits ? most(0, less(amount, credits[place]!)) : amount;
  };
  const first = { name: parts[0]!.name, price: prices[0]! };
  return { gross, cashAt, first, planned: priced((index) => parts[index]!.plannedHours) };
}

function billsInput(sheet: Sheet, deal: Deal): Term {
  if (operatingFeeIndexOf(deal) < 0) {
    const fixed = Number(deal.fees[costFeeIndexOf(deal)]?.fixed ?? 0);
    return sheet.line(
      "Bills of a payment date",
      fixed,
      MONEY,
      'The file has no budget, so this is the fixed fee "Operating costs".',
    );
  }
  const budgets = deal.lots.map((lot) =>
    lot.operatingCosts ? monthlyBudgetOf(lot, lot.operatingCosts).totalAssets : 0n,
  );
  return sheet.line("Bills of a month", totalOf(budgets.map(wholeOf)), MONEY, "Of all lots, while they are let.");
}

/**
 * Adds the columns of bills, and gives a date's cash after fees and bills. `level` multiplies all prices, and `feeShare`
 * the operating fee. `keptShare` is what the other fees leave of a rise in rent.
 */
function costsOf(
  sheet: Sheet,
  deal: Deal,
  dates: readonly CaseDate[],
  rent: ReturnType<typeof rentOf>,
  input: Term,
  isFeeDerived: boolean,
) {
  const fees = deal.fees.map(({ fixed, collectionsBps, cap }) => ({
    fixed: Number(fixed) as Term | number,
    share: (collectionsBps / 10_000) as Term | number,
    cap: Number(cap) as Term | number,
  }));
  const own = fees[costFeeIndexOf(deal)] ?? { fixed: 0, share: 0, cap: 0 };
  const others = fees.filter((fee) => fee !== own);
  const otherShare = totalOf(others.map(({ share }) => Number(share)));
  const hasBudget = operatingFeeIndexOf(deal) >= 0;
  const scale = input.value === 0 ? 0 : 1 / input.value;
  if (isFeeDerived && scale > 0) {
    const months = plannedMonthsOf(deal);
    const needed = wholeOf(budgetedOf(months, "totalAssets") + budgetedOf(months, "contingencyAssets"));
    const share = least(1 - otherShare, roundUp(over(times(input, needed * scale), rent.planned), 4));
    const capShare = Number(own.cap) / (Number(own.share) * rent.planned.value) || 0;
    own.share = sheet.line(
      "Operating fee, as a part of the rent",
      share,
      PERCENT,
      "It pays the bills and their contingency.",
    );
    own.cap = sheet.line("Most that it takes of a date", times(own.share, rent.planned, capShare));
  }
  const months = hasBudget && sheet.column("Months of bills", (place) => dates[place]!.bills * scale, "0.00");
  const bills = sheet.column("Bills", (place) =>
    months ? times(input, months[place]!) : plus(input, times(own.share, rent.gross[place]!)),
  );
  const cashAt = (place: number, level?: Term, feeShare?: Term) => {
    const cash = rent.cashAt(place, level);
    const feeOf = ({ fixed, share, cap }: typeof own) => least(plus(fixed, times(share, cash)), cap);
    const fee = feeOf(hasBudget ? own : { ...own, fixed: input });
    return less(cash, ...others.map(feeOf), most(bills[place]!, feeShare ? times(feeShare, fee) : fee));
  };
  return { cashAt, keptShare: 1 - Math.min(0.99, otherShare) };
}

/** Adds a tranche's inputs. Its columns follow later, and give its debt service until it matures. */
function trancheOf(sheet: Sheet, model: TrancheModel) {
  const { name, years, weights, levelYears } = model;
  const title = `Tranche ${name}`;
  const debt = sheet.line(`${title}: debt`, model.debt);
  const coupon = sheet.line(`${title}: coupon`, model.coupon, PERCENT, "With any floating index at its assumed rate.");
  const balloon =
    model.balloon > 0
      ? sheet.line(`${title}: balloon`, model.isBalloonFixed ? model.balloon : times(debt, model.balloon / model.debt))
      : 0;
  const addColumns = () => {
    const column = (subject: string, contentOf: (place: number, above: Term[]) => Term | number, format = MONEY) =>
      sheet.column(
        `${title}: ${subject}`,
        (place, above) => (place < years.length ? contentOf(place, above) : undefined),
        format,
      );
    const year = column("years of interest", (place) => years[place]!, FINE);
    const weight = column(levelYears ? "payments" : "part repaid", (place) => weights[place]!, FINE);
    let principalOf = (place: number, _owed: Term) => times(weight[place]!, less(debt, balloon));
    if (levelYears !== undefined) {
      const rate = column("rate of the annuity", (place) => times(coupon, levelYears[place]!), FINE);
      const discount = column("discount", (place, above) => over(above[place - 1] ?? 1, plus(1, rate[place]!)), FINE);
      const worth = column("discounted payments", (place) => times(weight[place]!, discount[place]!), FINE);
      const level = over(less(debt, times(balloon, discount.at(-1)!)), ofRange("SUM", worth));
      const payment = sheet.line(`${title}: level payment`, level);
      principalOf = (place, owed) => less(times(payment, weight[place]!), times(owed, rate[place]!));
    }
    const owed = column("owed before", (place, above) => {
      const before = above[place - 1];
      return before === undefined || model.isBullet ? debt : less(before, principalOf(place - 1, before));
    });
    return column("debt service", (place) =>
      plus(times(owed[place]!, coupon, year[place]!), principalOf(place, owed[place]!)),
    );
  };
  return { debt, addColumns };
}

/** What no deal's sheet computes, and then what this deal's sheet gets wrong once an input changes. */
function limitsOf({ leases, classes, advanceBps, asOf }: Deal, earlyCount: number): string[][] {
  const limit = (applies: boolean, subject: string, text: string) => [
    `${subject}: ${applies ? "THIS DEAL" : "not this deal"}`,
    text,
  ];
  return [
    [
      "Other tests of the size",
      "The loan to value, the repayment by maturity and the cost left to finance can set a lower size.",
    ],
    ["Sweeps, sales, losses and yields", "Change the deal's file, and run the report again."],
    limit(
      leases.some(({ prepayment }) => prepayment),
      "A prepayment",
      "If a changed price, or that for a cover of 1.0, leaves a rent below its prepaid part, nothing is carried forward.",
    ),
    limit(advanceBps < 10_000, "A limit on the draw", "The debt here is what is drawn, and is not held to that limit."),
    limit(
      asOf !== undefined,
      "A running loan",
      "The debt here is the balance. Another coupon changes neither it nor the balloon's part of it.",
    ),
    limit(
      classes.some(
        ({ levelPayment, schedule }) =>
          levelPayment !== undefined && schedule!.slice(earlyCount).some((part) => Number(part) === 0),
      ),
      "Interest above a level payment",
      "A date that pays only interest is exact for the file's coupon and balloon, but not for others.",
    ),
  ];
}
