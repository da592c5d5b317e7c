import { HOUR_SEC } from "../../server/protocol/seconds.ts";

/** Counts, hour by hour, what the series of a lot sold and assigned beyond its devices. */
export class Tally {
  /** GPU-hours that were sold beyond the devices, or assigned twice or to a device that the lot does not have. */
  overUnits = 0;
  private readonly gpuCount: number;
  private readonly soldCounts = new Map<number, number>();
  private readonly busyDevices = new Map<number, Set<number>>();

  constructor(gpuCount: number) {
    this.gpuCount = gpuCount;
  }

  soldAt(hourAt: number): number {
    return this.soldCounts.get(hourAt) ?? 0;
  }

  sell(fromAt: number, untilAt: number, gpuCount: number): void {
    for (let hourAt = fromAt; hourAt < untilAt; hourAt += HOUR_SEC) {
      const soldCount = this.soldAt(hourAt) + gpuCount;
      this.overUnits += Math.min(gpuCount, Math.max(0, soldCount - this.gpuCount));
      this.soldCounts.set(hourAt, soldCount);
    }
  }

  assign(fromAt: number, untilAt: number, deviceIndexes: readonly number[]): void {
    for (let hourAt = fromAt; hourAt < untilAt; hourAt += HOUR_SEC) {
      const busy = this.busyDevices.get(hourAt) ?? new Set();
      for (const index of deviceIndexes) {
        if (busy.has(index) || index >= this.gpuCount) ++this.overUnits;
        busy.add(index);
      }
      this.busyDevices.set(hourAt, busy);
    }
  }
}
