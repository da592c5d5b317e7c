import { connect } from "node:net";
import { setImmediate, setTimeout as sleep } from "node:timers/promises";

import { SPREAD_HEADER, sendDelayMs } from "../../server/base/hourPace.ts";
import { openQueue } from "../../server/base/queue.ts";
import { PACKED_TYPE, packSigned } from "../../server/protocol/telemetry/packed.ts";
import type { SignedReadingJson } from "../../server/protocol/telemetry/reading.ts";

// The traffic of many agents behind one address, with their default waits. Bare sockets leave the cores to the oracles.

/** Linux connects to this address from 127.0.0.1, so oracles pace their peers as they do those on other machines. */
export const ORACLE_HOST = "127.0.0.2";
const SCRAPE_MS = 15_000;
const TIMEOUT_MS = 5_000;
const BACKOFF_MS = 1_000;

/** Sends one line, or its packed bytes, on a new connection. Returns the whole answer, or nothing. */
export function postLine(port: number, line: string | Buffer, timeoutMs = TIMEOUT_MS): Promise<string> {
  const type = typeof line === "string" ? "application/x-ndjson" : PACKED_TYPE;
  return new Promise((resolve) => {
    let text = "";
    const socket = connect(port, ORACLE_HOST).on("error", () => undefined);
    const timer = setTimeout(() => socket.destroy(), timeoutMs);
    socket.on("data", (piece: Buffer) => (text += piece.toString("latin1")));
    socket.on("close", () => {
      clearTimeout(timer);
      resolve(text);
    });
    socket.write(
      `POST /v1/readings/batch HTTP/1.1\r\nhost: ${ORACLE_HOST}\r\nconnection: close\r\n` +
        `content-type: ${type}\r\ncontent-length: ${line.length}\r\n\r\n${line.toString("latin1")}`,
      "latin1",
    );
  });
}

const headerOf = (answer: string, name: string) => Number(new RegExp(`${name}: (\\d+)`).exec(answer)?.[1] ?? 0);

/** Sends each node's line to each oracle until it is taken or the time is up. Returns the failures by their code. */
export async function sendAsAgents(ports: readonly number[], lines: readonly string[], untilMs: number) {
  // Real agents know the spread from the hour before, so this request may take longer than theirs.
  const hourBefore = await postLine(ports[0]!, lines[0]!, untilMs - Date.now());
  if (!hourBefore.includes(SPREAD_HEADER))
    throw new Error(
      `the first oracle named no spread (${hourBefore.split("\r")[0]! || "no answer"}); see its log above`,
    );
  const spreadSec = headerOf(hourBefore, SPREAD_HEADER);
  const failures: Record<string, number> = {};
  const starts = openQueue();
  const deliver = async (port: number, line: string, packed: Buffer) => {
    let answer = hourBefore;
    for (let tryCount = 0; Date.now() < untilMs; tryCount++) {
      // Answers are read between any two starts. A real agent does not time out because other agents keep it busy.
      await starts.run(() => setImmediate());
      // An agent packs its reading if the oracle's last answer offered that.
      answer = await postLine(port, answer.includes(PACKED_TYPE) ? packed : line);
      if (/"outcome":"(?:inserted|duplicate)"/.test(answer)) return;
      const code = /"code":"(\w+)"/.exec(answer)?.[1] ?? "no answer";
      failures[code] = (failures[code] ?? 0) + 1;
      const backoffMs = BACKOFF_MS * 2 ** tryCount * (0.5 + Math.random() / 2);
      const waitMs = Math.max(backoffMs, 1000 * headerOf(answer, "retry-after"));
      await sleep(Math.max(0, Math.min(waitMs, untilMs - Date.now())));
    }
  };
  await Promise.all(
    lines.map(async (line, index) => {
      await sleep(Math.floor(Math.random() * SCRAPE_MS) + sendDelayMs(BigInt(index + 1), spreadSec));
      const packed = Buffer.concat(packSigned(JSON.parse(line) as SignedReadingJson));
      await Promise.all(ports.map((port) => deliver(port, line, packed)));
    }),
  );
  return failures;
}
