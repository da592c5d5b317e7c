import { expect } from "chai";
import { createToken, USD } from "../../contracts/facilityWorld.ts";

// After a stolen wallet is recovered, the thief must get no more shares of the class, including posted ones. `recover`
// once moved only the wallet's balance, so the thief could withdraw the rest and its income from the market.

describe("Findings: a stolen wallet that had posted its shares", () => {
  it("its posted shares and their income do not go to the thief after the recovery", async () => {
    const w = await createToken();
    const { ethers, alice, bob, carol, asset, gate, token, issuer } = w;
    const markets = await ethers.deployContract("Markets", [await w.manager.getAddress()]);
    const irm = await ethers.deployContract("KinkedRate", [0n, 10n ** 16n, 10n ** 17n, 9n * 10n ** 17n]);
    const lltv = 5n * 10n ** 17n;
    await markets.enableIrm(irm);
    await markets.enableLltv(lltv);
    await gate.listHolder(markets, true);
    const params = { loanToken: asset, collateralToken: token, oracle: irm, irm, lltv }; // without debt no price is read
    await markets.createMarket(params);
    await issuer.mint(alice.address, 1000n * USD);
    await token.connect(alice).approve(markets, ethers.MaxUint256);
    await markets.connect(alice).supplyCollateral(params, 1000n * USD, alice, "0x");
    await issuer.accrue(50n * USD, 0);

    await token.recover(alice.address, bob.address);
    const thief = markets.connect(alice);
    const [shares, assets] = [await token.balanceOf(carol), await asset.balanceOf(carol)];
    await thief.claimIncome(params, alice, carol).catch(() => undefined);
    await thief.withdrawCollateral(params, 1000n * USD, alice, carol).catch(() => undefined);
    const taken = [(await token.balanceOf(carol)) - shares, (await asset.balanceOf(carol)) - assets];
    expect(taken).to.deep.equal([0n, 0n]);
  });
});
