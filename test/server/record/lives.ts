import { identityAnchor } from "../../../server/protocol/telemetry/identity.ts";
import { emptyMeter } from "../../../server/protocol/telemetry/meter.ts";
import { FLAG_SEALED, FLAG_SM_UNKNOWN } from "../../../server/protocol/telemetry/reading.ts";
import { addHour, indexList, openSums } from "../../../server/readmodel/record/sums.ts";

// A GPU's life has a letter for each hour, from hour 0 on. `?` is an hour whose readings are missing, `~` one in which
// the GPU waits for an auditor, and a space one in which the list lacks it.
// In an hour of work it is active for half the time, and uses 500 Wh.

const IDLE = { availableSec: 0n, allocatedSec: 0n, smActiveMilliSec: 0n, curtailedSec: 0n, energyEndMJ: 0n };
const WORKING = {
  availableSec: 3_600n,
  allocatedSec: 3_000n,
  smActiveMilliSec: 1_800_000n,
  energyEndMJ: 1_800_000_000n,
};
const HOURS: Record<string, object | undefined> = {
  w: WORKING,
  h: { ...WORKING, availableSec: 1_800n },
  c: { curtailedSec: 3_600n },
  d: {},
  "-": undefined, // no reading
  a: { availableSec: 3_600n, smActiveMilliSec: 1_000n },
  e: { availableSec: 3_600n, flagsBitmap: FLAG_SM_UNKNOWN, energyEndMJ: WORKING.energyEndMJ },
  s: { availableSec: 3_600n, flagsBitmap: FLAG_SEALED },
  u: { availableSec: 3_600n, flagsBitmap: FLAG_SM_UNKNOWN },
};
export const nameGpu = (place: number) => `GPU-8A3C51DE-07B2-4F96-BD14-${String(place).padStart(12, "0")}`;

/** An hour of these lives. A host has two GPUs, and the site uses half as much again as they do. */
export function describeHour(lives: readonly string[], epoch: number) {
  const listAt = (at: number) => lives.flatMap((life, place) => (life[at] === " " ? [] : [place]));
  let listedEpoch = epoch;
  while (listedEpoch > 0 && listAt(listedEpoch - 1).join() === listAt(epoch).join()) listedEpoch--;
  const devices = listAt(epoch).map((place) => ({ name: nameGpu(place), nodeId: BigInt(1 + (place >> 1)) }));
  const rows = listAt(epoch).flatMap((place) => {
    const [hour, deviceId] = [HOURS[lives[place]![epoch]!], identityAnchor(nameGpu(place))];
    const row = { deviceIndex: 0, deviceId, energyStartMJ: 0n, workUnits: 0n, flagsBitmap: 0, droppedCount: 0 };
    return hour === undefined ? [] : [{ ...row, ...IDLE, ...hour }];
  });
  const gpuEnergyWh = 500n * BigInt(rows.filter((row) => row.energyEndMJ > 0n).length);
  const energy = { gpuEnergyWh, facilityEnergyWh: (gpuEnergyWh * 3n) / 2n };
  return {
    devices,
    rows,
    listedAt: (listedEpoch + 1) * 3_600,
    growth: { ...emptyMeter(BigInt(devices.length)), ...energy },
  };
}

/** Adds up some hours of these lives. */
export function addUp(lives: readonly string[], fromEpoch = 0, toEpoch = lives[0]!.length - 1) {
  const sums = openSums();
  for (let epoch = fromEpoch; epoch <= toEpoch; epoch++) {
    const { devices, rows, ...hour } = describeHour(lives, epoch);
    const list = indexList(devices, BigInt(devices.length));
    const waiting = lives.flatMap((life, place) => (life[epoch] === "~" ? nameGpu(place) : []));
    addHour(sums, {
      ...hour,
      epoch,
      priorEpoch: epoch - 1,
      list,
      attested: new Map([...list!].filter(([, { name }]) => !waiting.includes(name))),
      rows: lives.some((life) => life[epoch] === "?") ? undefined : new Map(rows.map((row) => [row.deviceId, row])),
    });
  }
  return sums;
}
