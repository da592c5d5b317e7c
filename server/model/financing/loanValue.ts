import { YEAR_SEC } from "../../protocol/seconds.ts";
import { periodStartAt, rentAt } from "../lease.ts";
import type { Letting } from "./rents.ts";

// The least that the contracts will count a listed, leased lot for (docs/rules/values.md), while the index and the
// evidence stay as they are. A rating lasts 400 days at most, so this holds both with one and without. Amounts are
// base units of the lease's token as floats.

/** A lot's hardware, and the platform's inputs to its value. */
export interface Collateral {
  readonly cost: number;
  readonly commissionedAt: number;
  readonly residualBps: readonly number[];
  readonly indexFactor: number;
  /** What the working share and the haircut of the evidence leave. */
  readonly countedPart: number;
  readonly workingPart: number;
  /** What the lease's largest credits leave of its rent. */
  readonly firmPart: number;
  /** The yearly discount rate of the worst credit bucket. */
  readonly discountRate: number;
}

/** The part of its cost that the curve leaves a lot at a time. */
export function residualAt(
  { commissionedAt, residualBps }: Pick<Collateral, "commissionedAt" | "residualBps">,
  timeAt: number,
): number {
  const age = Math.min(Math.max(0, timeAt - commissionedAt) / YEAR_SEC, residualBps.length - 1);
  const [from, until] = [residualBps[Math.floor(age)]!, residualBps[Math.ceil(age)]!];
  return (from + (until - from) * (age % 1)) / 10_000;
}

export function bookValueAt(
  collateral: Pick<Collateral, "cost" | "commissionedAt" | "residualBps" | "indexFactor">,
  timeAt: number,
): number {
  return collateral.cost * Math.min(1, residualAt(collateral, timeAt) * collateral.indexFactor);
}

/**
 * The least exit value until a time, while month `first` of the lease is the next to be invoiced. The lessee may leave,
 * buy or renew in any month that its terms allow. `netPart` is what the fees leave of the rent.
 */
export function leastValueOf(
  collateral: Collateral,
  lease: Letting,
  { first, timeAt, netPart }: { readonly first: number; readonly timeAt: number; readonly netPart: number },
): number {
  const { countedPart, workingPart, firmPart, discountRate } = collateral;
  const { minPeriodCount, renewalPeriodCount, terminationFeeAssets, purchaseAssets } = lease.terms.exit;
  const rentPart = Math.min(countedPart, netPart * workingPart);
  let least = bookValueAt(collateral, timeAt) * countedPart;
  let [rent, discount] = [0, 1];
  for (let month = first; month <= lease.terms.periodCount + renewalPeriodCount; month++) {
    if (month >= Math.min(minPeriodCount, lease.periodCount)) {
      const fees = Number(terminationFeeAssets) * Math.max(0, lease.periodCount - month - 1);
      const hardware = bookValueAt(collateral, Math.max(timeAt, Number(periodStartAt(lease, month))));
      const bought = purchaseAssets === 0n ? Infinity : Number(purchaseAssets) * countedPart;
      least = Math.min(least, rent * rentPart + discount * Math.min(fees * rentPart + hardware * countedPart, bought));
    }
    discount /= 1 + discountRate / 12;
    rent += Number(rentAt(lease, month)) * firmPart * discount;
  }
  return least;
}
