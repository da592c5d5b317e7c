import { readTarget } from "../agent/hostLabels.ts";
import type { Inquiry } from "../agent/inquiry.ts";
import { asRegistered, boardNameOf, startNode, type NodeSettings, type NodeState } from "../agent/node.ts";
import { SETTLE_SEC, type Prometheus } from "../agent/prometheus.ts";
import { Failure, codeOf, messageOf } from "../base/failure.ts";
import type { Hex } from "../protocol/bytes.ts";
import { DAY_SEC, HOUR_SEC } from "../protocol/seconds.ts";
import { noDrops } from "../protocol/telemetry/drops.ts";
import { gpuTimeBits } from "../protocol/telemetry/gpuTime.ts";
import { FLAG_SM_UNKNOWN, type DeviceHour } from "../protocol/telemetry/reading.ts";
import { energyBoundMJ } from "../protocol/telemetry/rules.ts";
import type { GpuSample, Scrape } from "../protocol/telemetry/scrape.ts";
import { clockAt, type Say, type Settings } from "./folder.ts";
import { watchGpu } from "./gpuWatch.ts";
import { isInDoubt, silencesIn, withSignsOfLife, type Hour, type Timed } from "./signsOfLife.ts";

// Makes the unsigned readings of an hour from what Prometheus has stored.

export type Store = Pick<Prometheus, "pullSamples" | "inquire">;

export interface MeasuredHost extends Pick<NodeSettings, "nodeId" | "lotId" | "deviceIndex" | "registeredNames"> {
  /** No other host has this name. */
  readonly hostname: string;
  readonly state: NodeState;
  /** The design power of one GPU. */
  readonly tdpW?: bigint;
  /** The scrape targets at which its GPUs were found, for the hours before its state has any. */
  readonly targets?: readonly string[] | undefined;
}

export interface Measuring extends Pick<Settings, "allocation" | "maxGapSec"> {
  readonly epoch: bigint;
  readonly domain: Hex;
  /** The GPUs that were registered before this hour. The others come into service with their first sample. */
  readonly olderNames: ReadonlySet<string>;
  readonly isImported: boolean;
  readonly isLate: boolean;
  /** How long after the hour's end a late site is waited for. */
  readonly waitSec?: number;
}

/** The newest hour that can be pulled. The first scrape after its end shows how it ended. */
export const dueEpoch = ({ maxGapSec }: Pick<Settings, "maxGapSec">) =>
  BigInt(Math.floor((clockAt() - Math.max(SETTLE_SEC, maxGapSec)) / HOUR_SEC) - 1);

/** A store gets a weekend to recover, since an hour that is given up stays unknown. */
const PATIENCE_SEC = 3 * DAY_SEC;

/** Gives up old hours that a store keeps refusing while it serves the newest, since they hold up all later ones. */
export function skippingLostHours(store: Store, say: Say, nowAt = clockAt): Store {
  let refusedAt = Infinity;
  return {
    inquire: (...question) => store.inquire(...question),
    async pullSamples(epoch, hosts, take, options) {
      try {
        const pulled = await store.pullSamples(epoch, hosts, take, options);
        refusedAt = Infinity;
        return pulled;
      } catch (error) {
        const newest = dueEpoch(options) - 1n; // no site is waited for any more
        if (epoch >= newest || codeOf(error) === "Prometheus_NoRecord") throw error;
        const served = await store.pullSamples(newest, hosts, () => undefined, options).catch(() => undefined);
        refusedAt = served === undefined ? Infinity : Math.min(refusedAt, nowAt());
        if (nowAt() < refusedAt + PATIENCE_SEC) throw error;
        say(`warning: an hour is given up as unknown after three days: ${messageOf(error)}`);
        throw new Failure("Prometheus_NoRecord", messageOf(error));
      }
    },
  };
}

/** Sums up one host's hour. The samples of a GPU in doubt are held back until the store was asked for more. */
function watchHost(host: MeasuredHost, hour: Hour, measuring: Measuring) {
  const { state, tdpW, registeredNames = [] } = host;
  const allocation = measuring.allocation === "dedicated" ? "dedicated" : "pod";
  const node = startNode({ ...host, allocation, maxGapSec: hour.maxGapSec }, measuring.domain, state);
  const names = [...host.deviceIndex.keys()];
  const watchOf = (name: string) =>
    watchGpu(hour, { before: state.accumulators.get(name), fault: state.remembered?.faults[name], tdpW });
  const gpus = new Map(names.map((name) => [name, watchOf(name)]));
  const doubted = new Map(names.map((name): [string, Timed[]] => [name, []]));
  const nameOf = ({ uuid }: GpuSample) => boardNameOf(uuid, host);
  const count = ({ samples, drops }: Scrape, atMs: number) => {
    const counted = samples.map((sample) => gpus.get(nameOf(sample))?.observe(sample, atMs) ?? sample);
    node.observe({ samples: counted, drops }, BigInt(atMs));
  };
  const scrapedMs: number[] = [];
  let scrapes: Scrape[] = [];
  return {
    ...host,
    uuids: [...names, ...new Map(registeredNames).keys()],
    node,
    gpus,
    doubted,
    scrapedMs,
    count,
    take(given: Scrape, atMs: number) {
      const scrape = asRegistered(given, host);
      scrapes.push(scrape);
      scrapedMs.push(atMs);
      for (const sample of scrape.samples) doubted.get(nameOf(sample))?.push({ sample, atMs });
    },
    /** After its last scrape, counts the GPUs that are not in doubt. */
    settle() {
      for (const [name, samples] of doubted) if (!isInDoubt(samples, hour)) doubted.delete(name);
      for (const [place, { samples, drops }] of scrapes.entries()) {
        const sure = doubted.size === 0 ? samples : samples.filter((sample) => !doubted.has(nameOf(sample)));
        count({ samples: sure, drops }, scrapedMs[place]!);
      }
      scrapes = [];
    },
  };
}

type WatchedHost = ReturnType<typeof watchHost>;

/** Counts the hosts' samples of an hour, and returns what else the store has shown. Undefined if it lacks the hour. */
async function countHour(store: Store, hosts: readonly WatchedHost[], hour: Hour, measuring: Measuring) {
  const { epoch, maxGapSec } = measuring;
  const byName = new Map(hosts.map((host) => [host.hostname, host]));
  let open: WatchedHost | undefined;
  const take = (hostname: string, atMilliSec: bigint, scrape: Scrape) => {
    if (open?.hostname !== hostname) open?.settle();
    open = byName.get(hostname)!;
    open.take(scrape, Number(atMilliSec));
  };
  const faults = hosts.flatMap(({ state }) => Object.entries(state.remembered?.faults ?? {}));
  const failedNames = new Set(faults.flatMap(([name, fault]) => (fault === "remap" ? name : [])));
  const pulled = await store.pullSamples(epoch, hosts, take, { ...measuring, failedNames }).catch((error: unknown) => {
    if (codeOf(error) !== "Prometheus_NoRecord") throw error;
  });
  if (pulled === undefined) return undefined;
  open?.settle();

  const newTargetsOf = ({ hostname }: WatchedHost) => pulled.targets.get(hostname) ?? [];
  const oldTargetsOf = ({ state, targets = [] }: WatchedHost) =>
    state.remembered?.targets.length ? state.remembered.targets : targets;
  const stepOf = (job: string | undefined, atMs: number) =>
    `${job} ${Math.floor((atMs - hour.startMs) / maxGapSec / 1000)}`;
  const showsGpus = (): Inquiry["showsGpus"] => {
    const steps = new Set<string>();
    for (const host of hosts)
      for (const job of new Set(newTargetsOf(host).map((target) => readTarget(target)?.labels["job"])))
        for (const atMs of host.scrapedMs) steps.add(stepOf(job, atMs));
    return (job, atMs) => steps.has(stepOf(job, atMs));
  };
  const inDoubt = hosts.filter(({ doubted }) => doubted.size > 0);
  const questions = inDoubt.map((host) => {
    const isSilent = [...host.doubted.values()].some((samples) => silencesIn(samples, hour).length > 0);
    const targets = isSilent ? [...new Set([...oldTargetsOf(host), ...newTargetsOf(host)])] : [];
    return { ...host, names: [...host.doubted.keys()], targets };
  });
  const signs =
    inDoubt.length === 0 ? undefined : await store.inquire(epoch, questions, { maxGapSec, showsGpus: showsGpus() });
  for (const host of inDoubt)
    for (const [name, samples] of host.doubted)
      for (const { sample, atMs } of withSignsOfLife(name, samples, signs!.get(name)!.vitals, hour))
        host.count({ samples: [sample], drops: noDrops() }, atMs);
  return { ...pulled, signs };
}

/** Returns each reading with its node's new state; none if Prometheus has no record of the hour. */
export async function measureHour(store: Store, hosts: readonly MeasuredHost[], measuring: Measuring) {
  const { epoch, maxGapSec, isImported, isLate } = measuring;
  const startMs = Number(epoch) * HOUR_SEC * 1000;
  const hour = { startMs, endMs: startMs + HOUR_SEC * 1000, maxGapSec };
  const watched = hosts.map((host) => watchHost(host, hour, measuring));
  const shown = await countHour(store, watched, hour, measuring);
  if (shown === undefined) return [];

  const close = ({ hostname, node, gpus, state, tdpW }: WatchedHost, keptName?: string) => {
    const boundMJ = tdpW === undefined ? Infinity : energyBoundMJ(tdpW, 1n, BigInt(HOUR_SEC));
    const implausibleNames: string[] = [];
    const closed = node.close(epoch, (row, name) => {
      const isNew = !measuring.olderNames.has(name) || (isImported && !state.accumulators.has(name));
      const time = gpus.get(name)!.close(Number(row.availableSec), shown.signs?.get(name)?.absentMs ?? [], isNew);
      const hasNothing = row.availableSec === 0n && row.energyEndMJ === row.energyStartMJ;
      if (hasNothing && time.unknownSec + time.beforeServiceSec === 0 && name !== keptName) return undefined;
      // The oracles would refuse the whole host for one counter that jumps, and its GPUs would count as down.
      const isJump = row.energyEndMJ - row.energyStartMJ > boundMJ;
      if (isJump) implausibleNames.push(name);
      const energyStartMJ = isJump ? row.energyEndMJ : row.energyStartMJ;
      const coverage = { isEnergyPartial: time.isEnergyPartial || isJump, isRemapRead: shown.remapNames.has(name) };
      const droppedCount = gpuTimeBits({ ...time, ...coverage, isImported, isLate });
      // A row cannot say for how long activity was measured, and a part would pass for the whole hour's.
      const activity = time.isActivityPartial && {
        smActiveMilliSec: 0n,
        flagsBitmap: row.flagsBitmap | FLAG_SM_UNKNOWN,
      };
      return { ...withoutBroken(row, time.brokenSec), ...activity, energyStartMJ, droppedCount };
    });
    if (closed === undefined) return [];
    const faults = [...gpus].flatMap(([name, gpu]) => (gpu.fault() ? [[name, gpu.fault()!] as const] : []));
    const targets = shown.targets.get(hostname) ?? state.remembered?.targets ?? [];
    const remembered = { targets, faults: Object.fromEntries(faults) };
    return [{ ...closed, state: { ...node.state(), remembered }, implausibleNames }];
  };
  const readings = watched.flatMap((host) => close(host));
  // A GPU that is down all hour has no row. If that holds for all, one row of zeros shows that the hour was observed.
  return readings.length > 0 ? readings : watched.slice(0, 1).flatMap((host) => close(host, host.uuids[0]));
}

function withoutBroken(row: DeviceHour, brokenSec: number): DeviceHour {
  const workingSec = Number(row.availableSec) - brokenSec;
  return {
    ...row,
    availableSec: BigInt(workingSec),
    allocatedSec: BigInt(Math.min(Number(row.allocatedSec), workingSec)),
    smActiveMilliSec: BigInt(Math.min(Number(row.smActiveMilliSec), workingSec * 1000)),
  };
}
