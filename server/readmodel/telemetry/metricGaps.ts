import { setTimeout as sleep } from "node:timers/promises";
import { LRUCache } from "lru-cache";

import type { Hex } from "../../protocol/bytes.ts";
import { FLAG_SEALED, FLAG_SM_UNKNOWN, type SignedReadingJson } from "../../protocol/telemetry/reading.ts";
import type { Files } from "../../store/files.ts";
import type { InView } from "../views.ts";
import { dataHashesUpTo } from "./epochs.ts";

// A meter adds up whatever its GPUs measure. Only the readings show that some GPUs lack a metric, or are idle.

/** A lot's GPUs in one report that were available, and those of them that lack a metric or were idle. */
export interface LotGaps {
  availableCount: number;
  noEnergyCount: number;
  noActivityCount: number;
  sealedCount: number;
  /** Measured as neither allocated nor active. */
  idleCount: number;
  idleMJ: number;
}

export interface MetricGaps {
  readonly epoch: bigint;
  readonly lots: ReadonlyMap<string, LotGaps>;
}

/**
 * The gaps in the last report up to an epoch, or in the newest one; undefined if its readings were not examined. With
 * `isNeeded`, it waits for a large set however long that takes.
 */
export type GapReader = (toEpoch?: bigint, isNeeded?: boolean) => Promise<MetricGaps | undefined>;

/** Anyone can ask for any past hour, so those are read only if their sets take at most this much on disk. */
const PAST_BYTES = 1 << 18;
/** An answer waits this long for a large set. Later answers get the result. */
const WAIT_MS = 1_000;

export function gapReader(view: InView, files: Pick<Files, "open" | "find">): GapReader {
  const fetchMethod = (dataHash: Hex) => gapsIn(files.open("readings", dataHash));
  const newestKept = new LRUCache({ max: 2, ignoreFetchAbort: true, fetchMethod });
  const pastKept = new LRUCache({ max: 64, ignoreFetchAbort: true, fetchMethod });
  const pastGaps = async (dataHash: Hex) => {
    const isSmall = ((await files.find("readings", dataHash))?.storedByteCount ?? Infinity) <= PAST_BYTES;
    return isSmall ? await pastKept.fetch(dataHash) : undefined;
  };
  return async (toEpoch, isNeeded = false) => {
    const found = await view((now) => dataHashesUpTo(now, toEpoch));
    if (found === undefined) return undefined;
    const { epoch, dataHash, newestHash } = found;
    // The figures are shown also while a set cannot be read. The routes of files and proofs say why.
    const reading = (dataHash === newestHash ? newestKept.fetch(dataHash) : pastGaps(dataHash)).catch(() => undefined);
    const lots = await (isNeeded ? reading : Promise.race([reading, sleep(WAIT_MS, undefined, { ref: false })]));
    return lots && { epoch, lots };
  };
}

const NO_GAPS = { availableCount: 0, noEnergyCount: 0, noActivityCount: 0, sealedCount: 0, idleCount: 0, idleMJ: 0 };

/** Counts the gaps in the lines of a reading set, by lot. */
export async function gapsIn(lines: AsyncIterable<string> | Iterable<string>): Promise<Map<string, LotGaps>> {
  const lots = new Map<string, LotGaps>();
  for await (const line of lines) {
    const { reading } = JSON.parse(line) as Partial<SignedReadingJson>;
    if (reading === undefined) continue;
    const gaps = lots.get(reading.lotId) ?? { ...NO_GAPS };
    lots.set(reading.lotId, gaps);
    // A wall meter counts the energy of GPUs that do not measure their own.
    const hasWallEnergy = reading.itEnergyStartMJ !== reading.itEnergyEndMJ;
    for (const device of reading.devices) {
      const { availableSec, allocatedSec, energyStartMJ, energyEndMJ, smActiveMilliSec, flagsBitmap } = device;
      if (availableSec === "0") continue;
      gaps.availableCount++;
      if ((flagsBitmap & FLAG_SM_UNKNOWN) !== 0 && smActiveMilliSec === "0") gaps.noActivityCount++;
      if ((flagsBitmap & FLAG_SEALED) !== 0) gaps.sealedCount++;
      else if (energyStartMJ === energyEndMJ && !hasWallEnergy) gaps.noEnergyCount++;
      if ((flagsBitmap & (FLAG_SEALED | FLAG_SM_UNKNOWN)) !== 0 || allocatedSec !== "0" || smActiveMilliSec !== "0")
        continue;
      gaps.idleCount++;
      gaps.idleMJ += Number(BigInt(energyEndMJ) - BigInt(energyStartMJ));
    }
  }
  return lots;
}
