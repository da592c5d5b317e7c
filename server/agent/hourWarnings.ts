import { utcText } from "../protocol/calendar.ts";
import { someOf } from "../protocol/files/records.ts";
import { counted } from "../protocol/plural.ts";
import { epochStartAt } from "../protocol/units.ts";
import type { HourDoubts } from "./node.ts";

export interface DoubtedHour extends HourDoubts {
  readonly hostname: string;
  readonly epoch: bigint;
}

/** No text has a figure of use, because a host that seals its readings logs them too. */
const TEXTS: Record<keyof HourDoubts, string> = {
  unmeasuredNames:
    "had no fresh metrics for some of the time, which counts as downtime. Check the GPUs and their exporter",
  unlabelledNames:
    "worked without a workload label, so that time is not allocated and earns no metered rent. Check that the exporter names pods or jobs and is the only one of its GPUs. If one lessee has the whole host, set the allocation to dedicated",
  ignoredNames:
    "had a workload only in series that are ignored for their lower energy counter, so that time is not allocated and earns no metered rent. Let only the exporter that names workloads show these GPUs. With MIG, check that all slices of a GPU show the same counter",
};

/** Tells the operator which closed hours may bill less than the GPUs did, in one line for each hour and cause. */
export function hourWarnings(hours: readonly DoubtedHour[]): string[] {
  return [...Map.groupBy(hours, ({ epoch }) => epoch)].flatMap(([epoch, hosts]) =>
    (["unmeasuredNames", "unlabelledNames", "ignoredNames"] as const).flatMap((cause) => {
      const own = hosts.filter((host) => host[cause].length > 0);
      if (own.length === 0) return [];
      const names = own.flatMap((host) => host[cause]);
      const gpus = `${counted(names.length, "GPU")} of ${someOf(own.map(({ hostname }) => hostname))}`;
      return `in the hour from ${utcText(epochStartAt(epoch))}, ${gpus} (${someOf(names)}) ${TEXTS[cause]}`;
    }),
  );
}
