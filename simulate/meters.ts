import { HOUR_SEC } from "../server/protocol/seconds.ts";
import { emptyMeter, type Meter } from "../server/protocol/telemetry/meter.ts";
import { BPS } from "../server/protocol/units.ts";
import { SITE_FACTORS } from "../world/catalogue.ts";
import type { Deal } from "../server/model/dealFile.ts";
import { conductOf, type Conduct, type Scenario } from "./scenario.ts";
import { calendarOf, later } from "../server/model/dealTerms.ts";

const WH_PER_KWH = 1000n;

/** A time in which the lots' counters grow by the same amounts every hour. */
export interface Stretch {
  fromEpoch: number;
  untilEpoch: number;
  /** The growth in an hour, for each lot in the order of the deal. */
  hourly: Meter[];
}

/** A lot as reports name it. */
export interface ReportedLot {
  lotId: bigint;
  tdpW: bigint;
  gpuCount: bigint;
}

export function reportedLots(deal: Deal): ReportedLot[] {
  return deal.lots.map(({ tdpW, gpuCount }, index) => ({
    lotId: BigInt(index + 1),
    tdpW: BigInt(tdpW),
    gpuCount: BigInt(gpuCount),
  }));
}

/** How the fleet runs, month by month: the simulation's oracles report this. */
export function stretchesOf(deal: Deal, scenario: Scenario, monthCount: number): Stretch[] {
  const { startAt } = calendarOf(deal);
  return Array.from({ length: monthCount }, (_, month) => ({
    fromEpoch: later(startAt, month) / HOUR_SEC,
    untilEpoch: later(startAt, month + 1) / HOUR_SEC,
    hourly: deal.lots.map((lot, lotIndex) => hourOf(lot, deal.operation, conductOf(deal, scenario, lotIndex, month))),
  }));
}

/** The growth of a lot's counters in an hour. */
export function hourOf(
  { gpuCount: count, tdpW }: { gpuCount: number; tdpW: number },
  { allocatedBps, powerBps, itPerGpuE4, pueE4, cfeBps }: Deal["operation"],
  { availableBps, curtailedBps, reportingBps }: Conduct,
): Meter {
  const gpuCount = BigInt(count);
  const wholeGpuSec = gpuCount * BigInt(HOUR_SEC);
  const curtailedGpuSec = part(wholeGpuSec, curtailedBps);
  const availableGpuSec = part(wholeGpuSec - curtailedGpuSec, availableBps);
  const gpuEnergyWh = (part(gpuCount * BigInt(tdpW), powerBps) * availableGpuSec) / wholeGpuSec;
  const itEnergyWh = part(gpuEnergyWh, itPerGpuE4);
  const facilityEnergyWh = part(itEnergyWh, pueE4);
  return {
    ...emptyMeter(gpuCount),
    availableGpuSec,
    curtailedGpuSec,
    gpuEnergyWh,
    itEnergyWh,
    facilityEnergyWh,
    reportingCount: part(gpuCount, reportingBps),
    allocatedGpuSec: part(availableGpuSec, allocatedBps),
    smActiveGpuSec: part(part(availableGpuSec, allocatedBps), powerBps),
    cfeMatchedWh: part(facilityEnergyWh, cfeBps),
    waterMl: (facilityEnergyWh * SITE_FACTORS.waterMlPerKWh) / WH_PER_KWH,
    emissionsGCO2e: (facilityEnergyWh * SITE_FACTORS.gCO2ePerKWh) / WH_PER_KWH,
  };
}

function part(whole: bigint, bps: number): bigint {
  return (whole * BigInt(bps)) / BPS;
}
