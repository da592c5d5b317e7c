import { expect } from "chai";
import { createToken, USD } from "../../contracts/facilityWorld.ts";

// A market must not be a way around a freeze, or give a share in a class to somebody who may not hold it
// (docs/rules/capital.md §2). Both were once possible in a market whose loan token is the class, because `supply` and
// `withdraw` ask no gate.

async function lendingShares() {
  const w = await createToken();
  const { ethers, alice, asset, gate, token, issuer } = w;
  const markets = await ethers.deployContract("Markets", [await w.manager.getAddress()]);
  const irm = await ethers.deployContract("KinkedRate", [0n, 10n ** 16n, 10n ** 17n, 9n * 10n ** 17n]);
  const oracle = await ethers.deployContract("MockSeams", [asset]);
  const lltv = 5n * 10n ** 17n;
  await markets.enableIrm(irm);
  await markets.enableLltv(lltv);
  await gate.listHolder(markets, true);
  const params = { loanToken: token, collateralToken: asset, oracle, irm, lltv };
  // The contracts may also refuse the market, which is just as safe.
  await markets.createMarket(params).catch(() => undefined);
  await issuer.mint(alice.address, 1000n * USD);
  await token.connect(alice).approve(markets, ethers.MaxUint256);
  return { ...w, markets, params };
}

describe("Findings: shares of a class that are lent", () => {
  it("a frozen account's shares cannot leave to an account of its choice", async () => {
    const { markets, params, alice, bob, gate, token } = await lendingShares();
    const own = markets.connect(alice);
    await own.supply(params, 1000n * USD, 0, alice, "0x").catch(() => undefined);
    await gate.freeze(alice.address, true);
    const had = await token.balanceOf(bob);
    await own.withdraw(params, 1000n * USD, 0, alice, bob).catch(() => undefined);
    expect((await token.balanceOf(bob)) - had).to.equal(0n);
  });

  it("they are lent for nobody who may not receive them", async () => {
    const { markets, params, alice, mallory, ethers } = await lendingShares();
    await expect(markets.connect(alice).supply(params, 1000n * USD, 0, mallory, "0x")).to.revert(ethers);
  });

  it("their income is not paid to a borrower who posted one share as collateral", async () => {
    const { markets, params, alice, bob, token, issuer, asset, ethers } = await lendingShares();
    await markets
      .connect(alice)
      .supply(params, 1000n * USD, 0, alice, "0x")
      .catch(() => undefined);
    const usual = { ...params, loanToken: asset, collateralToken: token };
    await markets.createMarket(usual);
    await token.connect(bob).approve(markets, ethers.MaxUint256);
    await markets.connect(bob).supplyCollateral(usual, 1n, bob, "0x");
    await issuer.accrue(50n * USD, 0);
    expect(await markets.claimableIncome(usual, bob)).to.be.at.most(1n);
  });
});
