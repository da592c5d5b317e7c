import { isBeforeRevision } from "../../older/marks.ts";
import { answerOr, answerOrRefusal, type Contracts } from "../../protocol/contracts.ts";
import { leastEvidenceClassOf } from "../../protocol/lotValue.ts";
import { Refusal } from "../../protocol/refusal.ts";

// Rent in doubt (docs/rules/values.md). From 0.5.0 on, a dark or unattested listed lot has the same mark, even without a
// lease. A doubt can start or end without voiding an appraisal, so callers look for both.

/** Below this working share a lot's rent is in doubt. */
export const OUTAGE_BPS = 9_000n;

/** Whether these figures of `LotValue.appraise` leave rent in doubt out. */
export function hasDoubt({ unknownModelId }: { readonly unknownModelId: string }): boolean {
  return BigInt(unknownModelId) === 1n;
}

/** The evidence class below which a facility's lots are in doubt. Up to 0.9.0 it is 1, whatever the terms say. */
export async function readAgreedClass(contracts: Contracts, address: string): Promise<bigint> {
  const leastClass = await leastEvidenceClassOf(contracts, address);
  return leastClass > 1n && (await isBeforeRevision(contracts)) ? 1n : leastClass;
}

export async function hasOutage({ valuation }: Contracts, lotIds: readonly (bigint | string)[]): Promise<boolean> {
  const sharesBps = await Promise.all(lotIds.map((lotId) => valuation.workingShareBps(lotId)));
  return sharesBps.some((bps) => bps < OUTAGE_BPS);
}

/** Whether the last appraisal left a class (by default, any) without a price for rent in doubt; false if it is void. */
export async function isAppraisedInDoubt(
  { valuation, facility }: Contracts,
  address: string,
  classIndex?: bigint,
): Promise<boolean> {
  // The residual class never counts as covered, so it has no price during any doubt.
  const index = classIndex ?? (await facility(address).classCount()) - 1n;
  const price = await answerOrRefusal(answerOr(valuation.exitPriceWad(address, index), 0n));
  return price instanceof Refusal && price.code === "Valuation_RentInDoubt";
}
