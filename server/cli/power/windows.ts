import { accessSync, constants } from "node:fs";
import { dirname } from "node:path";

import type { Programmes } from "../../actions/power/book.ts";
import { readWindows } from "../../agent/commitments.ts";
import { replaceFileSync } from "../../base/disk.ts";
import { Failure, codeOf } from "../../base/failure.ts";
import { claimsOf, hoursOf, type Series } from "../../protocol/compute/book.ts";
import { windowsText, type CommittedWindow } from "../../protocol/power/windows.ts";
import { DAY_SEC, EPOCH_SEC, epochOf } from "../../protocol/units.ts";

/** An agent that was away still closes hours that are some days old. */
const KEPT_SEC = 7n * DAY_SEC;

/** Refuses a file that `writeWindows` could not renew, so that this is known before a lot is committed. */
export function checkWindows(file: string): void {
  readWindows(file);
  try {
    accessSync(dirname(file), constants.W_OK);
  } catch (error) {
    throw new Failure("Config_Windows", `cannot write ${file} (${codeOf(error)}); name another file with --windows`);
  }
}

/**
 * Writes the hours in which these lots are committed to use less power, and keeps those of other lots. Mining is left
 * out, because it pays only for GPUs that stay available. Agents run as another user, so everybody may read the file.
 */
export function writeWindows(
  { commitments, nowAt }: Programmes,
  series: readonly Series[],
  file: string,
  lotIds: readonly bigint[],
): CommittedWindow[] {
  const own = commitments
    .filter(({ kind, state, lotId }) => kind !== "Mining" && state !== "Withdrawn" && lotIds.includes(BigInt(lotId)))
    .map((one) => ({ lotId: BigInt(one.lotId), ...epochsOf(one), firmDevices: firmDevicesOf(series, one) }));
  const others = readWindows(file).filter(({ lotId }) => !lotIds.includes(lotId));
  const windows = [...others, ...own].filter(({ endEpoch }) => endEpoch > epochOf(nowAt - KEPT_SEC));
  replaceFileSync(file, windowsText(windows), 0o644);
  return windows;
}

/**
 * The devices that an agent must not report as curtailed, because their buyers would be refunded for idle time. A whole
 * series counts, since devices are named late. It can sell no more of these hours once they are committed.
 */
function firmDevicesOf(all: readonly Series[], { lotId, fromAt, untilAt }: Programmes["commitments"][number]) {
  const overlaps = (hours: Record<"fromAt" | "untilAt", bigint>) =>
    hours.fromAt < BigInt(untilAt) && BigInt(fromAt) < hours.untilAt;
  const ranges = all
    .filter(({ terms }) => terms.lotId === BigInt(lotId) && terms.service.flexibilityBps === 0n)
    .filter(({ terms, endAt }) => overlaps({ fromAt: terms.fromAt, untilAt: endAt }))
    .filter(
      (series) =>
        series.isAuctionOpen ||
        [...claimsOf(series), ...series.stopped.values()].some(({ rightId }) => overlaps(hoursOf(series, rightId))),
    )
    .map(({ terms }) => [Number(terms.firstDeviceIndex), Number(terms.firstDeviceIndex + terms.gpuCount) - 1] as const);
  return ranges.length === 0 ? undefined : ranges;
}

/** The hours of a commitment or an event. */
export function epochsOf({ fromAt, untilAt }: { readonly fromAt: string; readonly untilAt: string }) {
  return { startEpoch: BigInt(fromAt) / EPOCH_SEC, endEpoch: BigInt(untilAt) / EPOCH_SEC };
}
