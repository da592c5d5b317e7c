import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { replaceFileSync } from "../../server/base/disk.ts";
import { pagesOf } from "../../server/base/pages.ts";
import { launch, type Running } from "../../world/launch.ts";
import { PROGRAM } from "./commands.ts";
import { startMetricsServer } from "./prometheus.ts";

// Generated GPUs in Debian's Prometheus, and `rackbond monitor` as processes whose clock the test sets.

export const [H100, L40S] = ["NVIDIA H100 80GB HBM3", "NVIDIA L40S"];

export interface Gpu {
  readonly index: number;
  readonly hostname: string;
  readonly model: string;
}

export const uuidOf = (index: number) => `GPU-${index.toString(16).padStart(8, "0")}-aaaa-4bbb-8ccc-0123456789ab`;

/** Two hosts of eight H100, and two of four L40S. */
export const smallFleet = (): Gpu[] =>
  Array.from({ length: 24 }, (_, index) =>
    index < 16
      ? { index, hostname: `train-${index >> 3}`, model: H100 }
      : { index, hostname: `infer-${(index - 16) >> 2}`, model: L40S },
  );

/** A GPU's load follows the day, and its energy counter is the integral of its power. */
function seriesOf({ index, hostname, model }: Gpu, times: readonly number[]) {
  const [watts, pace] = [model === H100 ? 700 : 350, (2 * Math.PI) / 86_400];
  const loadAt = (at: number) => 0.6 + 0.3 * Math.sin(pace * at + index / 20);
  const metrics: Record<string, (at: number) => number> = {
    DCGM_FI_DEV_POWER_USAGE: (at) => Math.round(1000 * watts * loadAt(at)) / 1000,
    DCGM_FI_DEV_TOTAL_ENERGY_CONSUMPTION: (at) =>
      Math.round(1000 * watts * (0.6 * (at - 1.7e9) - (0.3 / pace) * Math.cos(pace * at + index / 20))),
    DCGM_FI_DEV_GPU_UTIL: (at) => Math.round(100 * loadAt(at)),
    DCGM_FI_PROF_GR_ENGINE_ACTIVE: (at) => Math.round(1e6 * loadAt(at)) / 1e6,
  };
  return Object.entries(metrics).map(([name, valueAt]) => ({
    labels: {
      Hostname: hostname,
      UUID: uuidOf(index),
      __name__: name,
      gpu: String(index % 8),
      modelName: model,
      ...(index % 4 === 3 ? {} : { namespace: "ml", pod: "job" }),
    },
    samples: times.map((at): [number, number] => [valueAt(at), at * 1000]),
  }));
}

export type MonitorWorld = Awaited<ReturnType<typeof startMonitorWorld>>;

export async function startMonitorWorld(fromAt: number, stepSec = 60) {
  const prometheus = await startMetricsServer("prometheus");
  const folder = mkdtempSync(join(tmpdir(), "rackbond-monitor-"));
  const variables = { CLOCK_FILE: join(folder, "clock") };
  const started: Running[] = [];
  let scrapeAt = fromAt + 7;
  const run = (...args: string[]) => {
    const shifted = ["--import", import.meta.resolve("./shiftedClock.ts")];
    started.push(launch([process.execPath, ...shifted, PROGRAM, "monitor", ...args], { folder, variables }));
    return started.at(-1)!;
  };
  return {
    prometheus,
    folder,
    run,
    /** Stores the scrapes since the last call. Without GPUs, Prometheus has no record of that time. */
    async scrape(gpus: readonly Gpu[], untilAt: number) {
      const times: number[] = [];
      for (; scrapeAt <= untilAt; scrapeAt += stepSec) times.push(scrapeAt);
      for (const span of pagesOf(times, 1800 / stepSec))
        for (const page of pagesOf(gpus, 250)) await prometheus.writeSeries(page.flatMap((gpu) => seriesOf(gpu, span)));
    },
    setClock: (at: number) => replaceFileSync(variables.CLOCK_FILE, String(at * 1000 - Date.now())),
    async start(name: string) {
      const running = run("start", name);
      const link = await running.ready(/the portal is at (\S+)\n/, 600_000);
      const { origin: url, searchParams } = new URL(link);
      return { ...running, link, url, headers: { authorization: `Bearer ${searchParams.get("token")}` } };
    },
    async stop() {
      for (const one of started) await one.stop();
      await prometheus.stop();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}

/** Waits for the report of the hour that begins at a time, and returns what the log says of it. */
export function reportOf(monitor: Running, at: number): Promise<string> {
  const hour = new Date(at * 1000).toISOString().slice(0, 16).replace("T", " ");
  return monitor.ready(new RegExp(`reported the hour from ${hour} UTC: (.+)\n`), 1_200_000);
}
