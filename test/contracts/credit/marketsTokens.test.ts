import { expect } from "chai";
import { deployIndebted, ethers, networkHelpers, PAR, payOut, usd, WAD, type MarketWorld } from "../marketsWorld.ts";

/** Opens a market in another token, for shares of their own, of which the borrower has 1,000. */
async function openMarketIn({ markets, params, borrower }: MarketWorld, loanToken: string) {
  const share = await ethers.deployContract("MockShare", [loanToken, 6]);
  const market = { ...params, loanToken, collateralToken: await share.getAddress() };
  await markets.createMarket(market);
  await share.mint(borrower, usd(1000));
  await share.connect(borrower).approve(markets, usd(1000));
  return market;
}

describe("Markets and tokens", () => {
  for (const [decimals, loanUnit] of [
    [6, usd(1)],
    [8, 10n ** 8n],
    [18, WAD],
  ] as const) {
    it(`a loan token of ${decimals} decimals, priced in its own units`, async () => {
      const world = await networkHelpers.loadFixture(deployIndebted);
      const { markets, oracle, lender, borrower } = world;
      const loan = await ethers.deployContract("MockToken", [decimals]);
      const market = await openMarketIn(world, await loan.getAddress());
      await oracle.set((PAR * loanUnit) / usd(1), true);
      await loan.mint(lender, 1000n * loanUnit);
      await loan.connect(lender).approve(markets, 1000n * loanUnit);
      await markets.connect(lender).supply(market, 1000n * loanUnit, 0, lender, "0x");
      await markets.connect(borrower).supplyCollateral(market, usd(100), borrower, "0x");
      await expect(
        markets.connect(borrower).borrow(market, 50n * loanUnit + 1n, 0, borrower, borrower),
      ).to.be.revertedWithCustomError(markets, "Market_Unhealthy");
      await markets.connect(borrower).borrow(market, 50n * loanUnit, 0, borrower, borrower);
      await expect(payOut(world, borrower, market)).to.changeTokenBalance(ethers, loan, borrower, 50n * loanUnit);
    });
  }

  it("a token that returns nothing works through every verb", async () => {
    const world = await networkHelpers.loadFixture(deployIndebted);
    const { markets, oracle, lender, borrower } = world;
    const tether = await ethers.deployContract("MockTether");
    const market = await openMarketIn(world, await tether.getAddress());
    for (const account of [lender, borrower]) {
      await tether.mint(account, 1000);
      await tether.connect(account).approve(markets, 1000);
    }
    const [asLender, asBorrower] = [markets.connect(lender), markets.connect(borrower)];
    await asLender.supply(market, 1000, 0, lender, "0x");
    await asBorrower.supplyCollateral(market, 200, borrower, "0x");
    await asBorrower.borrow(market, 80, 0, borrower, borrower);
    await payOut(world, borrower, market);
    await asBorrower.repay(market, 10, 0, borrower, "0x");
    await asBorrower.repayAndWithdraw(market, 100, borrower, borrower);
    await asLender.withdraw(market, 900, 0, lender, lender);
    await oracle.setEnding(true);
    await asLender.collect(market, lender, lender);
    // The borrower still owes 35. The virtual shares keep nothing of the rest.
    expect([await tether.balanceOf(lender), await tether.balanceOf(borrower)]).to.deep.equal([965n, 1035n]);
  });

  it("a token that delivers less, returns false, or is paused is refused, state unchanged", async () => {
    const { markets, params, id, loan, oracle, lender, borrower } = await networkHelpers.loadFixture(deployIndebted);
    await markets.connect(borrower).borrow(params, usd(1), 0, borrower, borrower);
    await oracle.setAlive(await networkHelpers.time.latest());
    const before = [await markets.market(id), await markets.position(id, lender), await markets.position(id, borrower)];
    const payIn = [
      () => markets.connect(lender).supply(params, usd(100), 0, lender, "0x"),
      () => markets.connect(borrower).repay(params, usd(100), 0, borrower, "0x"),
    ];
    const payOut = [
      () => markets.connect(lender).withdraw(params, usd(100), 0, lender, lender),
      () => markets.settleLoan(params, borrower),
    ];
    await loan.setFee(1);
    for (const verb of payIn) {
      await expect(verb())
        .to.be.revertedWithCustomError(markets, "Settlement_WrongAmount")
        .withArgs(params.loanToken, usd(100), usd(99.99));
    }
    await loan.setFee(0);
    await loan.setReturnsFalse(true);
    for (const verb of [...payIn, ...payOut]) {
      await expect(verb()).to.be.revertedWithCustomError(markets, "SafeERC20FailedOperation");
    }
    await loan.setReturnsFalse(false);
    await loan.setPaused(true);
    for (const verb of [...payIn, ...payOut]) {
      await expect(verb()).to.be.revertedWithCustomError(loan, "MockToken_Paused");
    }
    await loan.setPaused(false);
    expect([
      await markets.market(id),
      await markets.position(id, lender),
      await markets.position(id, borrower),
    ]).to.deep.equal(before);
  });

  it("a blacklisted lender or borrower blocks nobody else, and may name another receiver", async () => {
    const { markets, params, loan, lender, borrower, stranger } = await networkHelpers.loadFixture(deployIndebted);
    await markets.connect(stranger).supply(params, usd(100), 0, stranger, "0x");
    for (const account of [lender, borrower]) await loan.setBlacklisted(account, true);
    await expect(markets.connect(lender).withdraw(params, usd(1), 0, lender, lender)).to.be.revertedWithCustomError(
      loan,
      "MockToken_Blacklisted",
    );
    await markets.connect(lender).withdraw(params, usd(1), 0, lender, stranger);
    await markets.connect(stranger).withdraw(params, usd(99), 0, stranger, stranger);
    await markets.connect(stranger).repay(params, usd(1), 0, borrower, "0x");
    await markets.repayFromIncome(params, borrower);
  });

  describe("with a hook before balances change", () => {
    it("no verb can be entered from inside another", async () => {
      const world = await networkHelpers.loadFixture(deployIndebted);
      const { markets, params, id, loan, lender, borrower, stranger } = world;
      const data = (name: string, args: unknown[]) =>
        markets.interface.encodeFunctionData(name as never, args as never);
      // The token itself is the attacker, and everybody has authorized it.
      for (const account of [lender, borrower]) await markets.connect(account).setAuthorization(loan, true);
      await world.authority.getFunction("grantRole")(0, loan, 0);
      const inner: [string, unknown[]][] = [
        ["supply", [params, 1, 0, lender.address, "0x"]],
        ["withdraw", [params, 1, 0, lender.address, stranger.address]],
        ["borrow", [params, 1, 0, borrower.address, stranger.address]],
        ["repay", [params, 1, 0, borrower.address, "0x"]],
        ["supplyCollateral", [params, 1, borrower.address, "0x"]],
        ["withdrawCollateral", [params, 1, borrower.address, stranger.address]],
        ["repayAndWithdraw", [params, 1, borrower.address, stranger.address]],
        ["claimIncome", [params, borrower.address, stranger.address]],
        ["repayFromIncome", [params, borrower.address]],
        ["settleLoan", [params, borrower.address]],
        ["collect", [params, lender.address, stranger.address]],
        ["recover", [params, borrower.address]],
        ["accrueInterest", [params]],
        ["createMarket", [params]],
      ];
      const guard = ethers.id("ReentrancyGuardReentrantCall()").slice(0, 10);
      for (const [name, args] of inner) {
        await loan.setHook(markets, data(name, args));
        await markets.connect(lender).supply(params, usd(1), 0, lender, "0x");
        expect(await loan.hookPassed(), name).to.equal(false);
        expect((await loan.hookWord()).slice(0, 10), name).to.equal(guard);
      }
      await markets.connect(lender).withdraw(params, usd(1), 0, lender, lender);
      expect(await loan.hookPassed()).to.equal(false);
      expect((await markets.position(id, stranger)).supplyShares).to.equal(0n);
    });

    it("held and collected money read in the middle of a verb are those after it", async () => {
      const world = await networkHelpers.loadFixture(deployIndebted);
      const { markets, params, id, loan, oracle, lender, borrower } = world;
      await markets.connect(borrower).borrow(params, usd(1), 0, borrower, borrower);
      await loan.setHook(markets, markets.interface.encodeFunctionData("heldLoan", [id, borrower.address]));
      await payOut(world, borrower);
      expect([await loan.hookPassed(), BigInt(await loan.hookWord())]).to.deep.equal([true, 0n]);
      await oracle.setEnding(true);
      await loan.setHook(markets, markets.interface.encodeFunctionData("collectedAssets", [id, lender.address]));
      await markets.connect(lender).collect(params, lender, lender);
      expect(BigInt(await loan.hookWord())).to.equal(await markets.collectedAssets(id, lender));
    });

    it("totals read in the middle of a verb are those after it", async () => {
      const { markets, params, id, loan, lender } = await networkHelpers.loadFixture(deployIndebted);
      await loan.setHook(markets, markets.interface.encodeFunctionData("market", [id]));
      for (const verb of [
        () => markets.connect(lender).supply(params, usd(100), 0, lender, "0x"),
        () => markets.connect(lender).withdraw(params, usd(50), 0, lender, lender),
      ]) {
        await verb();
        expect(await loan.hookPassed()).to.equal(true);
        expect(BigInt(await loan.hookWord())).to.equal((await markets.market(id)).totalSupplyAssets);
      }
    });
  });
});
