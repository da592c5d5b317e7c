import { min, minus } from "../bigints.ts";
import { BPS, DAY_SEC, EPOCH_SEC } from "../units.ts";

/** The first epoch of a figure over so many days: whole UTC days, and the day of the newest epoch so far. */
export function firstEpochOfDays(lastEpoch: bigint, dayCount: number): bigint {
  const dayEpochs = DAY_SEC / EPOCH_SEC;
  return minus(lastEpoch / dayEpochs + 1n, BigInt(dayCount)) * dayEpochs;
}

/** The GPU time that had to be delivered in a span, and how much of it was. Both add up over lots and over spans. */
export interface Delivered {
  readonly owedGpuSec: bigint;
  readonly availableGpuSec: bigint;
}

/**
 * The GPU time that a lot owed in its observed hours: those from its first report on that the oracles did not skip. As
 * in an invoice, curtailed time is not owed.
 */
export function owedGpuSecOf(
  { gpuCount, curtailedGpuSec }: { readonly gpuCount: bigint; readonly curtailedGpuSec: bigint },
  observedHourCount: number,
): bigint {
  return minus(gpuCount * BigInt(observedHourCount) * EPOCH_SEC, curtailedGpuSec);
}

/**
 * Availability, or uptime: the available part of the GPU time that was owed, as `LotFeed` computes it. It is rounded
 * down, so that any downtime shows, and null if no time was owed.
 */
export function availabilityBpsOf({ availableGpuSec, owedGpuSec }: Delivered): number | null {
  return owedGpuSec > 0n ? Number(min((availableGpuSec * BPS) / owedGpuSec, BPS)) : null;
}
