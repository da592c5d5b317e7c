import { max, min } from "../protocol/bigints.ts";
import { isCallablePurchase } from "../protocol/financing/cautions.ts";
import { BPS, WAD } from "../protocol/units.ts";
import type { Facility } from "../schemas/api.ts";
import type { OrderRecord } from "../schemas/exchange.ts";
import type { CalendarDate, FacilityClass } from "../schemas/facilities.ts";
import type { EquityOutcome, EquityOutcomes, Stop } from "../schemas/outcomes.ts";
import type { FacilityValue } from "../schemas/values.ts";
import { bookOf, priceWad } from "./book.ts";
import { worstAt, type Worst } from "./call/worst.ts";
import { maxAccruedWadOf, offerOf } from "./offers.ts";
import { classPlanOf, quoteOfClean, quoteOfDirty, type Quote } from "./quote.ts";

// The price at which a class can be bought now, and what it returns at that price.

export interface FacilityMarket {
  readonly facility: Facility;
  readonly value: FacilityValue;
  readonly calendar: readonly CalendarDate[];
}

export interface BuyingQuote extends Quote {
  /** A mark is only a valuation, for a class that nobody offers. */
  readonly basis: "subscription" | "ask" | "mark";
  /** The shares on offer at this price. */
  readonly shares: bigint;
  readonly ofParBps: number | null;
}

/** A price without accrued interest as a part of the principal that a share still has, to the nearest basis point. */
export function ofParBps(cleanWad: bigint, { poolFactorWad }: Pick<FacilityClass, "poolFactorWad">): number | null {
  const parWad = BigInt(poolFactorWad);
  return parWad === 0n ? null : Number((cleanWad * BPS + parWad / 2n) / parWad);
}

/** Undefined if the class has neither an offer nor a valid mark. `orders` are its open ones. */
export function buyingQuote(
  { facility, value, calendar }: FacilityMarket,
  of: FacilityClass,
  orders: readonly OrderRecord[],
): BuyingQuote | undefined {
  const worth = value.classes[of.classIndex]!;
  if (facility.state === "Raising") {
    const shares = BigInt(of.targetAssets) - BigInt(of.totalShares);
    const yieldBps = worth.scheduledYieldBps;
    return { basis: "subscription", cleanWad: WAD, dirtyWad: WAD, yieldBps, shares, ofParBps: Number(BPS) };
  }
  const plan = classPlanOf(worth, calendar, BigInt(value.asOfAt));
  const forAnyone = orders.filter(({ order }) => BigInt(order.taker) === 0n && order.asset === facility.asset);
  const [ask] = bookOf(forAnyone.map(offerOf)).asks;
  // In enforcement the schedule no longer says what will be paid.
  const isScheduled = facility.state !== "Enforcement";
  if (ask !== undefined) {
    const quote = quoteOfClean(plan, priceWad(ask.order), maxAccruedWadOf(ask.order));
    const yieldBps = isScheduled ? quote.yieldBps : null;
    return { ...quote, yieldBps, basis: "ask", shares: ask.fillableShares, ofParBps: ofParBps(quote.cleanWad, of) };
  }
  if (value.computedAt === null || worth.entryPriceWad === null) return undefined;
  const mark = quoteOfDirty(plan, BigInt(worth.entryPriceWad));
  return {
    ...mark,
    yieldBps: isScheduled ? worth.scheduledYieldBps : null,
    basis: "mark",
    shares: 0n,
    ofParBps: ofParBps(mark.cleanWad, of),
  };
}

/** The last coming date on which the schedule repays principal of a class. */
export function maturityOf(calendar: readonly CalendarDate[], classIndex: number): string | undefined {
  return calendar.findLast(
    ({ state, classes }) => state !== "Paid" && BigInt(classes[classIndex]?.principalDueAssets ?? 0) > 0n,
  )?.dueAt;
}

/** What a buyer of the equity gets back in a scenario as a part of the price, and the yearly return. */
export function equityReturn(
  { payments }: Pick<EquityOutcome, "payments">,
  shares: bigint,
  dirtyWad: bigint,
  nowAt: bigint,
) {
  const dates = payments.map(({ dueAt, assets }) => ({ dueAt: BigInt(dueAt), assets: BigInt(assets) }));
  const backAssets = dates.reduce((sum, { assets }) => sum + assets, 0n);
  return {
    multipleBps: shares * dirtyWad === 0n ? null : Number((backAssets * WAD * BPS) / (shares * dirtyWad)),
    yieldBps: quoteOfDirty({ nowAt, shares, dates, accruedAssets: 0n }, dirtyWad).yieldBps,
  };
}

/** What a scenario means for a buyer of one tranche. */
export interface TrancheResult {
  readonly scenario: EquityOutcome["scenario"] | Stop["scenario"];
  /**
   * For a senior tranche, `unpaidAssets` as a part of today's debt, or in Leaving of the debt at the exit. For the
   * equity, the lost part of the price.
   */
  readonly lossBps: number;
  /** A senior tranche's loss in money: its principal and interest that are never paid, up to that debt. */
  readonly unpaidAssets: bigint;
  /** Only the equity has these two. */
  readonly multipleBps: number | null;
  readonly yieldBps: number | null;
}

type Sized = Pick<FacilityClass, "kind" | "classIndex" | "targetAssets" | "totalShares" | "owedAssets">;

/** A tranche's results by scenario. There are none without outcomes, or for an equity that has no price. */
export function resultsOf(
  { state }: Pick<Facility, "state">,
  of: Sized,
  answer: Pick<EquityOutcomes, "outcomes" | "defaultLossAssets" | "stops" | "asOfAt"> | undefined,
  dirtyWad = 0n,
): Partial<Record<TrancheResult["scenario"], TrancheResult>> {
  const size = of.kind === "Senior" ? findDebt({ state }, of) : allSharesOf({ state }, of);
  if (answer === undefined || size === 0n) return {};
  const { outcomes, defaultLossAssets, stops = [], asOfAt } = answer;
  const results: TrancheResult[] = [];
  if (of.kind === "Senior") {
    // A loan has no outcomes.
    const runs = [...outcomes, { scenario: "Default" as const, classLossAssets: defaultLossAssets }, ...stops];
    for (const run of runs.filter((one) => one.classLossAssets.length > 0)) {
      const owedAssets = run.scenario === "Leaving" ? BigInt(run.classOwedAssets[of.classIndex]!) : size;
      // Unpaid future interest can exceed the debt, but a buyer cannot lose more than all.
      const unpaidAssets = min(BigInt(run.classLossAssets[of.classIndex]!), owedAssets);
      const lossBps = Number((unpaidAssets * BPS) / max(1n, owedAssets));
      results.push({ scenario: run.scenario, lossBps, unpaidAssets, multipleBps: null, yieldBps: null });
    }
  } else if (dirtyWad > 0n && outcomes.length > 0)
    for (const run of [...outcomes, ...stops.filter(({ scenario }) => scenario === "Leaving")]) {
      const back = equityReturn(run, size, dirtyWad, BigInt(asOfAt));
      const lossBps = Math.max(0, Number(BPS) - back.multipleBps!);
      results.push({ scenario: run.scenario, lossBps, unpaidAssets: 0n, ...back });
    }
  return Object.fromEntries(results.map((result) => [result.scenario, result]));
}

/** The shares among which a tranche's coming payments are divided. A raise is projected at its target. */
export function allSharesOf({ state }: Pick<Facility, "state">, of: Sized): bigint {
  return BigInt(state === "Raising" ? of.targetAssets : of.totalShares);
}

/** What a senior tranche is owed today. A raise is projected at its target. */
export function findDebt({ state }: Pick<Facility, "state">, of: Sized): bigint {
  return BigInt(state === "Raising" ? of.targetAssets : of.owedAssets);
}

function scheduleOf({ facility, value, calendar }: FacilityMarket, of: FacilityClass) {
  const plan = classPlanOf(value.classes[of.classIndex]!, calendar, BigInt(value.asOfAt));
  return { ...plan, shares: allSharesOf(facility, of) };
}

/** What a tranche returns to somebody who pays a price today. */
export interface Returns {
  /** By the schedule, or for the equity in the base case. For a subscription it leaves out the wait. */
  readonly yieldBps: number | null;
  /** Only for a subscription: the yield from today if the raise lasts until its deadline. */
  readonly waitedYieldBps: number | null;
  readonly isCallable: boolean;
  readonly worst: Worst | undefined;
  readonly results: ReturnType<typeof resultsOf>;
}

/** `dirtyWad` includes accrued interest. Without it, only a senior tranche's losses are known. */
export function returnsOf(
  market: FacilityMarket,
  of: FacilityClass,
  outcomes: EquityOutcomes | undefined,
  dirtyWad = 0n,
): Returns {
  const { facility, value } = market;
  const shares = allSharesOf(facility, of);
  const isCallable = of.kind !== "Senior" && isCallablePurchase(facility);
  const results = resultsOf(facility, of, outcomes, dirtyWad);
  const worst = isCallable ? worstAt(outcomes, (shares * dirtyWad) / WAD) : undefined;
  const rest = { yieldBps: null, waitedYieldBps: null, isCallable, worst, results };
  if (facility.state === "Enforcement") return rest;
  if (of.kind !== "Senior") {
    const payments = outcomes?.lateBasePayments;
    const late = payments && equityReturn({ payments }, shares, dirtyWad, BigInt(outcomes.asOfAt));
    const waitedYieldBps = late?.multipleBps === 0 ? -Number(BPS) : (late?.yieldBps ?? null);
    return { ...rest, yieldBps: results.Base?.yieldBps ?? null, waitedYieldBps };
  }
  const { yieldBps } = quoteOfDirty(scheduleOf(market, of), dirtyWad);
  if (facility.state !== "Raising") return { ...rest, yieldBps };
  // A raise's calendar has interest from the deadline on, so discounting it from today includes the wait.
  const unwaitedBps = dirtyWad === WAD ? value.classes[of.classIndex]!.scheduledYieldBps : null;
  return { ...rest, yieldBps: unwaitedBps, waitedYieldBps: yieldBps };
}

/**
 * The coming payments to some shares: by the schedule, or for the equity in the base case. A raise is taken to last
 * until its deadline. In enforcement no payment is known.
 */
export function paymentsOf(
  market: FacilityMarket,
  of: FacilityClass,
  outcomes: EquityOutcomes | undefined,
  shares: bigint,
): { dueAt: bigint; assets: bigint }[] {
  const schedule = scheduleOf(market, of);
  if (market.facility.state === "Enforcement" || schedule.shares === 0n) return [];
  const base = outcomes?.lateBasePayments ?? outcomes?.outcomes.find(({ scenario }) => scenario === "Base")?.payments;
  return (of.kind === "Senior" ? schedule.dates : (base ?? []))
    .map(({ dueAt, assets }) => ({ dueAt: BigInt(dueAt), assets: (BigInt(assets) * shares) / schedule.shares }))
    .filter(({ assets }) => assets > 0n);
}

/** A loss in money, and the amount of which its percentage is. */
export interface Loss {
  readonly stakeAssets: bigint;
  readonly lostAssets: bigint;
}

/**
 * A scenario's loss for some shares, rounded down. Senior shares lose their part of the unpaid debt, whatever they cost
 * or are worth. The equity loses a part of `paidAssets`, which is its price or its value.
 */
export function findLoss(
  facility: Pick<Facility, "state">,
  of: Sized,
  { lossBps, unpaidAssets }: TrancheResult,
  { shares, paidAssets }: { shares: bigint; paidAssets: bigint },
): Loss {
  if (of.kind !== "Senior") return findLossOn(paidAssets, lossBps);
  const whole = { stakeAssets: findDebt(facility, of), lostAssets: unpaidAssets };
  return divideLoss(whole, shares, allSharesOf(facility, of));
}

/** The loss of a part of an amount, rounded down. */
export function findLossOn(stakeAssets: bigint, lossBps: number): Loss {
  return { stakeAssets, lostAssets: (stakeAssets * BigInt(lossBps)) / BPS };
}

/** What falls to `part` of `whole`, rounded down. */
function divideLoss({ stakeAssets, lostAssets }: Loss, part: bigint, whole: bigint): Loss {
  return { stakeAssets: (stakeAssets * part) / max(1n, whole), lostAssets: (lostAssets * part) / max(1n, whole) };
}
