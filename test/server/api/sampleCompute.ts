import type { ComputeSources } from "../../../server/readmodel/compute/sources.ts";

const none = () => Promise.resolve([]);
const unknown = () => Promise.resolve(undefined);

/** A compute market on which nothing was issued. test/server/compute has one with contracts. */
export function sampleCompute(): ComputeSources {
  return {
    seriesList: none,
    series: unknown,
    provider: unknown,
    hours: unknown,
    days: unknown,
    hostsOf: unknown,
    allocations: none,
    allocation: unknown,
    allocationHours: unknown,
    hourProof: unknown,
    rights: none,
    refunds: none,
    payments: none,
    orders: none,
    bids: none,
    listings: none,
    spotPrices: () => Promise.resolve({ items: [], next: null }),
    forwards: none,
    curves: none,
    match: unknown,
    lotIncome: none,
    facilityIncome: none,
  };
}
