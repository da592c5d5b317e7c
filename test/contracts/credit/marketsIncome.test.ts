import { expect } from "chai";
import { createToken, US } from "../facilityWorld.ts";
import {
  deployHeld,
  deployIndebted,
  deployWorld,
  ethers,
  idOf,
  networkHelpers,
  PAR,
  usd,
  WAD,
} from "../marketsWorld.ts";

const SUPPLY = usd(4_000_000); // shares that exist in the world: 4 holders of 1,000,000

type World = Awaited<ReturnType<typeof deployWorld>>;

/** Pays income to the class: each of its shares earns assets ÷ SUPPLY. */
async function pay({ loan, share, admin }: World, assets: bigint): Promise<void> {
  await loan.mint(admin, assets);
  await loan.approve(share, assets);
  await share.pay(assets);
}

/** The borrower has posted 1,000 shares and owes nothing. The lender has deposited 10,000. */
async function deployPosted() {
  const world = await deployWorld();
  const { markets, params, lender, borrower } = world;
  await markets.connect(lender).supply(params, usd(10_000), 0, lender, "0x");
  await markets.connect(borrower).supplyCollateral(params, usd(1000), borrower, "0x");
  return world;
}

/** Two accounts have posted in one market, and one of them in a second market too, on the same collateral. */
async function twoMarkets() {
  const world = await deployPosted();
  const { markets, params, borrower, stranger } = world;
  await markets.enableLltv(WAD / 4n);
  const second = { ...params, lltv: WAD / 4n };
  await markets.createMarket(second);
  await markets.connect(stranger).supplyCollateral(params, usd(3000), stranger, "0x");
  await markets.connect(borrower).supplyCollateral(second, usd(500), borrower, "0x");
  return { ...world, second };
}

/** A market without interest whose collateral is a real class token, at par. */
async function overClassToken() {
  const world = await createToken();
  const { ethers, manager, gate, asset, token } = world;
  const markets = await ethers.deployContract("Markets", [await manager.getAddress()]);
  const irm = await ethers.deployContract("KinkedRate", [0n, 0n, 0n, WAD / 2n]);
  const oracle = await ethers.deployContract("MockPrice");
  await oracle.set(PAR, true);
  await markets.enableIrm(irm);
  await markets.enableLltv(WAD / 2n);
  await gate.listHolder(markets, true);
  const params = {
    loanToken: await asset.getAddress(),
    collateralToken: await token.getAddress(),
    oracle: await oracle.getAddress(),
    irm: await irm.getAddress(),
    lltv: WAD / 2n,
  };
  await markets.createMarket(params);
  return { ...world, markets, params, id: idOf(params) };
}

describe("Income of posted collateral", () => {
  it("belongs to the borrowers by shares, over all markets, and none of it to the contract", async () => {
    const world = await networkHelpers.loadFixture(twoMarkets);
    const { markets, params, second, borrower, stranger, loan } = world;
    await pay(world, SUPPLY / 10n);
    expect(await markets.claimableIncome(params, borrower)).to.equal(usd(100));
    expect(await markets.claimableIncome(params, stranger)).to.equal(usd(300));
    expect(await markets.claimableIncome(second, borrower)).to.equal(usd(50));
    for (const [market, account, assets] of [
      [params, stranger, usd(300)],
      [params, borrower, usd(100)],
      [second, borrower, usd(50)],
    ] as const) {
      const claim = () => markets.connect(account).claimIncome(market, account, account);
      await expect(claim()).to.changeTokenBalance(ethers, loan, account, assets);
      await expect(claim()).to.changeTokenBalance(ethers, loan, account, 0n);
    }
    const book = await markets.incomeBook(params.collateralToken);
    expect([book.cashAssets, book.unclaimedAssets, book.postedShares]).to.deep.equal([0n, 0n, usd(4500)]);
  });

  it("is announced when its book is opened, when it is booked and when it is claimed from the token", async () => {
    const world = await networkHelpers.loadFixture(twoMarkets);
    const { markets, params, borrower, share, loan } = world;
    const opened = await markets.queryFilter(markets.filters.OpenIncome());
    expect(opened.map(({ args }) => [...args])).to.deep.equal([[share.target, loan.target]]);
    await pay(world, SUPPLY / 10n);
    const claim = await markets.connect(borrower).claimIncome(params, borrower, borrower);
    await expect(claim)
      .to.emit(markets, "BookIncome")
      .withArgs(share, usd(450), 10n ** 26n, usd(450));
    await expect(claim).to.emit(markets, "HarvestIncome").withArgs(share, usd(450), 0, usd(450));
    await expect(claim).to.emit(markets, "TakeIncome").withArgs(world.id, borrower, borrower, borrower, usd(100));
  });

  it("goes to those who had posted while it accrued", async () => {
    const world = await networkHelpers.loadFixture(deployPosted);
    const { markets, params, borrower, stranger } = world;
    await pay(world, SUPPLY / 10n);
    await markets.connect(stranger).supplyCollateral(params, usd(1000), stranger, "0x");
    await pay(world, SUPPLY / 10n);
    await markets.connect(stranger).withdrawCollateral(params, usd(1000), stranger, stranger);
    await pay(world, SUPPLY / 10n);
    expect(await markets.claimableIncome(params, borrower)).to.equal(usd(300));
    expect(await markets.claimableIncome(params, stranger)).to.equal(usd(100));
    await markets.connect(stranger).claimIncome(params, stranger, stranger);
    await markets.connect(borrower).claimIncome(params, borrower, borrower);
    expect(await markets.claimableIncome(params, borrower)).to.equal(0n);
  });

  it("many holders of odd amounts take no more than was paid, and lose less than one unit each", async () => {
    const world = await networkHelpers.loadFixture(deployWorld);
    const { markets, params, lender, borrower, holder, stranger, loan } = world;
    const posted = [1n, 7n, 333_333n, 1_000_003n];
    const accounts = [lender, borrower, holder, stranger];
    for (const [i, account] of accounts.entries()) {
      await markets.connect(account).supplyCollateral(params, posted[i]!, account, "0x");
    }
    let taken = 0n;
    for (let round = 1n; round <= 5n; round++) {
      await pay(world, 1_000_003n * round);
      for (const account of accounts) {
        const had = await loan.balanceOf(account);
        await markets.connect(account).claimIncome(params, account, account);
        taken += (await loan.balanceOf(account)) - had;
      }
    }
    const total = posted.reduce((sum, shares) => sum + shares);
    const most = (15n * 1_000_003n * total) / SUPPLY;
    expect(taken).to.be.within(most - 4n * 5n, most);
    expect(await loan.balanceOf(markets)).to.equal((await markets.incomeBook(params.collateralToken)).cashAssets);
  });

  it("stays while a single share of debt is left, whatever the price", async () => {
    const world = await networkHelpers.loadFixture(deployIndebted);
    const { markets, params, id, borrower } = world;
    const own = markets.connect(borrower);
    await pay(world, SUPPLY / 10n);
    await own.repay(params, 0, (await markets.position(id, borrower)).borrowShares - 1n, borrower, "0x");
    await expect(own.claimIncome(params, borrower, borrower))
      .to.be.revertedWithCustomError(markets, "Market_InDebt")
      .withArgs(id, borrower);
    await own.repay(params, 0, 1, borrower, "0x");
    expect(await own.claimIncome.staticCall(params, borrower, borrower)).to.equal(usd(100));
  });

  it("waits while its owner is frozen or lost, but not for shares that are frozen in the wallet", async () => {
    const world = await networkHelpers.loadFixture(deployPosted);
    const { markets, params, id, share, borrower, holder } = world;
    const claim = () => markets.connect(borrower).claimIncome(params, borrower, borrower);
    await pay(world, SUPPLY / 10n);
    for (const [isFrozen, successor] of [
      [true, ethers.ZeroAddress],
      [false, holder],
    ] as const) {
      await share.setFrozen(borrower, isFrozen, 1);
      await share.setSuccessor(borrower, successor);
      await expect(claim()).to.be.revertedWithCustomError(markets, "Market_MayNotSend").withArgs(id, borrower);
    }
    await share.setSuccessor(borrower, ethers.ZeroAddress);
    await claim();
  });

  it("is paid only to the owner and to those that the owner authorized", async () => {
    const world = await networkHelpers.loadFixture(deployPosted);
    const { markets, params, borrower, stranger, loan } = world;
    await pay(world, SUPPLY / 10n);
    const claim = () => markets.connect(stranger).claimIncome(params, borrower, stranger);
    await expect(claim())
      .to.be.revertedWithCustomError(markets, "Market_NotAuthorized")
      .withArgs(borrower.address, stranger.address);
    await markets.connect(borrower).setAuthorization(stranger, true);
    await expect(claim()).to.changeTokenBalance(ethers, loan, stranger, usd(100));
  });

  describe("repayFromIncome", () => {
    it("turns income into repaid debt, and leaves the rest of either", async () => {
      const world = await networkHelpers.loadFixture(deployIndebted);
      const { markets, params, id, borrower, loan } = world;
      await pay(world, SUPPLY / 10n);
      const before = await markets.market(id);
      const held = await loan.balanceOf(markets);
      await expect(markets.connect(borrower).repayFromIncome(params, borrower))
        .to.emit(markets, "TakeIncome")
        .withArgs(id, borrower, borrower, markets, usd(100));
      const [interest] = await markets.queryFilter(markets.filters.AccrueInterest(), "latest");
      const after = await markets.market(id);
      expect(before.totalBorrowAssets + interest!.args.interestAssets - after.totalBorrowAssets).to.equal(usd(100));
      expect((await loan.balanceOf(markets)) - held).to.equal(usd(100));
      expect(await markets.claimableIncome(params, borrower)).to.equal(0n);

      await pay(world, SUPPLY);
      await markets.connect(borrower).repayFromIncome(params, borrower);
      expect((await markets.position(id, borrower)).borrowShares).to.equal(0n);
      expect(await markets.claimableIncome(params, borrower)).to.be.within(usd(699), usd(700));
      await markets.connect(borrower).claimIncome(params, borrower, borrower);
    });

    it("repays nothing without income", async () => {
      const { markets, params, id, borrower } = await networkHelpers.loadFixture(deployIndebted);
      const before = await markets.position(id, borrower);
      await expect(markets.connect(borrower).repayFromIncome(params, borrower))
        .to.emit(markets, "Repay")
        .withArgs(id, borrower, borrower, 0, 0);
      expect(await markets.position(id, borrower)).to.deep.equal(before);
    });

    it("is open to anyone, also for a frozen owner, and returns what it repaid", async () => {
      const world = await networkHelpers.loadFixture(deployHeld);
      const { markets, params, id, share, borrower, keeper } = world;
      const { repayFromIncome } = markets.connect(keeper);
      await share.setFrozen(borrower, true, 0);
      await pay(world, SUPPLY / 10n);
      expect(await repayFromIncome.staticCall(params, borrower)).to.deep.equal([usd(100), usd(100_000_000)]);
      await expect(repayFromIncome(params, borrower))
        .to.emit(markets, "Repay")
        .withArgs(id, keeper, borrower, usd(100), usd(100_000_000));
    });
  });

  it("is posted only for oneself, or for an account that may receive the shares now", async () => {
    const { markets, params, id, share, borrower, stranger } = await networkHelpers.loadFixture(deployIndebted);
    const post = (from: typeof borrower, onBehalf: typeof borrower) =>
      markets.connect(from).supplyCollateral(params, 1, onBehalf, "0x");
    await post(borrower, stranger);
    await share.setBarred(stranger, true);
    await expect(post(borrower, stranger))
      .to.be.revertedWithCustomError(markets, "Market_MayNotHold")
      .withArgs(id, stranger.address);
    await post(stranger, stranger);
    expect((await markets.position(id, stranger)).collateralShares).to.equal(2n);
  });

  it("at the limit of holders, is posted for one who has a single share posted, and for no newcomer", async () => {
    const { markets, params, gate, token, admit, alice, carol, mallory } = await overClassToken();
    await admit(mallory.address);
    await token.connect(alice).approve(markets, 3);
    const post = (onBehalf: typeof alice) => markets.connect(alice).supplyCollateral(params, 1, onBehalf, "0x");
    await post(carol);
    const rules = { homeCountry: US, homeLockUpSec: 0, abroadLockUpSec: 0, freeCategory: 0 };
    await gate.ruleClass(token, { ...rules, maxHolderCount: await token.holderCount() });
    await expect(post(mallory)).to.be.revertedWithCustomError(markets, "Market_MayNotHold");
    await post(carol);
    expect(await token.balanceOf(markets)).to.equal(2n);
  });

  it("a lost wallet's loan is announced as closed for it and opened for its successor", async () => {
    const { markets, params, id, asset, token, alice, carol } = await overClassToken();
    await asset.connect(alice).approve(markets, 30);
    await token.connect(alice).approve(markets, 100);
    await markets.connect(alice).supply(params, 30, 0, alice, "0x");
    await markets.connect(alice).supplyCollateral(params, 100, alice, "0x");
    await markets.connect(alice).borrow(params, 30, 0, alice, alice);
    await token.recover(alice.address, carol.address);
    const recovery = await markets.connect(carol).recover(params, alice);
    await expect(recovery).to.emit(markets, "WithdrawCollateral").withArgs(id, carol, alice, carol, 100);
    await expect(recovery).to.emit(markets, "SupplyCollateral").withArgs(id, carol, carol, 100);
    await expect(recovery).to.emit(markets, "Repay").withArgs(id, carol, alice, 30, 30_000_000);
    await expect(recovery).to.emit(markets, "Borrow").withArgs(id, carol, carol, carol, 30, 30_000_000);
  });

  it("a payer that cannot pay blocks no deposit, repayment or exit, and the claim stays", async () => {
    const world = await networkHelpers.loadFixture(deployIndebted);
    const { markets, params, borrower, loan, share } = world;
    const own = markets.connect(borrower);
    const claim = () => own.claimIncome(params, borrower, borrower);
    await pay(world, SUPPLY / 10n);
    await loan.setBlacklisted(share, true);
    await expect(own.repayFromIncome(params, borrower)).to.be.revertedWithCustomError(loan, "MockToken_Blacklisted");
    await own.supplyCollateral(params, usd(10), borrower, "0x");
    await own.repayAndWithdraw(params, usd(1010), borrower, borrower);
    await expect(claim()).to.be.revertedWithCustomError(loan, "MockToken_Blacklisted");
    await loan.setBlacklisted(share, false);
    await expect(claim()).to.changeTokenBalance(ethers, loan, borrower, usd(100));
  });

  it("a token that pays less than it says is paid out as far as it paid, never from lenders' money", async () => {
    const world = await networkHelpers.loadFixture(twoMarkets);
    const { markets, params, second, borrower, stranger, loan, share } = world;
    await share.setPaid(5000);
    await pay(world, SUPPLY / 10n);
    const lent = await loan.balanceOf(markets);
    const claim = async (market: typeof params, account: typeof borrower) => {
      const had = await loan.balanceOf(account);
      await markets.connect(account).claimIncome(market, account, account);
      return (await loan.balanceOf(account)) - had;
    };
    expect(await claim(params, stranger)).to.equal(usd(225));
    expect(await loan.balanceOf(markets)).to.equal(lent);
    await expect(claim(params, borrower)).to.be.revertedWithCustomError(share, "MockShare_NothingToClaim");
    expect(await markets.claimableIncome(second, borrower)).to.equal(usd(50));
  });
});
