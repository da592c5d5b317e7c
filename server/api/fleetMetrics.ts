import { LRUCache } from "lru-cache";
import { Counter, Gauge, Registry } from "prom-client";

import { ALERT_KINDS } from "../schemas/registry.ts";
import type { Hex } from "../protocol/bytes.ts";
import { unpackMeter } from "../protocol/telemetry/meter.ts";
import type { Sources } from "../readmodel/readmodel.ts";

// The metrics of lots and their nodes, for Prometheus (docs/monitoring).

const MAX_LOT_COUNT = 2_000;
const MAX_UNKNOWN_COUNT = 1_000;
const KEPT_MS = 10_000;

/** The counters of a lot's meter that are shown, each with its name and what it counts. */
const COUNTERS = [
  ["availableGpuSec", "available_gpu_seconds", "time that the lot's GPUs were available"],
  ["allocatedGpuSec", "allocated_gpu_seconds", "time that the lot's GPUs were allocated to a workload"],
  ["smActiveGpuSec", "sm_active_gpu_seconds", "time that the lot's GPUs computed"],
  ["curtailedGpuSec", "curtailed_gpu_seconds", "time that the lot's GPUs were curtailed"],
  ["itEnergyWh", "it_energy_watt_hours", "energy of the lot's hosts"],
  ["facilityEnergyWh", "facility_energy_watt_hours", "energy of the lot at the site's meter"],
] as const;

/** Returns the function that makes the text for one operator's lots, or else for all attested lots. */
export function fleetMetrics(
  sources: Pick<Sources, "lots" | "epoch" | "standing" | "alerts" | "nodes">,
): (operator: string | undefined) => Promise<string> {
  const measure = async (operator: string | undefined): Promise<string> => {
    const registry = new Registry();
    const family = (name: string, help: string, labelNames = ["lot"]) => ({
      name: `rackbond_${name}`,
      help,
      labelNames,
      registers: [registry],
    });
    const gauge = (...named: Parameters<typeof family>) => new Gauge(family(...named));
    const gpus = gauge("lot_gpus", "GPUs that the lot is registered with");
    const reporting = gauge("lot_reporting_gpus", "GPUs of the lot that are in the newest report");
    const evidence = gauge("lot_evidence_class", "evidence class of the lot, 0 to 4");
    const counters = COUNTERS.map(
      ([field, name, help]) => [field, new Counter(family(`lot_${name}_total`, help))] as const,
    );
    const alerts = gauge("alerts", "what needs attention, by kind, as in /v1/alerts", ["kind"]);
    const missing = gauge("node_missing", "1 for a node without a reading in the newest report", ["lot", "node"]);
    const unknown = gauge("lot_unknown_nodes", "nodes of the lot of which this server cannot tell whether they report");

    // Anyone can register lots, so those of strangers count only once they are attested.
    const filter = { operator, isRetired: false, isCounted: true, evidenceClass: operator === undefined ? 1 : 0 };
    const { lastEpoch } = await sources.standing();
    const report = lastEpoch === null ? undefined : (await sources.epoch(lastEpoch))?.report;
    const words = new Map(report?.meters.map((one) => [one.lotId, one]));
    const lots = await sources.lots({ limit: MAX_LOT_COUNT }, filter);
    for (const { lotId: lot, gpuCount, evidenceClass } of lots) {
      gpus.set({ lot }, gpuCount);
      evidence.set({ lot }, evidenceClass);
      const packed = words.get(lot) as Record<"timeWord" | "energyWord" | "resourceWord", Hex> | undefined;
      const meter = packed && unpackMeter(packed);
      reporting.set({ lot }, Number(meter?.reportingCount ?? 0));
      if (meter !== undefined) for (const [field, counter] of counters) counter.inc({ lot }, Number(meter[field]));
    }
    const shown = new Set<string | null>([null, ...lots.map(({ lotId }) => lotId)]);
    for (const kind of ALERT_KINDS) alerts.set({ kind }, 0);
    for (const { kind, lotId, nodeId } of await sources.alerts({ operator })) {
      if (!shown.has(lotId)) continue;
      alerts.inc({ kind });
      if (kind === "MissingNode") missing.set({ lot: lotId ?? "", node: nodeId ?? "" }, 1);
    }
    for (const { lotId } of await sources.nodes({ limit: MAX_UNKNOWN_COUNT }, { operator, isUnknown: true }))
      if (lotId !== null && shown.has(lotId)) unknown.inc({ lot: lotId });
    return await registry.metrics();
  };
  const kept = new LRUCache<string, string>({ max: 64, ttl: KEPT_MS, fetchMethod: (key) => measure(key || undefined) });
  return (operator) => kept.forceFetch(operator ?? "");
}
