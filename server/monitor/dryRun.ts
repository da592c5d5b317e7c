import { boardNameOf, newNodeState } from "../agent/node.ts";
import type { FoundGpu, Prometheus } from "../agent/prometheus.ts";
import { messageOf } from "../base/failure.ts";
import { ZERO_BYTES32 } from "../protocol/bytes.ts";
import { utcText } from "../protocol/calendar.ts";
import { counted } from "../protocol/plural.ts";
import { HOUR_SEC } from "../protocol/seconds.ts";
import { availabilityBpsOf } from "../protocol/telemetry/availability.ts";
import { gpuTimeOf, type GpuTime } from "../protocol/telemetry/gpuTime.ts";
import { FLAG_SM_UNKNOWN } from "../protocol/telemetry/reading.ts";
import { WITHOUT_UP } from "../protocol/telemetry/ownPods.ts";
import { epochStartAt } from "../protocol/units.ts";
import { percentDownText } from "../wording/ratios.ts";
import { hostsAt, type Declarations } from "./declarations.ts";
import { foundWith } from "./fleet.ts";
import type { Host } from "./folder.ts";
import { dueEpoch, measureHour, type Measuring, type Store } from "./measuring.ts";

const SHOWN_COUNT = 20;
const FAULTS: Record<string, (time: GpuTime) => boolean> = {
  "Row remapping has failed, which counts as broken": (time) => time.isRemapFailed,
  "No power is drawn, which counts as broken": (time) => time.brokenSec > 0 && !time.isRemapFailed,
  "The exporter repeats old values, because it is frozen or the GPU is dead, which counts as unknown": (time) =>
    time.isFrozen,
  "Prometheus did not scrape the exporter, which counts as unknown": (time) =>
    !time.isFrozen && time.unknownSec > HOUR_SEC / 2,
  "Neither power nor energy can be read for a part of the time": (time) => time.isEnergyPartial === true,
};

/** The GPUs that should be there, besides those that the last hour shows. */
export interface Expected {
  /** The hosts of the record, or of the list if there is no record yet. */
  readonly hosts: readonly Host[];
  /** GPUs that the last day shows, and that the monitor has never known. */
  readonly strays: readonly { readonly hostname: string }[];
}

export function expectedOf(
  fleet: readonly Host[],
  declared: Declarations | undefined,
  found: readonly FoundGpu[],
  ofDay: Awaited<ReturnType<Prometheus["seenInDay"]>>,
): Expected {
  const known = new Set([
    "",
    ...[...fleet, ...(declared?.hosts ?? [])].flatMap(({ uuids }) => uuids),
    ...fleet.flatMap(({ aliases = {} }) => Object.keys(aliases)),
    ...found.flatMap(({ uuid, otherIds = [] }) => [uuid, ...otherIds].map((id) => boardNameOf(id, {}))),
  ]);
  const strays = ofDay.filter(({ names }) => names.length > 0 && !names.some((name) => known.has(name)));
  const recorded = declared?.hosts.length ? hostsAt(declared) : undefined;
  return {
    hosts: fleet.filter(({ id }) => recorded?.has(id) ?? true),
    strays: [...new Map(strays.map((gpu) => [gpu.names.at(-1), gpu])).values()],
  };
}

/** Measures the last whole hour as the monitor would, and explains by host what falls short. It signs nothing. */
export async function dryRunLines(
  prometheus: Store & Pick<Prometheus, "hostsWithoutUp">,
  settings: Pick<Measuring, "allocation" | "maxGapSec">,
  found: readonly FoundGpu[],
  expected: Expected,
  epoch = dueEpoch(settings),
): Promise<string[]> {
  const hour = `hour from ${utcText(epochStartAt(epoch))}`;
  const lead = `Availability that would be signed for the ${hour}`;
  const present = new Set(found.map(({ uuid }) => uuid));
  const silent = expected.hosts.flatMap(({ uuids, hostname }) =>
    uuids.flatMap((uuid) => (present.has(uuid) ? [] : { uuid, hostname })),
  );
  const knownAs = Map.groupBy(expected.hosts, ({ hostname }) => hostname);
  const hosts = [...Map.groupBy([...found, ...silent], ({ hostname }) => hostname)].map(([hostname, gpus], place) => {
    const deviceIndex = new Map(gpus.map(({ uuid }, index) => [uuid, index]));
    const rows = knownAs.get(hostname) ?? [];
    const aliases = Object.fromEntries(rows.flatMap((row) => Object.entries(row.aliases ?? {})));
    const known = foundWith({ targets: rows.flatMap(({ targets = [] }) => targets), aliases });
    return { hostname, nodeId: BigInt(place), lotId: 0n, deviceIndex, ...known, state: newNodeState() };
  });
  const olderNames = new Set(expected.hosts.flatMap(({ uuids }) => uuids));
  const first = { domain: ZERO_BYTES32, olderNames, isImported: false, isLate: false, waitSec: 0 };
  const measured = await measureHour(prometheus, hosts, { ...settings, ...first, epoch }).catch(messageOf);
  const unseen = [
    ...byHost("Listed, but not seen in the last hour", silent),
    ...byHost("Seen in the last day, but not in the last hour, and so not listed", expected.strays),
  ].map((text) => `  ${text}`);
  if (unseen.length > 0)
    unseen.push("  A GPU that is passed through to a tenant's virtual machine needs an exporter in that machine.");
  if (typeof measured === "string") return [`${lead}: unknown. ${measured}.`, ...unseen];
  const readings = new Map(measured.map(({ reading }) => [reading.nodeId, reading]));
  const gpus = (measured.length === 0 ? [] : hosts).flatMap(({ hostname, nodeId, deviceIndex }) =>
    [...deviceIndex].map(([uuid, index]) => {
      const row = readings.get(nodeId)?.devices.find((one) => one.deviceIndex === index);
      return { ...row, ...gpuTimeOf(row), uuid, hostname };
    }),
  );
  const answering = gpus.filter(({ uuid }) => present.has(uuid));
  const gapped = [...Map.groupBy(answering, ({ hostname }) => hostname)].flatMap(([hostname, own]) =>
    own.some(({ downSec }) => downSec > 0) ? `${hostname} (${availabilityText(own)})` : [],
  );
  // A dry run knows nothing of the hour before, so the time up to each GPU's first sample is always unknown.
  const holes = gpus.filter(({ unknownSec }) => unknownSec > settings.maxGapSec);
  const unknownSec = holes.reduce((sum, gpu) => sum + gpu.unknownSec, expected.strays.length * HOUR_SEC);
  const gpuCount = gpus.length + expected.strays.length;
  const unknown = gpus.length === 0 ? 0 : unknownSec / (gpuCount * HOUR_SEC);
  const lines = [
    unknown === 0
      ? `${lead}: ${availabilityText(gpus)}.`
      : `In the ${hour}, ${(100 * unknown).toFixed(1)} % of the time of ${counted(gpuCount, "GPU")} is unknown. Availability in the rest: ${availabilityText(gpus)}.`,
    ...unseen,
    ...Object.entries(FAULTS).flatMap(([text, has]) => byHost(`  ${text}`, gpus.filter(has))),
  ];
  const unlabelled = new Set(measured.flatMap(({ unlabelledNames }) => unlabelledNames));
  if (unlabelled.size > 0)
    lines.push(
      ...byHost(
        "  Busy without a workload label, which counts as not allocated",
        gpus.filter(({ uuid }) => unlabelled.has(uuid)),
      ),
      "  Let the exporter name pods or jobs. If one lessee has the whole host, give --allocation dedicated. Availability and value do not depend on allocation.",
    );
  const withoutUp = settings.allocation === "dedicated" ? [] : prometheus.hostsWithoutUp();
  if (withoutUp.length > 0) lines.push(`  On ${hostsText(withoutUp)}, ${WITHOUT_UP}. Let the store keep \`up\`.`);
  if (gapped.length > 0)
    lines.push(
      `  Gaps of over ${settings.maxGapSec} seconds between scrapes count as downtime: ${hostsText(gapped)}. If these hosts were running, scrape each exporter directly instead of through a Service or load balancer, or raise --max-gap-sec.`,
    );
  if (gpus.some((gpu) => gpu.smActiveMilliSec === 0n && (gpu.flagsBitmap! & FLAG_SM_UNKNOWN) !== 0))
    lines.push(
      "  Where activity is absent, enable DCGM_FI_PROF_GR_ENGINE_ACTIVE or AMD's gpu_gfx_activity in the exporter. DCGM_FI_DEV_GPU_UTIL is not used, since it only shows that some kernel ran. Availability and value do not depend on activity.",
    );
  return lines;
}

function availabilityText(times: readonly GpuTime[]): string {
  const workingSec = times.reduce((sum, time) => sum + time.workingSec, 0);
  const knownSec = times.reduce((sum, time) => sum + time.downSec + time.brokenSec, workingSec);
  const bps = availabilityBpsOf({ availableGpuSec: BigInt(workingSec), owedGpuSec: BigInt(knownSec) });
  return bps === null ? "unknown, since no GPU was measured then" : percentDownText(bps, 2, " %");
}

/** No name is shortened, since those of a cluster often differ only at their ends. */
const hostsText = (hosts: readonly string[]) =>
  hosts.slice(0, SHOWN_COUNT).join(", ") +
  (hosts.length > SHOWN_COUNT ? ` and ${hosts.length - SHOWN_COUNT} more` : "");

/** A sentence that names the hosts of some GPUs, if there are any. */
function byHost(lead: string, gpus: readonly { readonly hostname: string }[]): string[] {
  const hosts = [...Map.groupBy(gpus, ({ hostname }) => hostname)];
  const named = hosts.map(([hostname, own]) => `${counted(own.length, "GPU")} of ${hostname}`);
  return named.length === 0 ? [] : [`${lead}: ${hostsText(named)}.`];
}
