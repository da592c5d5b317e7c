import type { Row } from "./prometheusQuery.ts";
import { WORKLOAD_LABEL } from "./storedSamples.ts";

// What the labels of a stored series say about its host.

type Labels = Row["metric"];

/** A GPU with its newest labels, and the times of its first and last sample. */
export interface Sighting {
  readonly hostname: string;
  readonly metric: Labels;
  readonly fromMs: number;
  readonly toMs: number;
}

const HOST_LABELS = ["Hostname", "hostname", "kubernetes_node", "node", "instance"];
/** `instance` comes late, because a pod's address changes. */
const PLACE_LABELS = ["cluster", "site", "datacenter", "region", "kubernetes_node", "node", "instance", "job"];
/** An exporter that was not told its node gives its own pod as the host, or the address at which it reaches DCGM. */
const NO_HOST = /(?:dcgm|metrics)-exporter|^localhost(?:\.localdomain)?$|^127\.0\.0\.1$/;

export function hostOf(metric: Labels): string {
  const names = HOST_LABELS.flatMap((label) => metric[label]?.replace(/:\d+$/, "") ?? []);
  return names.find((name) => !NO_HOST.test(name)) ?? names[0] ?? "unnamed";
}

/**
 * Names hosts from many series. A pod can bring a label such as `Hostname` or `node` of its own. It shows in that another
 * series of the same scrape target lacks it, and agrees in the host's other labels.
 */
export function openHostNames() {
  const seen = new Set<string>();
  const textOf = (metric: Labels, labels: readonly string[]) => JSON.stringify(metric, [...labels, "instance", "job"]);
  const others = HOST_LABELS.filter((label) => label !== "instance");
  const subsets = others
    .reduce<string[][]>((all, label) => [...all, ...all.map((some) => [...some, label])], [[]])
    .sort((a, b) => a.length - b.length);
  return {
    see: (metric: Labels) => void seen.add(textOf(metric, others)),
    find(metric: Labels): string {
      if ((metric["exported_pod"] ?? metric["pod"] ?? metric["pod_name"]) === undefined) return hostOf(metric);
      const own = subsets.map((labels) => textOf(metric, labels)).find((text) => text !== "{}" && seen.has(text));
      return hostOf(own === undefined ? metric : (JSON.parse(own) as Labels));
    },
  };
}

/** The labels that say which host a series is of, and which scrape target. */
export const TARGET_LABELS = [...new Set([...HOST_LABELS, ...PLACE_LABELS])];

/** The scrape target of a series, as JSON. */
export const targetOf = (metric: Labels) => JSON.stringify(metric, TARGET_LABELS);

/** A target's labels, and the one that selects its series. Undefined if no label names a host. */
export function readTarget(target: string) {
  const labels = JSON.parse(target) as Labels;
  const label = ["instance", ...HOST_LABELS].find((one) => labels[one] !== undefined);
  return label === undefined ? undefined : { labels, label, value: labels[label]! };
}

export const slotOf = (metric: Labels) => metric["gpu"] ?? metric["gpu_id"];

/** Two GPUs in one slot at the same time are in two hosts. Their common name then gets a label in which they differ. */
export function withDistinctHosts<Gpu extends Sighting>(gpus: readonly Gpu[]): Gpu[] {
  return [...Map.groupBy(gpus, (gpu) => gpu.hostname)].flatMap(([hostname, same]) => {
    const slotted = same.filter(({ metric }) => slotOf(metric) !== undefined);
    const isClash = (a: Gpu, b: Gpu) =>
      slotOf(a.metric) === slotOf(b.metric) && a.fromMs <= b.toMs && b.fromMs <= a.toMs;
    const label = PLACE_LABELS.filter((one) => same.some(({ metric }) => metric[one] !== same[0]!.metric[one])).find(
      (one) => slotted.some((a) => slotted.some((b) => a.metric[one] !== b.metric[one] && isClash(a, b))),
    );
    if (label === undefined) return same;
    const nameOf = ({ metric }: Gpu) => (metric[label] === undefined ? hostname : `${hostname} (${metric[label]})`);
    return withDistinctHosts(same.map((gpu) => ({ ...gpu, hostname: nameOf(gpu) })));
  });
}

/** Whether a series of `up` is about a GPU's exporter. Two sites can use one address, so other labels must agree too. */
export function isTargetOf(up: Labels, gpu: Labels): boolean {
  const agrees = (label: string) =>
    label === "__name__" || WORKLOAD_LABEL.test(label) || (gpu[label] ?? up[label]) === up[label];
  const isSame = gpu["instance"] === undefined ? hostOf(up) === hostOf(gpu) : up["instance"] === gpu["instance"];
  return isSame && Object.keys(up).every(agrees);
}
