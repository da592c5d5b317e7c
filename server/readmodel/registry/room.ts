import type { View } from "../../chain/events.ts";
import { roomBeside } from "../../protocol/telemetry/lotList.ts";
import type { Meter } from "../../protocol/telemetry/meter.ts";
import type { LotDetail } from "../../schemas/api.ts";
import { epochsBefore } from "../telemetry/epochs.ts";
import { metersIn, reportsUpTo } from "../telemetry/telemetry.ts";

/** Adds `noRoom` to the lots that the newest report lacks, and has no room for. */
export type WithRoom = (view: View, lots: readonly LotDetail[]) => Promise<LotDetail[]>;

export function openRoom(chainId: number): WithRoom {
  let newest = { reportHash: "", meters: new Map<string, Meter>() };

  const metersNow = async (view: View) => {
    const [last] = await epochsBefore(view, { limit: 1 });
    if (last === undefined) return new Map<string, Meter>();
    // The hash of a filing covers all earlier ones.
    if (newest.reportHash !== last.reportHash) {
      const [report] = await reportsUpTo(view, [BigInt(last.epoch)]);
      newest = { reportHash: last.reportHash, meters: metersIn(report!) };
    }
    return newest.meters;
  };

  return async (view, lots) => {
    const meters = await metersNow(view);
    const noRoomFor = roomBeside([...meters.values()], chainId);
    return lots.map((lot) => {
      const noRoom = lot.isRetired || meters.has(lot.lotId) ? undefined : noRoomFor(BigInt(lot.gpuCount));
      return noRoom === undefined ? lot : { ...lot, noRoom };
    });
  };
}
