import { monthsApart } from "../../model/energy/comparison.ts";
import { rentOf } from "../../model/invoice.ts";
import { sum } from "../../protocol/bigints.ts";
import { steppedRent } from "../../protocol/leasing/rentSteps.ts";
import { BPS } from "../../protocol/units.ts";
import type { FleetRent } from "../../schemas/fleet.ts";
import type { Lease } from "../../schemas/leases.ts";
import type { Created } from "../facility/deals.ts";
import { periodOf } from "../facility/expectedRent.ts";

// The rent of the periods that run now, before credits and bonuses, and who gets it.

export type RunningPeriod = ReturnType<typeof periodOf> & { readonly index: number };

/** The period of a lease in which a time lies; undefined before its start and after its end. */
export function periodAt(lease: Lease, nowAt: bigint): RunningPeriod | undefined {
  for (let index = lease.settledCount; index < lease.endCount; index++) {
    const period = periodOf(lease, index);
    if (nowAt < period.fromAt) break;
    if (nowAt < period.endAt) return { ...period, index };
  }
  return undefined;
}

/** A period's fixed rent, or what its hours so far cost. An index-linked price counts at its floor. */
export function rentSoFar(lease: Lease, period: RunningPeriod, isRenewed: boolean, allocatedGpuSec: bigint): bigint {
  const { pricing, index, exit } = lease;
  const terms = {
    pricing,
    baseRentAssets: steppedRent(BigInt(lease.baseRentAssets), lease.rentSteps, period.index),
    gpuHourRateAssets: BigInt(lease.gpuHourRateAssets),
    dollarAssets: 0n, // converts only a fixed index
    index: {
      participationBps: BigInt(index.participationBps),
      floorAssets: BigInt(index.floorAssets),
      capAssets: BigInt(index.capAssets),
    },
    exit: { renewalRentBps: BigInt(exit.renewalRentBps) },
  };
  return rentOf(terms, { ...period, isRenewed, indexWad: undefined }, allocatedGpuSec);
}

export interface LotRent {
  readonly operator: string;
  readonly lease: Pick<Lease, "asset" | "payee" | "pricing">;
  readonly period: RunningPeriod;
  readonly rentAssets: bigint;
}

/** The terms of the payees that are facilities, by address. */
export type Payees = ReadonlyMap<string, Pick<Created, "settings" | "datesAt">>;

const totalOf = (rents: readonly LotRent[]) => sum(rents.map(({ rentAssets }) => rentAssets));

/** Adds rents up by token. The token of the most leases comes first. */
export function rentsByToken(rents: readonly LotRent[], payees: Payees): FleetRent[] {
  const byToken = [...Map.groupBy(rents, ({ lease }) => lease.asset)];
  return byToken
    .sort(([, one], [, other]) => other.length - one.length)
    .map(([asset, own]) => {
      const fixedAssets = totalOf(own.filter(({ lease }) => lease.pricing === "TakeOrPay"));
      const { fromAt, endAt } = own[0]!.period;
      const isShared = own.every(({ period }) => period.fromAt === fromAt && period.endAt === endAt);
      const assigned = own.filter(({ lease, operator }) => lease.payee !== operator);
      return {
        asset,
        fixedAssets: String(fixedAssets),
        usedAssets: String(totalOf(own) - fixedAssets),
        hasIndex: own.some(({ lease }) => lease.pricing === "IndexLinked"),
        period: isShared ? { fromAt: String(fromAt), untilAt: String(endAt) } : null,
        directAssets: String(totalOf(own) - totalOf(assigned)),
        payees: [...Map.groupBy(assigned, ({ lease }) => lease.payee)].map(([payee, paid]) => ({
          payee,
          ...feesOn(paid, payees.get(payee)),
        })),
      };
    });
}

/** A month of a facility's fees on these rents. Together they never exceed the rent. */
function feesOn(rents: readonly LotRent[], facility: ReturnType<Payees["get"]>) {
  const rentAssets = totalOf(rents);
  const operators = new Set(rents.map(({ operator }) => operator));
  let [ownFeeAssets, otherFeeAssets] = [0n, 0n];
  for (const { payee, collectionsBps, fixedAssets } of facility?.settings.fees ?? []) {
    const dueAssets =
      (rentAssets * BigInt(collectionsBps)) / BPS + BigInt(fixedAssets) / monthsApart(facility!.datesAt ?? []);
    const leftAssets = rentAssets - ownFeeAssets - otherFeeAssets;
    const assets = dueAssets < leftAssets ? dueAssets : leftAssets;
    if (operators.has(payee)) ownFeeAssets += assets;
    else otherFeeAssets += assets;
  }
  return { rentAssets: String(rentAssets), ownFeeAssets: String(ownFeeAssets), otherFeeAssets: String(otherFeeAssets) };
}
