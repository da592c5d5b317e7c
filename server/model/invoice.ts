import { max, min, minus } from "../protocol/bigints.ts";
import { BPS, E4, HOUR_SEC, WAD } from "../protocol/units.ts";
import { ceilDiv } from "./schedule.ts";
import type { EfficiencyClause, LeaseMeter, LeaseTerms } from "./types.ts";

// Computes the amount that a lessee owes for one period (docs/rules/leases.md). Every rounding is against the payee.

const WH_PER_KWH = 1000n;
/** In each period, a lot may be curtailed for this long without its lessee's consent. */
export const FREE_CURTAILED_SEC = 24n * HOUR_SEC;

export interface InvoicePeriod {
  readonly fromAt: bigint;
  readonly untilAt: bigint;
  /** The end of the period if the lease ends early in it, otherwise the same as `untilAt`. */
  readonly endAt: bigint;
  readonly isRenewed: boolean;
  /**
   * IndexLinked only: the dollars per GPU-hour that were fixed for the period's first day; undefined if none were
   * fixed.
   */
  readonly indexWad: bigint | undefined;
  /** The GPU time that the lot was down in announced maintenance. It counts like curtailed time. */
  readonly maintenanceGpuSec?: bigint;
  /** The time before `endAt` that the oracles skipped. It counts like curtailed time of all GPUs. */
  readonly skippedSec?: bigint;
  /** The longest time for which the lot may have been curtailed. More is downtime. Undefined: all that the meters show. */
  readonly mostCurtailedSec?: bigint | undefined;
}

/** The terms that decide an invoice. The base rent is that of the period's step. */
export type InvoicedTerms = Omit<
  LeaseTerms,
  "startAt" | "periodCount" | "steps" | "payment" | "exit" | "relatedParty"
> & {
  readonly exit: Pick<LeaseTerms["exit"], "renewalRentBps">;
};

export interface Statement {
  readonly rentAssets: bigint;
  readonly slaCreditAssets: bigint;
  readonly bonusAssets: bigint;
  readonly efficiencyCreditAssets: bigint;
  readonly dueAssets: bigint;
}

/** The figures of an invoice that its amounts follow from. */
export interface Measures {
  readonly availableGpuSec: bigint;
  readonly allocatedGpuSec: bigint;
  /** Undefined for a meter without GPUs. */
  readonly availabilityBps: bigint | undefined;
  /** For a GPU-hour; 0 under take-or-pay. */
  readonly rateAssets: bigint;
}

export function invoice(terms: InvoicedTerms, period: InvoicePeriod, from: LeaseMeter, to: LeaseMeter): Statement {
  const rentAssets = rentOf(terms, period, to.allocatedGpuSec - from.allocatedGpuSec);
  const excused = withExcused(period, from, to);
  const lengthSec = period.endAt - period.fromAt;
  const isMissed = (period.skippedSec ?? 0n) >= lengthSec;
  const slaCreditAssets = isMissed ? 0n : ceilDiv(rentAssets * creditBps(terms, lengthSec, from, excused), BPS);
  const { bonusAssets, creditAssets } = efficiencyOf(terms.efficiency, rentAssets, from, to);
  const efficiencyCreditAssets = min(creditAssets, rentAssets - slaCreditAssets);
  const dueAssets = rentAssets - slaCreditAssets + bonusAssets - efficiencyCreditAssets;
  return { rentAssets, slaCreditAssets, bonusAssets, efficiencyCreditAssets, dueAssets };
}

export function measures(terms: InvoicedTerms, period: InvoicePeriod, from: LeaseMeter, to: LeaseMeter): Measures {
  const lengthSec = period.endAt - period.fromAt;
  return {
    availableGpuSec: to.availableGpuSec - from.availableGpuSec,
    allocatedGpuSec: to.allocatedGpuSec - from.allocatedGpuSec,
    availabilityBps: to.gpuCount === 0n ? undefined : availabilityBps(lengthSec, from, withExcused(period, from, to)),
    rateAssets: terms.pricing === "TakeOrPay" ? 0n : hourlyRate(terms, period),
  };
}

/** The later meter, with all the time that did not have to be delivered as its curtailed time. */
function withExcused(period: InvoicePeriod, from: LeaseMeter, to: LeaseMeter): LeaseMeter {
  const excusedGpuSec = (period.maintenanceGpuSec ?? 0n) + to.gpuCount * (period.skippedSec ?? 0n);
  const reportedGpuSec = to.curtailedGpuSec - from.curtailedGpuSec;
  const { mostCurtailedSec } = period;
  const curtailedGpuSec =
    mostCurtailedSec === undefined ? reportedGpuSec : min(reportedGpuSec, to.gpuCount * mostCurtailedSec);
  return { ...to, curtailedGpuSec: from.curtailedGpuSec + curtailedGpuSec + excusedGpuSec };
}

/** The GPU time that was not available, curtailed or skipped, inside a period's announced windows and before its end. */
export function maintenanceGpuSec(
  windows: readonly Pick<InvoicePeriod, "fromAt" | "untilAt">[],
  period: Pick<InvoicePeriod, "fromAt" | "endAt">,
  meterAt: (at: bigint) => LeaseMeter,
  skippedSecOf: (fromAt: bigint, untilAt: bigint) => bigint = () => 0n,
): bigint {
  let gpuSec = 0n;
  for (const window of windows) {
    const [fromAt, untilAt] = [max(window.fromAt, period.fromAt), min(window.untilAt, period.endAt)];
    if (fromAt >= untilAt) continue;
    const [from, to] = [meterAt(fromAt), meterAt(untilAt)];
    const upGpuSec = to.availableGpuSec + to.curtailedGpuSec - from.availableGpuSec - from.curtailedGpuSec;
    gpuSec += minus(to.gpuCount * (untilAt - fromAt - skippedSecOf(fromAt, untilAt)), upGpuSec);
  }
  return gpuSec;
}

type RentTerms = Pick<
  InvoicedTerms,
  "pricing" | "baseRentAssets" | "gpuHourRateAssets" | "dollarAssets" | "index" | "exit"
>;

/** A period's rent before credits and bonuses. */
export function rentOf(terms: RentTerms, period: InvoicePeriod, allocatedGpuSec: bigint): bigint {
  if (terms.pricing === "TakeOrPay") {
    const base = renewed(terms, period, terms.baseRentAssets);
    return (base * (period.endAt - period.fromAt)) / (period.untilAt - period.fromAt);
  }
  return (allocatedGpuSec * hourlyRate(terms, period)) / HOUR_SEC;
}

function hourlyRate(terms: RentTerms, period: InvoicePeriod): bigint {
  const rate = terms.pricing === "Metered" ? terms.gpuHourRateAssets : indexRate(terms, period.indexWad);
  return renewed(terms, period, rate);
}

function indexRate({ index, dollarAssets }: RentTerms, indexWad: bigint | undefined): bigint {
  if (indexWad === undefined) return index.floorAssets;
  const rate = (indexWad * dollarAssets * index.participationBps) / (WAD * BPS);
  return min(index.capAssets, max(index.floorAssets, rate));
}

function renewed({ exit }: RentTerms, { isRenewed }: InvoicePeriod, assets: bigint): bigint {
  return isRenewed ? (assets * exit.renewalRentBps) / BPS : assets;
}

/** The credit of the last row of the SLA whose availability was not reached. */
function creditBps({ sla }: InvoicedTerms, lengthSec: bigint, from: LeaseMeter, to: LeaseMeter): bigint {
  const availableBps = availabilityBps(lengthSec, from, to);
  let credit = 0n;
  for (const step of sla) if (availableBps < step.availabilityBps) credit = step.creditBps;
  return credit;
}

/** The available part of the time that had to be delivered. Curtailed time did not have to be delivered. */
function availabilityBps(lengthSec: bigint, from: LeaseMeter, to: LeaseMeter): bigint {
  if (to.gpuCount === 0n) return 0n;
  const required = minus(to.gpuCount * lengthSec, to.curtailedGpuSec - from.curtailedGpuSec);
  if (required === 0n) return BPS;
  return min(((to.availableGpuSec - from.availableGpuSec) * BPS) / required, BPS);
}

function efficiencyOf(
  { metric, target, kWhRateAssets, sharedBps, maxBps }: EfficiencyClause,
  rentAssets: bigint,
  from: LeaseMeter,
  to: LeaseMeter,
): { bonusAssets: bigint; creditAssets: bigint } {
  if (metric === "None") return { bonusAssets: 0n, creditAssets: 0n };
  const itWh = to.itEnergyWh - from.itEnergyWh;
  const allowed =
    metric === "Pue" ? (itWh * target) / E4 : ((to.allocatedGpuSec - from.allocatedGpuSec) * target) / HOUR_SEC;
  const used = metric === "Pue" ? to.facilityEnergyWh - from.facilityEnergyWh : itWh;
  const most = (rentAssets * maxBps) / BPS;
  const price = kWhRateAssets * sharedBps;
  return {
    bonusAssets: min((minus(allowed, used) * price) / (WH_PER_KWH * BPS), most),
    creditAssets: min(ceilDiv(minus(used, allowed) * price, WH_PER_KWH * BPS), most),
  };
}
