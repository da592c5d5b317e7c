import { mkdtempSync, rmSync } from "node:fs";
import type { Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

import { expect } from "chai";

import { buildApp } from "../../../server/api/app.ts";
import type { Api } from "../../../server/api/http.ts";
import { listen } from "../../../server/api/listen.ts";
import { MAX_EVIDENCE_CHARS } from "../../../server/audit/nodeEvidence.ts";
import { openEvidenceRoom } from "../../../server/ingest/evidenceRoom.ts";
import { ZERO_BYTES32 } from "../../../server/protocol/bytes.ts";
import type { Problem } from "../../../server/schemas/api.ts";
import { until } from "../../../world/until.ts";
import { testConfig } from "../testConfig.ts";
import { sampleSources } from "./sample.ts";
import { askWithoutReading } from "./stalled.ts";

const MIB = 1 << 20;
/** The server trusts a proxy, so these addresses are only named in a header. */
const [GREEDY, HONEST] = ["127.0.1.1", "127.0.1.2"];
const EVIDENCE = "/v1/nodes/1/evidence";
const FILE = `/v1/files/readings/${ZERO_BYTES32}`;
const SIGNED = { text: "a".repeat(MAX_EVIDENCE_CHARS), signature: `0x${"1".repeat(128)}` };

/** The memory in use, without garbage. The second collection waits until the first has freed its buffers. */
function countBytes(): number {
  setFlagsFromString("--expose-gc");
  runInNewContext("gc(); gc()");
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

describe("answers that an address does not read", function () {
  this.timeout(120_000);
  let folder: string;
  let app: Api;
  let url: string;
  let sockets: Socket[];
  /** The streams of published files, which never end. */
  let streams: PassThrough[];

  const start = async (kind: object = { isOracle: true }, logLevel = "silent") => {
    [folder, sockets, streams] = [mkdtempSync(join(tmpdir(), "rackbond-unread-")), [], []];
    const room = await openEvidenceRoom({ folder });
    await room.keep(1n, SIGNED, true);
    const plain = () => {
      streams.push(new PassThrough());
      streams.at(-1)!.write("\n");
      return streams.at(-1)!;
    };
    const sample = sampleSources();
    const sources = sampleSources({
      evidence: room as never,
      file: () => Promise.resolve({ storedByteCount: 1, stored: plain, plain }),
      // More than the buffers of a connection take.
      identity: async (anchor) => ({ ...(await sample.identity(anchor)), anchor: "a".repeat(16 * MIB) }),
    });
    app = await buildApp({ config: testConfig({ proxyCount: "1", maxStreams: "10", logLevel }), sources, ...kind });
    url = await listen(app, "127.0.0.1", 0);
  };
  afterEach(async () => {
    for (const socket of sockets) socket.destroy();
    await app.close();
    rmSync(folder, { recursive: true });
  });

  const stall = async (count: number, path: string, from = GREEDY) => {
    const asked = Array.from({ length: count }, () => askWithoutReading(url, [path], from));
    sockets.push(...asked.map(({ socket }) => socket));
    return await Promise.all(asked.map(({ status }) => status));
  };
  const ask = (path: string, from: string, headers = {}) =>
    fetch(url + path, { headers: { "x-forwarded-for": from, "accept-encoding": "gzip", ...headers } });
  const countOpen = () => streams.filter(({ destroyed }) => !destroyed).length;
  const countOf = (statuses: unknown[], status: number) => statuses.filter((one) => one === status).length;

  it("take little memory if they are a host's evidence, which an auditor still gets", async () => {
    await start();
    const beforeBytes = countBytes();
    expect(countOf(await stall(60, EVIDENCE), 200)).to.equal(60);
    expect((countBytes() - beforeBytes) / MIB, "MiB for 240 MiB of answers").to.be.below(120);
    const answer = await ask(EVIDENCE, HONEST);
    expect(await answer.json()).to.deep.equal(SIGNED);
    expect(answer.headers.get("x-block-number")).to.match(/^\d+$/);
    expect((await ask(EVIDENCE, HONEST, { "if-none-match": answer.headers.get("etag") })).status).to.equal(304);
  });

  for (const [server, kind] of Object.entries({
    "the API": {},
    "an oracle": { isOracle: true },
    "a monitor": { monitor: { lenders: [] } },
  }))
    it(`end at 64 MiB in ${server}, while its pages and other addresses are served`, async () => {
      await start(kind);
      const search = `/v1/search/identity/${ZERO_BYTES32}`;
      const statuses = await stall(6, search);
      expect([countOf(statuses, 200), countOf(statuses, 429)]).to.deep.equal([4, 2]);
      const refused = await ask(FILE, GREEDY);
      const { code, detail } = (await refused.json()) as Problem;
      expect([code, refused.headers.get("cache-control"), countOpen()]).to.deep.equal([
        "Answer_TooManyUnread",
        null,
        0,
      ]);
      expect(detail).to.include("64 MiB").and.include("finish or close");
      expect((await ask("/v1/summary", GREEDY)).status).to.equal(200);
      expect(await stall(1, search, HONEST)).to.deep.equal([200]);
      for (const socket of sockets) socket.destroy();
      await until(async () => (await stall(1, FILE))[0] === 200, "room after the downloads are closed");
    });

  it("of many addresses give way to one that holds less", async () => {
    await start();
    for (const last of [11, 12, 13, 14]) expect(countOf(await stall(33, FILE, `127.0.1.${last}`), 200)).to.equal(32);
    expect(await stall(4, FILE, HONEST)).to.deep.equal([200, 200, 200, 200]);
    await until(() => countOpen() === 128, "the end of four of the others' answers");
  });

  it("count however small they are, if they wait behind another on their connection", async () => {
    const lines: string[] = [];
    await start({ logTo: { write: (line: string) => lines.push(line) } }, "info");
    await stall(31, FILE);
    const { socket, status } = askWithoutReading(url, [FILE], GREEDY);
    sockets.push(socket);
    expect(await status).to.equal(200);
    socket.write(`GET /v1/summary HTTP/1.1\r\nhost: x\r\nx-forwarded-for: ${GREEDY}\r\n\r\n`);
    await until(() => lines.some((line) => line.includes("Answer_TooManyUnread")), "the refusal of the page");
    expect(countOpen()).to.equal(32);
  });

  it("hold no room and no stream of events after their connection has closed, also if they were pipelined", async () => {
    await start();
    const { socket } = askWithoutReading(url, [FILE, "/v1/stream", ...Array<string>(40).fill(FILE)], GREEDY);
    await until(() => streams.length === 41 && countOpen() === 32, "32 answers that wait");
    socket.destroy();
    await until(() => countOpen() === 0, "the end of the files");
    expect(countOf(await stall(32, FILE), 200)).to.equal(32);
    expect(await stall(1, "/v1/stream")).to.deep.equal([200]);
  });
});
