import type { Series } from "./exposition.ts";
import { PODS, TARGET } from "./gpuLabels.ts";

// An exporter names a pod only if that pod was given the GPU. But a Prometheus or a collector adds the labels of the
// scrape target to every row, so an idle GPU then names the exporter's pod. The target's `up` series has these labels
// alone, and is the only evidence of which pod that is: a lessee chooses the names of its own pods.

export const UP = "up";
/** The labels of `up` that are used. */
export const UP_LABELS = [...TARGET, ...PODS.flat()];

type Labels = ReadonlyMap<string, string>;

/** What some `up` series say of the rows of GPUs. */
export interface Ups {
  /** The labels of a row that name its scrape target's own pod. */
  ownLabels(row: Labels): string[];
  /** Whether the `up` of a row's target is among them. */
  knows(row: Labels): boolean;
}

/** Azure does not promise the same letter case in two answers. */
const valueIn = (labels: Labels, label: string) => labels.get(label)?.toLowerCase() ?? "";

export const namesPod = (row: Labels) => PODS.some(([label]) => valueIn(row, label) !== "");

export function indexUps(all: readonly Labels[]): Ups {
  const byInstance = Map.groupBy(all, (up) => valueIn(up, "instance"));
  const pods = PODS.map(([label, namespace]) => ({
    label,
    namespace,
    ups: Map.groupBy(all, (up) => valueIn(up, label)),
  }));
  const ownLabels = (row: Labels) =>
    pods.flatMap(({ label, namespace, ups }) => {
      const named = valueIn(row, label) === "" ? undefined : ups.get(valueIn(row, label));
      if (named === undefined) return [];
      const agreesIn = (up: Labels) => (one: string) => valueIn(up, one) === valueIn(row, one);
      // A lessee's pod can be a target too, even of the same job. But relabelling may have changed the `job` or the
      // `instance` of a row, and never changes `up`. So one of them is enough if no target has both.
      const isExact = byInstance.get(valueIn(row, "instance"))?.some((up) => TARGET.every(agreesIn(up))) === true;
      const isOwn = (up: Labels) =>
        (isExact ? TARGET.every(agreesIn(up)) : TARGET.some(agreesIn(up))) &&
        (valueIn(row, namespace) === "" || agreesIn(up)(namespace));
      return named.some(isOwn) ? label : [];
    });
  return { ownLabels, knows: (row) => byInstance.has(valueIn(row, "instance")) || ownLabels(row).length > 0 };
}

/**
 * Whether a Prometheus or a collector has passed on a host's rows with pods, but not the `up` that tells whose pods these
 * are. A pod's own label can replace `instance`, so one row with an `up` is enough.
 */
export function lacksUp(rows: readonly Labels[], ups: Ups): boolean {
  return (
    rows.some((row) => namesPod(row) && TARGET.every((label) => row.has(label))) && !rows.some((row) => ups.knows(row))
  );
}

const labelsOf = (all: readonly Series[], isUp: boolean) =>
  all.flatMap(({ name, labels }) => ((name === UP) === isUp ? [labels] : []));

/** The same for the series of one scrape. */
export const scrapeLacksUp = (all: readonly Series[]) => lacksUp(labelsOf(all, false), indexUps(labelsOf(all, true)));

/** The series of one scrape, without the pods of their own scrape targets. */
export function withoutOwnPods(all: readonly Series[]): readonly Series[] {
  if (all.every(({ name }) => name !== UP)) return all;
  const ups = indexUps(labelsOf(all, true));
  return all.map((series) => {
    const own = ups.ownLabels(series.labels);
    return { ...series, labels: new Map([...series.labels].filter(([label]) => !own.includes(label))) };
  });
}

/** What a host without `up` means, wherever its pods count. */
export const WITHOUT_UP = "pods are named without the metric `up`, so the exporter's own pod counts as a workload";
