import { expect } from "chai";
import { network } from "hardhat";
import { IS_MUTATED, reusable } from "../reusable.ts";

// Each test runs twice, because the second run gets what the first one has left.

describe("a reusable world", () => {
  async function setUp() {
    const { ethers, networkHelpers } = await network.create();
    await networkHelpers.mine();
    return { ethers, networkHelpers, startAt: await networkHelpers.time.latest() };
  }
  const [takeShared, takeKept] = [reusable(setUp), reusable(setUp)];
  const [shared, kept] = [new Set<unknown>(), new Set<unknown>()];

  for (const time of ["first", "second"]) {
    it(`starts where its set-up ended, apart from the test's other worlds, the ${time} time`, async () => {
      const [one, other] = [await takeShared(), await takeShared()];
      for (const { ethers, networkHelpers, startAt } of [one, other]) {
        expect(await ethers.provider.getBlockNumber()).to.equal(1);
        await networkHelpers.mine();
        expect((await networkHelpers.time.latest()) - startAt).to.be.below(1_000_000);
        await networkHelpers.time.increase(1_000_000);
        shared.add(ethers);
      }
      if (!IS_MUTATED) expect(shared.size).to.equal(2);
    });

    it(`stays with a test that took a snapshot of it, the ${time} time`, async () => {
      const { ethers, networkHelpers } = await takeKept();
      expect(kept.has(ethers)).to.equal(false);
      await networkHelpers.takeSnapshot();
      kept.add(ethers);
    });
  }
});
