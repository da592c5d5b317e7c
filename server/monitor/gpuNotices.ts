import { hash } from "node:crypto";

import { SINGLE_TRY, apiAt } from "../base/apiClient.ts";
import type { Notice } from "../notify/notice.ts";
import type { Hex } from "../protocol/bytes.ts";
import { utcText } from "../protocol/calendar.ts";
import { someOf } from "../protocol/files/records.ts";
import { counted } from "../protocol/plural.ts";
import { gpuTimeOf, type GpuTime } from "../protocol/telemetry/gpuTime.ts";
import { identityAnchor } from "../protocol/telemetry/identity.ts";
import type { SignedReadingJson } from "../protocol/telemetry/reading.ts";
import { epochEndAt, epochStartAt } from "../protocol/units.ts";
import type { Epoch, EpochDetail } from "../schemas/api.ts";
import { schedulesIn, type Declarations } from "./declarations.ts";
import type { Ledger } from "./ledger.ts";

// Tells a lender which of its GPUs did not work in the newest observed hour, by host.

export interface ObservedHour {
  readonly epoch: bigint;
  /** By each GPU's identity anchor. */
  readonly times: ReadonlyMap<string, GpuTime>;
}

export async function newestHour({ files }: Ledger, apiUrl: string, known?: ObservedHour) {
  const api = apiAt(apiUrl, SINGLE_TRY);
  const { items } = await api.request<{ items: Epoch[] }>("GET", "v1/epochs?limit=200");
  const epoch = items.find(({ devicesReportingCount }) => devicesReportingCount !== "0")?.epoch;
  if (epoch === undefined || BigInt(epoch) === known?.epoch) return known;
  const { report } = await api.request<EpochDetail>("GET", `v1/epochs/${epoch}`);
  const times = new Map<string, GpuTime>();
  for await (const line of files.open("readings", report!.dataHash as Hex))
    for (const row of (JSON.parse(line) as Partial<SignedReadingJson>).reading?.devices ?? [])
      times.set(row.deviceId, gpuTimeOf(row));
  return { epoch: BigInt(epoch), times };
}

function faultOf({ workingSec, brokenSec, downSec, unknownSec, isRemapFailed, isFrozen }: GpuTime): string | undefined {
  if (workingSec > 0) return undefined;
  if (brokenSec > 0) return isRemapFailed ? "broken (failed row remapping)" : "broken (no power draw)";
  if (isFrozen) return "of unknown state (frozen exporter or dead GPU)";
  if (downSec > 0) return "missing";
  return unknownSec > 0 ? "of unknown state (not scraped)" : undefined;
}

/** A GPU that is excluded by hand is left out, because the lender has heard of it. */
export function gpuNotices(declared: Declarations, loanId: string, { epoch, times }: ObservedHour): Notice[] {
  const untilAt = epochEndAt(epoch);
  const schedule = schedulesIn(declared, { fromAt: untilAt, untilAt }).find((one) => one.loanId === loanId);
  const excluded = new Set(schedule?.exclusions.map(({ uuid }) => uuid));
  const gpus = schedule?.hosts.flatMap(({ name, gpus }) => gpus.map(({ uuid }) => ({ name, uuid }))) ?? [];
  const faults = Map.groupBy(gpus, ({ uuid }) =>
    excluded.has(uuid) ? undefined : faultOf(times.get(identityAnchor(uuid)) ?? gpuTimeOf()),
  );
  faults.delete(undefined);
  return [...faults].map(([fault, own]) => {
    const uuids = own.map(({ uuid }) => uuid);
    const hosts = someOf([...new Set(own.map(({ name }) => name))]);
    const what = `${own.length} of ${counted(gpus.length, "pledged GPU")} ${fault}, in ${hosts}`;
    return {
      id: `gpus/${hash("sha256", [fault, ...uuids].join()).slice(0, 16)}`,
      subject: "GpuMissing",
      severity: "warning",
      text: `The hour from ${utcText(epochStartAt(epoch))} shows ${what}: ${someOf(uuids)}. Ask the operator why.`,
      endText: `This no longer applies: ${what}.`,
      page: "",
    };
  });
}
