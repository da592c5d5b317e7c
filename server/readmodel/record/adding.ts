import { randomInt } from "node:crypto";

import { messageOf } from "../../base/failure.ts";
import { epochEndAt } from "../../protocol/units.ts";
import type { ArchivePlace } from "../../store/archive/archive.ts";
import type { Store } from "../../store/store.ts";
import { viewsOf } from "../views.ts";
import { findHour, planLots, type PlannedLot } from "./plan.ts";
import { openHourReader } from "./reading.ts";
import { limitRows, markFull, readLots, writeMonth, writeSpans, type MonthChange, type StoredLot } from "./stored.ts";
import { splitByMonth, type MonthHours } from "./table.ts";

// Brings the stored service record up to the last Final day. All progress is in the database, so a run can end anywhere.

/** The GPUs that are added up at once. */
const GROUP_GPU_COUNT = 250_000;

type Lot = PlannedLot & StoredLot;
interface Task extends MonthHours {
  readonly lot: Lot;
}

export interface Added {
  /** Whether nothing is left that a later run could add to the same days. */
  readonly isWhole: boolean;
  /** The first reason for unknown hours, and the lots that could not be stored. */
  readonly troubles: readonly string[];
}

export async function addFinalDays(store: Pick<Store, "db" | "transaction">, place: ArchivePlace): Promise<Added> {
  const view = viewsOf(store);
  const failed = new Map<bigint, string>();
  let missing: string | undefined;
  const readHours = openHourReader(view, place, (reason) => (missing ??= `some hours are unknown: ${reason}`));

  const readPlan = async (): Promise<Lot[]> => {
    const planned = await view(planLots);
    await store.transaction((tx) => writeSpans(tx, planned));
    const stored = new Map((await readLots(store.db)).map((lot) => [lot.lotId, lot]));
    return planned.map((lot) => ({ ...stored.get(lot.lotId)!, ...lot })).filter(({ lotId }) => !failed.has(lotId));
  };

  /** A rollback changes the hash of a month's last hour. An event that was found late changes the number of lists. */
  const openMarks = () => {
    const hashes = new Map<number, string | undefined>();
    return async ({ roots }: Lot, epoch: number) => {
      if (!hashes.has(epoch)) hashes.set(epoch, (await view((now) => findHour(now, BigInt(epoch))))?.reportHash);
      return `${hashes.get(epoch)} ${roots.filter(({ fromAt }) => fromAt <= epochEndAt(BigInt(epoch))).length}`;
    };
  };

  const write = (lot: Lot, change: MonthChange) =>
    store
      .transaction((tx) => writeMonth(tx, lot, change))
      .catch((error: unknown) => void failed.set(lot.lotId, `lot ${lot.lotId}: ${messageOf(error)}`));

  /** Tries the ends of each gap and one hour in it. If a file has come, its month is made again. */
  const findFillable = async (lots: readonly Lot[]): Promise<Set<string>> => {
    const fillable = new Set<string>();
    const luck = randomInt(2 ** 32);
    const probes = lots.flatMap((lot) =>
      Object.entries(lot.isFull ? {} : lot.months).flatMap(([month, { gaps }]) =>
        gaps
          .flatMap(({ fromEpoch, toEpoch }) => [
            ...new Set([fromEpoch, toEpoch, fromEpoch + (luck % (toEpoch + 1 - fromEpoch))]),
          ])
          .map((epoch) => ({ lot, month, fromEpoch: epoch, toEpoch: epoch })),
      ),
    );
    for (const group of groupTasks(probes)) {
      const open = group.filter(({ lot, month }) => !fillable.has(`${lot.lotId} ${month}`)).map(({ lot }) => lot);
      if (open.length === 0) continue;
      for (const [lotId, { gaps }] of await readHours(open, group[0]!))
        if (gaps.length === 0) fillable.add(`${lotId} ${group[0]!.month}`);
    }
    return fillable;
  };

  const fillable = await findFillable(await readPlan());
  for (;;) {
    const [lots, markOf] = [await readPlan(), openMarks()];
    let hasDropped = false;
    for (const lot of lots)
      for (const [month, { toEpoch, mark }] of Object.entries(lot.months)) {
        const isStanding = lot.fromEpoch <= toEpoch && toEpoch <= lot.toEpoch && mark === (await markOf(lot, toEpoch));
        if (!fillable.delete(`${lot.lotId} ${month}`) && isStanding) continue;
        await write(lot, { month });
        hasDropped = true;
        break; // the lot has changed, and must be read again
      }
    if (hasDropped) continue;

    // One month at a time and the newest first, so that no new day waits for years of the past.
    const tasks = lots.flatMap(findNewestTask);
    const month = tasks.reduce((newest, task) => (task.month > newest ? task.month : newest), "");
    if (tasks.length === 0) {
      const hasGaps = lots.some(({ months }) => Object.values(months).some(({ gaps }) => gaps.length > 0));
      const troubles = [...(hasGaps && missing !== undefined ? [missing] : []), ...failed.values()];
      return { isWhole: !hasGaps && failed.size === 0, troubles };
    }
    for (const group of groupTasks(tasks.filter((task) => task.month === month))) {
      const marks = [];
      // The marks come first: a rollback during the reading then shows in the next round.
      for (const { lot, toEpoch } of group) marks.push(await markOf(lot, toEpoch));
      const fitting = group.map(({ lot }) => lot).filter(({ gpuCount }) => gpuCount <= limitRows(gpuCount));
      const read = await readHours(fitting, group[0]!);
      for (const [at, { lot, toEpoch }] of group.entries()) {
        const sums = read.get(lot.lotId);
        if (sums === undefined) await markFull(store.db, lot.lotId);
        else await write(lot, { month, added: { ...sums, toEpoch, mark: marks[at]! } });
      }
    }
  }
}

function findNewestTask(lot: Lot): Task[] {
  const rests = splitByMonth(lot).map((hours) => {
    const stored = lot.months[hours.month];
    return { ...hours, lot, fromEpoch: stored === undefined ? hours.fromEpoch : stored.toEpoch + 1 };
  });
  return lot.isFull ? [] : rests.filter(({ fromEpoch, toEpoch }) => fromEpoch <= toEpoch).slice(-1);
}

/** Lots that need the same hours share one pass over the readings, as far as memory allows. Small ones come first. */
function groupTasks(tasks: readonly Task[]): Task[][] {
  const sorted = tasks.toSorted((a, b) => Number(a.lot.gpuCount - b.lot.gpuCount));
  return [...Map.groupBy(sorted, ({ fromEpoch, toEpoch }) => `${fromEpoch} ${toEpoch}`).values()].flatMap((same) => {
    const groups: Task[][] = [];
    let roomCount = 0;
    for (const task of same) {
      if (task.lot.gpuCount > roomCount) [groups[groups.length], roomCount] = [[], GROUP_GPU_COUNT];
      groups.at(-1)!.push(task);
      roomCount -= Number(task.lot.gpuCount);
    }
    return groups;
  });
}
