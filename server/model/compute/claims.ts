import { claimsOf, hoursOf, isOver, type Claim, type Series } from "../../protocol/compute/book.ts";
import { rightOf } from "../../protocol/compute/rights.ts";
import { refundOf, totalOf } from "./refunds.ts";

/** A right or an allocation, and its refund for the hours that are settled or taken back so far. */
export interface Owed extends Claim {
  readonly refundAssets: bigint;
  /** Whether the refund can be paid now. */
  readonly isOver: boolean;
}

/** What a series owes each of its holders. The last refund of a series may be a few base units larger. */
export function owedOf(series: Series): Owed[] {
  return claimsOf(series).map((claim) => {
    const { rightId, gpuCount } = claim;
    const holding = { ...rightOf(rightId), gpuCount, priceAssets: hoursOf(series, rightId).priceAssets };
    const refundAssets = totalOf(refundOf(series.terms.service, series.shortfalls, holding));
    return { ...claim, refundAssets, isOver: isOver(series, rightId) };
  });
}
