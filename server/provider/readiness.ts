import type { BookAt } from "../chain/computeBook.ts";
import type { Series } from "../protocol/compute/book.ts";
import { AHEAD_HOUR_COUNT } from "../protocol/compute/sale.ts";
import { HOUR_SEC } from "../protocol/units.ts";
import type { Health } from "./hosts.ts";
import type { Host } from "./settings.ts";

// Which series can take a buyer. The market may give a buyer any host that is not marked, so all of those count.

export interface Readiness {
  readonly series: Series;
  readonly isReady: boolean;
  /** A host for which sales must be paused. */
  readonly broken: Host | undefined;
}

/** The first device of each host of a hosted series. */
export function firstDevicesIn({ terms, hosting }: Series): number[] {
  const gpuCount = Number(hosting!.hostGpuCount);
  const length = Number(terms.gpuCount) / gpuCount;
  return Array.from({ length }, (_, at) => Number(terms.firstDeviceIndex) + at * gpuCount);
}

/** Judges the hosted series of these hosts' lots that have hours in the spot sale. */
export function readinessOf(
  { book, nowAt }: Pick<BookAt, "book" | "nowAt">,
  hosts: readonly Host[],
  healthOf: (host: Host) => Health,
): Readiness[] {
  const lots = new Set(hosts.map(({ lot }) => BigInt(lot)));
  const listed = new Map(hosts.map((host) => [`${host.lot} ${host.firstDevice} ${host.gpus}`, host]));
  const lastAt = nowAt + BigInt(AHEAD_HOUR_COUNT) * HOUR_SEC;
  return [...book.series.values()].flatMap((series) => {
    const { terms, hosting, endAt, markedIndexes } = series;
    if (hosting === undefined || !lots.has(terms.lotId) || endAt <= nowAt || terms.fromAt > lastAt) return [];
    const sold = firstDevicesIn(series)
      .filter((first) => markedIndexes?.has(BigInt(first)) !== true)
      .map((first) => listed.get(`${terms.lotId} ${first} ${hosting.hostGpuCount}`));
    const healths = sold.map((host) => (host === undefined ? "unchecked" : healthOf(host)));
    // What one buyer can cause must not stop the sales of the other hosts.
    const isReady = healths.includes("good") && healths.every((health) => health === "good" || health === "stuck");
    return [{ series, isReady, broken: sold[healths.indexOf("broken")] }];
  });
}
