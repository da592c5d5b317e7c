import { expect } from "chai";
import { capitalFixture } from "../../contracts/capitalFixture.ts";

// After a new day of the index was fixed, the previous day's valuation could still be used to borrow.

describe("Findings: a value from before the newest day of the index", () => {
  it("is void until the lots are appraised again", async () => {
    const w = await capitalFixture();
    const { valuation, deal1 } = w;
    await w.appraise();
    await valuation.classPriceWad(deal1.facility, 0);
    await w.networkHelpers.time.increase(86_400);
    await w.fixYesterday(200);
    expect((await valuation.facilityValue(deal1.facility)).computedAt).to.equal(0n);
    await expect(valuation.classPriceWad(deal1.facility, 0)).to.be.revertedWithCustomError(
      valuation,
      "Valuation_Stale",
    );
    await w.appraise();
    await valuation.classPriceWad(deal1.facility, 0);
  });
});
