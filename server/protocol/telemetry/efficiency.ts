// The portal's first page loads this file, so it imports no code.

/** What a span of time added to a meter, or a GPU's part of that. */
export interface Computed {
  readonly smActiveGpuSec: bigint;
  readonly facilityEnergyWh: bigint;
}

/**
 * Efficiency: compute-active GPU-hours for each MWh of site energy, rounded down, as `LotFeed` computes it. It is null
 * if a counter stood still, because a meter does not tell none from not measured.
 */
export function activeGpuHoursPerMWh({ smActiveGpuSec, facilityEnergyWh }: Computed): bigint | null {
  if (smActiveGpuSec === 0n || facilityEnergyWh === 0n) return null;
  return (smActiveGpuSec * 1_000_000n) / (facilityEnergyWh * 3600n);
}
