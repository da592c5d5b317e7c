import { isDeepStrictEqual } from "node:util";

import type { LotSpan } from "../../audit/sample.ts";
import { HOUR_SEC } from "../../protocol/seconds.ts";
import { gpuTimeOf, type GpuTime } from "../../protocol/telemetry/gpuTime.ts";
import { identityAnchor } from "../../protocol/telemetry/identity.ts";
import { epochEndAt } from "../../protocol/units.ts";
import type { ScheduledHost } from "../../schemas/schedule.ts";
import { NO_USE, addRow, dayOf, isProfiled, useIn, type Row, type Use } from "./use.ts";

// Adds up a monitor's readings for the hosts of one schedule. It follows each GPU by its UUID, whichever lot carries it.

export type PledgedHost = Pick<ScheduledHost, "gpus" | "spans">;
export type Places = ReadonlyMap<string, { readonly lotId: bigint; readonly nodeId: bigint; readonly index: number }>;
export type HostTally = ReturnType<typeof openHostTally>["tally"];

export interface WatchedGpu {
  readonly name: string;
  readonly anchor: string;
  seenCount: number;
  /** The figures that cover any of its time in the period. */
  readonly covered: Record<"isPledged" | keyof typeof COVERED_SECS, boolean>;
  /** The last hour in which it answered, and how it spent that hour. */
  lastEpoch?: bigint;
  lastAnswer?: GpuTime;
  lastTime: GpuTime;
  activityBps: number | null;
  /** Its time in service and in the record, within the hours that decide whether it counts. */
  readonly recent: { recordedSec: number; workingSec: number; downSec: number; doubt?: string };
}

/** The GPU time on which each figure rests. */
export const COVERED_SECS = {
  availability: "owedSec",
  activity: "profiledSec",
  energy: "meteredSec",
  remapping: "remapReadSec",
} as const;

const UNKNOWN: GpuTime = { ...gpuTimeOf(), downSec: 0, unknownSec: HOUR_SEC };

/** An hour belongs to the loan that had the host at its end. */
export function isPledgedIn({ spans }: PledgedHost, epoch: bigint): boolean {
  const endAt = Number(epochEndAt(epoch));
  return spans.some(({ fromAt, untilAt = Infinity }) => fromAt < endAt && endAt <= untilAt);
}

/** The GPU that had a place in its host at an hour's end. */
export function uuidIn(slot: PledgedHost["gpus"][number], epoch: bigint): string {
  return (slot.replaced?.find(({ untilAt }) => epochEndAt(epoch) <= untilAt) ?? slot).uuid;
}

export function openHostTally(hosts: readonly PledgedHost[], recentEpoch: bigint) {
  const tally = {
    gpus: new Map<string, WatchedGpu>(),
    hosts: hosts.map(() => ({ ...NO_USE })),
    lots: new Map<bigint, Use>(),
    days: new Map<bigint, Use>(),
    total: { ...NO_USE },
    /** The observed GPU-hours of these hosts, by lot. */
    population: new Map<bigint, LotSpan[]>(),
    lastImportedEpoch: -1n,
    lateEpochs: new Set<bigint>(),
  };
  for (const { uuid } of hosts.flatMap(({ gpus }) => gpus.flatMap((gpu) => [gpu, ...(gpu.replaced ?? [])]))) {
    const recent = { recordedSec: 0, workingSec: 0, downSec: 0 };
    const covered = { isPledged: false, availability: false, activity: false, energy: false, remapping: false };
    const unseen = { covered, seenCount: 0, lastTime: UNKNOWN, activityBps: null, recent };
    tally.gpus.set(uuid, { name: uuid, anchor: identityAnchor(uuid), ...unseen });
  }

  /** An unobserved hour has no rows. An hour before the period has no places, and only shows the GPUs' states. */
  const addHour = (epoch: bigint, rows: ReadonlyMap<string, Row>, places: Places | undefined) => {
    const { isImported, isLate } = gpuTimeOf(rows.values().next().value);
    if (isLate) tally.lateEpochs.add(epoch);
    if (isImported) tally.lastImportedEpoch = epoch;
    const indexes = new Map<bigint, number[]>();
    for (const [at, host] of hosts.entries()) {
      if (!isPledgedIn(host, epoch)) continue;
      const sums = places && [tally.hosts[at]!, useIn(tally.days, dayOf(epoch)), tally.total];
      for (const slot of host.gpus) {
        const gpu = tally.gpus.get(uuidIn(slot, epoch))!;
        const place = places?.get(gpu.name);
        const row = rows.get(gpu.anchor);
        const isListed = places === undefined || place !== undefined;
        if (isListed && rows.size > 0) gpu.lastTime = gpuTimeOf(row);
        else if (gpu.lastTime.beforeServiceSec < HOUR_SEC) gpu.lastTime = UNKNOWN;
        watch(gpu, epoch, row, isListed && epoch >= recentEpoch);
        if (sums === undefined) continue;
        if (gpu.lastEpoch === epoch) gpu.seenCount++;
        const uses = place === undefined ? sums : [...sums, useIn(tally.lots, place.lotId)];
        addTime(uses, gpu, row);
        if (place === undefined || rows.size === 0) continue;
        if (row !== undefined) addRow(uses, row);
        if (!indexes.has(place.lotId)) indexes.set(place.lotId, []);
        indexes.get(place.lotId)!.push(place.index);
      }
    }
    for (const [lotId, own] of indexes) {
      const deviceIndexes = own.sort((a, b) => a - b);
      const spans = tally.population.get(lotId) ?? [];
      const last = spans.at(-1);
      const isContinued = last?.toEpoch === epoch - 1n && isDeepStrictEqual(last.deviceIndexes, deviceIndexes);
      const fromEpoch = isContinued ? spans.pop()!.fromEpoch : epoch;
      spans.push({ lotId, gpuCount: BigInt(own.length), fromEpoch, toEpoch: epoch, deviceIndexes });
      tally.population.set(lotId, spans);
    }
  };
  return { tally, addHour };
}

function watch(gpu: WatchedGpu, epoch: bigint, row: Row | undefined, isRecent: boolean): void {
  const { workingSec, brokenSec, downSec, beforeServiceSec, isFrozen } = gpu.lastTime;
  const isMeasured = row !== undefined && workingSec > 0 && isProfiled(row);
  gpu.activityBps = isMeasured ? Math.floor((10 * Number(row.smActiveMilliSec)) / workingSec) : null;
  if (workingSec + brokenSec > 0) {
    gpu.lastEpoch = epoch;
    gpu.lastAnswer = gpu.lastTime;
  }
  if (!isRecent) return;
  gpu.recent.recordedSec += HOUR_SEC - beforeServiceSec;
  gpu.recent.workingSec += workingSec;
  // Scrapes that are too far apart give no available time, but a growing energy counter shows that the GPU is there.
  if (downSec === HOUR_SEC && row?.energyEndMJ !== row?.energyStartMJ) gpu.recent.doubt = "scraped too rarely";
  else gpu.recent.downSec += downSec;
  if (isFrozen) gpu.recent.doubt = "exporter frozen or GPU dead";
}

function addTime(uses: readonly Use[], { lastTime, covered, activityBps }: WatchedGpu, row: Row | undefined): void {
  const { workingSec, downSec, brokenSec, unknownSec, beforeServiceSec, isEnergyPartial, isRemapRead } = lastTime;
  const meteredSec = isEnergyPartial === true || row?.energyEndMJ === row?.energyStartMJ ? 0 : workingSec;
  const remapReadSec = isRemapRead === true ? workingSec : 0;
  for (const use of uses) {
    use.owedSec += workingSec + downSec + brokenSec;
    use.brokenSec += brokenSec;
    use.unknownSec += unknownSec;
    use.beforeServiceSec += beforeServiceSec;
    use.meteredSec += meteredSec;
    use.remapReadSec += remapReadSec;
  }
  covered.isPledged = true;
  covered.availability ||= workingSec + downSec + brokenSec > 0;
  covered.activity ||= activityBps !== null;
  covered.energy ||= meteredSec > 0;
  covered.remapping ||= isRemapRead === true;
}
