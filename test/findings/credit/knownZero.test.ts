import { expect } from "chai";
import type { Params } from "../../contracts/marketsWorld.ts";
import { deployWorld, ethers, idOf, networkHelpers, PAR, usd } from "../../contracts/marketsWorld.ts";

// A price of zero must allow liquidation, if the source reports zero and does not merely lack a price. The borrower's
// income is used first, and the lenders then share the loss at once.

/**
 * Two lenders have supplied 1,000 each, and 800 is borrowed on 1,000 shares. The price source tells zero from no
 * answer.
 */
async function indebted() {
  const world = await deployWorld();
  const { markets, lender, stranger, borrower } = world;
  const oracle = await ethers.deployContract("MockPrice");
  await oracle.set(PAR, true);
  const params: Params = { ...world.params, oracle: await oracle.getAddress() };
  await markets.createMarket(params);
  for (const account of [lender, stranger]) await markets.connect(account).supply(params, usd(1000), 0, account, "0x");
  await markets.connect(borrower).supplyCollateral(params, usd(1000), borrower, "0x");
  await markets.connect(borrower).borrow(params, usd(800), 0, borrower, borrower);
  /** Pays the class enough income for the borrower's collateral, a thousandth of the supply, to earn `assets`. */
  const earn = async (assets: bigint) => {
    const all = (assets * (await world.share.totalSupply())) / usd(1000);
    await world.loan.mint(world.admin, all);
    await world.loan.approve(world.share, all);
    await world.share.pay(all);
  };
  const leave = async (account: typeof lender) => {
    const { supplyShares } = await markets.position(idOf(params), account);
    const had = await world.loan.balanceOf(account);
    await markets.connect(account).withdraw(params, 0, supplyShares, account, account);
    return (await world.loan.balanceOf(account)) - had;
  };
  return { ...world, oracle, params, id: idOf(params), earn, leave };
}

describe("Findings: a loan on collateral that is known to be worth nothing", () => {
  for (const [ask, seized, repaid] of [
    ["all collateral", usd(1000), 0n],
    ["a single share", 1n, 0n],
    ["a part of the debt", 0n, 1n],
  ] as const) {
    it(`is written off whole by a liquidation that asks for ${ask}: all lenders lose alike, even the first to leave`, async () => {
      const w = await networkHelpers.loadFixture(indebted);
      const { markets, params, id, share, loan, oracle, borrower, liquidator, lender, stranger } = w;
      await oracle.set(0, true);
      const had = [await share.balanceOf(liquidator), await loan.balanceOf(liquidator)];
      await markets.connect(liquidator).liquidate(params, borrower, seized, repaid, "0x");
      expect(await markets.position(id, borrower)).to.deep.equal([0n, 0n, 0n]);
      expect(await share.balanceOf(liquidator)).to.equal(had[0]! + usd(1000));
      expect(await loan.balanceOf(liquidator)).to.equal(had[1]!);
      const [first, last] = [await w.leave(lender), await w.leave(stranger)];
      expect(first).to.be.within(usd(600) - 1n, usd(600));
      expect(last).to.be.within(first - 1n, first + 1n);
    });
  }

  it("is not touched while the source only has no answer, nor is any collateral let go", async () => {
    const { markets, params, oracle, borrower, liquidator } = await networkHelpers.loadFixture(indebted);
    await oracle.set(0, false);
    for (const call of [
      () => markets.connect(liquidator).liquidate(params, borrower, 1, 0, "0x"),
      () => markets.connect(liquidator).flag(params, borrower),
      () => markets.connect(liquidator).repayFromIncome(params, borrower),
    ]) {
      await expect(call()).to.be.revertedWithCustomError(oracle, "MockPrice_None").withArgs(0, false);
    }
    await oracle.set(0, true);
    await markets.connect(liquidator).flag(params, borrower);
    const own = markets.connect(borrower);
    for (const call of [
      () => own.withdrawCollateral(params, 1, borrower, borrower),
      () => own.claimIncome(params, borrower, borrower),
      () => own.borrow(params, 1, 0, borrower, borrower),
    ]) {
      await expect(call()).to.be.revertedWithCustomError(oracle, "MockPrice_None");
    }
  });

  it("is not written off by a liquidator who may not hold the collateral", async () => {
    const { markets, params, share, oracle, borrower, liquidator } = await networkHelpers.loadFixture(indebted);
    await oracle.set(0, true);
    await share.setBarred(liquidator, true);
    await expect(markets.connect(liquidator).liquidate(params, borrower, 1, 0, "0x")).to.be.revertedWithCustomError(
      share,
      "MockShare_CannotReceive",
    );
  });
});

describe("Findings: income beside a debt", () => {
  for (const price of [0n, PAR / 10n]) {
    const at = price === 0n ? "nothing" : "a tenth";
    it(`that covers the debt repays it, and the collateral stays the borrower's: at ${at}`, async () => {
      const w = await networkHelpers.loadFixture(indebted);
      const { markets, params, id, loan, oracle, borrower, liquidator, lender, stranger } = w;
      await w.earn(usd(900));
      await oracle.set(price, true);
      const had = await loan.balanceOf(liquidator);
      const tx = await markets.connect(liquidator).liquidate(params, borrower, usd(1000), 0, "0x");
      await expect(tx).to.emit(markets, "Repay");
      await expect(tx).not.to.emit(markets, "Liquidate");
      expect(await loan.balanceOf(liquidator)).to.equal(had);
      expect(await markets.position(id, borrower)).to.deep.equal([0n, 0n, usd(1000)]);
      await markets.connect(borrower).claimIncome(params, borrower, borrower);
      for (const account of [lender, stranger]) expect(await w.leave(account)).to.be.at.least(usd(1000) - 1n);
    });

    it(`that covers part of the debt is used before the lenders lose anything: at ${at}`, async () => {
      const w = await networkHelpers.loadFixture(indebted);
      const { markets, params, id, oracle, borrower, liquidator } = w;
      await w.earn(usd(300));
      await oracle.set(price, true);
      const before = await markets.market(id);
      const tx = await markets.connect(liquidator).liquidate(params, borrower, usd(1000), 0, "0x");
      expect(await markets.position(id, borrower)).to.deep.equal([0n, 0n, 0n]);
      expect(await markets.claimableIncome(params, borrower)).to.equal(0n);
      const told = await markets.queryFilter(markets.filters.Liquidate(), tx.blockNumber!);
      const sum = (name: "repaidAssets" | "badDebtAssets") => told.reduce((all, { args }) => all + args[name], 0n);
      expect(before.totalSupplyAssets - (await markets.market(id)).totalSupplyAssets).to.be.within(
        sum("badDebtAssets") - usd(1),
        sum("badDebtAssets"),
      );
      expect(sum("badDebtAssets")).to.be.within(usd(500) - sum("repaidAssets") - 2n, usd(500.1) - sum("repaidAssets"));
    });
  }

  it("that the payer cannot pay now stops no liquidation, and that much of the debt waits for it", async () => {
    const w = await networkHelpers.loadFixture(indebted);
    const { markets, params, id, loan, share, oracle, borrower, liquidator, lender, stranger, keeper } = w;
    await w.earn(usd(900));
    await oracle.set(PAR / 10n, true);
    await loan.setBlacklisted(share, true);
    await markets.connect(liquidator).liquidate(params, borrower, usd(1000), 0, "0x");
    const { borrowShares, collateralShares } = await markets.position(id, borrower);
    expect(borrowShares).to.be.above(0n);
    expect(collateralShares).to.equal(0n);
    await loan.setBlacklisted(share, false);
    await oracle.set(0, false); // without collateral no price is asked for
    await markets.connect(keeper).repayFromIncome(params, borrower);
    expect((await markets.position(id, borrower)).borrowShares).to.equal(0n);
    for (const account of [lender, stranger]) expect(await w.leave(account)).to.be.at.least(usd(1000) - 1n);
  });
});

describe("Findings: a repayment in full", () => {
  it("is not blocked by somebody who repays one share of the debt just before it", async () => {
    const { markets, params, id, borrower, stranger } = await networkHelpers.loadFixture(indebted);
    const { borrowShares } = await markets.position(id, borrower);
    await markets.connect(stranger).repay(params, 0, 1, borrower, "0x");
    await markets.connect(borrower).repay(params, 0, borrowShares, borrower, "0x");
    expect((await markets.position(id, borrower)).borrowShares).to.equal(0n);
  });
});
