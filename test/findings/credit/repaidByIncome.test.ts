import { expect } from "chai";
import { capitalFixture } from "../../contracts/capitalFixture.ts";
import { UNIT } from "../../contracts/capitalStage.ts";

// Income must repay a debt before collateral is sold for it. When a class repays principal, its price falls and the
// posted shares earn the same amount. A borrower who is healthy with that income must lose no shares to somebody who
// runs the date, appraises and liquidates at once.

describe("Findings: collateral sold on a payment date that paid it", () => {
  it("stays the borrower's where what it was paid makes the position healthy", async () => {
    const w = await capitalFixture();
    const { markets, senior, deal1, asset, alice, bob, sponsor, networkHelpers } = w;
    const most = await w.mostOf(senior, alice.address);
    await markets.connect(alice).borrow(senior.params, (most * 98n) / 100n - 50_000n * UNIT, 0, alice, alice);
    await networkHelpers.time.increaseTo(await deal1.facility.nextPaymentAt());
    await asset.connect(sponsor).transfer(deal1.facility, 100_000n * UNIT);
    await deal1.facility.sync();
    await w.fixYesterday(200);
    await w.appraise();
    await expect(markets.connect(bob).flag(senior.params, alice)).to.be.revertedWithCustomError(
      markets,
      "Market_Healthy",
    );

    await deal1.facility.distribute();
    await w.appraise();
    const before = await markets.position(senior.id, alice);
    const earned = await markets.claimableIncome(senior.params, alice);
    await markets.connect(bob).liquidate(senior.params, alice, before.collateralShares, 0, "0x");
    const after = await markets.position(senior.id, alice);
    expect(after.collateralShares, `her collateral has earned ${earned}`).to.equal(before.collateralShares);
    await expect(markets.connect(bob).flag(senior.params, alice)).to.be.revertedWithCustomError(
      markets,
      "Market_Healthy",
    );
  });

  it("gets no flag, so its asked price does not fall while nobody can buy it", async () => {
    const w = await capitalFixture();
    const { markets, senior, deal1, asset, alice, bob, sponsor, networkHelpers } = w;
    const most = await w.mostOf(senior, alice.address);
    await markets.connect(alice).borrow(senior.params, (most * 98n) / 100n - 50_000n * UNIT, 0, alice, alice);
    await networkHelpers.time.increaseTo(await deal1.facility.nextPaymentAt());
    await asset.connect(sponsor).transfer(deal1.facility, 100_000n * UNIT);
    await deal1.facility.sync();
    await deal1.facility.distribute();
    await w.fixYesterday(200);
    await w.appraise();
    await expect(markets.connect(bob).flag(senior.params, alice)).to.emit(markets, "Repay");
    expect(await markets.flaggedAt(senior.id, alice)).to.equal(0n);
  });
});
