import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { request } from "node:https";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";

import { expect } from "chai";

import { buildApp } from "../../server/api/app.ts";
import { openClosing } from "../../server/base/closing.ts";
import { freePort } from "../../server/base/freePort.ts";
import { launch } from "../../world/launch.ts";
import { needs } from "../needs.ts";
import { sampleSources } from "../server/api/sample.ts";
import { testConfig } from "../server/testConfig.ts";
import { openPeerPort } from "../worlds/peerPorts.ts";

const HAPROXY = "/usr/sbin/haproxy";
const [ORACLE, PORTAL] = ["oracle.example.org", "portal.example.org"];

describe("the example of a proxy with TLS", function () {
  this.timeout(120_000);
  const closing = openClosing();
  let ports: { public: number; peers: number };
  let ca: Buffer;

  /** Connects to this machine, and checks the certificate for the name. */
  async function open(host: string, path: string, { port = ports.public, headers = {} } = {}) {
    const options = { host: "127.0.0.1", servername: host, port, path, ca, agent: false };
    const sent = request({ ...options, headers: { host: `${host}:${port}`, ...headers } }).end();
    return ((await once(sent, "response")) as [IncomingMessage])[0];
  }
  const statusOf = async (...asked: Parameters<typeof open>) => (await open(...asked)).resume().statusCode;

  before(async function () {
    needs(this, existsSync(HAPROXY), "install Debian's haproxy");
    const folder = mkdtempSync(join(tmpdir(), "rackbond-tls-"));
    closing.add(() => rmSync(folder, { recursive: true, force: true }));
    mkdirSync(join(folder, "certs"));
    const newKey = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key -out cert -subj /CN=test";
    const names = ["-addext", `subjectAltName=DNS:${ORACLE},DNS:${PORTAL}`];
    execFileSync("openssl", [...newKey.split(" "), ...names], { cwd: folder, stdio: "pipe" });
    ca = readFileSync(join(folder, "cert"));
    writeFileSync(join(folder, "certs/own.pem"), Buffer.concat([ca, readFileSync(join(folder, "key"))]));

    const serve = async (isOracle: boolean) => {
      const app = await buildApp({ config: testConfig({ proxyCount: "1" }), sources: sampleSources(), isOracle });
      closing.add(() => app.close());
      return await app.listen({ host: "127.0.0.1", port: 0 });
    };
    const peerPort = await openPeerPort({ peer: {} as never, files: {} as never });
    closing.add(() => peerPort.app.close());
    ports = { public: await freePort(), peers: await freePort() };
    const own = {
      "  log /dev/log local0\n  user haproxy\n  group haproxy\n": "",
      "maxconn 8000": "maxconn 80",
      "gt 4000": "gt 40",
      "/etc/haproxy/certs": join(folder, "certs"),
      "bind :443": `bind 127.0.0.1:${ports.public}`,
      "bind :8443": `bind 127.0.0.1:${ports.peers}`,
      "127.0.0.1:3010\n": `${new URL(await serve(true)).host}\n`,
      "127.0.0.1:3020\n": `${new URL(peerPort.url).host}\n`,
      "127.0.0.1:3000\n": `${new URL(await serve(false)).host}\n`,
    };
    let settings = readFileSync("packages/hosting/tls.cfg", "utf8");
    for (const [example, value] of Object.entries(own)) {
      expect(settings).to.contain(example);
      settings = settings.replaceAll(example, value);
    }
    writeFileSync(join(folder, "haproxy.cfg"), settings);
    const proxy = launch([HAPROXY, "-db", "-n", "700", "-f", join(folder, "haproxy.cfg")]);
    closing.add(proxy.stop);
    await proxy.ready(async () => (await statusOf(PORTAL, "/health")) === 200);
  });
  after(() => closing.close());

  it("sends each name to its server, and the peers' port to the vote", async () => {
    const hasOrders = async (host: string) => (await text(await open(host, "/openapi.json"))).includes("/v1/orders");
    expect([await hasOrders(PORTAL), await hasOrders(ORACLE)]).to.deep.equal([true, false]);
    expect(await statusOf(ORACLE, "/peer/v1/inventory/1", { port: ports.peers })).to.equal(401);
    expect(await statusOf(ORACLE, "/peer/v1/inventory/1")).to.equal(404);
  });

  for (const [name, connectionCount] of [
    ["peers", 500],
    ["public", 80],
  ] as const)
    it(`answers at the ${name} port while another address opens all its connections`, async function () {
      this.timeout(10_000);
      const port = ports[name];
      const idle = Array.from({ length: connectionCount }, () =>
        connect({ host: "127.0.0.1", port, localAddress: "127.0.0.2" }).on("error", () => {}),
      );
      try {
        await Promise.allSettled(idle.map((socket) => once(socket, "connect")));
        expect(await statusOf(ORACLE, "/health", { port })).to.equal(200);
      } finally {
        for (const socket of idle) socket.destroy();
      }
    });

  it("closes the servers' metrics however the path is written, but not those of lots", async () => {
    for (const host of [ORACLE, PORTAL])
      for (const path of ["/metrics", "/metrics?x", "/%6detrics"])
        expect(await statusOf(host, path), path).to.equal(403);
    expect(await statusOf(PORTAL, "/metrics/fleet")).to.equal(200);
  });

  it("passes on the stream's first message while the answer is still open", async () => {
    const stream = await open(PORTAL, "/v1/stream");
    const [first] = (await once(stream, "data")) as [Buffer];
    expect([stream.statusCode, stream.complete]).to.deep.equal([200, false]);
    expect(String(first)).to.contain("retry:");
    stream.destroy();
  });

  it("lets no client choose the address that its requests are counted by", async () => {
    const leftAs = async (address: string) => {
      const answer = await open(PORTAL, "/v1/summary", { headers: { "x-forwarded-for": address } });
      return Number(answer.resume().headers["x-ratelimit-remaining"]);
    };
    expect((await leftAs("192.0.2.1")) - (await leftAs("192.0.2.2"))).to.equal(1);
  });
});
