import { expect } from "chai";
import { createToken, US, USD } from "../../facilityWorld.ts";
import { setUpOnce } from "../../setUpOnce.ts";

// Shares of a real class as collateral in a market. Alice borrows, and Bob lends.

const WAD = 10n ** 18n;
const LLTV = WAD / 2n;
const PAR = 10n ** 36n;
const DAY = 86_400;

async function createMarket() {
  const w = await createToken();
  const { ethers, alice, bob, carol, asset, gate, token, issuer } = w;
  const markets = await ethers.deployContract("Markets", [await w.manager.getAddress()]);
  const irm = await ethers.deployContract("KinkedRate", [0n, 10n ** 16n, 10n ** 17n, 9n * 10n ** 17n]);
  const oracle = await ethers.deployContract("MockPrice");
  await oracle.set(PAR, true);
  await markets.enableIrm(irm);
  await markets.enableLltv(LLTV);
  await gate.listHolder(markets, true);
  const params = { loanToken: asset, collateralToken: token, oracle, irm, lltv: LLTV };
  await markets.createMarket(params);
  await issuer.mint(alice.address, 1000n * USD);
  for (const account of [alice, bob, carol, w.mallory]) {
    await asset.connect(account).approve(markets, ethers.MaxUint256);
    await token.connect(account).approve(markets, ethers.MaxUint256);
  }
  await markets.connect(bob).supply(params, 10_000n * USD, 0, bob, "0x");
  await markets.connect(alice).supplyCollateral(params, 1000n * USD, alice, "0x");
  await markets.connect(alice).borrow(params, 400n * USD, 0, alice, alice);
  await oracle.setAlive(await w.networkHelpers.time.latest());
  await markets.settleLoan(params, alice);
  const repayAll = () => markets.connect(alice).repay(params, 0, ethers.MaxUint256, alice, "0x");
  const [created] = await markets.queryFilter(markets.filters.CreateMarket());
  return { ...w, markets, params, id: created!.args.id, repayAll };
}

describe("ClassToken: a market in between", () => {
  let w: Awaited<ReturnType<typeof createMarket>>;
  const renewed = setUpOnce(createMarket);
  beforeEach(async () => {
    w = await renewed();
  });

  it("the borrower is frozen: its income repays, it takes nothing out, and later income waits", async () => {
    const { markets, params, id, alice, gate, token } = w;
    await w.issuer.accrue(50n * USD, 0);
    await gate.freeze(alice.address, true);
    await markets.repayFromIncome(params, alice);
    expect((await markets.market(id)).totalBorrowAssets).to.be.below(351n * USD);
    await w.issuer.accrue(50n * USD, 0);
    await w.repayAll();
    await expect(markets.connect(alice).claimIncome(params, alice, alice)).to.be.revertedWithCustomError(
      markets,
      "Market_MayNotSend",
    );
    await expect(markets.connect(alice).withdrawCollateral(params, 1, alice, alice))
      .to.be.revertedWithCustomError(token, "ERC7943CannotReceive")
      .withArgs(alice.address);
    await gate.freeze(alice.address, false);
    await markets.connect(alice).withdrawCollateral(params, 1, alice, alice);
    expect(await markets.connect(alice).claimIncome.staticCall(params, alice, alice)).to.be.above(20n * USD);
  });

  it("shares are frozen in the wallet: the owner borrows and posts no more", async () => {
    const { token, alice } = w;
    await token.setFrozenTokens(alice.address, w.ethers.MaxUint256);
    await expect(w.markets.connect(alice).borrow(w.params, 1, 0, alice, alice)).to.be.revertedWithCustomError(
      w.markets,
      "Market_MayNotSend",
    );
    await expect(w.markets.connect(alice).supplyCollateral(w.params, 1, alice, "0x")).to.be.revertedWithCustomError(
      token,
      "ERC7943InsufficientUnfrozenBalance",
    );
  });

  it("the borrower's credential expires: it repays, takes its income, and leaves to a holder", async () => {
    const { markets, params, alice, token } = w;
    const expiresAt = (await w.networkHelpers.time.latest()) + DAY;
    await w.admit(alice.address, expiresAt);
    await w.networkHelpers.time.increaseTo(expiresAt);
    await w.issuer.accrue(50n * USD, 0);
    const own = markets.connect(alice);
    await w.repayAll();
    await own.claimIncome(params, alice, alice);
    await expect(own.withdrawCollateral(params, 1, alice, alice))
      .to.be.revertedWithCustomError(token, "ERC7943CannotReceive")
      .withArgs(alice.address);
    await own.withdrawCollateral(params, 10n * USD, alice, w.bob);
  });

  it("an account that may not hold the class gets no shares out", async () => {
    const { markets, params, alice, mallory, token } = w;
    await w.issuer.mint(alice.address, 10n * USD);
    await expect(markets.connect(alice).supplyCollateral(params, 10n * USD, mallory, "0x"))
      .to.be.revertedWithCustomError(markets, "Market_MayNotHold")
      .withArgs(w.id, mallory.address);
    await markets.connect(alice).supplyCollateral(params, 10n * USD, w.bob, "0x");
    await expect(markets.connect(alice).repayAndWithdraw(params, 1, alice, mallory))
      .to.be.revertedWithCustomError(token, "ERC7943CannotReceive")
      .withArgs(mallory.address);
  });

  it("nobody exceeds the limit of holders through a market, which counts as one holder", async () => {
    const { markets, params, alice, bob, carol, token } = w;
    const rules = { homeCountry: US, homeLockUpSec: 0, abroadLockUpSec: 0, freeCategory: 0 };
    expect(await token.holderCount()).to.equal(3); // Alice, Bob, the market
    await w.gate.ruleClass(token, { ...rules, maxHolderCount: 3 });
    const release = (to: typeof bob) => markets.connect(alice).repayAndWithdraw(params, 100n * USD, alice, to);
    await expect(release(carol))
      .to.be.revertedWithCustomError(token, "ClassToken_TooManyHolders")
      .withArgs(carol.address, 3);
    await release(bob);
    await token.connect(alice).transfer(bob.address, 600n);
    await expect(release(carol)).to.be.revertedWithCustomError(token, "ClassToken_TooManyHolders");
    await token.connect(alice).freeSeat();
    await release(carol);
  });

  it("a locked-up holder cannot post; it still gets its shares back", async () => {
    const { markets, params, alice, token } = w;
    const rules = { homeCountry: US, homeLockUpSec: 365 * DAY, abroadLockUpSec: 40 * DAY, freeCategory: 0 };
    await w.gate.ruleClass(token, { ...rules, maxHolderCount: 0 });
    await expect(markets.connect(alice).supplyCollateral(params, 1, alice, "0x")).to.be.revertedWithCustomError(
      token,
      "ClassToken_LockedUp",
    );
    await markets.connect(alice).repayAndWithdraw(params, 1, alice, alice);
  });

  it("what the market books is what the class owes it, through losses and a holder's recovery", async () => {
    const { markets, params, alice, bob, token, issuer } = w;
    await issuer.accrue(50n * USD, 20n * USD);
    await issuer.accrueLoss(100n * USD);
    await token.recover(bob.address, w.carol.address);
    await w.repayAll();
    const claimable = await token.claimableAssets(markets);
    expect(claimable).to.be.greaterThan(69n * USD);
    await expect(markets.connect(alice).claimIncome(params, alice, alice)).to.changeTokenBalance(
      w.ethers,
      w.asset,
      alice,
      claimable,
    );
  });
});
