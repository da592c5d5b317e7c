import { expect } from "chai";

import { creditsOf } from "../../../scripts/rehearse/limits.ts";
import { startProvider } from "../../../scripts/rehearse/provider.ts";
import { connectChain } from "../../../server/chain/provider.ts";
import { turnRunner } from "../../../server/chain/turnRunner.ts";
import type { Turn } from "../../../server/keeper/action.ts";
import { startKeeper } from "../../../server/keeper/keeper.ts";
import { marketKeeper } from "../../../server/keeper/markets.ts";
import { contractsAt, type Contracts } from "../../../server/protocol/contracts.ts";
import { startWorld, type RunningWorld } from "../../worlds/withProgram.ts";

describe("the keeper's requests", function () {
  let world: RunningWorld;
  before(async () => (world = await startWorld()));
  after(() => world.stop());

  it("of a day without work fit half of a free account, and the keeper does the same as before", async () => {
    const account = await startProvider({ url: world.rpcUrl });
    const { url, calls } = account;
    const { deployment, cast } = world;
    const provider = await connectChain(url, deployment.chainId, { startBlock: deployment.startBlock });
    try {
      const runner = turnRunner(cast.keeper.connect(provider), provider);
      const keeper = startKeeper(contractsAt(deployment.addresses, runner), deployment);
      const plain = startKeeper(contractsAt(deployment.addresses, cast.keeper.connect(world.provider)), deployment, {
        isDryRun: true,
      });
      const turn = async () => {
        const block = (await provider.getBlock("latest"))!;
        await runner.begin(block.hash!);
        return await keeper.run(BigInt(block.timestamp));
      };
      const due = await plain.run(BigInt((await world.provider.getBlock("latest"))!.timestamp));
      expect((await turn()).actions).to.deep.equal(due.actions);
      await turn(); // what is due after the first actions
      let creditsADay = 0;
      for (let i = 0; i < 2; i++) {
        await world.provider.send("evm_mine", []);
        calls.length = 0;
        expect((await turn()).actions).to.deep.equal([]);
        creditsADay = creditsOf(calls) * ((24 * 3600) / 30);
      }
      const methods = Object.entries(Object.groupBy(calls, ({ method }) => method)).map(
        ([k, v]) => `${k} ${v!.length}`,
      );
      expect(creditsADay, methods.join(", ")).to.be.lessThan(1_500_000);
    } finally {
      provider.destroy();
      account.close();
    }
  });

  it("for borrowers leave out the youngest blocks of a public chain, and miss none", async () => {
    const ranges: number[][] = [];
    let head = 0;
    const provider = {
      getBlockNumber: () => Promise.resolve(head),
      getBlock(tag: number | "latest") {
        const number = tag === "latest" ? head : tag;
        return Promise.resolve({ number, hash: String(number) });
      },
      getLogs({ fromBlock, toBlock }: { fromBlock: number; toBlock: number }) {
        ranges.push([head, fromBlock, toBlock]);
        return Promise.resolve([]);
      },
    };
    const markets = { runner: { provider } };
    const keep = marketKeeper(
      { markets } as unknown as Contracts,
      { ...world.deployment, chainId: 8453, startBlock: 1 },
      {} as never,
    );
    // A block a second. The first turn and one after a long pause read everything. Each range is read twice.
    for (head of [30, 60, 90, 120, 150, 180, 210, 300, 4_000]) await keep({ nowAt: BigInt(head) } as Turn);
    expect(ranges).to.deep.equal([
      [30, 1, 30],
      [210, 1, 120],
      [300, 31, 210],
      [4_000, 121, 4_000],
    ]);
  });
});
