import type { Figure } from "../../server/model/dealFigures.ts";

// The result of the market's scenario, as --json prints it. Amounts and prices are base units of the stablecoin as
// decimal text. Utilizations and other parts are ratios.

/** One hour of the series. */
export interface HourResult {
  at: string;
  /** What the market quoted in the hour before, for a purchase from this hour on. */
  price: string;
  /** The posted price at that time. */
  posted: string;
  floor: string;
  /** The rent elsewhere on this day. */
  rent: string;
  soldGpuCount: number;
}

/** How the price ran. The measures are defined in docs/guide/simulate.md. */
export interface PathMeasures {
  withinBounds: boolean;
  targetUtilization: number;
  utilization: number;
  settledUtilization: number;
  /** The end of the first 24 hours whose utilization was near the target; null if there were none. */
  reachedAfterHours: number | null;
  swing: number;
  largestStep: number;
  /** Whether the settled utilization is near the target and the swing is small. */
  settles: boolean;
}

/** What was checked after every block. */
export interface CapacityMeasures {
  /** The most GPU-hours that were issued, sold or assigned beyond the attested, unleased devices. */
  issuedOverCapacity: number;
  /** The blocks after which the GPU-hours or the money of the market did not add up. */
  unbalancedBlocks: number;
  checkedBlocks: number;
}

export interface MarketResult {
  scenario: string;
  about: string;
  figures: Figure[];
  demand: { isReal: boolean; about: string };
  rents: { isReal: boolean; about: string };
  market: PathMeasures &
    CapacityMeasures & {
      gpuCount: number;
      cap: string;
      /** Attempts to issue or to buy more than there is, all of which the market must refuse. */
      overCapacityAttempts: { made: number; refused: number };
      gpuHours: { issued: number; sold: number; used: number; lapsed: number };
      /** Sold GPU-hours that were not available, by cause. */
      missedGpuHours: { undelivered: number; curtailed: number; maintenance: number; unmetered: number };
      /** paid = income + refunded. Spot rights get nothing from a bond, so `fromBond` is 0. */
      money: { paid: string; income: string; refunded: string; fromBond: string };
      /** What the operator collected for each of its two lots. The spot lot's is less what the bond paid. */
      revenue: { spot: string; lease: string; spotPerLease: number };
    };
  hours: HourResult[];
  reports: number;
  transactions: number;
  seconds: number;
}
