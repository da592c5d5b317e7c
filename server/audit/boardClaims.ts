import type { Hex } from "../protocol/bytes.ts";
import { namesOf, type Board } from "../protocol/telemetry/boardNames.ts";
import { identityAnchor } from "../protocol/telemetry/identity.ts";
import type { Place, PublishedLot } from "./duplicates.ts";

// Finds boards that two lots registered under different names. Only the names that operators publish can show this, and
// those may be false, so a match accuses neither lot. `doubledDevices` finds the duplicates that the chain can decide.

/** A lot with all names of its boards, if they are published. */
export interface NamedLot extends PublishedLot {
  readonly boards?: readonly Board[] | undefined;
}

/** The boards that two lots share by name. The places are those of the first shared board. */
export interface SharedBoard {
  readonly places: readonly [Place, Place];
  /** A name that both boards have. */
  readonly name: string;
  readonly boardCount: number;
}

interface Named extends Place {
  /** The name, if this lot's published names have it. */
  readonly name: string | undefined;
  readonly isRegistered: boolean;
}

interface Counted extends Pick<SharedBoard, "places" | "name"> {
  boardCount: number;
  /** The index of the board of the second lot that was counted last. */
  lastIndex: number;
}

/**
 * Finds the boards that two lots share by a name which at least one of them did not register. Returns one result for
 * each pair of lots.
 */
export function sharedBoards(lots: Iterable<NamedLot>): SharedBoard[] {
  const places = new Map<Hex, Named[]>();
  const found = new Map<string, Counted>(); // by the two lots
  for (const lot of lots) {
    for (const [deviceIndex, { anchor }] of lot.devices.entries()) {
      const board = lot.boards?.[deviceIndex];
      const names = board === undefined ? [] : namesOf(board).slice(1);
      const all = [[anchor, board?.name] as const, ...names.map((name) => [identityAnchor(name), name] as const)];
      for (const [at, name] of all) {
        const place: Named = { lot, deviceIndex, name, isRegistered: at === anchor };
        const earlier = places.get(at);
        if (earlier === undefined) places.set(at, [place]);
        for (const before of earlier ?? []) {
          if (before.lot.lotId === lot.lotId || (before.isRegistered && place.isRegistered)) continue;
          const pair = `${before.lot.lotId} ${lot.lotId}`;
          const known = found.get(pair);
          const name = place.name ?? before.name;
          if (known === undefined)
            found.set(pair, { places: [before, place], name: name!, boardCount: 1, lastIndex: deviceIndex });
          else if (known.lastIndex !== deviceIndex) {
            known.boardCount++;
            known.lastIndex = deviceIndex;
          }
        }
        earlier?.push(place);
      }
    }
  }
  return [...found.values()].map(({ places: both, name, boardCount }) => ({ places: both, name, boardCount }));
}
