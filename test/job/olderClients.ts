import { writeFileSync } from "node:fs";
import { join, resolve } from "node:path";

import { expect } from "chai";

import { answersAt, misfits } from "../../scripts/compat/answers.ts";
import { startChild } from "../../scripts/compat/child.ts";
import type { Description } from "../../scripts/packages/operations.ts";
import { openClosing, toldToEnd } from "../../server/base/closing.ts";
import { readJsonFile } from "../../server/base/jsonFile.ts";
import { scaledMs } from "../../server/base/timeLimit.ts";
import type { Program } from "../../server/local.ts";
import { canonicalDeviceName } from "../../server/protocol/telemetry/identity.ts";
import { nodeKeyOf } from "../../world/cast.ts";
import { serve } from "../server/agent/places.ts";
import * as worlds from "../worlds/withProgram.ts";

// A step of `npm run compat`: the agent and the client library of 0.9.0 work with a new deployment, and its keeper and its
// commands refuse one. To run it alone: node test/job/olderClients.ts FOLDER_OF_THE_OLDER_BUILD

const MAKE_CLIENT = `
import { clientLibrary } from "./scripts/packages/client.ts";
import { makeLibrary } from "./scripts/packages/library.ts";
await makeLibrary(await clientLibrary(), process.argv[1]);`;

const USE_CLIENT = `
import { createClient } from "./client.js";
import { verifyLotHour } from "./verify.js";
const [url, epoch] = process.argv.slice(1);
const api = createClient(url);
const { id, chainId, addresses } = await api.getDeployment();
const { verdict } = await verifyLotHour({
  ...(await api.getLot({ params: { lotId: "2" } })),
  chainId,
  telemetry: addresses.telemetry,
  report: (await api.getEpoch({ params: { epoch } })).report,
  before: null,
  file: (kind, hash) => api.getFile({ params: { kind, hash } }),
  nodes: (await api.listNodes()).items,
});
console.log(JSON.stringify({ id, verdict }));`;

/** Runs the older agent on the second host until today's oracles have its first reading. */
async function runAgent(build: string, world: worlds.RunningWorld, program: Program): Promise<void> {
  const { folder, deployment } = world;
  const host = world.fleet[1]!.hosts[0]!;
  const endAt = (Number(program.nextEpoch()) + 1) * worlds.HOUR_SEC;
  await worlds.advanceTo(world.provider, endAt);
  let aheadMs = 0;
  const setClock = (atMs: number) => writeFileSync(join(folder, "clock"), String((aheadMs = atMs - Date.now())));
  const exporter = await serve((_, response) => response.end(host.scrape(Math.floor((Date.now() + aheadMs) / 1000))));
  closing.add(() => exporter.close());
  const { key } = nodeKeyOf(worlds.SEED, host.hostname);
  writeFileSync(join(folder, "node.pem"), key.export({ type: "pkcs8", format: "pem" }), { mode: 0o600 });
  const devices = deployment.identities[1]!.devices.map(({ name }) => ({
    name: canonicalDeviceName(name),
    nodeId: "2",
  }));
  writeFileSync(join(folder, "identities.ndjson"), devices.map((one) => `${JSON.stringify(one)}\n`).join(""));
  const startAgent = (...words: string[]) => {
    const node = [process.execPath, "--import", join(import.meta.dirname, "../worlds/shiftedClock.ts")];
    const agent = startChild(folder, [...node, join(build, "packages/agent/program.ts"), ...words], {
      CLOCK_FILE: "clock",
      RACKBOND_AGENT_EXPORTER: exporter.url,
      RACKBOND_AGENT_KEY: "pem:node.pem",
      RACKBOND_AGENT_DATA: "agent",
      RACKBOND_AGENT_DEVICES: "identities.ndjson",
      RACKBOND_AGENT_NODE_ID: "2",
      RACKBOND_AGENT_LOT_ID: "2",
      RACKBOND_AGENT_CHAIN_ID: String(deployment.chainId),
      RACKBOND_AGENT_TELEMETRY: deployment.addresses.telemetry,
      RACKBOND_AGENT_ORACLE: program.apiUrl,
      RACKBOND_AGENT_ALLOW_PRIVATE: "yes",
      RACKBOND_AGENT_INTERVAL_SEC: "1",
      RACKBOND_AGENT_METRICS_PORT: "0",
    });
    closing.add(() => agent.stop());
    return agent;
  };
  setClock(Date.now());
  await startAgent("check").output();
  setClock(endAt * 1000 - scaledMs(5_000));
  const agent = startAgent();
  const metricsUrl = await agent.ready(/(http:\S+\/metrics)/);
  await agent.ready(async () => /delivered_readings_total\S* 1/.test(await (await fetch(metricsUrl)).text()));
  await agent.stop();
}

async function tryClientsOf(build: string): Promise<void> {
  const world = await worlds.startWorld();
  closing.add(() => world.stop());
  const { folder, deployment } = world;
  const program = await worlds.startRunning(world, folder);
  closing.add(() => program.stop());
  await program.follow();

  await runAgent(build, world, program);
  const epoch = String(await worlds.runHour(world, program));
  await program.follow();
  const { report } = await worlds.getJson<{ report: object }>(program, `/v1/epochs/${epoch}`);
  expect(report, "both hosts count").to.include({ devicesReportingCount: "4" });

  const runCode = (cwd: string, code: string, ...args: string[]) =>
    startChild(cwd, [process.execPath, "--input-type=module", "--eval", code, ...args]).output();
  await runCode(build, MAKE_CLIENT, join(folder, "client"));
  const client = join(folder, "client/package");
  const used: unknown = JSON.parse(await runCode(client, USE_CLIENT, program.apiUrl, epoch));
  expect(used).to.deep.equal({ id: deployment.id, verdict: "proven" });
  const paths = ["summary", "lots", "leases", "markets", `facilities/${deployment.facilities[0]!.address}`];
  const answers = await answersAt(
    program.apiUrl,
    paths.map((path) => `/v1/${path}`),
    "",
  );
  expect(misfits(readJsonFile(join(client, "openapi.json")) as Description, answers)).to.deep.equal([]);

  writeFileSync(join(folder, "deployment.json"), JSON.stringify(deployment));
  for (const line of ["keeper --once", "deploy version", "invest positions", "prove --files files"]) {
    const command = [process.execPath, join(build, "server/cli/rackbond.ts"), ...line.split(" ")];
    const { code, said } = await startChild(folder, command, {
      RACKBOND_DEPLOYMENT: "deployment.json",
      RACKBOND_RPC_URL: world.rpcUrl,
      RACKBOND_GAS_KEY: `plain:${world.cast.keeper.privateKey}`,
    }).ended;
    expect([code === 0, said.includes("Deployment_Malformed")], `${line}: ${said}`).to.deep.equal([false, true]);
  }
}

const closing = openClosing();
if (import.meta.main) {
  const build = process.argv[2];
  if (build === undefined) throw new Error("give the folder of an older build, such as one in cache/compat");
  const interrupted = toldToEnd().then(() => Promise.reject(new Error("interrupted")));
  await Promise.race([tryClientsOf(resolve(build)), interrupted]).finally(() => closing.close());
}
