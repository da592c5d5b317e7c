import { max, minus, sum } from "../protocol/bigints.ts";
import { BPS, DAY_SEC, HOUR_SEC } from "../protocol/units.ts";
import { allCashAssets, bookValueOf, voidAuctions, type Surroundings } from "./collateral.ts";
import {
  dayOf,
  isBeforeEnforcement,
  isPurchase,
  isRunning,
  sumReceipts,
  paymentAt,
  periodOf,
  residualOf,
  seniorOwedAssets,
  type Facility,
} from "./facility.ts";
import { moveTrap } from "./payment.ts";
import { leftAfter } from "./schedule.ts";
import { isInStandstill } from "./standstill.ts";
import { basisOf, duesOf, runList } from "./steps.ts";
import type { Step } from "./types.ts";

// Facts that anyone may prove about a facility (docs/rules/deal.md §5). Each function returns whether the facts are
// enough; if not, nothing changes.

const MAX_DAY_AGE_SEC = 14n * DAY_SEC;
const RETEST_SEC = 7n * DAY_SEC;
/** How long principal may be behind its schedule, and how long lots may be idle. */
const PATIENCE_SEC = 180n * DAY_SEC;
/** Lots are idle if their rent in that time is less than 1 / `IDLE_PARTS` of their book value. */
const IDLE_PARTS = 10n;

export type CovenantTrigger = "Ltv" | "Coverage" | "Country";

/** `valueAssets` is the exit value, from an appraisal that is not stale. */
export function declareLtv(facility: Facility, nowAt: bigint, valueAssets: bigint): boolean {
  if (!isBeforeEnforcement(facility) || facility.breaches.ltvAt > 0n || !isOverLtv(facility, nowAt, valueAssets))
    return false;
  facility.breaches.ltvAt = nowAt;
  moveTrap(facility, nowAt);
  return true;
}

export function cureLtv(facility: Facility, nowAt: bigint, valueAssets: bigint): boolean {
  if (facility.breaches.ltvAt === 0n || isOverLtv(facility, nowAt, valueAssets)) return false;
  facility.breaches.ltvAt = 0n;
  moveTrap(facility, nowAt);
  return true;
}

export function isOverLtv(facility: Facility, nowAt: bigint, valueAssets: bigint): boolean {
  const { maxLtvBps } = facility.terms.covenants;
  return maxLtvBps > 0n && seniorOwedAssets(facility, nowAt) * BPS > maxLtvBps * valueAssets;
}

/**
 * Opens a breach of a lot's coverage on a day. The day must be later than the last one proven for the lot, and at most
 * two weeks ago.
 */
export function declareCoverage(
  facility: Facility,
  nowAt: bigint,
  lotId: string,
  dayAt: bigint,
  coverageBps: bigint,
): boolean {
  const { breaches, terms, lots } = facility;
  const lot = lots.get(lotId);
  if (!isTrapping(facility) || lot === undefined || breaches.coverage.has(lotId)) return false;
  if (dayAt <= lot.shownDayAt || nowAt - dayAt > MAX_DAY_AGE_SEC) return false;
  if (coverageBps >= terms.covenants.minCoverageBps) return false;
  lot.shownDayAt = dayAt;
  breaches.coverage.set(lotId, nowAt);
  moveTrap(facility, nowAt);
  return true;
}

export function cureCoverage(
  facility: Facility,
  nowAt: bigint,
  lotId: string,
  dayAt: bigint,
  coverageBps: bigint,
): boolean {
  const { breaches, terms, lots } = facility;
  const lot = lots.get(lotId);
  if (lot === undefined || !breaches.coverage.has(lotId)) return false;
  if (dayAt <= lot.shownDayAt || nowAt - dayAt > MAX_DAY_AGE_SEC) return false;
  if (coverageBps < terms.covenants.minCoverageBps) return false;
  lot.shownDayAt = dayAt;
  breaches.coverage.delete(lotId);
  moveTrap(facility, nowAt);
  return true;
}

export function declareCountry(facility: Facility, nowAt: bigint, lotId: string, isAllowed: boolean): boolean {
  if (!isTrapping(facility) || !facility.lots.has(lotId) || isAllowed) return false;
  if (facility.breaches.country.has(lotId)) return false;
  facility.breaches.country.set(lotId, nowAt);
  moveTrap(facility, nowAt);
  return true;
}

export function cureCountry(facility: Facility, nowAt: bigint, lotId: string, isAllowed: boolean): boolean {
  if (!isAllowed || !facility.breaches.country.delete(lotId)) return false;
  moveTrap(facility, nowAt);
  return true;
}

/** The day whose coverage shows that a lot's breach lasts: a week ago, but not before the day that opened it. */
export function retestDayAt({ lots }: Facility, nowAt: bigint, lotId: string): bigint {
  return max(dayOf(nowAt) * DAY_SEC - RETEST_SEC, lots.get(lotId)?.shownDayAt ?? 0n);
}

/**
 * Starts early amortisation, if the breach of a covenant stayed open too long. `isBroken` says whether a new test of
 * the covenant fails.
 */
export function declareAmortisation(
  facility: Facility,
  nowAt: bigint,
  trigger: CovenantTrigger,
  lotId: string,
  isBroken = true,
): boolean {
  const openedAt = openSince(facility, trigger, lotId);
  if (!isTrapping(facility) || openedAt === 0n || !isBroken || isInStandstill(facility, nowAt)) return false;
  if (nowAt < openedAt + facility.terms.covenants.covenantCureSec) return false;
  facility.state = "EarlyAmortisation";
  return true;
}

function openSince({ breaches }: Facility, trigger: CovenantTrigger, lotId: string): bigint {
  if (trigger === "Ltv") return breaches.ltvAt;
  if (trigger === "Coverage") return breaches.coverage.get(lotId) ?? 0n;
  return breaches.country.get(lotId) ?? 0n;
}

/**
 * The time until which a payment that a date missed can be made up. It counts from the day on which the date was run.
 */
function curableUntilAt(facility: Facility, dueAt: bigint): bigint {
  const delaySec = (facility.delayDays.get(dueAt) ?? 0n) * DAY_SEC;
  return dueAt + delaySec + facility.terms.covenants.interestCureSec;
}

/**
 * Starts enforcement, if the most senior class that is owed anything missed its interest too long ago and the cash does
 * not cover it.
 */
export function declareInterestDefault(
  facility: Facility,
  nowAt: bigint,
  classIndex: number,
  around: Surroundings = {},
): boolean {
  const { missedAt, terms, interestDueAssets } = facility.classes[classIndex]!;
  if (!isDefaultable(facility, nowAt) || terms.kind === "Residual" || missedAt === 0n) return false;
  if (!isMostSenior(facility, classIndex) || nowAt <= curableUntilAt(facility, missedAt)) return false;
  if (isCovered(facility, { kind: "Interest", subjectIndex: classIndex }, interestDueAssets, around)) return false;
  enforce(facility);
  return true;
}

/**
 * Starts enforcement, if a senior class has overdue principal that the cash does not cover, or if the residual class's
 * lots are idle. A purchase sells idle lots without a default.
 */
export function declareMaturityDefault(
  facility: Facility,
  nowAt: bigint,
  classIndex: number,
  around: Surroundings = {},
): boolean {
  if (!isDefaultable(facility, nowAt)) return false;
  if (facility.classes[classIndex]!.terms.kind === "Residual") {
    if (isPurchase(facility) || !areLotsIdle(facility, nowAt, around)) return false;
  } else {
    const overdue = overdueAssets(facility, nowAt, classIndex);
    if (overdue === 0n || isCovered(facility, { kind: "Principal", subjectIndex: classIndex }, overdue, around))
      return false;
  }
  enforce(facility);
  return true;
}

/**
 * The covenant for which the security agent may accelerate a loan in early amortisation: a low DSCR or a breach of the
 * LTV that has outlasted its cure time. Undefined if there is none, or if the cash covers the senior classes.
 * `valueAssets` is the exit value; undefined if the appraisal is stale.
 */
export function findGroundToAccelerate(
  facility: Facility,
  nowAt: bigint,
  valueAssets: bigint | undefined,
  around: Surroundings = {},
): "Dscr" | "Ltv" | undefined {
  if (isPurchase(facility) || facility.state !== "EarlyAmortisation" || isInStandstill(facility, nowAt))
    return undefined;
  if (allCashAssets(facility, around) >= seniorOwedAssets(facility, nowAt)) return undefined;
  const { coverLowAt, breaches, terms, nextIndex } = facility;
  const { covenantCureSec } = terms.covenants;
  if (coverLowAt > 0n && paymentAt(facility, nextIndex - 1) >= coverLowAt + covenantCureSec) return "Dscr";
  const hasLasted = breaches.ltvAt > 0n && nowAt >= breaches.ltvAt + covenantCureSec;
  return hasLasted && valueAssets !== undefined && isOverLtv(facility, nowAt, valueAssets) ? "Ltv" : undefined;
}

/** The security agent starts the enforcement of a loan, if it has a ground. */
export function accelerate(
  facility: Facility,
  nowAt: bigint,
  valueAssets: bigint | undefined,
  around: Surroundings = {},
): boolean {
  if (findGroundToAccelerate(facility, nowAt, valueAssets, around) === undefined) return false;
  enforce(facility);
  return true;
}

function enforce(facility: Facility): void {
  facility.state = "Enforcement";
  voidAuctions(facility);
}

function isMostSenior({ classes }: Facility, classIndex: number): boolean {
  return classes.slice(0, classIndex).every((book) => book.outstandingAssets === 0n && book.interestDueAssets === 0n);
}

/**
 * All principal of a class whose last date was run too long ago; else what is half a year behind its own schedule and
 * those of the classes above it together.
 */
function overdueAssets(facility: Facility, nowAt: bigint, classIndex: number): bigint {
  const { terms, outstandingAssets } = facility.classes[classIndex]!;
  const lastIndex = terms.termMonthCount - 1;
  if (facility.nextIndex > lastIndex && nowAt > curableUntilAt(facility, paymentAt(facility, lastIndex)))
    return outstandingAssets;
  const hasInstalments = terms.principalKind === "LevelPay" || terms.principalKind === "Scheduled";
  if (!hasInstalments || !isMostSenior(facility, classIndex)) return 0n;
  let index = facility.nextIndex - 1;
  while (index >= 0 && paymentAt(facility, index) + PATIENCE_SEC > nowAt) index--;
  if (index < 0) return 0n;
  const scheduled = facility.classes.slice(0, classIndex + 1).map(({ schedule }) => leftAfter(schedule, index));
  return minus(outstandingAssets, sum(scheduled));
}

/** Whether the lots have earned next to nothing for half a year, in which only the residual class was owed anything. */
function areLotsIdle(facility: Facility, nowAt: bigint, around: Surroundings): boolean {
  const { waiting = [], stalledAssets = 0n } = around;
  if (facility.repaidAt === 0n || nowAt < facility.repaidAt + PATIENCE_SEC) return false;
  if (residualOf(facility).outstandingAssets <= allCashAssets(facility, around) + stalledAssets) return false;
  const fromAt = nowAt - PATIENCE_SEC - BigInt(facility.terms.cutOffDayCount ?? 0) * DAY_SEC;
  const recent = [...facility.rents, ...waiting].filter(({ dayIndex }) => dayIndex > dayOf(fromAt));
  const books = [...facility.lots].map(([lotId, { isBought }]) =>
    isBought ? 0n : bookValueOf(facility, lotId, around),
  );
  return sumReceipts(recent, "rent") * IDLE_PARTS < sum(books);
}

/** Whether all cash, whatever its day, pays what a step is owed, after what the list pays and keeps above that step. */
function isCovered(facility: Facility, own: Step, owedAssets: bigint, around: Surroundings): boolean {
  const { waiting = [], stalledAssets = 0n } = around;
  const { nextIndex, receipts, reserveAssets, trappedAssets } = facility;
  // Schedules count as of the last date, the reserve as of the next one.
  const basis = basisOf(facility, nextIndex, paymentAt(facility, nextIndex), nextIndex - 1);
  const dues = duesOf(facility, basis);
  const listAssets = sumReceipts([...receipts, ...waiting], "rent") + stalledAssets + reserveAssets + trappedAssets;
  const { paidAssets, keptAssets } = runList(facility, dues, listAssets, basis);
  const place = dues.steps.findIndex(
    ({ kind, subjectIndex }) => kind === own.kind && subjectIndex === own.subjectIndex,
  );
  const above = dues.steps
    .slice(0, place)
    .map(({ kind }, at) => (kind === "Reserve" ? paidAssets : dues.dueAssets)[at]!);
  const isKeptAbove = dues.steps.findIndex(({ kind }) => kind === "Principal") <= place;
  return allCashAssets(facility, around) + stalledAssets >= owedAssets + sum(above) + (isKeptAbove ? keptAssets : 0n);
}

/**
 * Sets the margin of the current interest period by the PUE of all lots over the period before. This can be done only
 * once per period.
 */
export function showPue(facility: Facility, nowAt: bigint, pueE4: bigint): boolean {
  const { ratchet } = facility.terms;
  if (!isRunning(facility) || facility.nextIndex === 0 || ratchet.length === 0) return false;
  if (facility.shownMarginBps !== undefined || nowAt >= paymentAt(facility, facility.nextIndex)) return false;
  const row = ratchet.find(({ maxPueE4 }) => pueE4 <= maxPueE4) ?? ratchet[ratchet.length - 1]!;
  facility.shownMarginBps = row.marginBps;
  return true;
}

/** The hours over which the PUE of the period before is measured. */
export function pueHours(facility: Facility): { fromAt: bigint; untilAt: bigint } {
  const { fromAt, untilAt } = periodOf(facility, facility.nextIndex - 1);
  return { fromAt: fromAt - (fromAt % HOUR_SEC), untilAt: untilAt - (untilAt % HOUR_SEC) };
}

function isTrapping({ state }: Facility): boolean {
  return state === "Performing" || state === "CashTrap";
}

function isDefaultable(facility: Facility, nowAt: bigint): boolean {
  return isBeforeEnforcement(facility) && !isInStandstill(facility, nowAt);
}
