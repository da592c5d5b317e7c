import { answerOr, type Contracts } from "../contracts.ts";
import type { ReleasedHandles } from "../released.ts";

/**
 * Whether a facility has terms, which limit its funding to 31 days and give an operator a recourse for a sold lot. All of
 * today's have. Only a handle with the released interface can be that of a facility without them.
 */
export async function hasDealTerms(facility: ReturnType<Contracts["facility"]>): Promise<boolean> {
  if (!facility.interface.hasFunction("paysSurplus")) return true;
  return await answerOr((facility as unknown as ReleasedHandles["facility"]).paysSurplus(), false);
}
