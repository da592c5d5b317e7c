import type { Hex } from "../../protocol/bytes.ts";
import { HOUR_SEC } from "../../protocol/seconds.ts";
import { owedGpuSecOf } from "../../protocol/telemetry/availability.ts";
import { identityAnchor } from "../../protocol/telemetry/identity.ts";
import type { NamedDevice } from "../../protocol/telemetry/identityTree.ts";
import { addMeter, emptyMeter, type Meter } from "../../protocol/telemetry/meter.ts";
import { epochEndAt } from "../../protocol/units.ts";
import { NO_USE, addRow, addUse, downSecOf, hasServed, type Row, type Use } from "../collateral/use.ts";
import type { RootRow } from "../registry/boardSearch.ts";

// Adds up a lot's hours for each GPU. The result does not depend on how the hours are split into days and months, so the
// server's stored rows and those of `rackbond audit` are the same.

export interface Outage {
  readonly fromEpoch: number;
  readonly toEpoch: number;
  /** The epoch of the report before its first hour. An outage that ends there is the same one. */
  readonly priorEpoch: number;
  readonly hourCount: number;
  readonly deviceIndex: number;
  readonly hasReading: boolean;
}

type Outages = Readonly<Record<"first" | "longest" | "last", Outage>>;

/** An operator can change its list every hour, so a GPU's first hosts and newest absences are all that is kept. */
const [MAX_HOST_COUNT, MAX_ABSENCE_COUNT] = [64, 20];

/** A GPU's downtime in one host, without its waits. */
export interface HostSums {
  readonly nodeId: string;
  readonly deviceIndex: number;
  readonly downSec: number;
  readonly outages: Outages | undefined;
}

/** The hours in which a lot listed a GPU. An end is null if it lies in a month that 0.9.0 added. */
export interface Stay {
  readonly fromEpoch: number | null;
  /** The epoch of the report before its first hour. */
  readonly priorEpoch: number | null;
  toEpoch: number | null;
  readonly absences: readonly Hours[];
  readonly absentHourCount: number;
}

export interface GpuSums {
  readonly name: string;
  deviceIndex: number;
  nodeId: string;
  /** When the first and the last list that have it came into force. */
  readonly fromAt: number;
  listedAt: number;
  readonly use: Use;
  /** Its part of the site's energy. */
  siteMJ: bigint;
  outages: Outages | undefined;
  /** The part of its downtime in which it was not allowed to report, for lack of an attestation. */
  waitingSec: number;
  /** The wait with which its hours begin. It is part of an outage if the hours before these end in one. */
  firstWait: Outage | undefined;
  hosts: readonly HostSums[];
  stay: Stay;
}

/** A range of hours with both ends. */
export interface Hours {
  readonly fromEpoch: number;
  readonly toEpoch: number;
}

/** Hours for which a list was missing, and the root of the list by which they were counted. */
export interface UnlistedHours extends Hours {
  readonly identityRoot: Hex;
}

/** The service that a lot's meter shows for hours that are unknown of its single GPUs. */
export interface Unassigned {
  readonly owedSec: number;
  readonly availableSec: number;
}

export const NONE_UNASSIGNED: Unassigned = { owedSec: 0, availableSec: 0 };

type Downtime = Pick<GpuSums, "outages" | "waitingSec" | "firstWait" | "hosts">;

const NEVER_DOWN: Downtime = { outages: undefined, waitingSec: 0, firstWait: undefined, hosts: [] };

export interface LotSums {
  readonly gpus: Map<Hex, GpuSums>;
  /** The first hour that was added. */
  fromEpoch: number | undefined;
  /** The hours whose readings were missing, or fitted no list. */
  readonly gaps: Hours[];
  unassigned: Unassigned;
  readonly unlisted: UnlistedHours[];
  /** What the known hours added to the lot's meter. */
  growth: Meter;
}

export type GpuList = ReadonlyMap<
  Hex,
  { readonly name: string; readonly nodeId: string; readonly deviceIndex: number }
>;

export interface HourList {
  readonly listedAt: number;
  readonly list: GpuList | undefined;
  /** The root of `list` if it is only the last published one, or if the list that was attested last is missing. */
  readonly standIn?: Hex | undefined;
  /** While the lot waits for an auditor: the list whose GPUs may report if they keep their index and host. */
  readonly attested?: GpuList | undefined;
}

/** An hour whose report names the lot. */
export interface LotHour extends HourList {
  readonly epoch: number;
  readonly priorEpoch: number;
  readonly growth: Meter;
  readonly rows: ReadonlyMap<string, Row> | undefined;
  /** Before this hour a wait ends an outage, as in the months that 0.10.0 added. */
  readonly continuedFromEpoch?: number | undefined;
}

/** The list that decides an hour: the one in force at its end. A retired lot has none, and owes no service. */
export function findRoot(roots: readonly RootRow[], epoch: bigint): RootRow | undefined {
  const endAt = epochEndAt(epoch);
  const root = roots.findLast(({ fromAt }) => fromAt <= endAt);
  return root?.isRetired === true && root.untilAt! <= endAt ? undefined : root;
}

/** Undefined if the list has another length than the lot, or a GPU twice. */
export function indexList(devices: readonly NamedDevice[], gpuCount: bigint): GpuList | undefined {
  const list = new Map(
    devices.map(({ name, nodeId }, deviceIndex) => [
      identityAnchor(name),
      { name, nodeId: String(nodeId), deviceIndex },
    ]),
  );
  return list.size === devices.length && list.size === Number(gpuCount) ? list : undefined;
}

export function openSums(): LotSums {
  const unknown = { gaps: [], unassigned: NONE_UNASSIGNED, unlisted: [] };
  return { gpus: new Map(), fromEpoch: undefined, ...unknown, growth: emptyMeter(0n) };
}

export function addHour(sums: LotSums, hour: LotHour): void {
  const { epoch, priorEpoch, growth, listedAt, list, standIn, attested, continuedFromEpoch = 0 } = hour;
  const hours = { fromEpoch: epoch, toEpoch: epoch };
  // An earlier list stands in for a missing one, unless a GPU has reported that it lacks.
  const isListed =
    list !== undefined && (!standIn || [...(hour.rows?.keys() ?? [])].every((id) => list.has(id as Hex)));
  const rows = isListed ? hour.rows : undefined;
  sums.fromEpoch ??= epoch;
  if (rows === undefined) {
    addHours(sums.gaps, hours);
    const owedSec = Number(owedGpuSecOf(growth, 1));
    sums.unassigned = addUnassigned(sums.unassigned, { owedSec, availableSec: Number(growth.availableGpuSec) });
  } else {
    sums.growth = addMeter(sums.growth, growth);
    if (standIn !== undefined) addHours(sums.unlisted, { ...hours, identityRoot: standIn });
  }

  const openStay = (): Stay => ({ ...hours, priorEpoch, absences: [], absentHourCount: 0 });
  for (const [deviceId, { name, nodeId, deviceIndex }] of list ?? []) {
    let gpu = sums.gpus.get(deviceId);
    if (gpu === undefined) {
      const unused = { ...NEVER_DOWN, use: { ...NO_USE }, siteMJ: 0n, stay: openStay() };
      sums.gpus.set(deviceId, (gpu = { name, deviceIndex, nodeId, fromAt: listedAt, listedAt, ...unused }));
    } else {
      if (gpu.listedAt !== listedAt) Object.assign(gpu, { deviceIndex, nodeId, listedAt });
      if (gpu.stay.toEpoch === priorEpoch) gpu.stay.toEpoch = epoch;
      else gpu.stay = joinStays(gpu.stay, openStay());
    }
    if (rows === undefined) continue;
    const row = rows.get(deviceId);
    const { use } = gpu;
    const [beforeMJ, beforeSec] = [use.energyMJ, downSecOf(use)];
    if (row === undefined && attested !== undefined) {
      const seen = attested.get(deviceId);
      if (seen?.deviceIndex !== deviceIndex || seen.nodeId !== nodeId) {
        const wait = { ...hours, priorEpoch, hourCount: 1, deviceIndex, hasReading: false };
        const firstWait = epoch < continuedFromEpoch ? undefined : wait;
        Object.assign(gpu, joinDowntime(gpu, { ...NEVER_DOWN, waitingSec: HOUR_SEC, firstWait }));
        use.owedSec += HOUR_SEC;
        continue;
      }
    }
    use.owedSec += HOUR_SEC;
    if (row !== undefined) addRow([use], row);
    // Hosts and cooling are known only for the lot. A GPU bears them in proportion to its own energy.
    if (growth.gpuEnergyWh > 0n)
      gpu.siteMJ += ((use.energyMJ - beforeMJ) * growth.facilityEnergyWh) / growth.gpuEnergyWh;
    const downSec = downSecOf(use) - beforeSec;
    if (downSec === 0) {
      gpu.hosts = addHost(gpu.hosts, { nodeId, deviceIndex, downSec, outages: undefined });
      continue;
    }
    const hasReading = row !== undefined;
    const outage = { ...hours, priorEpoch, hourCount: 1, deviceIndex, hasReading };
    const outages = hasReading && hasServed(row) ? undefined : { first: outage, longest: outage, last: outage };
    gpu.outages = joinOutages(gpu.outages, outages);
    gpu.hosts = addHost(gpu.hosts, { nodeId, deviceIndex, downSec, outages });
  }
}

/** Prolongs the last range if `next` continues it with the same list. */
export function addHours<T extends Hours & Partial<UnlistedHours>>(ranges: T[], next: T): void {
  const last = ranges.at(-1);
  const isContinued = last?.toEpoch === next.fromEpoch - 1 && last.identityRoot === next.identityRoot;
  ranges.push(isContinued ? { ...next, fromEpoch: ranges.pop()!.fromEpoch } : next);
}

export function addUnassigned(one: Unassigned, other: Unassigned): Unassigned {
  return { owedSec: one.owedSec + other.owedSec, availableSec: one.availableSec + other.availableSec };
}

/** Adds the sums of later hours to `gpus`, and changes nothing in `later`. */
export function addLater(gpus: Map<Hex, GpuSums>, later: ReadonlyMap<Hex, GpuSums>): void {
  for (const [deviceId, next] of later) {
    const before = gpus.get(deviceId);
    if (before === undefined) gpus.set(deviceId, next);
    else
      gpus.set(deviceId, {
        ...next,
        fromAt: before.fromAt,
        use: addUse(before.use, next.use),
        siteMJ: before.siteMJ + next.siteMJ,
        ...joinDowntime(before, next),
        stay: joinStays(before.stay, next.stay),
      });
  }
}

/**
 * Later hours, in which a wait that follows an outage is part of that outage. Otherwise moving a dead GPU would hide it.
 * Those hours count for the host in which it failed, because no other host was allowed to report it.
 */
export function continueOutage<T extends Downtime>(earlier: Downtime | undefined, later: T): T {
  const wait = later.firstWait;
  if (wait === undefined || earlier?.outages?.last.toEpoch !== wait.priorEpoch) return later;
  const [outages, downSec] = [{ first: wait, longest: wait, last: wait }, wait.hourCount * HOUR_SEC];
  const failed = earlier.hosts.filter((host) => host.outages?.last.toEpoch === wait.priorEpoch);
  return {
    ...later,
    outages: joinOutages(outages, later.outages),
    waitingSec: later.waitingSec - downSec,
    firstWait: undefined,
    hosts: later.hosts.reduce(
      addHost,
      failed.map((host): HostSums => ({ ...host, downSec, outages })),
    ),
  };
}

function joinDowntime(earlier: GpuSums, next: Downtime): Downtime {
  const later = continueOutage(earlier, next);
  return {
    outages: joinOutages(earlier.outages, later.outages),
    waitingSec: earlier.waitingSec + later.waitingSec,
    firstWait: joinFirstWaits(earlier, later.firstWait),
    hosts: later.hosts.reduce(addHost, earlier.hosts),
  };
}

function joinFirstWaits({ use, firstWait }: GpuSums, later: Outage | undefined): Outage | undefined {
  if (use.owedSec === 0) return later;
  if (later === undefined || firstWait?.toEpoch !== later.priorEpoch) return firstWait;
  return { ...firstWait, toEpoch: later.toEpoch, hourCount: firstWait.hourCount + later.hourCount };
}

function addHost(hosts: readonly HostSums[], later: HostSums): readonly HostSums[] {
  const at = hosts.findIndex(({ nodeId }) => nodeId === later.nodeId);
  if (at < 0) return hosts.length < MAX_HOST_COUNT ? [...hosts, later] : hosts;
  if (later.downSec === 0) return hosts;
  const { downSec, outages } = hosts[at]!;
  return hosts.with(at, { ...later, downSec: downSec + later.downSec, outages: joinOutages(outages, later.outages) });
}

function joinStays(earlier: Stay, later: Stay): Stay {
  const [leftEpoch, awayEpoch] = [earlier.toEpoch, later.priorEpoch];
  const isBack = leftEpoch !== null && awayEpoch !== null && leftEpoch < awayEpoch;
  const between = isBack ? [{ fromEpoch: leftEpoch + 1, toEpoch: awayEpoch }] : [];
  return {
    ...earlier,
    toEpoch: later.toEpoch,
    absences: [...earlier.absences, ...between, ...later.absences].slice(-MAX_ABSENCE_COUNT),
    absentHourCount: earlier.absentHourCount + (isBack ? awayEpoch - leftEpoch : 0) + later.absentHourCount,
  };
}

function joinOutages(earlier: Outages | undefined, later: Outages | undefined): Outages | undefined {
  if (earlier === undefined || later === undefined) return earlier ?? later;
  const [end, start] = [earlier.last, later.first];
  if (end.toEpoch !== start.priorEpoch)
    return { first: earlier.first, longest: pickLonger(earlier.longest, later.longest), last: later.last };
  const joined = { ...end, toEpoch: start.toEpoch, hourCount: end.hourCount + start.hourCount };
  return {
    first: earlier.first.fromEpoch === end.fromEpoch ? joined : earlier.first,
    longest: pickLonger(pickLonger(earlier.longest, joined), later.longest),
    last: later.last.fromEpoch === start.fromEpoch ? joined : later.last,
  };
}

/** Of two equal outages, the earlier one. */
export function pickLonger(one: Outage, other: Outage): Outage {
  const excess = one.hourCount - other.hourCount || other.fromEpoch - one.fromEpoch;
  return excess >= 0 ? one : other;
}
