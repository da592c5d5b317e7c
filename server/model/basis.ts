import { min } from "../protocol/bigints.ts";

// The cost of an owner's shares of one class, which is needed to compute the gain when some of them leave. Principal
// that is repaid or written off takes its part of the cost with it.

export type BasisMethod = "fifo" | "average";

interface Parcel {
  shares: bigint;
  costAssets: bigint;
  /** Some or all of the cost is unknown, and is missing from `costAssets`. */
  isUnknown?: boolean;
}

/** The shares of an owner, in the order in which they were acquired. */
export interface Basis {
  readonly method: BasisMethod;
  readonly parcels: Parcel[];
  /** The sums of the parcels, which a ledger needs after each of its events. */
  readonly total: Pick<Parcel, "shares" | "costAssets">;
}

export function openBasis(method: BasisMethod): Basis {
  return { method, parcels: [], total: { shares: 0n, costAssets: 0n } };
}

export function sharesOf({ total }: Basis): bigint {
  return total.shares;
}

export function costOf({ total }: Basis): bigint {
  return total.costAssets;
}

/** How many of the oldest `shares` (by default all) have an unknown cost. */
export function unknownSharesOf(basis: Basis, shares = sharesOf(basis)): bigint {
  let [left, unknownShares] = [shares, 0n];
  for (const parcel of basis.parcels) {
    if (left === 0n) break;
    const taken = min(left, parcel.shares);
    if (parcel.isUnknown === true) unknownShares += taken;
    left -= taken;
  }
  return unknownShares;
}

/** The shares of a movement whose cost is unknown, and the part of its gain that takes this cost as zero. */
export interface UnknownCost {
  readonly unknownCostShares?: bigint;
  readonly uncertainGainAssets?: bigint;
}

/** What is unknown about `shares` that brought `assets`; nothing if every cost is known. A transfer has no gain. */
export function unknownCostOf(unknownShares: bigint, shares: bigint, assets = 0n, gainAssets?: bigint): UnknownCost {
  if (unknownShares === 0n) return {};
  if (gainAssets === undefined) return { unknownCostShares: unknownShares };
  const uncertainGainAssets = unknownShares === shares ? gainAssets : (assets * unknownShares) / shares;
  return { unknownCostShares: unknownShares, uncertainGainAssets };
}

/** Adds shares with their cost. With the method `average`, all shares are one parcel, so one unknown cost hides all. */
export function acquire(
  { method, parcels, total }: Basis,
  shares: bigint,
  costAssets: bigint,
  isUnknown = false,
): void {
  total.shares += shares;
  total.costAssets += costAssets;

  const [first] = parcels;
  if (method === "average" && first !== undefined) {
    first.shares += shares;
    first.costAssets += costAssets;
    if (isUnknown) first.isUnknown = true;
  } else parcels.push({ shares, costAssets, ...(isUnknown && { isUnknown }) });
}

/** Removes shares, the oldest first, and returns their cost. If there are fewer, removes all. `heir` gets them. */
export function dispose({ parcels, total }: Basis, shares: bigint, heir?: Basis): bigint {
  let left = shares;
  let basisAssets = 0n;
  while (left > 0n && parcels.length > 0) {
    const parcel = parcels[0]!;
    const taken = min(left, parcel.shares);
    const part = taken === parcel.shares ? parcel.costAssets : (parcel.costAssets * taken) / parcel.shares;
    if (heir !== undefined) acquire(heir, taken, part, parcel.isUnknown);
    parcel.shares -= taken;
    parcel.costAssets -= part;
    basisAssets += part;
    left -= taken;
    if (parcel.shares === 0n) parcels.shift();
  }
  total.shares -= shares - left;
  total.costAssets -= basisAssets;
  return basisAssets;
}

/**
 * Takes off the part of the cost that `assets`, which are repaid or written off, are of `outstandingAssets`. Returns that
 * cost. It is rounded once for all parcels and to the nearest unit, so that shares bought at par show no gain.
 */
export function release(basis: Basis, assets: bigint, outstandingAssets: bigint): bigint {
  let [costAssets, released] = [0n, 0n];
  for (const parcel of basis.parcels) {
    costAssets += parcel.costAssets;
    const total =
      outstandingAssets <= assets
        ? costAssets
        : (2n * costAssets * assets + outstandingAssets) / (2n * outstandingAssets);
    parcel.costAssets -= total - released;
    released = total;
  }
  basis.total.costAssets -= released;
  return released;
}
