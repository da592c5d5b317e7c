import { once } from "node:events";
import { mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";

import { runGateway } from "../../../server/agent/gateway.ts";
import { startAgentHost, type AgentHost, type HostedNode } from "../../../server/agent/host.ts";
import { openPrometheus } from "../../../server/agent/prometheus.ts";
import { freePort } from "../../../server/base/freePort.ts";
import { AGENT_SETTINGS } from "../../../server/protocol/agentSettings.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { lineOf, readExposition } from "../../../server/protocol/telemetry/exposition.ts";
import type { SignedReadingJson } from "../../../server/protocol/telemetry/reading.ts";
import { launch } from "../../../world/launch.ts";
import { until } from "../../../world/until.ts";
import { needs } from "../../needs.ts";
import { hasMetricsServer, startMetricsServer } from "../../worlds/prometheus.ts";
import { AT, DOMAIN, EPOCH } from "./bench.ts";
import { compressed, writeRequest } from "./remoteWriteBench.ts";

type Labels = Record<string, string>;

const OWN_POD = { namespace: "gpu-operator", pod: "gpu-telemetry-x7k2p" };
/** The pod on each GPU of a host. All GPUs are equally active. */
const PODS = {
  "an idle GPU": undefined,
  "an ordinary pod": "train-0",
  "a pod named like an exporter": "dcgm-exporter-0",
  "a pod with the very name of the exporter's": OWN_POD.pod,
};
const ALLOCATED_SECS = Object.fromEntries(Object.entries(PODS).map(([what, pod]) => [what, pod ? 3600 : 0]));

const nvidiaId = (index: number) => `GPU-abcdef00-0000-4000-8000-00000000000${index}`;
const nvidia = (uuid: string, pod: string, namespace: string) => ({
  idOf: nvidiaId,
  metrics: { DCGM_FI_DEV_POWER_USAGE: 500, DCGM_FI_PROF_SM_ACTIVE: 0.9 },
  labelsOf: (index: number, name?: string) =>
    `gpu="${index}",${uuid}="${nvidiaId(index)}",device="nvidia${index}",modelName="NVIDIA H200",Hostname="gpu-a"` +
    (name ? `,${namespace}="tenant",${pod}="${name}"` : ""),
});
const EXPORTERS = {
  NVIDIA: nvidia("UUID", "pod", "namespace"),
  "NVIDIA-old-namespace": nvidia("uuid", "pod_name", "pod_namespace"),
  AMD: {
    idOf: (index: number) => `69240900540${index}`,
    metrics: { amd_gpu_package_power: 500, amd_gpu_gfx_activity: 90 },
    labelsOf: (index: number, name = "") =>
      `card_model="102-G30211-00",gpu_id="${index}",hostname="gpu-a",namespace="${name && "tenant"}",pod="${name}",serial_number="69240900540${index}"`,
  },
};
type Vendor = keyof typeof EXPORTERS;
const VENDORS = Object.keys(EXPORTERS) as Vendor[];

const answerOf = (vendor: Vendor) =>
  Object.entries(EXPORTERS[vendor].metrics)
    .flatMap(([name, value]) =>
      Object.values(PODS).map((pod, index) => `${name}{${EXPORTERS[vendor].labelsOf(index, pod)}} ${value}\n`),
    )
    .join("");

const nodeOf = (vendor: Vendor): HostedNode => ({
  hostname: "gpu-a",
  nodeId: 1n,
  lotId: 1n,
  allocation: "pod",
  maxGapSec: Number(AGENT_SETTINGS.maxGapSec.default),
  deviceIndex: new Map(Object.keys(PODS).map((_, index) => [EXPORTERS[vendor].idOf(index), index])),
  sign: () => Promise.resolve<Hex>(`0x${"00".repeat(64)}`),
});

/** From before an hour until after it, with every other scrape of a minute lost. The default gap allows for that. */
const TIMES_MS = Array.from({ length: 33 }, (_, step) => (AT - 170 + 121 * step) * 1000);

const allocatedIn = (readings: readonly SignedReadingJson[]) =>
  Object.fromEntries(
    readings
      .find(({ reading }) => BigInt(reading.epoch) === EPOCH)!
      .reading.devices.map(({ deviceIndex, allocatedSec }) => [Object.keys(PODS)[deviceIndex]!, Number(allocatedSec)]),
  );

describe("the rule for allocation", () => {
  let folder: string;
  before(() => (folder = mkdtempSync(join(tmpdir(), "rackbond-allocation-"))));
  after(() => rmSync(folder, { recursive: true, force: true }));

  async function signedBy(vendor: Vendor, feed: (agent: AgentHost) => Promise<unknown>) {
    const agent = startAgentHost({ folder: mkdtempSync(join(folder, "a")), domain: DOMAIN, nodes: [nodeOf(vendor)] });
    await feed(agent);
    return allocatedIn(await agent.closeEpoch(EPOCH).finally(() => agent.close()));
  }
  const readByAgent = (vendor: Vendor, text: string) =>
    signedBy(vendor, (agent) => Promise.all(TIMES_MS.map((atMs) => agent.take("gpu-a", BigInt(atMs), text))));

  /** Writes an hour to a gateway. The texts are the messages of each scrape. */
  async function writtenToGateway(vendor: Vendor, texts: readonly string[], own = mkdtempSync(join(folder, "g"))) {
    const lines: string[] = [];
    let nowMs = TIMES_MS[0]!;
    const gateway = await runGateway(
      {
        nodes: [nodeOf(vendor)],
        domain: DOMAIN,
        listen: { host: "127.0.0.1", port: 0 },
        token: "t",
        folder: own,
        oracles: [],
        isPrivateAllowed: true,
        labels: { host: ["Hostname", "hostname", "instance"] },
        maxJournalBytes: 1e8,
        closeDelaySec: 60,
        timeoutMs: 1000,
        backoffMs: [10, 20],
        log: (line) => lines.push(line),
      },
      { nowMs: () => nowMs, tickMs: 2 },
    );
    const headers = {
      "content-type": "application/x-protobuf",
      "content-encoding": "snappy",
      authorization: "Bearer t",
    };
    try {
      for (nowMs of TIMES_MS) {
        for (const text of texts) {
          const series = readExposition(text, () => true).map(({ name, labels, value }) => ({
            labels: { __name__: name, ...Object.fromEntries(labels) },
            samples: [[Number(value), nowMs] as [number, number]],
          }));
          const body = new Uint8Array(compressed(writeRequest(series)));
          expect((await fetch(`${gateway.url}/api/v1/write`, { method: "POST", headers, body })).status).to.equal(204);
        }
      }
      nowMs += 60_000;
      const signed = () =>
        readdirSync(join(own, "spool"))
          .filter((name) => name.endsWith(".ndjson"))
          .flatMap((name) =>
            readFileSync(join(own, "spool", name), "utf8")
              .split("\n")
              .filter(Boolean),
          )
          .map((line) => JSON.parse(line) as SignedReadingJson);
      await until(() => signed().some(({ reading }) => BigInt(reading.epoch) === EPOCH), "the reading");
      const metrics = await (await fetch(`${gateway.url}/metrics`)).text();
      return {
        allocated: allocatedIn(signed()),
        health: (await fetch(`${gateway.url}/healthz`)).status,
        withoutUpCount: Number(/^\w+_hosts_without_up (\d+)/m.exec(metrics)![1]),
        toldCount: lines.filter((line) => line.includes("writes no `up` for gpu-a")).length,
      };
    } finally {
      await gateway.stop();
    }
  }

  for (const vendor of VENDORS)
    it(`holds for ${vendor}, read directly`, async () => {
      expect(await readByAgent(vendor, answerOf(vendor))).to.deep.equal(ALLOCATED_SECS);
    });

  describe("with the labels that a real Prometheus gives", () => {
    const JOBS = VENDORS.flatMap((vendor) => [true, false].map((isHonored) => ({ vendor, isHonored })));
    let stored: { metric: Labels; value: [number, string] }[];

    before(async function () {
      needs(this, hasMetricsServer("prometheus"), "install Debian's prometheus");
      const exporter = createServer((request, response) => response.end(answerOf(request.url!.slice(1) as Vendor)));
      await once(exporter.listen(0, "127.0.0.1"), "listening");
      const scrapeConfigs = JOBS.map(({ vendor, isHonored }) => ({
        job_name: `${vendor}-${isHonored}`,
        honor_labels: isHonored,
        metrics_path: `/${vendor}`,
        static_configs: [{ targets: [`127.0.0.1:${(exporter.address() as AddressInfo).port}`], labels: OWN_POD }],
      }));
      const config = { global: { scrape_interval: "1s" }, scrape_configs: scrapeConfigs };
      writeFileSync(join(folder, "prometheus.yml"), JSON.stringify(config));
      const address = `127.0.0.1:${await freePort()}`;
      const flags = ["--config.file=prometheus.yml", "--storage.tsdb.path=data", `--web.listen-address=${address}`];
      const { ready, stop } = launch(["prometheus", ...flags], { folder });
      const resultOf = async (query: string) => {
        const answer = await fetch(`http://${address}/api/v1/query?query=${encodeURIComponent(query)}`);
        return ((await answer.json()) as { data: { result: typeof stored } }).data.result;
      };
      try {
        await ready(async () => (await resultOf("up == 1")).length === JOBS.length);
        stored = await resultOf('{job!=""}');
      } finally {
        await stop("SIGKILL");
        exporter.close().closeAllConnections();
      }
    });

    /** What the manual's filter for remote write keeps. */
    const [, filter] = /regex: "(.*)"/.exec(readFileSync("docs/guide/running/gateway.md", "utf8"))!;
    const isKept = (name: string) => new RegExp(`^(?:${filter})$`).test(name);

    for (const { vendor, isHonored } of JOBS) {
      describe(`for ${vendor} with honor_labels ${isHonored}`, () => {
        const job = `${vendor}-${isHonored}`;
        const textOf = (isWanted: (name: string) => boolean, more: Labels = {}) =>
          stored
            .filter(({ metric }) => metric["job"] === job && isWanted(metric["__name__"]!))
            .map(({ metric: { __name__: name = "", ...labels }, value: [, value] }) => {
              const all = new Map(Object.entries({ ...labels, ...(labels["pod"] === "train-0" && more) }));
              return `${lineOf({ name, labels: all, value, line: 0 })}\n`;
            })
            .join("");
        // The lessee has its pod scraped too, by the same job.
        const lesseesUp = `up{instance="10.0.0.7:8000",job="${job}",namespace="tenant",pod="train-0"} 1\n`;
        const whole = () => textOf(() => true) + lesseesUp;
        const [gpus, ups] = [(name: string) => isKept(name) && name !== "up", (name: string) => name === "up"];

        it("holds for an agent behind a collector", async () => {
          expect(await readByAgent(vendor, whole())).to.deep.equal(ALLOCATED_SECS);
        });

        it("holds for a gateway that pulls, and for a monitor", async () => {
          const server = await startMetricsServer("prometheus");
          try {
            await server.write(TIMES_MS.map((atMs) => ({ atMilliSec: atMs, text: whole() })));
            const prometheus = openPrometheus({ url: server.url });
            const hosts = [{ hostname: "gpu-a", uuids: [...nodeOf(vendor).deviceIndex.keys()] }];
            const pulled = await signedBy(vendor, async (agent) => {
              for (const epoch of [EPOCH - 1n, EPOCH])
                await prometheus.pull(epoch, hosts, (...one) => agent.take(...one));
            });
            expect(pulled).to.deep.equal(ALLOCATED_SECS);
            const seen = new Set<string>();
            await prometheus.pullSamples(
              EPOCH,
              hosts,
              (_, __, { samples }) => seen.add(samples.map(({ workload }) => workload).join()),
              { maxGapSec: 150 },
            );
            expect([...seen]).to.deep.equal([Object.values(PODS).join()]);
          } finally {
            await server.stop();
          }
        });

        it("holds for remote write, whichever message has the `up`", async () => {
          const well = { allocated: ALLOCATED_SECS, health: 200, withoutUpCount: 0, toldCount: 0 };
          expect(await writtenToGateway(vendor, [textOf(isKept) + lesseesUp])).to.deep.equal(well);
          expect(await writtenToGateway(vendor, [textOf(gpus), textOf(ups)])).to.deep.equal(well);
        });

        if (vendor !== "NVIDIA") return;

        it("holds for remote write if a pod's own labels name another target", async () => {
          const text = textOf(isKept, { job: "finetune", instance: "first" });
          expect((await writtenToGateway(vendor, [text])).allocated).to.deep.equal(ALLOCATED_SECS);
        });

        it("bills no idle GPU whose rows also come from a target without `up`", async () => {
          const relabelled = textOf(gpus).replaceAll(job, "other");
          const { allocated, health } = await writtenToGateway(vendor, [textOf(isKept), relabelled]);
          expect([allocated, health]).to.deep.equal([ALLOCATED_SECS, 503]);
        });

        it("holds for a backlog that comes after a restart, and before its `up`", async () => {
          const own = mkdtempSync(join(folder, "g"));
          await writtenToGateway(vendor, [textOf(isKept)], own);
          for (const name of ["spool", "journal"]) rmSync(join(own, name), { recursive: true });
          expect((await writtenToGateway(vendor, [textOf(gpus)], own)).allocated).to.deep.equal(ALLOCATED_SECS);
        });

        it("holds although the file of the targets is damaged", async () => {
          const own = mkdtempSync(join(folder, "g"));
          writeFileSync(join(own, "targets.json"), '[{"pod":1}]');
          expect((await writtenToGateway(vendor, [textOf(isKept)], own)).allocated).to.deep.equal(ALLOCATED_SECS);
        });

        it("takes the `up` of another job on the node for none", async () => {
          const others = textOf(ups).replace(job, "node");
          expect((await writtenToGateway(vendor, [textOf(gpus) + others])).health).to.equal(503);
        });

        it("names the host whose store has no `up`", async () => {
          const server = await startMetricsServer("prometheus");
          try {
            const prometheus = openPrometheus({ url: server.url });
            const hosts = [{ hostname: "gpu-a", uuids: [...nodeOf(vendor).deviceIndex.keys()] }];
            for (const [text, named] of [
              [textOf(gpus), ["gpu-a"]],
              [textOf(ups), []],
            ] as const) {
              await server.write(TIMES_MS.slice(-9).map((atMs) => ({ atMilliSec: atMs, text })));
              await prometheus.pull(EPOCH, hosts, () => Promise.resolve());
              expect(prometheus.hostsWithoutUp()).to.deep.equal(named);
            }
          } finally {
            await server.stop();
          }
        });

        it("counts only exported_pod while remote write has no `up`, and says so", async () => {
          const none = Object.fromEntries(Object.keys(PODS).map((what) => [what, 0]));
          expect(await writtenToGateway(vendor, [textOf(gpus)])).to.deep.equal({
            allocated: isHonored ? none : ALLOCATED_SECS,
            health: 503,
            withoutUpCount: 1,
            toldCount: 1,
          });
        });
      });
    }
  });
});
