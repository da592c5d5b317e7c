import type { LotMeterRecord } from "../../../server/schemas/api.ts";

/** A lot's figures for one epoch, for a chart. */
export interface MeteredHour {
  readonly at: number;
  readonly state: LotMeterRecord["state"];
  readonly reportingCount: number;
  readonly gpuCount: number;
  readonly allocatedPercent: number;
  readonly smActivePercent: number;
  /** Average kilowatts over the hour; null if the hour before is missing, so that nothing can be subtracted. */
  readonly itKW: number | null;
  readonly gpuKW: number | null;
  readonly facilityKW: number | null;
  readonly pue: number | null;
}

const EPOCH_SEC = 3600;
const WH_PER_KWH = 1000;
const PER_CENT = 100;
const E4 = 10_000;

/**
 * Converts the cumulative meters of consecutive epochs to hours. The energy of an hour is the difference to the hour
 * before.
 */
export function hoursOf(records: readonly LotMeterRecord[]): MeteredHour[] {
  return records.map((record, place) => {
    const { epoch, state, meter, ratios } = record;
    const before = records[place - 1];
    const isNext = before !== undefined && BigInt(before.epoch) + 1n === BigInt(epoch);
    const kW = (name: "itEnergyWh" | "gpuEnergyWh" | "facilityEnergyWh") =>
      isNext ? Number(BigInt(meter[name]) - BigInt(before.meter[name])) / WH_PER_KWH : null;
    return {
      at: Number(epoch) * EPOCH_SEC,
      state,
      reportingCount: meter.reportingCount,
      gpuCount: meter.gpuCount,
      allocatedPercent: ratios.allocationBps / PER_CENT,
      smActivePercent: ratios.smActiveBps / PER_CENT,
      itKW: kW("itEnergyWh"),
      gpuKW: kW("gpuEnergyWh"),
      facilityKW: kW("facilityEnergyWh"),
      pue: ratios.pueE4 === 0 ? null : ratios.pueE4 / E4,
    };
  });
}
