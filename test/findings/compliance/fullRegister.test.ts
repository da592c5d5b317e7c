import { expect } from "chai";
import { createToken, US } from "../../contracts/facilityWorld.ts";

// Collateral must be able to return to its owner (docs/rules/capital.md §2). A holder who posted all its shares once
// lost its place in the class's register. If the number of holders was limited and another took the place, the shares
// could not return.

describe("Findings: posted shares of a class whose register is full", () => {
  it("return to the owner that posted them", async () => {
    const w = await createToken();
    const { ethers, alice, bob, carol, asset, gate, token } = w;
    const markets = await ethers.deployContract("Markets", [await w.manager.getAddress()]);
    const irm = await ethers.deployContract("KinkedRate", [0n, 10n ** 16n, 10n ** 17n, 9n * 10n ** 17n]);
    const lltv = 5n * 10n ** 17n;
    await markets.enableIrm(irm);
    await markets.enableLltv(lltv);
    await gate.listHolder(markets, true);
    const params = { loanToken: asset, collateralToken: token, oracle: irm, irm, lltv }; // without debt no price is read
    await markets.createMarket(params);
    const rules = { homeCountry: US, homeLockUpSec: 0, abroadLockUpSec: 0, freeCategory: 0 };
    await gate.ruleClass(token, { ...rules, maxHolderCount: 3 });
    const shares = await token.balanceOf(alice);
    for (const [who, posted] of [
      [alice, shares],
      [bob, 1n],
    ] as const) {
      await token.connect(who).approve(markets, ethers.MaxUint256);
      await markets.connect(who).supplyCollateral(params, posted, who, "0x");
    }
    await expect(token.connect(bob).transfer(carol, 1n)).to.be.revertedWithCustomError(
      token,
      "ClassToken_TooManyHolders",
    );
    await markets
      .connect(alice)
      .withdrawCollateral(params, shares, alice, alice)
      .catch(() => undefined);
    expect(await token.balanceOf(alice)).to.equal(shares);
  });
});
