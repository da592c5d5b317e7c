import { once } from "node:events";
import { mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type IncomingMessage, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text as textOf } from "node:stream/consumers";

import { expect } from "chai";

import { runGateway } from "../../../server/agent/gateway.ts";
import { startAgentHost, type HostedNode } from "../../../server/agent/host.ts";
import { openPrometheus, type Prometheus } from "../../../server/agent/prometheus.ts";
import { codeOf } from "../../../server/base/failure.ts";
import { scaledMs } from "../../../server/base/timeLimit.ts";
import { authorizationOf } from "../../../server/keys/login.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { lineOf } from "../../../server/protocol/telemetry/exposition.ts";
import type { SignedReadingJson } from "../../../server/protocol/telemetry/reading.ts";
import { readScrape } from "../../../server/protocol/telemetry/scrape.ts";
import { until } from "../../../world/until.ts";
import { needsDataSet } from "../../dataSets.ts";
import { needs } from "../../needs.ts";
import {
  hasMetricsServer,
  startMetricsServer,
  type MetricsServer,
  type StoredScrape,
} from "../../worlds/prometheus.ts";

const EPOCH = 490_000;
const START = EPOCH * 3600;
const DOMAIN: Hex = `0x${"11".repeat(32)}`;
const H100 = "NVIDIA H100 80GB HBM3";
const SERIAL = "692409005408";
const uuidOf = (index: number) => `GPU-abcdef00-0000-4000-8000-${String(index).padStart(12, "0")}`;
const EIGHT = [0, 1, 2, 3, 4, 5, 6, 7].map(uuidOf);
const WHOLE_HOUR = { wattHours: 500, availableSec: 3600 };

/** A GPU at 500 W and 40 % activity. Its counter is blank at two scrapes. */
function nvidia(uuid: string, hostname: string, sec: number): string {
  const labels = `{UUID="${uuid}",modelName="${H100}",Hostname="${hostname}"}`;
  const energy = sec > 5000 && sec < 5030 ? "9223372036854775794" : 9e12 + sec * 500_000;
  return `DCGM_FI_DEV_TOTAL_ENERGY_CONSUMPTION${labels} ${energy}\nDCGM_FI_DEV_POWER_USAGE${labels} 500\nDCGM_FI_PROF_SM_ACTIVE${labels} 0.4\n`;
}

function amd(sec: number): string {
  const labels = `{serial_number="${SERIAL}",card_model="102-G30211-0C",card_series="AMD Instinct MI300X",hostname="amd-1"}`;
  return `amd_gpu_energy_consumed${labels} ${1e15 + sec * 5e8}\namd_gpu_package_power${labels} 500\n`;
}

function scrapes(
  fromSec: number,
  toSec: number,
  textAt: (sec: number) => string,
  labels = {},
  stepSec = 15,
): StoredScrape[] {
  const seconds = Array.from({ length: (toSec - fromSec) / stepSec }, (_, index) => fromSec + index * stepSec);
  return seconds.map((sec) => ({ atMilliSec: (START + sec) * 1000, text: textAt(sec), labels }));
}

const nodeOf = (uuids: readonly string[]): HostedNode => ({
  hostname: "registered",
  nodeId: 1n,
  lotId: 1n,
  allocation: "dedicated",
  maxGapSec: 120,
  deviceIndex: new Map(uuids.map((uuid, index) => [uuid.toUpperCase(), index])),
  sign: () => Promise.resolve<Hex>(`0x${"00".repeat(64)}`),
});

const figuresOf = ({ reading }: SignedReadingJson) =>
  reading.devices.map(({ energyStartMJ, energyEndMJ, availableSec }) => ({
    wattHours: Math.round(Number(BigInt(energyEndMJ) - BigInt(energyStartMJ)) / 3.6e6),
    availableSec: Number(availableSec),
  }));

describe("pulling from the query API", () => {
  let folder: string;
  beforeEach(() => (folder = mkdtempSync(join(tmpdir(), "rackbond-pulling-"))));
  afterEach(() => rmSync(folder, { recursive: true, force: true }));

  /** The figures of the second of two hours, since a first hour begins only with its first sample. */
  async function secondHour(prometheus: Prometheus, uuids: readonly string[], firstEpoch = EPOCH) {
    const node = nodeOf(uuids);
    const agent = startAgentHost({ folder: mkdtempSync(join(folder, "agent")), domain: DOMAIN, nodes: [node] });
    const hosts = [{ hostname: node.hostname, uuids: [...node.deviceIndex.keys()] }];
    const readings = [];
    for (const epoch of [firstEpoch, firstEpoch + 1].map(BigInt)) {
      await prometheus.pull(epoch, hosts, (...scrape) => agent.take(...scrape));
      readings.push(...(await agent.closeEpoch(epoch)));
    }
    await agent.close();
    return figuresOf(readings[1]!);
  }

  for (const program of ["prometheus", "victoria-metrics"] as const) {
    describe(`of ${program}`, () => {
      let server: MetricsServer;
      let prometheus: Prometheus;
      before(async function () {
        needs(this, hasMetricsServer(program), `install Debian's ${program}`);
        // Either limit is too low for an hour of eight GPUs in one query.
        server = await startMetricsServer(program, [
          program === "prometheus" ? "--query.max-samples=3000" : "-search.maxExportSeries=20",
        ]);
        prometheus = openPrometheus({ url: `${server.url}/graph` });
        const paired = (sec: number) => nvidia(uuidOf(8), "dcgm-exporter-x7k2p", sec);
        await server.write([
          ...scrapes(7, 7300, (sec) => EIGHT.map((uuid) => nvidia(uuid, sec < 6000 ? "old" : "new", sec)).join("")),
          ...scrapes(3, 7300, amd),
          // The second replica's clock is 4 seconds ahead, and the first replica is away for ten minutes.
          ...scrapes(14, 7300, paired, { node: "paired", replica: "a" }).toSpliced(300, 40),
          ...scrapes(16, 7300, (sec) => paired(sec - 4), { node: "paired", replica: "b" }),
          ...scrapes(5 * 3600 + 7, 6 * 3600 + 100, () => "up 0"),
        ]);
        await until(async () => (await prometheus.discover(START + 7200)).length === 10, "the stored samples");
      });
      after(() => hasMetricsServer(program) && server.stop());

      it("finds each GPU once, under its newest host", async () => {
        const found = await prometheus.discover(START + 7200);
        expect(found.map(({ target: _, otherIds: _ids, ...gpu }) => gpu)).to.deep.equal([
          { uuid: SERIAL, hostname: "amd-1", model: "AMD Instinct MI300X", stepSec: 15 },
          ...EIGHT.map((uuid) => ({ uuid, hostname: "new", model: H100, stepSec: 15 })),
          { uuid: uuidOf(8), hostname: "paired", model: H100, stepSec: 13 },
        ]);
      });

      it("gives the last day's use, without a figure for an absent metric", async () => {
        const uses = await prometheus.useOf(START + 7200 - 86_400, START + 7200);
        expect(uses.get(uuidOf(8))).to.deep.equal({ meanWatts: 500, meanUtilizationPercent: 40 });
        expect(uses.get(SERIAL)).to.deep.equal({ meanWatts: 500 });
      });

      it("reads a whole hour of a renamed host, within the server's limit", async () => {
        expect(await secondHour(prometheus, EIGHT)).to.deep.equal(EIGHT.map(() => WHOLE_HOUR));
      });

      it("reads AMD's exporter", async () => {
        expect(await secondHour(prometheus, [SERIAL])).to.deep.equal([WHOLE_HOUR]);
      });

      it("counts two replicas once", async () => {
        expect(await secondHour(prometheus, [uuidOf(8)])).to.deep.equal([WHOLE_HOUR]);
      });

      it("tells hosts that were down from a server that was off or is behind", async () => {
        const hosts = [{ hostname: "new", uuids: EIGHT }];
        const outcomeOf = (hour: number) =>
          prometheus
            .pullSamples(BigInt(EPOCH + hour), hosts, () => undefined, {
              maxGapSec: 120,
              nowSec: START + 6 * 3600 + 120,
            })
            .then(({ scrapeCount }) => scrapeCount, codeOf);
        expect(await Promise.all([2, 3, 5, 6].map(outcomeOf))).to.deep.equal([
          3,
          "Prometheus_NoRecord",
          0,
          "Prometheus_Behind",
        ]);
      });

      if (program === "prometheus") describeProxied(() => server.url);

      it("finds and reads the GPUs of each real scrape", async function () {
        const data = needsDataSet(this, "dcgm");
        const names = readdirSync(data).filter((name) => /\.(prom|json)$/.test(name));
        expect(names).to.not.have.length(0);
        for (const [index, name] of names.entries()) {
          const stored = readFileSync(join(data, name), "utf8");
          // A counter that stands still would be a frozen exporter.
          const text = (name.endsWith(".json") ? expositionOf(stored) : stored).replace(/^.*ENERGY.*\n/gm, "");
          const { samples } = readScrape(text);
          const hour = 10 + 4 * index;
          await server.write(scrapes(hour * 3600 + 7, (hour + 2) * 3600 + 100, () => text, {}, 60));
          const found = await until(async () => {
            const gpus = await prometheus.discover(START + (hour + 2) * 3600);
            return gpus.length === samples.length && gpus;
          }, name);
          expect(found.map(({ uuid, model }) => [uuid, model])).to.have.deep.members(
            samples.map(({ uuid, model }) => [uuid, model]),
          );
          expect(
            await secondHour(
              prometheus,
              samples.map(({ uuid }) => uuid),
              EPOCH + hour,
            ),
            name,
          ).to.deep.equal(
            samples.map(({ powerMilliW }) => ({
              wattHours: Math.round(Number(powerMilliW) / 1000),
              availableSec: 3600,
            })),
          );
        }
      });
    });
  }

  function describeProxied(upstream: () => string) {
    describe("behind a proxy", () => {
      let proxy: Server;
      let url: string;
      let last: IncomingMessage;
      let fault: ((query: string) => readonly [number, unknown] | undefined) | undefined;
      const EMPTY = { status: "success", data: { result: [] } };
      before(async () => {
        proxy = createServer((request, response) => {
          last = request;
          void textOf(request).then(async (form) => {
            const body = new URLSearchParams(form);
            const answer = await fetch(upstream() + request.url!.replace("/select/7", ""), { method: "POST", body });
            const real = [answer.status, await answer.json()] as const;
            const [status, json] = fault?.(body.get("query")!) ?? real;
            response.writeHead(status).end(JSON.stringify(json));
          });
        });
        await once(proxy.listen(0, "127.0.0.1"), "listening");
        url = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}/select/7/`;
      });
      afterEach(() => (fault = undefined));
      after(() => proxy.close());

      it("sends the path prefix, the tenant, and a token or a password", async () => {
        const file = join(folder, "secret");
        writeFileSync(file, "sesame\n", { mode: 0o600 });
        const seen = [];
        for (const login of [{ tokenFile: file }, { user: "lender", passwordFile: file }]) {
          await openPrometheus({ url, tenant: "fleet-a", ...authorizationOf(login, "the") }).check();
          seen.push([last.url, last.headers["x-scope-orgid"], last.headers.authorization]);
        }
        expect(seen).to.deep.equal([
          ["/select/7/api/v1/query", "fleet-a", "Bearer sesame"],
          ["/select/7/api/v1/query", "fleet-a", `Basic ${btoa("lender:sesame")}`],
        ]);
      });

      it("takes no failed or partial answer for an hour without samples", async () => {
        for (const [code, status, json] of [
          ["Prometheus_Partial", 200, { ...EMPTY, warnings: ["store 2 is unavailable"] }],
          ["Prometheus_Partial", 200, { ...EMPTY, isPartial: true }],
          ["Prometheus_QueryFailed", 422, { status: "error", error: "too many chunks" }],
          ["Prometheus_NoAnswer", 503, "starting"],
          ["Prometheus_Refused", 401, "no org id"],
          ["Prometheus_BadAnswer", 200, "<html>Sign in</html>"],
        ] as const) {
          fault = (query) => (query.includes(uuidOf(7)) ? [status, json] : undefined);
          const hosts = [{ hostname: "new", uuids: EIGHT }];
          expect(
            await openPrometheus({ url })
              .pull(BigInt(EPOCH), hosts, () => Promise.resolve())
              .catch(codeOf),
          ).to.equal(code);
        }
      });

      it("lets a gateway keep the hour open, and sign it whole after a restart", async () => {
        const lines: string[] = [];
        let nowMs = (START + 100) * 1000;
        const start = () =>
          runGateway(
            {
              prometheus: openPrometheus({ url }),
              nodes: [nodeOf(EIGHT)],
              domain: DOMAIN,
              listen: { host: "127.0.0.1", port: 0 },
              token: undefined,
              folder,
              oracles: [],
              isPrivateAllowed: true,
              labels: { host: [] },
              maxJournalBytes: 1e8,
              closeDelaySec: 60,
              timeoutMs: scaledMs(10_000),
              backoffMs: [10, 20],
              log: (line) => lines.push(line),
            },
            { nowMs: () => nowMs, tickMs: 2 },
          );
        const signed = () =>
          readdirSync(join(folder, "spool"))
            .filter((name) => name.endsWith(".ndjson"))
            .map((name) => JSON.parse(readFileSync(join(folder, "spool", name), "utf8")) as SignedReadingJson);
        let gateway = await start();
        const hasSigned = async () => /readings_total 1\n/.test(await (await fetch(`${gateway.url}/metrics`)).text());
        try {
          const pushed = await fetch(`${gateway.url}/api/v1/exposition/registered`, { method: "POST", body: "" });
          expect(pushed.status).to.equal(405);
          nowMs += 3_600_000;
          await until(hasSigned, "the first hour");
          fault = (query) => (query.includes(uuidOf(7)) ? [200, { ...EMPTY, isPartial: true }] : undefined);
          nowMs += 3_600_000;
          await until(() => lines.some((line) => /stays open.*partial/.test(line)), "the partial answer");
          await gateway.stop();
          fault = undefined;
          gateway = await start();
          await until(hasSigned, "the second hour");
        } finally {
          await gateway.stop();
        }
        const second = signed().filter(({ reading }) => Number(reading.epoch) === EPOCH + 1);
        expect(second.map(figuresOf)).to.deep.equal([EIGHT.map(() => WHOLE_HOUR)]);
      });
    });
  }
});

/** The text format of a stored answer of the query API. */
function expositionOf(json: string): string {
  const { data } = JSON.parse(json) as {
    data: { result: { metric: Record<string, string>; value: [number, string] }[] };
  };
  return data.result
    .map(
      ({ metric: { __name__: name = "", ...labels }, value }) =>
        `${lineOf({ name, labels: new Map(Object.entries(labels)), value: value[1], line: 0 })}\n`,
    )
    .join("");
}
