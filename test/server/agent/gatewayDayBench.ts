import { once } from "node:events";
import { createServer } from "node:http";

import { runGateway, type GatewaySettings, type RunningGateway } from "../../../server/agent/gateway.ts";
import { scaledMs } from "../../../server/base/timeLimit.ts";
import { parseReading, type Reading, type SignedReadingJson } from "../../../server/protocol/telemetry/reading.ts";
import { until } from "../../../world/until.ts";
import { DOMAIN, EPOCH, newFolder } from "./bench.ts";
import { compressed, writeRequest, writeRequestV2, type WrittenSeries } from "./remoteWriteBench.ts";

// Plays a day in which two Prometheus servers write to one gateway, with what goes wrong in such a day: the gateway is
// away from 3:20 to 6:40, the servers cannot reach it from 9:40 to 12:20, and their messages come late and twice.

const DAY_MS = Number(EPOCH) * 3_600_000;
export const MAX_GAP_MS = 120_000;
const PART_MS = 1_800_000;

/** A time of the day, in milliseconds. */
export const at = (hour: number, minute = 0, sec = 0) => DAY_MS + hour * 3_600_000 + minute * 60_000 + sec * 1000;

/** One of the two Prometheus servers. */
export interface WritingServer {
  readonly version: 1 | 2;
  /** How far its clock is ahead. */
  readonly aheadMs: number;
  /** What it scraped after a time and until another one, by its own clock. */
  seriesBetween(fromMs: number, untilMs: number): WrittenSeries[];
}

export interface PlayedDay {
  readonly readings: readonly Reading[];
  readonly lines: readonly string[];
  readonly statuses: ReadonlyMap<number, number>;
  readonly metrics: string;
}

export async function playDay(nodes: GatewaySettings["nodes"], servers: readonly WritingServer[]): Promise<PlayedDay> {
  const readings: Reading[] = [];
  const lines: string[] = [];
  const statuses = new Map<number, number>();
  const writtenMs = new Map<WritingServer, number>();
  let nowMs = at(0);

  const oracle = createServer((request, response) => {
    const chunks: Buffer[] = [];
    request.on("data", (chunk: Buffer) => chunks.push(chunk));
    request.on("end", () => {
      const rows = Buffer.concat(chunks).toString().split("\n").filter(Boolean);
      for (const row of rows) readings.push(parseReading((JSON.parse(row) as SignedReadingJson).reading));
      response.setHeader("date", new Date(nowMs).toUTCString());
      response.end(JSON.stringify({ results: rows.map(() => ({ status: 202 })) }));
    });
  });
  oracle.listen(0, "127.0.0.1");
  await once(oracle, "listening");
  const oracleUrl = `http://127.0.0.1:${(oracle.address() as { port: number }).port}`;
  const folder = newFolder();
  const start = () =>
    runGateway(
      {
        nodes,
        domain: DOMAIN,
        listen: { host: "127.0.0.1", port: 0 },
        token: "word",
        folder,
        oracles: [oracleUrl],
        isPrivateAllowed: true,
        labels: { host: ["Hostname"] },
        maxJournalBytes: 1e9,
        closeDelaySec: 60,
        timeoutMs: scaledMs(10_000),
        backoffMs: [10, 100],
        log: (line) => lines.push(line),
      },
      { nowMs: () => nowMs, tickMs: 2 },
    );
  const delivered = (count: number, what: string) =>
    until(
      () => readings.length === count,
      () => `${what}: ${readings.length} readings; ${lines.join("\n")}`,
      { everyMs: 5 },
    );

  /** Each server writes what it scraped until now: the newest part first, a part of it twice, a bad series with it. */
  const write = async (gateway: RunningGateway) => {
    for (const server of servers) {
      const untilMs = nowMs + server.aheadMs;
      const sinceMs = writtenMs.get(server) ?? 0;
      const parts = Array.from({ length: Math.ceil((untilMs - sinceMs) / PART_MS) % 24 || 1 }, (_, i) => {
        const toMs = untilMs - i * PART_MS;
        return server.seriesBetween(Math.max(sinceMs, toMs - PART_MS), toMs);
      });
      writtenMs.set(server, untilMs);
      const name = "DCGM_FI_DEV_POWER_USAGE";
      const bad = { labels: { __name__: name, Hostname: nodes[0]!.hostname, "": "x" }, samples: [] };
      const other: WrittenSeries = { labels: { __name__: name, Hostname: "gpu-z" }, samples: [[1, nowMs]] };
      const encode = server.version === 1 ? writeRequest : writeRequestV2;
      const type = `application/x-protobuf${server.version === 1 ? "" : ";proto=io.prometheus.write.v2.Request"}`;
      for (const part of [...parts, parts[0]!]) {
        const body = compressed(encode([...part.slice(0, 2), bad, other, ...part.slice(2)]));
        const headers = { "content-type": type, "content-encoding": "snappy", authorization: "Bearer word" };
        const { status } = await fetch(`${gateway.url}/api/v1/write`, { method: "POST", headers, body });
        statuses.set(status, (statuses.get(status) ?? 0) + 1);
      }
    }
  };

  let gateway = await start();
  try {
    for (let hour = 0; hour < 24; hour++) {
      for (const minute of [20, 40, 60]) {
        nowMs = at(hour, minute);
        if (hour === 3 && minute === 40) await gateway.stop();
        if (hour === 6 && minute === 40) gateway = await start();
        const isCut = nowMs > at(9, 40) && nowMs < at(12, 20);
        const isAway = nowMs > at(3, 20) && nowMs < at(6, 40);
        if (!isCut && !isAway) await write(gateway);
        if (nowMs === at(6, 40) || nowMs === at(12, 20)) {
          nowMs += 26_000;
          const count = nodes.length * (nowMs > at(12) ? 12 : 6);
          await delivered(count, "the hours that were missed");
        }
      }
      const isOpen = hour < 3 || hour > 5;
      if (!isOpen) continue;
      nowMs = at(hour + 1, 0, 45);
      const isCut = hour >= 9 && hour < 12;
      if (!isCut) await write(gateway);
      nowMs = isCut ? at(hour + 1, 9) : at(hour + 1, 1, 10);
      // No samples arrived for the hours in which the servers were cut off.
      if (hour !== 10 && hour !== 11) await delivered(nodes.length * (hour + 1), `hour ${hour}`);
    }
    const metrics = await (await fetch(`${gateway.url}/metrics`)).text();
    return { readings, lines, statuses, metrics };
  } finally {
    await gateway.stop();
    oracle.closeAllConnections();
    oracle.close();
  }
}
