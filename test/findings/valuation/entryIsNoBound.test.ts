import { expect } from "chai";
import { MaxUint256 } from "ethers";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { capitalFixture, type CapitalFixture } from "../../contracts/capitalFixture.ts";
import { A, B, DAY, HOUR, R, UNIT } from "../../contracts/capitalStage.ts";
import { at } from "../../contracts/facilityWorld.ts";
import { setUpOnce } from "../../contracts/setUpOnce.ts";

// An entry value is neither the most nor the least that a class will get, so no safety may rest on it. Shares that
// prepaid rent would pay had an entry value of 0: they were liquidated for nothing, and the vault sold them for one unit.

const ALL = 2n ** 90n;
const PAR = 10n ** 36n;

describe("Findings: an entry value that was taken for a bound", () => {
  let w: CapitalFixture;
  const renewed = setUpOnce(capitalFixture);
  beforeEach(async () => {
    w = await renewed();
    w.lotIds[0] = [1n, 2n];
  });
  const today = async () => Math.floor((await w.networkHelpers.time.latest()) / DAY) * DAY;
  const crash = async (...cents: number[]) => {
    for (const one of cents) await w.reprice(one);
  };
  const sell = async (classIndex: number, shares: bigint, assets: bigint) => {
    const bid = await w.order(w.erin, w.deal1.tokens[classIndex]!, { shares, assets, isSell: false });
    return w.vault.connect(w.allocator).sell(bid.order, bid.signature, shares, 0);
  };
  const holdResidual = async () => {
    const { exitAssets } = await w.valuation.classValue(w.deal1.facility, R);
    await w.buy(w.dave, w.deal1.tokens[R]!, 50_000n * UNIT, (exitAssets * 99n) / 400n);
  };
  /** The vault holds 90,000 shares of the second class, whose entry value is 0 after a crash of the index. */
  const underWater = async () => {
    await w.buy(w.carol, w.deal1.tokens[B]!, 90_000n * UNIT, 90_000n * UNIT);
    await crash(176, 155, 137, 121, 107, 95);
    expect((await w.valuation.classValue(w.deal1.facility, B)).entryAssets).to.equal(0n);
  };

  describe("of 0", () => {
    it("starts a liquidation at the class's claim, and writes nothing off before 24 steps", async () => {
      const { markets, residual, carol, dave } = w;
      await w.indebt();
      await crash(176, 155, 137, 121);
      expect(await (await w.oracleOf(residual)).entryPrice()).to.equal(0n);
      const bid = markets.connect(carol).bid(residual.params, dave, ALL, 0, (PAR * 97n) / 100n, MaxUint256);
      await expect(bid).to.be.revertedWithCustomError(markets, "Market_PriceAbove");
      await w.lowerToExit(residual, dave.address);
      expect(await markets.queryFilter(markets.filters.Step())).to.have.length(24);
      await markets.connect(carol).liquidate(residual.params, dave, ALL, 0, "0x");
      expect((await markets.market(residual.id)).totalBorrowAssets).to.equal(0n);
    });

    it("lets the allocator neither give a senior class away nor take more of it as a gift", async () => {
      await underWater();
      const error = [w.vault, "Vault_DailyLossExceeded"] as const;
      await expect(sell(B, 90_000n * UNIT, 1n)).to.be.revertedWithCustomError(...error);
      await expect(w.buy(w.carol, w.deal1.tokens[B]!, 90_000n * UNIT, 0n)).to.be.revertedWithCustomError(...error);
    });

    it("lets the allocator give no residual class away", async () => {
      await holdResidual();
      await crash(176, 155, 137, 121);
      await expect(sell(R, 50_000n * UNIT, 1n)).to.be.revertedWithCustomError(w.vault, "Vault_DailyLossExceeded");
    });

    it("lets nobody deposit ahead of what a senior class is still paid, or drop the class", async () => {
      const { vault, erin } = w;
      await underWater();
      expect(await vault.shortAssets()).to.be.above(90_000n * UNIT);
      expect([await vault.maxDeposit(erin), await vault.maxMint(erin)]).to.deep.equal([0n, 0n]);
      await expect(vault.connect(erin).deposit(UNIT, erin)).to.be.revertedWithCustomError(vault, "Vault_SeniorsShort");
      await expect(vault.closeClass(w.deal1.tokens[B]!)).to.be.revertedWithCustomError(vault, "Vault_StillHeld");
    });
  });

  it("charges a depositor the whole claim of a senior class that lacks a little", async () => {
    const { vault, valuation, deal2, erin } = w;
    await valuation.setHaircuts([10_000, 0, 0, 0, 0], [0, 0, 0, 0, 10_000]);
    await crash(176, 155, 140, 129);
    const { exitAssets, entryAssets } = await valuation.classValue(deal2.facility, A);
    expect(entryAssets - exitAssets, "ten fixed fees").to.equal(5_000n * UNIT);
    const claimAssets = await deal2.facility.claimAssets(A);
    expect((claimAssets - entryAssets) / 8n).to.be.above(100n * UNIT);
    const lackingAssets = (claimAssets - exitAssets) / 8n;
    expect((await vault.entryAssets()) - (await vault.totalAssets())).to.be.closeTo(lackingAssets, 1n);
    await vault.connect(erin).deposit(1_000n * UNIT, erin);
    expect(await vault.convertToAssets(await vault.balanceOf(erin))).to.be.within(990n * UNIT, 9_995n * (UNIT / 10n));
  });

  it("counts a senior class's loss after the close, until its claim is sold", async () => {
    const { vault, erin, bob, networkHelpers } = w;
    const { facility, tokens } = w.deal2;
    await networkHelpers.time.increaseTo(await facility.nextPaymentAt());
    await facility.distribute();
    await networkHelpers.time.increase(6 * DAY);
    await facility.declareInterestDefault(A);
    await facility.startAuction(3);
    await networkHelpers.time.increase(8 * DAY);
    await facility.connect(bob).buy(3, ALL);
    await networkHelpers.time.increaseTo(await facility.nextPaymentAt());
    await facility.distribute();
    await facility.close();
    await w.fixYesterday(200);
    await w.report();
    await w.valuation.appraise(w.deal1.facility, [1n, 2n]);
    await w.valuation.appraise(facility, []);
    await vault.claimIncome(tokens[A]!);
    expect(await vault.shortAssets()).to.equal((await facility.claimAssets(A)) / 8n);
    await expect(vault.connect(erin).deposit(UNIT, erin)).to.be.revertedWithCustomError(vault, "Vault_SeniorsShort");
    await vault.closeClass(tokens[A]!);
    await networkHelpers.time.increase(30 * DAY);
    await vault.connect(bob).buyClaim(tokens[A]!, 0, MaxUint256);
    await w.fixYesterday(200);
    await w.report();
    await w.valuation.appraise(w.deal1.facility, [1n, 2n]);
    await vault.connect(erin).deposit(UNIT, erin);
  });

  it("does not charge a depositor for more lots in auction than can be sold", async () => {
    const { vault, erin, networkHelpers } = w;
    const { facility } = w.deal1;
    await holdResidual();
    await networkHelpers.time.increaseTo(at("2027-02-01"));
    await facility.distribute();
    await networkHelpers.time.increaseTo(at("2027-02-22"));
    await facility.declareInterestDefault(A);
    await w.asset.connect(w.sponsor).transfer(facility, 650_000n * UNIT);
    await facility.sync();
    await w.fixYesterday(200);
    for (const lotId of [1n, 2n]) await facility.startAuction(lotId);
    await w.appraise();
    await vault.connect(erin).deposit(100_000n * UNIT, erin);
    await facility.connect(w.bob).buy(2n, ALL);
    w.lotIds[0]!.pop();
    await w.appraise();
    expect(await vault.previewMint(await vault.balanceOf(erin))).to.be.above(99_000n * UNIT);
  });

  it("does not count rent twice that is paid after an appraisal", async () => {
    const { vault } = w;
    await holdResidual();
    const payment = { ...NO_CLAUSES.payment, prepaidMonthCount: 1n };
    const leaseId = await w.openLease(1n, w.mallory, { startAt: await today(), payment });
    await w.networkHelpers.time.increaseTo(at("2027-01-31") + 2 * HOUR);
    await w.fixYesterday(200);
    await w.appraise();
    const before = await vault.entryAssets();
    await w.leases.settle(leaseId, 0);
    expect(await vault.entryAssets()).to.be.closeTo(before, 100n * UNIT);
  });

  it("is kept out of a vault for senior classes, by its deployer and for good", async () => {
    const { vault, deal1, deal2, erin } = w;
    await expect(vault.connect(erin).keepToSeniors()).to.be.revertedWithCustomError(vault, "Vault_NotDeployer");
    for (const { tokens } of [deal1, deal2]) {
      await expect(vault.keepToSeniors()).to.be.revertedWithCustomError(vault, "Vault_ResidualClass");
      await vault.closeClass(tokens.at(-1)!);
    }
    expect(await vault.isSeniorOnly()).to.equal(false);
    await expect(vault.keepToSeniors()).to.emit(vault, "KeptToSeniors");
    expect(await vault.isSeniorOnly()).to.equal(true);
    await expect(vault.list(deal1.facility, R, ALL))
      .to.be.revertedWithCustomError(vault, "Vault_ResidualClass")
      .withArgs(deal1.tokens[R]!);
    await vault.closeClass(deal1.tokens[B]!);
    await vault.list(deal1.facility, B, ALL);
  });

  it("gives no flash loan a way out behind an older request", async () => {
    const { vault, erin, bob } = w;
    await vault.connect(bob).requestRedeem(UNIT, bob, bob);
    await w.refresh();
    await vault.connect(erin).deposit(10_000_000n * UNIT, erin);
    await vault.connect(erin).requestRedeem(await vault.balanceOf(erin), erin, erin);
    await vault.fulfil();
    await expect(vault.fulfil()).to.be.revertedWithCustomError(vault, "Vault_BatchOpen");
    expect(await vault.maxWithdraw(erin)).to.equal(0n);
  });
});
