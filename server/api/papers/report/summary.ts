import { sum } from "../../../protocol/bigints.ts";
import { PAYING_STATES } from "../../../protocol/deal.ts";
import { counted } from "../../../protocol/plural.ts";
import { countryName } from "../../../wording/countries.ts";
import { HOLDER_WORDS, workoutEventName } from "../../../wording/holderNotes.ts";
import { ACCENT, BAD, MARGIN, RULE } from "../../../wording/papers/pdfRows.ts";
import { MILLION, SENIOR_STEPS } from "./money.ts";
import {
  countText,
  dateText,
  dayText,
  millionthsText,
  monthText,
  shortened,
  STATE_NAMES,
  timeText,
  TRIGGER_NAMES,
  type Paper,
} from "./paper.ts";
import { bad, bold, GOLD, good, joined, pale, WIDTH, type Sheet, type Text, type Tile } from "./sheet.ts";

// The top of the report: the deal, the month in one sentence, what is wrong, and the main figures.

const OWNERS = {
  loan: "The operator owns the hardware, and borrows against it.",
  purchase: "The investors own the hardware.",
  undeclared: "The hardware’s owner is not declared.",
};
const TROUBLES: Partial<Record<keyof typeof STATE_NAMES, string>> = {
  CashTrap: "Payments to the Equity are held back.",
  EarlyAmortisation: "Money left after interest repays the Senior debt.",
  Enforcement: "The debt is in default. The lots can be sold, and all money repays it in order.",
};
const LIST = new Intl.ListFormat("en-GB");
const EXAMPLE_SHARES = 10_000n;

export function writeSummary(sheet: Sheet, paper: Paper): void {
  const { report, facility } = paper;
  const dateCount = Math.max(...facility.classes.map(({ termMonthCount }) => termMonthCount));
  const numbers = paper.dates.map(({ payment }) => Number(payment.paymentIndex) + 1);
  const [first, last = 0] = [numbers[0], numbers.at(-1)];
  const which = first === last ? `Payment ${first}` : `Payments ${first} to ${last}`;
  const state = STATE_NAMES[report.state] + (report.arrears === null ? "" : ", in arrears");
  const warnings = warningsOf(paper);
  sheet.write({ text: good("MONTHLY INVESTOR REPORT"), size: 9, spacing: 0.8 }, 0, MARGIN, WIDTH);
  const y = MARGIN + 11 + sheet.write({ text: bold(shortened(report.name)), size: 22 }, 0, MARGIN + 11, WIDTH - 150);
  sheet.write({ text: bold(monthText(report.fromAt)), size: 17 }, 0, y - 23, WIDTH, 1);
  const status = [
    pale(
      first === undefined ? "No payment" : last > dateCount ? which : `${which} of ${dateCount}`,
      state === "Performing" && first === last ? " · " : "\n",
    ),
    (report.arrears !== null || report.state in TROUBLES ? bad : warnings.length > 0 ? bold : good)(state),
  ];
  const heights = [sheet.write(pale(dealText(paper)), 0, y, WIDTH - 118), sheet.write(status, WIDTH - 114, y, 114, 1)];
  sheet.endHead(y + Math.max(...heights) - 1);
  sheet.paragraph({ text: sentenceOf(paper), size: 13 }, 13);
  for (const [place, [title, text]] of warnings.entries())
    sheet.paragraph({ text: [bad(title), " ", text], color: BAD }, place === 0 ? 7 : 2);
  sheet.y += 8;
  const tiles = tilesOf(paper);
  sheet.tiles(tiles, tiles.length === 5 ? 5 : 4);
}

function dealText({ heldLots, facility, end, lease }: Paper): string {
  const owner = OWNERS[facility.ownership ?? "undeclared"];
  if (heldLots.length === 0) return `No GPUs are pledged. ${owner}`;
  const models = [...new Set(heldLots.map(({ modelName }) => shortened(modelName)))];
  const countries = [...new Set(heldLots.map(({ country }) => countryName(country, "en")))];
  const gpus = models.length === 1 ? `${models[0]} GPUs` : `GPUs of ${models.length} models`;
  const place =
    countries.length === 1
      ? countries[0]!.replace(/^(?=United|Netherlands|Philippines)/, "the ")
      : `${countries.length} countries`;
  const lesseeCount = new Set(end.terms.map(({ leaseId }) => lease(leaseId).lessee)).size;
  const leased = lesseeCount === 0 ? "not leased" : `leased to ${counted(lesseeCount, "lessee")}`;
  return `${countText(facility.gpuCount)} ${gpus} in ${place}, ${leased}. ${owner}`;
}

/** The clauses on rent, holders and covenants. Those with bad news come first. */
function sentenceOf(paper: Paper): Text {
  const clauses = [...rentClauses(paper), ...holderClauses(paper), covenantClause(paper)];
  const sorted = clauses.toSorted(([one], [other]) => Number(other === bad) - Number(one === bad));
  const texts = sorted.map(([look, text], place) => {
    const own = place === 0 && paper.report.isOver ? text.replace(/^./, (letter) => letter.toUpperCase()) : text;
    return [place === sorted.length - 1 && "and ", look(own)];
  });
  return [!paper.report.isOver && "So far, ", joined(texts, ", "), "."];
}

type Clause = readonly [look: (text: string) => Text, text: string];
const plain = (text: string) => text;

function overdueRentOf({ overdue }: Paper): bigint {
  return sum(overdue.map(({ leftAssets }) => BigInt(leftAssets)));
}

function rentClauses(paper: Paper): Clause[] {
  const { invoices, amount, debt, symbol, lease } = paper;
  const dueAssets = sum(invoices.map((one) => BigInt(one.dueAssets)));
  const paidAssets = sum(invoices.map((one) => BigInt(one.paidAssets)));
  const lesseeCount = new Set(invoices.map(({ leaseId }) => lease(leaseId).lessee)).size;
  const who =
    ["the lessee paid its", "both lessees paid their"][lesseeCount - 1] ?? `all ${lesseeCount} lessees paid their`;
  const what = invoices.every(({ kind }) => kind === "Rent") ? "rent" : "invoices";
  if (paper.overdue.length > 0) return [[bad, `${debt(overdueRentOf(paper))} ${symbol} is overdue from lessees`]];
  if (dueAssets === 0n) return [[plain, "no rent was invoiced"]];
  if (paidAssets === dueAssets) return [[plain, `${who} ${what} of ${amount(dueAssets)} ${symbol}`]];
  return [[plain, `lessees paid ${amount(paidAssets)} of the ${amount(dueAssets)} ${symbol} invoiced`]];
}

function holderClauses(paper: Paper): Clause[] {
  const { facility, money, dates, amount, equityIndex } = paper;
  const paid = money.tranches.map(({ whole }) => whole.income + whole.principal);
  const [seniorAssets, equityAssets] = [sum(paid.slice(0, -1)), paid[equityIndex]!];
  const missed = paper.arrearsParts.filter(({ kind }) => kind !== "Fee");
  const lossAssets = sum(money.tranches.map(({ whole }) => whole.loss));
  const clauses: Clause[] = [];
  if (lossAssets > 0n) clauses.push([bad, `${amount(lossAssets)} of principal was written off`]);
  if (missed.length > 0)
    clauses.push([
      bad,
      `Senior holders were paid ${amount(sum(missed.map(({ assets }) => assets)))} less than was due`,
    ]);
  if (isLate(paper)) clauses.push([bad, `the payment of ${dayText(facility.nextPaymentAt!)} has not been made`]);
  if (dates.length === 0) {
    if (seniorAssets + equityAssets > 0n) clauses.push([bold, `holders got ${amount(seniorAssets + equityAssets)}`]);
    const next = facility.nextPaymentAt === null ? "" : ` (the next is on ${dateText(facility.nextPaymentAt)})`;
    return isLate(paper) ? clauses : [...clauses, [bold, `no payment was due${next}`]];
  }
  const days = LIST.format(dates.map(({ payment }) => dayText(payment.dueAt).replace(" ", "\xa0")));
  const steps = money.waterfalls.flatMap(({ lines }) => lines.filter(({ kind }) => SENIOR_STEPS.includes(kind)));
  const isAsDue = steps.every(({ unpaid }) => unpaid === 0n) && sum(steps.map((step) => step.paid)) === seniorAssets;
  const got = isAsDue
    ? `all that was due on ${dates.length > 2 ? `${dates.length} dates` : days}`
    : amount(seniorAssets);
  if (missed.length === 0 && seniorAssets > 0n) clauses.push([bold, `Senior holders got ${got}`]);
  return [
    ...clauses,
    [plain, `Equity holders got ${equityAssets === 0n ? "nothing" : `the ${amount(equityAssets)} left over`}`],
  ];
}

/** Whether a payment date has come and was not run. */
function isLate({ report, facility, asOfAt }: Paper): boolean {
  return PAYING_STATES.includes(report.state) && BigInt(facility.nextPaymentAt ?? asOfAt) < asOfAt;
}

function covenantClause({ report: { state }, tests }: Paper): Clause {
  const results = Object.values(tests).map(({ result }) => result);
  if (state === "CashTrap") return [bad, "cash is held back for a breach"];
  if (state in TROUBLES) return [bad, `the facility is in ${STATE_NAMES[state].toLowerCase()}`];
  if (state !== "Performing") return [plain, `the facility is ${STATE_NAMES[state].toLowerCase()}`];
  if (results.includes("Past its limit")) return [bad, "a covenant is past its limit"];
  if (results.includes("Breached")) return [bad, "a covenant is in breach"];
  return [plain, results.includes("Not known") ? "no breach of a covenant is declared" : "no covenant is in breach"];
}

/** Arrears, breaches and workouts, each with its dates. */
function warningsOf(paper: Paper): (readonly [title: string, text: string])[] {
  const { report, overdue, stateSinceAt, symbol, amount, debt, tranche, party, lessee } = paper;
  const { arrears, breaches, workout, state } = report;
  const seniorAssets = sum(paper.money.tranches.slice(0, -1).map(({ whole }) => whole.end));
  const warnings: (readonly [string, string])[] = [];
  if (arrears !== null) {
    const parts = paper.arrearsParts.map(({ kind, subjectIndex, assets, sinceAt }) => {
      const name =
        kind === "Fee"
          ? `fee of ${party(paper.fees[subjectIndex]!.payee)}`
          : `${tranche(subjectIndex)} ${kind.toLowerCase()}`;
      return `${name} ${amount(assets)} since ${dateText(sinceAt)}`;
    });
    warnings.push([
      `In arrears: ${debt(arrears.totalAssets)} ${symbol} since ${timeText(arrears.sinceAt)}.`,
      `Of that: ${parts.join("; ")}.`,
    ]);
  }
  for (const [name, own] of Map.groupBy(overdue, ({ leaseId }) => lessee(leaseId))) {
    const sinceAt = Math.min(...own.map(({ dueAt }) => Number(dueAt)));
    const owed = debt(sum(own.map(({ leftAssets }) => BigInt(leftAssets))));
    const what = own.some(({ kind }) => kind !== "Rent") ? "rent, exit fees or damages" : "rent";
    warnings.push([`Overdue since ${dateText(String(sinceAt))}:`, `${name} owes ${owed} of ${what}.`]);
  }
  for (const { leaseId, isDefault, at } of paper.leaseEnds)
    if (isDefault)
      warnings.push([`Default on ${dateText(at)}:`, `${lessee(leaseId)}, on lot ${paper.lease(leaseId).lotId}.`]);
  // A payoff leaves the state as it was until the close.
  if (TROUBLES[state] !== undefined && stateSinceAt !== null && !paper.report.workout?.paidOffAt)
    warnings.push([
      `${STATE_NAMES[state]} since ${dateText(stateSinceAt)}.`,
      `${TROUBLES[state]} Senior holders are still owed ${amount(seniorAssets)} of principal.`,
    ]);
  for (const { trigger, subjectId, openedAt } of breaches)
    warnings.push([
      `In breach since ${dateText(openedAt)}:`,
      `${TRIGGER_NAMES[trigger]}${subjectId === "0" ? "" : `, lot ${subjectId}`}.`,
    ]);
  for (const event of workout?.workoutEvents ?? [])
    warnings.push([
      `${workoutEventName(event, HOLDER_WORDS.en)} on ${timeText(event.at)}.`,
      event.assets === undefined ? "" : `The facility was paid ${amount(event.assets)} for it.`,
    ]);
  const deadlines = {
    "Standstill until": workout?.standstill?.untilAt,
    "Low DSCR: the cure period ends on": workout?.lowDscr?.cureUntilAt,
    "Can be unwound from": workout?.unwindableAt,
    "Without collateral since": workout?.unwoundAt,
  };
  for (const [title, at] of Object.entries(deadlines)) if (at) warnings.push([`${title} ${timeText(at)}.`, ""]);
  if (report.energy?.comparison?.isOverFee) warnings.push(["Operating costs are above the operator’s fee.", ""]);
  return warnings;
}

function tilesOf(paper: Paper): Tile[] {
  const { report, facility, money, nextDates, equityIndex, tranche, amount, debt } = paper;
  const paid = money.tranches.map(({ share }, classIndex): Tile => {
    const millionths = share && share.income + share.principal;
    const example = ((millionths ?? 0n) * EXAMPLE_SHARES * 10n ** BigInt(report.assetDecimalCount)) / MILLION;
    return {
      label: `Paid per ${tranche(classIndex)} share`,
      figure: millionths === null ? "None" : millionthsText(millionths),
      note: millionths === null ? "no shares are issued" : `${amount(example)} on ${countText(EXAMPLE_SHARES)} shares`,
      color: classIndex === equityIndex ? GOLD : ACCENT,
    };
  });
  const [rentAssets, arrearsAssets] = [overdueRentOf(paper), BigInt(report.arrears?.totalAssets ?? 0)];
  // Unpaid rent is the cause of arrears, so their sum would count the same money twice. The larger one is shown.
  const overdue =
    arrearsAssets > rentAssets
      ? { figure: bad(debt(arrearsAssets)), note: "of fees or Senior debt", color: BAD }
      : rentAssets > 0n
        ? { figure: bad(debt(rentAssets)), note: "from lessees", color: BAD }
        : { figure: "None", note: "of rent, fees or Senior debt", color: RULE };
  const next = nextDates[0]?.classes.find((one) => BigInt(one.interestDueAssets ?? 0) > 0n);
  return [
    ...paid,
    { label: "Overdue", ...overdue },
    {
      label: "Next payment",
      figure: facility.nextPaymentAt === null ? "None" : dateText(facility.nextPaymentAt),
      note: next
        ? `${paper.perShare(next)} per ${tranche(next.classIndex)} share`
        : facility.nextPaymentAt === null
          ? ""
          : "no amount is scheduled",
      color: RULE,
    },
  ];
}
