import { execFileSync, spawnSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer, type IncomingMessage, type Server } from "node:http";
import { createServer as createTlsServer } from "node:https";
import { connect, type AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";

import { expect } from "chai";

import { startAgentHost } from "../../../server/agent/host.ts";
import { startNode } from "../../../server/agent/node.ts";
import { openPrometheus, type Prometheus } from "../../../server/agent/prometheus.ts";
import { startPulledHours } from "../../../server/agent/pulledHours.ts";
import { openClosing } from "../../../server/base/closing.ts";
import { messageOf } from "../../../server/base/failure.ts";
import { sendOutbound, proxyFor } from "../../../server/base/outbound.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { notWholeGpu } from "../../../server/protocol/hardware/modelNames.ts";
import { readScrape, type Scrape } from "../../../server/protocol/telemetry/scrape.ts";
import { until } from "../../../world/until.ts";
import { needs } from "../../needs.ts";
import { hasMetricsServer, startMetricsServer, type MetricsProgram } from "../../worlds/prometheus.ts";
import { newFolder } from "./bench.ts";

const EPOCH = 490_000n;
/** 2025-11-24 16:00 UTC. */
const START = Number(EPOCH) * 3600;
const DOMAIN: Hex = `0x${"11".repeat(32)}`;
const uuidOf = (index: number) => `GPU-abcdef00-0000-4000-8000-${String(index).padStart(12, "0")}`;

const NEW_VITALS = [
  "GPU_TEMP_CELSIUS",
  "MEMORY_TEMP_CELSIUS",
  "SM_CLOCK_HERTZ",
  "MEMORY_CLOCK_HERTZ",
  "GPU_UTIL_RATIO",
];

/** A GPU at 500 W. */
const gpu =
  (index: number, lagSec = 0) =>
  (sec: number) => {
    const labels = `{UUID="${uuidOf(index)}",modelName="NVIDIA H100"}`;
    return `DCGM_FI_DEV_TOTAL_ENERGY_CONSUMPTION${labels} ${9e12 + (sec - lagSec) * 500_000}\nDCGM_FI_DEV_POWER_USAGE${labels} 500`;
  };

const scrapes = (textAt: (sec: number) => string, labels = {}, fromSec = -293, toSec = 3720, stepSec = 30) =>
  Array.from({ length: Math.ceil((toSec - fromSec) / stepSec) }, (_, step) => fromSec + step * stepSec).map((sec) => ({
    atMilliSec: (START + sec) * 1000,
    text: textAt(sec),
    labels,
  }));

const hostOf = (...indexes: number[]) => ({
  hostname: `host-${indexes[0]}`,
  uuids: indexes.map(uuidOf),
  nodeId: BigInt(indexes[0]!),
  lotId: 1n,
  allocation: "pod" as const,
  maxGapSec: 150,
  deviceIndex: new Map(indexes.map((index) => [uuidOf(index), index])),
  sign: () => Promise.resolve<Hex>(`0x${"00".repeat(64)}`),
});

async function pulled(prometheus: Prometheus, indexes: number[], afterSec = 120, epoch = EPOCH) {
  const taken: [Scrape, bigint][] = [];
  const options = { maxGapSec: 150, nowSec: (Number(epoch) + 1) * 3600 + afterSec };
  const take = (_: string, at: bigint, scrape: Scrape) => void taken.push([scrape, at]);
  return { taken, ...(await prometheus.pullSamples(epoch, [hostOf(...indexes)], take, options)) };
}

/** A GPU's mean power and its allocated share, as they would be signed. */
async function useOf(prometheus: Prometheus, index: number) {
  const node = startNode(hostOf(index), DOMAIN);
  for (const [scrape, at] of (await pulled(prometheus, [index])).taken) node.observe(scrape, at);
  const { energyStartMJ, energyEndMJ, allocatedSec, availableSec } = node.close(EPOCH)!.reading.devices[0]!;
  expect(Number(availableSec)).to.be.above(3540);
  return [Number(energyEndMJ - energyStartMJ) / 1000, Number(allocatedSec)].map((sum) => sum / Number(availableSec));
}

describe("a store of metrics", () => {
  const closing = openClosing();
  let store: Awaited<ReturnType<typeof start>>;
  let prometheus: Prometheus;

  async function start(program: MetricsProgram) {
    const server = await startMetricsServer(program);
    closing.add(() => server.stop());
    return server;
  }

  async function portOf(server: Server) {
    await once(server.listen(0, "127.0.0.1"), "listening");
    closing.add(() => server.close());
    return (server.address() as AddressInfo).port;
  }

  /** A server in front of the store, which passes on what it does not answer itself. */
  async function front(answerTo: (form: URLSearchParams, request: IncomingMessage) => [number, string] | undefined) {
    const server = createServer((request, response) => {
      void text(request).then(async (form) => {
        const body = new URLSearchParams(form);
        const own = answerTo(body, request);
        if (own) return response.writeHead(own[0]).end(own[1]);
        const answer = await fetch(store.url + request.url!, { method: "POST", body });
        return response.writeHead(answer.status).end(await answer.text());
      });
    });
    return openPrometheus({ url: `http://127.0.0.1:${await portOf(server)}`, tenant: "fleet-a" });
  }

  before(async function () {
    needs(this, hasMetricsServer("prometheus"), "install Debian's prometheus");
    store = await start("prometheus");
    prometheus = openPrometheus({ url: store.url });
    const site = (cluster: string) => ({ cluster, instance: "gpu-1:9400" });
    const remap = (name: string, index: number) => (sec: number) =>
      `${gpu(index)(sec)}\nDCGM_FI_DEV_ROW_REMAP_${name}{UUID="${uuidOf(index)}"} ${sec < 600 ? "9223372036854775794" : sec < 1800 ? 0 : 1}`;
    const amd = (hostname: string, id: string, gpu_uuid: string, gpu_partition_id = "0") =>
      scrapes(() => "amd_gpu_package_power 500", { hostname, gpu_id: id, gpu_uuid, gpu_partition_id }, 3500);
    await store.write([
      ...scrapes(gpu(1), { ...site("north"), gpu: "0" }),
      ...scrapes(() => "up 1", site("north")),
      ...scrapes(gpu(2), { ...site("south"), gpu: "0" }, 7, 2400),
      ...scrapes(() => "up 1", site("south"), 7, 2400),
      ...scrapes(gpu(3), { instance: "down:9400", pod: "job" }, 7, 2400),
      ...scrapes((sec) => `up ${+(sec < 2400)}`, { instance: "down:9400", pod: "dcgm-exporter" }),
      // One GPU replaces another, and the exporter's pod gets a new address.
      ...scrapes(gpu(4), { Hostname: "swap", gpu: "0", instance: "pod-a" }, 7, 2400),
      ...scrapes(gpu(5), { Hostname: "swap", gpu: "0", instance: "pod-b" }, 3007),
      ...[6, 7].flatMap((index) => scrapes(gpu(index), { Hostname: "localhost", instance: `rack-${index}:9400` })),
      ...scrapes(gpu(31), { hostname: "shared", instance: "shared:9400" }),
      ...scrapes(gpu(32), {
        hostname: "shared",
        instance: "shared:9400",
        pod: "serve",
        Hostname: "web",
        exported_UUID: uuidOf(33),
      }),
      ...scrapes(gpu(8), { job: "node" }),
      ...scrapes(gpu(8, 20), { job: "operator", namespace: "ml", pod: "train" }, -283, 1800),
      ...scrapes(gpu(8, 20), { job: "operator" }, 1817),
      ...scrapes(gpu(9), {}, -293, 3720, 60),
      ...scrapes(gpu(9, 45), { copy: "federated" }, -263, 3720, 60),
      ...scrapes(remap("FAILURE", 10)),
      ...scrapes(remap("FAILED", 11)),
      ...scrapes((sec) => gpu(12)(sec).toLowerCase(), { hostname: "aks" }),
      ...scrapes(gpu(13), { instance: "slow:9400" }, 7, 2400),
      ...NEW_VITALS.flatMap((name, at) =>
        scrapes((sec) => `DCGM_FI_DEV_${name}{UUID="${uuidOf(40 + at)}"} ${sec + 300}`),
      ),
      ...scrapes(gpu(14), { instance: "later:9400" }, -293, -100),
      ...["vm-0", "vm-1"].flatMap((host) => amd(host, "0", "00000000-0000-0000-0000-000000000000")),
      ...["0", "1"].flatMap((id) => amd("parted", id, `a${id}ff74a1-0000-1000-80b1-000000000000`, id)),
    ]);
  });
  after(() => closing.close());

  describe("with several sites", () => {
    it("is waited for, for half an hour, if a site has sent nothing since the hour's end", async () => {
      const refusal = await pulled(prometheus, [2], 1799).catch(messageOf);
      expect(refusal).to.match(/nothing of gpu-1 after 2025-11-24 17:00 UTC.*17:30 UTC counts as unknown/);
      expect(await pulled(prometheus, [2], 1800)).to.deep.include({ scrapeCount: 80 });
      expect(await pulled(prometheus, [14]).catch(messageOf)).to.contain("nothing of later");
    });

    it("is not waited for if a host is down, lacks one GPU, or is long gone", async () => {
      const late = await prometheus.lateHosts(EPOCH, [hostOf(2), hostOf(3), hostOf(4, 5), hostOf(99)], START + 3720);
      expect([...late.keys()]).to.deep.equal(["host-2"]);
    });

    it("gives a gateway a host with a gap, even if it refuses a range over the whole fleet", async () => {
      const limited = await front((form) => (form.has("step") ? [422, '{"error":"too many samples"}'] : undefined));
      expect(await limited.pull(EPOCH, [hostOf(2)], () => Promise.resolve(), START + 3690, 0)).to.equal(80);
    });

    it("lets a gateway sign current hosts at once, and late ones before the oracles report", async () => {
      const nodes = [hostOf(1), hostOf(2), hostOf(13)];
      const agent = startAgentHost({ folder: newFolder(), domain: DOMAIN, nodes });
      closing.add(() => agent.close());
      const earlier = BigInt(START - 500) * 1000n;
      for (const { hostname, nodeId } of nodes) await agent.take(hostname, earlier, gpu(Number(nodeId))(-500));
      await agent.closeEpoch(EPOCH - 1n);
      const lines: string[] = [];
      const times = { startMs: START * 1000, closeDelaySec: 60, maxDelaySec: 7200 };
      const begin = () => startPulledHours({ prometheus, agent, nodes, ...times, log: (line) => lines.push(line) });
      expect(await begin()((START + 3660) * 1000)).to.equal(1);
      expect(lines[0]).to.contain("the hour from 2025-11-24 16:00 UTC waits for host-2, host-13");
      await store.write(scrapes(gpu(13), { instance: "slow:9400" }, 2407));
      const restarted = begin();
      expect(await restarted((START + 4135) * 1000)).to.equal(1);
      expect(await restarted((START + 4140) * 1000)).to.equal(1);
      const availableMs = nodes.map(
        ({ nodeId }) => [...agent.spool.stateOf(nodeId).accumulators.values()][0]!.availableMilliSec,
      );
      expect(availableMs).to.deep.equal([3_593_000n, 2_370_000n, 3_593_000n]);
    });
  });

  describe("with real labels", () => {
    it("tells hosts of one name apart, but splits none for a replaced GPU", async () => {
      const hosts = new Map((await prometheus.discover(START + 3600)).map(({ uuid, hostname }) => [uuid, hostname]));
      const names = [1, 2, 4, 5, 6, 7].map((index) => hosts.get(uuidOf(index)));
      expect(names).to.deep.equal(["gpu-1 (north)", "gpu-1 (south)", "swap", "swap", "rack-6", "rack-7"]);
    });

    it("lets a pod's labels name neither its host nor its GPU", async () => {
      const hosts = new Map((await prometheus.discover(START + 3600)).map(({ uuid, hostname }) => [uuid, hostname]));
      expect([31, 32, 33].map((index) => hosts.get(uuidOf(index)))).to.deep.equal(["shared", "shared", undefined]);
      expect(await useOf(prometheus, 32)).to.deep.equal([500, 1]);
      expect((await pulled(prometheus, [33])).taken).to.deep.equal([]);
    });

    it("shows each GPU with an id of zeros as unusable, and a partitioned one once", async () => {
      const found = await prometheus.discover(START + 3600);
      expect(found.filter(notWholeGpu).map(({ hostname }) => hostname)).to.deep.equal(["vm-0", "vm-1"]);
      expect(found.filter(({ hostname }) => hostname === "parted")).to.have.length(1);
    });

    it("takes the workload from either of two exporters", async () => {
      expect(await useOf(prometheus, 8)).to.deep.equal([500, 1800 / 3593]);
    });

    it("counts no energy twice if a copy has older values", async () => {
      expect(await useOf(prometheus, 9)).to.deep.equal([500, 0]);
    });

    it("gives the same scrapes as text, except for failed row remapping", async () => {
      const indexes = [8, 9, 10, 11];
      const read: [Scrape, bigint][] = [];
      await prometheus.pull(EPOCH, [hostOf(...indexes)], (_, at, text) => {
        expect(text).to.not.contain("REMAP");
        const { samples, drops } = readScrape(text);
        const failed = at > (START + 1800) * 1000 ? [uuidOf(10), uuidOf(11)] : [];
        read.push([
          { drops, samples: samples.map((one) => (failed.includes(one.uuid) ? { ...one, isRemapFailed: true } : one)) },
          at,
        ]);
        return Promise.resolve();
      });
      expect((await pulled(prometheus, indexes)).taken)
        .to.deep.equal(read)
        .and.have.length(121);
    });
  });

  for (const program of ["prometheus", "victoria-metrics"] as const)
    it(`shows since when ${program} has GPUs, and when it saw that one was absent`, async function () {
      needs(this, hasMetricsServer(program), `install Debian's ${program}`);
      const server = await start(program);
      // The host is down from 2,000 to 3,000 seconds. In the other gaps, the server collects nothing.
      const target = { instance: "gpu-1:9400" };
      await server.write([
        ...scrapes(() => "up 0", target, -7193, 0),
        ...[
          [7, 600],
          [907, 2000],
          [3007, 3300],
          [3640, 7320],
        ].flatMap(([from, to]) => scrapes(gpu(1), target, from, to)),
        ...scrapes(() => "up 0", target, 2017, 3000),
      ]);
      const own = openPrometheus({ url: server.url });
      const oldestAt = await until(() => own.oldestAt(START - 9 * 86_400 + 5, START + 7300), "the stored samples");
      expect(oldestAt).to.equal(START + 3600);
      expect(await own.oldestAt(START - 86_400, START)).to.equal(undefined);
      const name = uuidOf(1).toUpperCase();
      const targets = (await pulled(own, [1], 150)).targets.get("host-1")!;
      const signs = await own.inquire(EPOCH, [{ names: [name], targets }], { maxGapSec: 150, showsGpus: () => true });
      const absentSecs = signs.get(name)!.absentMs.map((ms) => ms / 1000 - START);
      expect(absentSecs.filter((sec) => sec > 0)).to.deep.equal(
        Array.from({ length: 33 }, (_, step) => 2017 + 30 * step),
      );
    });

  describe("of a cloud", () => {
    it("is read by exact names and without other servers' parameters, as Google's needs", async () => {
      const google = await front((form) => {
        const message = 'Unknown name "partial_response": Cannot bind query parameter.';
        if (form.has("partial_response")) return [400, JSON.stringify({ error: { message } })];
        const error = "=~ is an unsupported matchtype for the __name__ label";
        return form.get("query")!.includes("__name__") ? [400, JSON.stringify({ error })] : undefined;
      });
      expect(await google.discover(START + 3600)).to.deep.equal(await prometheus.discover(START + 3600));
      expect(await pulled(google, [8, 10])).to.deep.equal(await pulled(prometheus, [8, 10]));
      expect(await pulled(google, [3])).to.deep.equal(await pulled(prometheus, [3]));
      const names = NEW_VITALS.map((_, at) => uuidOf(40 + at).toUpperCase());
      for (const server of [google, prometheus]) {
        const signs = await server.inquire(EPOCH, [{ names, targets: [] }], { maxGapSec: 150, showsGpus: () => true });
        expect(names.filter((name) => signs.get(name)!.vitals.some(({ isChanged }) => isChanged))).to.deep.equal(names);
      }
    });

    it("is read in lower case, as Azure's answers", async () => {
      const azure = await front((form) => {
        form.set("query", form.get("query")!.toLowerCase());
        return form.get("query")!.includes("__name__") ? [501, "Unsupported matcher"] : undefined;
      });
      const found = { uuid: uuidOf(12).toLowerCase(), hostname: "aks", model: "nvidia h100", stepSec: 30 };
      expect((await azure.discover(START + 3600)).find(({ hostname }) => hostname === "aks")).to.include(found);
      expect(await useOf(azure, 12)).to.deep.equal([500, 0]);
    });

    it("gets three queries for a past hour, each with Thanos' tenant", async () => {
      const tenants: unknown[] = [];
      await pulled(await front((_, { headers }) => void tenants.push(headers["thanos-tenant"])), [1], 86_400);
      expect(tenants).to.deep.equal(["fleet-a", "fleet-a", "fleet-a"]);
    });

    it("has its reason shown at every status", async () => {
      for (const [status, body, shown] of [
        [401, "no org id\n", /401 \(no org id\)/],
        [403, '{"message":"Missing Authentication Token"}', /Token\).*aws-sigv4-proxy/],
        [400, '{"error":{"message":"no such project"}}', /\(no such project\)/],
        [404, "page not found", /\(page not found\)/],
        [429, '{"error":"slow down"}', /\(slow down\)/],
        [502, "<html><title>Bad Gateway</title><body>", /\(Bad Gateway\)/],
      ] as const)
        expect(await (await front(() => [status, body])).check().catch(messageOf)).to.match(shown);
    });
  });

  describe("behind HTTPS_PROXY", () => {
    const allowed = { isProxyAllowed: true, isPrivateAllowed: true };

    it("is reached through a tunnel, with its certificate checked", async function () {
      needs(this, spawnSync("openssl", ["version"]).status === 0, "install openssl");
      const file = join(newFolder(), "key.pem");
      const words =
        "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=store.localhost -keyout";
      const cert = execFileSync("openssl", [...words.split(" "), file], { stdio: "pipe" });
      const empty = '{"status":"success","data":{"result":[]}}';
      const port = await portOf(
        createTlsServer({ key: readFileSync(file), cert }, (_, response) => response.end(empty)),
      );
      let status: number | undefined = 200;
      const asked: unknown[] = [];
      const proxy = createServer().on("connect", ({ url, headers }, socket) => {
        asked.push([url, headers.authorization]);
        closing.add(() => socket.destroy());
        socket.on("error", () => undefined);
        if (status !== undefined) socket.write(`HTTP/1.1 ${status} Answer\r\n\r\n`);
        if (status === 200) socket.pipe(connect(port, "127.0.0.1").on("error", () => undefined)).pipe(socket);
      });
      const { env } = process;
      process.env = { HTTPS_PROXY: `lender:sesame@127.0.0.1:${await portOf(proxy)}` };
      try {
        const url = `https://store.localhost:${port}`;
        await openPrometheus({ url, authorities: () => cert, authorization: () => "Bearer secret" }).check();
        expect(asked).to.deep.equal([[`store.localhost:${port}`, undefined]]);
        const fault = () => openPrometheus({ url }).check().catch(messageOf);
        expect(await fault()).to.contain("SELF_SIGNED");
        status = 407;
        expect(await fault())
          .to.contain("the proxy answered with status 407")
          .and.not.contain("sesame");
        status = undefined;
        expect(
          await sendOutbound(new URL(url), { ...allowed, timeoutMs: 50, limitBytes: 100 }).catch(messageOf),
        ).to.contain("HTTPS_PROXY");
      } finally {
        process.env = env;
      }
    });

    it("is asked directly on this machine, over http, by NO_PROXY, or if its address must be checked", () => {
      const env = { https_proxy: "http://proxy.example", NO_PROXY: "a.example, b.example" };
      const hosted = new URL("https://store.example");
      expect(proxyFor(hosted, allowed, env)?.HTTPS_PROXY).to.equal("http://proxy.example");
      const named = ["https://a.example", "https://store.b.example"];
      for (const url of ["https://localhost", "https://[::1]", "https://192.0.2.1", "http://store.example", ...named])
        expect(proxyFor(new URL(url), allowed, env), url).to.equal(undefined);
      for (const name of Object.keys(allowed))
        expect(proxyFor(hosted, { ...allowed, [name]: false }, env)).to.equal(undefined);
    });

    it("is asked directly within a range of NO_PROXY, and a wildcard names only subdomains", () => {
      const env = { https_proxy: "http://proxy.example", NO_PROXY: "11.0.0.9-11.0.1.0,*.a.example,1-b" };
      const isDirect = (host: string) => proxyFor(new URL(`https://${host}`), allowed, env) === undefined;
      const direct = ["11.0.0.9", "11.0.0.10", "11.0.1.0", "store.a.example"];
      expect([...direct, "11.0.0.8", "11.0.1.1", "a.example"].filter(isDirect)).to.deep.equal(direct);
    });
  });
});
