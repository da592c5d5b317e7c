import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { Transaction, id, parseEther, type Block } from "ethers";

import { askChain } from "../../scripts/chaos/pace.ts";
import { startGeth, type Geth } from "../../scripts/rehearse/geth.ts";
import { openClosing } from "../../server/base/closing.ts";
import { identityAnchor } from "../../server/protocol/telemetry/identity.ts";
import type { DeviceProof } from "../../server/protocol/telemetry/proof.ts";
import { until } from "../../world/until.ts";
import { runHere } from "../worlds/commands.ts";
import { getJson, runHour, startRunning, startWorld, type RunningWorld } from "../worlds/withProgram.ts";

// Geth gets the transactions of a local world, so that the world's proofs and files hold there too.

describe("old evidence on Geth", () => {
  const closing = openClosing();
  const blocks: Block[] = [];
  let world: RunningWorld;
  let geth: Geth;
  let proof: DeviceProof;
  let lastAt = 0;

  const replay = async (some: readonly Block[]) => {
    for (const { prefetchedTransactions, timestamp } of some) {
      for (const sent of prefetchedTransactions) {
        const raw = Transaction.from(sent).serialized;
        await askChain(geth.url, "eth_sendRawTransaction", [raw]);
        await geth.untilPooled(raw);
      }
      lastAt = Math.max(timestamp, lastAt + 1);
      await geth.mine(lastAt);
    }
  };
  const run = async (line: string) => {
    const args = `${line} --deployment deployment.json --rpc ${geth.url}`.split(" ");
    const { code, out, said } = await runHere(world.folder, {}, args);
    return `${out}${said}exit ${code}`;
  };
  const hour = (given: DeviceProof) => {
    writeFileSync(join(world.folder, "proof.json"), JSON.stringify(given));
    return run("auditor hour --proof proof.json");
  };

  before(async () => {
    world = await startWorld();
    closing.add(() => world.stop());
    const program = await startRunning(world, world.folder);
    closing.add(() => program.stop());
    const epoch = await runHour(world, program);
    const anchor = identityAnchor(world.fleet[0]!.hosts[0]!.gpus[0]!.uuid);
    proof = await getJson(program, `/v1/epochs/${epoch}/devices/${anchor}/proof`);
    writeFileSync(join(world.folder, "deployment.json"), JSON.stringify(world.deployment));
    const { blockNumber } = (await world.provider.getTransactionReceipt(proof.transactionHash))!;
    for (let number = 1; number <= blockNumber; number++) blocks.push((await world.provider.getBlock(number, true))!);

    const [{ chainId }, genesisAt] = [world.deployment, blocks[0]!.timestamp - 60];
    const flags = ["--history.transactions=8", "--history.logs=8", "--rpc.rangelimit=10"];
    geth = await startGeth({ fork: "osaka", folder: world.folder, chainId, genesisAt, flags }, closing);
    const senders = blocks.flatMap((block) => block.prefetchedTransactions.map(({ from }) => from));
    await geth.fund([...new Set(senders)], parseEther("10000"));
  });
  after(() => closing.close());

  it("cannot be checked while the node is before the deployment, or before the report", async () => {
    for (const some of [blocks.slice(0, -1), blocks.slice(-1)]) {
      expect(await hour(proof)).to.contain("open: this cannot be checked with this node");
      expect(await run(`audit --files files --to ${proof.leaf.epoch}`)).to.contain("cannot be checked with this node");
      await replay(some);
    }
  });

  for (const flags of [[], ["--history.logs.disable"]])
    it(`is proven without the report's hash and state, and a forgery is broken ${flags.join()}`, async () => {
      await geth.stop();
      await geth.start(flags);
      for (let count = 0; count < 140; count++) await geth.mine();
      const receipt = () => askChain(geth.url, "eth_getTransactionReceipt", [proof.transactionHash]).catch(String);
      await until(async () => (await receipt()) === null, "Geth forgets the report's transaction");
      expect(await hour(proof)).to.match(/\nproven: .*\nexit 0/);
      expect(await hour({ ...proof, reportHash: id("forged") })).to.contain("\nbroken: ");
      expect(await run("audit --files files --json")).to.match(/"reportCount":1,.*"unseenCount":0,.*exit 0/s);
      expect(await run("prove --files files")).to.match(/^1 reports, 0 faults, 0 not checked.*exit 0/s);
    });
});
