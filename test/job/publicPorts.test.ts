import { mkdtempSync, rmSync } from "node:fs";
import { connect, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";

import { diceOf } from "../../scripts/chaos/dice.ts";
import { readingOf, signed, simulateFleet } from "../../scripts/chaos/fleet.ts";
import { layGround } from "../../scripts/chaos/ground.ts";
import { seatOracles } from "../../scripts/chaos/oracles.ts";
import { askChain } from "../../scripts/chaos/pace.ts";
import { openClosing } from "../../server/base/closing.ts";
import { readingDomain } from "../../server/protocol/telemetry/reading.ts";
import { epochEndAt } from "../../server/protocol/units.ts";
import { until } from "../../world/until.ts";

const PLACE_COUNT = 32;
const POLLING = { limitMs: 300_000, everyMs: 200 };
const SLOW = ["POST /v1/readings", "PUT /v1/nodes/1/evidence", "POST /peer/v1/messages"];
const SETTINGS = {
  RACKBOND_CLOCK: "chain",
  RACKBOND_INGEST_THREADS: "0",
  RACKBOND_MAX_CONNECTIONS: String(PLACE_COUNT),
  // The slow requests outlast the test, and the first round outlasts a busy machine.
  RACKBOND_REQUEST_TIMEOUT_MS: "600000",
  RACKBOND_ROUND_MS: "60000",
};

/** Keeps twice as many unfinished uploads open as a port has places. Returns the function that ends them. */
function fill(url: string): () => void {
  const sockets = new Set<Socket>();
  const head = "HTTP/1.1\r\nhost: x\r\ncontent-type: application/json\r\ncontent-length: 1000\r\n\r\n{";
  const timer = setInterval(() => {
    while (sockets.size < 2 * PLACE_COUNT) {
      const socket = connect(Number(new URL(url).port), "127.0.0.1").on("error", () => undefined);
      socket.once("close", () => sockets.delete(socket)).resume();
      socket.write(`GET /v1/lots HTTP/1.1\r\nhost: x\r\n\r\n${SLOW[sockets.size % SLOW.length]!} ${head}`);
      sockets.add(socket);
    }
  }, 250);
  return () => {
    clearInterval(timer);
    for (const socket of sockets) socket.destroy();
  };
}

/** Whether a new connection is closed without an answer. */
const isFull = (url: string) =>
  new Promise<boolean>((resolve) => {
    const socket = connect(Number(new URL(url).port), "127.0.0.1").on("error", () => undefined);
    socket.once("close", () => resolve(socket.bytesRead === 0)).resume();
    socket.write("GET /health HTTP/1.1\r\nhost: x\r\nconnection: close\r\n\r\n");
  });

describe("four oracle processes whose public ports are full", function () {
  this.timeout(900_000);
  const closing = openClosing();
  after(() => closing.close());

  it("decide an hour whose readings have arrived in round 0", async () => {
    const folder = mkdtempSync(join(tmpdir(), "rackbond-ports-"));
    closing.add(() => rmSync(folder, { recursive: true, force: true }));
    const fleet = simulateFleet("ports", 1, 4, 2);
    const ground = await layGround(folder, "ports", fleet);
    closing.add(() => ground.close());
    const { chain, deployment, postgres, startEpoch } = ground;
    const oracles = await seatOracles({ ground, settings: SETTINGS, tap: () => () => undefined, chooseByte: () => 0 });
    closing.add(() => oracles.close());
    const { urls } = oracles;
    const endAt = Number(epochEndAt(startEpoch));
    await askChain(chain.url, "evm_mine", [endAt]);
    for (const index of urls.keys()) oracles.start(index);
    await oracles.ready();

    // Each reading reaches one oracle, so the proposer needs all its peers.
    const domain = readingDomain(BigInt(deployment.chainId), deployment.addresses.telemetry);
    for (const [index, node] of fleet[0]!.nodes.entries()) {
      const { json } = signed(domain, readingOf(node, startEpoch, diceOf("ports", "hour")), node.key);
      const post = { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(json) };
      await until(async () => (await fetch(`${urls[index]!}/v1/readings`, post)).ok, "a stored reading", POLLING);
    }
    expect((await fetch(`${urls[0]!}/peer/v1/inventory/${startEpoch}`)).status).to.equal(403);
    for (const url of urls) closing.add(fill(url));
    const untilFull = () => Promise.all(urls.map((url) => until(() => isFull(url), "a full port", POLLING)));
    await untilFull();

    await askChain(chain.url, "evm_mine", [endAt + 120]);
    const filed = "select args -> 'report' ->> 'devicesReportingCount' count from events where name = 'Submitted'";
    const { count } = await until(async () => (await postgres.run(0, filed))[0], "the report", POLLING);
    await untilFull();
    expect(count).to.equal("8");
    const rounds = await Promise.all(urls.map((_, index) => postgres.run(index, "select round from ballots")));
    expect([...new Set(rounds.flat().map(({ round }) => Number(round)))]).to.deep.equal([0]);
  });
});
