import { once } from "node:events";
import { connect, type AddressInfo, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { gzipSync } from "node:zlib";

import { expect } from "chai";

import { post as deliver } from "../../../server/agent/delivery.ts";
import { scaledMs } from "../../../server/base/timeLimit.ts";
import { PACKED_TYPE, packSigned } from "../../../server/protocol/telemetry/packed.ts";
import { buildApp } from "../../../server/api/app.ts";
import type { SettingName } from "../../../server/base/config.ts";
import type { BatchResult } from "../../../server/schemas/readings.ts";
import { readingsOf } from "../../../server/store/queries.ts";
import type { Api } from "../../../server/api/http.ts";
import type { Ingest } from "../../../server/ingest/ingest.ts";
import { until } from "../../../world/until.ts";
import { EPOCH, forged, outcomesOf, startIngestBench, takeLines, type IngestBench } from "./bench.ts";
import { refusalOf, sampleSources } from "../api/sample.ts";
import { testConfig } from "../testConfig.ts";
import { openStore } from "../../../server/store/store.ts";
import { equivocationsOf } from "../store/equivocations.ts";

const NDJSON = { "content-type": "application/x-ndjson" };
const URL_BATCH = "/v1/readings/batch";

/** A list that gets each connection which the server accepts from now on. */
function socketsOf({ server }: Api): Socket[] {
  const sockets: Socket[] = [];
  server.on("connection", (socket) => sockets.push(socket));
  return sockets;
}

describe("the intake of readings", () => {
  let bench: IngestBench;
  let ingest: Ingest;
  const apps: Api[] = [];
  const build = async (settings: Partial<Record<SettingName, string>> = {}, readings: Ingest | undefined = ingest) => {
    const config = testConfig({ ...settings });
    const app = await buildApp({ config, sources: sampleSources({ readings }) });
    apps.push(app);
    return app;
  };
  const post = (payload: string | Buffer, headers: Record<string, string> = NDJSON) =>
    ({ method: "POST", url: URL_BATCH, headers, payload }) as const;

  before(async () => {
    // A test kills the database, so this one has a server of its own.
    bench = await startIngestBench((dataDir) => openStore({ dataDir }));
    ingest = bench.start();
  });
  after(async () => {
    await Promise.all(apps.map((app) => app.close()));
    await bench.stop();
  });

  /** What a reading is answered that is sent alone: its status, and the outcome or the code of its refusal. */
  const alone = async (app: Api, payload: string | Buffer): Promise<[number, string]> => {
    const headers = { "content-type": "application/json" };
    const answer = await app.inject({ method: "POST", url: "/v1/readings", headers, payload });
    const { outcome, code } = answer.json<{ outcome?: string; code?: string }>();
    return [answer.statusCode, code ?? outcome ?? ""];
  };

  it("takes packed readings from an agent as it takes their JSON, and none with a changed byte", async () => {
    const own = await startIngestBench();
    try {
      const sink = own.start();
      const app = await build({}, sink);
      const url = new URL(await app.listen({ host: "127.0.0.1", port: 0 }));
      const types: unknown[] = [];
      app.server.on("request", ({ headers }) => types.push(headers["content-type"]));
      const options = { timeoutMs: scaledMs(30_000), isPrivateAllowed: true, isBatch: true, nowMs: 0 };
      const { takesPacked = false } = await deliver(url, [own.signed(0)], options);
      await deliver(url, [own.signed(1), own.signed(2)], { ...options, takesPacked });
      expect(types).to.deep.equal([NDJSON["content-type"], PACKED_TYPE]);
      expect(outcomesOf(await takeLines(sink, [own.line(1), own.line(2)]))).to.deep.equal(["duplicate", "duplicate"]);
      const bytes = Buffer.concat(packSigned(own.signed(3)));
      for (let at = 4; at < bytes.length; at++) {
        const [taken] = await sink.take(bytes.with(at, bytes[at]! ^ 1), "packed", `sender ${at}`);
        expect(taken!.outcome, `byte ${at}`).to.equal("refused");
      }
      expect(await refusalOf(app, post(bytes.subarray(0, -1), { "content-type": PACKED_TYPE }))).to.equal(
        "400 Batch_NotPacked",
      );
    } finally {
      await own.stop();
    }
  });

  it("judges a reading that is sent alone as it would in a batch", async () => {
    const app = await build();
    const signed = bench.signed(20);
    const { reading } = signed;
    const [device] = reading.devices;
    const changed = (change: object) => JSON.stringify({ ...signed, reading: { ...reading, ...change } });
    const text = JSON.stringify(signed);
    const bodies: [string, string, RegExp][] = [
      ["a number for a decimal", changed({ epoch: 490_000 }), /^422 Reading_/],
      ["a decimal for a number", changed({ version: "1" }), /^422 Reading_/],
      ["null", changed({ epoch: null }), /^422 Reading_/],
      ["a missing field", changed({ epoch: undefined }), /^422 Reading_/],
      ["an unknown field", changed({ extra: 1 }), /^422 Reading_/],
      ["an unknown field outside", JSON.stringify({ ...signed, extra: 1 }), /^422 Reading_/],
      ["an unknown field deep inside", changed({ devices: [{ ...device, extra: 1 }] }), /^422 Reading_/],
      ["no devices", changed({ devices: [] }), /^422 Reading_/],
      ["a leading zero", changed({ epoch: "01" }), /^422 Reading_/],
      ["a count of 2^53 + 1", changed({ devices: [{ ...device, droppedCount: 2 ** 53 + 1 }] }), /^422 Reading_/],
      ["a short signature", JSON.stringify({ ...signed, signature: "0x01" }), /^422 Signature_Malformed$/],
      ["a prototype", text.replace('"version"', '"__proto__":{},"version"'), /^422 Reading_/],
      ["an array", `[${text}]`, /^422 Reading_/],
      ["null alone", "null", /^422 Reading_/],
      ["half", text.slice(0, -5), /^400 Reading_NotJson$/],
      ["deep", "[".repeat(50_000) + "]".repeat(50_000), /^422 Reading_/],
      ["large", text + " ".repeat(131_072), /^413 Reading_TooLarge$/],
      ["an hour to come", bench.line(21, EPOCH + 9n), /^425 Reading_TooEarly$/],
      ["an hour long ago", bench.line(21, EPOCH - 900n), /^422 Reading_TooLate$/],
      ["a signature of another", forged(bench, 22), /^401 Reading_BadSignature$/],
      ["a node that is none", changed({ nodeId: "777" }), /^403 Reading_UnknownNode$/],
    ];
    for (const [what, body, answer] of bodies) {
      const own = await alone(app, body);
      expect(own.join(" "), what).to.match(answer);
      const [other] = (await app.inject(post(body))).json<{ results: BatchResult[] }>().results;
      expect([other!.status, other!.code], what).to.deep.equal(own);
    }
    expect(await alone(app, "")).to.deep.equal([400, "Reading_NotJson"]);
    expect(await alone(app, JSON.stringify(signed, null, 2))).to.deep.equal([202, "inserted"]);
    expect(await alone(app, text)).to.deep.equal([200, "duplicate"]);
  });

  it("answers for each reading of a batch", async () => {
    const app = await build();
    const lines = [bench.line(0), bench.line(0), forged(bench, 1), "{", bench.line(2, EPOCH + 9n)];
    const answer = await app.inject(post(lines.join("\n")));
    expect(answer.statusCode).to.equal(200);
    const { results } = answer.json<{ results: BatchResult[] }>();
    expect(results.map(({ status, outcome, code }) => [status, outcome, code])).to.deep.equal([
      [202, "inserted", undefined],
      [200, "duplicate", undefined],
      [401, "refused", "Reading_BadSignature"],
      [400, "refused", "Reading_NotJson"],
      [425, "refused", "Reading_TooEarly"],
    ]);
    expect(results[0]).to.include({ nodeId: "1", epoch: String(EPOCH), readingHash: bench.hash(0) });
    const other = bench.line(0, EPOCH, undefined, { itEnergyStartMJ: "0", itEnergyEndMJ: "3800000000" });
    const json = { "content-type": "application/json; charset=utf-8" };
    const array = await app.inject(post(`[${other},${bench.line(3)}]`, json));
    const statuses = array.json<{ results: BatchResult[] }>().results.map(({ status, code }) => [status, code]);
    expect(statuses).to.deep.equal([
      [409, "Reading_Equivocation"],
      [202, undefined],
    ]);
    expect(await equivocationsOf(bench.store.db, 0, EPOCH)).to.have.length(1);
  });

  it("refuses what is no batch, too large, encoded or of another type", async () => {
    const app = await build({ batchLimitBytes: "65536" });
    expect(await refusalOf(app, post(""))).to.match(/^400 /);
    expect(await refusalOf(app, post("\n\n"))).to.equal("400 Batch_Empty");
    expect(await refusalOf(app, post("{}", { "content-type": "application/json" }))).to.equal("400 Batch_NotArray");
    expect(await refusalOf(app, post("x".repeat(65_537)))).to.equal("413 Request_TooLarge");
    expect(await refusalOf(app, post("{}", { "content-type": "text/csv" }))).to.equal("415 Request_UnsupportedType");
    const bomb = gzipSync(Buffer.alloc(50_000_000));
    expect(await refusalOf(app, post(bomb, { ...NDJSON, "content-encoding": "gzip" }))).to.equal(
      "415 Request_UnsupportedType",
    );
    expect(await refusalOf(app, post("{}\n".repeat(5_001)))).to.equal("413 Batch_TooMany");
  });

  it("lets an address send more requests for each node behind it, and a stranger no more", async () => {
    const own = await startIngestBench();
    const app = await build({ requestsPerMinute: "2" }, own.start());
    const statusesOf = async (remoteAddress: string, bodies: string[]) => {
      const statuses = [];
      for (const body of bodies) statuses.push((await app.inject({ ...post(body), remoteAddress })).statusCode);
      return statuses;
    };
    const lines = [0, 1, 0, 1].map((node) => own.line(node));
    try {
      expect(await statusesOf("203.0.113.8", lines)).to.deep.equal([200, 200, 200, 200]);
      expect(await statusesOf("203.0.113.9", ["{}", "{}", "{}"])).to.deep.equal([200, 200, 429]);
      expect(await statusesOf("203.0.113.10", lines), "repeated readings").to.deep.equal([200, 200, 429, 429]);
    } finally {
      await own.stop();
    }
  });

  it("tells an address that sent false ones when to come again, before it reads more", async () => {
    const app = await build();
    const flood = Array.from({ length: 80 }, (_, n) => forged(bench, n % 40, EPOCH, n)).join("\n");
    const remoteAddress = "203.0.113.7";
    const answer = await app.inject({ ...post(flood), remoteAddress });
    const statuses = answer.json<{ results: BatchResult[] }>().results.map(({ status }) => status);
    expect([statuses[0], statuses.at(-1)]).to.deep.equal([401, 429]);
    const again = await app.inject({ ...post(flood), remoteAddress });
    expect([again.statusCode, again.json<{ code: string }>().code]).to.deep.equal([429, "Ingest_TooMany"]);
    expect(Number(again.headers["retry-after"])).to.be.within(1, 60);
  });

  it("bounds the bytes on their way in, of one address and of all, whatever was announced", async () => {
    const app = await build({
      ingestBytes: "131072",
      batchLimitBytes: "131072",
      requestTimeoutMs: String(scaledMs(1_000)),
    });
    await app.listen({ host: "127.0.0.1", port: 0 });
    const { port } = app.server.address() as AddressInfo;
    const head = `POST ${URL_BATCH} HTTP/1.1\r\nhost: x\r\ncontent-type: application/x-ndjson\r\nconnection: close\r\n`;
    const send = (text: string, then?: string) =>
      new Promise<string>((resolve, reject) => {
        const socket = connect(port, "127.0.0.1", () => socket.write(head + text));
        let got = "";
        socket.on("data", (chunk: Buffer) => (got += chunk.toString()));
        socket.on("close", () => resolve(got)).on("error", reject);
        if (then !== undefined) app.server.once("request", () => socket.write(then));
      });
    // Two that send half of what they announced, slowly; the third would be one too many of its address.
    const slow = `content-length: 60000\r\n\r\n${" ".repeat(30_000)}`;
    const sockets = socketsOf(app);
    const held = [send(slow), send(slow)];
    await until(
      () => sockets.filter(({ bytesRead }) => bytesRead === (head + slow).length).length === 2,
      "both halves",
    );
    expect(await send(`content-length: 30000\r\n\r\n${" ".repeat(30_000)}`)).to.match(/^HTTP\/1\.1 503 .*Ingest_Full/s);
    for (const answer of await Promise.all(held)) expect(answer).to.match(/^(HTTP\/1\.1 408 .*Request_TooSlow.*)?$/s);
    const crumbs = `transfer-encoding: chunked\r\n\r\n${"1\r\n \r\n".repeat(257)}0\r\n\r\n`;
    expect(await send(crumbs)).to.match(/^HTTP\/1\.1 503 .*Ingest_Full/s);
    const line = bench.line(5);
    const chunked = `${line.length.toString(16)}\r\n${line}\r\n0\r\n\r\n`;
    expect(await send(`transfer-encoding: chunked\r\n\r\n`, chunked)).to.match(/^HTTP\/1\.1 200 .*"inserted"/s);
  });

  it("counts the bodies of all routes, and lets a reading push out slow strangers", async () => {
    const app = await build({ ingestBytes: "131072", batchLimitBytes: "131072", proxyCount: "1" });
    await app.listen({ host: "127.0.0.1", port: 0 });
    const { port } = app.server.address() as AddressInfo;
    const slow = (from: string, byteCount: number) => {
      const head = `PUT /v1/nodes/1/evidence HTTP/1.1\r\nhost: x\r\nx-forwarded-for: ${from}\r\n`;
      const socket = connect(port, "127.0.0.1").on("error", () => undefined);
      socket.write(`${head}content-type: application/json\r\ncontent-length: 99999\r\n\r\n${" ".repeat(byteCount)}`);
      return { socket, answer: once(socket, "data").then(String) };
    };
    expect(await slow("203.0.113.1", 65_537).answer).to.match(/^HTTP\/1\.1 503 .*Ingest_Full/s);
    const sockets = socketsOf(app);
    const [larger, smaller] = [slow("203.0.113.2", 65_536), slow("203.0.113.3", 65_500)];
    const openCount = async () => /^rackbond_http_requests_open (\d+)/m.exec((await app.inject("/metrics")).body)![1];
    const sentBytes = larger.socket.bytesWritten + smaller.socket.bytesWritten;
    await until(() => sockets.reduce((sum, { bytesRead }) => sum + bytesRead, 0) === sentBytes, "both bodies");
    await until(async () => (await openCount()) === "3", "three open requests");
    expect((await app.inject(post(bench.line(6)))).statusCode).to.equal(200);
    expect(await larger.answer).to.match(/^HTTP\/1\.1 503 .*Ingest_Full/s);
    // A client that went away is not counted as open.
    smaller.socket.destroy();
    await until(async () => (await openCount()) === "1", "one open request");
  });

  it("answers 404 where no readings are kept", async () => {
    const app = await buildApp({ config: testConfig(), sources: sampleSources() });
    apps.push(app);
    expect(await refusalOf(app, post("{}"))).to.equal("404 Route_Unknown");
  });

  // Last: the database of this bench is another process after it.
  it("the database killed in the middle: 503, then all of it, and nothing that was acknowledged is lost", async () => {
    await bench.store.db.query("truncate readings, equivocations");
    bench.clockAt = (EPOCH + 60n) * 3600n;
    const fresh = bench.start();
    const app = await build({}, fresh);
    const acknowledged: string[] = [];
    const line = (node: number, e: number) =>
      bench.line(node, EPOCH + BigInt(e), { sequenceIndex: BigInt(2 * e), prevReadingHash: bench.hash(node) });
    const batches = Array.from({ length: 50 }, (_, e) => [0, 1, 2, 3].map((node) => line(node, e)));
    const statuses = new Set<number>();
    const submit = async (lines: string[], lane: number) => {
      for (;;) {
        const answer = await app.inject({ ...post(lines.join("\n")), remoteAddress: `10.0.1.${lane}` });
        statuses.add(answer.statusCode);
        if (answer.statusCode === 200) {
          const { results } = answer.json<{ results: BatchResult[] }>();
          for (const { readingHash } of results) if (readingHash !== undefined) acknowledged.push(readingHash);
          return;
        }
        expect(answer.headers["retry-after"]).to.match(/^\d+$/);
        await sleep(100);
      }
    };
    let killedAt = -1;
    const lanes = [0, 1, 2].map(async (lane) => {
      for (let turn = lane; turn < batches.length; turn += 3) {
        await submit(batches[turn]!, lane);
        if (killedAt === -1 && acknowledged.length > 40) {
          killedAt = acknowledged.length;
          process.kill(bench.store.embedded!.pid()!, "SIGKILL");
        }
      }
    });
    await Promise.all(lanes);
    expect([...statuses].sort()).to.deep.equal([200, 503]);
    expect(killedAt).to.be.within(40, 100);
    const rows = await Promise.all(batches.map((_, e) => readingsOf(bench.store.db, 0, EPOCH + BigInt(e))));
    const keptHashes = rows.flat().map(({ readingHash }) => readingHash);
    expect(new Set(keptHashes)).to.deep.equal(new Set(acknowledged));
    expect(outcomesOf(await takeLines(fresh, [line(9, 50)]))).to.deep.equal(["inserted"]);
  });
});
