import { BPS, DAY_SEC, HOUR_SEC } from "../protocol/units.ts";
import { cashAssets, isRunning, paymentAt, periodOf, seniorOwedAssets, type Facility } from "./facility.ts";
import { isCovered, moveTrap } from "./payment.ts";
import { minus } from "./waterfall.ts";

// Facts that anyone may prove about a facility (docs/rules/deal.md §5). Each function returns whether the facts are
// enough; if not, nothing changes.

const MAX_DAY_AGE_SEC = 14n * DAY_SEC;

export type CovenantTrigger = "Ltv" | "Coverage" | "Country";

/** `valueAssets` is the value from an appraisal that is not stale. */
export function declareLtv(facility: Facility, nowAt: bigint, valueAssets: bigint): boolean {
  if (!isTrapping(facility) || facility.breaches.ltvAt > 0n || !isOverLtv(facility, nowAt, valueAssets)) return false;
  facility.breaches.ltvAt = nowAt;
  moveTrap(facility, nowAt);
  return true;
}

/**
 * `comingAssets` is the rent that waits in the leases or is owed. The value includes it, but it does not count for the
 * cure, because it is paid out as soon as it arrives.
 */
export function cureLtv(facility: Facility, nowAt: bigint, valueAssets: bigint, comingAssets = 0n): boolean {
  const saleAssets = facility.receipts.reduce((sum, receipt) => sum + receipt.saleAssets, 0n);
  const passingAssets = minus(facility.collectionsAssets, saleAssets) + comingAssets;
  const isOver = isOverLtv(facility, nowAt, minus(valueAssets, passingAssets));
  if (facility.breaches.ltvAt === 0n || isOver) return false;
  facility.breaches.ltvAt = 0n;
  moveTrap(facility, nowAt);
  return true;
}

function isOverLtv(facility: Facility, nowAt: bigint, valueAssets: bigint): boolean {
  const { maxLtvBps } = facility.terms.covenants;
  // Trapped cash does not count, because it is paid out once the breach is cured.
  const lasting = minus(valueAssets, facility.trappedAssets);
  return maxLtvBps > 0n && seniorOwedAssets(facility, nowAt) * BPS > maxLtvBps * lasting;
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

/** Starts early amortisation, if the breach of a covenant stayed open too long. */
export function declareAmortisation(
  facility: Facility,
  nowAt: bigint,
  trigger: CovenantTrigger,
  lotId: string,
): boolean {
  const openedAt = openSince(facility, trigger, lotId);
  if (!isTrapping(facility) || openedAt === 0n) return false;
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
  waitingAssets = 0n,
): boolean {
  const { missedAt, terms } = facility.classes[classIndex]!;
  if (!isDefaultable(facility) || terms.kind === "Residual" || missedAt === 0n) return false;
  const isMostSenior = facility.classes
    .slice(0, classIndex)
    .every(({ outstandingAssets, interestDueAssets }) => outstandingAssets === 0n && interestDueAssets === 0n);
  if (!isMostSenior || nowAt <= curableUntilAt(facility, missedAt)) return false;
  if (isCovered(facility, "Interest", classIndex, cashAssets(facility) + waitingAssets)) return false;
  facility.state = "Enforcement";
  return true;
}

/**
 * Starts enforcement, if a senior class is still outstanding too long after the last date of its term and the cash does
 * not cover it. That date must have been run.
 */
export function declareMaturityDefault(
  facility: Facility,
  nowAt: bigint,
  classIndex: number,
  waitingAssets = 0n,
): boolean {
  const { terms, outstandingAssets } = facility.classes[classIndex]!;
  if (!isDefaultable(facility) || terms.kind === "Residual" || outstandingAssets === 0n) return false;
  const lastIndex = terms.termMonthCount - 1;
  if (facility.nextIndex <= lastIndex) return false;
  if (nowAt <= curableUntilAt(facility, paymentAt(facility, lastIndex))) return false;
  if (isCovered(facility, "Principal", classIndex, cashAssets(facility) + waitingAssets)) return false;
  facility.state = "Enforcement";
  return true;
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

function isDefaultable(facility: Facility): boolean {
  return isRunning(facility) && facility.state !== "Enforcement";
}
