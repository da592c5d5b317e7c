import type { LotSpan } from "../../audit/sample.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { demand } from "../../protocol/refusal.ts";
import { HOUR_SEC } from "../../protocol/seconds.ts";
import { identityAnchor } from "../../protocol/telemetry/identity.ts";
import { readIdentities } from "../../protocol/telemetry/identityTree.ts";
import type { Reading, ReadingJson, SignedReadingJson } from "../../protocol/telemetry/reading.ts";
import { epochEndAt } from "../../protocol/units.ts";
import { openArchive, type Archive, type ArchivePlace } from "../../store/archive/archive.ts";
import { filesIn, type Files } from "../../store/files.ts";
import type { CollateralLot } from "./facts.ts";
import { openHostTally, type HostTally, type Places, type PledgedHost } from "./hostTally.ts";
import { NO_USE, addRow, dayOf, hasServed, useIn, type Row, type Use } from "./use.ts";

// Adds up published readings by GPU, lot and day. It holds one hour at a time, so memory does not grow with the hours.

export interface TallyPlan {
  readonly lots: readonly Pick<CollateralLot, "lotId" | "gpuCount" | "roots" | "spans" | "isHeld">[];
  /** The oldest first; unobserved ones have no hash. Those outside a lot's spans only show when GPUs were last seen. */
  readonly hours: readonly { readonly epoch: bigint; readonly dataHash: Hex | null }[];
  /** The hosts of a schedule. */
  readonly hosts: readonly PledgedHost[] | undefined;
  readonly recentEpoch: bigint;
}

export interface Gpu {
  readonly name: string;
  nodeId: bigint;
  /** When the first of the plan's lists that has it came into force. */
  readonly fromAt: bigint;
  seenCount: number;
  lastEpoch: bigint | undefined;
}

export interface LotTally {
  readonly use: Use;
  /** The GPUs of the last list, by index; none if that list was not published. */
  readonly gpus: readonly Gpu[];
  readonly replacements: readonly { readonly at: bigint; readonly old: Gpu; readonly added: Gpu }[];
}

export interface Tally {
  readonly lots: readonly LotTally[];
  /** By the day's first second. */
  readonly days: ReadonlyMap<bigint, Use>;
  readonly total: Use;
  readonly own: HostTally | undefined;
  /** Where the GPUs of a monitor are at the end. */
  readonly places: Places;
}

type ListedLot = Awaited<ReturnType<typeof listed>>;

export function covers(spans: readonly LotSpan[], epoch: bigint): boolean {
  return spans.some(({ fromEpoch, toEpoch }) => fromEpoch <= epoch && epoch <= toEpoch);
}

export async function tallyOf(place: ArchivePlace, plan: TallyPlan): Promise<Tally> {
  const [files, archive] = [filesIn(place.filesFolder), openArchive(place)];
  const lots = new Map<string, ListedLot>();
  for (const lot of plan.lots) lots.set(String(lot.lotId), await listed(files, lot));
  const [days, total] = [new Map<bigint, Use>(), { ...NO_USE }];
  const own = plan.hosts && openHostTally(plan.hosts, plan.recentEpoch);
  const placesIn = openPlaces();
  for (const hour of plan.hours) {
    const { epoch } = hour;
    const counted = new Set([...lots.values()].filter(({ spans }) => covers(spans, epoch)));
    const sums = counted.size > 0 && own === undefined ? [useIn(days, dayOf(epoch)), total] : [];
    for (const lot of counted) for (const use of [lot.use, ...sums]) use.owedSec += lot.gpuCount * HOUR_SEC;
    const rows = new Map<string, Row>();
    // Before the period, a schedule's GPUs may have been in a lot that is not in the plan.
    const isWanted = (lotId: string) => own !== undefined || lots.has(lotId);
    for await (const { lotId, devices } of readingsOf(files, archive, hour, isWanted)) {
      if (own !== undefined) for (const device of devices) rows.set(device.deviceId, device);
      const lot = lots.get(String(lotId));
      if (lot === undefined) continue;
      const uses = counted.has(lot) ? [lot.use, ...sums] : [];
      for (const device of devices) {
        const gpu = lot.byAnchor.get(device.deviceId);
        if (gpu !== undefined && hasServed(device)) {
          gpu.lastEpoch = epoch;
          if (uses.length > 0) gpu.seenCount++;
        }
        addRow(uses, device);
      }
    }
    own?.addHour(epoch, rows, counted.size > 0 ? placesIn([...counted], epochEndAt(epoch)) : undefined);
  }
  return {
    lots: [...lots.values()].map(({ use, gpus, replacements }) => ({ use, gpus, replacements })),
    days: own?.tally.days ?? days,
    total: own?.tally.total ?? total,
    own: own?.tally,
    places: placesIn(own === undefined ? [] : [...lots.values()].filter(({ isHeld }) => isHeld), Infinity),
  };
}

/** Finds the GPUs of some lots by name, just before a time. Most hours have the lists of the hour before. */
function openPlaces() {
  let known = { key: "", places: new Map() as Places };
  return (lots: readonly ListedLot[], untilAt: bigint | number): Places => {
    const lists = lots.flatMap((lot) => lot.lists.findLast(({ fromAt }) => fromAt < untilAt) ?? []);
    const key = lists.map(({ lotId, fromAt }) => [lotId, fromAt]).join();
    const placesOf = ({ lotId, gpus }: (typeof lists)[number]) =>
      gpus.map(({ name, nodeId }, index) => [name, { lotId, nodeId, index }] as const);
    if (key !== known.key) known = { key, places: new Map(lists.flatMap(placesOf)) };
    return known.places;
  };
}

/** A lot's GPUs by its published lists. One that only moved to another index or host was not replaced. */
async function listed(files: Pick<Files, "has" | "open">, lot: TallyPlan["lots"][number]) {
  const byName = new Map<string, Gpu>();
  const replacements: LotTally["replacements"][number][] = [];
  const lists: { lotId: bigint; fromAt: bigint; gpus: Gpu[] }[] = [];
  let [gpus, before] = [new Set<Gpu>(), new Set<Gpu>()];
  for (const { identityRoot, fromAt } of lot.roots) {
    gpus = new Set();
    if (!(await files.has("identities", identityRoot))) continue;
    for await (const { name, nodeId } of readIdentities(files.open("identities", identityRoot))) {
      if (gpus.size === lot.gpuCount) break;
      if (!byName.has(name)) byName.set(name, { name, nodeId, fromAt, seenCount: 0, lastEpoch: undefined });
      gpus.add(Object.assign(byName.get(name)!, { nodeId }));
    }
    const added = without(gpus, before);
    for (const [place, old] of without(before, gpus).slice(0, added.length).entries())
      replacements.push({ at: fromAt, old, added: added[place]! });
    before = gpus;
    lists.push({ lotId: lot.lotId, fromAt, gpus: [...gpus] });
  }
  const byAnchor = new Map<string, Gpu>([...byName].map(([name, gpu]) => [identityAnchor(name), gpu]));
  return { ...lot, use: { ...NO_USE }, gpus: [...gpus], replacements, lists, byAnchor };
}

function without(gpus: ReadonlySet<Gpu>, others: ReadonlySet<Gpu>): Gpu[] {
  return [...gpus].filter((gpu) => !others.has(gpu));
}

/** An hour's readings. Lines have only one form, so those of other lots need not be parsed. */
export async function* readingsOf(
  files: Pick<Files, "has" | "open">,
  archive: Archive,
  { epoch, dataHash }: TallyPlan["hours"][number],
  isWanted: (lotId: string) => boolean,
): AsyncGenerator<Reading | ReadingJson> {
  if (dataHash === null) return;
  if (await files.has("readings", dataHash)) {
    for await (const line of files.open("readings", dataHash)) {
      const lotId = /^\{"reading":.*?"lotId":"(\d+)"/.exec(line)?.[1];
      if (lotId !== undefined && isWanted(lotId)) yield (JSON.parse(line) as SignedReadingJson).reading;
    }
    return;
  }
  const set = await archive.setOf(dataHash);
  demand(set !== undefined, "Collateral_NoReadings", { epoch });
  for (let row = 0; row < set.top.readings.rowCount; row++) yield (await set.signedAt(row)).reading;
}
