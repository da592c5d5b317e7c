import { answerOr, answerOrRefusal, type Contracts } from "../../protocol/contracts.ts";
import { Refusal } from "../../protocol/refusal.ts";

// Rent in doubt (docs/rules/values.md). From 0.5.0 on, a dark or unattested listed lot has the same mark, even without a
// lease. A doubt can start or end without voiding an appraisal, so callers look for both.

/** Whether these figures of `LotValue.appraise` leave rent in doubt out. */
export function hasDoubt({ unknownModelId }: { readonly unknownModelId: string }): boolean {
  return BigInt(unknownModelId) === 1n;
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
