import { getAddress } from "ethers";

import type { Contracts } from "../contracts.ts";
import { PRICINGS } from "../lease.ts";

// The lots and leases that a facility lists for its subscribers (docs/rules/deal.md).

/** A lot, and its take-or-pay lease; `leaseId` is 0 if no lease is listed with it. */
export interface Listing {
  readonly lotId: bigint;
  readonly leaseId: bigint;
}

/** So many lots fit into the gas of one creation. A purchase reads each lease once more. */
export const MAX_LISTED_COUNTS = { loan: 100, purchase: 94 };

const NO_LETTING_RULES = { minRentBps: 0, minPurchaseBps: 0, maxMonthCount: 0, maxUnpaidSec: 0 };

/** The second argument of `createWithOwnership`. A draw needs the lot's bond. Without `datesAt` the dates are monthly. */
export function listedTerms(
  bonds: string,
  listings: readonly Listing[],
  datesAt: readonly bigint[] = [],
  letting = NO_LETTING_RULES,
) {
  return {
    letting,
    listings: listings.toSorted((one, other) => Number(one.lotId - other.lotId)),
    datesAt: [...datesAt],
    bonds,
  };
}

/** A lot's live lease if a facility in this token can list it, and else 0. */
export async function listableLeaseOf(
  { leases }: Pick<Contracts, "leases">,
  lotId: bigint,
  asset: string,
): Promise<bigint> {
  const leaseId = await leases.leaseOf(lotId);
  if (!(await leases.isIntact(lotId, leaseId))) return 0n;
  const { terms } = await leases.lease(leaseId);
  return PRICINGS[Number(terms.pricing)] === "TakeOrPay" && terms.asset === getAddress(asset) ? leaseId : 0n;
}
