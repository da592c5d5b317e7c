import { eventSql } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import type { RegistryEvent } from "../../chain/registryFacts.ts";
import { epochOf } from "../../protocol/units.ts";
import { rootsOf } from "../registry/identities.ts";
import { filedHours, newestEpochs, type FiledHour } from "../telemetry/epochs.ts";
import { firstReported, metersIn, reportsUpTo } from "../telemetry/telemetry.ts";
import { STANDING_NAMES, traceStandings } from "./lists.ts";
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
  const lots = new Map<string, Omit<PlannedLot, "standings">>();
  for (const month of splitByMonth({ fromEpoch: Number(firstEpoch), toEpoch: Number(last.epoch) })) {
    const [report] = await reportsUpTo(view, [BigInt(month.toEpoch)]);
    for (const [id, { gpuCount }] of metersIn(report!)) {
      const roots = rootsByLot.get(id);
      if (roots === undefined || lots.has(id)) continue;
      const fromEpoch = Math.max(month.fromEpoch, Number(epochOf(roots[0]!.fromAt - 1n)));
      lots.set(id, { lotId: BigInt(id), gpuCount, roots, fromEpoch, toEpoch: findLastEpoch(roots, last.epoch) });
    }
  }
  const events = await readStandingEvents(view, [...lots.keys()]);
  return [...lots].map(([id, lot]) => ({ ...lot, standings: traceStandings(lot.roots[0]!, events.get(id) ?? []) }));
}

async function readStandingEvents({ db }: View, lotIds: readonly string[]) {
  const changed = eventSql("registry", STANDING_NAMES, "e");
  const { rows } = await db.query<RegistryEvent & { id: string }>(
    `select ${changed.text("lotId")} id, b.time, e.name, e.args from events e join blocks b on b.number = e.block
     where ${changed.is} and ${changed.text("lotId")} = any ($1::text[]) order by e.block, e.log_index`,
    [lotIds],
  );
  return Map.groupBy(rows, ({ id }) => id);
}
