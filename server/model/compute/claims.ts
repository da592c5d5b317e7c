import { claimsOf, hoursOf, isOver, type Allocation, type Claim, type Series } from "../../protocol/compute/book.ts";
import { rightOf } from "../../protocol/compute/rights.ts";
import { HOUR_SEC } from "../../protocol/units.ts";
import { refundOf, totalOf, type Holding } from "./refunds.ts";

/** A right or an allocation, and its refund for the hours that are settled or taken back so far. */
export interface Owed extends Claim {
  readonly refundAssets: bigint;
  /** Whether the refund can be paid now. */
  readonly isOver: boolean;
}

/**
 * What a series owes each of its holders, and the users of its stopped allocations. The last refund of a series may be
 * a few base units larger.
 */
export function owedOf(series: Series): Owed[] {
  const owed = (claim: Claim, allocation: Allocation | undefined): Owed => {
    const holding = holdingOf(series, claim, allocation);
    const refundAssets = totalOf(refundOf(series.terms.service, series.shortfalls, holding));
    const stoppedAt = allocation?.stop?.fromAt ?? series.endAt;
    // A stop ends the hours of an allocation as the end of its series would.
    const endAt = stoppedAt < series.endAt ? stoppedAt : series.endAt;
    return { ...claim, refundAssets, isOver: isOver({ ...series, endAt }, claim.rightId) };
  };
  return [
    ...claimsOf(series).map((claim) => owed(claim, series.allocations.get(claim.allocationId ?? 0n))),
    ...[...series.stopped.values()].map((one) => {
      const { user: holder, rightId, gpuCount, allocationId } = one;
      return owed({ holder, rightId, gpuCount, allocationId }, one);
    }),
  ];
}

function holdingOf(series: Series, { rightId, gpuCount }: Claim, allocation: Allocation | undefined): Holding {
  const right = rightOf(rightId);
  const indexOf = (at: bigint) => (at - series.terms.fromAt) / HOUR_SEC;
  const settled = [...(allocation?.provenGpuSec ?? [])].filter(([hourAt]) => hourAt < series.settledUntilAt);
  const stop = allocation?.stop;
  return {
    ...right,
    gpuCount,
    priceAssets: hoursOf(series, rightId).priceAssets,
    // Older markets pay damages for every right.
    isPriceOnly: right.priceAssets !== 0n && series.isRecordedOpen !== undefined,
    returned: stop && { fromIndex: indexOf(stop.fromAt), untilIndex: indexOf(stop.untilAt) },
    provenGpuSec: new Map(settled.map(([hourAt, gpuSec]) => [indexOf(hourAt), gpuSec])),
  };
}
