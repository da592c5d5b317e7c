import { LRUCache } from "lru-cache";

import { PODS } from "../protocol/telemetry/gpuLabels.ts";
import { ownPodLabels, podKeysOf } from "../protocol/telemetry/ownPods.ts";

type Labels = ReadonlyMap<string, string>;

/** What remote write has said of scrape targets. Their `up` series name no host, and can come in any message. */
export interface Targets {
  sawUp(labels: Labels): void;
  /** Notes a host's row, and returns those of its labels that name no workload. */
  sawRow(hostname: string, labels: Labels): readonly string[];
  /** The hosts whose rows came without `up`. Any pod in these rows may be the exporter's, so it does not count. */
  hostsWithoutUp(): string[];
}

/** The series are those of a whole cluster, whose pods come and go. */
const LIMITS = { maxSize: 32 << 20, ttl: 3_600_000 };
const POD_LABELS = PODS.map(([label]) => label);

export function openTargets(): Targets {
  const ups = new LRUCache<string, true>({ ...LIMITS, sizeCalculation: (_, key) => key.length });
  const instanceOf = (labels: Labels) => `instance ${labels.get("instance") ?? ""}`;
  /** A pod's own label can replace `instance`, so a host keeps the one whose `up` is known. */
  const instances = new Map<string, string>();
  return {
    sawUp(labels) {
      ups.set(instanceOf(labels), true);
      for (const { key } of podKeysOf((label) => labels.get(label))) ups.set(key, true);
    },

    sawRow(hostname, labels) {
      const known = [instanceOf(labels), instances.get(hostname) ?? ""].find((instance) => ups.has(instance));
      instances.set(hostname, known ?? instanceOf(labels));
      return known === undefined ? POD_LABELS : ownPodLabels((label) => labels.get(label), ups);
    },

    hostsWithoutUp: () => [...instances].flatMap(([hostname, instance]) => (ups.has(instance) ? [] : hostname)),
  };
}
