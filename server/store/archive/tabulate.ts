import { demand } from "../../protocol/refusal.ts";
import { DROP_REASONS } from "../../protocol/telemetry/drops.ts";
import { MAX_LOT_DEVICES } from "../../protocol/telemetry/identityTree.ts";
import type { ReadingJson, SignedReadingJson } from "../../protocol/telemetry/reading.ts";
import { DEVICES, PAGE_COUNT, READINGS, SEALED_READINGS, pageNameOf } from "./layout.ts";
import { emptyColumns, parquetOf } from "./parquet.ts";

/**
 * Turns the lines of a reading set into its two tables and its pages of ids, which extend `formerPages`. The lines are
 * not validated: the caller must compute both roots from the result.
 */
export async function tabulate(
  lines: AsyncIterable<string>,
  deviceCount: number,
  formerPages: ReadonlyMap<string, Buffer>,
) {
  const { stateLine, devices, readings, ids } = await columnsOf(lines, deviceCount);
  const { lotId: lots, deviceIndex: indexes, readingRow } = devices;
  const order = rowsUpTo(deviceCount).sort((a, b) =>
    lots[a] === lots[b] ? indexes[a]! - indexes[b]! : lots[a]! < lots[b]! ? -1 : 1,
  );
  const leafOf = new Uint32Array(deviceCount);
  order.forEach((row, leafIndex) => (leafOf[row] = leafIndex));
  leafOf.forEach((leafIndex, row) => {
    if (readingRow[row - 1] !== readingRow[row]) readings.firstDeviceRow[readingRow[row]!] = leafIndex;
    if (readingRow[row + 1] === readingRow[row]) devices.nextRowStep[row] = leafOf[row + 1]! - leafIndex;
  });

  const lotEnds = new Map<string, number>();
  const pages = new Map<string, Buffer>();
  for (let leafIndex = 0; leafIndex < deviceCount;) {
    const [lotId, deviceIndex] = [lots[order[leafIndex]!]!, indexes[order[leafIndex]!]!];
    demand(deviceIndex >= 0 && deviceIndex < MAX_LOT_DEVICES, "Aggregate_IndexBeyondLot", { lotId, deviceIndex });
    const [name, firstIndex] = [pageNameOf(lotId, deviceIndex), deviceIndex - (deviceIndex % PAGE_COUNT)];
    const page = Buffer.alloc(32 * PAGE_COUNT);
    let length = formerPages.get(name)?.copy(page) ?? 0;
    for (; leafIndex < deviceCount; leafIndex++) {
      const row = order[leafIndex]!;
      const at = 32 * (indexes[row]! - firstIndex);
      if (lots[row] !== lotId || at >= page.length) break;
      length = Math.max(length, at + ids.copy(page, at, 32 * row, 32 * row + 32));
    }
    pages.set(name, Buffer.from(page.subarray(0, length)));
    lotEnds.set(String(lotId), leafIndex);
  }

  const readingCount = readings.signature.length;
  const hasSeals = readings.seal.some(({ length }) => length > 0);
  return {
    stateLine,
    hasSeals,
    readingCount,
    pages,
    lotEnds: [...lotEnds],
    devices: await parquetOf(DEVICES, devices, order),
    readings: await parquetOf(hasSeals ? SEALED_READINGS : READINGS, readings, rowsUpTo(readingCount)),
  };
}

const NO_SEAL = new Uint8Array();

function sealBytes({ seal }: ReadingJson): Uint8Array {
  if (seal === undefined) return NO_SEAL;
  return Buffer.from([seal.nonce, seal.commitment, seal.ciphertext].map((part) => part.slice(2)).join(""), "hex");
}

function rowsUpTo(count: number): Uint32Array {
  return new Uint32Array(count).map((_, row) => row);
}

/** The columns in the order of the lines. */
async function columnsOf(lines: AsyncIterable<string>, deviceCount: number) {
  const [devices, readings] = [emptyColumns(DEVICES, deviceCount), emptyColumns(SEALED_READINGS, deviceCount)];
  const ids = Buffer.alloc(32 * deviceCount);
  let stateLine: string | undefined;
  let row = 0;
  for await (const line of lines) {
    if (stateLine === undefined) {
      stateLine = line;
      continue;
    }
    const { reading, signature } = JSON.parse(line) as SignedReadingJson;
    const at = readings.signature.push(Buffer.from(signature.slice(2), "hex")) - 1;
    readings.prevReadingHash.push(Buffer.from(reading.prevReadingHash.slice(2), "hex"));
    readings.seal.push(sealBytes(reading));
    readings.epoch[at] = Number(reading.epoch);
    for (const name of ["lotId", "nodeId", "sequenceIndex", "periodStartAt", "periodEndAt"] as const)
      readings[name][at] = BigInt(reading[name]);
    readings.isItMetered[at] = reading.itEnergyStartMJ === null ? 0 : 1;
    readings.itEnergyStartMJ[at] = BigInt(reading.itEnergyStartMJ ?? 0);
    readings.itEnergyMJ[at] = BigInt(reading.itEnergyEndMJ ?? 0) - readings.itEnergyStartMJ[at];
    for (const name of DROP_REASONS) readings[name][at] = reading.drops[name];
    demand(row + reading.devices.length <= deviceCount, "Archive_OtherCount", { deviceCount });
    for (const device of reading.devices) {
      ids.write(device.deviceId.slice(2), 32 * row, 32, "hex");
      devices.epoch[row] = readings.epoch[at];
      devices.lotId[row] = readings.lotId[at]!;
      devices.nodeId[row] = readings.nodeId[at]!;
      devices.deviceIndex[row] = device.deviceIndex;
      devices.energyStartMJ[row] = BigInt(device.energyStartMJ);
      devices.energyMJ[row] = BigInt(device.energyEndMJ) - devices.energyStartMJ[row]!;
      devices.availableSec[row] = Number(device.availableSec);
      devices.allocatedSec[row] = Number(device.allocatedSec);
      devices.smActiveMilliSec[row] = Number(device.smActiveMilliSec);
      devices.curtailedSec[row] = Number(device.curtailedSec);
      devices.workUnits[row] = BigInt(device.workUnits);
      devices.flagsBitmap[row] = device.flagsBitmap;
      devices.droppedCount[row] = device.droppedCount;
      devices.readingRow[row++] = at;
    }
  }
  demand(row === deviceCount, "Archive_OtherCount", { deviceCount });
  return { stateLine: stateLine ?? "", devices, readings, ids };
}
