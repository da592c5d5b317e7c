import { expect } from "chai";
import fc from "fast-check";

import { startReceiver, type Receiver, type ReceiverOptions } from "../../../server/agent/receiver.ts";
import { readWrite } from "../../../server/agent/remoteWrite.ts";
import { uncompress } from "../../../server/agent/snappy.ts";
import { Failure } from "../../../server/base/failure.ts";
import { refusalOf } from "./bench.ts";
import { STALE, compressed, writeRequest, writeRequestV2, type WrittenSeries } from "./remoteWriteBench.ts";
import { parseScrape } from "../protocol/parseScrape.ts";

const HOSTS = new Set(["gpu-a", "gpu-b"]);
const LABELS = { host: ["Hostname", "hostname", "instance"] };
const ENERGY = "DCGM_FI_DEV_TOTAL_ENERGY_CONSUMPTION";
const AT = 1_764_000_000_000;

const series = (name: string, samples: [number, number][], more: Record<string, string> = {}): WrittenSeries => ({
  labels: { __name__: name, Hostname: "gpu-a", UUID: "GPU-1", ...more },
  samples,
});
const read = (...all: WrittenSeries[]) => readWrite(writeRequest(all), HOSTS, LABELS);
const none = { taken: 0, unknownMetric: 0, unknownHost: 0, stale: 0, badTime: 0, late: 0, invalid: 0 };

describe("remote write", () => {
  it("gives a series to the host of its GPU, although a pod's label names another host", () => {
    const findHost = (gpuId: string) => (gpuId === "GPU-1" ? "gpu-b" : "gpu-a");
    const labelled = series(ENERGY, [[5, AT]], { hostname: "gpu-b", uuid: "GPU-2" });
    const { scrapes } = readWrite(writeRequest([labelled]), HOSTS, { ...LABELS, findHost });
    expect(scrapes.map(({ hostname }) => hostname)).to.deep.equal(["gpu-b"]);
  });

  describe("snappy", () => {
    it("decompresses any compressed bytes to the original", () => {
      const texts = fc.array(fc.constantFrom("abc", "DCGM_FI_DEV_", "\u0000", "xy".repeat(40)), { maxLength: 60 });
      fc.assert(
        fc.property(
          fc.oneof(
            fc.uint8Array({ maxLength: 3000 }),
            texts.map((parts) => Buffer.from(parts.join(""))),
          ),
          (bytes) => {
            expect(uncompress(compressed(bytes), 1e6).equals(bytes)).to.equal(true);
          },
        ),
      );
      const long = Buffer.alloc(200_000, "energy 1234 ");
      expect(uncompress(compressed(long), 200_000).equals(long)).to.equal(true);
    });

    it("refuses a decompression bomb before allocating, and a block that lies about its length", async () => {
      const bomb = compressed(Buffer.alloc(1_000_000));
      expect((await refusalOf(() => uncompress(bomb, 999_999))).code).to.equal("Snappy_TooLarge");
      const huge = Uint8Array.from([0xff, 0xff, 0xff, 0xff, 0x0f, 0, 1]);
      expect((await refusalOf(() => uncompress(huge, 1e7))).code).to.equal("Snappy_TooLarge");
    });

    const bad: [string, number[]][] = [
      ["nothing", []],
      ["a length without an end", [0x80, 0x80, 0x80, 0x80, 0x80, 1]],
      ["a literal beyond the end", [4, 12, 1]],
      ["a literal with a negative length", [4, 252, 251, 255, 255, 255, 1, 2, 3]],
      ["a literal longer than was said", [1, 4, 1, 2]],
      ["less than was said", [9, 0, 1]],
      ["a copy of nothing", [4, 1, 0]],
      ["a copy from before the start", [5, 0, 65, 1, 9]],
      ["a copy from a negative place", [8, 0, 65, 15, 255, 255, 255, 255]],
      ["a copy cut off", [5, 0, 65, 2, 1]],
      ["a copy longer than was said", [2, 0, 65, 1, 1]],
    ];
    for (const [what, bytes] of bad)
      it(`refuses ${what}`, async () => {
        expect((await refusalOf(() => uncompress(Uint8Array.from(bytes), 1e6))).code).to.equal("Snappy_Malformed");
      });

    it("terminates on any input, with bytes or a refusal", () => {
      fc.assert(
        fc.property(fc.uint8Array({ maxLength: 60 }), (bytes) => {
          try {
            uncompress(bytes, 10_000);
          } catch (error) {
            expect(error).to.have.property("name", "Refusal");
          }
        }),
        { numRuns: 2000 },
      );
    });
  });

  describe("a message", () => {
    it("becomes one text for each host and time, with every digit kept", () => {
      const written = read(
        series(
          ENERGY,
          [
            [5551899580, AT],
            [2 ** 53, AT + 1000],
          ],
          { modelName: 'A "B" \\ C\nD' },
        ),
        series("DCGM_FI_DEV_POWER_USAGE", [[68.244, AT]]),
        series(ENERGY, [[7, AT]], { Hostname: "gpu-b" }),
      );
      expect(written.counts).to.deep.equal({ ...none, taken: 4 });
      expect(written.scrapes.map(({ hostname, atMilliSec }) => [hostname, Number(atMilliSec) - AT])).to.deep.equal([
        ["gpu-a", 0],
        ["gpu-a", 1000],
        ["gpu-b", 0],
      ]);
      expect(written.scrapes[0]!.text).to.equal(
        `${ENERGY}{UUID="GPU-1",modelName="A \\"B\\" \\\\ C\\nD"} 5551899580\n` +
          `DCGM_FI_DEV_POWER_USAGE{UUID="GPU-1"} 68.244\n`,
      );
      expect(written.scrapes[1]!.text).to.include(" 9007199254740992\n");
      const { samples } = parseScrape(written.scrapes[0]!.text);
      expect(samples[0]).to.include({ uuid: "GPU-1", energyMJ: 5551899580n, powerMilliW: 68_244n });
    });

    it("counts samples that are unknown, stale or without a time, and passes none of them on", () => {
      const written = read(
        series("DCGM_FI_DEV_GPU_UTIL", [
          [4294967295, AT],
          [1, AT + 1],
        ]),
        series(ENERGY, [[1, AT]], { Hostname: "elsewhere" }),
        { labels: { __name__: ENERGY, UUID: "GPU-1" }, samples: [[1, AT]] },
        series(ENERGY, [
          [STALE, AT],
          [2, 0],
          [3, -5],
        ]),
        series(ENERGY, [[4, AT]], { "a name in UTF-8": "x" }),
        series(`${ENERGY}_total`, [
          [NaN, AT + 1],
          [Infinity, AT + 2],
          [-1, AT + 3],
          [2 ** 63, AT + 4],
        ]),
      );
      expect(written.counts).to.deep.equal({
        taken: 5,
        unknownMetric: 2,
        unknownHost: 2,
        stale: 1,
        badTime: 2,
        late: 0,
        invalid: 0,
      });
      expect([...written.unknownHosts]).to.deep.equal(["elsewhere", ""]);
      const drops = written.scrapes.slice(1).map(({ text }) => {
        const scrape = parseScrape(text);
        expect(scrape.samples[0]!.energyMJ).to.equal(null);
        return Object.entries(scrape.drops).flatMap(([reason, count]) => (count > 0 ? [reason] : []));
      });
      expect(drops.flat()).to.deep.equal(["notANumberCount", "outOfRangeCount", "negativeCount", "blankCount"]);
    });

    it("is refused as a whole if it is not a WriteRequest", async () => {
      const good = writeRequest([series(ENERGY, [[1, AT]])]);
      const bad: Uint8Array[] = [
        good.subarray(0, 40),
        Uint8Array.from([10, 255, 255, 255, 255, 15]),
        Uint8Array.from([0, 1]),
        Uint8Array.from(Array<number>(100_000).fill(11)),
      ];
      for (const bytes of bad) {
        const { code } = await refusalOf(() => readWrite(bytes, HOSTS, LABELS));
        expect(code).to.match(/^RemoteWrite_/);
      }
    });

    for (const [version, encode, message] of [
      ["1.0", writeRequest, "prometheus.WriteRequest"],
      ["2.0", writeRequestV2, "io.prometheus.write.v2.Request"],
    ] as const) {
      it(`${version}: one bad series does not affect the others`, () => {
        const many = Object.fromEntries(Array.from({ length: 300 }, (_, n) => [`label_${n}`, "x".repeat(50)]));
        const good = [series(ENERGY, [[5, AT]], many), series("DCGM_FI_DEV_POWER_USAGE", [[6, AT]], { extra: "é" })];
        const bad = [
          series(ENERGY, [[1, AT]], { modelName: "x".repeat(20_000) }),
          series(ENERGY, [[2, AT]], { "": "no name" }),
          series(ENERGY, [[3, AT]], { modelName: "broken text" }),
        ];
        const bytes = Buffer.from(encode([good[0]!, ...bad, good[1]!]));
        bytes[bytes.indexOf("broken text")] = 0xff;
        const { scrapes, counts } = readWrite(bytes, HOSTS, LABELS, () => true, message);
        expect(counts).to.deep.equal({ ...none, taken: 2, invalid: 3 });
        expect(scrapes.map(({ text }) => text)).to.deep.equal([
          `${ENERGY}{UUID="GPU-1"} 5\nDCGM_FI_DEV_POWER_USAGE{UUID="GPU-1"} 6\n`,
        ]);
      });
    }

    it("2.0: reads the same as 1.0, and leaves out a series whose labels are not in the table", () => {
      const all = [
        series(ENERGY, [
          [5551899580, AT],
          [STALE, AT + 1000],
        ]),
        series("DCGM_FI_PROF_SM_ACTIVE", [[0.25, AT]], { Hostname: "gpu-b", exported_pod: "train" }),
      ];
      const readV2 = (bytes: Uint8Array) =>
        readWrite(bytes, HOSTS, LABELS, () => true, "io.prometheus.write.v2.Request");
      const second = readV2(writeRequestV2(all));
      const first = read(...all);
      expect([second.scrapes, second.counts]).to.deep.equal([first.scrapes, first.counts]);
      expect(second.exemplarCount).to.equal(2);
      // A series whose references are unpacked and complete, one with an odd reference, one beyond the table.
      const named = (...refs: number[]) => [42, 2 * refs.length + 4, ...refs.flatMap((ref) => [8, ref]), 18, 2, 16, 9];
      const table = ["", "__name__", ENERGY, "instance", "gpu-a"].flatMap((text) => [
        34,
        text.length,
        ...Buffer.from(text),
      ]);
      const bytes = Uint8Array.from([...named(1, 2, 3, 4), ...named(1, 2, 3), ...named(1, 2, 3, 5), ...table]);
      expect(readV2(bytes).counts).to.deep.equal({ ...none, taken: 1, invalid: 2 });
    });

    it("is refused if it is of the other version", async () => {
      const one = [series(ENERGY, [[1, AT]])];
      const asFirst = await refusalOf(() => readWrite(writeRequestV2(one), HOSTS, LABELS));
      const asSecond = await refusalOf(() =>
        readWrite(writeRequest(one), HOSTS, LABELS, () => true, "io.prometheus.write.v2.Request"),
      );
      expect([asFirst.code, asSecond.code]).to.deep.equal(Array(2).fill("RemoteWrite_OtherMessage"));
    });

    it("stays bounded as text: unused samples are left out, and the rest has a size limit", () => {
      const samples = Array.from({ length: 10_000 }, (_, n): [number, number] => [n, AT + n]);
      const idle = Array.from({ length: 60 }, (_, n): [string, string] => [`l${n}`, "x".repeat(4000)]);
      const { scrapes, counts } = read(series(ENERGY, samples, Object.fromEntries(idle)));
      expect(counts.taken).to.equal(samples.length);
      expect(scrapes.reduce((sum, { text }) => sum + text.length, 0)).to.be.lessThan(1_000_000);
      const long = read(series(ENERGY, samples, { modelName: "x".repeat(4000) }));
      expect(long.scrapes.reduce((sum, { text }) => sum + text.length, 0)).to.be.lessThan(34_000_000);
      expect(long.counts.invalid).to.be.greaterThan(1000);
    });

    it("ignores samples of closed hours", () => {
      const bytes = writeRequest([
        series(ENERGY, [
          [1, AT - 1],
          [2, AT],
        ]),
      ]);
      const { scrapes, counts } = readWrite(bytes, HOSTS, LABELS, (_, atMilliSec) => atMilliSec >= AT);
      expect(counts).to.deep.equal({ ...none, taken: 1, late: 1 });
      expect(scrapes.map(({ atMilliSec }) => atMilliSec)).to.deep.equal([BigInt(AT)]);
    });

    it("terminates on any input, and needs no memory for a message of empty series", () => {
      fc.assert(
        fc.property(fc.uint8Array({ maxLength: 80 }), (bytes) => {
          for (const message of ["prometheus.WriteRequest", "io.prometheus.write.v2.Request"] as const) {
            try {
              readWrite(bytes, HOSTS, LABELS, () => true, message);
            } catch (error) {
              expect(error).to.have.property("name", "Refusal");
            }
          }
        }),
        { numRuns: 2000 },
      );
      const empty = new Uint8Array(4_000_000);
      for (let at = 0; at < empty.length; at += 2) empty[at] = 10;
      expect(readWrite(empty, HOSTS, LABELS).scrapes).to.deep.equal([]);
    });
  });

  describe("the gateway", () => {
    const taken: string[] = [];
    let fault: Error | undefined;
    const receivers: Receiver[] = [];
    const start = async (options: Partial<ReceiverOptions> = {}) => {
      const receiver = await startReceiver({
        host: "127.0.0.1",
        port: 0,
        hostnames: [...HOSTS],
        labels: LABELS,
        token: "secret-word",
        nowMs: () => AT + 5000,
        log: () => undefined,
        agent: {
          take: (hostname, atMilliSec, text) => {
            if (fault !== undefined) return Promise.reject(fault);
            taken.push(`${hostname} ${atMilliSec} ${text}`);
            return Promise.resolve();
          },
        },
        ...options,
      });
      receivers.push(receiver);
      return receiver;
    };
    const headers = {
      "content-type": "application/x-protobuf",
      "content-encoding": "snappy",
      "x-prometheus-remote-write-version": "0.1.0",
      authorization: "Bearer secret-word",
    };
    const write = (receiver: Receiver, body: Uint8Array, given: Record<string, string> = headers) =>
      fetch(`${receiver.url}/api/v1/write`, { method: "POST", headers: given, body });
    const good = () => compressed(writeRequest([series(ENERGY, [[5, AT]])]));

    beforeEach(() => {
      taken.length = 0;
      fault = undefined;
    });
    after(() => Promise.all(receivers.map((receiver) => receiver.close())));

    it("answers 204 when all that counts is kept", async () => {
      const receiver = await start();
      expect((await write(receiver, good())).status).to.equal(204);
      expect(taken).to.deep.equal([`gpu-a ${AT} ${ENERGY}{UUID="GPU-1"} 5\n`]);
      expect(receiver.counts()).to.include({ taken: 1, requests: 1 });
      expect(receiver.newest().get("gpu-a")).to.equal(BigInt(AT));
      const unknown = compressed(writeRequest([series("up", [[1, AT]])]));
      expect((await write(receiver, unknown)).status).to.equal(204);
    });

    const V2 = "application/x-protobuf;proto=io.prometheus.write.v2.Request";
    it("takes 2.0, and says how much of it was accepted", async () => {
      const receiver = await start();
      const given = { ...headers, "content-type": V2, "x-prometheus-remote-write-version": "2.0.0" };
      const all = [series(ENERGY, [[5, AT]]), { ...series("up", []), histogramCount: 2 }, series("up", [[1, AT]])];
      const answer = await write(receiver, compressed(writeRequestV2(all)), given);
      const written = ["samples", "histograms", "exemplars"].map((what) =>
        answer.headers.get(`x-prometheus-remote-write-${what}-written`),
      );
      expect([answer.status, ...written]).to.deep.equal([204, "2", "2", "3"]);
      expect(taken).to.deep.equal([`gpu-a ${AT} ${ENERGY}{UUID="GPU-1"} 5\n`]);
    });

    it("answers 415 to content that it cannot take, so that Prometheus can send it in another form", async () => {
      const receiver = await start();
      const second = compressed(writeRequestV2([series(ENERGY, [[5, AT]])]));
      const rows: [number, Uint8Array, Record<string, string>][] = [
        [415, second, headers],
        [415, good(), { ...headers, "content-type": V2 }],
        [415, good(), { ...headers, "content-type": "application/x-protobuf;proto=io.prometheus.write.v3.Request" }],
        [415, good(), { ...headers, "content-encoding": "zstd" }],
        [204, good(), { ...headers, "content-type": 'application/x-protobuf; proto="prometheus.WriteRequest"' }],
      ];
      for (const [status, body, given] of rows)
        expect((await write(receiver, body, given)).status, JSON.stringify(given)).to.equal(status);
      expect(taken).to.have.length(1);
    });

    it("answers 400 to a partial write, with what was kept and why the rest was not", async () => {
      const receiver = await start({ isOpen: (_, atMilliSec) => atMilliSec >= AT });
      const all = [
        series(ENERGY, [
          [4, AT - 1],
          [5, AT],
        ]),
        series(ENERGY, [[1, AT]], { "": "no name" }),
      ];
      const answer = await write(receiver, compressed(writeRequest(all)));
      expect([answer.status, answer.headers.get("x-prometheus-remote-write-samples-written")]).to.deep.equal([
        400,
        "1",
      ]);
      expect(await answer.text()).to.match(/^all other samples are stored; not accepted: 1 of hours .*; 1 of series/);
      expect(taken).to.deep.equal([`gpu-a ${AT} ${ENERGY}{UUID="GPU-1"} 5\n`]);
      expect(receiver.counts()).to.include({ taken: 1, late: 1, invalid: 1, partialWrites: 1, refusedRequests: 0 });
    });

    it("serves its metrics without a token, and counts no message for that", async () => {
      const receiver = await start({ metrics: () => Promise.resolve("a_metric 1\n") });
      const answer = await fetch(`${receiver.url}/metrics`);
      expect([answer.status, await answer.text()]).to.deep.equal([200, "a_metric 1\n"]);
      expect(receiver.counts().requests).to.equal(0);
    });

    it("serves its metrics through a proxy only with the token", async () => {
      const { url } = await start({ metrics: () => Promise.resolve("a_metric 1\n") });
      const statusWith = async (given: object) =>
        (await fetch(`${url}/metrics`, { headers: { "x-forwarded-for": "192.0.2.1", ...given } })).status;
      expect([await statusWith({}), await statusWith({ authorization: headers.authorization })]).to.deep.equal([
        403, 200,
      ]);
    });

    it("logs an unknown host once", async () => {
      const lines: string[] = [];
      const receiver = await start({ log: (line) => lines.push(line) });
      const other = (Hostname: string) => compressed(writeRequest([series(ENERGY, [[5, AT]], { Hostname })]));
      for (const name of ["gpu-x", "gpu-x", "gpu-y"]) expect((await write(receiver, other(name))).status).to.equal(204);
      expect(lines).to.have.length(2);
      expect(lines[0]).to.include('the unknown host "gpu-x"');
      expect([receiver.unknownHostCount(), receiver.counts().unknownHost]).to.deep.equal([2, 3]);
    });

    it("answers 4xx to what can never be accepted, so that Prometheus does not retry it", async () => {
      const receiver = await start();
      const { "content-encoding": _, ...plain } = headers;
      const rows: [number, Uint8Array, Record<string, string>][] = [
        [401, good(), { ...headers, authorization: "Bearer secret-wore" }],
        [401, good(), { ...headers, authorization: "" }],
        [415, good(), plain],
        [415, good(), { ...headers, "content-type": "application/json" }],
        [400, Buffer.from("no snappy at all"), headers],
        [400, compressed(Buffer.from("no protobuf at all")), headers],
        [400, compressed(Buffer.alloc(17_000_000)), headers],
        [413, Buffer.alloc(4 * 1024 * 1024 + 1), headers],
      ];
      for (const [status, body, given] of rows) expect((await write(receiver, body, given)).status).to.equal(status);
      expect(taken).to.deep.equal([]);
      expect(receiver.counts()).to.include({ refusedRequests: rows.length, taken: 0 });
    });

    it("answers 503 with Retry-After while nothing can be kept, and counts nothing as taken", async () => {
      const receiver = await start();
      fault = new Failure("Journal_Full", "the journal is full");
      const answer = await write(receiver, good());
      expect([answer.status, answer.headers.get("retry-after")]).to.deep.equal([503, "5"]);
      expect(receiver.counts()).to.include({ busy: 1, taken: 0 });
      fault = undefined;
      expect((await write(receiver, good())).status).to.equal(204);
    });

    it("does not let an unacceptable scrape hold up others", async () => {
      const receiver = await start();
      const ahead = series(ENERGY, [[1, AT + 700_000]], { Hostname: "gpu-b" });
      const body = compressed(writeRequest([ahead, series(ENERGY, [[5, AT]])]));
      const answer = await write(receiver, body);
      expect([answer.status, answer.headers.get("x-prometheus-remote-write-samples-written")]).to.deep.equal([
        400,
        "1",
      ]);
      expect(taken).to.have.length(1);
      expect(receiver.counts()).to.include({ refusedScrapes: 1, refusedSamples: 1, taken: 1 });
    });

    it("accepts a pushed text, with the given time or the current one", async () => {
      const receiver = await start({ isOpen: (_, atMilliSec) => atMilliSec >= AT });
      const push = (path: string, body: string, type = "text/plain") =>
        fetch(`${receiver.url}/api/v1/exposition/${path}`, {
          method: "POST",
          body,
          headers: { authorization: headers.authorization, "content-type": type },
        }).then(({ status }) => status);
      expect(await push("gpu-a", "x 1")).to.equal(204);
      expect(await push(`gpu-b?at=${AT}`, "y 2")).to.equal(204);
      expect(taken).to.deep.equal([`gpu-a ${AT + 5000} x 1`, `gpu-b ${AT} y 2`]);
      expect(await push("gpu-c", "x 1")).to.equal(400);
      expect(await push(`gpu-a?at=${AT - 1}`, "x 1")).to.equal(400);
      expect(await push("gpu-a?at=1e3", "x 1")).to.equal(400);
      expect(await push("gpu-a", "x 1", "application/json")).to.equal(415);
    });
  });
});
