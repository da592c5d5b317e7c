import { newNodeState } from "../../../server/agent/node.ts";
import { openSpool } from "../../../server/agent/spool.ts";
import { measureHour, type Store } from "../../../server/monitor/measuring.ts";
import { ZERO_BYTES32 } from "../../../server/protocol/bytes.ts";
import { gpuTimeOf } from "../../../server/protocol/telemetry/gpuTime.ts";
import { checkDevice } from "../../../server/protocol/telemetry/rules.ts";
import { isProfiled } from "../../../server/readmodel/collateral/use.ts";
import { newFolder } from "../agent/bench.ts";
import type { WrittenSeries } from "../agent/remoteWriteBench.ts";
import { at, gpu } from "../collateral/toldRecord.ts";

// Three hours of generated hosts for a real Prometheus, scraped every minute, and what a monitor signs for them.

export const FIRST_HOUR = "01-31T21:00Z";
const START_AT = at(FIRST_HOUR);
const MINUTES = Array.from({ length: 185 }, (_, place) => place - 2);

/** The name of each metric for NVIDIA and for AMD, and the factor to AMD's unit. */
const METRICS = {
  energy: ["DCGM_FI_DEV_TOTAL_ENERGY_CONSUMPTION", "amd_gpu_energy_consumed", 1000],
  power: ["DCGM_FI_DEV_POWER_USAGE", "amd_gpu_package_power", 1],
  activity: ["DCGM_FI_PROF_GR_ENGINE_ACTIVE", "amd_gpu_gfx_activity", 100],
  degrees: ["DCGM_FI_DEV_GPU_TEMP", "amd_gpu_junction_temperature", 1],
  remap: ["DCGM_FI_DEV_ROW_REMAP_FAILURE", undefined, 1],
  smiWatts: ["nvidia_smi_power_draw_watts", undefined, 1],
} as const;
export type Metric = keyof typeof METRICS;
export type Values = { [Name in Metric]?: number | undefined };
export type Course = (minute: number) => Values;

export const busy: Course = (minute) => ({ energy: 9e11 + minute * 3e7, power: 500, activity: 0.8, remap: 0 });
export const idle: Course = (minute) => ({ energy: 9e11 + minute * 4.2e6, power: 70, activity: 0, remap: 0 });
/** A temperature that changes every twenty minutes. */
export const degreesAt = (minute: number) => 30 + (Math.floor((minute + 25) / 20) % 2);

export interface StoredHost {
  /** Each GPU's course, by its number. */
  readonly gpus: Readonly<Record<number, Course>>;
  /** The value of its exporter's `up`; 1 by default. */
  readonly upAt?: (minute: number) => number | undefined;
  readonly job?: string;
  /** With this, the host has AMD's exporter. */
  readonly serialAt?: (minute: number, number: number) => string;
  readonly labelsAt?: (minute: number) => Record<string, string>;
}

const numbersOf = ({ gpus }: StoredHost) => Object.keys(gpus).map(Number);

export function seriesOf(hosts: readonly StoredHost[]): WrittenSeries[] {
  const all = new Map<string, WrittenSeries>();
  const add = (given: Record<string, string>, value: number | undefined, minute: number) => {
    if (value === undefined) return;
    const key = Object.values(given).join();
    if (!all.has(key)) {
      const labels = Object.entries(given).filter(([, text]) => text !== "");
      all.set(key, { labels: Object.fromEntries(labels.sort(([a], [b]) => (a < b ? -1 : 1))), samples: [] });
    }
    all.get(key)!.samples.push([value, (START_AT + 60 * minute + 7) * 1000]);
  };
  for (const minute of MINUTES) {
    add({ __name__: "up", job: "prometheus" }, 1, minute);
    for (const host of hosts) {
      const { gpus, upAt = () => 1, job = "gpus", serialAt, labelsAt } = host;
      const name = `host-${numbersOf(host)[0]}`;
      const target = { job, instance: `${name}:9400`, ...labelsAt?.(minute) };
      add({ __name__: "up", ...target }, upAt(minute), minute);
      add({ __name__: "up", job: "node", instance: `${name}:9100` }, 1, minute);
      for (const number of numbersOf(host)) {
        const bare = gpu(number).slice(4).toLowerCase();
        for (const [metric, value] of Object.entries(gpus[number]!(minute))) {
          const [nvidia, amd, factor] = METRICS[metric as Metric];
          if (serialAt === undefined)
            add(
              { __name__: nvidia, ...target, ...(metric === "smiWatts" ? { uuid: bare } : { UUID: gpu(number) }) },
              value,
              minute,
            );
          else if (amd !== undefined) {
            const ids = { gpu_uuid: bare, serial_number: serialAt(minute, number), card_model: "102-G30211-0C" };
            add({ __name__: amd, ...target, ...ids }, value && value * factor, minute);
          }
        }
      }
    }
  }
  return [...all.values()];
}

/** Each GPU's three hours, by its number. The hosts' states pass through a spool's file between the hours. */
export async function signedHours(store: Store, stored: readonly StoredHost[], serials = new Map<number, string>()) {
  const folder = newFolder();
  const nameOf = (number: number) => serials.get(number) ?? gpu(number);
  const hours = new Map(stored.flatMap(numbersOf).map((number) => [number, [] as ReturnType<typeof hourOf>[]]));
  const hourOf = (row?: Awaited<ReturnType<typeof measureHour>>[number]["reading"]["devices"][number]) => ({
    ...gpuTimeOf(row),
    energyWh: row ? Math.round(Number(row.energyEndMJ - row.energyStartMJ) / 3.6e6) : 0,
    activity: row && isProfiled(row) ? Number(row.smActiveMilliSec) / Number(row.availableSec) / 1000 : null,
  });
  for (const hour of [0, 1, 2]) {
    const spool = openSpool(folder);
    const hosts = stored.map((host, place) => ({
      hostname: String(place),
      nodeId: BigInt(place),
      lotId: 1n,
      tdpW: 700n,
      deviceIndex: new Map(numbersOf(host).map((number, index) => [nameOf(number), index])),
      registeredNames: new Map(
        numbersOf(host).flatMap((number) => (serials.has(number) ? [[gpu(number), nameOf(number)]] : [])),
      ),
      state: hour === 0 ? newNodeState() : spool.stateOf(BigInt(place)),
    }));
    const measured = await measureHour(store, hosts, {
      allocation: "pod",
      maxGapSec: 150,
      epoch: BigInt(START_AT / 3600 + hour),
      domain: ZERO_BYTES32,
      olderNames: new Set([...hours.keys()].map(nameOf)),
      isImported: false,
      isLate: false,
      waitSec: 0,
    });
    const readings = new Map(measured.map(({ reading }) => [Number(reading.nodeId), reading]));
    for (const [place, host] of stored.entries()) {
      for (const [index, number] of numbersOf(host).entries()) {
        const row = readings.get(place)?.devices.find(({ deviceIndex }) => deviceIndex === index);
        if (row) checkDevice(readings.get(place)!, row, { gpuCount: 8n, tdpW: 700n }, 3600n);
        hours.get(number)!.push(hourOf(row));
      }
    }
    const states = new Map(measured.map(({ reading, state }) => [reading.nodeId, state]));
    await spool.commit({ states, readings: [], dropped: [] });
  }
  return hours;
}
