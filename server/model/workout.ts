import { max, sum } from "../protocol/bigints.ts";
import { converted, netDebt, offerPrice, type Surroundings } from "./collateral.ts";
import { leave, redeem } from "./enforcement.ts";
import { bookProceeds, isPaymentDue, isRunning, type Facility } from "./facility.ts";

// Payoff, casualty and unwinding (docs/rules/deal.md §6). If one of them is not allowed, nothing changes.

/** Redeems the facility with the sponsor's cash, at its `redemptionPrice`. Returns whether that is allowed. */
export function payOff(facility: Facility, nowAt: bigint, priceAssets: bigint): boolean {
  const { callableAt } = facility.terms;
  if (callableAt === 0n || nowAt < callableAt || isPaymentDue(facility, nowAt)) return false;
  if (!isBeforeEnforcement(facility) || hasBoughtLot(facility)) return false;
  redeem(facility, nowAt, priceAssets);
  return true;
}

/**
 * Replaces a lot whose coverage breach is open with cash. Returns the price; undefined if that is not allowed. Any
 * purchase option forbids it, but only those of listed leases are modelled.
 */
export function releaseLost(
  facility: Facility,
  nowAt: bigint,
  lotId: string,
  around: Surroundings = {},
): bigint | undefined {
  if (facility.terms.ownership === undefined || !isBeforeEnforcement(facility)) return undefined;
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

function isBeforeEnforcement(facility: Facility): boolean {
  return isRunning(facility) && facility.state !== "Enforcement";
}

function hasBoughtLot({ lots }: Facility): boolean {
  return [...lots.values()].some(({ isBought }) => isBought);
}
