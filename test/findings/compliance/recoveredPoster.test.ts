import { expect } from "chai";
import { createToken, USD } from "../../contracts/facilityWorld.ts";

// Posted shares earn only what accrues while they are posted, also for a wallet that replaced a lost one. Recovering an
// empty position must not make the new wallet's later deposits earn from the start, because that would take other
// borrowers' income.

async function createStage() {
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
  for (const who of [alice, carol]) {
    await issuer.mint(who.address, 1000n * USD);
    await token.connect(who).approve(markets, ethers.MaxUint256);
  }
  // Alice is honest; Carol's other wallet, Bob, is said to be lost and never posted anything.
  await markets.connect(alice).supplyCollateral(params, 1000n * USD, alice, "0x");
  await markets.connect(carol).supplyCollateral(params, 1n, carol, "0x");
  await token.recover(bob.address, carol.address);
  await markets.connect(carol).recover(params, bob);
  return { ...w, markets, params };
}

describe("Findings: a lost wallet that had posted nothing", () => {
  it("its successor's new deposit takes nothing of what others earned before", async () => {
    const { asset, token, issuer, markets, params, alice, carol } = await createStage();
    await issuer.accrue(100n * USD, 0);
    const earned = await markets.claimableIncome(params, alice);
    expect(earned).to.be.above(49n * USD);
    const had = await asset.balanceOf(carol);
    await markets.connect(carol).supplyCollateral(params, await token.balanceOf(carol), carol, "0x");
    await markets.connect(carol).claimIncome(params, carol, carol);
    expect((await asset.balanceOf(carol)) - had).to.equal(0n);
    expect(await markets.claimableIncome(params, alice)).to.equal(earned);
    await markets.connect(alice).claimIncome(params, alice, alice);
  });

  it("everybody gets all posted shares back", async () => {
    const { token, markets, params, alice, carol } = await createStage();
    await markets.connect(carol).supplyCollateral(params, 1000n * USD - 1n, carol, "0x");
    expect(await markets.postedShares(token)).to.equal(2000n * USD);
    await markets.connect(carol).withdrawCollateral(params, 1000n * USD, carol, carol);
    await markets.connect(alice).withdrawCollateral(params, 1000n * USD, alice, alice);
  });
});
