import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { Wallet, id } from "ethers";
import { diceOf } from "../../scripts/chaos/dice.ts";
import { freePort } from "../../server/base/freePort.ts";
import { contractsAt } from "../../server/protocol/contracts.ts";
import { parseDeployment, type Deployment } from "../../server/protocol/deployment.ts";
import { until } from "../../world/until.ts";
import {
  DEPLOYER,
  ORACLES,
  deployArgs,
  startDeployStage,
  type DeployStage,
  type Killing,
} from "../worlds/deploying.ts";
import { startService, type Running } from "../worlds/commands.ts";
import { databaseOf } from "../worlds/database.ts";

const SEED = "7";
const KILL_COUNT = 10;
const STEP_COUNT = 55;
const LLTV_STEP = 53;
const WAIT_MS = 240_000;

describe("a deployment to a network", function () {
  this.timeout(900_000);
  let stage: DeployStage;
  const services: Running[] = [];
  const deploymentIn = (file: string): Deployment =>
    parseDeployment(JSON.parse(readFileSync(join(stage.folder, file), "utf8")));

  before(async () => {
    stage = await startDeployStage();
    await stage.fund(DEPLOYER.address, 1n);
  });
  after(async () => {
    await Promise.all(services.map(({ stop }) => stop()));
    await stage.stop();
  });

  it(`gives the same addresses after ${KILL_COUNT} kills, and creates nothing twice`, async () => {
    const { provider } = stage;
    const snapshot = (await provider.send("evm_snapshot", [])) as string;
    const whole = ["--state", "whole.json", "--deployment", "whole-deployment.json"];
    const first = await stage.run(deployArgs(...whole));
    expect(first.code, first.said).to.equal(0);
    await provider.send("evm_revert", [snapshot]);

    // From here on a transaction waits up to a second for its block, so that kills hit waiting ones too.
    await provider.send("evm_setIntervalMining", [1]);
    const dice = diceOf(SEED, "deployment");
    const killAt = async (stepCount: number, moment: Killing) => {
      const killed = await stage.run(deployArgs(), { ...moment, fromNonce: stepCount - 1 });
      expect(killed.code, `${JSON.stringify(moment)}: ${killed.said}`).to.equal(null);
    };
    // One kill in every three steps, at any of the requests around a transaction.
    for (let killCount = 0; killCount < KILL_COUNT; killCount++) {
      const moment = { atRequest: dice.between(1, 8), when: dice.pick(["before", "after"] as const) };
      await killAt(3 * killCount + dice.between(1, 3), moment);
    }
    // The chain has a call that reverts the second time, and the program does not know it.
    await killAt(LLTV_STEP, { atRequest: 1, when: "after" });
    await provider.send("evm_mine", []);
    expect(JSON.parse(readFileSync(join(stage.folder, "rackbond-deployment.json"), "utf8"))).to.include({
      openStep: "lltv",
    });
    const last = await stage.run(deployArgs());
    expect(last.code, last.said).to.equal(0);
    // Each deployment draws its id, and the chain made blocks before the first run began.
    const resumed = deploymentIn("deployment.json");
    expect(resumed).to.deep.equal({
      ...deploymentIn("whole-deployment.json"),
      id: resumed.id,
      startBlock: resumed.startBlock,
    });
    expect(await provider.getTransactionCount(DEPLOYER.address, resumed.startBlock)).to.equal(0);
    expect(await provider.getTransactionCount(DEPLOYER.address)).to.equal(STEP_COUNT);
  });

  /** Starts a service as its own process, and returns its URL once it serves. */
  async function serve(name: string, verb: string, settings: Record<string, string>): Promise<string> {
    const env = {
      RACKBOND_RPC_URL: stage.chain.url,
      RACKBOND_DEPLOYMENT: "deployment.json",
      RACKBOND_DATA: name,
      DATABASE_URL: await databaseOf(join(stage.folder, name)),
      RACKBOND_CONFIRMATIONS: "1",
      ...settings,
    };
    const service = await startService(stage.folder, env, verb);
    services.push(service);
    return service.url;
  }

  it("is all that the API and the oracles need to report an hour", async () => {
    const { provider } = stage;
    const { telemetry } = contractsAt(deploymentIn("deployment.json").addresses, provider);
    const startEpoch = await telemetry.startEpoch();
    const ports = await Promise.all(ORACLES.map(() => freePort()));
    const peers = ORACLES.map((_, index) => `http://127.0.0.1:${ports[index]}`).join(",");
    // Three of four are a quorum.
    for (const [index, { privateKey }] of ORACLES.slice(0, 3).entries()) {
      const gas = new Wallet(id(`gas ${index}`));
      await stage.fund(gas.address, 1n);
      await serve(`oracle${index}`, "oracle", {
        RACKBOND_PORT: String(ports[index]),
        RACKBOND_PEERS: peers,
        RACKBOND_REPORT_KEY: `plain:${privateKey}`,
        RACKBOND_GAS_KEY: `plain:${gas.privateKey}`,
        RACKBOND_CLOCK: "chain",
        RACKBOND_GRACE_SEC: "0",
        RACKBOND_TURN_SEC: "1",
      });
    }
    const apiUrl = await serve("api", "api", {});
    const { timestamp } = (await provider.getBlock("latest"))!;
    const endAt = Number(startEpoch + 1n) * 3600;
    if (timestamp < endAt) await provider.send("evm_setNextBlockTimestamp", [endAt]);
    const polling = { limitMs: WAIT_MS, everyMs: 250 };
    await until(async () => (await telemetry.lastEpoch()) >= startEpoch, "the hour on the chain", polling);
    const url = `${apiUrl}/v1/epochs/${startEpoch}`;
    await until(async () => (await fetch(url)).status === 200, "the hour in the API", polling);
  });
});
