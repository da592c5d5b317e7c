import type { View } from "../../chain/events.ts";
import {
  availabilityBpsOf,
  firstEpochOfDays,
  owedGpuSecOf,
  type Delivered,
} from "../../protocol/telemetry/availability.ts";
import type { Computed } from "../../protocol/telemetry/efficiency.ts";
import { DAY_SEC, EPOCH_SEC } from "../../protocol/units.ts";
import type { Fleet } from "../../schemas/fleet.ts";
import { countedSumOf, efficiencyOf, type LotGrowth } from "../telemetry/figures.ts";
import { daysOf } from "../telemetry/lotDays.ts";
import type { MetricGaps } from "../telemetry/metricGaps.ts";

// The uptime and the efficiency of a fleet in its last 30 days.

const DAY_COUNT = 30;
const DAY_EPOCHS = DAY_SEC / EPOCH_SEC;

/** What a lot owed, delivered and drew in one or more days. */
export type Tally = Computed & Delivered;

export interface DayTallies {
  readonly dayAt: bigint;
  readonly lots: ReadonlyMap<string, Tally>;
}

/** The days of all lots, up to the one with this epoch. */
export async function talliesUpTo(view: View, toEpoch: bigint): Promise<DayTallies[]> {
  const fromEpoch = firstEpochOfDays(toEpoch, DAY_COUNT);
  const days = await daysOf(view, undefined, { fromEpoch, toEpoch, limit: DAY_COUNT });
  return days.map(({ fromEpoch: first, lots }) => ({
    dayAt: (first / DAY_EPOCHS) * DAY_SEC,
    lots: new Map(
      [...lots].map(([lotId, { growth, observedHourCount }]) => {
        const { availableGpuSec, smActiveGpuSec, facilityEnergyWh } = growth;
        const owedGpuSec = owedGpuSecOf(growth, observedHourCount);
        return [lotId, { owedGpuSec, availableGpuSec, smActiveGpuSec, facilityEnergyWh }];
      }),
    ),
  }));
}

function added(tallies: readonly (Tally | undefined)[]): Tally {
  const of = (name: keyof Tally) => tallies.reduce((sum, tally) => sum + (tally?.[name] ?? 0n), 0n);
  return {
    owedGpuSec: of("owedGpuSec"),
    availableGpuSec: of("availableGpuSec"),
    smActiveGpuSec: of("smActiveGpuSec"),
    facilityEnergyWh: of("facilityEnergyWh"),
  };
}

/** The figures of one lot over all the days. */
export function lotFiguresOf(days: readonly DayTallies[], lotId: string, gaps?: MetricGaps) {
  const tally = added(days.map(({ lots }) => lots.get(lotId)));
  return { availabilityBps: availabilityBpsOf(tally), ...efficiencyOf([[lotId, tally]], gaps) };
}

/** The figures of some lots together, over all the days and for each. */
export function fleetFiguresOf(days: readonly DayTallies[], lotIds: readonly string[], gaps?: MetricGaps) {
  const byLot = lotIds.map((lotId) => [lotId, added(days.map(({ lots }) => lots.get(lotId)))] as const);
  const total = added(byLot.map(([, tally]) => tally));
  const losing = byLot.filter(([, tally]) => tally.availableGpuSec < tally.owedGpuSec);
  const counted = countedSumOf(byLot);
  const first = days.findIndex(({ lots }) => lotIds.some((lotId) => lots.has(lotId)));
  return {
    availabilityBps: availabilityBpsOf(total),
    lostGpuSec: String(total.owedGpuSec - total.availableGpuSec),
    lostLotId: losing.length === 1 ? losing[0]![0] : null,
    ...efficiencyOf(byLot, gaps),
    smActiveGpuSec: String(counted.smActiveGpuSec),
    facilityEnergyWh: String(counted.facilityEnergyWh),
    days: (first === -1 ? [] : days.slice(first)).map(({ dayAt, lots }) => ({
      dayAt: String(dayAt),
      availabilityBps: availabilityBpsOf(added(lotIds.map((lotId) => lots.get(lotId)))),
      activeGpuHoursPerMWh: efficiencyOf(lotIds.map((id): LotGrowth => [id, lots.get(id)])).activeGpuHoursPerMWh,
    })),
  } satisfies Partial<Fleet>;
}
