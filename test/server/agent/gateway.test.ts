import { mkdtempSync, readFileSync, readdirSync, readlinkSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { expect } from "chai";

import { runGateway } from "../../../server/agent/gateway.ts";
import { openJournal } from "../../../server/agent/journal.ts";
import { codeOf } from "../../../server/base/failure.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { until } from "../../../world/until.ts";

const EPOCH = 490_000;
const END_MS = (EPOCH + 1) * 3_600_000;
const UUID = "GPU-00000000-0000-4000-8000-000000000001";
const LINE = (energyMJ: number) => `DCGM_FI_DEV_TOTAL_ENERGY_CONSUMPTION{UUID="${UUID}"} ${energyMJ}\n`;

describe("gateway", () => {
  let folder: string;
  beforeEach(() => (folder = mkdtempSync(join(tmpdir(), "rackbond-gateway-"))));
  afterEach(() => rmSync(folder, { recursive: true, force: true }));

  const closed = () => readdirSync(join(folder, "spool")).filter((name) => name.endsWith(".ndjson")).length;

  async function start(nowMs: () => number) {
    const lines: string[] = [];
    const gateway = await runGateway(
      {
        nodes: [
          {
            hostname: "gpu-a",
            nodeId: 1n,
            lotId: 1n,
            allocation: "dedicated",
            maxGapSec: 600,
            deviceIndex: new Map([[UUID, 0]]),
            sign: () => Promise.resolve<Hex>(`0x${"00".repeat(64)}`),
          },
        ],
        domain: `0x${"11".repeat(32)}`,
        listen: { host: "127.0.0.1", port: 0 },
        token: undefined,
        folder,
        oracles: [],
        isPrivateAllowed: true,
        labels: { host: ["instance"] },
        maxJournalBytes: 1e8,
        closeDelaySec: 60,
        timeoutMs: 1000,
        backoffMs: [10, 20],
        log: (line) => lines.push(line),
      },
      { nowMs, tickMs: 2 },
    );
    const push = async (atMs: number, token = readFileSync(join(folder, "gateway.token"), "utf8").trim()) => {
      const headers = { "content-type": "text/plain", ...(token !== "" && { authorization: `Bearer ${token}` }) };
      const url = `${gateway.url}/api/v1/exposition/gpu-a?at=${atMs}`;
      return (await fetch(url, { method: "POST", headers, body: LINE(atMs - END_MS + 3_600_000) })).status;
    };
    return { gateway, push, lines };
  }

  it("keeps an hour open for a second Prometheus server whose clock is behind", async () => {
    let nowMs = END_MS - 60_000;
    const { gateway, push } = await start(() => nowMs);
    try {
      expect(await push(END_MS - 50_000)).to.equal(204);
      nowMs = END_MS + 3_000;
      expect(await push(END_MS + 2_000)).to.equal(204);
      nowMs += 20_000;
      await sleep(60);
      expect(closed(), "before it settled").to.equal(0);
      expect(await push(END_MS - 1_000), "of the server that is behind").to.equal(204);
      nowMs += 26_000;
      await until(() => closed() > 0, "the hour's close");
      expect(closed(), "once it settled").to.equal(1);
      expect(await push(END_MS - 3_600_001), "of an hour before that").to.equal(400);
    } finally {
      await gateway.stop();
    }
  });

  it("makes a private token, keeps it over a restart, and takes no write without it, even on loopback", async () => {
    const file = join(folder, "gateway.token");
    let token: string | undefined;
    for (const atMs of [END_MS - 50_000, END_MS - 40_000]) {
      const { gateway, push, lines } = await start(() => atMs);
      try {
        token ??= readFileSync(file, "utf8").trim();
        expect([await push(atMs, ""), await push(atMs, "x"), await push(atMs, token)]).to.deep.equal([401, 401, 204]);
        expect(lines.join()).to.contain(file).and.not.contain(token);
        expect(lines.filter((line) => line.includes("wrong token"))).to.have.length(1);
      } finally {
        await gateway.stop();
      }
    }
    expect(statSync(file).mode & 0o777).to.equal(0o600);
  });

  it("keeps only a few files open, however many old hours have records", async () => {
    const journal = openJournal({ folder, maxBytes: 1e8 });
    const at = (epoch: number) => ({ hostname: "gpu-a", atMilliSec: BigInt(epoch * 3_600_000 + 1), text: LINE(1) });
    const records = Array.from({ length: 100 }, (_, epoch) => ({ ...at(epoch), wallEnergyMJ: undefined }));
    await Promise.all(records.map((record) => journal.append(record)));
    expect(openFiles()).to.be.lessThan(20);
    const kept = (await journal.seal(100n)).flatMap((segment) => [...journal.read(segment)]);
    expect(kept.map(({ atMilliSec }) => atMilliSec)).to.deep.equal(records.map(({ atMilliSec }) => atMilliSec));
    await journal.close();
  });

  function openFiles(): number {
    const names = readdirSync("/proc/self/fd").flatMap((name) => {
      try {
        return readlinkSync(`/proc/self/fd/${name}`);
      } catch (error) {
        if (codeOf(error) === "ENOENT") return []; // the descriptor of the listing itself
        throw error;
      }
    });
    return names.filter((name) => name.startsWith(folder)).length;
  }
});
