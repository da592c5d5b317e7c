import { minus, sum } from "../../protocol/bigints.ts";
import { assetsOf, decimalOf } from "../dealFigures.ts";
import { DATE_FIELDS, isMonthly, type Timetable } from "./dates.ts";
import type { Written } from "./fields.ts";
import { interestOf } from "./interest.ts";
import { withLevelTable } from "./levelTable.ts";
import type { Reading } from "./reading.ts";
import type { DealClass } from "./types.ts";

// The senior classes of a deal file.

const [MAX_SENIOR_COUNT, MAX_DATE_COUNT] = [7, 120];
/** What the symbol of the residual class ends in. */
export const RESIDUAL_SYMBOL = "RES";

export function seniorsOf(file: Written, timetable: Timetable, termMonths: number, reading: Reading): DealClass[] {
  const names = [RESIDUAL_SYMBOL, "RESIDUAL"];
  const seniors = file.classes.flatMap((written, index) => {
    const path = `/classes/${index}`;
    if (written.residual === true) {
      reading.demand(index === file.classes.length - 1, `${path}/residual`, "is possible only for the last tranche");
      for (const key of Object.keys(written).filter((one) => !["name", "target", "residual"].includes(one)))
        reading.refuse(`${path}/${key}`, "the equity gets what is left, and has only a name and a principal");
      return [];
    }
    reading.demandOne(`${path}/termMonths`, `${path}/months`);
    const term = written.termMonths ?? written.months ?? termMonths;
    const hasTerm = (written.termMonths ?? file.termMonths) !== undefined;
    const tabledCount = file.paymentDates && (written.months ?? (hasTerm ? undefined : file.paymentDates.length));
    const one = seniorOf(file, index, tabledCount ?? timetable.countOf(term), reading);
    const rule = 'must differ from the other tranches and from Residual; mark the equity with "residual": true';
    reading.demand(!names.includes(one.name.toUpperCase()), `${path}/name`, rule, ["residual"]);
    names.push(one.name.toUpperCase());
    checkRepayment(one, path, reading);
    if (one.principal !== "LevelPay" || one.months > MAX_DATE_COUNT) return one;
    const tabled = { ...one, ...(assetsOf(one.balloon ?? "0") > 0n && { scheduleBalloon: one.balloon! }) };
    const earlyCount = reading.repaysBeforeRent ? 0 : countBeforeRent(one.months, timetable);
    if (written.amortisation === "Linear") return withLinearTable(tabled, earlyCount);
    const paidMonths = paidMonthsOf(one.months, tabledCount === undefined ? term : termMonths, timetable, reading);
    paidMonths.fill(0, 0, earlyCount);
    if (isLevelOnChain(one, file, timetable) && paidMonths.every((months) => months === 1)) return one;
    return withLevelTable(tabled, timetable.dates, paidMonths, timetable.periodMonths);
  });
  const isCounted = seniors.length >= 1 && seniors.length <= MAX_SENIOR_COUNT;
  reading.demand(isCounted, "/classes", `must have 1 to ${MAX_SENIOR_COUNT} senior tranches`, ["residual"]);
  return seniors;
}

function seniorOf(file: Written, index: number, dateCount: number, reading: Reading): DealClass {
  const path = `/classes/${index}`;
  const written = file.classes[index]!;
  const { amortisation, termMonths, residual, floating, couponBps = 0, ...kept } = written;
  const { schedule } = written;
  reading.demand(
    "couponBps" in written,
    `${path}/couponBps`,
    'a senior tranche needs its yearly interest, like "4.5%"',
    ["residual"],
  );
  const isSpread = reading.writtenPath(`${path}/couponBps`).includes("spread");
  reading.demand(!isSpread || floating !== undefined, `${path}/floating`, 'a spread needs its index, like "SOFR"');
  if (floating !== undefined) {
    const { floorBps, capBps } = floating;
    reading.demand(floorBps <= capBps, `${path}/floating/floorBps`, `must not be above the cap of ${capBps / 100}%`, [
      "capBps",
    ]);
    reading.demand(capBps + couponBps <= 10_000, `${path}/floating/capBps`, "must be at most 100% less the spread");
  }
  // A linear tranche is checked like a level one, and then gets its table.
  const principal = amortisation === "Linear" ? "LevelPay" : amortisation;
  return {
    name: String.fromCharCode(65 + index),
    ...kept,
    couponBps,
    principal: principal ?? (schedule ? "Scheduled" : reading.assume(`${path}/amortisation`, "LevelPay")),
    ...interestOf(file, index, reading),
    months: dateCount,
    callPremiumBps: kept.callPremiumBps ?? reading.assume(`${path}/callPremiumBps`, 0),
  };
}

/** The number of first dates that come before the first month's rent, and so pay only interest. The last date never does. */
function countBeforeRent(dateCount: number, { monthsOf }: Timetable): number {
  let count = 0;
  while (count < dateCount - 1 && monthsOf(count, Infinity) === 0) count++;
  return count;
}

/** Equal instalments after `earlyCount` dates. The last one also has the balloon, and what rounding has left. */
function withLinearTable({ balloon = "0", ...one }: DealClass, earlyCount: number): DealClass {
  const count = Math.max(1, one.months);
  const assets = minus(assetsOf(one.target), assetsOf(balloon)) / BigInt(count - earlyCount);
  const parts = Array.from({ length: count - 1 }, (_, index) => (index < earlyCount ? 0n : assets));
  return { ...one, principal: "Scheduled", schedule: [...parts, assetsOf(one.target) - sum(parts)].map(decimalOf) };
}

function checkRepayment(one: DealClass, path: string, reading: Reading): void {
  const { principal, target, balloon = "0", schedule, scheduleBalloon, levelPayment, months } = one;
  const demand = (isSound: boolean, key: string, rule: string, needs: string[] = []) =>
    reading.demand(isSound, `${path}/${key}`, rule, ["amortisation", ...needs]);
  demand(
    months <= MAX_DATE_COUNT,
    "termMonths",
    `must give at most ${MAX_DATE_COUNT} dates, not ${months}`,
    DATE_FIELDS,
  );
  demand(assetsOf(balloon) <= assetsOf(target), "balloon", "must not be above the target", ["target"]);
  demand(
    assetsOf(balloon) === 0n || principal === "LevelPay",
    "balloon",
    "is possible only with principal LevelPay or Linear",
  );
  if (principal === "Scheduled") {
    demand(schedule?.length === months, "schedule", `must have ${months} entries, one for each date`, DATE_FIELDS);
    demand(schedule?.some((part) => assetsOf(part) > 0n) ?? true, "schedule", "must have an entry above zero");
    demand(assetsOf(scheduleBalloon ?? "0") <= assetsOf(target), "scheduleBalloon", "must not be above the target", [
      "target",
    ]);
  } else {
    demand(scheduleBalloon === undefined, "scheduleBalloon", "needs a schedule; otherwise write balloon");
    demand(schedule === undefined, "schedule", "must have no entries unless the tranche is Scheduled");
    demand(levelPayment === undefined, "levelPayment", "is computed; leave it out");
  }
}

/** Whether the contracts' own level payment fits. It takes every period for a month at a fixed rate. */
function isLevelOnChain({ floating, dayCount }: DealClass, file: Written, { dates }: Timetable): boolean {
  const { startOn, paymentDates = [] } = dates;
  const hasOddStart = file.paymentDates === undefined && !isMonthly([startOn, ...paymentDates.slice(0, 1)]);
  return floating === undefined && dayCount !== "actual/365" && isMonthly(paymentDates) && !hasOddStart;
}

/** The months of a level payment that each date pays: as many as it has of rent, but at most a period's at either end. */
function paidMonthsOf(
  dateCount: number,
  termMonths: number,
  { periodMonths, monthsOf }: Timetable,
  { isOlder }: Reading,
): number[] {
  return Array.from({ length: dateCount }, (_, index) => {
    const months = isOlder ? periodMonths : monthsOf(index, Infinity);
    const isEnd = index === 0 || (index === dateCount - 1 && months > 0);
    return isEnd ? Math.min(Math.max(monthsOf(index, termMonths), 1), periodMonths) : months;
  });
}
