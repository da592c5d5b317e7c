import { expect } from "chai";
import { network } from "hardhat";

import { approvalSteps } from "../../../server/actions/wallet.ts";

const ALLOW = "Allow the market to use your USD";

describe("an approval", () => {
  it("clears what is left of an older one only in a token that demands it, as USDT does", async () => {
    const { ethers } = await network.create();
    const [owner, spender] = (await ethers.getSigners()) as [
      Awaited<ReturnType<typeof ethers.getSigner>>,
      Awaited<ReturnType<typeof ethers.getSigner>>,
    ];
    for (const [token, leftUnits, labels] of [
      [await ethers.deployContract("MockPicky", [6]), 0n, [ALLOW]],
      [await ethers.deployContract("MockPicky", [6]), 1n, [`${ALLOW} (0)`, ALLOW]],
      [await ethers.deployContract("MockPicky", [6]), 7n, []],
      [await ethers.deployContract("TestStable"), 1n, [ALLOW]],
    ] as const) {
      await token.approve(spender, leftUnits);
      const context = {
        account: owner.address,
        provider: ethers.provider,
        contracts: { classToken: () => token },
      };
      const held = { token: await token.getAddress(), symbol: "USD" };
      const steps = await approvalSteps(context as never, held, 7n, spender.address, { en: "the market", ja: "市場" });
      expect(steps.map(({ label }) => label.en)).to.deep.equal(labels);
      for (const { to, data } of steps) await owner.sendTransaction({ to, data });
      expect(await token.allowance(owner, spender)).to.equal(7n);
    }
  });
});
