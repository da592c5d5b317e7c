import { max, min, sum } from "../protocol/bigints.ts";
import { BPS, DAY_SEC } from "../protocol/units.ts";
import { EQUITY_SCENARIOS, type EquityOutcome } from "../schemas/outcomes.ts";
import { RUN_LAG_SEC } from "./dealTerms.ts";
import { leave, payLast, KEPT_PRICE_BPS, releaseLot } from "./enforcement.ts";
import * as model from "./facility.ts";
import type { Letting, Rent } from "./financing/rents.ts";
import { periodStartAt, rentAt } from "./lease.ts";
import { distribute } from "./payment.ts";
import { PREMISES, SALE_SEC } from "./premises.ts";
import { meetsBidAt } from "./risk/bids.ts";
import { OPERATOR } from "./risk/sales.ts";
import { AGENT_SEC, isWorthKeeping } from "./securityAgent.ts";
import { accelerate, declareInterestDefault, declareMaturityDefault, findGroundToAccelerate } from "./triggers.ts";

// Runs a facility from its present state to its end, and notes what each tranche gets or loses (docs/reference/methods.md).

/** A rent, or the fee for an early exit, which the facility books as a price. */
type Income = Rent & { readonly isFee?: boolean };

/** A pledged lot with the rent that it is still to bring. */
export interface LotAhead {
  readonly lotId: string;
  readonly lessee: string | undefined;
  readonly rents: readonly Income[];
  /** The end of its lease; now if it has none. */
  readonly leasedUntilAt: bigint;
  /** The facility lists that lease, so an auction's floor counts its rent. */
  readonly isListed?: boolean;
  /** What the lessee's purchase option brings beyond the rents; 0 if there is none. */
  readonly optionAssets: bigint;
  /** It has no effect, because `bookAt` knows the age. */
  readonly commissionedAt?: bigint;
  /** Its book value at a time, in base units. */
  readonly bookAt: (timeAt: bigint) => number;
}

type StressedLot = LotAhead & { readonly bidAt: (timeAt: bigint) => number };

/** Outside enforcement, a lot is sold after at most this many auctions. */
const MAX_AUCTION_COUNT = 12;
/** More than the longest table of dates, and the longest lease after it. */
const MAX_DATE_COUNT = 900;

/** `paidAssets` is what the equity has really been paid so far. A facility that was started for the forecast has paid more. */
export function equityOutcomes(
  facility: model.Facility,
  lots: readonly LotAhead[],
  nowAt: bigint,
  paidAssets = paidToEquity(facility),
): EquityOutcome[] {
  return EQUITY_SCENARIOS.map((scenario) => ({
    scenario,
    ...runOff(openRunOff(facility, stressedLots(scenario, lots, nowAt), nowAt, paidAssets)),
  }));
}

/** The lots with the rent and the prices of a scenario. */
export function stressedLots(
  scenario: EquityOutcome["scenario"],
  lots: readonly LotAhead[],
  nowAt: bigint,
): StressedLot[] {
  const { stopping, resale, bid } = PREMISES[scenario];
  const largest = stopping === "largest" ? largestLesseeOf(lots).lessee : undefined;
  return lots.map((lot) => ({
    ...lot,
    bookAt: (timeAt: bigint) => lot.bookAt(timeAt) * resale,
    bidAt: (timeAt: bigint) => lot.bookAt(timeAt) * resale * bid,
    ...((stopping === "all" || (stopping === "largest" && lot.lessee === largest)) && {
      rents: [],
      optionAssets: 0n,
      leasedUntilAt: min(lot.leasedUntilAt, nowAt + SALE_SEC),
    }),
  }));
}

/** The lessee with the most rent still to pay, and its part of all that rent. */
export function largestLesseeOf(lots: readonly Pick<LotAhead, "lessee" | "rents">[]) {
  const byLessee = Map.groupBy(lots, ({ lessee }) => lessee);
  const rents = [...byLessee.values()].map((own) => sum(own.flatMap((lot) => lot.rents.map(({ assets }) => assets))));
  const mostAssets = rents.reduce(max, 0n);
  return {
    lessee: [...byLessee.keys()][rents.indexOf(mostAssets)],
    rentBps: Number((mostAssets * BPS) / max(1n, sum(rents))),
  };
}

/** The lots of a facility that draws only at `startAt`. Earlier rent stays the operator's. */
export function drawnAt(lots: readonly LotAhead[], startAt: bigint): LotAhead[] {
  return lots.map((lot) => ({ ...lot, rents: lot.rents.filter(({ periodEndAt = 0n }) => periodEndAt > startAt) }));
}

/** The equity's payments in the base case, for a facility that draws only at `startAt`. */
export function basePaymentsFrom(
  facility: model.Facility,
  lots: readonly LotAhead[],
  startAt: bigint,
): EquityOutcome["payments"] {
  return runOff(openRunOff(facility, stressedLots("Base", drawnAt(lots, startAt), startAt), startAt, 0n)).payments;
}

/** When a lot is sold outside enforcement. Its first auction ends at its book value, and each further one falls lower. */
function saleAt({ bookAt, bidAt }: StressedLot, offeredAt: bigint, { terms }: model.Facility): bigint {
  const durationSec = Number(terms.auction.durationSec);
  let [startedAt, start] = [Number(offeredAt) + durationSec, bookAt(offeredAt)];
  for (let count = 1; count < MAX_AUCTION_COUNT; count++) {
    const kept = (start * Number(KEPT_PRICE_BPS)) / 10_000;
    const floor = terms.lacksAgentPowers ? kept : Math.min(kept, bookAt(BigInt(startedAt)));
    const soldAt = meetsBidAt({ startedAt, durationSec, start, floor }, (at) => bidAt(BigInt(at)));
    if (soldAt < Infinity) return BigInt(soldAt);
    [startedAt, start] = [startedAt + durationSec, floor];
  }
  return BigInt(startedAt);
}

/** The price of a purchase option, less the last rent if the lessee can still save that by buying a month early. */
export function netOptionAssets(lease: Letting, nowAt: bigint): bigint {
  const { purchaseAssets, minPeriodCount } = lease.terms.exit;
  const last = lease.periodCount - 1;
  const savesRent = lease.isFixed && minPeriodCount <= last && nowAt <= periodStartAt(lease, last);
  return purchaseAssets > 0n && savesRent ? max(1n, purchaseAssets - rentAt(lease, last)) : purchaseAssets;
}

export function paidToEquity(facility: model.Facility): bigint {
  return sumPaid(model.residualOf(facility));
}

function sumPaid({ interestPaidAssets, principalPaidAssets }: model.Facility["classes"][number]): bigint {
  return interestPaidAssets + principalPaidAssets;
}

/** A facility on the way to its end, between two payment dates. */
export interface RunOff {
  readonly facility: model.Facility;
  readonly lots: readonly StressedLot[];
  readonly salesAt: Map<string, bigint>;
  /** What the equity has got on the way. */
  payments: EquityOutcome["payments"];
  /** What the first tranche has got on the way. */
  seniorPayments: EquityOutcome["payments"];
  /** The rent that no date has used. */
  coming: readonly (Income & { readonly lotId: string })[];
  /** The end of the latest period whose rent a date has used. */
  usedUntilAt: bigint;
  nowAt: bigint;
  paidAssets: bigint;
  /** When the enforcement sells the lots. */
  forcedAt: bigint | undefined;
  /** When the security agent accelerates the loan. */
  accelerationAt?: bigint | undefined;
  /** The time of the last sale so far, and the proceeds of all. */
  sale: { readonly soldAt: bigint; readonly assets: bigint; readonly isForced: boolean } | undefined;
  dateCount: number;
  isOver: boolean;
}

/** Starts a run on a copy of the facility. */
export function openRunOff(
  facility: model.Facility,
  lots: readonly StressedLot[],
  nowAt: bigint,
  paidAssets: bigint,
): RunOff {
  return {
    facility: model.cloneFacility(facility),
    lots,
    salesAt: new Map(),
    payments: [],
    seniorPayments: [],
    coming: lots.flatMap(({ lotId, rents }) => rents.map((rent) => ({ ...rent, lotId }))),
    usedUntilAt: 0n,
    nowAt,
    paidAssets,
    forcedAt: facility.state === "Enforcement" ? nowAt + SALE_SEC : undefined,
    sale: undefined,
    dateCount: 0,
    isOver: false,
  };
}

/** Runs the next payment date, with the defaults and sales that come before it. */
export function runDate(run: RunOff): void {
  const { facility, lots, salesAt } = run;
  const dueAt = model.paymentAt(facility, facility.nextIndex);
  const seniorBeforeAssets = sumPaid(facility.classes[0]!);
  const [runAt, laterAt] = [max(run.nowAt, dueAt), (model.dayOf(model.cutOffAt(facility)) + 1n) * DAY_SEC];
  const isAccelerated = (run.accelerationAt ?? runAt + 1n) <= runAt && accelerate(facility, runAt - 1n, undefined);
  if (isAccelerated || declaresDefault(facility, runAt - 1n)) run.forcedAt = runAt + SALE_SEC;
  for (const { assets, isFee, periodEndAt = 0n } of run.coming.filter(({ belongsAt }) => belongsAt < laterAt)) {
    if (isFee) model.bookSale(facility, assets);
    else model.collect(facility, assets);
    run.usedUntilAt = max(run.usedUntilAt, periodEndAt);
  }
  run.coming = run.coming.filter(({ belongsAt }) => belongsAt >= laterAt);
  for (const lot of lots.filter(({ lotId }) => facility.lots.has(lotId))) {
    const isFree = lot.leasedUntilAt <= dueAt;
    const isBought = isFree && lot.optionAssets > 0n && lot.optionAssets <= lot.bookAt(lot.leasedUntilAt);
    const forcedAt = findForcedSaleAt(run, lot);
    const soldAt = [salesAt.get(lot.lotId), forcedAt].find((at) => at !== undefined && at <= dueAt);
    if (!isBought && soldAt === undefined) continue;
    const assets = isBought ? lot.optionAssets : BigInt(Math.floor(lot.bidAt(soldAt ?? runAt)));
    if (!releaseLot(facility, runAt, lot.lotId)) {
      sell(facility, lot.lotId, assets, runAt);
      const isForced = facility.state === "Enforcement" || (!isBought && soldAt === forcedAt);
      run.sale = { soldAt: soldAt ?? lot.leasedUntilAt, assets: assets + (run.sale?.assets ?? 0n), isForced };
    }
    if (!isFree) run.coming = run.coming.filter(({ lotId }) => lotId !== lot.lotId);
  }
  distribute(facility, runAt);
  const mayAccelerate = !facility.terms.lacksAgentPowers && findGroundToAccelerate(facility, runAt, undefined);
  run.accelerationAt = mayAccelerate ? (run.accelerationAt ?? runAt + BigInt(AGENT_SEC)) : undefined;
  for (const lot of model.areSeniorsWhole(facility) ? lots : [])
    if (lot.leasedUntilAt <= dueAt && !salesAt.has(lot.lotId))
      salesAt.set(lot.lotId, saleAt(lot, runAt + BigInt(RUN_LAG_SEC), facility));
  run.isOver = ++run.dateCount === MAX_DATE_COUNT || (facility.lots.size === 0 && run.coming.length === 0);
  if (run.isOver) {
    if (!model.areSeniorsWhole(facility)) facility.state = "Enforcement";
    payLast(facility, runAt);
  }
  const assets = paidToEquity(facility) - run.paidAssets;
  if (assets > 0n) run.payments = [...run.payments, { dueAt: String(runAt), assets: String(assets) }];
  run.paidAssets += assets;
  const seniorAssets = sumPaid(facility.classes[0]!) - seniorBeforeAssets;
  if (seniorAssets > 0n)
    run.seniorPayments = [...run.seniorPayments, { dueAt: String(runAt), assets: String(seniorAssets) }];
  run.nowAt = runAt;
}

/**
 * When a lot is sold against the debt; undefined if it is not. The security agent offers a purchase's lot whose lease is
 * over, and in enforcement it holds the floor of one whose listed rent is worth keeping.
 */
function findForcedSaleAt({ facility, forcedAt }: RunOff, lot: StressedLot): bigint | undefined {
  if (facility.terms.lacksAgentPowers) return forcedAt;
  const idleSaleAt = lot.leasedUntilAt + SALE_SEC;
  if (forcedAt === undefined)
    return model.isPurchase(facility) && !model.areSeniorsWhole(facility) ? idleSaleAt : undefined;
  const rents = lot.isListed ? lot.rents.filter(({ periodEndAt = 0n }) => periodEndAt > forcedAt) : [];
  const [rent, bidAt] = [Number(sum(rents.map(({ assets }) => assets))), (at: number) => lot.bidAt(BigInt(at))];
  return isWorthKeeping(rent, bidAt, Number(forcedAt), Number(lot.leasedUntilAt)) ? idleSaleAt : forcedAt;
}

/** Runs to the end, and returns what the equity has got and what the senior tranches have lost. */
export function runOff(run: RunOff) {
  while (!run.isOver) runDate(run);
  const unpaid = run.facility.classes.slice(0, -1).map((book) => book.outstandingAssets + book.interestDueAssets);
  return { payments: run.payments, seniorLossAssets: String(sum(unpaid)), classLossAssets: unpaid.map(String) };
}

function declaresDefault(facility: model.Facility, timeAt: bigint): boolean {
  return facility.classes
    .slice(0, -1)
    .some(
      (_, index) => declareInterestDefault(facility, timeAt, index) || declareMaturityDefault(facility, timeAt, index),
    );
}

function sell(facility: model.Facility, lotId: string, assets: bigint, timeAt: bigint): void {
  model.bookSale(facility, assets);
  if (!model.isPurchase(facility) && !facility.terms.lacksAgentPowers)
    facility.recourses.push({ operator: OPERATOR, assets });
  leave(facility, timeAt, lotId);
}
