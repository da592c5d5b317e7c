import type { Surroundings } from "../../server/model/collateral.ts";
import { addMonths } from "../../server/protocol/calendar.ts";

/** A firm lease, as the mock of the leases has it. */
export interface Lease {
  readonly leaseId: number;
  readonly startAt: bigint;
  readonly endCount: number;
  readonly rentAssets: bigint;
  settledCount: number;
}

/** A month's invoice is behind this long after its end, and a date waits as long for frozen rent. */
export const DELAY_SEC = 15n * 86_400n;

/** What the model has to know of the live leases, by lot. */
export function describeLeases(live: ReadonlyMap<string, Lease>, listedIds: ReadonlySet<number>, nowAt: bigint) {
  const leases = new Map<string, "listed" | "unlisted" | "behind">();
  const listedRents = new Map<string, bigint>();
  for (const [lotId, { leaseId, startAt, endCount, rentAssets, settledCount }] of live) {
    const isBehind = nowAt >= addMonths(startAt, settledCount + 1) + DELAY_SEC;
    leases.set(lotId, listedIds.has(leaseId) ? "listed" : isBehind ? "behind" : "unlisted");
    if (listedIds.has(leaseId)) listedRents.set(lotId, rentAssets * BigInt(endCount - settledCount));
  }
  const uninvoicedLotIds = new Set(live.keys());
  return { leases, listedRents, firmRents: listedRents, uninvoicedLotIds } satisfies Surroundings;
}
