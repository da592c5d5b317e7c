import { messageOf } from "../../base/failure.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { utcText } from "../../protocol/calendar.ts";
import { counted } from "../../protocol/plural.ts";
import type { Report } from "../../protocol/telemetry/report.ts";
import { buildTree, rootOf } from "../../protocol/telemetry/tree.ts";
import { epochStartAt } from "../../protocol/units.ts";
import { filesIn } from "../files.ts";
import { findTop, storesOf, type ArchivePlace } from "./archive.ts";
import { partsOf, topKey, type Top } from "./layout.ts";
import { damaged, getChecked, unlessDamaged, type Objects } from "./objects.ts";

// Compares an archive with the reports on the chain. Oracles, backups and `rackbond archive check` share this.

/** What a report says about its reading set. */
export type ReportedSet = Pick<Report, "epoch" | "dataHash" | "readingsRoot" | "devicesReportingCount">;

const SHOWN_RANGES = 20;

/** The sets that have a top and both tables. This takes three requests for 1,000 hours, and reads no object. */
export async function listedSets(stores: readonly Objects[]): Promise<Set<Hex>> {
  const listed = new Set<Hex>();
  // Readers use the first store that has a top, so that one has the last word.
  for (const objects of stores.toReversed()) {
    const hashesIn = async (folder: string) =>
      new Set(
        (await objects.keysIn(folder)).flatMap((key) => /0x[0-9a-f]{64}(?=\.(?:json\.zst|parquet)$)/.exec(key) ?? []),
      );
    const [tops, devices, readings] = [await hashesIn("tops"), await hashesIn("devices"), await hashesIn("readings")];
    for (const hash of tops)
      if (devices.has(hash) && readings.has(hash)) listed.add(hash as Hex);
      else listed.delete(hash as Hex);
  }
  return listed;
}

/** The hours whose sets are neither among the published files nor in the archive. */
export async function lackedHours<Hour extends Pick<Report, "dataHash">>(
  place: ArchivePlace,
  hours: readonly Hour[],
): Promise<Hour[]> {
  const [files, listed] = [filesIn(place.filesFolder), await listedSets(storesOf(place))];
  const lacked: Hour[] = [];
  for (const hour of hours)
    if (!listed.has(hour.dataHash) && !(await files.has("readings", hour.dataHash))) lacked.push(hour);
  return lacked;
}

/**
 * Reads all objects of an hour, except the `known` ones. Returns undefined if the hour has no top. Throws unless the top
 * has the report's roots, and each object has the checksum that the top names.
 */
export async function readHour(
  stores: readonly Objects[],
  report: ReportedSet,
  known: ReadonlySet<string> = new Set(),
): Promise<{ top: Top; parts: Map<string, Buffer> } | undefined> {
  const found = await findTop(stores, report.dataHash);
  if (found === undefined) return undefined;
  const { objects, top } = found;
  const rootIn = (level: string) => rootOf(buildTree(Buffer.from(level, "base64")));
  if (rootIn(top.tree) !== report.readingsRoot || rootIn(top.dataTree) !== report.dataHash)
    throw damaged(objects, topKey(report.dataHash));
  const parts = new Map<string, Buffer>();
  for (const { key, sha256 } of await partsOf(objects, top))
    if (!known.has(key)) parts.set(key, await getChecked(objects, key, sha256));
  return { top, parts };
}

/** For `catch`: returns what is damaged, and throws any other error. */
export function damageOf(error: unknown): string {
  unlessDamaged(error);
  return messageOf(error);
}

/** Names hours for people, with consecutive ones as a range. */
export function hoursText(hours: readonly Pick<Report, "epoch">[]): string {
  const ranges: [first: bigint, last: bigint][] = [];
  for (const { epoch } of hours.toSorted((a, b) => Number(a.epoch - b.epoch))) {
    const range = ranges.at(-1);
    if (range?.[1] === epoch - 1n) range[1] = epoch;
    else ranges.push([epoch, epoch]);
  }
  const named = (epoch: bigint) => `${epoch} (${utcText(epochStartAt(epoch))})`;
  const shown = ranges
    .slice(0, SHOWN_RANGES)
    .map(([first, last]) => (first === last ? `epoch ${named(first)}` : `epochs ${named(first)} to ${named(last)}`));
  return `${counted(hours.length, "hour")}: ${shown.join(", ")}${ranges.length > SHOWN_RANGES ? " and later ones" : ""}`;
}
