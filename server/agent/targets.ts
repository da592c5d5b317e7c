import { existsSync } from "node:fs";

import { LRUCache } from "lru-cache";
import { Type } from "typebox";
import { Compile } from "typebox/compile";

import { replaceFileSync } from "../base/disk.ts";
import { messageOf } from "../base/failure.ts";
import { readSettingsFile } from "../base/jsonFile.ts";
import { NAMESPACE, PODS } from "../protocol/telemetry/gpuLabels.ts";
import { listUpKeys, namesPod, ownPodLabels, targetKeyOf } from "../protocol/telemetry/ownPods.ts";

type Labels = ReadonlyMap<string, string>;

/** What remote write has said of scrape targets. Their `up` series name no host, and can come in any message. */
export interface Targets {
  sawUp(labels: Labels): void;
  /** Notes a host's row, and returns those of its labels that name no workload. */
  sawRow(hostname: string, labels: Labels): readonly string[];
  /** The hosts whose rows came without `up`. Any pod in these rows may be the exporter's, so it does not count. */
  hostsWithoutUp(): string[];
  /** Writes the hosts' targets to their file if they have changed. After a restart, a backlog can come before its `up`. */
  save(): void;
}

const POD_LABELS = PODS.map(([label]) => label);
const namespaceOf = (labels: Labels) => labels.get(NAMESPACE) ?? "";
const SAVED = Compile(Type.Array(Type.Tuple([Type.String({ minLength: 1 }), Type.String()])));
/** The series are those of a whole cluster, whose pods come and go. */
const OF_UPS = { maxSize: 32 << 20, ttl: 3_600_000 };

/** A failure to read or write the file is logged and stops nothing, because the next scrape repeats what it holds. */
export function openTargets(stored?: { readonly file: string; readonly log: (line: string) => void }): Targets {
  /** The keys of `up` series, each with that of its target. */
  const ups = new LRUCache<string, string>({ ...OF_UPS, sizeCalculation: (_, key) => key.length });
  /** Each host's newest target that has an `up`. */
  const hostTargets = new Map<string, string>();
  const doubted = new LRUCache<string, string>({ ttl: 600_000, ttlAutopurge: true });
  const withFile = (work: (file: string) => void) => {
    try {
      if (stored !== undefined) work(stored.file);
    } catch (error) {
      stored?.log(`the scrape targets are not kept over a restart in ${stored.file}: ${messageOf(error)}`);
    }
  };
  withFile((file) => {
    for (const [key, target] of existsSync(file) ? readSettingsFile(file, SAVED) : []) ups.set(key, target);
  });
  let savedText = "[]";

  return {
    sawUp(labels) {
      const target = targetKeyOf(labels);
      for (const key of [...listUpKeys(labels), target + namespaceOf(labels)]) ups.set(key, target);
    },

    sawRow(hostname, labels) {
      const target = targetKeyOf(labels);
      if (ups.has(target)) {
        hostTargets.set(hostname, target);
        return ownPodLabels(labels, ups);
      }
      // A pod's own labels can replace `job` and `instance`, but it cannot be in the namespace of its host's exporter.
      const known = hostTargets.get(hostname) ?? "";
      if (ups.has(known) && namespaceOf(labels) !== "" && !ups.has(known + namespaceOf(labels))) return [];
      if (namesPod(labels)) doubted.set(hostname, target);
      return POD_LABELS;
    },

    hostsWithoutUp: () => [...doubted].flatMap(([hostname, target]) => (ups.has(target) ? [] : hostname)).sort(),

    save() {
      const own = new Set(hostTargets.values());
      const text = JSON.stringify(
        [...ups].filter(([, target]) => own.has(target)).sort(([a], [b]) => (a < b ? -1 : 1)),
      );
      if (text === "[]" || text === savedText) return;
      savedText = text;
      withFile((file) => replaceFileSync(file, text));
    },
  };
}
