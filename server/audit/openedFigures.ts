import { DEVICE_FIELDS, type Reading } from "../protocol/telemetry/reading.ts";
import { epochStartAt } from "../protocol/units.ts";

// The table of the figures that viewing keys opened: a row for each board and hour.

const NAMES = DEVICE_FIELDS.map(({ name }) => name);

export const OPENED_COLUMNS = ["hour", "epoch", "lotId", "nodeId", ...NAMES, "energyMJ", "hostItEnergyMJ"];

/** The rows of an opened reading. Only the first has the host's wall meter, so that the column can be added up. */
export function openedRows({ epoch, lotId, nodeId, itEnergy, devices }: Reading): string[][] {
  const hour = new Date(Number(epochStartAt(epoch)) * 1000).toISOString().replace(".000", "");
  return devices.map((device, place) => {
    const energyMJ = device.energyEndMJ - device.energyStartMJ;
    const itMJ = itEnergy === null || place > 0 ? "" : itEnergy.endMJ - itEnergy.startMJ;
    return [hour, epoch, lotId, nodeId, ...NAMES.map((name) => device[name]), energyMJ, itMJ].map(String);
  });
}
