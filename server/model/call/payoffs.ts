import { max, min, sum } from "../../protocol/bigints.ts";
import type { Payoff } from "../../schemas/outcomes.ts";
import { close, redeem, redemptionPrice } from "../enforcement.ts";
import { openRunOff, paidToEquity, runDate, type LotAhead, type RunOff } from "../equityOutcomes.ts";
import { cloneFacility, paymentAt, type Facility } from "../facility.ts";
import { INVOICE_SEC } from "../financing/rents.ts";
import { BID_SHARE } from "../risk/bids.ts";
import { declareCountry } from "../triggers.ts";
import type { PayoffValue } from "./payoffValue.ts";

// The payoffs with which the sponsor of a callable purchase can leave its equity the least (docs/reference/methods.md).
//
// A cash trap from now on delays every payment and saves no interest, so it lowers the yield most. Early amortisation
// lowers the price's floor, and saves the least interest if it comes last.
//
// A table of call prices counts only on lots with firm rent. The operator can take any other lot below the table, by a
// casualty release or an auction, and stop its rent without a default.

export interface CallableLot extends LotAhead {
  readonly payoffValueAt: PayoffValue;
  /** It has a listed take-or-pay lease. */
  readonly hasFirmRent: boolean;
}

/** The payoffs that can be the worst at some price of the equity, the lowest sum first. All rent is paid as agreed. */
export function cheapestPayoffs(
  facility: Facility,
  lots: readonly CallableLot[],
  nowAt: bigint,
  paidAssets = paidToEquity(facility),
): Payoff[] {
  const bidFor = lots.map((lot) => ({ ...lot, bidAt: (timeAt: bigint) => lot.bookAt(timeAt) * BID_SHARE }));
  const curedAt = facility.state === "CashTrap" ? nowAt : nowAt + facility.terms.covenants.covenantCureSec;
  const mayAmortise = (run: RunOff) => run.facility.state === "CashTrap" && nextDateAt(run) >= curedAt;
  const terms = { ...facility.terms, ownership: "purchase" } as const;
  const open = () => openRunOff({ ...facility, terms }, bidFor, nowAt, paidAssets);
  const priceOf = createPricer(lots);
  /** The payoffs before the next date, and those after it if it amortises early. */
  const tried = (run: RunOff) =>
    [run, ...(mayAmortise(run) ? [amortisedOnce(run)] : [])].flatMap((one) => payoffsBeforeNextDate(one, priceOf));

  const payoffs: Payoff[] = [];
  for (const breach of ["none", "trap", "amortisation"]) {
    const run = open();
    if (breach !== "none") trap(run);
    while (isCallable(run)) {
      payoffs.push(...tried(run));
      if (breach === "amortisation" && mayAmortise(run)) run.facility.state = "EarlyAmortisation";
      runDate(run);
    }
  }

  // Cash beyond what lowers the floor only saves interest. So the trap is put off while that lowers the least sum.
  let kept = undominated(payoffs);
  for (const honest = open(); kept[0] !== undefined && isCallable(honest);) {
    const [least, untilAt] = [kept[0], BigInt(kept[0].payoffAt)];
    runDate(honest);
    const run = copyOf(honest);
    const later: Payoff[] = [];
    trap(run);
    while (isCallable(run) && run.nowAt <= untilAt) {
      if (paymentAt(run.facility, run.facility.nextIndex + 1) > untilAt) later.push(...tried(run));
      runDate(run);
    }
    kept = undominated([...kept, ...later]);
    if (kept[0] === least) break;
  }
  return kept;
}

function isCallable({ isOver, facility }: RunOff): boolean {
  return !isOver && facility.state !== "Enforcement";
}

function trap({ facility, nowAt }: RunOff): void {
  for (const lotId of facility.lots.keys()) declareCountry(facility, nowAt, lotId, false);
}

function copyOf(run: RunOff): RunOff {
  return { ...run, facility: cloneFacility(run.facility), salesAt: new Map(run.salesAt) };
}

/** Prices a payoff of the pledged lots. All runs ask for the same times, so each value is computed once. */
function createPricer(lots: readonly CallableLot[]) {
  const firmIds = new Set(lots.filter(({ hasFirmRent }) => hasFirmRent).map(({ lotId }) => lotId));
  const known = new Map<string, number[]>();
  return (facility: Facility, timeAt: bigint, invoicedUntilAt: bigint): bigint => {
    const key = `${timeAt} ${invoicedUntilAt}`;
    const values = known.get(key) ?? lots.map((lot) => lot.payoffValueAt(timeAt, invoicedUntilAt));
    known.set(key, values);
    const pledged = values.filter((_, place) => facility.lots.has(lots[place]!.lotId));
    const valueAssets = BigInt(Math.floor(pledged.reduce((total, value) => total + value, 0)));
    const firmLots = new Map([...facility.lots].filter(([lotId]) => firmIds.has(lotId)));
    return redemptionPrice({ ...facility, lots: firmLots }, timeAt, valueAssets);
  };
}

function nextDateAt({ facility }: RunOff): bigint {
  return paymentAt(facility, facility.nextIndex);
}

/** A copy of a run after one more date, on which the trapped cash repays debt. */
function amortisedOnce(run: RunOff): RunOff {
  const copy = copyOf(run);
  copy.facility.state = "EarlyAmortisation";
  runDate(copy);
  return copy;
}

/**
 * The equity's part of a payoff falls as interest accrues and the lots age, until an invoice or a date changes it. So a
 * payoff is tried at the last moment before each of these. The rent of a period that is not invoiced goes to the operator.
 */
function payoffsBeforeNextDate(run: RunOff, priceOf: ReturnType<typeof createPricer>): Payoff[] {
  const { facility } = run;
  const { state } = facility;
  const [fromAt, untilAt] = [max(run.nowAt, facility.terms.callableAt), nextDateAt(run) - 1n];
  if (state !== "Performing" && state !== "CashTrap" && state !== "EarlyAmortisation") return [];
  if (fromAt > untilAt || facility.lots.size === 0) return [];
  const ended = run.coming.filter(({ periodEndAt = 0n }) => periodEndAt <= untilAt);
  const invoicesAt = ended.map(({ periodEndAt = 0n }) => min(periodEndAt + INVOICE_SEC, untilAt));
  return [...new Set([...invoicesAt.filter((at) => at >= fromAt), untilAt])].map((payoffAt) => {
    const invoicedUntilAt = max(run.usedUntilAt, payoffAt - INVOICE_SEC - 1n);
    const invoiced = ended.filter(({ periodEndAt = 0n }) => periodEndAt <= invoicedUntilAt);
    const priceAssets = priceOf(facility, payoffAt, invoicedUntilAt);
    // Once it is priced, a payoff reads neither the lots nor past rent, which are costly to copy.
    const called = cloneFacility({ ...facility, lots: new Map(), drawnAssets: new Map(), rents: [] });
    redeem(called, payoffAt, priceAssets);
    const closedAt = invoiced.map(({ paidAt }) => paidAt).reduce(max, payoffAt);
    close(called, closedAt, sum(invoiced.map(({ assets }) => assets)));
    const last = { dueAt: String(closedAt), assets: String(paidToEquity(called) - run.paidAssets) };
    return { payoffAt: String(payoffAt), state, payments: [...run.payments, last] };
  });
}

/** Leaves out each payoff that has, at all times, paid at least as much as another one. */
function undominated(payoffs: readonly Payoff[]): Payoff[] {
  const courses = payoffs.map((payoff) => {
    let total = 0n;
    const sums = payoff.payments.map(({ dueAt, assets }) => ({ at: Number(dueAt), total: (total += BigInt(assets)) }));
    return { payoff, sums, total };
  });
  type Course = (typeof courses)[number];
  const isBehind = (one: Course, other: Course) => {
    let place = -1;
    return one.sums.every(({ at, total }) => {
      while ((other.sums[place + 1]?.at ?? Infinity) <= at) place++;
      return total <= (other.sums[place]?.total ?? 0n);
    });
  };
  let kept: Course[] = [];
  for (const course of courses.sort((one, other) => Number(one.total - other.total)))
    if (!kept.some((one) => isBehind(one, course)))
      kept = [...kept.filter((one) => one.total < course.total || !isBehind(course, one)), course];
  return kept.map(({ payoff }) => payoff);
}
