import { expect } from "chai";
import { MaxUint256 } from "ethers";
import { capitalFixture } from "../../contracts/capitalFixture.ts";
import { UNIT } from "../../contracts/capitalStage.ts";

describe("Findings: `bid` asked the vault's share for `canTransfer`, which it lacks", () => {
  it("sells posted vault shares to a bidder", async () => {
    const w = await capitalFixture();
    const { markets, vault, bob, carol, erin } = w;
    const oracle = await w.ethers.deployContract("MockEntryPrice");
    const par = 10n ** 30n;
    await oracle.set(par, par);
    const params = { ...w.senior.params, collateralToken: vault, oracle };
    await markets.createMarket(params);
    await markets.connect(erin).supply(params, 100_000n * UNIT, 0, erin, "0x");
    const shares = await vault.balanceOf(bob);
    await markets.connect(bob).supplyCollateral(params, shares, bob, "0x");
    await markets.connect(bob).borrow(params, 60_000n * UNIT, 0, bob, bob);
    const liquidate = () => markets.connect(carol).liquidate.staticCall(params, bob, shares, 0, "0x");
    await oracle.set(par / 2n, par);
    await expect(liquidate()).to.be.revertedWithCustomError(markets, "Market_PriceAbove");
    await oracle.set((par * 65n) / 100n, (par * 65n) / 100n);
    await liquidate();
    await expect(markets.connect(carol).bid(params, bob, shares, 0, MaxUint256, MaxUint256)).to.emit(
      markets,
      "Liquidate",
    );
  });
});
