import type { Hex } from "../protocol/bytes.ts";
import type { IdentifiedDevice } from "../protocol/telemetry/identityTree.ts";

/** A live lot with the devices of its current identity root. */
export interface PublishedLot {
  readonly lotId: bigint;
  readonly devices: readonly IdentifiedDevice[];
}

/** A device's lot, and its index in it. */
export interface Place {
  readonly lot: PublishedLot;
  readonly deviceIndex: number;
}

/** Finds devices that are in two places. Yields the first place and the later one. */
export function* doubledDevices(lots: Iterable<PublishedLot>): Generator<readonly [Place, Place], void, undefined> {
  const places = new Map<Hex, Place>();
  for (const lot of lots) {
    for (const [deviceIndex, { anchor }] of lot.devices.entries()) {
      const before = places.get(anchor);
      if (before === undefined) places.set(anchor, { lot, deviceIndex });
      else yield [before, { lot, deviceIndex }];
    }
  }
}
