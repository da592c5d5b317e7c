import { listIdLabels } from "../protocol/telemetry/gpuLabels.ts";
import { isValue } from "../protocol/telemetry/scrape.ts";
import { boardNameOf, type NodeSettings } from "./node.ts";
import type { Metrics, Row } from "./prometheusQuery.ts";

// What else a store has of a GPU whose power and energy stand still or are absent: signs of life, and signs of absence.

/** A scrape with any of `VITAL_METRICS`, and whether one of them had changed. */
export interface Vital {
  readonly atMs: number;
  readonly isChanged: boolean;
}

export interface Signs {
  readonly vitals: readonly Vital[];
  /** When the GPU's exporter was asked, and the GPU did not answer. In order. */
  readonly absentMs: readonly number[];
}

export interface DoubtedHost extends Pick<NodeSettings, "registeredNames"> {
  /** The registered names of the GPUs in doubt. */
  readonly names: readonly string[];
  /** Its scrape targets, if a GPU was silent. */
  readonly targets: readonly string[];
}

export interface Inquiry {
  readonly maxGapSec: number;
  /** Whether any exporter of a scrape job showed a GPU at about this time. */
  readonly showsGpus: (job: string | undefined, atMs: number) => boolean;
}

const DCGM = [
  ...["GPU_TEMP", "MEMORY_TEMP", "SM_CLOCK", "MEM_CLOCK", "GPU_UTIL"],
  ...["GPU_TEMP_CELSIUS", "MEMORY_TEMP_CELSIUS", "SM_CLOCK_HERTZ", "MEMORY_CLOCK_HERTZ", "GPU_UTIL_RATIO"],
].map((name) => `DCGM_FI_DEV_${name}`);
const AMD = ["edge_temperature", "junction_temperature", "memory_temperature", "clock"].map((name) => `gpu_${name}`);
const NVIDIA_SMI = ["power_draw_watts", "temperature_gpu", "clocks_current_sm_clock_hz", "utilization_gpu_ratio"].map(
  (name) => `nvidia_smi_${name}`,
);
/** No figure comes from these metrics. They only show that a GPU lives. Newer names of DCGM end in a unit. */
export const VITAL_METRICS: Metrics = {
  pattern: `(${DCGM.join("|")})\\w*|\\w*(${AMD.join("|")})|${NVIDIA_SMI.join("|")}`,
  names: [...DCGM, ...AMD, ...AMD.map((name) => `amd_${name}`), ...NVIDIA_SMI],
};

const msOf = (sec: number) => Math.round(sec * 1000);
const inOrder = (times: Iterable<number>) => [...new Set(times)].sort((a, b) => a - b);

/** The series of one GPU, by any of its ids. */
export function rowsOfGpu(rows: readonly Row[], name: string, host: DoubtedHost): Row[] {
  return rows.filter(({ metric }) =>
    listIdLabels((id) => metric[id]).some((id) => boardNameOf(metric[id]!, host) === name),
  );
}

/** Each series is compared only with itself, because two exporters can stand still at different values. */
export function vitalsIn(rows: readonly Row[]): Vital[] {
  const changes = new Map<number, boolean>();
  for (const { values = [] } of rows) {
    const known = values.filter(([, value]) => isValue(value));
    for (const [place, [sec, value]] of known.entries())
      changes.set(msOf(sec), changes.get(msOf(sec)) === true || value !== (known[place - 1]?.[1] ?? value));
  }
  return inOrder(changes.keys()).map((atMs) => ({ atMs, isChanged: changes.get(atMs)! }));
}

/** The spans between times that are longer than `maxGapSec`. */
export function longGapsIn(timesMs: readonly number[], maxGapSec: number) {
  return timesMs.slice(1).flatMap((toMs, place) => {
    const fromMs = timesMs[place]!;
    return toMs - fromMs > maxGapSec * 1000 ? { fromMs, toMs } : [];
  });
}

/**
 * When a GPU was absent, from `up` and the GPU series of its host's targets. These must be of one answer, because two
 * replicas behind one address have different gaps. An exporter that answers without any GPU proves nothing while the
 * whole job does so, since a rule of Prometheus may drop the metrics.
 */
export function absencesIn(rows: readonly Row[], name: string, host: DoubtedHost, inquiry: Inquiry): number[] {
  const askedMs = rows.flatMap(({ metric, values = [] }) =>
    values.flatMap(([sec, value]) => {
      const isEmpty = metric["__name__"] === "up" && value !== "0" && !inquiry.showsGpus(metric["job"], msOf(sec));
      return isEmpty ? [] : msOf(sec);
    }),
  );
  const answeredMs = rowsOfGpu(rows, name, host).flatMap(({ values = [] }) =>
    values.flatMap(([sec, value]) => (isValue(value) ? msOf(sec) : [])),
  );
  const silences = longGapsIn([-Infinity, ...inOrder(answeredMs), Infinity], inquiry.maxGapSec);
  return inOrder(askedMs).filter((atMs) => silences.some(({ fromMs, toMs }) => fromMs < atMs && atMs < toMs));
}
