import { existsSync, writeFileSync } from "node:fs";
import { Agent, createServer, request as httpRequest } from "node:http";
import { connect, type AddressInfo } from "node:net";
import { pipeline } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";

import { expect } from "chai";

import { buildApp } from "../../../server/api/app.ts";
import { openClosing } from "../../../server/base/closing.ts";
import { scaledMs } from "../../../server/base/timeLimit.ts";
import type { Oracle } from "../../../server/oracle/oracle.ts";
import { peerClient } from "../../../server/oracle/peerClient.ts";
import type { Peer } from "../../../server/oracle/peers.ts";
import { sampleSources } from "../api/sample.ts";
import { testConfig } from "../testConfig.ts";
import { laneForEach, openPeerPort, tokenOf } from "../../worlds/peerPorts.ts";
import { FIRST_EPOCH as E, readingOf, startStage, wire, type Stage } from "../../worlds/withOracles.ts";

const NOW = (E + 1n) * 3600n;

describe("four honest oracles", function () {
  this.timeout(400_000);
  let stage: Stage;
  const closing = openClosing();
  before(async () => (stage = await startStage()));
  after(() => stage.stop());
  beforeEach(() => stage.reset());
  afterEach(async () => {
    await stage.stopOracles();
    await closing.close();
  });

  const give = (oracles: readonly Oracle[], ...hosts: number[]) => {
    const batch = hosts.map((host) => wire(readingOf(stage, host, E)));
    return Promise.all(oracles.map((oracle) => oracle.ingest(batch, NOW)));
  };
  const reportedCount = async (oracles: readonly Oracle[]) => {
    await stage.advanceTo(NOW);
    return (await stage.until(oracles, ({ lastEpoch }) => lastEpoch === E)).newest!.report.devicesReportingCount;
  };

  it("file a report that they had signed, after a restart on an older database, also if one copy is damaged", async () => {
    const noGas = { ...stage.startTransmitter(), transmit: () => Promise.reject(new Error("no gas")) };
    const oracles = await stage.startOracles({}, noGas);
    await give(oracles, 0, 1, 2);
    await stage.advanceTo(NOW);
    await stage.until(oracles, () => oracles.every(({ oracleId }) => existsSync(stage.markFile(oracleId))));
    await stage.stopOracles();
    await stage.store.db.query("truncate readings, ballots, drafts, decisions, signatures");
    writeFileSync(`${stage.markFile(0)}.decision`, "{");
    expect(await reportedCount(await stage.startOracles())).to.equal(3n);
  });

  /** Puts each oracle's public port, with the relay on, behind a balancer that appends its own address. */
  const behind = (ports: number[], onSlow: () => void) => (own: readonly Peer[]) =>
    Promise.all(
      own.map(async (peer) => {
        const config = testConfig({ proxyCount: "1", requestTimeoutMs: "600000" });
        const voter = await openPeerPort({ peer, files: stage.files, relaySecret: "secret" });
        closing.add(() => voter.app.close());
        const relay = { url: voter.url, secret: "secret" };
        const app = await buildApp({
          config,
          sources: sampleSources(),
          peers: { relay, files: stage.files },
          isOracle: true,
        });
        const url = await app.listen({ host: "127.0.0.1", port: 0 });
        app.server.on("request", ({ headers }) => "x-client" in headers && onSlow());
        const agent = new Agent();
        const balancer = createServer((request, reply) => {
          const client = String(request.headers["x-client"] ?? "198.51.100.1");
          const headers = { ...request.headers, "x-forwarded-for": `${client},192.0.2.1` };
          const passed = httpRequest(url + request.url!, { method: request.method, headers, agent }, (answer) =>
            pipeline(answer, reply.writeHead(answer.statusCode!, answer.headers), () => undefined),
          );
          request.pipe(passed.on("error", () => reply.destroy()));
          reply.once("close", () => passed.destroy());
        });
        await new Promise<void>((resolve) => balancer.listen(0, "127.0.0.1", resolve));
        closing.add(() => app.close());
        closing.add(() => balancer.close().closeAllConnections());
        const { port } = balancer.address() as AddressInfo;
        ports.push(port);
        return peerClient({ url: `http://127.0.0.1:${port}`, timeoutMs: scaledMs(5_000) });
      }),
    );

  it("report beside a slow client that shares their address, as behind Google's balancer", async () => {
    const ports: number[] = [];
    let slowCount = 0;
    const oracles = await stage.startOracles({ roundMs: 5_000, peers: behind(ports, () => slowCount++) });
    await give(oracles, 0, 1, 2);
    const head = "host: x\r\nx-client: 203.0.113.9\r\ncontent-type: application/json\r\ncontent-length: 2";
    for (let count = 0; count < 70; count++)
      for (const port of ports) {
        const socket = connect(port, "127.0.0.1").on("error", () => undefined);
        socket.write(
          `${count % 2 === 0 ? "PUT /v1/nodes/1/evidence" : "POST /peer/v1/messages"} HTTP/1.1\r\n${head}\r\n\r\n{`,
        );
        closing.add(() => socket.destroy());
      }
    await stage.until(oracles, () => slowCount === 280);
    expect(await reportedCount(oracles)).to.equal(3n);
  });

  for (const [balancer, proxyCount, forwarded] of [
    ["Azure's", "1", ["203.0.113.9:50001", "203.0.113.9:50002", "203.0.113.8:50001"]],
    ["Azure's, with IPv6", "1", ["[2001:db8::1]:50001", "2001:db8::2", "[2001:db8:1::1]:50001"]],
    ["Google's", "2", ["203.0.113.9,192.0.2.1", "198.51.100.7,203.0.113.9,192.0.2.1", "203.0.113.8,192.0.2.1"]],
  ] as const)
    it(`count each client by itself behind a balancer like ${balancer}`, async () => {
      const app = await buildApp({
        config: testConfig({ proxyCount, requestsPerMinute: "1" }),
        sources: sampleSources(),
      });
      closing.add(() => app.close());
      const statuses = [];
      for (const header of forwarded)
        statuses.push((await app.inject({ url: "/v1/lots", headers: { "x-forwarded-for": header } })).statusCode);
      expect(statuses).to.deep.equal([200, 429, 200]);
    });

  /** Inventories are delayed. Two of three readings reach only two oracles each. */
  const startSlow = async (delayOf: (index: number) => Promise<unknown>) => {
    const peers = (own: readonly Peer[]) =>
      Promise.all(
        own.map(async (honest, index) => {
          const peer: Peer = { ...honest, inventory: (epoch) => delayOf(index).then(() => honest.inventory(epoch)) };
          const { app, url } = await openPeerPort({ peer, files: stage.files, tokens: laneForEach() });
          closing.add(() => app.close());
          return peerClient({ url, timeoutMs: 500, tokenFor: tokenOf });
        }),
      );
    const oracles = await stage.startOracles({ roundMs: 500, peers });
    await Promise.all([give(oracles, 2), give(oracles.slice(0, 2), 0), give(oracles.slice(2), 1)]);
    return oracles;
  };

  it("report in a later round if each inventory outlasts the first round", async () => {
    expect(await reportedCount(await startSlow(() => sleep(600)))).to.equal(3n);
  });

  it("report although the limits grow and one inventory never comes", async () => {
    const oracles = await startSlow((index) => (index === 0 ? new Promise(() => undefined) : Promise.resolve()));
    expect(await reportedCount(oracles)).to.equal(3n);
  });
});
