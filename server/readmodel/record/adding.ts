import { randomInt } from "node:crypto";

import { messageOf } from "../../base/failure.ts";
import { epochEndAt } from "../../protocol/units.ts";
import type { ArchivePlace } from "../../store/archive/archive.ts";
import type { Db } from "../../store/db.ts";
import type { Store } from "../../store/store.ts";
import { viewsOf } from "../views.ts";
import { findHour, planLots, type PlannedLot } from "./plan.ts";
import { openHourReader } from "./reading.ts";
import {
  amendMonths,
  findContinuedEpoch,
  limitRows,
  markFull,
  readLots,
  writeMonth,
  writeSpans,
  type StoredLot,
  type StoredMonth,
} from "./stored.ts";
import { NONE_UNASSIGNED, addUnassigned, type Hours, type LotSums, type UnlistedHours } from "./sums.ts";
import { countHours, splitByMonth, type MonthHours } from "./table.ts";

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
  /** The first missing file, and the lots that could not be stored. */
  readonly troubles: readonly string[];
}

export async function addFinalDays(store: Pick<Store, "db" | "transaction">, place: ArchivePlace): Promise<Added> {
  const view = viewsOf(store);
  const failed = new Map<bigint, string>();
  let missing: string | undefined;
  const readHours = openHourReader(
    view,
    place,
    (reason) => (missing ??= `some hours cannot be read in full: ${reason}`),
  );

  const readPlan = async (): Promise<Lot[]> => {
    const planned = await view(planLots);
    await store.transaction((tx) => writeSpans(tx, planned));
    const stored = new Map((await readLots(store.db)).map((lot) => [lot.lotId, lot]));
    return planned
      .map((lot) => {
        const own = stored.get(lot.lotId)!;
        return { ...own, ...lot, continuedFromEpoch: findContinuedEpoch(own.months) };
      })
      .filter(({ lotId }) => !failed.has(lotId));
  };

  /** A rollback changes the hash of a month's last hour. An event that was found late changes one of the counts. */
  const openMarks = () => {
    const hashes = new Map<number, string | undefined>();
    return async ({ roots, standings }: Lot, epoch: number) => {
      if (!hashes.has(epoch)) hashes.set(epoch, (await view((now) => findHour(now, BigInt(epoch))))?.reportHash);
      const isPast = ({ fromAt }: { fromAt: bigint }) => fromAt <= epochEndAt(BigInt(epoch));
      return `${hashes.get(epoch)} ${roots.filter(isPast).length} ${standings.filter(isPast).length}`;
    };
  };

  const write = (lot: Lot, change: (tx: Db) => Promise<void>) =>
    store
      .transaction(change)
      .catch((error: unknown) => void failed.set(lot.lotId, `lot ${lot.lotId}: ${messageOf(error)}`));

  /** The months of 0.9.0 and those for which a file has come, unless one is still missing that they were made from. */
  const findOutdated = async (lots: readonly Lot[]): Promise<Set<string>> => {
    const [outdated, barred] = [new Set<string>(), new Set<string>()];
    const luck = randomInt(2 ** 32);
    const probes: (Task & { standIn?: string | undefined; isLost?: true })[] = [];
    for (const lot of lots.filter(({ isFull }) => !isFull))
      for (const [month, { gaps, unlisted = [], isDetailed, lostEpoch }] of Object.entries(lot.months)) {
        const at = (epoch: number) => ({ lot, month, fromEpoch: epoch, toEpoch: epoch });
        if (isDetailed !== true) outdated.add(nameMonth({ lot, month }));
        if (lostEpoch !== undefined) probes.push({ ...at(lostEpoch), isLost: true });
        // The ends of each range are tried, and one hour in it.
        const ranges: (Hours & Partial<UnlistedHours>)[] = [...gaps, ...unlisted];
        for (const { fromEpoch, toEpoch, identityRoot } of ranges)
          for (const epoch of new Set([fromEpoch, toEpoch, fromEpoch + (luck % (toEpoch + 1 - fromEpoch))]))
            probes.push({ ...at(epoch), standIn: identityRoot });
      }
    for (const group of groupTasks(probes)) {
      const open = group.filter((probe) => probe.isLost ?? !outdated.has(nameMonth(probe)));
      if (open.length === 0) continue;
      const read = await readHours(
        open.map(({ lot }) => lot),
        open[0]!,
      );
      for (const probe of open) {
        const sums = read.get(probe.lot.lotId);
        if (sums === undefined) continue;
        const isAsBefore = probe.standIn !== undefined && probe.standIn === sums.unlisted[0]?.identityRoot;
        if (findLostEpoch(probe.lot.months[probe.month]!, sums) !== undefined) barred.add(nameMonth(probe));
        else if (!probe.isLost && sums.gaps.length === 0 && !isAsBefore) outdated.add(nameMonth(probe));
      }
    }
    return new Set([...outdated].filter((name) => !barred.has(name)));
  };

  /** 0.9.0 kept nothing of unknown hours, and a month may never be made again. The meter needs no file. */
  const meterOlderGaps = async (lot: Lot) => {
    const amended: Record<string, StoredMonth> = {};
    for (const [month, stored] of Object.entries(lot.months)) {
      if (stored.unassigned !== undefined || stored.gaps.length === 0) continue;
      let unassigned = NONE_UNASSIGNED;
      for (const gap of stored.gaps) {
        const read = await readHours([{ ...lot, isFull: true }], gap);
        unassigned = addUnassigned(unassigned, read.get(lot.lotId)!.unassigned);
      }
      amended[month] = { ...stored, unassigned };
    }
    if (Object.keys(amended).length > 0) await write(lot, (tx) => amendMonths(tx, lot, amended));
  };

  for (const lot of await readPlan()) await meterOlderGaps(lot);
  const outdated = await findOutdated(await readPlan());
  for (;;) {
    const [lots, markOf] = [await readPlan(), openMarks()];
    let hasDropped = false;
    for (const lot of lots)
      for (const [month, { toEpoch, mark }] of Object.entries(lot.months)) {
        const isInSpan = lot.fromEpoch <= toEpoch && toEpoch <= lot.toEpoch;
        // A mark of 0.9.0 lacks the last count.
        if (isInSpan && `${await markOf(lot, toEpoch)} `.startsWith(`${mark} `)) continue;
        await write(lot, (tx) => writeMonth(tx, lot, { month }));
        outdated.delete(nameMonth({ lot, month }));
        hasDropped = true;
        break; // the lot has changed, and must be read again
      }
    if (hasDropped) continue;

    // One month at a time and the newest first, so that no new day waits for years of the past.
    const added = lots.flatMap(findNewestTask);
    const isAnew = added.length === 0;
    const tasks = isAnew
      ? lots.flatMap(listMonths).filter((task) => !task.lot.isFull && outdated.has(nameMonth(task)))
      : added;
    const month = tasks.reduce((newest, task) => (task.month > newest ? task.month : newest), "");
    if (tasks.length === 0) {
      const isOpen = lots.some((lot) => !lot.isFull && Object.values(lot.months).some(lacksFiles));
      const troubles = [...(isOpen && missing !== undefined ? [missing] : []), ...failed.values()];
      return { isWhole: !isOpen && failed.size === 0, troubles };
    }
    for (const group of groupTasks(tasks.filter((task) => task.month === month))) {
      const marks: string[] = [];
      // The marks come first: a rollback during the reading then shows in the next round.
      for (const { lot, toEpoch } of group) marks.push(await markOf(lot, toEpoch));
      const fitting = group
        .map(({ lot }) => lot)
        .filter(({ isFull, gpuCount }) => isFull || gpuCount <= limitRows(gpuCount));
      const read = await readHours(fitting, group[0]!);
      for (const [at, { lot, toEpoch }] of group.entries()) {
        const sums = read.get(lot.lotId);
        if (isAnew) outdated.delete(nameMonth({ lot, month }));
        const lostEpoch = isAnew && sums !== undefined ? findLostEpoch(lot.months[month]!, sums) : undefined;
        if (sums === undefined) await markFull(store.db, lot.lotId);
        else if (lostEpoch !== undefined)
          await write(lot, (tx) => amendMonths(tx, lot, { [month]: { ...lot.months[month]!, lostEpoch } }));
        else
          await write(lot, (tx) =>
            writeMonth(tx, lot, { month, added: { ...sums, toEpoch, mark: marks[at]! }, isAnew }),
          );
      }
    }
  }
}

function nameMonth({ lot, month }: Pick<Task, "lot" | "month">): string {
  return `${lot.lotId} ${month}`;
}

function lacksFiles({ gaps, unlisted = [], lostEpoch }: StoredMonth): boolean {
  return gaps.length + unlisted.length > 0 || lostEpoch !== undefined;
}

/** An hour of which these sums know less than the stored month. */
function findLostEpoch(stored: StoredMonth, { gaps, unlisted }: LotSums): number | undefined {
  const findOutside = (ranges: readonly Hours[], others: readonly Hours[]) => {
    for (const { fromEpoch, toEpoch } of ranges)
      for (let epoch = fromEpoch; epoch <= toEpoch; epoch++) if (countHours(others, epoch, epoch) === 0) return epoch;
    return undefined;
  };
  return findOutside(gaps, stored.gaps) ?? findOutside(unlisted, [...stored.gaps, ...(stored.unlisted ?? [])]);
}

function listMonths(lot: Lot): Task[] {
  return splitByMonth(lot).map((hours) => ({ ...hours, lot }));
}

function findNewestTask(lot: Lot): Task[] {
  const rests = listMonths(lot).map((task) => {
    const stored = lot.months[task.month];
    return stored === undefined ? task : { ...task, fromEpoch: stored.toEpoch + 1 };
  });
  return rests.filter(({ fromEpoch, toEpoch }) => fromEpoch <= toEpoch).slice(-1);
}

/** Lots that need the same hours share one pass over the readings, as far as memory allows. Small ones come first. */
function groupTasks<T extends Task>(tasks: readonly T[]): T[][] {
  const sorted = tasks.toSorted((a, b) => Number(a.lot.gpuCount - b.lot.gpuCount));
  return [...Map.groupBy(sorted, ({ fromEpoch, toEpoch }) => `${fromEpoch} ${toEpoch}`).values()].flatMap((same) => {
    const groups: T[][] = [];
    let roomCount = 0;
    for (const task of same) {
      if (task.lot.gpuCount > roomCount) [groups[groups.length], roomCount] = [[], GROUP_GPU_COUNT];
      groups.at(-1)!.push(task);
      roomCount -= Number(task.lot.gpuCount);
    }
    return groups;
  });
}
