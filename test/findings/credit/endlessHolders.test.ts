import { expect } from "chai";
import { createToken, US } from "../../contracts/facilityWorld.ts";

// A class must have no more holders than its gate allows. An owner could once take a unit of its collateral back beyond
// the limit, send "all that it has" to a new account, and do so again without end.

describe("Findings: a full register and a market", () => {
  it("M07: lets one holder bring in no new holders", async () => {
    const w = await createToken();
    const { ethers, alice, asset, gate, token } = w;
    const markets = await ethers.deployContract("Markets", [await w.manager.getAddress()]);
    const irm = await ethers.deployContract("KinkedRate", [0n, 10n ** 16n, 10n ** 17n, 9n * 10n ** 17n]);
    const lltv = 5n * 10n ** 17n;
    await markets.enableIrm(irm);
    await markets.enableLltv(lltv);
    await gate.listHolder(markets, true);
    const params = { loanToken: asset, collateralToken: token, oracle: irm, irm, lltv }; // without debt no price is read
    await markets.createMarket(params);
    await token.connect(alice).approve(markets, ethers.MaxUint256);
    await markets.connect(alice).supplyCollateral(params, await token.balanceOf(alice), alice, "0x");
    const maxHolderCount = await token.holderCount();
    const rules = { homeCountry: US, homeLockUpSec: 0, abroadLockUpSec: 0, freeCategory: 0 };
    await gate.ruleClass(token, { ...rules, maxHolderCount });

    for (let i = 1; i <= 20; ++i) {
      const newcomer = ethers.toBeHex(0x1000 + i, 20);
      await w.admit(newcomer);
      await markets
        .connect(alice)
        .withdrawCollateral(params, 1n, alice, alice)
        .then(() => token.connect(alice).transfer(newcomer, 1n))
        .catch(() => undefined);
    }
    expect(await token.holderCount()).to.be.at.most(maxHolderCount + 1n);
  });
});
