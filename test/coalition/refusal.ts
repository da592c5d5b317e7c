/** The reason why a contract refused a call; undefined for any other error. */
export function reasonOf(error: unknown): string | undefined {
  const found = /error '?(\w+)\(|reverted with (panic code \w+|reason string .*)|(without a reason)/.exec(
    String(error),
  );
  return found?.[1] ?? found?.[2] ?? found?.[3];
}

/** A `catch` handler that ignores a contract's refusal and rethrows any other error. */
export function refused(error: unknown): undefined {
  if (reasonOf(error) === undefined) throw error;
}

/** Refusals which only mean that the move had nothing to act on. */
const NOTHING_TO_DO = new Set([
  "ClassToken_NothingToClaim",
  "Facility_NothingToWithdraw",
  "Facility_NoAuction",
  "Facility_AuctionRunning",
  "Facility_SeniorsOwed",
  "Facility_NotBought",
  "Facility_NotSenior",
  "Facility_WrongState",
  "Facility_LotBought",
  "Facility_CovenantHolds",
  "Lease_LotLeased",
  "Lease_Bought",
  "Lease_NoOption",
  "Lease_NotOwed",
  "Lease_NotBought",
  "Lease_UnknownPeriod",
  "Lease_NotOperator",
  "Lease_InDefault",
  "Market_NotWindingUp",
  "ClassPrice_OldPeriod",
  "Disputes_WrongState",
  "ShareExchange_SameAccount",
  "ShareExchange_NotFillable",
  "Market_ZeroAmount",
  "Compute_NoDoubt",
  "Compute_NoMaintenanceLeft",
  "Power_NothingLeft",
]);

export const isIdle = (reason: string) => NOTHING_TO_DO.has(reason);
