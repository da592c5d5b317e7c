import { runsOf, type Day, type Run, type SettledDay } from "../model/compute/days.ts";
import { MARKET_RULES, type MarketRules } from "../model/income/market.ts";
import { ceilDiv } from "../model/schedule.ts";
import { min, minus } from "../protocol/bigints.ts";
import type { Shortfall } from "../protocol/compute/book.ts";
import { stopCostOf, type StopCost, type Stoppable } from "../protocol/compute/stop.ts";
import { BPS, DAY_SEC, HOUR_SEC, WAD } from "../protocol/units.ts";

/** Before 0.5.0, a stop costs a tenth of the spot hours, rounded up once over an allocation and its extensions. */
export function tenthStopCostOf(stop: Stoppable, nowAt: bigint): StopCost {
  const cost = stopCostOf(stop, nowAt);
  const { isAuctioned, isFree, earlierCount = 0n } = stop;
  if (isAuctioned || isFree) return cost;
  const hourCount = (cost.untilAt - cost.fromAt) / HOUR_SEC;
  const feeCount = ceilDiv(earlierCount + hourCount, 10n) - ceilDiv(earlierCount, 10n);
  const hourAssets = stop.gpuCount * stop.priceAssets;
  return { ...cost, refundAssets: (hourCount - feeCount) * hourAssets, feeAssets: feeCount * hourAssets };
}

/** The rules of version 0.4.0. */
export const TENTH_FEE_RULES: MarketRules = { ...MARKET_RULES, stopCostOf: tenthStopCostOf };

/** Version 0.3.0 gives each series its lot's whole meter, pays no damages for proofs, and rounds the fee of each extension. */
export const SEPARATE_SERIES_RULES: MarketRules = {
  ...MARKET_RULES,
  settleDay: (day) => MARKET_RULES.settleDay({ ...day, othersAt: () => [], isProofPriceOnly: true }),
  stopCostOf: (stop, nowAt) => tenthStopCostOf({ ...stop, earlierCount: 0n }, nowAt),
};

/** Before 0.4.0, a call of `doubt` allows a void after `CURE_SEC`, and expires after `FORGET_SEC`. */
export const [CURE_SEC, FORGET_SEC] = [7n * DAY_SEC, 9n * DAY_SEC];

/**
 * The settlement of markets before 0.3.0. Every sold GPU shares the downtime of all the lot's GPUs, sold or not. A
 * spot right earns damages like an auction's, and all income is rent.
 */
export const OLDER_MARKET_RULES: MarketRules = { ...MARKET_RULES, settleDay, isPriceOnly: () => false };

function settleDay(day: Day): SettledDay {
  const { service, lotGpuCount } = day;
  const dayGpuSec = lotGpuCount * 24n * HOUR_SEC;
  let flexibleGpuSec = (dayGpuSec * service.flexibilityBps) / BPS;
  const runs = runsOf(day).map((run) => {
    const { curtailedGpuSec, ...missed } = missedIn(day, run);
    const excusedGpuSec = min(curtailedGpuSec, flexibleGpuSec);
    flexibleGpuSec -= excusedGpuSec;
    return { ...run, ...missed, undeliveredGpuSec: missed.unexplainedGpuSec - excusedGpuSec };
  });
  const undeliveredGpuSec = runs.reduce((sum, run) => sum + run.undeliveredGpuSec, 0n);
  const isPenalised = (dayGpuSec - undeliveredGpuSec) * BPS < dayGpuSec * service.availabilityBps;
  const indexAssets = undeliveredGpuSec === 0n ? 0n : day.indexAssets;

  const settled = { soldUnits: 0n, spotAssets: 0n, forwardAssets: 0n, refundAssets: 0n, shortfalls: [] as Shortfall[] };
  for (const { fromIndex, untilIndex, sold, ...run } of runs) {
    const hourCount = untilIndex - fromIndex;
    const partOf = (gpuSec: bigint) => ceilDiv(gpuSec * WAD, lotGpuCount * hourCount * HOUR_SEC);
    const [missedWad, faultWad] = [partOf(run.missedGpuSec), partOf(run.undeliveredGpuSec)];
    const earned = (hourAssets: bigint) => (hourCount * hourAssets * (WAD - missedWad)) / WAD;
    const [spotAssets, forwardAssets] = [earned(sold.spotAssets), earned(sold.forwardAssets)];
    settled.soldUnits += hourCount * sold.gpuCount;
    settled.spotAssets += spotAssets;
    settled.forwardAssets += forwardAssets;
    settled.refundAssets += hourCount * (sold.spotAssets + sold.forwardAssets) - spotAssets - forwardAssets;
    const excusedWad = missedWad - faultWad;
    if (missedWad > 0n)
      settled.shortfalls.push({ fromIndex, untilIndex, excusedWad, faultWad, indexAssets, isPenalised });
  }
  return settled;
}

/**
 * Returns the GPU time that a run missed, the part of it that neither the oracles nor maintenance explain, and the
 * curtailed part of that.
 */
function missedIn(day: Day, { fromIndex, untilIndex, sold }: Run) {
  const [from, to] = [day.meterAt(fromIndex), day.meterAt(untilIndex)];
  const hourGpuSec = day.lotGpuCount * HOUR_SEC;
  const missedGpuSec = minus((untilIndex - fromIndex) * hourGpuSec, to.availableGpuSec - from.availableGpuSec);
  let unexplainedGpuSec = sold.isMaintenance ? 0n : missedGpuSec;
  for (let index = fromIndex; index < untilIndex; index++)
    if (!day.isReported(index)) unexplainedGpuSec = minus(unexplainedGpuSec, hourGpuSec);
  const curtailedGpuSec = min(unexplainedGpuSec, to.curtailedGpuSec - from.curtailedGpuSec);
  return { missedGpuSec, unexplainedGpuSec, curtailedGpuSec };
}
