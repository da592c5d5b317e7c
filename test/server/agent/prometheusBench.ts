import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";

import { freePort } from "../../../server/base/freePort.ts";
import { generateHost } from "../../../world/exporter.ts";
import { launch } from "../../../world/launch.ts";
import type { RawSeries } from "./prometheusSum.ts";

// A stock Prometheus server, and exporters that serve it generated texts, either unchanged or with real exporters'
// faults.

const BINARY = ["/usr/bin/prometheus", "/usr/local/bin/prometheus"].find((file) => existsSync(file)) ?? "prometheus";

export const hasPrometheus = () => spawnSync(BINARY, ["--version"]).status === 0;

export interface Target {
  readonly name: string;
  readonly hostname: string;
  /** The boards' UUIDs, in order. */
  readonly uuids: readonly string[];
  /** What the nth scrape answers; undefined where the exporter fails. */
  text(n: number): string | undefined;
}

/** A host with the same numbers at every scrape. Its text lacks whatever matches `without`. */
export function unchanged(hostIndex: number, gpuCount = 1, without: RegExp | string = ""): Target {
  const host = generateHost({ seed: "bench", hostIndex, gpuCount, modelName: "NVIDIA H100", tdpW: 700, startAt: 0 });
  const { hostname, gpus } = host;
  const text = host.scrape(0)!.replaceAll(without, "");
  return { name: hostname, hostname, uuids: gpus.map(({ uuid }) => uuid), text: () => text };
}

/** A host's text with the exporter's default metrics: engine activity and utilisation, but no SM activity. */
function defaultMetrics(host: Target): string {
  const text = host.text(0)!;
  const utilisation = text
    .match(/^DCGM_FI_PROF_SM_ACTIVE.*\n/gm)!
    .join("")
    .replaceAll("PROF_SM_ACTIVE", "DEV_GPU_UTIL");
  return text.replaceAll("SM_ACTIVE", "GR_ENGINE_ACTIVE") + utilisation;
}

const RISE_MJ = 2_000_000n; // at each scrape: a second of 2 kW

/**
 * A board with real exporters' faults. Its energy counter ends in `_total`, rises, and is
 * blank once (a sentinel value). Activity is NaN, utilisation has all bits set, and one scrape fails.
 */
export function moving(host: Target): Target {
  const text = defaultMetrics(host);
  return {
    ...host,
    text(n) {
      if (n === 6) return undefined;
      const energy = n === 3 ? "9223372036854775794" : String(5_000_000_000n + BigInt(n) * RISE_MJ);
      return withValues(text, {
        ENERGY: energy,
        GPU_UTIL: "4294967295",
        GR_ENGINE: n === 4 ? "NaN" : "0.5",
      }).replaceAll("TOTAL_ENERGY_CONSUMPTION", "TOTAL_ENERGY_CONSUMPTION_total");
    },
  };
}

/** A board whose driver is reloaded, so that its counter restarts. Two MIG instances repeat its rows. */
export function restarting(host: Target): Target {
  const text = defaultMetrics(host);
  return {
    ...host,
    text(n) {
      const count = n < 5 ? 9_000_000_000n + BigInt(n) * RISE_MJ : 700_000n + BigInt(n - 5) * RISE_MJ;
      const own = withValues(text, { ENERGY: String(count) });
      const slices = ["7", "8"].flatMap((slice) =>
        own
          .split("\n")
          .filter((line) => /^DCGM_FI_(DEV_TOTAL_ENERGY|DEV_POWER|PROF_GR)/.test(line))
          .map((line) => line.replace("{", `{GPU_I_PROFILE="1g.10gb",GPU_I_ID="${slice}",`)),
      );
      return [own.trimEnd(), ...slices, ""].join("\n");
    },
  };
}

function withValues(text: string, values: Record<string, string>): string {
  return text.replaceAll(/^(DCGM_FI_[A-Z_]+)(\{.*\}) \S+$/gm, (line, name: string, labels: string) => {
    const found = Object.entries(values).find(([part]) => name.includes(part));
    return found === undefined ? line : `${name}${labels} ${found[1]}`;
  });
}

export interface Exporters {
  readonly port: number;
  /** How often each target was scraped. */
  counts(): ReadonlyMap<string, number>;
  close(): Promise<void>;
}

/** Serves the targets, each at a path of its own. */
export async function startExporters(targets: readonly Target[]): Promise<Exporters> {
  const counts = new Map(targets.map(({ name }) => [name, 0]));
  const server = createServer((request, response) => {
    const target = targets.find(({ name }) => request.url === `/${name}`);
    const n = counts.get(target?.name ?? "") ?? 0;
    counts.set(target?.name ?? "", n + 1);
    const text = target?.text(n);
    response.writeHead(text === undefined ? 500 : 200, { "content-type": "text/plain; version=0.0.4" }).end(text ?? "");
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  return {
    port: (server.address() as AddressInfo).port,
    counts: () => counts,
    async close() {
      server.closeAllConnections();
      await new Promise((done) => server.close(done));
    },
  };
}

export interface Prometheus {
  /** Every sample it kept of the last minutes. */
  samples(expression?: string): Promise<RawSeries[]>;
  stop(): Promise<unknown>;
}

/** Starts Prometheus with one job a target, writing to a gateway. */
export async function startPrometheus(
  folder: string,
  targets: readonly Target[],
  exporterPort: number,
  gateway: { readonly url: string; readonly token: string },
): Promise<Prometheus> {
  const tokenFile = join(folder, "token");
  writeFileSync(tokenFile, gateway.token, { mode: 0o600 });
  const jobs = targets.map(
    ({ name }) =>
      `  - {job_name: "${name}", metrics_path: "/${name}", static_configs: [{targets: ["127.0.0.1:${exporterPort}"]}]}`,
  );
  const config = [
    "global: {scrape_interval: 1s, scrape_timeout: 1s}",
    "remote_write:",
    `  - url: "${gateway.url}/api/v1/write"`,
    `    authorization: {credentials_file: "${tokenFile}"}`,
    "    queue_config: {batch_send_deadline: 500ms, min_backoff: 50ms, max_backoff: 500ms}",
    "scrape_configs:",
    ...jobs,
    "",
  ];
  writeFileSync(join(folder, "prometheus.yml"), config.join("\n"));
  const port = await freePort();
  const { ready, stop } = launch([
    BINARY,
    `--config.file=${join(folder, "prometheus.yml")}`,
    `--storage.tsdb.path=${join(folder, "tsdb")}`,
    `--web.listen-address=127.0.0.1:${port}`,
    "--log.level=warn",
  ]);
  const base = `http://127.0.0.1:${port}`;
  await ready(async () => (await fetch(`${base}/-/ready`)).ok);
  return {
    stop,
    async samples(expression = '{__name__=~"DCGM.*"}[10m]') {
      const query = encodeURIComponent(expression);
      const answer = await fetch(`${base}/api/v1/query?query=${query}`);
      const { data } = (await answer.json()) as { data: { result: RawSeries[] } };
      return data.result;
    },
  };
}
