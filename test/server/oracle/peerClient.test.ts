import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { globalAgent } from "node:http";
import { createServer, type AddressInfo, type Socket } from "node:net";
import { Readable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { constants, gzipSync, zstdCompressSync } from "node:zlib";

import { expect } from "chai";
import Fastify from "fastify";

import { diceOf } from "../../../scripts/chaos/dice.ts";
import { readingOf, signed, simulateFleet } from "../../../scripts/chaos/fleet.ts";
import { codeOf } from "../../../server/base/failure.ts";
import { peerClient } from "../../../server/oracle/peerClient.ts";
import { ASKED_AT_ONCE, type Peer } from "../../../server/oracle/peers.ts";
import { startHistory } from "../../../server/oracle/reportedSets.ts";
import { ZERO_BYTES32 } from "../../../server/protocol/bytes.ts";
import { aggregate, initialState, stateLine } from "../../../server/protocol/telemetry/aggregate.ts";
import { parseReadingSet } from "../../../server/protocol/telemetry/publication.ts";
import { MAX_DEVICES } from "../../../server/protocol/telemetry/reading.ts";

describe("a peer's large answer", () => {
  const app = Fastify().all("/*", () => answer);
  let answer: string;
  let peer: Peer;
  before(async () => {
    peer = peerClient({ url: await app.listen({ host: "127.0.0.1", port: 0 }), timeoutMs: 60_000 });
  });
  after(() => app.close());

  it("is read if it has the largest readings that a proposer asks for", async () => {
    const node = simulateFleet("wide", 1, 1, MAX_DEVICES)[0]!.nodes[0]!;
    const { json } = signed(ZERO_BYTES32, readingOf(node, 1n, diceOf("wide", "hours")), node.key);
    answer = JSON.stringify(Array(ASKED_AT_ONCE).fill(json));
    expect(await peer.readings(1n, [])).to.have.length(ASKED_AT_ONCE);
  });

  it("is not parsed if it has over a million values, nor is such a line of a set", async () => {
    for (answer of [`[${"0,".repeat(1_000_000)}0]`, "[".repeat(1_000_001)]) {
      expect(await peer.readings(1n, []).then(() => "read", String)).to.contain("Lines_TooManyValues");
      expect(await parseReadingSet([answer]).catch(String)).to.contain("Lines_TooManyValues");
    }
  });

  it("is not parsed if it has a very long key", async () => {
    answer = JSON.stringify([{ [`${"k".repeat(1 << 22)},"short`]: 0 }]);
    expect(await peer.readings(1n, []).then(() => "read", String)).to.contain("Lines_OddKey");
  });

  it("ends no process by an error of its connection afterwards", async () => {
    answer = "[]";
    const listenerCount = new Promise((resolve) =>
      globalAgent.prependOnceListener("free", (socket: Socket) => resolve(socket.listenerCount("error"))),
    );
    await peer.readings(1n, []);
    expect(await listenerCount).to.equal(1);
  });

  it("is closed if a set's first line is refused", async () => {
    const lines = Readable.from(["junk", "more"]);
    expect(await parseReadingSet(lines).catch(String)).to.contain("ReadingSet_Malformed");
    expect(lines.destroyed).to.equal(true);
  });

  it("leaves one entry of an inventory for each wanted node", async () => {
    answer = [1, 2, 2, 3].map((nodeId) => `${nodeId} ${ZERO_BYTES32}\n`).join("");
    const held = await peer.inventory(1n, (nodeId) => nodeId > 1n);
    expect(held.map(({ nodeId }) => nodeId)).to.deep.equal([2n, 3n]);
  });
});

describe("a reading set that comes slowly", () => {
  const { dataHash, state } = aggregate(1n, initialState(1n), [], []);
  const app = Fastify().get("/*", () => sleep(300, zstdCompressSync(`${stateLine(state)}\n`)));
  after(() => app.close());

  it("is waited for if the fleet is large", async () => {
    const peer = peerClient({ url: await app.listen({ host: "127.0.0.1", port: 0 }), timeoutMs: 1 });
    const history = startHistory({ files: { has: () => false }, peers: () => [peer] } as never);
    expect(await history.set(dataHash, 8n, "proposed").catch(codeOf)).to.equal("History_NoSet");
    expect((await history.set(dataHash, 1_000_000n, "proposed")).state).to.deep.equal(state);
  });
});

describe("a peer that answers as it likes", () => {
  const server = createServer((socket) => socket.on("error", () => undefined).once("data", () => socket.write(raw)));
  let raw: Buffer;
  before(() => once(server.listen(0, "127.0.0.1"), "listening"));
  after(() => void server.close());

  const answering = (head: string, body: Uint8Array, timeoutMs = 60_000) => {
    raw = Buffer.concat([Buffer.from(`HTTP/1.1 ${head}\r\nconnection: close\r\n\r\n`), body]);
    return peerClient({ url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, timeoutMs });
  };

  it("gets no content encoding decoded", async () => {
    const body = gzipSync("[]");
    const peer = answering(`200 OK\r\ncontent-encoding: gzip\r\ncontent-length: ${body.length}`, body);
    expect(await peer.readings(1n, []).then(() => "read", String)).to.contain("Peer_NotJson");
  });

  it("gets no file with a large window decompressed", async () => {
    const text = `${"a".repeat(5 << 20)}\n`;
    const outcomes = [];
    for (const params of [{}, { [constants.ZSTD_c_windowLog]: 27 }]) {
      const body = zstdCompressSync(text, { params });
      const lines = await answering(`200 OK\r\ncontent-length: ${body.length}`, body).file("readings", ZERO_BYTES32);
      outcomes.push(
        await Readable.from(lines!)
          .toArray()
          .then(() => "read", codeOf),
      );
    }
    expect(outcomes).to.deep.equal(["read", "ZSTD_error_frameParameter_windowTooLarge"]);
  });

  it("is left when it has sent a megabyte without content", async () => {
    const head = `${"102 Wait\r\n\r\nHTTP/1.1 ".repeat(100_000)}200 OK\r\ncontent-length: 2`;
    const peer = answering(head, Buffer.from("[]"));
    expect(await peer.readings(1n, []).then(() => "read", String)).to.contain("far more than the content");
  });

  it("is read to the end if its file is large and its reader late", async () => {
    const body = zstdCompressSync(`${randomBytes(4 << 20).toString("base64")}\n`);
    const lines = await answering(`200 OK\r\ncontent-length: ${body.length}`, body).file("readings", ZERO_BYTES32);
    await sleep(200);
    expect(await Readable.from(lines!).toArray()).to.have.length(1);
  });

  for (const head of ["200 OK", "100 Continue", "101 Switching\r\nconnection: upgrade\r\nupgrade: x", "302 Found"])
    it(`is left in time after an endless answer with status ${head.slice(0, 3)}`, async () => {
      const asking = answering(head, Buffer.alloc(0), 100).inventory(1n);
      expect(await asking.catch((error: unknown) => error)).to.be.an("error");
    });
});
