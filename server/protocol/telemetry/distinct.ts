import type { Hex } from "../bytes.ts";
import type { Reading } from "./reading.ts";

/**
 * The readings that can be in one reading set (docs/rules/telemetry.md §3), by ascending node. A reading is left out if
 * it has a device, or a device index, that an earlier reading of the same lot has. Only the lot's own operator can
 * cause this, by registering a device twice, and no other lot loses by it.
 */
export function distinctReadings<T extends { readonly reading: Reading }>(readings: readonly T[]): T[] {
  const byNode = readings.toSorted((a, b) => (a.reading.nodeId < b.reading.nodeId ? -1 : 1));
  const leftOut = new Set<number>();
  // One lot after the other, so that only one lot's devices are in memory.
  for (const places of Map.groupBy(byNode.keys(), (place) => byNode[place]!.reading.lotId).values()) {
    const taken = new Set<number | Hex>();
    for (const place of places) {
      const names = byNode[place]!.reading.devices.flatMap(({ deviceIndex, deviceId }) => [deviceIndex, deviceId]);
      if (names.some((name) => taken.has(name))) leftOut.add(place);
      else for (const name of names) taken.add(name);
    }
  }
  return byNode.filter((_, place) => !leftOut.has(place));
}
