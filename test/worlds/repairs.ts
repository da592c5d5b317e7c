import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import type { Wallet } from "ethers";

import { startNode, type Node } from "../../server/agent/node.ts";
import { signReading } from "../../server/attestation/nodekey.ts";
import { devicesOf } from "../../server/cli/agent/command.ts";
import { fileInOneBlock, startProgram } from "../../server/local.ts";
import { contractsAt } from "../../server/protocol/contracts.ts";
import { nodeKeyHash } from "../../server/protocol/telemetry/identity.ts";
import { textOfPoint } from "../../server/protocol/telemetry/nodePoint.ts";
import { readingDomain, sentJson } from "../../server/protocol/telemetry/reading.ts";
import { readScrape } from "../../server/protocol/telemetry/scrape.ts";
import { nodeKeyOf } from "../../world/cast.ts";
import { gpuModel, SITE_FACTORS } from "../../world/catalogue.ts";
import { generateHost } from "../../world/exporter.ts";
import { runHere } from "./commands.ts";
import { storeIn } from "./database.ts";
import { advanceTo, HOUR_SEC, postReading, SEED, START_AT, startWorld } from "./withProgram.ts";

// An attested lot of two hosts with four GPUs each, with its oracles. Each host runs the agent's own sums over the GPUs
// that are in it, and keeps its list until it is given another.

export interface Server {
  readonly hostname: string;
  /** The name from which its key is derived. */
  keyName: string;
  /** The GPUs that are in it. */
  uuids: string[];
  agent?: { readonly nodeId: bigint; readonly node: Node } | undefined;
}

export type RepairStage = Awaited<ReturnType<typeof startRepairs>>;

export const makeUuid = (index: number) => `GPU-ABCDEF00-0000-4000-8000-${String(index).padStart(12, "0")}`;
/** An hour can be reported for three days. */
const BULK_DAYS = 2;
const FIRST_EPOCH = START_AT / HOUR_SEC;

export async function startRepairs() {
  const model = gpuModel("H100");
  const hosts = [0, 1].map((hostIndex) => {
    const host = generateHost({
      seed: SEED,
      startAt: START_AT,
      hostIndex,
      gpuCount: 4,
      modelName: model.name,
      tdpW: model.tdpW,
      quantiles: undefined,
    });
    return { ...host, gpus: host.gpus.map((gpu, place) => ({ ...gpu, uuid: makeUuid(4 * hostIndex + place) })) };
  });
  const world = await startWorld({ fleet: [{ model, hosts, gpuCount: 8 }], startEpoch: BigInt(FIRST_EPOCH) });
  const { provider, cast, deployment, folder } = world;
  const contracts = contractsAt(deployment.addresses, provider);
  const { itPerGpuEnergyE4: overheadE4, ...factors } = SITE_FACTORS;
  writeFileSync(join(folder, "here.json"), JSON.stringify(deployment));
  const program = await startProgram({
    deployment,
    rpcUrl: world.rpcUrl,
    factors: { overheadE4, ...factors },
    store: await storeIn(join(folder, "program")),
    oracleKeys: cast.oracles.map((wallet) => wallet.privateKey),
    transmitterKey: cast.transmitter.privateKey,
    keeperKey: cast.keeper.privateKey,
    agents: [],
    api: { host: "127.0.0.1", port: 0 },
  });
  const domain = readingDomain(BigInt(deployment.chainId), deployment.addresses.telemetry);
  const servers = hosts.map(({ hostname, gpus }): Server => ({
    hostname,
    keyName: hostname,
    uuids: gpus.map(({ uuid }) => uuid),
  }));
  const oracles = `--oracles ${program.apiUrl} --allow-private`;

  /** Runs a command that must succeed, and returns all that it printed. */
  const run = async (line: string, wallet: Wallet = cast.operator) => {
    await program.follow();
    const variables = {
      HOME: folder,
      RACKBOND_DEPLOYMENT: "here.json",
      RACKBOND_RPC_URL: world.rpcUrl,
      RACKBOND_GAS_KEY: `plain:${wallet.privateKey}`,
    };
    const { code, out, said } = await runHere(folder, variables, line.split(" "));
    expect(code, `${line}\n${said}${out}`).to.equal(0);
    return said + out;
  };

  /** Writes the GPUs that are in the servers, sorted by UUID from the highest, as an inventory might export them. */
  const exportList = () => {
    const rows = servers.flatMap(({ hostname, keyName, uuids }) =>
      uuids.map((uuid) => `${uuid},${hostname},${textOfPoint(nodeKeyOf(SEED, keyName))}`),
    );
    writeFileSync(join(folder, "export.csv"), ["uuid,hostname,node_point", ...rows.sort().reverse()].join("\n"));
    return "export.csv";
  };

  /** Runs `operator agents`, and restarts some agents with its list. An agent with a new node begins without a state. */
  const restartAgents = async (some: readonly Server[] = servers) => {
    const said = await run(`operator agents --lot 1 ${oracles}`);
    for (const server of some) {
      const { x, y } = nodeKeyOf(SEED, server.keyName);
      const { nodeId } = await contracts.registry.nodes(cast.operator.address, nodeKeyHash(x, y));
      const devices = await devicesOf(join(folder, "published", "lot-1", "identities.ndjson"), nodeId);
      const state = server.agent?.nodeId === nodeId ? server.agent.node.state() : undefined;
      const node = startNode(
        { ...devices, nodeId, lotId: 1n, allocation: "pod", maxGapSec: HOUR_SEC / 2 },
        domain,
        state,
      );
      server.agent = { nodeId, node };
    }
    return said;
  };

  /** Reports the next hour, and returns the number of GPUs that were available for all of it. */
  const passHour = async () => {
    const epoch = program.nextEpoch();
    const endAt = (Number(epoch) + 1) * HOUR_SEC;
    await advanceTo(provider, endAt);
    await program.follow();
    let wholeCount = 0;
    for (const { agent, uuids, keyName } of servers) {
      if (agent === undefined) continue;
      for (const at of [endAt - HOUR_SEC + 1, endAt - HOUR_SEC / 2, endAt]) {
        const rows = uuids.flatMap((uuid) => [
          `DCGM_FI_DEV_POWER_USAGE{UUID="${uuid}",pod="train"} 500`,
          `DCGM_FI_DEV_TOTAL_ENERGY_CONSUMPTION{UUID="${uuid}",pod="train"} ${(at - START_AT) * 500_000}`,
        ]);
        agent.node.observe(readScrape(rows.join("\n")), BigInt(at * 1000));
      }
      const closed = agent.node.close(epoch);
      if (closed === undefined) continue;
      const signature = signReading(nodeKeyOf(SEED, keyName).key, closed.hash);
      const { status } = await postReading(program, sentJson(closed.reading, signature));
      if (status < 300) wholeCount += closed.reading.devices.filter(({ availableSec }) => availableSec >= 3599n).length;
    }
    const { report } = await program.closeEpoch(BigInt(endAt));
    await advanceTo(provider, endAt + 600);
    return Math.min(wholeCount, Number(report.devicesReportingCount));
  };

  await restartAgents();
  return {
    world,
    contracts,
    program,
    servers,
    oracles,
    run,
    exportList,
    restartAgents,
    passHour,
    readFile: (name: string) => readFileSync(join(folder, name), "utf8"),
    swap: (flags = "") => run(`operator swap --lot 1 --devices ${exportList()} ${oracles} ${flags}`.trim()),
    /** The auditor compares the lot with the GPUs that are in the servers. */
    async attest() {
      writeFileSync(join(folder, "seen.csv"), ["uuid", ...servers.flatMap(({ uuids }) => uuids)].join("\n"));
      await run(`auditor inventory --lot 1 --list seen.csv --api ${program.apiUrl} ${oracles}`, cast.auditor);
    },
    /** Reports days without readings, in bulk. */
    async skipDays(dayCount: number) {
      const filer = { provider, telemetry: deployment.addresses.telemetry, transmitter: cast.transmitter };
      for (let left = dayCount; left > 0; left -= BULK_DAYS) {
        const toEpoch = program.nextEpoch() + BigInt(24 * Math.min(left, BULK_DAYS));
        await advanceTo(provider, Number(toEpoch) * HOUR_SEC);
        await program.closeEpochs(toEpoch - 1n, (callsAt) => fileInOneBlock(filer, callsAt));
      }
    },
    async stop() {
      await program.stop();
      await world.stop();
    },
  };
}
