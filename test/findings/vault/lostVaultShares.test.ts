import { expect } from "chai";
import { createToken } from "../../contracts/facilityWorld.ts";
import { WAD } from "../../contracts/marketsWorld.ts";
import { setUpOnce } from "../../contracts/setUpOnce.ts";

// A lost wallet's vault shares, redemption requests and posted shares must follow their owner to the new wallet. The
// thief gets none of them, either after a freeze or after the recovery.

const HOUR = 3600;

/** Alice and Bob have 1,000 of the vault each; Alice asked for 400 back and posted 100 in a market. */
async function createStage() {
  const w = await createToken();
  const { ethers, manager, gate, asset, token, alice, bob, unit } = w;
  const valuation = await ethers.deployContract("MockValuation");
  const fund = await ethers.deployContract("MockClassFund", [asset, token]);
  await valuation.setAssets(fund, 0, 0n, 0n);
  const Holdings = await (await ethers.deployContract("Holdings")).getAddress();
  const exchange = await ethers.deployContract("MockExchange");
  const settings = { name: "Income", symbol: "INC", asset, gate, valuation, exchange };
  const vault = await ethers.deployContract(
    "IncomeVault",
    [await manager.getAddress(), { ...settings, maxDiscountBps: 100, maxDailyLossBps: 100 }],
    { libraries: { Holdings } },
  );
  await vault.list(fund, 0, 1n);
  for (const who of [alice, bob]) {
    await asset.connect(who).approve(vault, ethers.MaxUint256);
    await vault.connect(who).deposit(1000n * unit, who);
  }
  const shares = (await vault.balanceOf(alice)) / 10n;
  await vault.connect(alice).requestRedeem(4n * shares, alice, alice);

  const markets = await ethers.deployContract("Markets", [await manager.getAddress()]);
  const irm = await ethers.deployContract("KinkedRate", [0n, WAD / 100n, WAD / 10n, WAD / 2n]);
  await markets.enableIrm(irm);
  await markets.enableLltv(WAD / 2n);
  await gate.listHolder(markets, true);
  const params = { loanToken: asset, collateralToken: vault, oracle: irm, irm, lltv: WAD / 2n };
  await markets.createMarket(params);
  await vault.connect(alice).approve(markets, ethers.MaxUint256);
  await markets.connect(alice).supplyCollateral(params, shares, alice, "0x");
  return { ...w, vault, fund, markets, params, shares };
}

describe("Findings: a lost wallet with shares of the vault", () => {
  let w: Awaited<ReturnType<typeof createStage>>;
  const renewed = setUpOnce(createStage);
  beforeEach(async () => {
    w = await renewed();
  });

  it("a frozen one can take nothing out of a market, to any receiver", async () => {
    const { markets, params, gate, alice, bob, shares } = w;
    await gate.freeze(alice.address, true);
    for (const to of [alice, bob]) {
      await expect(markets.connect(alice).withdrawCollateral(params, shares, alice, to)).to.revert(w.ethers);
    }
    await expect(markets.connect(alice).borrow(params, 1, 0, alice, bob)).to.be.revertedWithCustomError(
      markets,
      "Market_MayNotSend",
    );
  });

  it("all of it follows to the wallet that took its place, by anyone's call and past a freeze", async () => {
    const { vault, token, gate, asset, alice, bob, carol, mallory, shares, unit, networkHelpers } = w;
    await expect(vault.recover(token, alice)).to.be.revertedWithCustomError(vault, "Vault_NotLost");
    await expect(vault.recover(asset, alice)).to.be.revertedWithCustomError(vault, "Vault_NotListed");
    await gate.freeze(alice.address, true);
    await token.recover(alice.address, carol.address);
    await expect(vault.connect(mallory).recover(token, alice))
      .to.emit(vault, "Recovered")
      .withArgs(alice.address, carol.address, 5n * shares);
    expect([await vault.balanceOf(alice), await vault.balanceOf(carol)]).to.deep.equal([0n, 5n * shares]);
    await gate.freeze(alice.address, false);
    await expect(vault.connect(bob).transfer(alice, 1)).to.be.revertedWithCustomError(vault, "ERC7943CannotReceive");
    expect([await vault.maxDeposit(alice), await vault.maxMint(alice)]).to.deep.equal([0n, 0n]);
    expect(await vault.maxDeposit(carol)).to.be.above(0n);

    await networkHelpers.time.increase(HOUR);
    await vault.fulfil();
    const ready = await vault.maxRedeem(alice);
    expect(ready).to.equal(4n * shares);
    await expect(vault.connect(alice).redeem(ready, alice, alice))
      .to.be.revertedWithCustomError(vault, "Vault_NotApproved")
      .withArgs(carol.address, alice.address);
    const had = await asset.balanceOf(carol);
    await vault.connect(carol).redeem(ready, carol, alice);
    expect((await asset.balanceOf(carol)) - had).to.be.within(400n * unit - 1n, 400n * unit);
  });

  it("what it posted in a market follows as well", async () => {
    const { vault, token, markets, params, alice, bob, carol, shares } = w;
    await token.recover(alice.address, carol.address);
    await vault.recover(token, alice);
    for (const to of [alice, bob]) {
      await expect(markets.connect(alice).withdrawCollateral(params, shares, alice, to)).to.revert(w.ethers);
    }
    await markets.connect(carol).recover(params, alice);
    await markets.connect(carol).withdrawCollateral(params, shares, carol, carol);
    expect(await vault.balanceOf(carol)).to.equal(6n * shares);
  });

  it("a wallet that was readmitted has its own again", async () => {
    const { vault, token, alice, carol, shares } = w;
    await token.recover(alice.address, carol.address);
    await vault.recover(token, alice);
    await token.readmit(alice.address);
    expect(await vault.successorOf(alice)).to.equal(w.ethers.ZeroAddress);
    await vault.connect(carol).transfer(alice, shares);
    await vault.connect(alice).cancelRedeemRequest(1, alice);
  });

  it("its redemption request goes to its owner, not to the next thief, if the next wallet is lost too", async () => {
    const { vault, token, gate, asset, admit, alice, carol, mallory, shares, networkHelpers } = w;
    await admit(mallory.address); // the owner's third wallet
    await token.recover(alice.address, carol.address);
    await vault.recover(token, alice);
    await token.recover(carol.address, mallory.address);
    await vault.recover(token, carol);
    await networkHelpers.time.increase(HOUR);
    await vault.fulfil();
    expect(await gate.canSend(carol)).to.equal(true);
    await expect(vault.connect(carol).redeem(4n * shares, carol, alice))
      .to.be.revertedWithCustomError(vault, "Vault_NotApproved")
      .withArgs(mallory.address, carol.address);
    const had = await asset.balanceOf(mallory);
    await vault.connect(mallory).redeem(4n * shares, mallory, alice);
    expect(await asset.balanceOf(mallory)).to.be.above(had);
  });
});
