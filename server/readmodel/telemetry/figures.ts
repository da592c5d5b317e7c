import { availabilityBpsOf, owedGpuSecOf } from "../../protocol/telemetry/availability.ts";
import { allocationBasis } from "../../protocol/telemetry/basis.ts";
import { activeGpuHoursPerMWh, type Computed } from "../../protocol/telemetry/efficiency.ts";
import { ratiosOf, type Meter } from "../../protocol/telemetry/meter.ts";
import { EPOCH_SEC } from "../../protocol/units.ts";
import type { LotMeterRecord } from "../../schemas/api.ts";
import type { Efficiency } from "../../schemas/efficiency.ts";
import type { LotGaps, MetricGaps } from "./metricGaps.ts";

// Figures by the rules of `LotFeed`. One that is not known is null.

/** A lot's id with what a span added to its meter; undefined if no report of the span names the lot. */
export type LotGrowth = readonly [lotId: string, growth: Computed | undefined];

/**
 * The lots that count in a common efficiency, and their sums. A lot counts only if it has an efficiency of its own:
 * activity without energy would raise the figure, and energy without a metric of activity would lower it.
 */
export function countedSumOf(lots: readonly LotGrowth[]): Computed & { readonly counted: LotGrowth[] } {
  const counted = lots.filter(([, growth]) => growth !== undefined && activeGpuHoursPerMWh(growth) !== null);
  const added = (name: keyof Computed) => counted.reduce((sum, [, growth]) => sum + growth![name], 0n);
  return { counted, smActiveGpuSec: added("smActiveGpuSec"), facilityEnergyWh: added("facilityEnergyWh") };
}

/** The efficiency of some lots together. */
export function efficiencyOf(lots: readonly LotGrowth[], gaps?: MetricGaps): Efficiency {
  const { counted, ...sums } = countedSumOf(lots);
  const lacking = (name: keyof LotGaps) =>
    gaps === undefined ? null : counted.reduce((sum, [lotId]) => sum + (gaps.lots.get(lotId)?.[name] ?? 0), 0);
  const figure = activeGpuHoursPerMWh(sums);
  return {
    activeGpuHoursPerMWh: figure === null ? null : String(figure),
    efficiencyBasis: {
      lotCount: lots.length,
      countedLotCount: counted.length,
      noEnergyCount: lacking("noEnergyCount"),
      noActivityCount: lacking("noActivityCount"),
      sealedCount: lacking("sealedCount"),
    },
  };
}

/** A lot's figures over some observed hours. For a UTC day they equal those of `LotFeed.latest`. */
export function figuresOf(
  lotId: string,
  growth: Meter,
  observedHourCount: number,
  gaps?: MetricGaps,
): LotMeterRecord["figures"] {
  const { availableGpuSec, allocatedGpuSec, smActiveGpuSec, facilityEnergyWh, itEnergyWh, emissionsGCO2e } = growth;
  const { allocationBps, smActiveBps, pueE4, gCO2ePerKWh } = ratiosOf(growth);
  const owedGpuSec = owedGpuSecOf(growth, observedHourCount);
  const hasEnergy = facilityEnergyWh > 0n;
  return {
    observedHourCount: owedGpuSec > 0n ? Number(owedGpuSec / (growth.gpuCount * EPOCH_SEC)) : 0,
    availabilityBps: availabilityBpsOf({ availableGpuSec, owedGpuSec }),
    allocationBps: allocationBasis(allocatedGpuSec, availableGpuSec) === "measured" ? Number(allocationBps) : null,
    smActiveBps: smActiveGpuSec > 0n && availableGpuSec > 0n ? Number(smActiveBps) : null,
    pueE4: hasEnergy && itEnergyWh > 0n ? Number(pueE4) : null,
    gCO2ePerKWh: hasEnergy && emissionsGCO2e > 0n ? String(gCO2ePerKWh) : null,
    facilityEnergyWh: hasEnergy ? String(facilityEnergyWh) : null,
    ...efficiencyOf([[lotId, growth]], gaps),
  };
}
