import { existsSync } from "node:fs";

import { LRUCache } from "lru-cache";

import { replaceFileSync } from "../base/disk.ts";
import { readJsonFile } from "../base/jsonFile.ts";
import { PODS } from "../protocol/telemetry/gpuLabels.ts";
import { UP_LABELS, indexUps, namesPod, type Ups } from "../protocol/telemetry/ownPods.ts";

type Labels = ReadonlyMap<string, string>;

/** What remote write has said of scrape targets. Their `up` series name no host, and can come in any message. */
export interface Targets {
  sawUp(labels: Labels): void;
  /** Notes a host's row, and returns those of its labels that name no workload. */
  sawRow(hostname: string, labels: Labels): readonly string[];
  /** The hosts whose rows came without `up`. Any pod in these rows may be the exporter's, so it does not count. */
  hostsWithoutUp(): string[];
  /** Writes the targets to their file if they have changed. After a restart, a backlog can come before its `up`. */
  save(): void;
}

const POD_LABELS = PODS.map(([label]) => label);
/** The series are those of a whole cluster, whose pods come and go. */
const OF_UPS = { maxSize: 32 << 20, ttl: 3_600_000, ttlAutopurge: true };
const OF_HOSTS = { ttl: 600_000, ttlAutopurge: true };

export function openTargets(file?: string): Targets {
  let index: Ups | undefined;
  let isSaved = true;
  const changed = () => ([index, isSaved] = [undefined, false]);
  const ups = new LRUCache<string, Labels>({
    ...OF_UPS,
    sizeCalculation: (_, key) => key.length,
    noDisposeOnSet: true,
    dispose: changed,
  });
  const indexed = () => (index ??= indexUps([...ups.values()]));
  /** A pod's own label can replace `instance`, so a host stays known for a while by any of its rows. */
  const known = new LRUCache<string, true>(OF_HOSTS);
  const doubted = new LRUCache<string, Labels>(OF_HOSTS);

  const sawUp = (labels: Labels) => {
    const used = new Map([...labels].filter(([label]) => UP_LABELS.includes(label)));
    const key = JSON.stringify([...used]);
    if (!ups.has(key)) changed();
    ups.set(key, used);
  };
  if (file !== undefined && existsSync(file))
    for (const up of readJsonFile(file) as Record<string, string>[]) sawUp(new Map(Object.entries(up)));

  return {
    sawUp,

    sawRow(hostname, labels) {
      if (indexed().knows(labels)) known.set(hostname, true);
      if (known.has(hostname)) return indexed().ownLabels(labels);
      if (namesPod(labels)) doubted.set(hostname, labels);
      return POD_LABELS;
    },

    hostsWithoutUp: () =>
      [...doubted].flatMap(([hostname, row]) => (known.has(hostname) || indexed().knows(row) ? [] : hostname)),

    save() {
      if (file === undefined || isSaved) return;
      replaceFileSync(file, JSON.stringify([...ups.values()].map((up) => Object.fromEntries(up))));
      isSaved = true;
    },
  };
}
