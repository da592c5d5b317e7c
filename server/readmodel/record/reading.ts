import { LRUCache } from "lru-cache";

import { codeOf, messageOf } from "../../base/failure.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { parseIdentities } from "../../protocol/telemetry/identityTree.ts";
import { emptyMeter, subtractMeter, type Meter } from "../../protocol/telemetry/meter.ts";
import { openArchive, type ArchivePlace } from "../../store/archive/archive.ts";
import { filesIn } from "../../store/files.ts";
import { readingsOf } from "../collateral/tally.ts";
import type { Row } from "../collateral/use.ts";
import { filedHours, type FiledHour } from "../telemetry/epochs.ts";
import { metersIn, reportsUpTo } from "../telemetry/telemetry.ts";
import type { InView } from "../views.ts";
import { openLists, type LotHistory } from "./lists.ts";
import { limitRows } from "./stored.ts";
import { addHour, indexList, openSums, type GpuList, type Hours, type LotSums } from "./sums.ts";

// Reads hours for the service record: the meters from the events, the lists and readings from the files or the archive.

export interface ListedLot extends LotHistory {
  readonly lotId: bigint;
  readonly gpuCount: bigint;
  /** Its hours are read from its meter alone. */
  readonly isFull?: boolean;
  readonly continuedFromEpoch?: number;
}

const KEPT_GPU_COUNT = 300_000;

/** Whether a meter shows that no GPU had a reading. Such an hour needs no file. */
function isDark({ reportingCount, availableGpuSec, curtailedGpuSec }: Meter): boolean {
  return reportingCount + availableGpuSec + curtailedGpuSec === 0n;
}

/** `onMissing` hears why a list or an hour's readings cannot be read. */
export function openHourReader(view: InView, place: ArchivePlace, onMissing: (reason: string) => void) {
  const [files, archive] = [filesIn(place.filesFolder), openArchive(place)];
  const lists = new LRUCache<string, { list: GpuList | undefined }>({ maxSize: KEPT_GPU_COUNT });

  const giveUp = (error: unknown): undefined => {
    // Every other hour would wait for the archive in vain too.
    if (codeOf(error) === "Archive_Away") throw error;
    onMissing(messageOf(error));
  };

  const readList = async (root: Hex, gpuCount: bigint): Promise<GpuList | undefined> => {
    const key = `${root} ${gpuCount}`;
    const kept = lists.get(key);
    if (kept !== undefined) return kept.list;
    const devices = await parseIdentities(files.open("identities", root), Number(gpuCount)).catch(giveUp);
    const list = devices && indexList(devices, gpuCount);
    lists.set(key, { list }, { size: 1 + (list?.size ?? 0) });
    return list;
  };

  /** The whole hour is read before any of it is added, because a damaged file can fail at its end. */
  const readRows = async ({ epoch, dataHash, isObserved }: FiledHour, lotIds: readonly string[]) => {
    const rows = new Map(lotIds.map((lotId) => [lotId, new Map<string, Row>()]));
    const hour = { epoch, dataHash: isObserved && lotIds.length > 0 ? dataHash : null };
    for await (const { lotId, devices } of readingsOf(files, archive, hour, (id) => rows.has(id))) {
      const own = rows.get(String(lotId));
      for (const device of devices) own?.set(device.deviceId, device);
    }
    return rows;
  };

  /** Leaves out the lots that have more GPUs in these hours than a record may have. */
  return async (lots: readonly ListedLot[], { fromEpoch, toEpoch }: Hours): Promise<Map<bigint, LotSums>> => {
    const sums = new Map(lots.map(({ lotId }) => [lotId, openSums()]));
    const lotIds = new Set(lots.map(({ lotId }) => String(lotId)));
    const readReport = async (epoch: bigint) => {
      const [report] = await view((now) => reportsUpTo(now, [epoch]));
      return { epoch: Number(report!.epoch), meters: metersIn(report!, lotIds) };
    };
    const listed = lots.map((lot) => ({
      ...lot,
      findList: openLists(lot, async (root) => (lot.isFull === true ? undefined : await readList(root, lot.gpuCount))),
    }));
    let prior = await readReport(BigInt(fromEpoch - 1));
    for (const hour of await view((now) => filedHours(now, BigInt(fromEpoch), BigInt(toEpoch)))) {
      if (hour.dataHash === null) continue; // skipped
      const report = await readReport(hour.epoch);
      const named = [];
      for (const { lotId, gpuCount, continuedFromEpoch, findList } of listed) {
        const id = String(lotId);
        const meter = report.meters.get(id);
        if (meter === undefined || !sums.has(lotId)) continue;
        const growth = subtractMeter(meter, prior.meters.get(id) ?? emptyMeter(gpuCount));
        const list = await findList(hour.epoch);
        if (list !== undefined) named.push({ id, lotId, gpuCount, growth, continuedFromEpoch, ...list });
      }
      const wanted = named.filter(({ list, growth }) => list !== undefined && !isDark(growth)).map(({ id }) => id);
      const read = await readRows(hour, wanted).catch(giveUp);
      for (const { id, lotId, gpuCount, ...own } of named) {
        const rows = isDark(own.growth) ? new Map<string, Row>() : read?.get(id);
        addHour(sums.get(lotId)!, { ...own, epoch: report.epoch, priorEpoch: prior.epoch, rows });
        if (sums.get(lotId)!.gpus.size > limitRows(gpuCount)) sums.delete(lotId);
      }
      prior = report;
    }
    return sums;
  };
}
