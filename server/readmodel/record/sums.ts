import type { Hex } from "../../protocol/bytes.ts";
import { HOUR_SEC } from "../../protocol/seconds.ts";
import { identityAnchor } from "../../protocol/telemetry/identity.ts";
import type { NamedDevice } from "../../protocol/telemetry/identityTree.ts";
import { addMeter, emptyMeter, type Meter } from "../../protocol/telemetry/meter.ts";
import { epochEndAt } from "../../protocol/units.ts";
import { NO_USE, addRow, addUse, hasServed, type Row, type Use } from "../collateral/use.ts";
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
}

/** A range of hours with both ends. */
export interface Hours {
  readonly fromEpoch: number;
  readonly toEpoch: number;
}

export interface LotSums {
  readonly gpus: Map<Hex, GpuSums>;
  /** The first hour that was added. */
  fromEpoch: number | undefined;
  /** The hours whose list or readings were missing. */
  readonly gaps: Hours[];
  /** What the other hours added to the lot's meter. */
  growth: Meter;
}

export type GpuList = ReadonlyMap<
  Hex,
  { readonly name: string; readonly nodeId: string; readonly deviceIndex: number }
>;

/** An hour whose report names the lot. */
export interface LotHour {
  readonly epoch: number;
  readonly priorEpoch: number;
  readonly growth: Meter;
  readonly listedAt: number;
  readonly list: GpuList | undefined;
  readonly rows: ReadonlyMap<string, Row> | undefined;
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
  return { gpus: new Map(), fromEpoch: undefined, gaps: [], growth: emptyMeter(0n) };
}

export function addHour(sums: LotSums, { epoch, priorEpoch, growth, listedAt, list, rows }: LotHour): void {
  sums.fromEpoch ??= epoch;
  if (list === undefined || rows === undefined) addGap(sums.gaps, { fromEpoch: epoch, toEpoch: epoch });
  else sums.growth = addMeter(sums.growth, growth);
  for (const [deviceId, { name, nodeId, deviceIndex }] of list ?? []) {
    let gpu = sums.gpus.get(deviceId);
    if (gpu === undefined) {
      const unused = { use: { ...NO_USE }, siteMJ: 0n, outages: undefined };
      sums.gpus.set(deviceId, (gpu = { name, deviceIndex, nodeId, fromAt: listedAt, listedAt, ...unused }));
    } else if (gpu.listedAt !== listedAt) Object.assign(gpu, { deviceIndex, nodeId, listedAt });
    if (rows === undefined) continue;
    const row = rows.get(deviceId);
    const { use } = gpu;
    const beforeMJ = use.energyMJ;
    use.owedSec += HOUR_SEC;
    if (row !== undefined) addRow([use], row);
    // Hosts and cooling are known only for the lot. A GPU bears them in proportion to its own energy.
    if (growth.gpuEnergyWh > 0n)
      gpu.siteMJ += ((use.energyMJ - beforeMJ) * growth.facilityEnergyWh) / growth.gpuEnergyWh;
    if (row !== undefined && hasServed(row)) continue;
    const hasReading = row !== undefined;
    const outage = { fromEpoch: epoch, toEpoch: epoch, priorEpoch, hourCount: 1, deviceIndex, hasReading };
    gpu.outages = joinOutages(gpu.outages, { first: outage, longest: outage, last: outage });
  }
}

export function addGap(gaps: Hours[], gap: Hours): void {
  const isContinued = gaps.at(-1)?.toEpoch === gap.fromEpoch - 1;
  gaps.push(isContinued ? { ...gap, fromEpoch: gaps.pop()!.fromEpoch } : gap);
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
        outages: joinOutages(before.outages, next.outages),
      });
  }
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
