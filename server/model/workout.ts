import { max, sum } from "../protocol/bigints.ts";
import { converted, netDebt, offerPrice, type Surroundings } from "./collateral.ts";
import { leave, redeem } from "./enforcement.ts";
import { bookProceeds, isBeforeEnforcement, isPaymentDue, isPurchase, isRunning, type Facility } from "./facility.ts";

// Payoff, casualty and unwinding (docs/rules/deal.md §6). If one of them is not allowed, nothing changes.

/**
 * Whether a payoff or a refinancing is allowed. An enforced loan is due, so it can be redeemed until its last lot is sold,
 * callable or not.
 */
export function mayRedeem(facility: Facility, nowAt: bigint): boolean {
  const { callableAt } = facility.terms;
  if (isPaymentDue(facility, nowAt) || hasBoughtLot(facility)) return false;
  if (facility.state === "Enforcement") return !isPurchase(facility) && facility.lots.size > 0;
  return isRunning(facility) && callableAt > 0n && nowAt >= callableAt;
}

/** Redeems the facility with the sponsor's cash, at its `redemptionPrice`. Returns whether that is allowed. */
export function payOff(facility: Facility, nowAt: bigint, priceAssets: bigint): boolean {
  if (!mayRedeem(facility, nowAt)) return false;
  redeem(facility, nowAt, priceAssets);
  return true;
}

/**
 * The security agent replaces a lot whose coverage breach is open with cash. Returns the price; undefined if that is not
 * allowed. Any purchase option forbids it, but only those of listed leases are modelled.
 */
export function releaseLost(
  facility: Facility,
  nowAt: bigint,
  lotId: string,
  around: Surroundings = {},
): bigint | undefined {
  if (!isBeforeEnforcement(facility)) return undefined;
  if (!facility.breaches.coverage.has(lotId) || facility.lots.get(lotId)!.isBought) return undefined;
  if (around.listedOptions?.has(lotId) === true) return undefined;
  const leastAssets = isMajorLoss(facility, lotId, around) ? netDebt(facility, nowAt, around) : 0n;
  const priceAssets = max(offerPrice(facility, nowAt, lotId, around), leastAssets);
  facility.lostCosts = [...(facility.lostCosts ?? []), facility.lots.get(lotId)!.costAssets];
  bookProceeds(facility, priceAssets, nowAt);
  leave(facility, nowAt, lotId);
  return priceAssets;
}

/** Releases all lots without a payment. Returns whether that is allowed. */
export function unwind(facility: Facility, nowAt: bigint, isSponsorOnlyHolder: boolean): boolean {
  if (!isRunning(facility) || !isSponsorOnlyHolder) return false;
  if (facility.recourses.length > 0 || hasBoughtLot(facility)) return false;
  for (const lotId of facility.lots.keys()) leave(facility, nowAt, lotId);
  return true;
}

/** Whether this lot and those that were lost before it are more than a tenth of the pool. */
function isMajorLoss({ lots, lostCosts = [] }: Facility, lotId: string, around: Surroundings): boolean {
  const withLost = (costs: bigint[]) => sum([...lostCosts, ...costs].map((assets) => converted(assets, around)));
  const pledged = [...lots.values()].filter(({ isBought }) => !isBought);
  return 10n * withLost([lots.get(lotId)!.costAssets]) > withLost(pledged.map(({ costAssets }) => costAssets));
}

function hasBoughtLot({ lots }: Facility): boolean {
  return [...lots.values()].some(({ isBought }) => isBought);
}
