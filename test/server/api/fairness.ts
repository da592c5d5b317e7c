import { once } from "node:events";
import { connect, type AddressInfo, type Socket } from "node:net";
import { PassThrough } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";

import { expect } from "chai";

import { buildApp } from "../../../server/api/app.ts";
import type { Api } from "../../../server/api/http.ts";
import { ZERO_BYTES32 } from "../../../server/protocol/bytes.ts";
import { until } from "../agent/places.ts";
import { testConfig } from "../testConfig.ts";
import { sampleSources } from "./sample.ts";

const [GREEDY, OTHER, HONEST] = ["203.0.113.1", "203.0.113.2", "203.0.113.3"];
const FILE = `GET /peer/v1/files/readings/${ZERO_BYTES32}`;

describe("an oracle that an address tries to use up", () => {
  const sockets: Socket[] = [];
  let app: Api;
  let begun: { epoch: bigint; atMs: number }[];
  let stream: PassThrough;
  let heldCount: number;
  afterEach(async () => {
    for (const socket of sockets.splice(0)) socket.destroy();
    await app.close();
  });

  /** An inventory takes as many milliseconds as its epoch says. A file, a batch or a search never ends. */
  const start = async (settings = {}) => {
    [begun, heldCount] = [[], 0];
    const inventory = (epoch: bigint) => begun.push({ epoch, atMs: performance.now() }) && sleep(Number(epoch), []);
    const files = { find: () => ({ stored: () => ++heldCount && (stream = new PassThrough()) }) };
    const endless = () => new Promise<never>(() => heldCount++);
    const readings = { admit: () => undefined, take: endless };
    app = await buildApp({
      config: testConfig({ proxyCount: "1", ...settings }),
      sources: { ...sampleSources({ identity: endless }), readings },
      peers: { peer: { inventory, readings: () => [] }, files } as never,
      isOracle: true,
    });
    await app.listen({ host: "127.0.0.1", port: 0 });
  };
  /** Returns the status of the answer, or "closed". */
  const send = (from: string, line: string, body = "") => {
    const socket = connect((app.server.address() as AddressInfo).port, "127.0.0.1").on("error", () => undefined);
    sockets.push(socket);
    const head = `host: x\r\nx-forwarded-for: ${from}\r\ncontent-type: application/json\r\ncontent-length: ${body.length}`;
    socket.write(`${line} HTTP/1.1\r\n${head}\r\n\r\n${body}`);
    const status = once(socket, "data").then((data) => String(data).split(" ")[1]);
    return Promise.race([status, once(socket, "close").then(() => "closed")]).catch(() => "closed");
  };
  const inventory = (remoteAddress: string, epoch: number) =>
    app.inject({ url: `/peer/v1/inventory/${epoch}`, remoteAddress });

  it("closes a connection of the client with the most, to take another's", async () => {
    await start({ maxConnections: "4" });
    const held = [OTHER, GREEDY, GREEDY, GREEDY].map((from) => send(from, FILE));
    await until(() => heldCount === 4, "four requests");
    expect(await send(HONEST, "GET /health")).to.equal("200");
    expect(await Promise.race(held.slice(1))).to.equal("closed");
  });

  it("takes a peer's request while whole bodies wait for their answers", async () => {
    await start({ ingestBytes: "131072" });
    const held = [GREEDY, OTHER].map((from) => send(from, "POST /v1/readings/batch", " ".repeat(65_536)));
    await until(() => heldCount === 2, "two batches");
    expect(await send(HONEST, "POST /peer/v1/readings", '{"epoch":"1","hashes":[]}')).to.equal("200");
    expect(await Promise.race(held)).to.equal("closed");
  });

  it("lets an IPv6 network rest as long as its request took, and serves others meanwhile", async () => {
    await start();
    await Promise.all([inventory("2001:db8::1", 300), inventory("2001:db8::2", 1), inventory(HONEST, 2)]);
    expect(begun.map(({ epoch }) => epoch)).to.deep.equal([300n, 2n, 1n]);
    expect(begun[2]!.atMs - begun[0]!.atMs).to.be.above(500);
  });

  it("begins an address's next request although the last one takes long", async () => {
    await start();
    const slow = inventory(HONEST, 4_000).then(() => begun.length);
    await inventory(HONEST, 1);
    expect(await slow).to.equal(2);
  });

  it("runs one search at a time, also when its client has left, and other lookups beside it", async () => {
    await start();
    void send(GREEDY, `GET /v1/search/identity/${ZERO_BYTES32}`);
    await until(() => heldCount === 1, "a search");
    sockets[0]!.destroy();
    void send(OTHER, `GET /v1/search/identity/${ZERO_BYTES32}`);
    await sleep(200);
    expect([await send(HONEST, "GET /v1/lots"), heldCount]).to.deep.equal(["200", 1]);
  });

  it("does not read a file of which only the head is asked", async () => {
    await start();
    expect([await send(GREEDY, FILE.replace("GET", "HEAD")), stream.destroyed]).to.deep.equal(["200", true]);
  });

  it("holds at most 64 answers for an address, until it has read or left one", async () => {
    await start();
    for (let count = 0; count < 64; count++) void send(GREEDY, FILE);
    await until(() => heldCount === 64, "64 requests");
    expect([await send(GREEDY, "GET /health"), await send(GREEDY, "GET /v1/sealing")]).to.deep.equal(["429", "200"]);
    sockets[0]!.destroy();
    while ((await send(GREEDY, "GET /health")) !== "200") await sleep(20);
  });
});
