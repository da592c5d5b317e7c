import { MONTH_HOURS } from "../../protocol/hardware/gpuModels.ts";
import { counted } from "../../protocol/plural.ts";
import type { Booklet, BookletTable } from "../../wording/papers/booklet.ts";
import { gradeName } from "../../wording/ratingScale.ts";
import { coverLimitText } from "../../wording/ratios.ts";
import { dayOf, later, noonOf } from "../deal/dates.ts";
import type { DrawnDeal } from "../deal/draws.ts";
import { nameDraws } from "../deal/drawsReview.ts";
import { applying } from "../deal/figureTexts.ts";
import { faultText } from "../dealFigures.ts";
import { AGENT_PREMISE, chartTable, lacksCosts, MISSING_COSTS, policyRow, premiseOf } from "./conclusion.ts";
import { followsMarket } from "./course.ts";
import { DEFINITIONS } from "./definitions.ts";
import { averageExpectedLoss, type DrawsCase, type DrawsReport } from "./drawsReport.ts";
import { coverText, lossText, percentOf, shareText, signOf, STATE_WORDS, wholeText } from "./figureWords.ts";
import { totalOf } from "./lettings.ts";
import { assumedSubjectsOf, markOf, PLACES } from "./marks.ts";
import { STATES } from "./measures.ts";
import { reportBooklet, type ReviewedDeal } from "./reportBooklet.ts";
import type { CreditReport } from "./reportData.ts";
import { couponText, subjectRows } from "./termWords.ts";

// The report on a deal with draws: one page for the whole loan, and then the first page of each draw.

type EachDraw = readonly { readonly deal: ReviewedDeal; readonly report: CreditReport }[];
type Row = DrawsCase["deliveries"][number];

const BINDING = { cover: "cover", advance: "advance", value: "LTV", repayment: "repayment", cost: "cost" };

const distinct = (texts: readonly string[], joint = ", ") => [...new Set(texts)].join(joint);
const findNumbers = ({ deliveries }: DrawsCase, holds: (row: Row) => boolean) =>
  deliveries.flatMap((row, index) => (holds(row) ? index + 1 : []));

export function writeDrawsBooklet(
  drawn: DrawnDeal,
  sums: DrawsReport,
  each: EachDraw,
  made: { on: string; version: string },
): Booklet {
  const { name, title = name } = drawn.file;
  const booklets = each.map(({ deal, report }) => reportBooklet(deal, report, made));
  const pages = booklets.map(({ parts: [tables] }, index) =>
    tables!.with(0, {
      ...tables![0]!,
      title: `Draw ${index + 1} of ${each.length}, as planned on ${sums.planned.deliveries[index]!.on}`,
      lead: `Its terms, scenarios and definitions are in its full report: rackbond deal report FILE --draw ${index + 1}.`,
    }),
  );
  const first = [
    describeDeal(drawn, sums.planned, each),
    conclude(sums, each),
    listDraws(sums, each),
    { title: "Points to note", widths: [1], rows: listPoints(drawn, sums, each).map((point) => [point]) },
    chartTable({ ...each[0]!.report, outlook: sumOutlooks(each) }),
  ];
  return { ...booklets[0]!, title, foot: booklets[0]!.foot.replace(/^[^:]*/, name), parts: [first, ...pages] };
}

function describeDeal({ file, draws }: DrawnDeal, planned: DrawsCase, each: EachDraw): BookletTable {
  const [{ deal: first, report }, deals] = [each[0]!, each.map(({ deal }) => deal.content)];
  const money = (amount: number) => wholeText(amount, report.currency);
  const total = (pick: (own: CreditReport) => number) => totalOf(each.map((one) => pick(one.report)));
  const mark = markOf(first.stated);
  const [hardware] = subjectRows({ ...first.content, lots: deals.flatMap(({ lots }) => lots) }, mark);
  const leases = each.flatMap(({ deal: { content, stated } }) =>
    content.leases.map(({ lessee, unrated, bucket, pricing, rent, gpuHourRate, lot, startMonth, months }, index) => {
      const price = Number(gpuHourRate ?? Number(rent) / content.lots[lot]!.gpuCount / Number(MONTH_HOURS));
      const grade = `grade ${bucket}, ${gradeName(bucket).en}${markOf(stated)(`/leases/${index}/bucket`) && ", assumed"}`;
      return {
        terms: `${lessee} (${unrated ? "unrated" : grade}), ${pricing === "Metered" ? "metered" : "take-or-pay"}, ${signOf(report.currency)}${price.toFixed(2)} a GPU-hour`,
        endOn: dayOf(later(noonOf(content.startOn), startMonth + months)),
      };
    }),
  );
  const terms = leases.map((one) => one.terms);
  const ends = leases.map(({ endOn }) => endOn).sort();
  const tranches = first.content.classes.map(
    ({ name, upfrontFeeBps = 0 }, index) =>
      `tranche ${name}, ${money(Number(file.classes[index]!.target))} at ${couponText(first.content, index, mark)}${upfrontFeeBps > 0 ? `, with an upfront fee of ${shareText(upfrontFeeBps / 10_000)}` : ""}`,
  );
  const lastOn = each.map((one) => one.report.outlook.at(-1)!.on).sort();
  const prepayment = total(({ closing }) => closing.prepayment);
  const uses = total(({ collateral, closing }) => collateral.cost + collateral.reserve + closing.upfrontFees);
  const isUsed = first.content.ownership === "loan" && deals.some(({ lots }) => lots.some((lot) => lot.ageMonths));
  const assumed = distinct(each.flatMap(({ deal }) => assumedSubjectsOf(deal.content, markOf(deal.stated))));
  const rows = [
    ["Hardware", `${hardware![1]!}; a cost of ${money(total(({ collateral }) => collateral.cost))}`],
    [
      "Leases",
      `${distinct(terms, "; ")}; ending ${ends[0] === ends.at(-1) ? "on" : `from ${ends[0]!} to`} ${ends.at(-1)!}`,
    ],
    [
      "Commitment",
      `${money(planned.drawn)} in ${counted(each.length, "draw")}, from ${draws.committedOn} to ${draws.availableUntil}; a fee of ${shareText(draws.commitmentFeeBps / 10_000)} a year on what is undrawn`,
    ],
    [
      "Debt",
      `${draws.maturity === "own" ? "Each draw has the whole term; the last is" : "All draws are"} due by ${lastOn.at(-1)!}; ${tranches.join("; ")}`,
    ],
    [
      "Other money",
      `${isUsed ? "The operator's part of the hardware, which is valued by its age" : `Equity of ${money(uses - planned.drawn - prepayment)}`}${prepayment > 0 ? `, and prepayments of ${money(prepayment)}` : ""}`,
    ],
    [report.policy.own.length === 0 ? "Assumed policy" : "Lender's policy", policyRow(report)[2]!],
    ...(assumed === "" ? [] : [["Assumed", `The deal's file does not state as facts: ${assumed}`]]),
  ];
  return { title: "The deal", widths: [1, 6], rows };
}

function conclude({ planned, late, lateMonths }: DrawsReport, each: EachDraw): BookletTable {
  const [{ deal, report }, deals] = [each[0]!, each.map((one) => one.deal.content)];
  const { targetCover, targetAdvance } = report.policy;
  const money = (amount: number) => wholeText(amount, report.currency);
  const size = (amount: number) => (amount === 0 ? "none" : money(amount));
  const both = (title: string, cell: (one: DrawsCase) => string, remark = "") => [
    title,
    ...[planned, late].map((one) => (one === null ? "–" : cell(one))),
    remark,
  ];
  const ifDrawn: typeof both = (title, cell, remark) => both(title, (one) => (one.drawn > 0 ? cell(one) : "–"), remark);
  const weakest = (one: DrawsCase) => {
    const numbers = findNumbers(one, ({ cover }) => coverText(cover) === coverText(one.lowestCover));
    const names = numbers.length === each.length && each.length > 1 ? "every draw" : nameDraws(numbers);
    return one.lowestCover === null ? "–" : `${coverText(one.lowestCover)} (${names})`;
  };
  const above = (one: DrawsCase) => {
    const excess = ({ principal, largestDebt = principal }: Row) => Math.max(0, principal - largestDebt);
    const numbers = findNumbers(one, (row) => excess(row) > 0);
    return numbers.length === 0 ? "none" : `${nameDraws(numbers)}, by ${money(totalOf(one.deliveries.map(excess)))}`;
  };
  const state = (one: DrawsCase) => {
    const worst = STATES.find((name) => one.deliveries.some(({ worstState }) => worstState === name));
    const numbers = findNumbers(one, ({ worstState }) => worstState === worst);
    return worst === undefined ? STATE_WORDS.Performing : `${STATE_WORDS[worst]} (${nameDraws(numbers)})`;
  };
  const { trapDscrBps } = deal.content.covenants;
  const trap = `Cash is trapped below ${coverLimitText(trapDscrBps, "ascii")}${markOf(deal.stated)(...PLACES.trap)}.`;
  const stops = [planned, late].map((one) => one?.worstDefault.month ?? undefined);
  const isLess = late !== null && late.drawn < planned.drawn;
  const expectedLoss = averageExpectedLoss(each.map((one) => one.report));
  return {
    title: "Conclusion",
    lead: applying(
      premiseOf(deals.find(followsMarket) ?? deal.content),
      deals.some(lacksCosts) ? MISSING_COSTS : "Each cover is the lowest after bills, on the agreed schedule.",
    ).join(" "),
    widths: [7.2, 5.2, 5.2, 9.4],
    isFigure: (column) => column === 1 || column === 2,
    isSubtotal: (row) => row === 0,
    heads: ["Figure", "As planned", `All ${counted(lateMonths, "month")} late`, ""],
    rows: [
      ifDrawn("Cover of the weakest draw", weakest, trapDscrBps === 0 ? "No covenant tests the cover." : trap),
      ifDrawn("Cover of all draws together", (one) => coverText(one.pooledCover), "No covenant tests this."),
      ifDrawn("Worst state with all rent paid", state),
      both("Drawn", (one) => size(one.drawn), isLess ? "If late, the rest comes after the availability." : ""),
      ifDrawn(
        `Largest debt at ${targetCover}x and ${shareText(targetAdvance)}`,
        (one) => size(one.largestDebt),
        "The sum of the draws' own limits. It is no offer.",
      ),
      ifDrawn("Draws above their own limit", above),
      ifDrawn(
        "Loss in the worst month",
        (one) => size(one.worstDefault.amount),
        applying(
          stops[0] && `If all rent stops in ${stops[0]}.`,
          stops[1] && `Late: ${stops[1]}${isLess ? ", on less debt" : ""}.`,
        ).join(" "),
      ),
      ifDrawn(DEFINITIONS.withoutAgent.term.en, (one) => size(one.worstDefaultWithoutAgent.amount), AGENT_PREMISE),
      [
        "Expected loss",
        expectedLoss === 0 ? "on no path" : lossText(expectedLoss),
        "–",
        "Over the whole life; computed only for the plan.",
      ],
      both("Yield on drawn money", (one) => percentOf(one.yieldOnDrawn), "With all fees."),
      both(
        "Yield on committed money",
        (one) => percentOf(one.yieldOnCommitted),
        "If undrawn money earns only the fee.",
      ),
      both("Commitment fee", (one) => size(one.commitmentFee), "No cover counts it."),
    ],
  };
}

function listDraws({ planned, late }: DrawsReport, each: EachDraw): BookletTable {
  const money = (amount: number) => (amount === 0 ? "none" : wholeText(amount, each[0]!.report.currency));
  const cells = (row?: Row) =>
    row?.isDrawn
      ? [
          `${money(row.largestDebt!)} (${BINDING[row.binding!]})`,
          coverText(row.cover),
          row.worstLoss === 0 ? "none" : percentOf(row.worstLoss!, 1),
        ]
      : [row ? "not drawn" : "–", "–", "–"];
  return {
    title: "Draws",
    widths: [3.7, 2.2, 2.3, 4.4, 6.6, 1.9, 2.1, 6.6, 1.9, 2.1],
    isFigure: (column) => column > 0,
    heads: ["Draw", "GPUs", "Months", "Debt", "Largest debt", "Cover", "Worst loss"].concat(
      ["Largest debt", "Cover", "Loss"].map((head) => `${head} if late`),
    ),
    rows: planned.deliveries.map((row, index) => [
      `${index + 1}: ${row.on}`,
      totalOf(each[index]!.deal.content.lots.map(({ gpuCount }) => gpuCount)).toLocaleString("en"),
      String(row.months),
      money(row.principal),
      ...cells(row),
      ...cells(late?.deliveries[index]),
    ]),
  };
}

function listPoints({ file, draws }: DrawnDeal, { planned, late, lateFaults }: DrawsReport, each: EachDraw): string[] {
  const money = (amount: number) => wholeText(amount, each[0]!.report.currency);
  const lapsed = late ? findNumbers(late, ({ isDrawn }) => !isDrawn) : [];
  const unsized = findNumbers(planned, ({ largestDebt }) => largestDebt === 0);
  const { largestDebt, largestDebtByCost: byCost } = planned;
  return applying(
    ...lateFaults.map(({ path, value, rule }) => `The late case has no figures: ${faultText(path, value, rule)}.`),
    lapsed.length > 0 &&
      `If late, ${money(planned.drawn - late!.drawn)} lapses on ${draws.availableUntil} (${nameDraws(lapsed)}), and that hardware needs other money. The late case leaves it out, so a better cover or a smaller loss there is no improvement.`,
    [late?.worstDefault, ...(late?.deliveries ?? [])].some((one) => one?.isAsPlanned) &&
      "Where a delay would lower a loss, the late case shows the plan's loss on the same draws.",
    unsized.length > 0 &&
      `No debt meets the policy in ${nameDraws(unsized)}; the largest debt is for the others alone.`,
    largestDebt > 0 &&
      `The largest debt needs each draw at its own limit, with tranches and balloons in proportion.${byCost === null || byCost >= 0.999 * largestDebt ? "" : ` Divided by cost, as now, the limit is ${money(byCost)}.`}`,
    planned.deliveries.some((row, index) => row.largestDebt !== each[index]!.report.sizing!.largestDebt) &&
      "A limit here can be below that on the draw's own page, because fixed fees and the reserve move with the debt.",
    (file.vendorTies?.length ?? 0) > 0 &&
      "A vendor supports its own sale, as each draw's page says. No figure counts that.",
    "Each draw is a facility of its own: none secures another, and a default of one stops no later draw. No contract enforces the commitment or its fee.",
    "A delivery counts as new on its planned day, unless the file gives its age. A late one is older by the delay.",
    each.some(({ deal }) => followsMarket(deal.content)) &&
      "Hourly prices begin as written on each delivery's day, even a late one. No figure counts their fall before it.",
    "The figures leave out deposits with the vendor, damages for a late delivery, and the customer's right to cancel.",
  );
}

/** A draw counts from its first day to its last payment date. */
function sumOutlooks(each: EachDraw): CreditReport["outlook"] {
  const outlooks = each.map(({ report }) => report.outlook);
  return [...new Set(outlooks.flat().map(({ on }) => on))].sort().map((on) => {
    const live = outlooks.flatMap((own) => (on <= own.at(-1)!.on && own.findLast((one) => one.on <= on)) || []);
    const total = (key: "debt" | "hardware" | "straightLine") => totalOf(live.map((one) => one[key]));
    return { on, debt: total("debt"), hardware: total("hardware"), straightLine: total("straightLine") };
  });
}
