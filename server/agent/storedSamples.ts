import { HOUR_SEC } from "../protocol/seconds.ts";
import { lineOf, type Series } from "../protocol/telemetry/exposition.ts";
import { isCountedLabel } from "../protocol/telemetry/gpuLabels.ts";
import { isCounted, scrapeOf } from "../protocol/telemetry/scrape.ts";
import { withoutDips } from "./oneServer.ts";
import type { Row } from "./prometheusQuery.ts";

// Turns the stored series of one GPU back into scrapes, as if one server had scraped one exporter.

/** A sample, with all labels of its series and its line in the text format up to the value. */
interface Stored extends Series {
  readonly metric: Row["metric"];
  readonly start: string;
}
export type Moment = readonly [atMs: number, rows: Stored[]];

/** Prometheus takes a series for gone after five minutes, so nobody scrapes less often. */
export const LOOKBACK_SEC = 300;
/** The older and the newer name. AMD's `gpu_health` is no equivalent: by default, one memory error sets it. */
export const REMAP_METRICS = ["DCGM_FI_DEV_ROW_REMAP_FAILURE", "DCGM_FI_DEV_ROW_REMAP_FAILED"];
export const WORKLOAD_LABEL =
  /^(?:exported_)?(?:pod|namespace|container|pod_name|pod_namespace|container_name|hpc_job|job_id)$/;
/** dcgm-exporter measures every 30 seconds by default, and the clocks of two replicas differ by much less. */
const MIN_STEP_MS = 25_000;

/** The samples by their time, in order. */
export function momentsOf(rows: readonly Row[]): Moment[] {
  const moments = new Map<number, Stored[]>();
  for (const { metric, values = [] } of rows) {
    const labels = new Map(Object.entries(metric).filter(([label]) => isCountedLabel(label)));
    const name = metric["__name__"] ?? "";
    if (!isCounted(name, labels)) continue;
    const start = lineOf({ name, labels, value: "", line: 0 });
    for (const [atSec, value] of values) {
      // VictoriaMetrics also returns the NaN that marks the end of a series.
      if (value === "NaN") continue;
      const atMs = Math.round(atSec * 1000);
      if (!moments.has(atMs)) moments.set(atMs, []);
      moments.get(atMs)!.push({ name, labels, value, line: 0, metric, start });
    }
  }
  return [...moments].sort((a, b) => a[0] - b[0]);
}

/** Like `momentsOf`. Of several sources, any may name the workload, and values that lag behind are left out. */
export function mergedMoments(rows: readonly Row[]): Moment[] {
  const moments = momentsOf(rows);
  const isOfSource = (label: string) => label !== "__name__" && !isCountedLabel(label) && !WORKLOAD_LABEL.test(label);
  const sources = new Set(rows.map(({ metric }) => JSON.stringify(metric, Object.keys(metric).filter(isOfSource))));
  if (sources.size < 2) return moments;
  const points = withWorkloads(moments).flatMap(([atMs, rows]) => {
    const [sample] = scrapeOf(rows).samples;
    return sample === undefined ? [] : [{ atMs, rows, sample }];
  });
  return withoutDips(points, null).map(({ atMs, rows }) => [atMs, rows]);
}

/** A moment without a workload gets the one that another exporter last named, if that exporter is still scraped. */
function withWorkloads(moments: readonly Moment[]): Moment[] {
  const targetOf = ({ metric }: Stored) => `${metric["job"]} ${metric["instance"]}`;
  const lastMs = new Map(moments.map(([atMs, rows]) => [targetOf(rows[0]!), atMs]));
  if (lastMs.size < 2) return [...moments];
  const newest = new Map<string, Moment>();
  return moments.map(([atMs, rows]) => {
    const busy = rows.filter((row) => scrapeOf([row]).samples.some(({ workload }) => workload !== ""));
    newest.set(targetOf(rows[0]!), [atMs, busy]);
    if (busy.length > 0) return [atMs, rows];
    const others = [...newest].flatMap(([target, [seenMs, named]]) =>
      atMs - seenMs <= LOOKBACK_SEC * 1000 && lastMs.get(target)! > atMs ? named : [],
    );
    const withWorkload = (row: Stored): Stored => {
      const other = others.find(({ labels }) => labels.get("gpu_id") === row.labels.get("gpu_id"));
      if (other === undefined) return row;
      const labels = new Map([...row.labels, ...[...other.labels].filter(([label]) => WORKLOAD_LABEL.test(label))]);
      return { ...row, labels, start: lineOf({ ...row, labels, value: "" }) };
    };
    return [atMs, rows.map(withWorkload)];
  });
}

/**
 * An hour's moments and the first after it, with each metric at most once in `MIN_STEP_MS`. Samples of two replicas are
 * then too far apart for a counter to seem to fall, and either replica fills the other's gaps.
 */
export function thinned(moments: readonly Moment[], endMs: number): Moment[] {
  const after = moments.find(([atMs]) => atMs > endMs);
  const lastMs = after === undefined ? endMs : Math.min(endMs, after[0] - MIN_STEP_MS);
  const nextMs = new Map<string, number>();
  const within = moments.filter(([atMs, rows]) => {
    if (atMs <= endMs - HOUR_SEC * 1000 || atMs > lastMs) return false;
    if (rows.every(({ name }) => atMs < (nextMs.get(name) ?? 0))) return false;
    for (const { name } of rows) nextMs.set(name, atMs + MIN_STEP_MS);
    return true;
  });
  return after === undefined ? within : [...within, after];
}

/** The values 0 and 1 of row remapping. Any other value is a blank of DCGM, and says nothing. */
const isRemapValue = ([, value]: readonly [number, string]) => value === "0" || value === "1";
const remapRows = (rows: readonly Row[]) =>
  rows.filter(({ metric }) => REMAP_METRICS.includes(metric["__name__"] ?? ""));

export const isRemapRead = (rows: readonly Row[]) => remapRows(rows).some(({ values }) => values?.some(isRemapValue));

/**
 * Tells whether row remapping had failed at a time. Undefined if it never had. A failure does not heal, so it lasts until
 * the metric shows 0, also one from before these samples.
 */
export function remapFailureIn(rows: readonly Row[], hadFailed: boolean): ((atMs: number) => boolean) | undefined {
  const own = remapRows(rows);
  if (!hadFailed && !own.some(({ values }) => values?.some((sample) => sample[1] === "1"))) return undefined;
  const samples = own.flatMap(({ values = [] }) => values.filter(isRemapValue)).sort(([a], [b]) => b - a);
  return (atMs) => {
    const newest = samples.find(([sec]) => sec <= atMs / 1000);
    return newest === undefined ? hadFailed : newest[1] === "1";
  };
}
