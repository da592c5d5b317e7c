/** What a figure rests on: readings, a party's setting, or nothing. */
export const BASES = ["measured", "assumed", "absent"] as const;
export type Basis = (typeof BASES)[number];

/**
 * A reading does not say how its host decides on allocation. A dedicated host reports all its time as allocated, and an
 * exporter without workload labels none of it, so only a share in between is known to be measured.
 */
export function allocationBasis(allocatedSec: bigint, availableSec: bigint): Basis {
  if (allocatedSec === 0n) return "absent";
  return allocatedSec >= availableSec ? "assumed" : "measured";
}

/** An idle MI300X can show an activity of up to 19 %. */
export const MOST_IDLE_PPM = 200_000;
/** A label is read at one moment and activity over an interval, so the two differ a little at each change of job. */
const MARGIN_SEC = 120;

/**
 * Whether a GPU was more active in an hour than its allocated time explains. Activity never allocates, because it may be
 * the host's own work, but it shows that workload labels may be missing.
 */
export function isActiveUnallocated(
  hour: Record<"availableSec" | "allocatedSec" | "smActiveMilliSec", bigint | number | string>,
): boolean {
  const allocatedSec = Number(hour.allocatedSec);
  const idleActiveSec = ((Number(hour.availableSec) - allocatedSec) * MOST_IDLE_PPM) / 1e6;
  return Number(hour.smActiveMilliSec) / 1000 > allocatedSec + idleActiveSec + MARGIN_SEC;
}
