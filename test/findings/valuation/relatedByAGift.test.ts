import { expect } from "chai";
import { capitalFixture } from "../../contracts/capitalFixture.ts";
import { R, UNIT } from "../../contracts/capitalStage.ts";

// No stranger may lower the value of a facility. A millionth of a residual share, sent to a rated lessee, once made it
// a related party for good. Its rent counted no more.

describe("Findings: a gift of one unit to a rated lessee", () => {
  it("leaves the value of the facility as it was", async () => {
    const w = await capitalFixture();
    const { valuation, deal1, dave, erin } = w;
    await w.rate(erin.address);
    const exit = { noticeSec: 0n, renewalPeriodCount: 0n, renewalRentBps: 0n, purchaseAssets: 0n };
    const leaseId = await w.openLease(1n, erin, {
      periodCount: 36,
      baseRentAssets: 18_000n * UNIT,
      exit: { ...exit, minPeriodCount: 36n, terminationFeeAssets: 0n },
    });
    await w.appraise();
    const before = (await valuation.facilityValue(deal1.facility)).exitAssets;

    await deal1.tokens[R]!.connect(dave).transfer(erin, 1n);
    await deal1.facility.declareRelated(leaseId).catch(() => undefined);
    await deal1.tokens[R]!.connect(erin).transfer(dave, 1n);
    await w.appraise();
    expect((await valuation.facilityValue(deal1.facility)).exitAssets).to.be.closeTo(before, before / 100n);
  });
});
