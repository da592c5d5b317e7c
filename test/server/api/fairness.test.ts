import { once } from "node:events";
import { connect, type AddressInfo, type Socket } from "node:net";
import { PassThrough } from "node:stream";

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
  let stream: PassThrough;
  let heldCount: number;
  afterEach(async () => {
    for (const socket of sockets.splice(0)) socket.destroy();
    await app.close();
  });

  /** A file or a batch never ends. */
  const start = async (settings = {}) => {
    heldCount = 0;
    const files = { find: () => ({ stored: () => ++heldCount && (stream = new PassThrough()) }) };
    const endless = () => new Promise<never>(() => heldCount++);
    const readings = { admit: () => undefined, take: endless };
    app = await buildApp({
      config: testConfig({ proxyCount: "1", ...settings }),
      sources: { ...sampleSources(), readings },
      peers: { files } as never,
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

  it("closes a connection of the client with the most, to take another's", async () => {
    await start({ maxConnections: "4" });
    const held = [OTHER, GREEDY, GREEDY, GREEDY].map((from) => send(from, FILE));
    await until(() => heldCount === 4, "four requests");
    expect(await send(HONEST, "GET /health")).to.equal("200");
    expect(await Promise.race(held.slice(1))).to.equal("closed");
  });

  it("takes another's batch while whole bodies wait for their answers", async () => {
    await start({ ingestBytes: "131072" });
    const held = [GREEDY, OTHER].map((from) => send(from, "POST /v1/readings/batch", " ".repeat(65_536)));
    await until(() => heldCount === 2, "two batches");
    void send(HONEST, "POST /v1/readings/batch", "[]");
    await until(() => heldCount === 3, "the third batch");
    expect(await Promise.race(held)).to.equal("closed");
  });

  it("does not read a file of which only the head is asked", async () => {
    await start();
    expect([await send(GREEDY, FILE.replace("GET", "HEAD")), stream.destroyed]).to.deep.equal(["200", true]);
  });
});
