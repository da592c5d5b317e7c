import { Failure, codeOf } from "../base/failure.ts";
import { utcText } from "../protocol/calendar.ts";
import { someOf } from "../protocol/files/records.ts";
import { notWholeGpu } from "../protocol/hardware/modelNames.ts";
import { DAY_SEC, HOUR_SEC } from "../protocol/seconds.ts";
import { NAME_LABELS, listIdLabels } from "../protocol/telemetry/gpuLabels.ts";
import { UP_LABELS, lacksUp, listUpKeys, namesPod, ownPodLabels, type UpKeys } from "../protocol/telemetry/ownPods.ts";
import {
  COUNTED_METRICS,
  COUNTED_NAMES,
  isLaterPartition,
  otherIdsOf,
  scrapeOf,
  type Scrape,
} from "../protocol/telemetry/scrape.ts";
import { epochEndAt } from "../protocol/units.ts";
import {
  TARGET_LABELS,
  hostOf,
  isTargetOf,
  openHostNames,
  readTarget,
  slotOf,
  targetOf,
  withDistinctHosts,
  type Sighting,
} from "./hostLabels.ts";
import {
  VITAL_METRICS,
  absencesIn,
  rowsOfGpu,
  vitalsIn,
  type DoubtedHost,
  type Inquiry,
  type Signs,
} from "./inquiry.ts";
import { boardNameOf } from "./node.ts";
import {
  openQuery,
  openSelect,
  type Metrics,
  type PrometheusAccess,
  type QueryTime,
  type Row,
} from "./prometheusQuery.ts";
import {
  LOOKBACK_SEC,
  REMAP_METRICS,
  isRemapRead,
  mergedMoments,
  momentsOf,
  remapFailureIn,
  thinned,
  type Moment,
} from "./storedSamples.ts";

// Reads GPUs and their scrapes from a server that has already stored them. Series are chosen by a GPU's own id, because
// the label for its host can be the changing name of a pod.

/** A physical GPU as its exporter names it. */
export interface FoundGpu {
  /** NVIDIA's UUID; AMD's serial number, or its UUID in a virtual machine. */
  readonly uuid: string;
  readonly hostname: string;
  readonly model: string;
  /** The time between its last two scrapes; zero if it has only one. */
  readonly stepSec?: number;
  /** The UUIDs of an AMD board that is named by its serial number. */
  readonly otherIds?: readonly string[];
  /** Its newest scrape target, as `targetOf` writes it. */
  readonly target?: string;
}

/** Means of one sample every quarter of an hour. A figure is missing if the exporter has no such metric. */
export interface GpuUse {
  readonly meanWatts?: number;
  readonly meanUtilizationPercent?: number;
}

export interface PulledHost {
  readonly hostname: string;
  /** The names of its GPUs, in any spelling. */
  readonly uuids: readonly string[];
}

export interface Pulled {
  readonly scrapeCount: number;
  /** The scrape targets that showed each host's GPUs. */
  readonly targets: ReadonlyMap<string, readonly string[]>;
  /** The GPUs of which the exporter said whether their row remapping had failed. */
  readonly remapNames: ReadonlySet<string>;
}

export interface PullOptions {
  readonly maxGapSec: number;
  /** The GPUs whose row remapping had failed before the hour. */
  readonly failedNames?: ReadonlySet<string>;
  readonly nowSec?: number | undefined;
  /** For so long after the hour's end, a late host causes `Prometheus_Behind`. */
  readonly waitSec?: number | undefined;
}

export interface Prometheus {
  /** Throws unless the server answers a query. */
  check(): Promise<void>;
  /** The GPUs that were seen in the hour before a time, each under its newest host name. */
  discover(atSec: number): Promise<FoundGpu[]>;
  /** The GPUs that were seen in the day before a time, each with its ids in their one spelling. Newer sightings come last. */
  seenInDay(atSec: number): Promise<{ names: string[]; hostname: string }[]>;
  /** The use of the GPUs that `discover(toSec)` finds, by their `uuid`. */
  useOf(fromSec: number, toSec: number): Promise<Map<string, GpuUse>>;
  /**
   * Passes on each host's scrapes of an hour in order, and the first one after it. If this throws, the hour must be
   * pulled again. The exception is `Prometheus_NoRecord`: the server will never have that hour. Returns their number.
   */
  pull(
    epoch: bigint,
    hosts: readonly PulledHost[],
    take: (hostname: string, atMilliSec: bigint, text: string) => Promise<void>,
    nowSec?: number,
    waitSec?: number,
  ): Promise<number>;
  /** Like `pull`, with parsed scrapes that also show failed row remapping. */
  pullSamples(
    epoch: bigint,
    hosts: readonly PulledHost[],
    take: (hostname: string, atMilliSec: bigint, scrape: Scrape) => void,
    options: PullOptions,
  ): Promise<Pulled>;
  /** The signs of life and of absence of some GPUs in an hour, by their registered names. */
  inquire(epoch: bigint, hosts: readonly DoubtedHost[], inquiry: Inquiry): Promise<Map<string, Signs>>;
  /**
   * The hosts whose samples may still be on their way, each with its name in the labels. They were seen in this hour or
   * the one before, and since its end there is neither a sample of any of their GPUs nor their exporter's `up`.
   */
  lateHosts(epoch: bigint, hosts: readonly PulledHost[], nowSec: number): Promise<Map<string, string>>;
  /** The hosts whose last pulled hour named pods, while the server had no `up` of their exporter. */
  hostsWithoutUp(): string[];
  /** The start of the first whole hour between two times at whose end a GPU was scraped. */
  oldestAt(fromSec: number, toSec: number): Promise<number | undefined>;
}

/** How long after an hour's end a server has stored the next scrape of every host. */
export const SETTLE_SEC = 120;
/** The wait for a late site is bounded, because a site without power also sends nothing. */
export const LATE_WAIT_SEC = 1800;
/** So many ids make a query of 3 kB; VictoriaMetrics allows 16. An hour of them is about 60,000 samples. */
const BATCH_COUNT = 64;
const USE_STEP_SEC = 900;
const OF_GPUS = { pattern: COUNTED_METRICS, names: COUNTED_NAMES };

/** The label that selects a GPU's series, and the canonical names that these series carry. */
interface Listed {
  readonly label: string;
  readonly value: string;
  readonly names: readonly string[];
  /** The metrics that it has, if the server is asked by exact names. */
  readonly metrics: readonly string[];
}

export function openPrometheus(access: PrometheusAccess): Prometheus {
  const query = openQuery(access);
  const select = openSelect(query);

  const listed = async (time: number, rangeSec = HOUR_SEC, metrics: Metrics = OF_GPUS): Promise<Listed[]> => {
    const queryOf = (gpus: string) => `group by (${NAME_LABELS.join(",")}) (last_over_time(${gpus}[${rangeSec}s]))`;
    const rows = await select(metrics, queryOf, { time });
    const all = rows.flatMap(({ metric }) => {
      const labels = idLabelsOf(metric);
      const names = labels.map((label) => boardNameOf(metric[label]!, {}));
      return labels.slice(0, 1).map((label) => ({ label, value: metric[label]!, names, metric }));
    });
    const same = Map.groupBy(all, ({ label, value }) => `${label} ${value}`);
    return [...same.values()].map((dies) => ({
      ...dies[0]!,
      names: dies.flatMap(({ names }) => names),
      metrics: dies.flatMap(({ metric }) => metric["__name__"] ?? []),
    }));
  };

  /** The series of each GPU, a batch at a time. If a batch exceeds a limit of the server, smaller ones are tried. */
  async function* batchesOf<Gpu extends Pick<Listed, "label" | "value">>(
    gpus: readonly Gpu[],
    metrics: Metrics,
    range: string,
    when: QueryTime,
  ) {
    let size = BATCH_COUNT;
    for (const [label, waiting] of Map.groupBy(gpus, (gpu) => gpu.label)) {
      while (waiting.length > 0) {
        const values = waiting.slice(0, size).map(({ value }) => value.replace(/[\\.+*?()|[\]{}^$]/g, "\\$&"));
        let rows: Row[];
        try {
          rows = await select(
            metrics,
            (series) => series + range,
            when,
            `${label}=~${JSON.stringify(values.join("|"))}`,
          );
        } catch (error) {
          if (values.length === 1 || !["Prometheus_QueryFailed", "Url_TooLong"].includes(codeOf(error) ?? ""))
            throw error;
          size = Math.ceil(values.length / 2);
          continue;
        }
        // Azure does not promise the same case in two answers.
        const rowsOf = Map.groupBy(rows, ({ metric }) => (metric[label] ?? metric[label.toLowerCase()])?.toLowerCase());
        yield waiting.splice(0, size).map((gpu) => ({ gpu, rows: rowsOf.get(gpu.value.toLowerCase()) ?? [] }));
      }
    }
  }

  /** Whether the server was collecting. It writes `up` also for a host that is down. */
  const hasRecord = async (fromSec: number, time: number) => {
    if (time <= fromSec) return false;
    const count = countOver(time - fromSec);
    return (await query(count("up"), { time })).length > 0 || (await select(OF_GPUS, count, { time })).length > 0;
  };

  const lateHosts: Prometheus["lateHosts"] = async (epoch, hosts, nowSec) => {
    const endSec = Number(epochEndAt(epoch));
    const time = Math.max(Math.floor(nowSec), endSec + LOOKBACK_SEC);
    const current = new Set(inHosts(await listed(time, time - endSec), hosts).map(({ hostname }) => hostname));
    const silent = hosts.filter(({ hostname }) => !current.has(hostname));
    const late = new Map<string, string>();
    if (silent.length === 0) return late;
    const oneEach = new Map(inHosts(await listed(endSec, 2 * HOUR_SEC), silent).map((gpu) => [gpu.hostname, gpu]));
    const ups = oneEach.size === 0 ? [] : await query(`last_over_time(up[${time - endSec}s])`, { time });
    const gpus = [...oneEach.values()];
    for await (const batch of batchesOf(gpus, metricsOf(gpus), "[2h]", { time: endSec })) {
      for (const { gpu, rows } of batch) {
        const isCurrent = rows.some(({ metric }) => ups.some((up) => isTargetOf(up.metric, metric)));
        if (!isCurrent) late.set(gpu.hostname, hostOf(rows[0]?.metric ?? {}));
      }
    }
    return late;
  };

  /** All GPUs of an hour. Throws unless the server has that hour. */
  const listedIn = async (epoch: bigint, hosts: readonly PulledHost[], options: PullOptions) => {
    const { nowSec = Date.now() / 1000, waitSec = LATE_WAIT_SEC } = options;
    const endSec = Number(epochEndAt(epoch));
    const latestSec = Math.floor(nowSec);
    const end = utcText(epochEndAt(epoch));
    // A store that is fed by remote write can be hours behind, and its answers do not say so.
    if (
      !(await hasRecord(endSec, endSec + LOOKBACK_SEC)) &&
      !(await hasRecord(Math.max(endSec, latestSec - LOOKBACK_SEC), latestSec))
    )
      throw new Failure(
        "Prometheus_Behind",
        `Prometheus has no sample after ${end} yet; check that it is scraping, and that its clock is right`,
      );
    const late = waitSec > 0 && nowSec < endSec + waitSec ? [...(await lateHosts(epoch, hosts, nowSec)).values()] : [];
    if (late.length > 0)
      throw new Failure(
        "Prometheus_Behind",
        `Prometheus has nothing of ${someOf(late)} after ${end} yet, and what is still missing at ${utcText(BigInt(endSec + waitSec))} counts as unknown; check the site and its remote write`,
      );
    const all = await listed(endSec);
    if (all.length === 0 && !(await hasRecord(endSec - HOUR_SEC + 1, endSec)))
      throw new Failure(
        "Prometheus_NoRecord",
        `Prometheus has no sample of the hour before ${end}; check whether it was off, or keeps its samples for too short a time`,
      );
    return all;
  };

  const withoutUp = new Set<string>();

  /** Takes the pods of their own scrape targets out of a host's series. The server is asked when the first pod shows. */
  const ownPodsIn = (range: string, when: QueryTime) => {
    let ups: UpKeys | undefined;
    const labelsOf = ({ metric }: Row) => new Map(Object.entries(metric));
    return async (hostname: string, gpus: Map<string, Row[]>) => {
      const all = [...gpus.values()].flat().map(labelsOf);
      withoutUp.delete(hostname);
      if (!all.some(namesPod)) return gpus;
      const upQuery = `group by (${UP_LABELS.join()}) (last_over_time(up${range}))`;
      ups ??= new Set((await query(upQuery, when)).map(labelsOf).flatMap(listUpKeys));
      if (lacksUp(all, ups)) withoutUp.add(hostname);
      const withoutOwn = (row: Row) => {
        const own = ownPodLabels(labelsOf(row), ups!);
        const kept = Object.entries(row.metric).filter(([label]) => !own.includes(label));
        return { ...row, metric: Object.fromEntries(kept) };
      };
      return new Map([...gpus].map(([name, rows]) => [name, rows.map(withoutOwn)]));
    };
  };

  /** Passes on each host's scrapes, and its GPUs' series by their names. These include the metrics in `more`. */
  const pullHosts = async (
    epoch: bigint,
    hosts: readonly PulledHost[],
    options: PullOptions & { readonly more?: string[] },
    take: (hostname: string, scrapes: Moment[], gpus: Map<string, Row[]>) => unknown,
  ) => {
    const endSec = Number(epochEndAt(epoch));
    const gpus = inHosts(await listedIn(epoch, hosts, options), hosts);
    const awaited = Map.groupBy(gpus, (gpu) => gpu.hostname);
    const begun = new Map<string, Map<string, Row[]>>(); // a host's GPUs can be in several batches
    const withoutOwnPods = ownPodsIn(...aroundHour(epoch, options));
    let scrapeCount = 0;
    for await (const batch of batchesOf(gpus, metricsOf(gpus, options.more), ...aroundHour(epoch, options))) {
      for (const { gpu, rows } of batch) {
        const { hostname, name } = gpu;
        const own = begun.get(hostname) ?? new Map<string, Row[]>();
        begun.set(hostname, own.set(name, [...(own.get(name) ?? []), ...rows]));
        awaited.get(hostname)!.pop();
        if (awaited.get(hostname)!.length > 0) continue;
        begun.delete(hostname);
        const scrapes = new Map<number, Moment[1]>();
        for (const series of (await withoutOwnPods(hostname, own)).values()) {
          for (const [atMs, rows] of thinned(mergedMoments(series), endSec * 1000))
            scrapes.set(atMs, scrapes.get(atMs)?.concat(rows) ?? rows);
        }
        const inOrder = [...scrapes].sort(([a], [b]) => a - b);
        await take(hostname, inOrder, own);
        scrapeCount += scrapes.size;
      }
    }
    return scrapeCount;
  };

  const inquire: Prometheus["inquire"] = async (epoch, hosts, inquiry) => {
    const [range, when] = aroundHour(epoch, inquiry);
    const hostOfGpu = new Map(hosts.flatMap((host) => host.names.map((name) => [name, host] as const)));
    const signs = new Map([...hostOfGpu.keys()].map((name): [string, Signs] => [name, { vitals: [], absentMs: [] }]));
    const aliases = { registeredNames: new Map(hosts.flatMap(({ registeredNames = [] }) => [...registeredNames])) };
    const doubtedIn = ({ names }: Listed) =>
      new Set(names.map((id) => boardNameOf(id, aliases)).filter((name) => signs.has(name)));
    const gpus = (await listed(when.time, HOUR_SEC + LOOKBACK_SEC, VITAL_METRICS)).filter((one) => doubtedIn(one).size);
    for await (const batch of batchesOf(gpus, VITAL_METRICS, range, when)) {
      for (const { gpu, rows } of batch) {
        for (const name of doubtedIn(gpu)) {
          const vitals = vitalsIn(rowsOfGpu(rows, name, hostOfGpu.get(name)!));
          if (vitals.length > signs.get(name)!.vitals.length) signs.set(name, { vitals, absentMs: [] });
        }
      }
    }

    const targets = hosts.flatMap((host) =>
      host.targets.flatMap((one) => readTarget(one) ?? []).map((target) => ({ ...target, host })),
    );
    const awaited = Map.groupBy(targets, ({ host }) => host);
    const begun = new Map<DoubtedHost, Row[]>();
    const metrics = { pattern: `up|${COUNTED_METRICS}`, names: ["up", ...COUNTED_NAMES] };
    for await (const batch of batchesOf(targets, metrics, range, when)) {
      for (const { gpu: target, rows } of batch) {
        const { host, labels } = target;
        const own = [...(begun.get(host) ?? []), ...rows.filter(({ metric }) => isTargetOf(metric, labels))];
        begun.set(host, own);
        awaited.get(host)!.pop();
        if (awaited.get(host)!.length > 0) continue;
        begun.delete(host);
        for (const name of host.names)
          signs.set(name, { ...signs.get(name)!, absentMs: absencesIn(own, name, host, inquiry) });
      }
    }
    return signs;
  };

  return {
    lateHosts,
    inquire,
    hostsWithoutUp: () => [...withoutUp],

    async check() {
      await query("vector(1)", { time: Math.floor(Date.now() / 1000) });
    },

    async discover(time) {
      const found = new Map<string, Required<FoundGpu> & Sighting>();
      const hostNames = openHostNames();
      const gpus = await listed(time);
      for await (const batch of batchesOf(gpus, metricsOf(gpus), "[1h]", { time })) {
        for (const { gpu, rows } of batch) {
          for (const { metric } of rows) hostNames.see(metric);
          // GPUs without a valid id can all have the same one.
          const isValid = gpu.names[0] !== "" && notWholeGpu({ uuid: gpu.value }) === undefined;
          const placeOf = ({ metric }: Row) => (isValid ? "" : `${gpu.value} ${hostOf(metric)} ${slotOf(metric)}`);
          const whole = rows.filter(({ metric }) => !isLaterPartition(metric["gpu_partition_id"]));
          for (const [place, own] of Map.groupBy(whole, placeOf)) {
            const moments = momentsOf(own);
            if (moments.length === 0) continue;
            const [toMs, newest] = moments.at(-1)!;
            const stepSec = (toMs - (moments.at(-2)?.[0] ?? toMs)) / 1000;
            const { metric } = newest[0]!;
            const seen = {
              hostname: hostOf(metric),
              metric,
              fromMs: moments[0]![0],
              toMs,
              stepSec,
              target: targetOf(metric),
            };
            // AMD's `card_model` is a part number.
            for (const sample of scrapeOf(newest).samples) {
              const gpu = { uuid: sample.uuid, model: metric["card_series"] ?? sample.model };
              found.set(boardNameOf(gpu.uuid, {}) + place, { ...seen, ...gpu, otherIds: otherIdsOf(sample) });
            }
          }
        }
      }
      // A board whose serial number has vanished within the hour was found twice.
      for (const { otherIds } of [...found.values()]) for (const id of otherIds) found.delete(boardNameOf(id, {}));
      const order = new Intl.Collator("en", { numeric: true });
      return withDistinctHosts([...found.values()].map((gpu) => ({ ...gpu, hostname: hostNames.find(gpu.metric) })))
        .map(({ metric: _, fromMs: _from, toMs: _to, ...gpu }) => gpu)
        .sort((a, b) => order.compare(a.hostname, b.hostname) || order.compare(a.uuid, b.uuid));
    },

    async seenInDay(end) {
      const labels = [...NAME_LABELS, ...TARGET_LABELS, "gpu_partition_id"].join();
      const queryOf = (gpus: string) => `group by (${labels}) (last_over_time(${gpus}[1h]))`;
      const rows = await select(OF_GPUS, queryOf, { start: end - DAY_SEC + HOUR_SEC, end, step: HOUR_SEC });
      return rows
        .filter(({ metric }) => !isLaterPartition(metric["gpu_partition_id"]))
        .sort((a, b) => (a.values?.at(-1)?.[0] ?? 0) - (b.values?.at(-1)?.[0] ?? 0))
        .map(({ metric }) => ({
          names: idLabelsOf(metric).map((label) => boardNameOf(metric[label]!, {})),
          hostname: hostOf(metric),
        }));
    },

    async oldestAt(fromSec, toSec) {
      const pageSec = 4 * DAY_SEC;
      for (let start = (Math.ceil(fromSec / HOUR_SEC) + 1) * HOUR_SEC; start <= toSec; start += pageSec) {
        const when = { start, end: Math.min(toSec, start + pageSec), step: HOUR_SEC };
        const rows = await select(OF_GPUS, countOver(LOOKBACK_SEC), when);
        const firstSecs = rows.flatMap(({ values }) => values?.[0]?.[0] ?? []);
        if (firstSecs.length > 0) return Math.min(...firstSecs) - HOUR_SEC;
      }
      return undefined;
    },

    async useOf(fromSec, end) {
      const uses = new Map<string, GpuUse>();
      const start = fromSec + ((end - fromSec) % USE_STEP_SEC);
      const gpus = await listed(end);
      for await (const batch of batchesOf(gpus, metricsOf(gpus), "", { start, end, step: USE_STEP_SEC })) {
        const samples = batch.flatMap(({ rows }) => momentsOf(rows).flatMap(samplesOf));
        for (const [uuid, own] of Map.groupBy(samples, (sample) => sample.uuid)) {
          const powers = own.flatMap(({ powerMilliW }) => powerMilliW ?? []);
          const activities = own.flatMap(({ smActivePpm }) => smActivePpm ?? []);
          uses.set(uuid, {
            ...(powers.length === 0 ? {} : { meanWatts: meanOf(powers) / 1000 }),
            ...(activities.length === 0 ? {} : { meanUtilizationPercent: meanOf(activities) / 10_000 }),
          });
        }
      }
      return uses;
    },

    async pull(epoch, hosts, take, nowSec, waitSec) {
      const options = { maxGapSec: SETTLE_SEC, nowSec, waitSec };
      return await pullHosts(epoch, hosts, options, (hostname, scrapes) =>
        Promise.all(scrapes.map(([atMs, rows]) => take(hostname, BigInt(atMs), textOf(rows)))),
      );
    },

    async pullSamples(epoch, hosts, take, options) {
      const withRemap = { ...options, more: REMAP_METRICS };
      const targets = new Map<string, string[]>();
      const remapNames = new Set<string>();
      const scrapeCount = await pullHosts(epoch, hosts, withRemap, (hostname, scrapes, gpus) => {
        targets.set(hostname, [...new Set([...gpus.values()].flat().map(({ metric }) => targetOf(metric)))]);
        for (const [name, rows] of gpus) if (isRemapRead(rows)) remapNames.add(name);
        const hadFailed = (name: string) => options.failedNames?.has(name) === true;
        const failures = new Map([...gpus].map(([name, rows]) => [name, remapFailureIn(rows, hadFailed(name))]));
        const hasFailure = [...failures.values()].some(Boolean);
        for (const [atMs, rows] of scrapes) {
          const { samples, drops } = scrapeOf(rows);
          const marked = samples.map((one) =>
            hasFailure && failures.get(boardNameOf(one.uuid, {}))?.(atMs)
              ? { ...one, isRemapFailed: true as const }
              : one,
          );
          take(hostname, BigInt(atMs), { samples: marked, drops });
        }
      });
      return { scrapeCount, targets, remapNames };
    },
  };
}

/** The GPUs that the hosts have, in the order of their hosts. */
function inHosts(gpus: readonly Listed[], hosts: readonly PulledHost[]) {
  const hostnames = new Map(hosts.flatMap((host) => host.uuids.map((id) => [boardNameOf(id, {}), host.hostname])));
  return gpus
    .flatMap((gpu) => {
      const name = gpu.names.find((one) => hostnames.has(one));
      return name === undefined ? [] : [{ ...gpu, name, hostname: hostnames.get(name)! }];
    })
    .sort((a, b) => (a.hostname < b.hostname ? -1 : 1));
}

const idLabelsOf = (metric: Row["metric"]) => listIdLabels((label) => metric[label]);

/** The range and time of a query for an hour, with the samples just before and after it. */
const aroundHour = (epoch: bigint, { maxGapSec }: { maxGapSec: number }) =>
  [`[${maxGapSec + HOUR_SEC + LOOKBACK_SEC}s]`, { time: Number(epochEndAt(epoch)) + LOOKBACK_SEC }] as const;

const metricsOf = (gpus: readonly Listed[], more: readonly string[] = []) => ({
  pattern: [...more, COUNTED_METRICS].join("|"),
  names: [...more, ...gpus.flatMap(({ metrics }) => metrics)],
});

const countOver = (sec: number) => (series: string) => `count(last_over_time(${series}[${sec}s]))`;

const textOf = (rows: Moment[1]) => rows.map(({ start, value }) => start + value).join("\n");

const samplesOf = ([, rows]: Moment) => scrapeOf(rows).samples;

const meanOf = (values: readonly bigint[]) => Number(values.reduce((sum, one) => sum + one)) / values.length;
