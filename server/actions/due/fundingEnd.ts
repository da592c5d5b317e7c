import { min } from "../../protocol/bigints.ts";
import type { Contracts } from "../../protocol/contracts.ts";
import { DRAW_SEC } from "../../protocol/deal.ts";
import { hasDealTerms } from "../../protocol/financing/dealTerms.ts";

type Facility = ReturnType<Contracts["facility"]>;

export const FUNDING_SEC = BigInt(DRAW_SEC);

/** When the sponsor's time to draw ends. For a facility that still raises, it is counted from `raiseEndAt`. */
export async function fundingEndAt(facility: Facility, raiseEndAt: bigint): Promise<bigint> {
  const firstPaymentAt = await facility.nextPaymentAt();
  if (!(await hasDealTerms(facility))) return firstPaymentAt;
  return min(firstPaymentAt, ((await facility.periodStartAt()) || raiseEndAt) + FUNDING_SEC);
}

/** Whether the sponsor's time to draw has run out, so that anyone may end the funding. */
export async function isFundingOver(facility: Facility, nowAt: bigint | number): Promise<boolean> {
  return nowAt >= (await fundingEndAt(facility, BigInt(nowAt)));
}
