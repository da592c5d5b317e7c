import type { View } from "../../chain/events.ts";
import { epochOf } from "../../protocol/units.ts";
import { rootsOf } from "../registry/identities.ts";
import { filedHours, newestEpochs, type FiledHour } from "../telemetry/epochs.ts";
import { firstReported, metersIn, reportsUpTo } from "../telemetry/telemetry.ts";
import type { ListedLot } from "./reading.ts";
import type { Hours } from "./sums.ts";
import { findLastDayEnd, findLastEpoch, splitByMonth } from "./table.ts";

// What the chain says that the service record should have.

export interface PlannedLot extends ListedLot, Hours {}

/** The last hour of the last day that is wholly Final. Its hash depends on all hours before it. */
export async function findLastHour(view: View): Promise<FiledHour | undefined> {
  const { finalEpoch } = await newestEpochs(view);
  return finalEpoch === null ? undefined : await findHour(view, findLastDayEnd(finalEpoch));
}

export async function findHour(view: View, epoch: bigint): Promise<FiledHour | undefined> {
  return (await filedHours(view, 0n, epoch, { lastCount: 1 }))[0];
}

/**
 * The lots that a report of a Final day names. A lot that nobody has attested is in no report. A retired one is named for
 * 32 more days, so the last report of each month has them all.
 */
export async function planLots(view: View): Promise<PlannedLot[]> {
  const [firstEpoch, last] = [await firstReported(view), await findLastHour(view)];
  if (firstEpoch === null || last === undefined) return [];
  const rootsByLot = Map.groupBy(await rootsOf(view), ({ lotId }) => String(lotId));
  const lots = new Map<string, PlannedLot>();
  for (const month of splitByMonth({ fromEpoch: Number(firstEpoch), toEpoch: Number(last.epoch) })) {
    const [report] = await reportsUpTo(view, [BigInt(month.toEpoch)]);
    for (const [id, { gpuCount }] of metersIn(report!)) {
      const roots = rootsByLot.get(id);
      if (roots === undefined || lots.has(id)) continue;
      const fromEpoch = Math.max(month.fromEpoch, Number(epochOf(roots[0]!.fromAt - 1n)));
      lots.set(id, { lotId: BigInt(id), gpuCount, roots, fromEpoch, toEpoch: findLastEpoch(roots, last.epoch) });
    }
  }
  return [...lots.values()];
}
