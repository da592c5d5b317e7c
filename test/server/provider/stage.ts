import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import type { Wallet } from "ethers";

import { openClosing } from "../../../server/base/closing.ts";
import { readHostStates } from "../../../server/provider/hosts.ts";
import { addressOf } from "../../../server/protocol/compute/ssh.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import { TestStable__factory } from "../../../types/factories/mocks/TestStable__factory.ts";
import { gpuModel } from "../../../world/catalogue.ts";
import { generateHost } from "../../../world/exporter.ts";
import { until as poll } from "../../../world/until.ts";
import { runHere, startProcess, type Running } from "../../worlds/commands.ts";
import { advanceTo, HOUR_SEC, SEED, START_AT, startRunning, startWorld } from "../../worlds/withProgram.ts";
import { startGround } from "./ground.ts";

// A seller with one host of 8 GPUs, on the day before its lease begins: a chain, four oracles, the host's agent with a
// simulated exporter, the API, and the two sshd of the ground.

export const USD = 10n ** 6n;
const DAY_AT = START_AT - 24 * HOUR_SEC;

/** Waits until something is so. A provider may wait half a minute before it tries again. */
export const until = (what: string, isSo: () => boolean | Promise<boolean>, told = () => "") =>
  poll(isSo, () => `${what}\n${told()}`, { limitMs: 180_000, everyMs: 200 });

export async function startSeller() {
  const closing = openClosing();
  try {
    return await build(closing);
  } catch (error) {
    await closing.close();
    throw error;
  }
}

async function build(closing: ReturnType<typeof openClosing>) {
  const model = gpuModel("H100");
  const exporter = generateHost({
    seed: SEED,
    startAt: DAY_AT,
    hostIndex: 0,
    gpuCount: 8,
    modelName: model.name,
    tdpW: model.tdpW,
  });
  const fleet = [{ model, hosts: [exporter], gpuCount: 8 }];
  const world = await startWorld({ fleet, startEpoch: BigInt(DAY_AT / HOUR_SEC) });
  closing.add(() => world.stop());
  const { provider, deployment, cast, rpcUrl } = world;
  await advanceTo(provider, DAY_AT + 60);
  const program = await startRunning(world, join(world.folder, "data"));
  closing.add(() => program.stop());
  const ground = await startGround();
  closing.add(() => ground.stop());

  const folder = ground.at("work");
  mkdirSync(folder);
  writeFileSync(join(folder, "deployment.json"), JSON.stringify(deployment));
  const hosts = [{ name: "gpu-1", lot: 1, firstDevice: 0, gpus: 8 }];
  const alert = ["sh", "-c", `cat >>${ground.at("alerts")}`];
  writeFileSync(
    join(folder, "provider.json"),
    JSON.stringify({ data: ground.at("data"), hook: ground.hook, alert, hosts }),
  );
  const [alice, bob] = cast.investors as [Wallet, Wallet];
  const daemon = cast.auditor;
  const coin = TestStable__factory.connect(deployment.addresses.asset, cast.admin.connect(provider));
  for (const buyer of [alice, bob]) await send(coin.mint(buyer, 10_000n * USD));

  const variablesOf = (by: Wallet) => ({
    HOME: ground.at(by.address.slice(2, 8)),
    RACKBOND_DEPLOYMENT: "deployment.json",
    RACKBOND_RPC_URL: rpcUrl,
    RACKBOND_GAS_KEY: `plain:${by.privateKey}`,
  });
  const nowAt = async () => (await provider.getBlock("latest"))!.timestamp;
  const start = (by: Wallet, args: string[], variables = {}): Running => {
    const running = startProcess(folder, { ...variablesOf(by), ...variables }, args);
    return { ...running, stop: ground.own(running.child.pid!, running.stop) };
  };
  let scrapedAt = DAY_AT - HOUR_SEC / 2;

  return {
    ground,
    folder,
    provider,
    deployment,
    apiUrl: program.apiUrl,
    operator: cast.operator,
    daemon,
    alice,
    bob,
    coin,
    variablesOf,
    nowAt,
    start,
    follow: () => program.follow(),
    marketOf: (by: Wallet) => contractsAt(deployment.addresses, by.connect(provider)).compute!,
    /** What `compute offer` and `compute bastion` take. */
    bastion: { address: `${ground.bastion.user}@${addressOf(ground.bastion)}`, keyFile: ground.at("bastion-key.pub") },
    phase: () => readHostStates(ground.at("data")).get("gpu-1")?.phase,
    /** Runs a verb of `rackbond compute`. */
    compute: (by: Wallet, line: string) => runHere(folder, variablesOf(by), ["compute", ...line.split(" ")]),
    /** The same, for a verb that must succeed; returns its JSON. */
    async json<T>(by: Wallet, line: string): Promise<T> {
      const { code, out, said } = await runHere(folder, variablesOf(by), ["compute", ...line.split(" "), "--json"]);
      expect(code, `${line}\n${said}`).to.equal(0);
      return JSON.parse(out) as T;
    },
    /** Lets so many seconds of the chain pass. */
    wait: async (sec: number) => await advanceTo(provider, (await nowAt()) + sec),
    /** Goes to the start of the next hour, and has the oracles report those before it. In the last, the host may be down. */
    async nextHour({ isDown = false } = {}) {
      const endAt = (Math.floor((await nowAt()) / HOUR_SEC) + 1) * HOUR_SEC;
      await advanceTo(provider, endAt);
      while (Number(program.nextEpoch()) * HOUR_SEC < endAt) {
        const hourEndAt = Number(program.nextEpoch() + 1n) * HOUR_SEC;
        while (scrapedAt < hourEndAt) {
          scrapedAt += HOUR_SEC / 2;
          if (!isDown || hourEndAt < endAt)
            await program.observe(exporter.hostname, exporter.scrape(scrapedAt)!, scrapedAt);
        }
        await program.closeEpoch(BigInt(hourEndAt));
      }
      await program.follow();
    },
    stop: () => closing.close(),
  };
}

export type Seller = Awaited<ReturnType<typeof startSeller>>;
