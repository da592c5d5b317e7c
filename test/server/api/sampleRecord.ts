import { identityAnchor } from "../../../server/protocol/telemetry/identity.ts";
import { emptyMeter } from "../../../server/protocol/telemetry/meter.ts";
import type { Sources } from "../../../server/readmodel/readmodel.ts";
import { addHour, indexList, openSums } from "../../../server/readmodel/record/sums.ts";
import { describeRecord, listRows, placeGpus, summarise } from "../../../server/readmodel/record/table.ts";

const NAME = "GPU-8A3C51DE-07B2-4F96-BD14-000000000001";
const SPAN = { fromEpoch: 490_000, toEpoch: 490_001 };

/** The record of lot 1: one GPU that worked for an hour, and was then down for one. Its row has every optional field. */
export function sampleRecord(): Pick<Sources, "record" | "recordRows"> {
  const [sums, deviceId] = [openSums(), identityAnchor(NAME)];
  const times = { availableSec: 3600n, allocatedSec: 3600n, smActiveMilliSec: 1_800_000n, curtailedSec: 0n };
  const energy = { energyStartMJ: 0n, energyEndMJ: 1_800_000_000n };
  const row = { deviceIndex: 0, deviceId, ...times, ...energy, workUnits: 0n, flagsBitmap: 0, droppedCount: 0 };
  const growth = { ...emptyMeter(1n), gpuEnergyWh: 500n, facilityEnergyWh: 750n };
  const hour = { growth, listedAt: 1_763_000_000, list: indexList([{ name: NAME, nodeId: 1n }], 1n) };
  addHour(sums, { ...hour, epoch: 490_000, priorEpoch: 489_999, rows: new Map([[deviceId, row]]) });
  addHour(sums, { ...hour, epoch: 490_001, priorEpoch: 490_000, rows: new Map() });
  const gpus = placeGpus(sums.gpus, []);
  const absences = [{ fromEpoch: "489000", toEpoch: "489001" }];
  const repairs = { waitingSec: "3600", formerHosts: [{ nodeId: "2", downSec: "60" }], absentHourCount: 2, absences };
  const page = {
    items: listRows(gpus[0]!, [], []).map((gpu) => ({ ...gpu, ...repairs })),
    next: null,
    earlierLots: [],
  };
  const record = describeRecord(1n, SPAN, [], summarise(gpus, sums.growth, 1));
  return {
    record: (lotId) => Promise.resolve(lotId === 1n ? record : undefined),
    recordRows: (lotId) => Promise.resolve(lotId === 1n ? page : undefined),
  };
}
