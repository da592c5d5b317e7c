import type { Series } from "./exposition.ts";
import { PODS, TARGET } from "./gpuLabels.ts";

// An exporter names a pod only if that pod was given the GPU. But a Prometheus or a collector adds the labels of the
// scrape target to every row, so an idle GPU then names the exporter's pod. The target's `up` series has these labels
// alone, and is the only evidence of which pod that is: a lessee chooses the names of its own pods.

export const UP = "up";

type ValueOf = (label: string) => string | undefined;

/** Azure does not promise the same letter case in two answers. */
const keyOf = (valueOf: ValueOf, labels: readonly string[]) =>
  JSON.stringify(labels.map((label) => valueOf(label) ?? "")).toLowerCase();

/** The pods that a series names, each with its label. A lessee's pod can be a target too, so a key includes the target. */
export function podKeysOf(valueOf: ValueOf): { readonly label: string; readonly key: string }[] {
  return PODS.flatMap(([label, namespace]) =>
    (valueOf(label) ?? "") === "" ? [] : { label, key: label + keyOf(valueOf, [...TARGET, namespace, label]) },
  );
}

/** The labels of a row that name its scrape target's own pod, given the keys of the pods in `up` series. */
export function ownPodLabels(valueOf: ValueOf, upKeys: Pick<ReadonlySet<string>, "has">): string[] {
  return podKeysOf(valueOf).flatMap(({ label, key }) => (upKeys.has(key) ? label : []));
}

const valuesOf = ({ labels }: Series) => labels.get.bind(labels);

/** The series of one scrape, without the pods of their own scrape targets. */
export function withoutOwnPods(all: readonly Series[]): readonly Series[] {
  const upKeys = new Set(all.flatMap((one) => (one.name === UP ? podKeysOf(valuesOf(one)).map(({ key }) => key) : [])));
  if (upKeys.size === 0) return all;
  return all.map((series) => {
    const own = ownPodLabels(valuesOf(series), upKeys);
    return { ...series, labels: new Map([...series.labels].filter(([label]) => !own.includes(label))) };
  });
}

/** Whether a collector has passed on a row with a pod, but not the `up` series that tells whose pod that is. */
export function lacksUp(all: readonly Series[]): boolean {
  const targets = new Set(all.flatMap((one) => (one.name === UP ? keyOf(valuesOf(one), TARGET) : [])));
  return all.some(
    (one) =>
      TARGET.every((label) => one.labels.has(label)) &&
      podKeysOf(valuesOf(one)).length > 0 &&
      !targets.has(keyOf(valuesOf(one), TARGET)),
  );
}
