import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";

import { isSignedBy, keyOf } from "../../server/attestation/nodekey.ts";
import { scaledMs } from "../../server/base/timeLimit.ts";
import { canonicalDeviceName } from "../../server/protocol/telemetry/identity.ts";
import { pointOfText } from "../../server/protocol/telemetry/nodePoint.ts";
import { parseReading, readingHash } from "../../server/protocol/telemetry/reading.ts";
import { launch } from "../../world/launch.ts";
import { DOMAIN, UUIDS } from "../server/agent/bench.ts";
import { exporterText, serve, startOracle, until } from "../server/agent/places.ts";

const HOUR_MS = 3_600_000;
/** The agent's clock starts this long before an hour ends, which allows a few scrapes on a busy machine. */
const BEFORE_END_MS = scaledMs(5_000);

/**
 * Does on a new host what its operator does: enrols it, registers its boards, and starts the agent. Resolves when an
 * oracle has the first reading. `program` is the agent's command, `folder` is empty.
 */
export async function firstReading(program: readonly [string, ...string[]], folder: string): Promise<void> {
  const [command, ...before] = program;
  const startMs = Math.ceil(Date.now() / HOUR_MS) * HOUR_MS - BEFORE_END_MS;
  let begunMs = Date.now();
  const nowMs = () => startMs + Date.now() - begunMs;
  mkdirSync(folder, { recursive: true });
  const clock = join(folder, "clock.cjs");
  writeFileSync(clock, `const now = Date.now, begunMs = now(); Date.now = () => ${startMs} + now() - begunMs;\n`);
  const exporter = await serve((_, response) => response.end(exporterText(nowMs())));
  const oracle = await startOracle(() => "take", nowMs);
  const env = {
    PATH: process.env["PATH"] ?? "",
    NODE_OPTIONS: `--require=${JSON.stringify(clock)}`,
    RACKBOND_AGENT_EXPORTER: exporter.url,
    RACKBOND_AGENT_HOSTNAME: "gpu-a-01",
    RACKBOND_AGENT_KEY: `pem:${join(folder, "node.pem")}`,
    RACKBOND_AGENT_DATA: join(folder, "data"),
    RACKBOND_AGENT_DEVICES: join(folder, "identities.ndjson"),
    RACKBOND_AGENT_NODE_ID: "auto",
    RACKBOND_AGENT_LOT_ID: "7",
    RACKBOND_AGENT_CHAIN_ID: "31337",
    RACKBOND_AGENT_TELEMETRY: `0x${"11".repeat(20)}`,
    RACKBOND_AGENT_ORACLE: oracle.url,
    RACKBOND_AGENT_ALLOW_PRIVATE: "yes",
    RACKBOND_AGENT_INTERVAL_SEC: "1",
    RACKBOND_AGENT_METRICS_PORT: "0",
  };
  const list = await launch([command, ...before, "enrol"], { variables: env }).output();
  const [, ...rows] = list.trimEnd().split("\n");
  expect(rows.map((row) => row.split(",").slice(0, 3))).to.have.deep.members(
    UUIDS.map((uuid) => [canonicalDeviceName(uuid), "", "gpu-a-01"]),
  );
  const identities = UUIDS.map((uuid) => `${JSON.stringify({ name: canonicalDeviceName(uuid), nodeId: "3" })}\n`);
  writeFileSync(env.RACKBOND_AGENT_DEVICES, identities.join(""));

  begunMs = Date.now();
  const agent = launch([command, ...before], { variables: env });
  agent.child.stderr!.pipe(process.stderr);
  try {
    await until(() => oracle.taken.size > 0, "the first reading", 30_000);
    const [{ reading, signature }] = [...oracle.taken.values()] as [{ reading: never; signature: `0x${string}` }];
    const parsed = parseReading(reading);
    expect([parsed.nodeId, parsed.devices.length]).to.deep.equal([3n, UUIDS.length]);
    const key = keyOf(pointOfText(rows[0]!.split(",")[3]!));
    expect(isSignedBy(key, readingHash(DOMAIN, parsed), signature)).to.equal(true);
    expect((await agent.stop()).code).to.equal(0);
  } finally {
    await agent.stop("SIGKILL");
    await exporter.close();
    await oracle.close();
  }
}

/** The programs named `node` on the search path, from version 20 on, by their version. */
export function installedNodes(): Map<string, string> {
  const nodes = new Map<string, string>();
  for (const folder of (process.env["PATH"] ?? "").split(":")) {
    const node = join(folder, "node");
    try {
      const version = execFileSync(node, ["--version"], {
        encoding: "utf8",
        stdio: ["ignore", "pipe", "ignore"],
      }).trim();
      if (Number(/^v(\d+)/.exec(version)?.[1]) >= 20 && !nodes.has(version)) nodes.set(version, node);
    } catch {
      // This folder has no node.
    }
  }
  return nodes;
}
