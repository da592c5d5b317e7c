import type { Series } from "./exposition.ts";
import { PODS, TARGET } from "./gpuLabels.ts";

// An exporter names a pod only if that pod was given the GPU. But a Prometheus or a collector adds the labels of the
// scrape target to every row, so an idle GPU then names the exporter's pod. The target's `up` series has these labels
// alone, and is the only evidence of which pod that is: a lessee chooses the names of its own pods.

export const UP = "up";
/** The labels of `up` that are used. */
export const UP_LABELS = [...TARGET, ...PODS.flat()];

type Labels = ReadonlyMap<string, string>;

/** What `listUpKeys` gave for some `up` series. */
export type UpKeys = Pick<ReadonlySet<string>, "has">;

/** Azure does not promise the same letter case in two answers. */
const keyOf = (values: readonly (string | undefined)[]) => JSON.stringify(values.map((one) => one ?? "")).toLowerCase();

/** The scrape target of a series. Both labels count, because a lessee's pod can be a target of the same job or node. */
export const targetKeyOf = (labels: Labels) => keyOf(TARGET.map((label) => labels.get(label)));

const podKeyOf = (labels: Labels, label: string, namespace: string | undefined) =>
  targetKeyOf(labels) + keyOf([label, labels.get(label), namespace]);

const podsIn = (labels: Labels) => PODS.filter(([label]) => (labels.get(label) ?? "") !== "");

export const namesPod = (row: Labels) => podsIn(row).length > 0;

/** The keys of a target and of its pod. A workload's row always has a namespace, so a row without one agrees with any. */
export function listUpKeys(up: Labels): string[] {
  const pods = podsIn(up).flatMap(([label, namespace]) =>
    [up.get(namespace), ""].map((one) => podKeyOf(up, label, one)),
  );
  return [targetKeyOf(up), ...pods];
}

/** The labels of a row that name its scrape target's own pod. */
export function ownPodLabels(row: Labels, ups: UpKeys): string[] {
  return podsIn(row).flatMap(([label, namespace]) => (ups.has(podKeyOf(row, label, row.get(namespace))) ? label : []));
}

/**
 * Whether a Prometheus or a collector has passed on a host's rows with pods, but not the `up` that tells whose pods these
 * are. A pod's own labels can replace those of the target, so one row with an `up` is enough.
 */
export function lacksUp(rows: readonly Labels[], ups: UpKeys): boolean {
  const isCollected = (row: Labels) => namesPod(row) && TARGET.every((label) => row.has(label));
  return rows.some(isCollected) && !rows.some((row) => ups.has(targetKeyOf(row)));
}

const upKeysIn = (all: readonly Series[]) =>
  new Set(all.flatMap(({ name, labels }) => (name === UP ? listUpKeys(labels) : [])));

/** The same for the series of one scrape. */
export function scrapeLacksUp(all: readonly Series[]): boolean {
  const rows = all.flatMap(({ name, labels }) => (name === UP ? [] : [labels]));
  return lacksUp(rows, upKeysIn(all));
}

/** The series of one scrape, without the pods of their own scrape targets. */
export function withoutOwnPods(all: readonly Series[]): readonly Series[] {
  const ups = upKeysIn(all);
  if (ups.size === 0) return all;
  return all.map((series) => {
    const own = ownPodLabels(series.labels, ups);
    return { ...series, labels: new Map([...series.labels].filter(([label]) => !own.includes(label))) };
  });
}

/** What a host without `up` means, wherever its pods count. */
export const WITHOUT_UP =
  "pods are named without an `up` series of the same job and instance, so the exporter's own pod counts as a workload";
