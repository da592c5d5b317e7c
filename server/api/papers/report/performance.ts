import { sum } from "../../../protocol/bigints.ts";
import { reserveMonthsOf } from "../../../protocol/cover.ts";
import { PAYING_STATES } from "../../../protocol/deal.ts";
import { counted } from "../../../protocol/plural.ts";
import { BPS, DAY_SEC } from "../../../protocol/units.ts";
import { describeSaving } from "../../../wording/earlyExit.ts";
import { ACCENT, RULE } from "../../../wording/papers/pdfRows.ts";
import { coverLimitText, coverText, percentExactText, percentUpText } from "../../../wording/ratios.ts";
import { decimalText } from "../../../wording/shownAmounts.ts";
import { isStale, valueOf, type CovenantTests } from "./covenants.ts";
import { factorOf } from "./money.ts";
import { dateText, millionthsText, TRIGGER_NAMES, type Paper } from "./paper.ts";
import { bad, below, bold, good, joined, pale, type Row, type Sheet, type Text } from "./sheet.ts";

// The sections of the report's second page on covenants, on the coming dates, and on checking the report.

const PADDING = 3.4;
const GAUGE = { x: 332, width: 110 };

export function writeCovenants(sheet: Sheet, paper: Paper): void {
  const { report, facility, tests, amount, coverageBps, lastDay } = paper;
  const { trapDscrBps, amortiseDscrBps, dscrPeriodCount, maxLtvBps, minCoverageBps, countries } = facility.covenants;
  const { cover, ltvBps } = report;
  const row = (
    name: keyof CovenantTests,
    basis: Text,
    figure: Text,
    limit: Text,
    room?: (percent: string) => string,
  ): Row => {
    const { result, headroomPercent, isMet } = tests[name];
    const look = result === "Met" ? good : result === "Breached" || result === "Past its limit" ? bad : bold;
    const dates =
      name === "Dscr" &&
      cover !== null &&
      below(`${cover.paymentCount} of ${counted(dscrPeriodCount || cover.paymentCount, "date")}`);
    const isCurePending = result === "Breached" && isMet === true;
    const hasRoom = room !== undefined && headroomPercent !== null && !isCurePending;
    return {
      cells: [
        [bold(TRIGGER_NAMES[name]), basis && below(basis)],
        bold(figure || "–"),
        limit || "None",
        isCurePending
          ? "Met again; no cure is shown yet"
          : hasRoom && (headroomPercent === 0 ? (look === bad ? "None" : "Under 1%") : room(`${headroomPercent}%`)),
        [look(result), dates],
      ],
      draw(y) {
        if (!hasRoom) return;
        sheet.box(GAUGE.x, y + 13, GAUGE.width, 3.5, RULE);
        if (headroomPercent > 0) sheet.box(GAUGE.x, y + 13, (GAUGE.width * headroomPercent) / 100, 3.5, ACCENT);
      },
    };
  };
  // These sums have no cents, which could differ from the rounded ones of a payment date.
  const whole = (assets: string) => decimalText(BigInt(assets), report.assetDecimalCount, 0);
  const prices = valueOf(paper.end);
  const age = prices && isStale(paper) && `, last valued on ${dateText(prices.computedAt)}`;
  const cureDays = counted(Math.ceil(facility.covenants.covenantCureSec / Number(DAY_SEC)), "day");
  sheet.heading(
    "Covenants",
    `A breach holds back the Equity’s cash. After ${cureDays} it can start early repayment.`,
    160,
  );
  sheet.table({
    widths: [184, 50, 84, 134, 63],
    wordColumns: [3],
    padding: PADDING,
    heads: ["Test", lastDay, "Limit", "Headroom", "Result"],
    rows: [
      row(
        "Dscr",
        cover === null
          ? "No Senior payment was due"
          : `Rent after fees ${whole(cover.netAssets)} ÷ Senior payment ${whole(cover.serviceAssets)}`,
        cover !== null && coverText(cover.ratioBps),
        [
          trapDscrBps > 0 ? `at least ${coverLimitText(trapDscrBps)}` : "None",
          amortiseDscrBps > 0 && below(`early repayment ${coverLimitText(amortiseDscrBps)}`),
        ],
        (percent) => `Rent can fall by ${percent}`,
      ),
      row(
        "Ltv",
        prices ? [`Debt with interest ÷ collateral of ${amount(prices.exitAssets)}`, age] : "No value is known",
        prices && ltvBps !== null && percentUpText(ltvBps),
        maxLtvBps > 0 && [`at most ${percentExactText(maxLtvBps)}`, maxLtvBps > BPS && below("after safety discounts")],
        (percent) => `Value can fall by ${percent}`,
      ),
      row(
        "Coverage",
        coverageBps === null ? "No lot has a report of the last week" : "The weakest lot, over a week",
        coverageBps !== null && percentExactText(coverageBps),
        minCoverageBps > 0 && `at least ${percentExactText(minCoverageBps)}`,
        (percent) => `${percent} of a lot can go silent`,
      ),
      row(
        "Country",
        false,
        [...new Set(paper.heldLots.map(({ country }) => country))].join(", "),
        countries.length > 0 && `${countries.join(", ")} only`,
      ),
    ],
  });
  sheet.note(reserveText(paper));
}

function reserveText({ report, facility, amount }: Paper): Text {
  const [assets, target] = [BigInt(report.reserveAssets), BigInt(report.reserveTargetAssets)];
  if (assets + target === 0n) return bold("The facility has no reserve.");
  const monthCount = reserveMonthsOf(facility);
  const state = assets >= target ? "full" : assets === 0n ? "empty" : "below its target";
  const look = state !== "full" && monthCount !== null && PAYING_STATES.includes(report.state) ? bad : bold;
  return [
    look(`The reserve is ${state},`),
    ` at ${amount(assets)}${assets === target ? "" : ` against a target of ${amount(target)}`}.`,
    assets > 0n &&
      monthCount !== null &&
      ` It would pay ${counted(monthCount, "month")} of interest and fixed fees, but no principal before maturity.`,
  ];
}

export function writeNext(sheet: Sheet, paper: Paper): void {
  const { report, facility, nextDates, maturityAt, equityIndex, amount, coins, tranche } = paper;
  const rows = nextDates.flatMap(({ dueAt, paymentIndex, classes }, place) =>
    classes
      .filter(
        ({ classIndex }) =>
          classIndex < equityIndex &&
          (report.state === "Raising" || facility.classes[classIndex]!.outstandingAssets !== "0"),
      )
      .map((one): Row => {
        const { classIndex, interestDueAssets, principalDueAssets, leftAssets } = one;
        const isFirstTest = Number(paymentIndex) + 1 === facility.covenants.dscrPeriodCount;
        const label = [
          place === 0 ? bold(dateText(dueAt)) : dateText(dueAt),
          pale(
            "  ",
            joined(
              [
                equityIndex > 1 && tranche(classIndex),
                isFirstTest && "first test of coverage",
                leftAssets === null && "no amount is scheduled",
              ],
              ", ",
            ),
          ),
        ];
        if (leftAssets === null) return { cells: [label] };
        const principal = coins.cut(BigInt(leftAssets) + BigInt(principalDueAssets!)) - coins.cut(leftAssets);
        const factor = millionthsText(factorOf(leftAssets, paper.shares(classIndex)));
        return {
          cells: [
            label,
            amount(interestDueAssets!),
            amount(principal),
            paper.perShare(one),
            amount(leftAssets),
            factor,
          ],
        };
      }),
  );
  const isScheduled = rows.some(({ cells }) => cells.length > 1);
  const basis = report.state === "Raising" ? "if its whole target is raised" : "by schedule";
  const lead = isScheduled && `Senior, ${basis}, until ${dateText(maturityAt)}. `;
  sheet.heading("What comes next", [lead, "Nothing is promised to the Equity."]);
  sheet.table({
    widths: [175, 66, 66, 66, 76, 66],
    padding: PADDING,
    heads: ["Payment date", "Interest", "Principal", "Per share", "Balance after", "Factor after"],
    rows,
  });
  sheet.note(rows.length === 0 && "None: no Senior payment is to come.", ...exitTexts(paper));
}

/** The first day on which a lessee can stop its fixed rent, and the lessees that are bound to none. */
function exitTexts({ end, amount, lessee }: Paper): Text[] {
  const byUse = [...new Set(end.terms.filter(({ untilAt }) => untilAt === null).map(({ leaseId }) => lessee(leaseId)))];
  const who = byUse.length === 1 ? `${byUse[0]} pays by use, so its` : `${byUse.length} lessees pay by use, so their`;
  const use = byUse.length > 0 && `${who} rent is not committed, and can fall to zero at any time.`;
  const fixed = end.terms.filter(({ untilAt }) => untilAt !== null);
  const stopAt = ({ exit, purchase, endAt }: (typeof fixed)[number]) => purchase?.at ?? exit?.at ?? endAt;
  const [first] = fixed.toSorted((a, b) => Number(stopAt(a) - stopAt(b)));
  if (first === undefined) return [bold("No rent is committed."), use];
  const { leaseId, exit, purchase, endAt, untilAt, hopedAssets } = first;
  const date = dateText(stopAt(first));
  const committed = `In all, ${amount(sum(fixed.map((one) => one.committedAssets)))} is committed, and ${amount(sum(fixed.map((one) => one.hopedAssets!)))} of fixed rent is only hoped for.`;
  if (stopAt(first) === endAt)
    return [bold(`First end of a lease: ${date}.`), `${lessee(leaseId)} cannot leave before.`, committed, use];
  const isFree = purchase === null && exit!.feeAssets === 0n;
  const how = purchase
    ? `can then buy its lot for ${amount(purchase.assets)}`
    : isFree
      ? "can then leave without a fee"
      : untilAt === endAt
        ? `would then owe all its remaining rent as a fee${describeSaving(hopedAssets, amount).en}`
        : `would then owe ${amount(exit!.feeAssets)} as a fee`;
  return [(isFree ? bad : bold)(`First lease exit: ${date}.`), `${lessee(leaseId)} ${how}.`, committed, use];
}

export function writeChecks(sheet: Sheet, { report, dates, coins }: Paper, portalUrl: string): void {
  const link = (text: string, path: string): Text => ({ text, color: ACCENT, link: portalUrl + path });
  const route = `/v1/facilities/${report.facility}`;
  const date = dates.length === 0 ? "" : `&date=${dates.at(-1)!.payment.paymentIndex}`;
  const payout = link(
    `Check ${date === "" ? "a" : "this"} payout`,
    `/audit/waterfall?facility=${report.facility}${date}`,
  );
  const rows = {
    "Invoices and payment": [
      payout,
      " in your browser. To recompute the payments from a terminal:\n",
      bold(`rackbond auditor payments --facility ${report.facility}`),
    ],
    Meters: "That page proves random GPU-hours, and gives the “rackbond audit” command that checks every hour.",
    "For your files": [
      ["The ", link("workbook", `${route}/reports/${report.month}.xlsx`), " has the figures with every digit. "],
      ["The ", link("working papers", `${route}/papers.zip`), " have the proofs."],
    ],
  };
  sheet.heading("How to verify this report", "", 118);
  sheet.table({
    widths: [86, 429],
    wordColumns: [1],
    padding: PADDING,
    rows: Object.entries(rows).map(([name, text]) => ({ cells: [bold(name), text] })),
  });
  sheet.note(
    "A server computed this report; no trustee or auditor has signed it. No check shows where a GPU really is.",
    `${coins.digitCount === 0 ? "Amounts" : "Cents"} are rounded to add up.`,
  );
}
