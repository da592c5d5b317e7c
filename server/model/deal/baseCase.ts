import { sum } from "../../protocol/bigints.ts";
import { ltvBpsOf } from "../../protocol/cover.ts";
import { counted } from "../../protocol/plural.ts";
import { coverText, percentUpText } from "../../wording/ratios.ts";
import { amountOf, periodCountOf, type Deal } from "../dealFile.ts";
import { areSeniorsWhole, dscrBps, seniorOwedAssets, type Facility } from "../facility.ts";
import type { PaymentDate } from "../payment.ts";
import { calmCourse, followsMarket } from "../risk/course.ts";
import { economyOf } from "../risk/economy.ts";
import { coverText as reportedCover } from "../risk/figureWords.ts";
import { computeDscr, runPath } from "../risk/path.ts";
import { units, type Happening } from "../risk/run.ts";
import { scheduledCoverOf } from "../risk/sensitivity.ts";
import { startOf, type Start } from "../risk/start.ts";
import { poolValue, worthsOf } from "../risk/value.ts";
import { isOverLtv } from "../triggers.ts";
import { dayOf, paymentAtOf, type Timetable } from "./dates.ts";
import { applying, cents, percent, times } from "./figureTexts.ts";

// The base case by the contracts' rules, for the check of a deal file: every lessee pays as agreed.

const OPENING = "Although all rent is paid on time,";
const TURNS = { EarlyAmortisation: "early amortisation", Enforcement: "enforcement" };

const tokens = (deal: Deal, assets: bigint) => cents(assets / amountOf(deal, "0.000001"));

/** A line for the summary, and a note on the first breach of each covenant and on the first missed payment. */
export function baseCaseOf(deal: Deal, timetable: Timetable, start = startOf(deal)): { line: string; notes: string[] } {
  const firsts = new Map<string, string>();
  const keep = (kind: string, note: string | false) => {
    if (note !== false && !firsts.has(kind)) firsts.set(kind, note);
  };
  keep("country", countryNote(deal));
  keep("value", valueNote(deal, start.facility, BigInt(start.fundedAt), firstValueOf(start)));

  const covers: { bps: number; on: string }[] = [];
  let repaidOn: string | undefined;
  const { happenings } = runPath(start, calmCourse(start), (facility, date, nowAt, value) => {
    const on = dayOf(Number(date.dueAt));
    const isInTerm = date.index < periodCountOf(deal);
    if (isInTerm && computeDscr(facility, date) !== null) covers.push({ bps: Number(dscrBps(facility)), on });
    if (areSeniorsWhole(facility)) repaidOn ??= on;
    else if (isInTerm && facility.state !== "Enforcement") {
      keep("cover", coverNote(deal, facility, date, timetable));
      keep("value", valueNote(deal, facility, nowAt, units(value)));
      keep("payment", paymentNote(deal, facility, date));
    }
  });

  const turns = turnsOf(happenings);
  const notes = applying(...firsts.values(), turns.length > 0 && `In the base case, ${turns.join(", and ")}.`);
  const [lowest] = covers.sort((one, other) => Math.floor(one.bps / 100) - Math.floor(other.bps / 100));
  const facts = applying(
    notes.length === 0 ? "no covenant is breached" : "the deal does not perform as agreed (see the notes)",
    lowest &&
      `the lowest cover is ${coverText(lowest.bps, "ascii")}, on ${lowest.on}${lowest.on === repaidOn ? ", when it can trap nothing" : ""}`,
    repaidOn === undefined ? "the debt is not repaid in full" : `the debt is repaid on ${repaidOn}`,
  );
  const isRated = deal.leases.some(({ unrated }) => !unrated);
  const line = `Base case, with ${isRated ? "rated" : "unrated"} and punctual lessees: ${facts.join("; ")}`;
  // A rating changes only the value, so it matters to no other covenant.
  if (!isRated || deal.covenants.maxLtvBps === 0 || firsts.has("value")) return { line, notes };
  const { fact, note } = unratedCaseOf(deal);
  return { line: `${line}. With unrated lessees, ${fact}`, notes: applying(...notes, note) };
}

/** The cover that the credit report leads with, as a line of the summary. */
export function realCoverLines(deal: Deal): string[] {
  const cover = scheduledCoverOf(economyOf(deal));
  return applying(
    cover !== null &&
      `Lowest cover in the credit report, after the real bills${followsMarket(deal) ? " and on the price trend" : ""}: ${reportedCover(cover.ratio)}. The next line has the covenant's, by the contracts' rules`,
  );
}

/** The base case if no lessee gets a rating, or all ratings lapse. */
function unratedCaseOf(deal: Deal): { fact: string; note: string | undefined } {
  const start = startOf({ ...deal, leases: deal.leases.map((lease) => ({ ...lease, unrated: true })) });
  let breach: string | undefined;
  let highest = 0;
  const test = (facility: Facility, nowAt: bigint, valueAssets: bigint) => {
    if (isOverLtv(facility, nowAt, valueAssets)) breach ??= breachText(deal, facility, nowAt, valueAssets);
    highest = Math.max(highest, ltvBpsOf(seniorOwedAssets(facility, nowAt), valueAssets) ?? 0);
  };
  test(start.facility, BigInt(start.fundedAt), firstValueOf(start));
  const { happenings } = runPath(start, calmCourse(start), (facility, date, nowAt, value) => {
    if (date.index < periodCountOf(deal) && !areSeniorsWhole(facility) && facility.state !== "Enforcement")
      test(facility, nowAt, units(value));
  });
  if (breach === undefined) return { fact: `the loan to value peaks at ${percentUpText(highest, 0)}`, note: undefined };
  const turns = turnsOf(happenings);
  const note = applying(
    `If the lessees are unrated, or their ratings lapse, their rent adds no value. ${breach}`,
    turns.length > 0 && `Then ${turns.join(", and ")}.`,
    "Borrow less, repay sooner, raise covenants.maxLtv, or have each rating renewed in time.",
  ).join(" ");
  return { fact: "the loan to value exceeds its limit (see the notes)", note };
}

function firstValueOf({ deal, facility, fundedAt }: Start): bigint {
  const worths = worthsOf(deal, facility, fundedAt, 0);
  return units(poolValue(worths.map((worth) => ({ worth, lease: "paid", debts: 0 })))) + facility.reserveAssets;
}

function turnsOf(happenings: readonly Happening[]): string[] {
  return happenings.flatMap(({ kind, at }) =>
    kind === "EarlyAmortisation" || kind === "Enforcement" ? `${TURNS[kind]} begins on ${dayOf(at)}` : [],
  );
}

function countryNote({ lots, covenants: { countries }, startOn }: Deal): string | false {
  return (
    countries.length > 0 &&
    lots.some(({ country }) => !countries.includes(country)) &&
    `${OPENING} the covenant on countries is breached from ${startOn}, which traps cash and then starts early amortisation. The simulated figures leave that out.`
  );
}

function valueNote(deal: Deal, facility: Facility, nowAt: bigint, valueAssets: bigint): string | false {
  return (
    isOverLtv(facility, nowAt, valueAssets) &&
    `${breachText(deal, facility, nowAt, valueAssets)} That value is not the cost, and falls as the lots age and the leases run off. Borrow less, repay sooner, or raise covenants.maxLtv.`
  );
}

function breachText(deal: Deal, facility: Facility, nowAt: bigint, valueAssets: bigint): string {
  return `${OPENING} the loan-to-value covenant is breached on ${dayOf(Number(nowAt))}, which traps cash: the debt of ${tokens(deal, seniorOwedAssets(facility, nowAt))} is more than ${percent(deal.covenants.maxLtvBps)} of the value after haircuts, ${tokens(deal, valueAssets)}.`;
}

function coverNote(deal: Deal, facility: Facility, date: PaymentDate, timetable: Timetable): string | false {
  const { trapDscrBps, dscrPeriods } = deal.covenants;
  const bps = Number(dscrBps(facility) ?? Infinity);
  if (facility.netAssets.length < dscrPeriods || bps >= trapDscrBps) return false;
  return [
    `${OPENING} the debt service cover (DSCR) is ${coverText(bps, "ascii")} on ${dayOf(Number(date.dueAt))}, below the covenant of ${times(trapDscrBps)}, which traps cash.`,
    `Over ${counted(dscrPeriods, "date")}, the rent after fees is ${tokens(deal, sum(facility.netAssets))} and the debt service ${tokens(deal, sum(facility.serviceAssets))}.`,
    ...causesOf(deal, date.index, timetable),
    "Borrow less, fit the repayment to the rent, or lower minDscr.",
  ].join(" ");
}

/** What lowers the rent or raises the debt service in the dates of a test. */
function causesOf(deal: Deal, lastIndex: number, { monthsOf, periodMonths }: Timetable): string[] {
  const firstIndex = lastIndex + 1 - deal.covenants.dscrPeriods;
  const counts = Array.from({ length: lastIndex + 1 }, (_, index) => monthsOf(index, Infinity));
  const monthsBefore = (index: number) => counts.slice(0, index).reduce((total, count) => total + count, 0);
  const [fromMonth, untilMonth] = [monthsBefore(firstIndex), monthsBefore(lastIndex + 1)];
  const short = counts.findLastIndex((count) => count < periodMonths);
  return applying(
    short >= firstIndex && `${dayOf(paymentAtOf(deal, short))} gets ${counted(counts[short]!, "month")} of rent.`,
    ...deal.leases.flatMap(({ lot, startMonth, months, steps, pricing }) => {
      const { name } = deal.lots[lot]!;
      const bpsIn = (month: number) =>
        steps?.findLast((step) => startMonth + step.fromMonth <= month)?.rentBps ?? 10_000;
      const leastBps = Math.min(bpsIn(fromMonth), bpsIn(untilMonth - 1));
      return applying(
        startMonth > fromMonth && `The lease of ${name} starts only after ${counted(startMonth, "month")}.`,
        startMonth + months < untilMonth && `The lease of ${name} has ended.`,
        leastBps === 0 && `The lease of ${name} has free months then.`,
        leastBps > 0 && leastBps < 10_000 && `The rent of ${name} has stepped to ${percent(leastBps)}.`,
        pricing === "Metered" && `${name} is paid for ${percent(deal.operation.allocatedBps)} of its hours.`,
      );
    }),
    ...deal.classes.map(
      ({ name, principal }) =>
        (principal === "Balloon" || principal === "Sequential") &&
        `The test counts the principal of tranche ${name} as if it were due in equal parts.`,
    ),
  );
}

/** Before a class matures, its principal is missed only if a schedule asks for it. */
function paymentNote(deal: Deal, { state, lots }: Facility, date: PaymentDate): string | false {
  for (const [place, { kind, subjectIndex }] of date.steps.entries()) {
    const [due, paid] = [date.dueAssets[place]!, date.paidAssets[place]!];
    if ((kind !== "Interest" && kind !== "Principal") || paid >= due) continue;
    const { name, principal, months } = deal.classes[subjectIndex]!;
    const isMature = date.index >= months - 1;
    if (kind === "Principal" && !isMature && (principal === "Sequential" || state in TURNS)) continue;
    const remedy =
      lots.size === 0
        ? "The lots are sold by then, so all is due. Raise the purchase price, or repay sooner."
        : isMature
          ? "The tranche matures then, so it needs a refinancing, a sale of the lots, or a lower balloon."
          : "Borrow less, or fit the dates and the repayment to the rent.";
    return `${OPENING} tranche ${name} gets ${tokens(deal, paid)} of the ${tokens(deal, due)} of ${kind.toLowerCase()} due on ${dayOf(Number(date.dueAt))}. That date has ${tokens(deal, date.netAssets)} of rent after fees. ${remedy}`;
  }
  return false;
}
