import { max, min, sum } from "../protocol/bigints.ts";
import type { CoursePoint, EquityOutcome, EquityOutcomes, Stop } from "../schemas/outcomes.ts";
import { committedRent } from "./committedRent.ts";
import { classOwedAtExit } from "./earlyExit.ts";
import {
  drawnAt,
  largestLesseeOf,
  openRunOff,
  runDate,
  runOff,
  stressedLots,
  type LotAhead,
  type RunOff,
} from "./equityOutcomes.ts";
import { accruedAssets, type Facility } from "./facility.ts";
import { leaseRents, type Letting } from "./financing/rents.ts";
import { begunCount } from "./lease.ts";
import { PREMISES, SALE_SEC } from "./premises.ts";

// What becomes of a facility's debt if its rent stops: today, at the first exit, or on any later payment date.

export interface LeavableLot extends LotAhead {
  readonly letting: Letting | undefined;
  /** The monthly rent that is assumed for a lease by the hour. */
  readonly assumedAssets?: bigint;
}

type Forecast = Required<
  Pick<EquityOutcomes, "outcomes" | "defaultLossAssets" | "stops" | "course" | "forcedSale" | "seniorPayments">
>;

const STOPS_AT_ONCE = ["Default", "Downturn"] as const;

/** Runs each scenario once. A loan shows no payments to its equity, which is its borrower, whose return is the hardware. */
export function forecastOf(
  facility: Facility,
  lots: readonly LeavableLot[],
  nowAt: bigint,
  paidAssets: bigint,
  isLoan: boolean,
): Forecast {
  const open = (scenario: EquityOutcome["scenario"], of: readonly LotAhead[] = lots) =>
    openRunOff(facility, stressedLots(scenario, of, nowAt), nowAt, paidAssets);
  const runs = { Base: open("Base"), Default: open("Default"), Downturn: open("Downturn") };
  const stops = STOPS_AT_ONCE.map((scenario) => stopOf(scenario, runs[scenario], isLoan));
  // All rent stops in the downturn, so its run tells how long the reserve and the cure times put off a sale.
  const soldAt = runs.Downturn.sale?.soldAt ?? nowAt + SALE_SEC;
  const course = courseOf(runs.Base, soldAt - nowAt);
  const exit = facility.state === "Enforcement" ? undefined : firstExitOf(lots, nowAt);
  if (exit !== undefined)
    stops.unshift({
      ...stopOf("Leaving", open("Base", exit.lots), isLoan),
      stopAt: String(exit.exitAt),
      classOwedAssets: classOwedAtExit(course, exit.exitAt, facility.terms.cutOffDayCount ?? 0),
      feeAssets: String(exit.feeAssets),
    });
  const all = isLoan ? [] : Object.entries({ Strong: open("Strong"), ...runs });
  return {
    outcomes: all.map(([scenario, run]) => ({ scenario: scenario as EquityOutcome["scenario"], ...runOff(run) })),
    defaultLossAssets: runOff(runs.Default).classLossAssets,
    stops,
    course,
    seniorPayments: {
      Base: listSeniorPayments(runs.Base),
      Default: listSeniorPayments(runs.Default),
      Downturn: listSeniorPayments(runs.Downturn),
    },
    forcedSale: {
      soldAt: String(soldAt),
      lots: lots.map((lot) => ({
        lotId: lot.lotId,
        bookAssets: String(bookOf(lot, nowAt)),
        saleAssets: String(bidOf(lot, soldAt)),
      })),
    },
  };
}

/**
 * The same stops for a facility that draws only at `startAt`. They can lose more: the reserve has less interest to pay,
 * so it lasts longer and puts off the sale.
 */
export function stopsFrom(facility: Facility, lots: readonly LotAhead[], startAt: bigint, isLoan: boolean): Stop[] {
  return STOPS_AT_ONCE.map((scenario) => {
    const run = openRunOff(facility, stressedLots(scenario, drawnAt(lots, startAt), startAt), startAt, 0n);
    return stopOf(scenario, run, isLoan);
  });
}

/** Takes a run from its start to its end. */
function stopOf(scenario: Stop["scenario"], run: RunOff, isLoan: boolean): Stop {
  return {
    scenario,
    stopAt: String(run.nowAt),
    ...runOff(run),
    ...(isLoan && { payments: [] }),
    classOwedAssets: [],
    feeAssets: "0",
    sale: run.sale ? { ...run.sale, soldAt: String(run.sale.soldAt), assets: String(run.sale.assets) } : null,
  };
}

function listSeniorPayments(run: RunOff): EquityOutcome["payments"] {
  runOff(run);
  return run.seniorPayments;
}

function bookOf({ bookAt }: LotAhead, timeAt: bigint): bigint {
  return BigInt(Math.floor(bookAt(timeAt)));
}

function bidOf({ bookAt }: LotAhead, timeAt: bigint): bigint {
  return BigInt(Math.floor(bookAt(timeAt) * PREMISES.Default.bid));
}

/** Runs the base case, and notes debt and collateral after each date. Each point's sale ends `delaySec` after it. */
function courseOf(run: RunOff, delaySec: bigint): CoursePoint[] {
  const { facility } = run;
  const noted = (lots: readonly LotAhead[]): CoursePoint => {
    const owed = facility.classes
      .slice(0, -1)
      .map(
        (book, index) => book.outstandingAssets + book.interestDueAssets + accruedAssets(facility, index, run.nowAt),
      );
    return {
      at: String(run.nowAt),
      classOwedAssets: owed.map(String),
      bookAssets: String(sum(lots.map((lot) => bookOf(lot, run.nowAt)))),
      saleAssets: String(sum(lots.map((lot) => bidOf(lot, run.nowAt + delaySec)))),
      reserveAssets: String(facility.reserveAssets),
    };
  };
  const course = [noted(run.lots)];
  while (!run.isOver && facility.lots.size > 0) {
    const pledged = run.lots.filter(({ lotId }) => facility.lots.has(lotId));
    runDate(run);
    if (run.sale?.isForced && facility.state === "Enforcement") break;
    course.push(noted(pledged));
  }
  return course;
}

/** The lots after the largest lessee has left each lease as early as it may. Undefined if it can leave none early. */
function firstExitOf(lots: readonly LeavableLot[], nowAt: bigint) {
  const { lessee } = largestLesseeOf(lots);
  const left = lots.map((lot) => (lot.lessee === lessee ? leftEarly(lot, nowAt) : undefined));
  const exits = left.filter((lot) => lot !== undefined);
  if (exits.length === 0) return undefined;
  return {
    lots: lots.map((lot, place) => left[place] ?? lot),
    exitAt: exits.map(({ leasedUntilAt }) => leasedUntilAt).reduce(min),
    feeAssets: sum(exits.map(({ feeAssets }) => feeAssets)),
  };
}

/** A lot whose lessee gives notice for its first exit. The fee is invoiced with the notice. */
function leftEarly(lot: LeavableLot, nowAt: bigint) {
  const { letting } = lot;
  const exit = letting && committedRent(letting, nowAt).exit;
  if (!exit) return undefined;
  const { at: exitAt, feeAssets } = exit;
  const paidAt = max(nowAt, exitAt - letting.terms.exit.noticeSec) + letting.dueSec;
  const rents = [
    ...lot.rents.filter(({ periodEndAt }) => periodEndAt === undefined),
    ...leaseRents({ ...letting, endAt: exitAt, periodCount: begunCount(letting, exitAt) }, nowAt, lot.assumedAssets),
    { belongsAt: paidAt, paidAt, assets: feeAssets, isFee: true },
  ];
  return { ...lot, rents, leasedUntilAt: exitAt, optionAssets: 0n, feeAssets };
}
