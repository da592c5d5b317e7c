import { expect } from "chai";
import { MaxUint256 } from "ethers";
import { saleOf, steppedPrice, type Flag } from "../../../server/model/liquidation.ts";
import { createPosted } from "../postedWorld.ts";
import { up } from "../remainder.ts";
import { deployWorld, ethers, FLAG_SEC, idOf, LLTV, networkHelpers, PAR, pass, usd } from "../marketsWorld.ts";

const HOUR = 3600n;
const STEP = (PAR + 23n) / 24n;
const HALF = PAR / 2n;

/** 700 is borrowed on 1,000 shares, whose exit price then fell to a half. Their entry price is still par. */
async function deployDipped() {
  const world = await deployWorld();
  const { markets, lender, borrower, liquidator } = world;
  const source = await ethers.deployContract("MockEntryPrice");
  await source.set(PAR, PAR);
  const params = { ...world.params, oracle: await source.getAddress() };
  const id = idOf(params);
  await markets.createMarket(params);
  await markets.connect(lender).supply(params, usd(10_000), 0, lender, "0x");
  await markets.connect(borrower).supplyCollateral(params, usd(1000), borrower, "0x");
  await markets.connect(borrower).borrow(params, usd(700), 0, borrower, borrower);
  await source.set(HALF, PAR);
  const flag = () => markets.flag(params, borrower);
  const steps = async (count: number) => {
    for (let i = 0; i < count; i++) {
      await pass(HOUR);
      await flag();
    }
  };
  const bid = (shares: bigint, maxPrice: bigint) =>
    markets.connect(liquidator).bid(params, borrower, shares, 0, maxPrice, MaxUint256);
  const liquidate = (shares: bigint) => markets.connect(liquidator).liquidate(params, borrower, shares, 0, "0x");
  const stored = async () => (await markets.lastStep(id, borrower)).storedScaled;
  return { ...world, source, params, id, flag, steps, bid, liquidate, stored };
}

/** The loan is flagged and has taken six steps. */
async function deployStepped() {
  const world = await deployDipped();
  await world.flag();
  await world.steps(6);
  return world;
}

type World = Awaited<ReturnType<typeof deployDipped>>;

describe("Markets: the asked price", () => {
  it("is not the exit price for a liquidator who lets the source run out of gas", async () => {
    const { markets, params, borrower, liquidator, source } = await networkHelpers.loadFixture(deployDipped);
    await source.starve();
    const overrides = { gasLimit: 2 ** 24 };
    await expect(
      markets.connect(liquidator).liquidate(params, borrower, usd(100), 0, "0x", overrides),
    ).to.be.revertedWithoutReason(ethers);
  });

  describe("a step", () => {
    it("lowers it by a 24th of the entry price, an hour after the flag or the last step", async () => {
      const { markets, id, admin, borrower, flag, stored } = await networkHelpers.loadFixture(deployDipped);
      await flag();
      const flaggedAt = await markets.flaggedAt(id, borrower);
      expect(await markets.lastStep(id, borrower)).to.deep.equal([ethers.MaxUint256, flaggedAt]);
      for (const count of [1n, 2n]) {
        await networkHelpers.time.setNextBlockTimestamp(flaggedAt + count * HOUR - 1n);
        await expect(flag())
          .to.be.revertedWithCustomError(markets, "Market_AlreadyFlagged")
          .withArgs(id, borrower.address, flaggedAt);
        await networkHelpers.time.setNextBlockTimestamp(flaggedAt + count * HOUR);
        await expect(flag())
          .to.emit(markets, "Step")
          .withArgs(id, admin.address, borrower.address, PAR - count * STEP);
        expect(await stored()).to.equal(PAR - count * STEP);
      }
      expect(await markets.flaggedAt(id, borrower)).to.equal(flaggedAt);
    });

    it("is one step, however many hours passed without a price", async () => {
      const { source, flag, stored } = await networkHelpers.loadFixture(deployStepped);
      await source.setFaults(true, false);
      await pass(20n * HOUR);
      await expect(flag()).to.be.revertedWithCustomError(source, "MockEntryPrice_None");
      await source.setFaults(false, false);
      await flag();
      expect(await stored()).to.equal(PAR - 7n * STEP);
    });

    it("stops at the exit price, and goes on when that falls", async () => {
      const { markets, source, flag, steps, stored } = await networkHelpers.loadFixture(deployStepped);
      const exitPrice = PAR - 6n * STEP - 5n;
      await source.set(exitPrice, PAR);
      await steps(1);
      expect(await stored()).to.equal(exitPrice);
      await pass(HOUR);
      await expect(flag()).to.be.revertedWithCustomError(markets, "Market_AlreadyFlagged");
      await source.set(0, PAR);
      await flag();
      expect(await stored()).to.equal(exitPrice - STEP);
    });

    it("keeps the flag alive at the exit price, every twelve hours", async () => {
      const { markets, id, borrower, flag, steps, stored } = await networkHelpers.loadFixture(deployStepped);
      await steps(6);
      const flaggedAt = await markets.flaggedAt(id, borrower);
      for (let turn = 0; turn < 3; turn++) {
        const { steppedAt } = await markets.lastStep(id, borrower);
        await networkHelpers.time.setNextBlockTimestamp(steppedAt + 12n * HOUR - 1n);
        await expect(flag()).to.be.revertedWithCustomError(markets, "Market_AlreadyFlagged");
        await networkHelpers.time.setNextBlockTimestamp(steppedAt + 12n * HOUR);
        await flag();
      }
      expect([await markets.flaggedAt(id, borrower), await stored()]).to.deep.equal([flaggedAt, HALF]);
    });

    it("is refused while the loan is healthy, and while the source refuses its entry price", async () => {
      const { markets, source, flag, liquidate } = await networkHelpers.loadFixture(deployStepped);
      await pass(HOUR);
      await source.setFaults(false, true);
      await expect(flag()).to.be.revertedWithCustomError(source, "MockEntryPrice_None");
      await expect(liquidate(1n)).to.be.revertedWithCustomError(source, "MockEntryPrice_None");
      await source.set(PAR, PAR);
      await expect(flag()).to.be.revertedWithCustomError(markets, "Market_Healthy");
    });

    it("keeps the flag for another day, after which the price starts at entry again", async () => {
      const { markets, id, borrower, flag, steps, stored } = await networkHelpers.loadFixture(deployStepped);
      const { steppedAt } = await markets.lastStep(id, borrower);
      await networkHelpers.time.increaseTo(steppedAt + FLAG_SEC - 1n);
      expect(await stored()).to.equal(PAR - 6n * STEP);
      await networkHelpers.time.increaseTo(steppedAt + FLAG_SEC);
      expect(await markets.lastStep(id, borrower)).to.deep.equal([ethers.MaxUint256, 0n]);
      await expect(flag()).to.emit(markets, "Flag");
      await steps(1);
      expect(await stored()).to.equal(PAR - STEP);
    });
  });

  describe("starts at entry again after a call that proves health", () => {
    const calls: Record<string, (world: World) => Promise<unknown>> = {
      unflag: ({ markets, params, borrower }) => markets.unflag(params, borrower),
      borrow: ({ markets, params, borrower }) => markets.connect(borrower).borrow(params, 1, 0, borrower, borrower),
      withdrawCollateral: ({ markets, params, borrower }) =>
        markets.connect(borrower).withdrawCollateral(params, 1, borrower, borrower),
      claimIncome: ({ markets, params, borrower }) => markets.connect(borrower).claimIncome(params, borrower, borrower),
    };
    for (const [name, call] of Object.entries(calls)) {
      it(name, async () => {
        const world = await networkHelpers.loadFixture(deployStepped);
        const { markets, source, flag, stored } = world;
        await source.set(PAR, PAR);
        await expect(call(world)).to.emit(markets, "Unflag");
        await source.set(HALF, PAR);
        await expect(flag()).to.emit(markets, "Flag");
        expect(await stored()).to.equal(ethers.MaxUint256);
      });
    }
  });

  it("starts at entry again when a lost wallet's debt joins a loan, but not by a recovery of nothing", async () => {
    const w = await createPosted();
    const { markets, token, issuer, alice, carol } = w;
    const source = await w.ethers.deployContract("MockEntryPrice");
    await source.set(PAR, PAR);
    const params = { ...w.params, oracle: source };
    await markets.createMarket(params);
    const { id } = (await markets.queryFilter(markets.filters.CreateMarket(), "latest"))[0]!.args;
    await markets.connect(w.bob).supply(params, usd(1000), 0, w.bob, "0x");
    for (const who of [alice, carol]) {
      await issuer.mint(who.address, usd(100));
      await markets.connect(who).supplyCollateral(params, usd(100), who, "0x");
      await markets.connect(who).borrow(params, usd(70), 0, who, who);
    }
    await source.set(HALF, PAR);
    await markets.flag(params, carol);
    await token.recover(alice, carol);
    for (const expected of [ethers.MaxUint256, PAR - STEP]) {
      await w.networkHelpers.time.increase(HOUR);
      await markets.flag(params, carol);
      await markets.connect(carol).recover(params, alice);
      expect((await markets.lastStep(id, carol)).storedScaled).to.equal(expected);
    }
  });

  describe("liquidate", () => {
    it("is refused until the asked price less the bonus is the exit price or less", async () => {
      const { markets, steps, liquidate } = await networkHelpers.loadFixture(deployStepped);
      await steps(5);
      await expect(liquidate(usd(1))).to.be.revertedWithCustomError(markets, "Market_PriceAbove");
      await steps(1);
      await expect(liquidate(usd(1))).to.emit(markets, "Liquidate");
    });

    it("takes worthless collateral after 24 steps, and no sooner", async () => {
      const { markets, id, source, steps, liquidate } = await networkHelpers.loadFixture(deployStepped);
      await source.set(0, PAR);
      await steps(17);
      await expect(liquidate(1n)).to.be.revertedWithCustomError(markets, "Market_PriceAbove");
      await steps(1);
      await liquidate(1n);
      expect((await markets.market(id)).totalBorrowAssets).to.equal(0n);
    });

    it("starts at the debt per share if entry is below it", async () => {
      const { markets, source, flag, steps, liquidate, stored } = await networkHelpers.loadFixture(deployDipped);
      await source.set(0, 0);
      await expect(liquidate(1n)).to.be.revertedWithCustomError(markets, "Market_PriceAbove");
      await flag();
      await steps(1);
      expect(await stored()).to.be.closeTo((PAR * 7n * 23n) / 240n, PAR / 10_000n);
    });

    it("starts at a debt and a debt per share that are both rounded up", async () => {
      const { markets, params, id, borrower, source, flag, steps, stored } =
        await networkHelpers.loadFixture(deployDipped);
      await markets.connect(borrower).supplyCollateral(params, 9, borrower, "0x");
      await source.set(0, 0);
      await flag();
      await steps(1);
      const { totalBorrowAssets, totalBorrowShares } = await markets.market(id);
      const { borrowShares, collateralShares } = await markets.position(id, borrower);
      const owedAssets = up(borrowShares * (totalBorrowAssets + 1n), totalBorrowShares + 10n ** 6n);
      const startPrice = up(owedAssets * PAR, collateralShares);
      expect(startPrice % 24n, "the step would hide a unit less").not.to.equal(1n);
      expect(await stored()).to.equal((startPrice * 23n) / 24n);
    });

    it("needs no step if entry equals exit and covers the debt", async () => {
      const { markets, source, flag, liquidate } = await networkHelpers.loadFixture(deployDipped);
      await source.set((PAR * 3n) / 4n, (PAR * 3n) / 4n);
      await expect(liquidate(usd(1))).to.emit(markets, "Liquidate");
      await pass(12n * HOUR);
      await expect(flag()).to.be.revertedWithCustomError(markets, "Market_AlreadyFlagged");
    });
  });

  describe("bid", () => {
    it("buys up to its limit, and leaves the borrower what the debt does not need", async () => {
      const { markets, id, borrower, bid } = await networkHelpers.loadFixture(deployDipped);
      const none: Flag = { flaggedAt: 0n, steppedAt: 0n, storedPrice: null };
      const { paidPrice } = saleOf({ exitPrice: HALF, startPrice: PAR }, LLTV, none, 1n);
      await expect(bid(usd(1000), paidPrice - 1n))
        .to.be.revertedWithCustomError(markets, "Market_PriceAbove")
        .withArgs(id, paidPrice, paidPrice - 1n);
      await bid(usd(1000), paidPrice);
      const { borrowShares, collateralShares } = await markets.position(id, borrower);
      expect(borrowShares).to.equal(0n);
      expect(collateralShares).to.be.within(usd(291), usd(291.1)); // 700 and a bonus of 1.28 % are gone
    });

    it("pays what the model says, whatever exit and entry were before", async () => {
      const { markets, id, borrower, source, flag, bid } = await networkHelpers.loadFixture(deployDipped);
      await flag();
      const flaggedAt = await markets.flaggedAt(id, borrower);
      let model: Flag = { flaggedAt, steppedAt: flaggedAt, storedPrice: null };
      let stepCount = 0;
      for (let i = 1n; i <= 30n; i++) {
        const exitPrice = (PAR * ((i * 37n) % 41n)) / 97n;
        const prices = { exitPrice, entryPrice: exitPrice + (PAR * ((i * 7n) % 5n === 0n ? 0n : 50n + 3n * i)) / 101n };
        prices.entryPrice += i < 25n ? PAR : (PAR * 3n) / 4n;
        await source.set(prices.exitPrice, prices.entryPrice);
        const nowAt = flaggedAt + i * 2_500n;
        // The debt per share grows by the second, so the entry price is kept above it.
        const range = { exitPrice, startPrice: prices.entryPrice };
        const sale = saleOf(range, LLTV, model, nowAt);
        await networkHelpers.time.setNextBlockTimestamp(nowAt);
        await expect(bid(1n, 0n), `turn ${i}`)
          .to.be.revertedWithCustomError(markets, "Market_PriceAbove")
          .withArgs(id, sale.paidPrice, 0n);
        await networkHelpers.time.setNextBlockTimestamp(nowAt + 1n);
        if (sale.nextStepAt === null || sale.nextStepAt > nowAt + 1n) {
          await expect(flag(), `turn ${i}`).to.be.revertedWithCustomError(markets, "Market_AlreadyFlagged");
          continue;
        }
        await flag();
        model = { flaggedAt, steppedAt: nowAt + 1n, storedPrice: steppedPrice(range, model.storedPrice) };
        expect(await markets.lastStep(id, borrower)).to.deep.equal([model.storedPrice, model.steppedAt]);
        stepCount++;
      }
      expect(stepCount).to.be.above(9);
    });
  });
});
