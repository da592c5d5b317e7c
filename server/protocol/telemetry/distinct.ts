import type { Hex } from "../bytes.ts";
import type { Reading } from "./reading.ts";

/**
 * The readings that can be in one reading set (docs/rules/telemetry.md §3), by ascending node. A reading is left out if
 * it has a device, or a device index, that an earlier reading of the same lot has. Only the lot's own operator can
 * cause this, by registering a device twice, and no other lot loses by it.
 */
export function distinctReadings<T extends { readonly reading: Reading }>(readings: readonly T[]): T[] {
  const taken = new Map<bigint, Set<number | Hex>>();
  const byNode = readings.toSorted((a, b) => (a.reading.nodeId < b.reading.nodeId ? -1 : 1));
  return byNode.filter(({ reading: { lotId, devices } }) => {
    const ofLot = taken.get(lotId) ?? new Set();
    taken.set(lotId, ofLot);
    if (devices.some(({ deviceIndex, deviceId }) => ofLot.has(deviceIndex) || ofLot.has(deviceId))) return false;
    for (const { deviceIndex, deviceId } of devices) ofLot.add(deviceIndex).add(deviceId);
    return true;
  });
}
