import { expect } from "chai";
import { capitalFixture } from "../../contracts/capitalFixture.ts";
import { DAY, R, UNIT } from "../../contracts/capitalStage.ts";

// A rated lessee signs ten times the market rent for a lot of 500,000, and pays nothing. After the one-day hold, and
// before any rent is due, the residual class could be valued at more than the lots would ever fetch.

describe("Findings: a rent that nobody pays", () => {
  it("a lease lifts a lot's exit value at most to what its hardware cost until rent is paid", async () => {
    const w = await capitalFixture();
    const { valuation, deal1, mallory, networkHelpers } = w;
    await w.rate(mallory.address, 2);
    await w.appraise();
    const before = await valuation.facilityValue(deal1.facility);
    const exit = { minPeriodCount: 36n, noticeSec: 0n, renewalPeriodCount: 0n, renewalRentBps: 0n };
    await w.openLease(2n, mallory, {
      baseRentAssets: 400_000n * UNIT,
      periodCount: 36,
      exit: { ...exit, terminationFeeAssets: 0n, purchaseAssets: 0n },
    });
    await w.appraise();
    await networkHelpers.time.increase(DAY);
    await w.fixYesterday(200);
    await w.appraise();
    const priceWad = await valuation.classPriceWad(deal1.facility, R); // usable
    const after = await valuation.facilityValue(deal1.facility);
    const lifted = after.exitAssets - before.exitAssets;
    const { exitAssets } = await valuation.classValue(deal1.facility, R);
    expect(lifted, `price ${priceWad}, residual ${exitAssets}`).to.be.at.most(500_000n * UNIT);
  });
});
